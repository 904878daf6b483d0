/** Consumers with default sizes read a backlog of many partitions at once. */
import { Kafka, logLevel } from 'kafkajs';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';
import { BACKLOG, fill, ReadCheck, recordsOf } from './fill.ts';
import type { MemoryCase } from './limited-cluster.ts';

const KAFKAJS_CONSUMERS = 8;

export const kafkajsBacklog: MemoryCase = {
  run: async (cluster) => {
    await fill(cluster, BACKLOG);
    // Clients with the same client ID use the same broker.
    const kafka = new Kafka({
      brokers: cluster.kafkaAddresses,
      logLevel: logLevel.NOTHING,
      connectionTimeout: WAIT_MS_MAX,
    });
    const read = async (_: unknown, at: number): Promise<void> => {
      const consumer = kafka.consumer({ groupId: `group-${at}` });
      await consumer.subscribe({ topic: BACKLOG.topic, fromBeginning: true });
      const check = new ReadCheck();
      // A busy machine can elect another coordinator. kafkajs then joins again, and repeats what it
      // could not commit.
      let joins = 0;
      consumer.on('consumer.group_join', () => void (joins += 1));
      await new Promise<void>((resolve, reject) => {
        consumer.on('consumer.crash', ({ payload }) => reject(payload.error));
        const eachMessage = async (partition: number, offset: string): Promise<void> => {
          if (joins > 1 && check.has(partition, Number(offset))) return;
          check.record(partition, Number(offset));
          if (check.count === recordsOf(BACKLOG)) resolve();
        };
        consumer
          .run({
            eachMessage: (one) => eachMessage(one.partition, one.message.offset).catch(reject),
          })
          .catch(reject);
      });
      await consumer.disconnect();
    };
    await Promise.all(Array.from({ length: KAFKAJS_CONSUMERS }, read));
    return `${KAFKAJS_CONSUMERS} kafkajs consumers read all ${recordsOf(BACKLOG)} records of ${BACKLOG.partitions} partitions`;
  },
};
