// Tests the producer in a simulation with a virtual clock. The tests check the result of each
// `send` and the final contents of the brokers' logs.
import { runInNewContext } from 'node:vm';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Partitioners } from '../../../../src/client/index.ts';
import type { Message, Producer, RecordMetadata } from '../../../../src/client/types.ts';
import { iterateRecords } from '../../../../src/record/iterate-records.ts';
import { message, ProducerWorld, send, TRACE } from './producer-world.ts';

let world: ProducerWorld;

beforeEach(async () => {
  world = await ProducerWorld.start();
});
afterEach(() => world.close());

/** Sends the values 0 to count - 1, with one `send` per event loop iteration. */
async function sendEach(producer: Producer, count: number): Promise<RecordMetadata[][]> {
  const sends: Promise<RecordMetadata[]>[] = [];
  for (let i = 0; i < count; i += 1) {
    sends.push(send(producer, String(i)));
    await world.pause(1);
  }
  return Promise.all(sends);
}

const upTo = (count: number): string[] => Array.from({ length: count }, (_, i) => String(i));

describe('a send', () => {
  it('returns the offset of its first record for each partition, as kafkajs does', async () => {
    const producer = await world.producer();
    world.partitions.set('t', 2);
    const sent = producer.send({
      topic: 't',
      messages: [
        { value: 'a', partition: 0 },
        { value: 'b', partition: 1 },
        { value: 'c', partition: 0 },
      ],
    });
    const more = { logAppendTime: '-1', logStartOffset: '0' };
    expect(await world.sim.run(sent)).toEqual([
      { topicName: 't', partition: 0, errorCode: 0, baseOffset: '0', ...more },
      { topicName: 't', partition: 1, errorCode: 0, baseOffset: '0', ...more },
    ]);
    expect(world.log('t', 0).values).toEqual(['a', 'c']);
  });

  it('shares a batch with other sends from the same event loop turn, and returns the offset of its own first record', async () => {
    const producer = await world.producer();
    await world.sim.run(send(producer, 'first'));
    const sent = Promise.all([send(producer, 'a', 'b'), send(producer, 'c')]);
    const [[ab], [c]] = await world.sim.run(sent);
    expect([ab!.baseOffset, c!.baseOffset]).toEqual(['1', '3']);
    expect(world.log().batches).toEqual([1, 3]);
  });

  it('returns trace data only if it sets `trace: true`, even if it shares a batch with other sends', async () => {
    const producer = await world.producer();
    await world.sim.run(send(producer, 'first'));
    const traced = producer.send({ topic: 't', messages: [message('b')], trace: true });
    const sent = Promise.all([send(producer, 'a'), traced, send(producer, 'c')]);
    const traces = (await world.sim.run(sent)).map(([receipt]) => receipt!.trace);
    expect(traces).toEqual([undefined, TRACE, undefined]);
    expect(world.log().batches).toEqual([1, 3]);
  });

  it('is batched with later sends while a batch is in flight, even without lingerMs', async () => {
    const producer = await world.producer();
    await world.sim.run(send(producer, 'first'));
    world.latencyMs = 20;
    await world.sim.run(sendEach(producer, 20));
    expect(world.log().values).toEqual(['first', ...upTo(20)]);
    expect(world.log().batches.length).toBeLessThan(5);
    expect(world.inFlightMax).toBe(1);
  });

  it('waits for lingerMs, unless flush is called', async () => {
    const producer = await world.producer({ lingerMs: 1000 });
    await world.sim.run(send(producer, 'first'));
    expect(world.sim.now).toBeGreaterThan(1000);
    const startedAt = world.sim.now;
    const sent = sendEach(producer, 3);
    await world.sim.run(world.pause(10));
    await world.sim.run(producer.flush());
    expect(world.sim.now - startedAt).toBeLessThan(100);
    await world.sim.run(sent);
    expect(world.log().batches).toEqual([1, 3]);
  });

  it('that exceeds batchBytes is split into batches, which are written in order with at most five in flight', async () => {
    const producer = await world.producer({ batchBytes: 300 });
    const values = Array.from({ length: 40 }, (_, i) => `${i}-${'x'.repeat(80)}`);
    await world.sim.run(send(producer, ...values));
    expect(world.log().values).toEqual(values);
    expect(world.inFlightMax).toBe(5);
  });

  it('with acks=1 uses no producer id and has at most one request in flight', async () => {
    const producer = await world.producer({ batchBytes: 200 });
    const messages = upTo(20).map((n) => message(n.padEnd(50)));
    const sent = await world.sim.run(producer.send({ topic: 't', messages, acks: 1 }));
    expect(sent).toMatchObject([{ baseOffset: '0' }]);
    expect(world.inFlightMax).toBe(1);
    expect(world.producerIds).toBe(0);
    const nothing = await world.sim.run(producer.send({ topic: 't', messages, acks: 0 }));
    expect(nothing).toEqual([{ topicName: 't', partition: 0, errorCode: 0 }]);
  });

  it('without messages returns an empty result', async () => {
    const producer = await world.producer();
    expect(await world.sim.run(send(producer))).toEqual([]);
    expect(await world.sim.run(producer.sendBatch({}))).toEqual([]);
  });
});

const withHeaders = (headers: unknown): Message => ({ value: 'a', headers }) as Message;

describe('input validation', () => {
  it.each([
    ['no topic', { topic: '', messages: [message('a')] }, 'needs a topic'],
    ['no messages', { topic: 't', messages: undefined as never }, 'must be an array'],
    ['no value', { topic: 't', messages: [{ key: 'k' } as never] }, 'no value'],
    ['an invalid acks value', { topic: 't', messages: [message('a')], acks: 2 }, 'acks must be'],
    [
      'an invalid timestamp',
      { topic: 't', messages: [{ value: 'a', timestamp: 'soon' }] },
      "'soon'",
    ],
    [
      'a partition that does not exist',
      { topic: 't', messages: [{ value: 'a', partition: 9 }] },
      'no partition 9',
    ],
    [
      'a partition that is not a number',
      { topic: 't', messages: [{ value: 'a', partition: '' as never }] },
      "Invalid partition ''",
    ],
    ['an object as the value', { topic: 't', messages: [message({} as never)] }, 'JSON.stringify'],
    [
      'an array as the value',
      { topic: 't', messages: [message(['a'] as never)] },
      'JSON.stringify',
    ],
    ['headers as a Map', { topic: 't', messages: [withHeaders(new Map([['a', 'b']]))] }, 'pairs'],
    [
      'headers as an array of pairs',
      { topic: 't', messages: [withHeaders([['a', 'b']])] },
      'pairs',
    ],
    ['headers as a string', { topic: 't', messages: [withHeaders('a=b')] }, 'headers'],
    ['an object as the key', { topic: 't', messages: [{ key: {} as never, value: '' }] }, 'JSON.'],
    [
      'an invalid compression type',
      { topic: 't', compression: 'gzip' as never, messages: [message('a')] },
      'one of CompressionTypes',
    ],
  ])(
    'rejects an invalid send with an error that explains the problem (%s)',
    async (_, record, text) => {
      const producer = await world.producer();
      await expect(world.sim.run(producer.send(record))).rejects.toThrow(text);
      expect(world.requests).toEqual([]);
    },
  );

  it('accepts a message whose `headers` field is empty, such as null, {} or []', async () => {
    const producer = await world.producer();
    const messages = [undefined, null, '', false, {}, []].map(withHeaders);
    await world.sim.run(producer.send({ topic: 't', messages }));
    expect(world.log().values).toHaveLength(messages.length);
  });

  it('rejects a whole sendBatch call without sending any request if one message is invalid', async () => {
    const producer = await world.producer();
    const good = { topic: 't', messages: [{ value: 'good' }] };
    for (const wrong of [{ value: {} as never }, { value: 'x', partition: -1 }]) {
      const topicMessages = [good, { topic: 'b', messages: [wrong] }];
      const sent = world.sim.run(producer.sendBatch({ topicMessages }));
      await expect(sent).rejects.toMatchObject({ name: 'KafkaJSNonRetriableError' });
    }
    expect(world.requests).toEqual([]);
  });

  it('rejects a sendBatch call that is given the arguments of send', async () => {
    const producer = await world.producer();
    const mixedUp = { topic: 't', messages: [message('a')] } as never;
    await expect(producer.sendBatch(mixedUp)).rejects.toThrow('call send');
  });

  it('accepts an object that has its own toString as a message value', async () => {
    const producer = await world.producer();
    await world.sim.run(send(producer, new URL('http://a/') as never));
    expect(world.log().values).toEqual(['http://a/']);
  });

  it('rejects a send before connect and after disconnect', async () => {
    const producer = world.kafka().producer();
    await expect(send(producer, 'a')).rejects.toMatchObject({
      name: 'KafkaJSError',
      retriable: true,
    });
    await world.sim.run(producer.connect());
    await world.sim.run(producer.disconnect());
    await expect(send(producer, 'a')).rejects.toThrow('call connect() first');
    await world.sim.run(producer.connect());
    await world.sim.run(send(producer, 'a'));
    await world.sim.run(producer.disconnect());
    expect(world.log().values).toEqual(['a']);
  });

  it('rejects a transaction without a transactional id', async () => {
    const producer = await world.producer();
    await expect(producer.transaction()).rejects.toThrow(/set transactionalId/);
  });
});

describe('a send to an unknown topic', () => {
  const toNew = { topic: 'new', messages: [message('a')] };

  it('creates the topic', async () => {
    const producer = await world.producer();
    await world.sim.run(producer.send(toNew));
    expect(world.log('new').values).toEqual(['a']);
  });

  it('fails after its retries if automatic topic creation is not allowed', async () => {
    const producer = await world.producer({ allowAutoTopicCreation: false });
    await expect(world.sim.run(producer.send(toNew))).rejects.toMatchObject({
      name: 'KafkaJSNumberOfRetriesExceeded',
      cause: { name: 'KafkaJSProtocolError', type: 'UNKNOWN_TOPIC_OR_PARTITION', code: 3 },
    });
  });
});

describe('a produce failure', () => {
  it.each(['NOT_LEADER_OR_FOLLOWER', 'LEADER_NOT_AVAILABLE', 'REQUEST_TIMED_OUT'] as const)(
    'with a retriable error such as %s is retried with the same sequence number, ahead of later sends',
    async (name) => {
      const producer = await world.producer({ batchBytes: 100 });
      world.fault = (_, attempt) => (attempt <= 2 ? { before: name } : undefined);
      const values = upTo(12).map((n) => n.padEnd(40));
      await world.sim.run(send(producer, ...values));
      expect(world.log().values).toEqual(values);
      expect([...world.log().epochs]).toEqual([0]);
    },
  );

  it('causes no duplicates if the broker had already written the batch', async () => {
    const producer = await world.producer({ batchBytes: 100 });
    world.fault = (_, attempt) => {
      if (attempt === 1) return { after: 'REQUEST_TIMED_OUT' };
      return attempt === 3 ? 'cut-after' : undefined;
    };
    const values = upTo(12).map((n) => n.padEnd(40));
    const [sent] = await world.sim.run(send(producer, ...values));
    expect(world.log().values).toEqual(values);
    expect(sent!.baseOffset).toBe('0');
  });

  it('with DUPLICATE_SEQUENCE_NUMBER is treated as a successful send, and the result has no offset', async () => {
    const producer = await world.producer();
    world.fault = (_, attempt) =>
      attempt === 1 ? { after: 'DUPLICATE_SEQUENCE_NUMBER' } : undefined;
    const sent = await world.sim.run(send(producer, 'a'));
    expect(sent).toEqual([{ topicName: 't', partition: 0, errorCode: 0 }]);
  });

  it('that is not retriable fails only one send, and later batches are resent with a new producer epoch', async () => {
    const producer = await world.producer({ batchBytes: 60 });
    await world.sim.run(send(producer, 'first'));
    world.latencyMs = 20;
    const refusedAt = world.requests.length + 2;
    world.fault = (_, attempt) =>
      attempt === refusedAt ? { before: 'INVALID_RECORD' } : undefined;
    const sends = ['a', 'b', 'c', 'd'].map((value) => send(producer, value.padEnd(50)));
    const results = await world.sim.run(Promise.allSettled(sends));
    expect(results.map(({ status }) => status)).toEqual([
      'fulfilled',
      'rejected',
      'fulfilled',
      'fulfilled',
    ]);
    expect(results[1]).toMatchObject({ reason: { type: 'INVALID_RECORD', retriable: false } });
    expect(world.log().values.map((value) => value.trim())).toEqual(['first', 'a', 'c', 'd']);
    expect([...world.log().epochs]).toEqual([0, 1]);
  });

  it("that leaves one batch's outcome unknown also fails the next in-flight batch, with FlotillaOutcomeUnknown", async () => {
    const producer = await world.producer({ batchBytes: 60, retry: { retries: 2 } });
    await world.sim.run(send(producer, 'first'));
    const from = world.requests.length;
    // Both batches are written, but neither gets a response.
    world.fault = (_, attempt) =>
      attempt > from && attempt <= from + 6 ? { after: 'REQUEST_TIMED_OUT' } : undefined;
    const sends = ['a', 'b'].map((value) => send(producer, value.padEnd(50)));
    const [a, b] = await world.sim.run(Promise.allSettled(sends));
    expect(a).toMatchObject({ reason: { name: 'KafkaJSNumberOfRetriesExceeded' } });
    expect(b).toMatchObject({ reason: { name: 'FlotillaOutcomeUnknown', retriable: false } });
    await world.sim.run(send(producer, 'after'));
    expect(world.log().values.map((value) => value.trim())).toEqual(['first', 'a', 'b', 'after']);
  });

  it('with MESSAGE_TOO_LARGE splits the batch, so that only the oversized send() fails', async () => {
    const producer = await world.producer();
    await world.sim.run(send(producer, 'first'));
    world.fault = ({ records }) =>
      records.length > 300 ? { before: 'MESSAGE_TOO_LARGE' } : undefined;
    const sizes = [100, 100, 400, 100];
    const sends = sizes.map((size, i) => send(producer, String(i).padEnd(size)));
    const results = await world.sim.run(Promise.allSettled(sends));
    expect(results.map((one) => (one as { reason?: { type: string } }).reason?.type)).toEqual([
      undefined,
      undefined,
      'MESSAGE_TOO_LARGE',
      undefined,
    ]);
    expect(world.log().values.map((value) => value.trim())).toEqual(['first', '0', '1', '3']);
  });

  it('with UNKNOWN_PRODUCER_ID or INVALID_PRODUCER_EPOCH makes the producer restart its sequence numbers and resend the unwritten batch', async () => {
    const producer = await world.producer();
    await world.sim.run(send(producer, 'a'));
    const from = world.requests.length;
    world.fault = (_, attempt) =>
      attempt === from + 1 ? { before: 'UNKNOWN_PRODUCER_ID' } : undefined;
    await world.sim.run(send(producer, 'b'));
    world.fault = (_, attempt) =>
      attempt === from + 3 ? { before: 'INVALID_PRODUCER_EPOCH' } : undefined;
    await world.sim.run(send(producer, 'c'));
    expect(world.log().values).toEqual(['a', 'b', 'c']);
    expect(world.producerIds).toBe(2);
  });

  it('is retried up to `retries` times if the producer is not idempotent', async () => {
    const producer = await world.producer({ idempotent: false, retry: { retries: 2 } });
    world.fault = () => ({ before: 'LEADER_NOT_AVAILABLE' });
    await expect(world.sim.run(send(producer, 'a'))).rejects.toMatchObject({
      name: 'KafkaJSNumberOfRetriesExceeded',
      retryCount: 2,
      cause: { type: 'LEADER_NOT_AVAILABLE' },
    });
    expect(world.requests).toHaveLength(3);
  });

  it('that persists for a minute is retried, and the send succeeds within two seconds after the failure ends', async () => {
    const producer = await world.producer();
    let isOut = true;
    world.fault = () => (isOut ? { before: 'LEADER_NOT_AVAILABLE' } : undefined);
    const sent = send(producer, 'a');
    await world.sim.run(world.pause(60_000));
    isOut = false;
    await world.sim.run(sent);
    expect(world.sim.now).toBeLessThan(62_000);
    const patient = await world.producer({ retry: { maxRetryTime: 20_000 } });
    isOut = true;
    const { length } = world.requests;
    void send(patient, 'b').catch(() => undefined);
    await world.sim.run(world.pause(60_000));
    expect(world.requests.length - length).toBeLessThan(12);
  });

  it('is reported as an unknown outcome if an earlier attempt may have written the batch', async () => {
    const producer = await world.producer({ deliveryTimeoutMs: 5000 });
    world.fault = (_request, attempt) =>
      attempt === 1 ? { after: 'REQUEST_TIMED_OUT' } : { before: 'NOT_ENOUGH_REPLICAS' };
    await expect(world.sim.run(send(producer, 'a'))).rejects.toMatchObject({
      name: 'KafkaJSNumberOfRetriesExceeded',
      cause: { name: 'FlotillaOutcomeUnknown', cause: { type: 'NOT_ENOUGH_REPLICAS' } },
    });
    expect(world.log().values).toEqual(['a']);
  });

  it('that persists fails the send after deliveryTimeoutMs', async () => {
    const producer = await world.producer({ deliveryTimeoutMs: 10_000 });
    world.fault = () => ({ before: 'LEADER_NOT_AVAILABLE' });
    await expect(world.sim.run(send(producer, 'a'))).rejects.toMatchObject({
      name: 'KafkaJSNumberOfRetriesExceeded',
    });
    expect(world.sim.now).toBeLessThan(60_000);
  });
});

describe('the send buffer', () => {
  it('makes sends wait while it is full, and then accepts them in call order', async () => {
    const producer = await world.producer({ bufferBytesMax: 500 });
    await world.sim.run(send(producer, 'first'));
    const sends = upTo(10).map((n) => send(producer, n.padEnd(200)));
    await world.sim.run(world.pause(1));
    let isReady = false;
    void producer.ready.then(() => (isReady = true));
    await world.sim.run(world.pause(1));
    expect(isReady).toBe(false);
    await world.sim.run(Promise.all(sends));
    await world.sim.run(producer.ready);
    expect(world.log().values.map((value) => value.trim())).toEqual(['first', ...upTo(10)]);
    expect(Math.max(...world.log().batches)).toBeLessThanOrEqual(2);
  });

  it('rejects a send with FlotillaBufferFull if no space becomes available in time, and does not send its records', async () => {
    const producer = await world.producer({ bufferBytesMax: 500, bufferWaitMsMax: 1000 });
    await world.sim.run(send(producer, 'first'));
    world.fault = () => ({ before: 'LEADER_NOT_AVAILABLE' });
    const held = send(producer, 'held'.padEnd(400));
    held.catch(() => undefined);
    await expect(world.sim.run(send(producer, 'too many'.padEnd(400)))).rejects.toMatchObject({
      name: 'FlotillaBufferFull',
      retriable: true,
    });
    world.fault = () => undefined;
    await world.sim.run(held);
    expect(world.log().values.map((value) => value.trim())).toEqual(['first', 'held']);
  });
});

describe('an abort signal', () => {
  it('makes a pending send reject, although records that are already queued may still be written', async () => {
    const producer = await world.producer();
    world.fault = () => ({ before: 'LEADER_NOT_AVAILABLE' });
    const gone = AbortSignal.abort(new Error('no longer wanted'));
    await expect(
      world.sim.run(producer.send({ topic: 't', messages: [message('a')], signal: gone })),
    ).rejects.toThrow('no longer wanted');
    const giveUp = new AbortController();
    world.sim.after(50, () => giveUp.abort(new Error('too slow')));
    await expect(
      world.sim.run(producer.send({ topic: 't', messages: [message('b')], signal: giveUp.signal })),
    ).rejects.toThrow('too slow');
    world.fault = () => undefined;
    await world.sim.run(producer.flush());
    expect(world.log().values).toEqual(['b']);
  });
});

describe('disconnect', () => {
  it('sends queued records first', async () => {
    const producer = await world.producer({ lingerMs: 5000 });
    const sent = send(producer, 'a');
    await world.sim.run(producer.disconnect());
    await sent;
    expect(world.log().values).toEqual(['a']);
  });

  it('waits a limited time for pending sends, and then rejects those whose records are still unwritten', async () => {
    const producer = await world.producer();
    await world.sim.run(send(producer, 'first'));
    world.fault = () => ({ before: 'LEADER_NOT_AVAILABLE' });
    const sent = send(producer, 'a');
    const outcome = expect(sent).rejects.toThrow();
    await world.sim.run(producer.disconnect());
    await outcome;
  });
});

it('a null timestamp, key or partition is treated as unset, also with a custom partitioner', async () => {
  const createPartitioner = Partitioners.DefaultPartitioner;
  const nothing = { timestamp: null, key: null, partition: null };
  for (const config of [{}, { createPartitioner }]) {
    const producer = await world.producer(config);
    const messages = [{ value: 'a', ...nothing } as unknown as Message];
    await world.sim.run(producer.send({ topic: 't', messages }));
    await world.sim.run(producer.sendBatch({ topicMessages: [{ topic: 't', messages }] }));
  }
  expect(world.log().values).toEqual(['a', 'a', 'a', 'a']);
});

it('the producer sends the raw bytes of any typed array, including one created in another `vm` context', async () => {
  const producer = await world.producer();
  const floats = new Float32Array([1.5, 2]);
  const foreign = runInNewContext('new Uint8Array([1, 2, 3])') as Uint8Array;
  for (const value of [floats as never, foreign]) {
    await world.sim.run(producer.send({ topic: 't', messages: [{ value }] }));
  }
  const [first, second] = world.requests.map(({ records }) => [...iterateRecords(records)][0]!);
  expect(first!.value).toEqual(new Uint8Array(floats.buffer));
  expect(second!.value).toEqual(Uint8Array.of(1, 2, 3));
});
