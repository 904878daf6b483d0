/** Checks that transactions work after an upgrade. */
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
