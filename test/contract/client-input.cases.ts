/**
 * Loosely typed input to producers, consumers and admins: null, empty strings, and numbers as
 * strings. Where kafkajs accepts a value, our client treats it the same way. Input that both reject
 * has no side effects.
 */
import { inspect } from 'node:util';
import type { Admin, Consumer, ConsumerConfig, Kafka, KafkaMessage, Producer } from 'kafkajs';
import { describe, expect, it } from 'vitest';
import { deferred } from '../../src/client/deferred.ts';

/** The shared fixture of the cases. Everything that it opens is closed after each case. */
export interface ContractRig {
  newAdmin(): Promise<Admin>;
  newProducer(config?: Parameters<Kafka['producer']>[0]): Promise<Producer>;
  newConsumer(groupId?: string, config?: Partial<ConsumerConfig>): Promise<Consumer>;
  newTopic(numPartitions?: number): Promise<string>;
  /** Returns the committed offset of partition 0. */
  committed(groupId: string, topic: string): Promise<string>;
  readBack(topic: string, count: number): Promise<{ partition: number; message: KafkaMessage }[]>;
}

/** Bypasses the type checker, like plain JavaScript. */
const loose = (value: unknown): never => value as never;

const MINUTE_MS = 60_000;

export function inputCases(rig: ContractRig): void {
  describe('a producer with loosely typed input', () => {
    it('accepts a timestamp as a string, number, bigint or Date, and uses the current time for null, undefined or 0', async () => {
      const topic = await rig.newTopic();
      const producer = await rig.newProducer();
      const given: [unknown, string][] = [
        [null, 'now'],
        [undefined, 'now'],
        [0, 'now'],
        ['0', '0'],
        ['-1', '-1'],
        ['1700000000000', '1700000000000'],
        [1700000000000, '1700000000000'],
        [1700000000000n, '1700000000000'],
        [new Date(1700000000000), '1700000000000'],
      ];
      for (const [timestamp] of given) {
        await producer.send({ topic, messages: [loose({ value: 'v', timestamp })] });
      }
      const read = (await rig.readBack(topic, given.length)).map(({ message }) => {
        const isNow = Math.abs(Date.now() - Number(message.timestamp)) < MINUTE_MS;
        return isNow ? 'now' : message.timestamp;
      });
      expect(read).toEqual(given.map(([, expected]) => expected));
    });

    it('accepts a partition number given as a string, and chooses the partition itself if the partition is null', async () => {
      const topic = await rig.newTopic(2);
      const producer = await rig.newProducer();
      const partitionOf = async (partition: unknown): Promise<number> => {
        const messages = [loose({ value: 'v', partition })];
        return (await producer.send({ topic, messages }))[0]!.partition;
      };
      expect([await partitionOf('0'), await partitionOf('1')]).toEqual([0, 1]);
      expect([0, 1]).toContain(await partitionOf(null));
    });

    it('rejects invalid timestamps and values, and writes nothing', async () => {
      const topic = await rig.newTopic();
      const producer = await rig.newProducer({ retry: { retries: 1 } });
      const timestamps = ['', 'yesterday', '1.5', {}].map((timestamp) => ({ timestamp }));
      const values = [[], ['a', 'b'], { a: 1 }].map((value) => ({ value }));
      for (const fields of [...timestamps, ...values]) {
        const messages = [loose({ value: 'v', ...fields })];
        await expect(producer.send({ topic, messages }), inspect(fields)).rejects.toThrow();
      }
      const admin = await rig.newAdmin();
      expect(await admin.fetchTopicOffsets(topic)).toMatchObject([{ partition: 0, high: '0' }]);
    });

    it('accepts a timeout given as a string', async () => {
      const topic = await rig.newTopic();
      const producer = await rig.newProducer();
      const record = { topic, messages: [{ value: 'v' }], timeout: loose('5000') };
      expect(await producer.send(record)).toMatchObject([{ baseOffset: '0' }]);
    });
  });

  describe('a consumer with loosely typed input', () => {
    it('seeks and commits with offsets as strings or numbers', async () => {
      const topic = await rig.newTopic();
      const producer = await rig.newProducer();
      await producer.send({ topic, messages: ['a', 'b', 'c'].map((value) => ({ value })) });
      const groupId = `g-${topic}`;
      const consumer = await rig.newConsumer(groupId);
      await consumer.subscribe({ topics: [topic], fromBeginning: true });
      const first = deferred<string>();
      const run = consumer.run({
        autoCommit: false,
        eachMessage: async ({ message }) => first.resolve(String(message.value)),
      });
      consumer.seek(loose({ topic, partition: 0, offset: 2 }));
      await run;
      expect(await first.promise).toBe('c');
      await consumer.commitOffsets([loose({ topic, partition: '0', offset: 1 })]);
      expect(await rig.committed(groupId, topic)).toBe('1');
    });

    it('rejects invalid offsets and partition lists', async () => {
      const topic = await rig.newTopic();
      const consumer = await rig.newConsumer();
      await consumer.subscribe({ topics: [topic] });
      await consumer.run({ eachMessage: async () => undefined });
      for (const offset of [null, undefined, '', 'x']) {
        const position: Parameters<Consumer['seek']>[0] = loose({ topic, partition: 0, offset });
        expect(() => consumer.seek(position), inspect(offset)).toThrow(/Invalid offset/);
        await expect(consumer.commitOffsets([position])).rejects.toThrow(/Invalid offset/);
      }
      for (const partitions of [null, 0, '0', ['x']]) {
        expect(() => consumer.pause([loose({ topic, partitions })])).toThrow(/partition/);
        expect(() => consumer.resume([loose({ topic, partitions })])).toThrow(/partition/);
      }
    });

    it('does not commit automatically with autoCommit: null', async () => {
      const topic = await rig.newTopic();
      const producer = await rig.newProducer();
      await producer.send({ topic, messages: [{ value: 'a' }] });
      const groupId = `g-${topic}`;
      const consumer = await rig.newConsumer(groupId);
      await consumer.subscribe({ topics: [topic], fromBeginning: true });
      const heard = deferred<void>();
      await consumer.run({
        autoCommit: loose(null),
        eachMessage: async () => heard.resolve(),
      });
      await heard.promise;
      await consumer.disconnect();
      expect(await rig.committed(groupId, topic)).toBe('-1');
    });
  });

  describe('an admin with loosely typed input', () => {
    it('treats the timestamps null and -1 as the latest offset, and -2 as the earliest', async () => {
      const topic = await rig.newTopic();
      const producer = await rig.newProducer();
      const messages = ['1000', '2000'].map((timestamp) => ({ value: 'v', timestamp }));
      await producer.send({ topic, messages });
      const admin = await rig.newAdmin();
      const at = async (time: unknown): Promise<string> =>
        (await admin.fetchTopicOffsetsByTimestamp(topic, loose(time)))[0]!.offset;
      for (const end of [undefined, null, -1, '-1', 9000]) expect(await at(end)).toBe('2');
      for (const beginning of [-2, '-2', 0, '0']) expect(await at(beginning)).toBe('0');
      for (const second of [1500, '1500', 2000]) expect(await at(second)).toBe('1');
      await expect(at('')).rejects.toThrow();
      await expect(at('yesterday')).rejects.toThrow();
    });
  });
}
