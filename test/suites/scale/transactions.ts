/**
 * Checks that transactions are rejected until a cluster upgrade is finalized, and work afterward.
 * They must be rejected because a broker of the older version would halt on a transaction marker.
 */
import assert from 'node:assert/strict';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { Kafka, logLevel, Partitioners } from '../../support/observed-kafkajs.ts';
import { settledContentsOf, valuesOf } from '../../support/partition-contents.ts';

const TOPIC = 'payments';
const PARTITIONS = [0, 1, 2];
const TRANSACTIONS = 20;

const producerOf = ({ kafkaAddresses: brokers }: ClusterProcesses) =>
  new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer({
    transactionalId: TOPIC,
    retry: { retries: 5 },
    createPartitioner: Partitioners.DefaultPartitioner,
  });

export async function refuseTransactions(
  cluster: ClusterProcesses,
  tell: (line: string) => void,
): Promise<void> {
  const init = { kind: 'init', transactionalId: TOPIC, timeoutMs: 60_000 } as const;
  const refusal = await cluster
    .ask((broker) => broker.transaction(init))
    .then(() => 'the request was not rejected', String);
  assert.match(refusal, /npx flotilla cluster upgrade --finalize/);
  tell(refusal);
  const producer = producerOf(cluster);
  await producer.connect();
  const theirs = await producer.transaction().then(() => undefined, String);
  await producer.disconnect();
  assert.ok(theirs !== undefined, 'kafkajs has begun a transaction');
  tell(`kafkajs shows: ${theirs}`);
}

/**
 * Runs a series of transactions, alternately aborting and committing them. Then checks that
 * consumers see only the committed records.
 */
export async function runTransactions(cluster: ClusterProcesses): Promise<string> {
  await cluster.createTopic(TOPIC, PARTITIONS.length);
  const producer = producerOf(cluster);
  await producer.connect();
  const committed: string[] = [];
  for (let n = 0; n < TRANSACTIONS; n += 1) {
    const transaction = await producer.transaction();
    const messages = PARTITIONS.map((partition) => ({ partition, value: String(n) }));
    await transaction.send({ topic: TOPIC, messages });
    if (n % 2 === 0) await transaction.abort();
    else {
      await transaction.commit();
      committed.push(String(n));
    }
  }
  await producer.disconnect();
  for (const partition of await settledContentsOf(cluster, TOPIC)) {
    assert.deepEqual(valuesOf(partition), committed);
  }
  return `consumers see only the ${committed.length} committed transactions out of ${TRANSACTIONS}`;
}
