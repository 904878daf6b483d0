/**
 * The transaction operations for the interop tests, written against the kafkajs API. Both kafkajs
 * and the Flotilla client run this code.
 */
import { Partitioners, type Kafka, type Producer, type Transaction } from 'kafkajs';
import type { Handlers } from './client.ts';

export function kafkajsTransactions(kafka: Kafka): Handlers {
  const producers = new Map<string, Producer>();
  const open = new Map<string, Transaction>();
  return {
    beginTransaction: async ({ producer: name, transactionalId, topic, values, ...consumed }) => {
      const createPartitioner = Partitioners.DefaultPartitioner;
      const producer =
        producers.get(name) ?? kafka.producer({ transactionalId, createPartitioner });
      producers.set(name, producer);
      await producer.connect();
      const transaction = await producer.transaction();
      open.set(name, transaction);
      const messages = values.map((value, partition) => ({ value, partition }));
      await transaction.send({ topic, messages });
      if (consumed.group === undefined) return;
      const partitions = [{ partition: 0, offset: String(consumed.offset) }];
      await transaction.sendOffsets({
        consumerGroupId: consumed.group,
        topics: [{ topic: consumed.input!, partitions }],
      });
    },
    endTransaction: ({ producer, commit }) => open.get(producer)![commit ? 'commit' : 'abort'](),
    closeProducer: ({ producer }) => producers.get(producer)!.disconnect(),
  };
}
