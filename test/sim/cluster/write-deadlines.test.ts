// Goal: a slow but steady disk makes no copies, and writes that can meet their timeout still succeed.
// Method: simulated brokers with a hundredth of the usual limits, and producers without idempotence
// that send a batch again after every error.
import { expect, test } from 'vitest';
import type { ProduceRequest } from '../../../src/api/broker-api.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { batchOf, inWorld, pause, readAll, type World } from '../../support/sim-broker.ts';

const LIMITS = {
  uncommittedBytesMax: 640_000,
  inflightBytesMax: 80_000,
  appendBytesMax: 10_000,
  peerFrameBytesMax: 10_000,
};
const TP = { topic: 't', partition: 0 };

function withLeader(limits: object, script: (world: World) => Promise<void>): Promise<void> {
  const options = { brokers: 3, virtualMsMax: 900_000, limits: { host: { ...LIMITS, ...limits } } };
  return inWorld(options, async (world) => {
    await world.cluster.broker(1).createTopic({ name: 't', placed: [[1, 2, 3]] });
    await pause(world.simulation, 1000);
    await script(world);
  });
}

function setSyncMs({ cluster, simulation }: World, ms: number): void {
  for (const id of cluster.ids) simulation.disk(hostOf(id)).syncDelayMs = ms;
}

function write(
  { cluster }: World,
  broker: number,
  value: string,
  options: Pick<ProduceRequest, 'timeoutMs' | 'origin'>,
): Promise<unknown> {
  return cluster.broker(broker).produce({ ...TP, acks: -1, records: batchOf(value), ...options });
}

const upTo = (length: number): number[] => Array.from({ length }, (_, at) => at);
const large = (number: number): string => String(number).padEnd(9000);
const stored = async ({ cluster }: World): Promise<number[]> =>
  (await readAll(cluster.broker(1), 't')).map(Number);

test.each([
  ['at the leader', 1, 500, 10_000, {}],
  ['through another broker', 2, 500, 10_000, {}],
  ['at a broker that cannot forward them yet', 2, 500, 10_000, { forwardedMax: 80 }],
  [
    'although the queue is longer than their timeout',
    1,
    1000,
    10_000,
    { inflightBytesMax: 40_000 },
  ],
])('writes that wait %s are stored once', (_, broker, syncMs, timeoutMs, limits) =>
  withLeader(limits, async (world) => {
    setSyncMs(world, syncMs);
    const origins = upTo(14).map(() => ({ waitingWrites: 0 }));
    const send = async (number: number): Promise<void> => {
      const options = { timeoutMs, origin: origins[number % origins.length] };
      for (;;) {
        const error = await write(world, broker, large(number), options).catch((e: unknown) => e);
        if (!(error instanceof BrokerError)) return;
        expect(error.written).toBe('no');
        await pause(world.simulation, 100);
      }
    };
    await Promise.all(upTo(224).map(send));
    expect((await stored(world)).sort((a, b) => a - b)).toEqual(upTo(224));
  }),
);

test('a forwarded write that has used up its time is not appended, although the leader is idle', () =>
  withLeader({ forwardedMax: 2 }, async (world) => {
    setSyncMs(world, 500);
    await write(world, 2, '0', { timeoutMs: 5000 });
    const first = write(world, 2, '1', { timeoutMs: 5000 });
    await expect(write(world, 2, '2', { timeoutMs: 700 })).rejects.toMatchObject({ written: 'no' });
    await first;
    expect(await stored(world)).toEqual([0, 1]);
  }));

test('a burst that needs most of its timeout succeeds in order', () =>
  withLeader({}, async (world) => {
    setSyncMs(world, 100);
    const options = { timeoutMs: 4000, origin: { waitingWrites: 0 } };
    await Promise.all(upTo(100).map((number) => write(world, 1, large(number), options)));
    expect(await stored(world)).toEqual(upTo(100));
  }));

test('a timeout that is barely longer than a sync is enough, also after a stall', () =>
  withLeader({}, async (world) => {
    setSyncMs(world, 900);
    await write(world, 1, '0', { timeoutMs: 5000 });
    setSyncMs(world, 100);
    await pause(world.simulation, 1000);
    for (const value of ['1', '2']) await write(world, 1, value, { timeoutMs: 130 });
    expect(await stored(world)).toEqual([0, 1, 2]);
  }));

test.each([400, 700])('writes that waited out a stall of %i ms succeed once it ends', (stallMs) =>
  withLeader({}, async (world) => {
    const options = { timeoutMs: 1000, origin: { waitingWrites: 0 } };
    await write(world, 1, '0', options);
    setSyncMs(world, stallMs);
    const writes = upTo(4).map((number) => write(world, 1, large(number + 1), options));
    await pause(world.simulation, 100);
    setSyncMs(world, 0);
    await Promise.all(writes);
    expect(await stored(world)).toEqual(upTo(5));
  }),
);

test('a disk that has become slow makes no copies, although it was fast before', () =>
  withLeader({}, async (world) => {
    const options = { timeoutMs: 10_000, origin: { waitingWrites: 0 } };
    await write(world, 1, '0', options);
    setSyncMs(world, 450);
    const writes = upTo(400).map((number) => write(world, 1, large(number + 1), options));
    const outcomes = await Promise.allSettled(writes);
    await pause(world.simulation, 5000);
    const count = outcomes.filter(({ status }) => status === 'fulfilled').length;
    expect(count).toBeLessThan(400);
    expect(await stored(world)).toEqual(upTo(count + 1));
  }));
