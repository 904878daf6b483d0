// Goal: a record that the broker rejects fails only its own call, that call has written a prefix of
// its messages to each partition, and its error names the message.
// Method: the real client and simulated brokers. The log is compared with the outcomes of the calls.
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { CompressionCodecs } from '../../../src/client/codecs/compression-codecs.ts';
import { BrokerClient } from '../../../src/client/connection/broker-client.ts';
import type { Message, ProducerConfig } from '../../../src/client/types.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { installCodecs } from '../../../src/client/node/load-compression-codecs.ts';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { keyNotAllowed } from '../../../src/record/key-filter.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';
import { readAll } from '../../support/sim-broker.ts';

installCodecs();
installRecordCodecs();
const usualGzip = CompressionCodecs[1]!;
// A codec on other threads would not finish in virtual time.
beforeAll(() => {
  CompressionCodecs[1] = () => ({
    compress: async ({ buffer }) => gzipSync(buffer),
    decompress: async (buffer) => gunzipSync(buffer),
  });
});
afterAll(() => void (CompressionCodecs[1] = usualGzip));

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const good = (id: number, bytes = 0): Message => ({ key: `k${id}`, value: `${id}`.padEnd(bytes) });
/** Compression does not shrink it below the topic's limit. */
const NOISE = range(60_000)
  .map((at) => Math.sin(at).toString(36).slice(-6))
  .join('');

const FAULTS = {
  INVALID_RECORD: (id: number): Message => ({ value: `${id}` }),
  INVALID_TIMESTAMP: (id: number): Message => ({ ...good(id), timestamp: 4e12 }),
  MESSAGE_TOO_LARGE: (id: number): Message => ({ ...good(id), value: NOISE }),
};
const TYPES = Object.keys(FAULTS) as (keyof typeof FAULTS)[];

async function producerIn(world: ClientWorld, config: ProducerConfig = {}) {
  await world.cluster.broker(1).alterTopicConfig(TOPIC, {
    'cleanup.policy': 'compact',
    'max.message.bytes': '100000',
    'message.timestamp.after.max.ms': '3600000',
  });
  await world.pause(1000);
  const producer = world.kafka().producer(config);
  await producer.connect();
  return producer;
}

async function written(world: ClientWorld, partition = 0): Promise<number[]> {
  return (await readAll(world.cluster.broker(1), TOPIC, partition)).map(Number);
}

const failureOf = (sent: Promise<unknown>): Promise<unknown> =>
  sent.then(
    () => undefined,
    (error: unknown) => error,
  );

describe.each(TYPES)('after %s', (type) => {
  it.each([true, false])(
    'only the send with that record fails, if idempotent is %s',
    (idempotent) =>
      ClientWorld.run({}, async (world) => {
        const producer = await producerIn(world, { idempotent });
        await producer.send({ topic: TOPIC, messages: [good(-1)] });
        const bad = [0, 16, 17, 99];
        const sends = range(100).map((id) =>
          producer.send({
            topic: TOPIC,
            messages: [bad.includes(id) ? FAULTS[type](id) : good(id)],
          }),
        );
        const failures = await Promise.all(sends.map(failureOf));
        expect(range(100).filter((id) => failures[id])).toEqual(bad);
        expect(failures[16]).toMatchObject({ type, topic: TOPIC, messageIndex: 0 });
        const log = await written(world);
        expect(log).toEqual([-1, ...range(100).filter((id) => !bad.includes(id))]);
        expect(await sends[50]).toMatchObject([{ baseOffset: `${log.indexOf(50)}` }]);
      }),
  );

  it.each([
    { idempotent: true, compression: 0 },
    { idempotent: true, compression: 1 },
    { idempotent: false, compression: 0 },
  ] as const)('a call that shares its batches has written a prefix, with %j', (options) =>
    ClientWorld.run({}, async (world) => {
      const { idempotent, compression } = options;
      const producer = await producerIn(world, { idempotent, batchBytes: 4000 });
      const send = (messages: Message[]) => producer.send({ topic: TOPIC, messages, compression });
      const own = range(200).map((id) => (id === 30 ? FAULTS[type](id) : good(id, 100)));
      const calls = [[good(-2), good(-1)], own, [good(200), good(201)], [good(202)]];
      const [before, failed, ...after] = await Promise.all(calls.map(send).map(failureOf));
      expect([before, ...after]).toEqual([undefined, undefined, undefined]);
      expect(failed).toMatchObject({ type, topic: TOPIC, partition: 0, messageIndex: 30 });
      const log = await written(world);
      const prefix = range(log.length - 5);
      expect(log).toEqual([-2, -1, ...prefix, 200, 201, 202]);
      expect(prefix.length).toBeLessThanOrEqual(30);
    }),
  );
});

it('an oversized message stops only its partition, and the error has its index and key', () =>
  ClientWorld.run({ partitions: 2 }, async (world) => {
    const producer = await producerIn(world);
    const messages = range(10).map((id) => ({
      ...(id === 5 ? FAULTS.MESSAGE_TOO_LARGE(id) : good(id)),
      partition: id % 2,
    }));
    const sent = producer.send({ topic: TOPIC, messages });
    await expect(sent).rejects.toThrow(
      /messages\[5\] with key "k5" for topic orders.*max\.message/,
    );
    expect([await written(world, 0), await written(world, 1)]).toEqual([
      [0, 2, 4, 6, 8],
      [1, 3],
    ]);
  }));

it.each([Uint8Array.of(0, 200), 'two\nlines', 'k'.repeat(200)])(
  'a key that is unfit for a log line is left out of the error (%#)',
  (key) =>
    ClientWorld.run({}, async (world) => {
      const producer = await producerIn(world);
      const sent = producer.send({ topic: TOPIC, messages: [{ key, value: NOISE }] });
      await expect(sent).rejects.toThrow('messages[0] for topic orders');
    }),
);

it.each(['INVALID_RECORD', 'INVALID_TIMESTAMP'] as const)(
  'a backlog in which every record gets %s fails after few requests',
  (type) =>
    ClientWorld.run({}, async (world) => {
      const producer = await producerIn(world);
      using produce = vi.spyOn(BrokerClient.prototype, 'produce');
      const sends = range(2000).map((id) =>
        failureOf(producer.send({ topic: TOPIC, messages: [FAULTS[type](id)] })),
      );
      for (const failure of await Promise.all(sends)) expect(failure).toMatchObject({ type });
      expect(produce.mock.calls.length).toBeLessThan(500);
      const again = [FAULTS[type](0), good(1)].map((message) =>
        failureOf(producer.send({ topic: TOPIC, messages: [message] })),
      );
      expect(await Promise.all(again)).toMatchObject([{ type }, undefined]);
    }),
);

it('a key that the token does not grant fails only its own send', () =>
  ClientWorld.run({}, async (world) => {
    const producer = await producerIn(world);
    const produce = Reflect.get(BrokerClient.prototype, 'produce');
    using spy = vi.spyOn(BrokerClient.prototype, 'produce');
    spy.mockImplementation(async function (this: BrokerClient, request) {
      const keys = [...iterateRecords(request.records)].map(({ key }) => Buffer.from(key!));
      if (keys.every((key) => String(key).startsWith('k'))) return produce.call(this, request);
      throw keyNotAllowed(TOPIC, { prefixes: ['k'], exact: [] });
    });
    const sends = [good(0), { key: 'other', value: '1' }, good(2)].map((message) =>
      failureOf(producer.send({ topic: TOPIC, messages: [message] })),
    );
    expect(await Promise.all(sends)).toMatchObject([undefined, { messageIndex: 0 }, undefined]);
    expect(await written(world)).toEqual([0, 2]);
  }));

it('a call whose first batch runs out of retries does not write its later ones', () =>
  ClientWorld.run({}, async (world) => {
    const config = { idempotent: false, retry: { retries: 0 }, batchBytes: 1000 };
    const producer = await producerIn(world, config);
    using produce = vi.spyOn(BrokerClient.prototype, 'produce');
    produce.mockRejectedValueOnce(new BrokerError('NOT_ENOUGH_REPLICAS'));
    const calls = [range(50).map((id) => good(id, 100)), [good(50), good(51)]];
    const sends = calls.map((messages) => failureOf(producer.send({ topic: TOPIC, messages })));
    expect(await Promise.all(sends)).toMatchObject([{ retryCount: 0 }, undefined]);
    expect(await written(world)).toEqual([50, 51]);
  }));

it.each(TYPES)('%s aborts a transaction, and the next one commits', (type) =>
  ClientWorld.run({}, async (world) => {
    const producer = await producerIn(world, { transactionalId: 'relay' });
    const commit = (messages: Message[]) =>
      producer.transaction((transaction) => transaction.send({ topic: TOPIC, messages }));
    const failed = commit([good(0), FAULTS[type](1), good(2)]);
    await expect(failed).rejects.toMatchObject({ type, messageIndex: 1 });
    await commit([good(3)]);
    const values = [];
    for await (const { value } of world.kafka().topic(TOPIC).read({ until: 'now' }))
      values.push(value);
    expect(values).toEqual([3]);
  }),
);

it('a steady share of invalid records does not make other sends time out', () =>
  ClientWorld.run({}, async (world) => {
    const producer = await producerIn(world, { deliveryTimeoutMs: 8000 });
    for (const id of world.cluster.ids) {
      world.simulation.network.link('client', hostOf(id)).latencyUs = [200_000, 201_000];
    }
    const failures = [];
    for (const id of range(600)) {
      const messages = [id % 10 === 5 ? FAULTS.INVALID_TIMESTAMP(id) : good(id)];
      failures.push(failureOf(producer.send({ topic: TOPIC, messages })));
      await world.pause(25);
    }
    const errors = await Promise.all(failures);
    expect(new Set(errors.map((error) => (error as Error | undefined)?.name))).toEqual(
      new Set([undefined, 'KafkaJSProtocolError']),
    );
    expect(await written(world)).toEqual(range(600).filter((id) => errors[id] === undefined));
  }));
