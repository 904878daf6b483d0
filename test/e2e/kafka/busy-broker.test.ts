// Goal: a busy broker makes producers without idempotence wait, so that each record is written once
// and in order.
// Method: kcat (librdkafka) and kafkajs write to three broker processes with default settings. The
// disk stall needs Linux and a C compiler.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { SlowDisk } from '../../../bench/systems/slow-disk.ts';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { CompressionTypes, Kafka, logLevel, Partitioners } from '../../support/observed-kafkajs.ts';
import { readText } from '../../support/text-records.ts';
import { hasKcat } from './kcat-idempotent.ts';

const COMPACTED = { 'cleanup.policy': 'compact' };
const canStall = process.platform === 'linux' && spawnSync('cc', ['--version']).status === 0;

let cluster: ClusterProcesses;
let disk: SlowDisk | undefined;

beforeAll(async () => {
  installRecordCodecs();
  cluster = await ClusterProcesses.format({
    environmentOf: () => (disk ? { wrapper: disk.wrapper } : {}),
  });
  if (canStall) disk = new SlowDisk(cluster.directory, 'all');
  cluster.startAll();
  await cluster.waitReady();
});
afterAll(() => cluster?.stop());

async function kcat(topic: string, lines: readonly string[], ...options: string[]): Promise<void> {
  const args = ['-P', '-b', cluster.kafkaAddresses.join(), '-t', topic, '-p', '0', ...options];
  const child = spawn('kcat', args, { stdio: ['pipe', 'ignore', 'inherit'] });
  child.stdin.end(`${lines.join('\n')}\n`);
  expect(await once(child, 'exit')).toEqual([0, null]);
}

/** A plain connection does not retry, and the leader of a busy partition may move during the read. */
function read(topic: string, partition = 0): Promise<string[]> {
  return cluster.until(`${topic} has been read`, () =>
    cluster.ask((client) => readText(client, topic, partition)),
  );
}

function valuesOf(writer: number, count: number): string[] {
  return Array.from({ length: count }, (_, n) => `${writer} ${n} `.padEnd(1000, 'x'));
}

/** The numbers of a writer's records that do not follow their predecessor in the log. */
function outOfOrder(values: readonly string[], writer: number): number[] {
  const numbers = values.flatMap((value) =>
    value.startsWith(`${writer} `) ? [Number(value.split(' ', 2)[1])] : [],
  );
  return numbers.filter((n, at) => n !== (numbers[at - 1] ?? -1) + 1);
}

test.skipIf(!hasKcat())(
  "librdkafka's large zstd batches reach a compacted topic in order",
  async () => {
    await cluster.createTopic('prices', 1, COMPACTED);
    const lines = valuesOf(0, 40_000).map((value, n) => `${n % 1000}:${value}`);
    const settings = ['linger.ms=100', 'batch.size=2000000', 'message.max.bytes=2000000'];
    await kcat('prices', lines, '-K:', '-z', 'zstd', ...settings.flatMap((one) => ['-X', one]));
    const values = await read('prices');
    expect(outOfOrder(values, 0)).toEqual([]);
    expect(values.length).toBe(lines.length);
  },
);

test('one large gzip send of kafkajs to a compacted topic writes each row once', async () => {
  await cluster.createTopic('rows', 12, COMPACTED);
  const kafka = new Kafka({ brokers: cluster.kafkaAddresses, logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  const messages = Array.from({ length: 1800 }, (_, n) => ({
    partition: n % 12,
    key: `${n}`,
    value: `${n}`.padEnd(10_000, 'x'),
  }));
  await producer.send({ topic: 'rows', compression: CompressionTypes.GZIP, messages });
  for (let partition = 0; partition < 12; partition += 1) {
    const values = await read('rows', partition);
    expect(values.length).toBe(150);
  }
});

test.skipIf(!hasKcat() || !canStall)(
  'kcat producers stay in order while the disks stall',
  async () => {
    await cluster.createTopic('logs');
    const writers = [0, 1, 2, 3, 4, 5];
    const inputs = writers.map((writer) => valuesOf(writer, 20_000));
    disk!.setSyncMs(3000);
    const writing = Promise.all(inputs.map((lines) => kcat('logs', lines)));
    await sleep(2500);
    disk!.setSyncMs(0);
    await writing;
    const values = await read('logs');
    expect(writers.flatMap((writer) => outOfOrder(values, writer))).toEqual([]);
    expect(values.length).toBe(120_000);
  },
);
