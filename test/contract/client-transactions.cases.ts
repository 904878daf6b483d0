/**
 * Transactions, using only the kafkajs API. The same cases run against our client and against
 * kafkajs.
 */
import { randomUUID } from 'node:crypto';
import type { ConsumerConfig, Producer } from 'kafkajs';
import { describe, expect, it } from 'vitest';
import { deferred } from '../../src/client/deferred.ts';
import type { ContractRig } from './client-input.cases.ts';

const GZIP = 1;

const messagesOf = (...values: string[]) => values.map((value) => ({ value }));

export function transactionCases(rig: ContractRig): void {
  const newProducer = (transactionalId = `tx-${randomUUID()}`): Promise<Producer> =>
    rig.newProducer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });

  /** Reads all values up to the value 'last'. */
  const valuesOf = async (
    topic: string,
    config: Partial<ConsumerConfig> = {},
  ): Promise<string[]> => {
    const consumer = await rig.newConsumer(undefined, config);
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    const values: string[] = [];
    const last = deferred<void>();
    await consumer.run({
      eachMessage: async ({ message }) => {
        values.push(String(message.value));
        if (values.at(-1) === 'last') last.resolve();
      },
    });
    await last.promise;
    return values;
  };

  describe('a transaction', () => {
    it('is visible to all consumers if it commits, but only to readUncommitted consumers if it aborts', async () => {
      const topic = await rig.newTopic();
      const producer = await newProducer();
      const aborted = await producer.transaction();
      await aborted.send({ topic, messages: messagesOf('aborted') });
      await producer.send({ topic, messages: messagesOf('plain') });
      const admin = await rig.newAdmin();
      expect(await admin.fetchTopicOffsets(topic)).toMatchObject([{ high: '0' }]);
      await aborted.abort();
      const transaction = await producer.transaction();
      const long = 'long'.repeat(100);
      await transaction.send({ topic, messages: messagesOf(long), compression: GZIP });
      await transaction.sendBatch({ topicMessages: [{ topic, messages: messagesOf('last') }] });
      await transaction.commit();
      expect(
        await Promise.all([valuesOf(topic), valuesOf(topic, { readUncommitted: true })]),
      ).toEqual([
        ['plain', long, 'last'],
        ['aborted', 'plain', long, 'last'],
      ]);
    });

    it("updates a group's offsets only when it commits", async () => {
      const topic = await rig.newTopic();
      const consumerGroupId = `g-${randomUUID()}`;
      const producer = await newProducer();
      for (const [offset, end] of [
        ['3', 'commit'],
        ['5', 'abort'],
      ] as const) {
        const transaction = await producer.transaction();
        const topics = [{ topic, partitions: [{ partition: 0, offset }] }];
        await transaction.sendOffsets({ consumerGroupId, topics });
        await transaction[end]();
      }
      await expect.poll(() => rig.committed(consumerGroupId, topic)).toBe('3');
    });

    it('throws if it has no transactional id, if another transaction is still open, or if it is ended twice', async () => {
      const misuse = { name: 'KafkaJSNonRetriableError' };
      await expect((await rig.newProducer()).transaction()).rejects.toMatchObject(misuse);
      const producer = await newProducer();
      const transaction = await producer.transaction();
      await expect(producer.transaction()).rejects.toThrow(/already an ongoing transaction/);
      expect(transaction.isActive()).toBe(true);
      await transaction.commit();
      expect(transaction.isActive()).toBe(false);
      await expect(transaction.abort()).rejects.toThrow(
        'Cannot continue to use transaction once ended',
      );
    });

    it('is aborted when another producer with the same transactional id begins a transaction', async () => {
      const topic = await rig.newTopic();
      const id = `tx-${randomUUID()}`;
      const [old, successor] = [await newProducer(id), await newProducer(id)];
      const zombie = await old.transaction();
      await zombie.send({ topic, messages: messagesOf('old') });
      const transaction = await successor.transaction();
      await expect(zombie.send({ topic, messages: messagesOf('zombie') })).rejects.toMatchObject({
        type: 'INVALID_PRODUCER_EPOCH',
      });
      await expect(zombie.commit()).rejects.toMatchObject({ retriable: false });
      await transaction.send({ topic, messages: messagesOf('last') });
      await transaction.commit();
      expect(await valuesOf(topic)).toEqual(['last']);
    });
  });
}
