/**
 * The transaction test cases that run for each client library: committing, aborting, being fenced,
 * and reading only committed records. No case waits for a timeout to expire.
 */
import assert from 'node:assert/strict';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { contentsOf, settledContentsOf, valuesOf } from '../../support/partition-contents.ts';
import type { InteropClient } from './client.ts';
import { type Results, said } from './results.ts';

export interface TransactionStage {
  readonly cluster: ClusterProcesses;
  /**
   * The client that produces the input for the consumer checks. The client under test cannot always
   * do that itself, because some clients lack the required producer features.
   */
  readonly writer: InteropClient;
  readonly results: Results;
}

const SHOWN_CHARACTERS = 120;

export async function runTransactionCases(
  client: InteropClient,
  { cluster, writer, results }: TransactionStage,
): Promise<void> {
  const cases: Record<string, () => Promise<string | void>> = {
    'commits and aborts records of two partitions, with the offset of a group': () =>
      commitsAndAborts(client, cluster, writer),
    'is fenced by a newer producer with its transactional id': () => isFenced(client, cluster),
    'reads only committed records, waits at an open transaction, and skips transaction markers':
      () => readsCommitted(client, cluster, writer),
  };
  for (const [name, run] of Object.entries(cases)) await results.try(`${client.name} ${name}`, run);
}

/** Returns a transactional producer that writes to `topic` using the given client library. */
function producerOf(client: InteropClient, topic: string, name = 'first') {
  const producer = `${topic}-${name}`;
  const named = { producer, transactionalId: topic, topic };
  let hasBegun = false;
  return {
    async begin(values: string[], consumed?: { input: string; group: string; offset: number }) {
      await client.call('beginTransaction', { ...named, values, ...consumed });
      hasBegun = true;
    },
    commit: () => client.call('endTransaction', { producer, commit: true }),
    abort: () => client.call('endTransaction', { producer, commit: false }),
    async [Symbol.asyncDispose]() {
      if (hasBegun) await client.call('closeProducer', { producer });
    },
  };
}

async function commitsAndAborts(
  client: InteropClient,
  cluster: ClusterProcesses,
  writer: InteropClient,
): Promise<void> {
  const [input, topic, group] = ['input', 'output', 'transforms'].map(
    (what) => `${what}-${client.name}`,
  ) as [string, string, string];
  await Promise.all([cluster.createTopic(input, 1), cluster.createTopic(topic, 2)]);
  await writer.call('keepProducing', { topic: input, values: ['first', 'second'] });
  const outcome = async () => ({
    values: (await settledContentsOf(cluster, topic)).map(valuesOf),
    offset: await settledOffset(cluster, group, input),
  });
  await using producer = producerOf(client, topic);
  await producer.begin(['a0', 'a1'], { input, group, offset: 1 });
  assert.deepEqual((await contentsOf(cluster, topic)).map(valuesOf), [[], []]);
  await producer.commit();
  assert.deepEqual(await outcome(), { values: [['a0'], ['a1']], offset: 1 });
  await producer.begin(['b0', 'b1'], { input, group, offset: 2 });
  await producer.abort();
  assert.deepEqual(await outcome(), { values: [['a0'], ['a1']], offset: 1 });
  await producer.begin(['c0', 'c1'], { input, group, offset: 2 });
  await producer.commit();
  const of = (...names: string[]) => [0, 1].map((at) => names.map((name) => `${name}${at}`));
  assert.deepEqual(await outcome(), { values: of('a', 'c'), offset: 2 });
  const all = await contentsOf(cluster, topic, { readUncommitted: true });
  assert.deepEqual(all.map(valuesOf), of('a', 'b', 'c'));
}

/**
 * Returns the group's committed offset for partition 0. If a transaction has a pending offset
 * commit for that partition, this first waits for the transaction to end.
 */
async function settledOffset(
  cluster: ClusterProcesses,
  groupId: string,
  topic: string,
): Promise<number | undefined> {
  const partitions = [{ topic, partition: 0 }];
  const { offset } = await cluster.until(`the offset of ${groupId} is stable`, async () => {
    const { offsets } = await cluster.ask((broker) =>
      broker.group({ kind: 'fetch-offsets', groupId, partitions }),
    );
    return offsets[0]!.isUnstable !== true && offsets[0];
  });
  return offset;
}

async function isFenced(client: InteropClient, cluster: ClusterProcesses): Promise<string> {
  const topic = `fenced-${client.name}`;
  await cluster.createTopic(topic, 1);
  await using older = producerOf(client, topic, 'older');
  await using newer = producerOf(client, topic, 'newer');
  await older.begin(['older']);
  await newer.begin(['newer']);
  const refusal = await older.commit().then(() => 'the commit succeeded', said);
  assert.match(refusal, /fenced|epoch|newer/i);
  await newer.commit();
  assert.deepEqual((await settledContentsOf(cluster, topic)).map(valuesOf), [['newer']]);
  return refusal.slice(0, SHOWN_CHARACTERS);
}

async function readsCommitted(
  client: InteropClient,
  cluster: ClusterProcesses,
  writer: InteropClient,
): Promise<void> {
  const topic = `isolated-${client.name}`;
  await cluster.createTopic(topic, 1);
  const reads = async (end: number, ...values: string[]): Promise<void> => {
    const found = await client.call('readCommitted', { topic, end, count: values.length });
    assert.deepEqual(found, values);
  };
  const settledEnd = async (): Promise<number> => (await settledContentsOf(cluster, topic))[0]!.end;
  await using producer = producerOf(writer, topic);
  await producer.begin(['aborted']);
  await producer.abort();
  await producer.begin(['committed']);
  await producer.commit();
  const beforeOpen = await settledEnd();
  await producer.begin(['open']);
  await writer.call('keepProducing', { topic, values: ['plain'] });
  await reads(beforeOpen, 'committed');
  await producer.commit();
  await producer.begin(['aborted too']);
  await producer.abort();
  await reads(await settledEnd(), 'committed', 'open', 'plain');
}
