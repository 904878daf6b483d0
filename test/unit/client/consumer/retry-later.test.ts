// Goal: with `retryLater`, a failed record is redelivered unchanged after each delay, and goes to
// the dead-letter topic after the last retry. No record is lost or skipped.
// Method: real consumers and producers that run in virtual time.
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, expect, it } from 'vitest';
import { decodeMemberMetadata } from '../../../../src/client/consumer/assigner-protocol.ts';
import { CompressionCodecs } from '../../../../src/client/codecs/compression-codecs.ts';
import { CompressionTypes } from '../../../../src/client/kafkajs-enums.ts';
import type {
  AttemptPayload,
  ConsumerRunConfig,
  KafkaMessage,
} from '../../../../src/client/types.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import { replaceRecords } from '../../../../src/record/batch-header.ts';
import { iterateRecords, type RecordView } from '../../../../src/record/iterate-records.ts';
import { ConsumerWorld, describeInBoth, GROUP, textOf } from './consumer-world.ts';

const DELAYS = ['1s', '5s', '30s'] as const;
const encoder = new TextEncoder();

let world: ConsumerWorld;
afterEach(() => world.close());

async function worldWith(keys: readonly (string | null)[]): Promise<void> {
  world = await ConsumerWorld.start();
  world.broker.addTopic('t', 1);
  if (keys.length > 0) world.broker.produceKeys('t', keys);
}

const retrying = (eachMessage: ConsumerRunConfig['eachMessage']): ConsumerRunConfig => ({
  eachMessage: eachMessage!,
  concurrency: 10,
  retryLater: { delays: [...DELAYS] },
});

function recordsOf(topic: string): RecordView[] {
  const partitions = world.broker.topics.get(topic) ?? [];
  return partitions.flatMap(({ batches }) => batches.flatMap((one) => [...iterateRecords(one)]));
}

function headersOf(record: RecordView): Record<string, string> {
  return Object.fromEntries(
    record.headers.map(({ key, value }) => [key, String(Buffer.from(value!))]),
  );
}

describeInBoth('a record whose handler fails', () => {
  it('is retried after each configured delay, and is then moved to the dead-letter topic with its failure details', async () => {
    await worldWith(['a', 'b']);
    const tries: { attempt: number; atMs: number }[] = [];
    const others: string[] = [];
    await world.running(
      retrying(async ({ message, attempt }) => {
        if (textOf(message) === '1') return void others.push(textOf(message));
        tries.push({ attempt, atMs: world.sim.now });
        throw new Error(`declined ${attempt}`);
      }),
    );
    await world.until(() => recordsOf('g.parked').length === 1);
    expect(others).toEqual(['1']);
    expect(tries.map(({ attempt }) => attempt)).toEqual([1, 2, 3, 4]);
    const pauses = tries.slice(1).map(({ atMs }, i) => atMs - tries[i]!.atMs);
    for (const [i, wantedMs] of [1000, 5000, 30_000].entries()) {
      expect(pauses[i]).toBeGreaterThan(wantedMs - 1);
      expect(pauses[i]).toBeLessThan(wantedMs + 100);
    }
    const [parked] = recordsOf('g.parked');
    expect(headersOf(parked!)).toEqual({
      'flotilla.topic': 't',
      'flotilla.partition': '0',
      'flotilla.offset': '0',
      'flotilla.timestamp': '1',
      'flotilla.failures': '4',
      'flotilla.reason': 'declined 4',
      'flotilla.retry-in': 'g.retry.0ms',
      'flotilla.key': 'a',
    });
    await world.until(() => world.broker.committed(GROUP, 't') === 2);
  });

  it.each([1, 10])('does not silence the fetch events (concurrency %i)', async (concurrency) => {
    await worldWith(['a']);
    const consumer = await world.running({
      eachMessage: () => Promise.reject(new Error('declined')),
      ...(concurrency > 1 && { concurrency }),
      retryLater: { delays: ['2m'] },
    });
    await world.sim.runFor(10_000);
    let starts = 0;
    consumer.on(consumer.events.FETCH_START, () => (starts += 1));
    await world.sim.runFor(60_000);
    expect(starts).toBeGreaterThanOrEqual(10);
  });

  it('is passed to the handler on every retry with its original topic, partition, offset, key, value, headers and timestamp', async () => {
    await worldWith([]);
    const builder = new BatchBuilder();
    const headers = [
      { key: 'source', value: encoder.encode('web') },
      { key: 'source', value: Uint8Array.of(0, 255) },
      { key: 'empty', value: null },
    ];
    builder.append({ key: Uint8Array.of(0, 200), value: null, headers, timestampMs: 77 });
    builder.append({ key: null, value: encoder.encode(''), headers: [], timestampMs: 78 });
    world.broker.topics.get('t')![0]!.write(builder.finish());
    const seen: { place: string; message: KafkaMessage }[] = [];
    await world.running(
      retrying(async ({ topic, partition, message, attempt }) => {
        seen.push({ place: `${topic}/${partition}`, message });
        if (attempt < 3) throw new Error('not yet');
      }),
    );
    await world.until(() => seen.length === 6);
    for (const offset of ['0', '1']) {
      const [first, ...again] = seen.filter(({ message }) => message.offset === offset);
      expect(again).toEqual([first, first]);
    }
  });

  it('is moved to a dead-letter topic that keeps every record', async () => {
    await worldWith(['a']);
    const { api } = world.broker;
    const createTopic = api.createTopic.bind(api);
    const made: unknown[] = [];
    api.createTopic = async (request) => {
      made.push([request.name, request.configs]);
      return createTopic(request);
    };
    await world.running({
      retryLater: { delays: [10] },
      eachMessage: async () => {
        throw new Error('declined');
      },
    });
    await world.until(() => recordsOf('g.parked').length === 1);
    expect(made).toEqual([
      ['g.retry.10ms', { 'retention.ms': '-1' }],
      ['g.parked', { 'cleanup.policy': 'delete', 'retention.ms': '-1' }],
      ['g.retry.0ms', { 'retention.ms': '-1' }],
    ]);
  });

  it('is moved to the dead-letter topic immediately if the error is not retriable', async () => {
    await worldWith(['a']);
    let tries = 0;
    await world.running(
      retrying(async () => {
        tries += 1;
        throw Object.assign(new Error('no such product'), { retriable: false });
      }),
    );
    await world.until(() => recordsOf('g.parked').length === 1, 1000);
    expect(tries).toBe(1);
  });

  it.each([
    ['undefined', undefined, 'undefined'],
    [
      'an object that cannot be converted to a string',
      Object.create(null),
      'The thrown value has no message.',
    ],
    ['a plain object with a message', { message: 'declined' }, 'declined'],
    ['an error whose message is a number', Object.assign(new Error(), { message: 402 }), '402'],
  ])(
    'is moved to the dead-letter topic with a readable reason, whatever its handler throws (here %s)',
    async (_, thrown: unknown, reason) => {
      await worldWith(['a']);
      const eachMessage = (): Promise<void> => Promise.reject(thrown);
      await world.running({ eachMessage, retryLater: { delays: ['1s'] } });
      await world.until(() => recordsOf('g.parked').length === 1);
      expect(headersOf(recordsOf('g.parked')[0]!)['flotilla.reason']).toBe(reason);
    },
  );

  it('can be written to the retry topic even if it fits the size limit only when compressed', async () => {
    CompressionCodecs[CompressionTypes.GZIP] = () => ({
      compress: async ({ buffer }) => gzipSync(buffer),
      decompress: async (bytes) => gunzipSync(bytes),
    });
    await worldWith([]);
    const { api } = world.broker;
    const produce = api.produce.bind(api);
    api.produce = async (request) => {
      if (request.records.length > 1_048_588) throw new BrokerError('MESSAGE_TOO_LARGE');
      return produce(request);
    };
    const builder = new BatchBuilder();
    builder.append({ key: null, value: new Uint8Array(2_000_000), timestampMs: 1 });
    const plain = builder.finish();
    world.broker.topics.get('t')![0]!.write(replaceRecords(plain, gzipSync(plain.subarray(61)), 1));
    const sizes: number[] = [];
    await world.running(
      retrying(async ({ message }) => {
        sizes.push(message.value!.length);
        throw new Error('declined');
      }),
    );
    await world.until(() => world.broker.topics.get('g.parked')?.[0]?.end === 1);
    expect(sizes).toEqual([2_000_000, 2_000_000, 2_000_000, 2_000_000]);
  });

  it('stays uncommitted and blocks later records with its key while the retry topic rejects writes', async () => {
    await worldWith(['a', 'b', 'a']);
    const { api } = world.broker;
    const produce = api.produce.bind(api);
    let isRefused = true;
    api.produce = async (request) => {
      if (isRefused) throw new BrokerError('TOPIC_AUTHORIZATION_FAILED');
      return produce(request);
    };
    const done: string[] = [];
    await world.running(
      retrying(async ({ message, attempt }) => {
        if (textOf(message) === '0' && attempt === 1) throw new Error('declined');
        done.push(textOf(message));
      }),
    );
    await world.sim.runFor(60_000);
    expect(done).toEqual(['1']);
    expect(world.broker.committed(GROUP, 't') ?? 0).toBe(0);
    isRefused = false;
    await world.until(() => done.length === 3);
    expect(done).toEqual(['1', '2', '0']);
    await world.until(() => world.broker.committed(GROUP, 't') === 3);
  });

  it('does not prevent the consumer from disconnecting, even if the write to the retry topic gets no response', async () => {
    await worldWith(['a']);
    let writes = 0;
    world.broker.api.produce = () => {
      writes += 1;
      return new Promise(() => undefined);
    };
    const consumer = await world.running(
      retrying(async () => {
        throw new Error('declined');
      }),
    );
    await world.until(() => writes === 1);
    const startedAt = world.sim.now;
    await world.sim.run(consumer.disconnect());
    expect(world.sim.now - startedAt).toBeLessThan(12_000);
    expect(world.broker.committed(GROUP, 't') ?? 0).toBe(0);
  });

  it('is not retried while its partition is paused, and its retries continue after a consumer restart', async () => {
    await worldWith(['a']);
    const tries: number[] = [];
    const fail = async ({ attempt }: AttemptPayload): Promise<void> => {
      tries.push(attempt);
      if (attempt < 3) throw new Error('declined');
    };
    const first = await world.running(retrying(fail));
    await world.until(() => tries.length === 1);
    first.pause([{ topic: 't' }]);
    await world.sim.runFor(10_000);
    expect(tries).toEqual([1]);
    first.resume([{ topic: 't' }]);
    await world.until(() => tries.length === 2, 100);
    await world.sim.run(first.disconnect());
    await world.running({ eachMessage: fail, retryLater: { delays: [200] } });
    await world.until(() => tries.length === 3, 6000);
  });

  it('does not give a later run the retry topics that a stopped run was still creating', async () => {
    await worldWith([]);
    const { api } = world.broker;
    const createTopic = api.createTopic.bind(api);
    api.createTopic = async (topic) => {
      await new Promise<void>((done) => void world.sim.clock('app').setTimer(1000, done));
      return createTopic(topic);
    };
    const consumer = world.consumer();
    await world.sim.run(consumer.connect());
    await world.sim.run(consumer.subscribe({ topics: ['t'] }));
    const eachMessage = async (): Promise<void> => undefined;
    void consumer.run(retrying(eachMessage));
    await world.sim.runFor(100);
    await world.sim.run(consumer.stop());
    await world.sim.run(consumer.run({ eachMessage }));
    await world.until(() => world.broker.topics.has('g.parked'));
    await world.sim.runFor(1000);
    const other = await world.running({ eachBatch: eachMessage });
    await world.sim.runFor(5000);
    const { members } = await world.sim.run(other.describeGroup());
    const topics = members.flatMap(
      ({ memberMetadata }) => decodeMemberMetadata(memberMetadata).topics,
    );
    expect(topics).toEqual(['t', 't']);
  });

  it('is retried even while the retry of an earlier record is blocked by a paused partition', async () => {
    await worldWith([]);
    world.broker.addTopic('t', 2);
    const seen: string[] = [];
    const consumer = await world.running(
      retrying(async ({ partition, attempt }) => {
        seen.push(`${partition}/${attempt}`);
        if (attempt === 1) throw new Error('declined');
      }),
    );
    for (const partition of [0, 1]) {
      world.broker.produceKeys('t', [`key of ${partition}`], partition);
      await world.sim.runFor(100);
    }
    consumer.pause([{ topic: 't', partitions: [0] }]);
    await world.sim.runFor(30_000);
    expect(seen).toEqual(['0/1', '1/1', '1/2']);
    consumer.resume([{ topic: 't' }]);
    await world.until(() => seen.length === 4, 2000);
  });

  it('is not redelivered after it is moved to the dead-letter topic, even if a pattern subscription matches that topic', async () => {
    await worldWith(['a']);
    let tries = 0;
    const consumer = world.consumer({ groupId: 'tea', metadataMaxAge: 1000 });
    await world.sim.run(consumer.connect());
    await world.sim.run(consumer.subscribe({ topics: [/^t/], fromBeginning: true }));
    const eachMessage = async (): Promise<void> => {
      tries += 1;
      throw new Error('declined');
    };
    const retryLater = { delays: [100], parkIn: 't.parked' };
    await world.sim.run(consumer.run({ eachMessage, retryLater }));
    await world.sim.runFor(20_000);
    expect(tries).toBe(2);
    expect([...world.broker.topics.keys()]).toEqual([
      't',
      'tea.retry.100ms',
      't.parked',
      'tea.retry.0ms',
    ]);
  });
});
