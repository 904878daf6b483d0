/**
 * A test cluster with transactions in every state, for the commands and pages that display them.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerApi } from '../../src/api/broker-api.ts';
import type { TopicPartition } from '../../src/model/topic-partition.ts';
import type { RestartableBroker } from '../../src/testing/restartable-broker.ts';
import { startCluster, type TestCluster } from '../../src/testing/index.ts';
import { persistently } from './group-member.ts';
import { batchOf } from './sim-broker.ts';
import { leaveHanging, ScriptedProducer } from './transaction-world.ts';

export const ORDERS = { topic: 'orders', partition: 0 };
export const REFUNDS = { topic: 'refunds', partition: 0 };
export const HANGING_PRODUCER = 777_777;

/** Starts a producer whose transaction timeout is so long that it never expires during a test. */
export function producerOf(broker: BrokerApi, transactionalId: string): Promise<ScriptedProducer> {
  const options = { timeoutMs: 900_000 };
  return persistently(() => ScriptedProducer.start(broker, transactionalId, options), sleep);
}

/**
 * Starts a cluster with two topics.
 *
 * `orders` has four records: one committed, one aborted, one in an open transaction (at offset 4),
 * and one non-transactional. The open transaction belongs to `transactionalId`.
 *
 * `refunds` has a hanging transaction and a non-transactional record.
 *
 * Both unfinished transactions are old enough to be reported as overdue.
 */
export async function startWithTransactions(transactionalId: string): Promise<TestCluster> {
  const cluster = await startCluster({
    brokers: 1,
    topics: { orders: 1, refunds: 1 },
    config: {
      'console.writes': true,
      'transaction.state.log.num.partitions': 1,
      'group.initial.rebalance.delay.ms': 0,
    },
  });
  const { broker } = (cluster.brokers[0] as RestartableBroker).node!;
  const plain = (tp: TopicPartition) =>
    broker.produce({ ...tp, acks: -1, timeoutMs: 60_000, records: batchOf('plain') });
  const producer = await producerOf(broker, transactionalId);
  await producer.send(ORDERS, 'a=committed');
  await producer.end('commit');
  await producer.send(ORDERS, 'a=aborted');
  await producer.end('abort');
  await producer.send(ORDERS, 'a=open');
  await plain(ORDERS);
  const hanging = { producerId: HANGING_PRODUCER, producerEpoch: 3 };
  await leaveHanging(broker.own.replicaOf(REFUNDS), hanging);
  await plain(REFUNDS);
  await cluster.advance(20_000);
  return cluster;
}
