/**
 * Tests exactly-once processing with four client libraries. Each runs a consume-transform-produce
 * loop while 20 process kills are injected. Every input record must produce exactly one committed
 * output record.
 *
 * Set `EXACTLY_ONCE_CLIENT` to test only one library. To install the librdkafka and Java clients,
 * run `npm run suite -- interop --install`.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { JAVA_CLASS_PATH, PYTHON_PACKAGES } from '../../interop/install.ts';
import { Program } from '../../../support/program.ts';
import { javaOptions } from '../../kafka-apps/program.ts';
import { ClusterProcesses } from '../../../support/cluster-processes.ts';
import { contentsOf, settledContentsOf, valuesOf } from '../../../support/partition-contents.ts';
import { assertNone, showCount } from '../figures.ts';
import { Feeder, PARTITIONS } from './feeder.ts';
import { KillRounds } from './kill-rounds.ts';

interface Client {
  /**
   * The path at which this client library is installed. The client is skipped if the path does not
   * exist.
   */
  readonly needs?: string;
  command(cluster: ClusterProcesses): [string, ...string[]];
}

const WAIT_MS_MAX = 120_000;
const NAMES = { group: 'transform', input: 'input', output: 'output' };

const place = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const node = (...args: string[]): [string, ...string[]] => {
  return [process.execPath, place('transform.ts'), ...args];
};

const CLIENTS: Readonly<Record<string, Client>> = {
  kafkajs: { command: ({ kafkaAddresses }) => node('kafkajs', kafkaAddresses.join()) },
  flotilla: { command: ({ places }) => node('flotilla', places.map(({ url }) => url).join()) },
  librdkafka: {
    needs: PYTHON_PACKAGES,
    command: ({ kafkaAddresses }) => [
      'env',
      ...[`PYTHONPATH=${PYTHON_PACKAGES}`, 'python3', '-B'],
      ...[place('transform.py'), kafkaAddresses.join()],
    ],
  },
  java: {
    needs: JAVA_CLASS_PATH,
    command: ({ kafkaAddresses }) => [
      'java',
      ...javaOptions(JAVA_CLASS_PATH),
      ...[place('Transform.java'), kafkaAddresses.join()],
    ],
  },
};

export async function showExactlyOnce(tell: (line: string) => void): Promise<string> {
  const { EXACTLY_ONCE_CLIENT: only } = process.env;
  if (only !== undefined && !Object.hasOwn(CLIENTS, only)) {
    throw new Error(
      `There is no client "${only}". Choose from: ${Object.keys(CLIENTS).join(', ')}.`,
    );
  }
  const results: string[] = [];
  for (const [name, client] of Object.entries(CLIENTS)) {
    if (only !== undefined && only !== name) continue;
    const isThere = client.needs === undefined || existsSync(client.needs);
    const result = isThere
      ? await copyThroughKills(client, (line) => tell(`${name}: ${line}`))
      : 'skipped, it needs npm run suite -- interop --install';
    results.push(`${name}: ${result}`);
  }
  return results.join('; ');
}

async function copyThroughKills(client: Client, tell: (line: string) => void): Promise<string> {
  const { input, output } = NAMES;
  await using cluster = await ClusterProcesses.start({ waitMsMax: WAIT_MS_MAX });
  for (const topic of [input, output]) await cluster.createTopic(topic, PARTITIONS);
  await using feeder = new Feeder(cluster, input, String);
  let failures = 0;
  const start = (): Program => {
    const program = new Program(client.command(cluster), join(cluster.directory, 'transform.log'));
    program.onLine((line) => {
      failures += 1;
      tell(`the application starts over: ${line}`);
    });
    return program;
  };
  await using rounds = new KillRounds(cluster, { ...NAMES, start });
  const kills = await rounds.run(tell);
  await feeder.stop();
  const inputs = (await contentsOf(cluster, input)).flatMap(valuesOf);
  await cluster.until('all input is consumed', async () => {
    return (await rounds.consumed()) === inputs.length;
  });
  const outputs = (await settledContentsOf(cluster, output)).flatMap(valuesOf);
  assertNone(mismatches(inputs, outputs));
  const written = (await contentsOf(cluster, output, { readUncommitted: true })).flatMap(valuesOf);
  return (
    `${kills}, ${showCount(inputs.length)} inputs with exactly one output each, ` +
    `${showCount(written.length - outputs.length)} aborted records, ${failures} errors reached the application`
  );
}

function mismatches(inputs: readonly string[], outputs: readonly string[]): string[] {
  const surplus = new Map<string, number>();
  const add = (value: string, count: number) =>
    surplus.set(value, (surplus.get(value) ?? 0) + count);
  for (const value of inputs) add(`copy of ${value}`, -1);
  for (const value of outputs) add(value, 1);
  return [...surplus]
    .filter(([, count]) => count !== 0)
    .map(([value, count]) => `"${value}" is ${count < 0 ? 'missing' : 'duplicated'}`);
}
