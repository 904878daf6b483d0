// Goal: brokers with worker threads serve both doors, keep their records when the number of threads changes, and end when a
// thread dies. Method: real processes.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Kafka, logLevel } from 'kafkajs';
import { expect, it } from 'vitest';
import { nodeId } from '../../src/model/ids.ts';
import { builtCommand } from '../support/built-command.ts';
import { ClusterProcesses } from '../support/cluster-processes.ts';
import { produceText, readText } from '../support/text-records.ts';

const TOPIC = 'orders';
const PARTITIONS = [0, 1, 2, 3, 4, 5];

async function writeToAll(cluster: ClusterProcesses, value: string): Promise<void> {
  await cluster.waitLed(TOPIC);
  await cluster.ask((client) =>
    Promise.all(PARTITIONS.map((partition) => produceText(client, TOPIC, [value], partition))),
  );
}

function readAll(cluster: ClusterProcesses): Promise<string[][]> {
  return cluster.until('all partitions are read', () =>
    cluster.ask((client) => Promise.all(PARTITIONS.map((at) => readText(client, TOPIC, at)))),
  );
}

it('serves both doors, and its metrics have all partitions', async () => {
  await using cluster = await ClusterProcesses.start({ settings: { threads: 2 } });
  await cluster.createTopic(TOPIC, PARTITIONS.length);
  await writeToAll(cluster, 'ws');
  const kafka = new Kafka({ brokers: cluster.kafkaAddresses, logLevel: logLevel.NOTHING });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'readers' })];
  const seen = PARTITIONS.map((): string[] => []);
  try {
    await Promise.all([producer.connect(), consumer.connect()]);
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ partition, message }) =>
        void seen[partition]!.push(String(message.value)),
    });
    await cluster.until('the consumer is at the end', async () => seen.flat().length === 6);
    const messages = PARTITIONS.map((partition) => ({ partition, value: 'kafka' }));
    await producer.send({ topic: TOPIC, messages });
    await cluster.until('the consumer has the rest', async () => seen.flat().length === 12);
  } finally {
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
  }
  expect(seen).toEqual(PARTITIONS.map(() => ['ws', 'kafka']));
  expect(await readAll(cluster)).toEqual(seen);
  const { host, httpPort } = cluster.place(1);
  const metrics = await (await fetch(`http://${host}:${httpPort}/metrics`)).text();
  expect(metrics.match(/^flotilla_raft_term\{partition="orders\//gm)).toHaveLength(6);
});

it('keeps its records when each start has another number of threads', async () => {
  await using cluster = await ClusterProcesses.format({ brokers: 1 });
  const meta = (): string =>
    readFileSync(join(cluster.place(1).dataPath, 'meta.properties'), 'utf8');
  const written: string[] = [];
  for (const threads of ['2', '3', '1', '2', '2']) {
    cluster.startBroker(1, { FLOTILLA_CONFIG_THREADS: threads });
    await cluster.waitReady();
    await cluster.createTopic(TOPIC, PARTITIONS.length);
    expect(await readAll(cluster)).toEqual(PARTITIONS.map(() => written));
    written.push(`with ${threads}`);
    await writeToAll(cluster, written.at(-1)!);
    await cluster.kill9(1);
  }
  // Older versions refuse this one, and open the directory again after a clean stop.
  expect(meta()).toMatch(/^version=100\d$/m);
  cluster.startBroker(1, { FLOTILLA_CONFIG_THREADS: '3' });
  await cluster.waitReady();
  expect(await readAll(cluster)).toEqual(PARTITIONS.map(() => written));
  await cluster.stopBroker(1);
  expect(meta()).toMatch(/^version=\d$/m);
  expect(existsSync(join(cluster.place(1).dataPath, 'threads'))).toBe(false);
});

it('ends when a thread dies, and the others lead', async () => {
  await using cluster = await ClusterProcesses.format({ settings: { threads: 2 } });
  const [script, order] = ['die.cjs', 'die'].map((name) => join(cluster.directory, name));
  writeFileSync(
    script!,
    `if (require('node:worker_threads').workerData?.number === 2) setInterval(() => {
      if (require('node:fs').existsSync(${JSON.stringify(order)})) throw new Error('planted');
    }, 5);`,
  );
  cluster.startBroker(1, { NODE_OPTIONS: `--require ${JSON.stringify(script)}` });
  for (const id of [2, 3]) cluster.startBroker(id);
  await cluster.waitReady();
  await cluster.createTopic(TOPIC, PARTITIONS.length);
  await writeToAll(cluster, 'before');
  const other = await cluster.client(2);
  const leaders = async (): Promise<(number | undefined)[]> =>
    (await other.describeTopics([TOPIC]))[0]!.partitions.map(({ leader }) => leader);
  await cluster.until('broker 1 leads a partition', async () => {
    await other.transferLeadership({ topic: TOPIC, partition: 0 }, nodeId(1));
    return (await leaders()).includes(1);
  });

  const ended = cluster.endOf(1);
  const diedMs = performance.now();
  writeFileSync(order!, '');
  await cluster.until('others lead', async () => (await leaders()).every((id) => id! > 1));
  console.log(`Others led ${Math.round(performance.now() - diedMs)} ms after the thread died.`);

  expect(await ended).toBe('exit code 1');
  expect(cluster.logOf(1)).toContain('thread 2 has failed: Error: planted');
  await writeToAll(cluster, 'after');
  expect(await readAll(cluster)).toEqual(PARTITIONS.map(() => ['before', 'after']));
});

it.each([
  ['the modules in dist/', (built: string) => join(built, '../../cli/main.js'), ''],
  ['the sources', () => fileURLToPath(new URL('../../src/cli/main.ts', import.meta.url)), 'tsx'],
])(
  'finds the script of its threads also among %s',
  async (_, commandFrom, loader) => {
    let command = await builtCommand();
    const options = { brokers: 1, settings: { threads: 2 }, waitMsMax: 200_000 };
    await using cluster = await ClusterProcesses.format({ ...options, commandOf: () => command });
    command = commandFrom(command);
    cluster.startBroker(1, loader === '' ? {} : { NODE_OPTIONS: `--import ${loader}` });
    await cluster.waitReady();
    await cluster.createTopic(TOPIC, PARTITIONS.length);
    await writeToAll(cluster, 'found');
    expect(await readAll(cluster)).toEqual(PARTITIONS.map(() => ['found']));
  },
  240_000,
);
