/**
 * Compares the ways to consume a typed topic with `eachMessage`.
 * Usage: `npm run bench -- typed-topic [ROUNDS] [RECORDS] [--against OLD/dist]`.
 *
 * All read the same small records from one broker, decode the key, parse the value as JSON and, in
 * one of two variants, validate it with the same zod schema. They do no other work, which is the
 * worst case for the client. The time runs from the first record to the last. Every round runs all,
 * in alternating order, and the first round is a warm-up.
 *
 * With `--against`, each form is compared with the same form of that build's client instead, and so
 * is the heap that one partition takes while its handler waits on a compressed backlog of one key.
 */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { z } from 'zod';
import type * as Client from '../../src/client/index.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { builtCommand } from '../../test/support/built-command.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { ratiosOf, showSpread } from '../support/statistics.ts';

const command = benchCommand('typed-topic')
  .argument('[rounds]', 'number of rounds after one warm-up round', parseCount, 9)
  .argument('[records]', 'number of records', parseCount, 500_000)
  .option('--against <dist>', 'the dist directory of another build')
  .parse();
const [ROUNDS, RECORDS] = command.processedArgs as [number, number];
const { against } = command.opts<{ against?: string }>();
const TOPIC = 'orders';
const BACKLOG = 'backlog';
const PARTITIONS = 3;
const RECORDS_PER_SEND = 1000;

const Order = z.object({
  id: z.number(),
  item: z.string(),
  quantity: z.number().int(),
  address: z.object({ city: z.string(), street: z.string() }),
});
type Order = z.infer<typeof Order>;
type Schema = typeof Order | undefined;

/** Calls `count` for each record, until it returns true. */
type Consume = (
  kafka: Client.Kafka,
  groupId: string,
  schema: Schema,
  count: (key: string | null, order: Order) => boolean,
) => Promise<void>;

const withEachMessage: Consume = async (kafka, groupId, schema, count) => {
  const consumer = kafka.consumer({ groupId });
  await consumer.connect();
  await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      const parsed = JSON.parse(message.value!.toString()) as Order;
      const order = schema ? schema.parse(parsed) : parsed;
      if (count(message.key!.toString(), order)) void consumer.disconnect();
    },
  });
  await consumer.closed;
};

function withRun(options: Partial<Client.TopicConsumerOptions> = {}): Consume {
  return async (kafka, groupId, schema, count) => {
    const orders = kafka.topic<Order>(TOPIC, { schema });
    const consumer = orders.consumer({ groupId, fromBeginning: true, ...options });
    await consumer.run(async ({ key, value }) => {
      if (count(key, value)) void consumer.stop();
    });
    await consumer.closed;
  };
}

const withRunBatch: Consume = async (kafka, groupId, schema, count) => {
  const consumer = kafka.topic<Order>(TOPIC, { schema }).consumer({ groupId, fromBeginning: true });
  await consumer.runBatch(async (records) => {
    for (const { key, value } of records) if (count(key, value)) void consumer.stop();
  });
  await consumer.closed;
};

const withLoop: Consume = async (kafka, groupId, schema, count) => {
  await using orders = kafka.topic<Order>(TOPIC, { schema });
  for await (const { key, value } of orders.consume({ groupId, fromBeginning: true })) {
    if (count(key, value)) break;
  }
};

async function fill(kafka: Client.Kafka): Promise<void> {
  await using orders = kafka.topic(TOPIC, { schema: Order });
  const address = { city: 'Lisbon', street: 'Rua da Prata 80' };
  for (let first = 0; first < RECORDS; first += RECORDS_PER_SEND) {
    const length = Math.min(RECORDS_PER_SEND, RECORDS - first);
    await orders.send(
      Array.from({ length }, (_, at) => ({
        key: `customer-${at}`,
        value: { id: first + at, item: 'green tea', quantity: 2, address },
      })),
    );
  }
}

let groups = 0;

async function recordsPerSecond(kafka: Client.Kafka, consume: Consume, schema: Schema) {
  let [records, idSum, firstMs, lastMs] = [0, 0, 0, 0];
  await consume(kafka, `group-${(groups += 1)}`, schema, (key, { id }) => {
    if (records === 0) firstMs = performance.now();
    if (key !== null) idSum += id;
    if ((records += 1) < RECORDS) return false;
    lastMs = performance.now();
    return true;
  });
  if (idSum !== (RECORDS * (RECORDS - 1)) / 2) throw new Error('Records are missing or repeated.');
  return (RECORDS * 1000) / (lastMs - firstMs);
}

async function compare(kafka: Client.Kafka, title: string, schema: Schema): Promise<void> {
  const forms = Object.entries({ run: withRun(), runBatch: withRunBatch, loop: withLoop });
  const [baseline, ...rates] = await takeTurns(
    [withEachMessage, ...forms.map(([, consume]) => consume)],
    { rounds: ROUNDS, warmUps: 1 },
    (consume) => recordsPerSecond(kafka, consume, schema),
  );
  console.log(`${title}; median (min to max) of ${ROUNDS} rounds`);
  console.log(`  eachMessage, records/s: ${showSpread(baseline!)}`);
  for (const [at, [name]] of forms.entries()) {
    console.log(`  ${name} / eachMessage: ${showSpread(ratiosOf(rates[at]!, baseline!), 2)}`);
  }
}

async function compareBuilds(clients: readonly Client.Kafka[]): Promise<void> {
  const forms = {
    eachMessage: withEachMessage,
    run: withRun(),
    'run with deadLetters': withRun({ deadLetters: true }),
    'run with concurrency 20': withRun({ concurrency: 20 }),
    runBatch: withRunBatch,
    loop: withLoop,
  };
  console.log(`JSON only, this build / the other; median (min to max) of ${ROUNDS} rounds`);
  for (const [name, consume] of Object.entries(forms)) {
    const [own, other] = await takeTurns(clients, { rounds: ROUNDS, warmUps: 1 }, (kafka) =>
      recordsPerSecond(kafka, consume, undefined),
    );
    console.log(`  ${name}: ${showSpread(ratiosOf(own!, other!), 2)}`);
  }
}

async function compareHeaps(clients: readonly Client.Kafka[]): Promise<void> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const heapBytes = (): number => (collect(), process.memoryUsage().heapUsed);
  const messages = Array.from({ length: RECORDS_PER_SEND }, () => ({ key: 'ann', value: 'tea' }));
  const backlog = clients[0]!.topic(BACKLOG);
  for (let sends = 0; sends < 200; sends += 1) await backlog.send(messages, { compression: 1 });
  console.log('Heap of one partition with deadLetters, in MB: this build, the other');
  for (const options of [{}, { concurrency: 20 }]) {
    const sizes = [];
    for (const kafka of clients) {
      const group = { groupId: `group-${(groups += 1)}`, fromBeginning: true, deadLetters: true };
      const consumer = kafka.topic(BACKLOG).consumer({ ...group, ...options });
      const before = heapBytes();
      const measured = sleep(3000).then(() => (heapBytes() - before) / 1e6);
      await consumer.run(() => measured);
      sizes.push((await measured).toFixed(1));
      await consumer.stop();
    }
    console.log(`  ${JSON.stringify(options)}: ${sizes.join(', ')}`);
  }
}

function clientOf(dist: string): Promise<typeof Client> {
  return import(pathToFileURL(resolve(dist, 'library/client.mjs')).href);
}

async function main(): Promise<void> {
  const { Kafka } = await clientOf(resolve(await builtCommand(), '../..'));
  const settings = { 'default.replication.factor': 1, 'group.initial.rebalance.delay.ms': 0 };
  await using cluster = await ClusterProcesses.start({ brokers: 1, settings });
  await cluster.createTopic(TOPIC, PARTITIONS);
  await using kafka = new Kafka({ brokers: cluster.urls });
  await fill(kafka);
  if (against !== undefined) {
    await using other = new (await clientOf(against)).Kafka({ brokers: cluster.urls });
    await cluster.createTopic(BACKLOG, 1);
    await compareHeaps([kafka, other]);
    return await compareBuilds([kafka, other]);
  }
  await compare(kafka, 'JSON and zod', Order);
  await compare(kafka, 'JSON only', undefined);
}

await main();
