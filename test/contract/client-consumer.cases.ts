/**
 * Tests the behavior of a group consumer, using only the kafkajs API. The same cases run against
 * our client over WebSocket and against kafkajs over TCP. The cases wait for events rather than for
 * a fixed time, and rely on the test's timeout to end a wait.
 */
import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { deferred } from '../../src/client/deferred.ts';
import { eventually } from '../support/eventually.ts';

/** The subset of the kafkajs API that the cases use. */
interface ContractMessage {
  key: Buffer | null;
  value: Buffer | null;
  offset: string;
  timestamp: string;
  headers?: Record<string, unknown> | undefined;
}

interface ContractBatch {
  topic: string;
  partition: number;
  highWatermark: string;
  messages: ContractMessage[];
  firstOffset(): string | null;
  lastOffset(): string;
}

interface ContractRun {
  autoCommit?: boolean;
  eachBatchAutoResolve?: boolean;
  partitionsConsumedConcurrently?: number;
  eachMessage?: (payload: {
    topic: string;
    partition: number;
    message: ContractMessage;
    heartbeat: () => Promise<void>;
    pause: () => () => void;
  }) => Promise<void>;
  eachBatch?: (payload: {
    batch: ContractBatch;
    resolveOffset: (offset: string) => void;
    commitOffsetsIfNecessary: () => Promise<void>;
    isRunning: () => boolean;
    isStale: () => boolean;
  }) => Promise<void>;
}

interface TopicPartitionOffset {
  topic: string;
  partition: number;
  offset: string;
}

interface ContractConsumer {
  readonly events: { readonly GROUP_JOIN: 'consumer.group_join'; readonly CRASH: 'consumer.crash' };
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  stop(): Promise<void>;
  subscribe(subscription: { topics: (string | RegExp)[]; fromBeginning?: boolean }): Promise<void>;
  run(config: ContractRun): Promise<void>;
  seek(position: TopicPartitionOffset): void;
  commitOffsets(offsets: TopicPartitionOffset[]): Promise<void>;
  pause(topics: { topic: string; partitions?: number[] }[]): void;
  resume(topics: { topic: string; partitions?: number[] }[]): void;
  paused(): { topic: string; partitions: number[] }[];
  describeGroup(): Promise<{ groupId: string; state: string; members: unknown[] }>;
  on(
    event: 'consumer.group_join',
    listener: (event: { payload: { memberAssignment: Record<string, number[]> } }) => void,
  ): () => void;
  on(
    event: 'consumer.crash',
    listener: (event: { payload: { error: Error; restart: boolean } }) => void,
  ): () => void;
}

interface ContractMessageToSend {
  key?: string;
  value: string;
  partition: number;
  headers?: Record<string, string>;
}

export interface ContractClient {
  producer(): {
    connect(): Promise<void>;
    disconnect(): Promise<void>;
    send(record: { topic: string; messages: ContractMessageToSend[] }): Promise<unknown>;
  };
  consumer(config: {
    groupId: string;
    sessionTimeout?: number;
    rebalanceTimeout?: number;
    heartbeatInterval?: number;
    maxWaitTimeInMs?: number;
    metadataMaxAge?: number;
    retry?: { retries?: number; initialRetryTime?: number };
  }): ContractConsumer;
}

export interface ContractServer {
  client(): ContractClient;
  createTopic(topic: string, partitions: number): Promise<void>;
  addPartitions(topic: string, count: number): Promise<void>;
  close(): Promise<void>;
}

/** Short timeouts, so that rebalances are detected quickly. */
const TIMES = {
  sessionTimeout: 10_000,
  heartbeatInterval: 200,
  maxWaitTimeInMs: 100,
  metadataMaxAge: 1000,
};

export function consumerCases(name: string, open: () => Promise<ContractServer>): void {
  describe(`a consumer of a group: ${name}`, () => {
    let server: ContractServer;
    let client: ContractClient;
    let producer: ReturnType<ContractClient['producer']>;
    let topic: string;
    let groupId: string;
    const consumers: ContractConsumer[] = [];

    beforeAll(async () => {
      server = await open();
      client = server.client();
      producer = client.producer();
      await producer.connect();
    });
    afterEach(async () => {
      await Promise.all(consumers.splice(0).map((consumer) => consumer.disconnect()));
    });
    afterAll(async () => {
      await producer?.disconnect();
      await server?.close();
    });

    async function newTopic(partitions: number): Promise<void> {
      topic = `t-${randomUUID()}`;
      groupId = `g-${randomUUID()}`;
      await server.createTopic(topic, partitions);
    }

    /**
     * Produces one record for each number from `from` up to, but not including, `end`. The record's
     * value is the number as text.
     */
    async function send(from: number, end: number, partition = 0): Promise<void> {
      const values = Array.from({ length: end - from }, (_, at) => String(from + at));
      await producer.send({ topic, messages: values.map((value) => ({ value, partition })) });
    }

    async function consume(run: ContractRun, fromBeginning = true): Promise<ContractConsumer> {
      const consumer = client.consumer({ groupId, ...TIMES, retry: { initialRetryTime: 50 } });
      consumers.push(consumer);
      await consumer.connect();
      await consumer.subscribe({ topics: [topic], fromBeginning });
      await consumer.run(run);
      return consumer;
    }

    it('reads from the beginning, in order, with keys, headers and timestamps', async () => {
      await newTopic(1);
      const headers = { h: 'x' };
      await producer.send({ topic, messages: [{ key: 'k', value: 'v', partition: 0, headers }] });
      await send(1, 50);
      const received = collectValues(50);
      const first = deferred<ContractMessage>();
      await consume({
        eachMessage: async ({ message }) => {
          if (message.offset === '0') first.resolve(message);
          received.collect(message);
        },
      });
      expect((await received.all).slice(1)).toEqual(numbers(1, 50));
      const message = await first.promise;
      expect([String(message.key), String(message.value)]).toEqual(['k', 'v']);
      expect(String(message.headers?.['h'])).toBe('x');
      expect(Math.abs(Date.now() - Number(message.timestamp))).toBeLessThan(60_000);
    });

    it("resumes at the group's committed offset", async () => {
      await newTopic(1);
      await send(0, 5);
      const before = collectValues(5);
      const consumer = await consume({
        eachMessage: async ({ message }) => before.collect(message),
      });
      await before.all;
      await consumer.disconnect();
      await send(5, 8);
      const after = collectValues(3);
      await consume({ eachMessage: async ({ message }) => after.collect(message) });
      expect(await after.all).toEqual(numbers(5, 8));
    });

    it('redelivers records that were not committed', async () => {
      await newTopic(1);
      await send(0, 4);
      const before = collectValues(4);
      const consumer = await consume({
        autoCommit: false,
        eachMessage: async ({ message }) => before.collect(message),
      });
      await before.all;
      await consumer.commitOffsets([{ topic, partition: 0, offset: '2' }]);
      await consumer.disconnect();
      const after = collectValues(2);
      await consume({ eachMessage: async ({ message }) => after.collect(message) });
      expect(await after.all).toEqual(numbers(2, 4));
    });

    it('a consumer shares its partitions with a second member, and takes them back when that member leaves', async () => {
      await newTopic(4);
      for (const partition of [0, 1, 2, 3]) await send(0, 3, partition);
      const begun = collectValues(12);
      const one = await consume({ eachMessage: async ({ message }) => begun.collect(message) });
      await begun.all;
      const joins: Record<string, number[]>[] = [];
      const halved = deferred<void>();
      const whole = deferred<void>();
      one.on(one.events.GROUP_JOIN, ({ payload }) => {
        joins.push(payload.memberAssignment);
        const { length } = payload.memberAssignment[topic] ?? [];
        if (length === 2) halved.resolve();
        if (length === 4 && joins.length > 1) whole.resolve();
      });
      const shared = collectValues(4);
      const two = await consume({
        eachMessage: async ({ partition, message }) => shared.collect(message, partition),
      });
      await halved.promise;
      for (const partition of [0, 1, 2, 3]) await send(3, 5, partition);
      expect(new Set(await shared.all)).toEqual(new Set(['3', '4']));
      expect(shared.partitions.size).toBe(2);
      await two.disconnect();
      await whole.promise;
    });

    it('a running consumer can seek, pause and resume', async () => {
      await newTopic(1);
      await send(0, 4);
      const first = collectValues(4);
      const again = collectValues(2);
      let current = first;
      const consumer = await consume({
        eachMessage: async ({ message }) => current.collect(message),
      });
      expect(await first.all).toEqual(numbers(0, 4));
      current = again;
      consumer.seek({ topic, partition: 0, offset: '2' });
      expect(await again.all).toEqual(numbers(2, 4));
      consumer.pause([{ topic }]);
      expect(consumer.paused()).toEqual([{ topic, partitions: [0] }]);
      const resumed = collectValues(2);
      current = resumed;
      await send(4, 6);
      consumer.resume([{ topic }]);
      expect(await resumed.all).toEqual(numbers(4, 6));
      expect(consumer.paused()).toEqual([]);
    });

    it('a consumer applies a seek that was requested before it was assigned any partitions', async () => {
      await newTopic(1);
      await send(0, 4);
      const received = collectValues(1);
      const consumer = client.consumer({ groupId, ...TIMES });
      consumers.push(consumer);
      await consumer.connect();
      await consumer.subscribe({ topics: [topic], fromBeginning: true });
      const run = consumer.run({ eachMessage: async ({ message }) => received.collect(message) });
      consumer.seek({ topic, partition: 0, offset: '3' });
      await run;
      expect(await received.all).toEqual(['3']);
    });

    it('redelivers the remaining records of a batch if the handler resolves the offsets of only the first few', async () => {
      await newTopic(1);
      await send(0, 6);
      const batches: string[][] = [];
      const done = deferred<void>();
      await consume({
        eachBatchAutoResolve: false,
        eachBatch: async ({ batch, resolveOffset, commitOffsetsIfNecessary }) => {
          const values = batch.messages.map(({ value }) => String(value));
          batches.push(values);
          expect(batch.firstOffset()).toBe(batch.messages[0]!.offset);
          if (batches.length === 1) return resolveOffset(batch.messages[1]!.offset);
          resolveOffset(batch.lastOffset());
          await commitOffsetsIfNecessary();
          if (values.at(-1) === '5') done.resolve();
        },
      });
      await done.promise;
      expect([batches[0]!.slice(0, 2), batches.slice(1).flat()]).toEqual([
        numbers(0, 2),
        numbers(2, 6),
      ]);
    });

    it('retries a failed handler from the record that failed', async () => {
      await newTopic(1);
      await send(0, 3);
      const received: string[] = [];
      const done = deferred<void>();
      await consume({
        eachMessage: async ({ message }) => {
          received.push(String(message.value));
          if (received.length === 2) throw new Error('the handler fails once');
          if (message.offset === '2') done.resolve();
        },
      });
      await done.promise;
      expect(received).toEqual(['0', '1', '1', '2']);
    });

    it('paused partitions are no longer paused after the consumer crashes and restarts', async () => {
      await newTopic(2);
      await send(0, 1, 0);
      const consumer = client.consumer({
        groupId,
        ...TIMES,
        retry: { retries: 1, initialRetryTime: 50 },
      });
      consumers.push(consumer);
      await consumer.connect();
      await consumer.subscribe({ topics: [topic], fromBeginning: true });
      const paused = deferred<void>();
      const crashed = deferred<boolean>();
      const again = deferred<string>();
      consumer.on(consumer.events.CRASH, ({ payload }) => crashed.resolve(payload.restart));
      let isBroken = true;
      await consumer.run({
        eachMessage: async ({ partition, message, pause }) => {
          if (partition === 1 && isBroken) throw new Error('the handler fails until the crash');
          if (partition === 0 && message.offset === '0') {
            pause();
            paused.resolve();
          } else if (partition === 0) {
            again.resolve(String(message.value));
          }
        },
      });
      await paused.promise;
      await send(1, 2, 0);
      await send(0, 1, 1);
      expect(await crashed.promise).toBe(true);
      isBroken = false;
      expect(await again.promise).toBe('1');
      expect(consumer.paused()).toEqual([]);
    });

    it('processes several partitions concurrently, each in order', async () => {
      await newTopic(3);
      for (const partition of [0, 1, 2]) await send(0, 20, partition);
      const received = collectValues(60);
      await consume({
        partitionsConsumedConcurrently: 3,
        eachMessage: async ({ partition, message }) => received.collect(message, partition),
      });
      await received.all;
      for (const values of received.partitions.values()) expect(values).toEqual(numbers(0, 20));
    });

    it.each(['is running', 'is disconnected'])(
      'a consumer that started at the log end reads from offset 0 in a partition that is added while it %s',
      async (doing) => {
        await newTopic(1);
        await send(0, 5);
        const values: string[] = [];
        const run: ContractRun = {
          eachMessage: async ({ message }) => {
            values.push(String(message.value));
          },
        };
        const consumer = await consume(run, false);
        // Keep sending until the consumer receives a record. That proves that it has looked up the
        // log end offset and started reading from there.
        await eventually(async () => {
          await send(5, 6);
          expect(values).toContain('5');
        });
        if (doing === 'is disconnected') await consumer.disconnect();
        await server.addPartitions(topic, 3);
        const freshProducer = client.producer();
        await freshProducer.connect();
        await freshProducer.send({ topic, messages: [{ value: 'new', partition: 2 }] });
        await freshProducer.disconnect();
        if (doing === 'is disconnected') await consume(run, false);
        await eventually(() => expect(values).toContain('new'));
        expect(new Set(values)).toEqual(new Set(['5', 'new']));
      },
    );

    it('can be run again after it was stopped', async () => {
      await newTopic(1);
      await send(0, 2);
      const before = collectValues(2);
      const consumer = await consume({
        eachMessage: async ({ message }) => before.collect(message),
      });
      await before.all;
      await consumer.stop();
      await send(2, 4);
      const after = collectValues(2);
      await consumer.run({ eachMessage: async ({ message }) => after.collect(message) });
      expect(await after.all).toEqual(numbers(2, 4));
    });

    it('a consumer can describe the group that it belongs to', async () => {
      await newTopic(1);
      const consumer = await consume({ eachMessage: async () => undefined });
      const group = await consumer.describeGroup();
      expect([group.groupId, group.state, group.members.length]).toEqual([groupId, 'Stable', 1]);
    });

    it('a consumer rejects invalid options, a negative seek offset, and calls made in the wrong order', async () => {
      await newTopic(1);
      const idle = client.consumer({ groupId });
      const position = { topic, partition: 0, offset: '0' };
      expect(() => idle.seek(position)).toThrow(/run must be called first/);
      await expect(idle.commitOffsets([position])).rejects.toThrow(/run must be called first/);
      expect(() => client.consumer({ groupId, sessionTimeout: 10, heartbeatInterval: 10 })).toThrow(
        /heartbeatInterval/,
      );
      const consumer = await consume({ eachMessage: async () => undefined });
      await expect(consumer.subscribe({ topics: ['x'] })).rejects.toThrow(
        /while consumer is running/,
      );
      expect(() => consumer.seek({ ...position, offset: '-5' })).toThrow(/must not be a negative/);
    });
  });
}

function numbers(from: number, end: number): string[] {
  return Array.from({ length: end - from }, (_, at) => String(from + at));
}

/**
 * Collects the values of the messages passed to `collect`. The returned promise `all` resolves once
 * `count` values have arrived.
 */
function collectValues(count: number) {
  const values: string[] = [];
  const partitions = new Map<number, string[]>();
  const received = deferred<string[]>();
  const collect = ({ value }: ContractMessage, partition = 0): void => {
    values.push(String(value));
    partitions.set(partition, [...(partitions.get(partition) ?? []), String(value)]);
    if (values.length === count) received.resolve(values);
  };
  return { collect, all: received.promise, partitions };
}
