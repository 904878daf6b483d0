/** Type-checks programs against the installed packages, including the packages' own declarations. */
import type { Project } from './project.ts';

const CLIENT = `
import { Kafka, type Producer } from 'flotilla-client';
import flotilla from 'flotilla-client';
import { Kafka as Light } from 'flotilla-client/light';
import { toBatch } from 'flotilla-client/core';
import { createResumableStreamContext } from 'flotilla-client/resumable-stream';
export const resumed: Promise<ReadableStream<string> | null | undefined> = createResumableStreamContext({ waitUntil: null }).resumeExistingStream('a');
export const producer: Producer = new Kafka({ brokers: [] }).producer();
const orders = new Kafka({ brokers: [] }).topic<{ item: string }>('orders');
export const item: string | undefined = orders.table().get('ann')?.item;
// @ts-expect-error
void orders.send({ value: { item: 1 } });
export const same: Kafka = new flotilla.Kafka({ brokers: [] });
export const others = [new Light({ brokers: [] }), toBatch([{ value: 'a' }])];
// @ts-expect-error
void producer.send({ topic: 1, messages: [] });
`;
const FULL = `
import { Kafka } from 'flotilla/client';
import { socketFactory } from 'flotilla/kafkajs';
import { startCluster } from 'flotilla/testing';
export const kafka: Promise<Kafka> = startCluster({ config: { 'num.partitions': 1 } }).then((one) => one.kafka());
export const factory = socketFactory('ws://127.0.0.1:8081');
// @ts-expect-error
void startCluster({ config: { 'no.such.setting': 1 } });
`;
/** Compiles only if CommonJS modules and ES modules get the same `Kafka` class. */
const MIXED = `
import type { Kafka } from 'flotilla/client';
import { kafka } from './full.cjs';
export const same: Promise<Kafka> = kafka;
`;
const IN_NODE = ['client.cts', 'client.mts', 'full.cts', 'full.mts', 'mixed.mts'];
const SETUPS = [
  { files: IN_NODE, options: { module: 'nodenext', types: ['node'] } },
  // Unlike nodenext, node16 does not let CommonJS import the types of an ES module.
  { files: IN_NODE, options: { module: 'node16', types: ['node'] } },
  { files: IN_NODE, options: { module: 'preserve', moduleResolution: 'bundler', types: ['node'] } },
  ...[[], ['browser']].map((customConditions) => ({
    files: ['client.mts'],
    options: { module: 'preserve', moduleResolution: 'bundler', types: [], customConditions },
  })),
];

export async function checkTypes(project: Project): Promise<void> {
  for (const extension of ['cts', 'mts']) {
    project.write(`client.${extension}`, CLIENT);
    project.write(`full.${extension}`, FULL);
  }
  project.write('mixed.mts', MIXED);
  for (const { files, options } of SETUPS) {
    const lib = options.types.length === 0 ? ['es2022', 'dom'] : ['es2022'];
    const compilerOptions = { ...options, lib, strict: true, noEmit: true, skipLibCheck: false };
    project.write('tsconfig.json', JSON.stringify({ files, compilerOptions }));
    await project.run('tsc');
  }
}
