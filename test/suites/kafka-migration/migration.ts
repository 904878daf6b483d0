/**
 * Migrates from one cluster to another by following docs/operate/from-kafka.md. Migrating back uses
 * the same steps, with the source and target swapped.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs, { type EachMessagePayload } from 'kafkajs';
import type { Program } from '../../support/program.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import type { Clients } from './clients.ts';

const GROUP = 'billing';
const PARTITIONS = 3;
const DELETED_PER_PARTITION = 500;
/**
 * How long to wait for MirrorMaker to sync the group offsets: twice the checkpoint interval that
 * the migration guide configures.
 */
const OFFSET_SYNC_MS = 10_000;

const CONFIGS = {
  orders: {
    'retention.ms': '2592000000',
    'max.message.bytes': '2000000',
    'compression.type': 'producer',
  },
  prices: { 'cleanup.policy': 'compact', 'delete.retention.ms': '172800000' },
  payments: { 'retention.bytes': '1073741824', 'segment.bytes': '16777216' },
};
const NOT_COPIED = { 'message.timestamp.type': 'LogAppendTime' };
export const TOPICS = Object.keys(CONFIGS);

/**
 * The record values that were acknowledged and consumed in the `orders` topic, during both the
 * migration to Flotilla and the migration back to Kafka.
 */
export interface History {
  readonly acknowledged: string[];
  readonly consumed: Set<string>;
}

export interface Migration {
  readonly source: Clients;
  readonly target: Clients;
  readonly history: History;
  readonly startMirrorMaker: () => Program;
  readonly until: ClusterProcesses['until'];
}

export async function createTopics(kafka: Clients, until: Migration['until']): Promise<void> {
  const topics = Object.entries(CONFIGS).map(([topic, configs]) => ({
    topic,
    numPartitions: topic === 'orders' ? PARTITIONS : 1,
    configEntries: entriesOf(topic === 'payments' ? { ...configs, ...NOT_COPIED } : configs),
  }));
  await kafka.admin.createTopics({ topics, waitForLeaders: false });
  for (const topic of TOPICS) {
    await until(`${topic} has leaders`, () => kafka.admin.fetchTopicOffsets(topic));
  }
  // Write some records and delete them, so that the same record has different offsets in the two
  // clusters. A consumer would then skip records if its committed offset were copied without
  // translation.
  const messages = Array.from({ length: PARTITIONS * DELETED_PER_PARTITION }, (_, at) => ({
    partition: at % PARTITIONS,
    value: 'deleted',
  }));
  await kafka.producer.send({ topic: 'orders', messages });
  const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({
    partition,
    offset: String(DELETED_PER_PARTITION),
  }));
  await kafka.admin.deleteTopicRecords({ topic: 'orders', partitions });
  const prices = [
    ['tea', '1'],
    ['cake', '2'],
    ['tea', '3'],
    ['cake', null],
  ] as const;
  await kafka.producer.send({
    topic: 'prices',
    messages: prices.map(([key, value]) => ({ key, value })),
  });
  await kafka.transact('payments', ['first', 'aborted', 'last']);
}

/**
 * Migrates the topics and a consumer group from the source cluster to the target with MirrorMaker,
 * and checks that the group skips no records. Returns a one-line summary.
 */
export async function migrate(migration: Migration): Promise<string> {
  const { source, target, history, until } = migration;
  const { acknowledged, consumed } = history;
  const producer = source.produce('orders', acknowledged);
  const consumer = await source.consume(GROUP, 'orders', (record) => consumed.add(valueOf(record)));
  await using mirrorMaker = migration.startMirrorMaker();
  await until('the group has offsets on the target', async () => {
    return (await target.lagOf(GROUP, 'orders')) !== undefined;
  });
  await checkConfigs(migration);

  // Stop the consumer before the producer, so that the group still has unread records when it moves
  // to the target cluster.
  await consumer.stop();
  const stoppedAt = acknowledged.length;
  await until('there is a backlog', () => Promise.resolve(acknowledged.length > stoppedAt + 1000));
  await producer.stop();
  await checkRecords(migration);
  await sleep(OFFSET_SYNC_MS);
  await mirrorMaker.interrupt();

  const readBefore = consumed.size;
  let repeated = 0;
  const moved = await target.consume(GROUP, 'orders', (record) => {
    if (consumed.has(valueOf(record))) repeated += 1;
    consumed.add(valueOf(record));
  });
  await until('the group has caught up', async () => (await target.lagOf(GROUP, 'orders')) === 0);
  await moved.stop();
  assert.deepEqual(
    acknowledged.filter((value) => !consumed.has(value)),
    [],
    'records were skipped',
  );
  assert.ok(repeated < readBefore, 'the group started from the beginning');
  const backlog = acknowledged.length - readBefore;
  return `${acknowledged.length} records; the group moved with a backlog of ${backlog}, skipped none and read ${repeated} again`;
}

async function checkConfigs({ source, target, until }: Migration): Promise<void> {
  for (const [topic, configs] of Object.entries(CONFIGS)) {
    const names = Object.keys(configs);
    assert.deepEqual(await target.configsOf(topic, names), await source.configsOf(topic, names));
  }
  assert.notDeepEqual(await target.configsOf('payments', Object.keys(NOT_COPIED)), NOT_COPIED);
  const { 'retention.ms': before } = await source.configsOf('orders', ['retention.ms']);
  const changed = String(Number(before) + 1);
  const configEntries = entriesOf({ ...CONFIGS.orders, 'retention.ms': changed });
  const resources = [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: 'orders', configEntries }];
  await source.admin.alterConfigs({ validateOnly: false, resources });
  await until('a changed config is copied', async () => {
    return (await target.configsOf('orders', ['retention.ms']))['retention.ms'] === changed;
  });
}

async function checkRecords({ source, target, history, until }: Migration): Promise<void> {
  const read = (clients: Clients, topic: string, isComplete: (values: string[]) => boolean) =>
    clients.read(topic, (records) =>
      until(`${topic} is read`, () => Promise.resolve(isComplete(records.map(valueOf)))),
    );
  const hasAll = (values: string[]): boolean =>
    new Set(values).size === history.acknowledged.length;
  const [original, copy] = await Promise.all([
    read(source, 'orders', hasAll),
    read(target, 'orders', hasAll),
  ]);
  assert.deepEqual(byPartition(copy), byPartition(original));

  const prices = await read(target, 'prices', (values) => values.includes('null'));
  const latest = Object.fromEntries(prices.map((one) => [String(one.message.key), valueOf(one)]));
  assert.deepEqual(latest, { tea: '3', cake: 'null' });
  const payments = await read(target, 'payments', (values) => values.includes('last'));
  assert.deepEqual(payments.map(valueOf), ['first', 'last']);
}

/** Leaves out duplicates, because MirrorMaker delivers at least once. */
function byPartition(records: readonly EachMessagePayload[]): string[] {
  const lines = records
    .toSorted((a, b) => a.partition - b.partition)
    .map(({ partition, message: { key, value, timestamp, headers } }) =>
      [partition, key, value, timestamp, headers?.['id']].map(String).join(' '),
    );
  return [...new Set(lines)];
}

function valueOf({ message }: EachMessagePayload): string {
  return String(message.value);
}

function entriesOf(configs: Readonly<Record<string, string>>): { name: string; value: string }[] {
  return Object.entries(configs).map(([name, value]) => ({ name, value }));
}
