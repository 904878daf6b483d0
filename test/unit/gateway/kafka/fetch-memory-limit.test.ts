// Goal: slow or numerous consumers stay within the memory limit, and each still makes progress.
// Method: sessions that share one memory pool, clients that do not read, and random sequences of
// accounting operations.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ReadOutcome, ReadRequest } from '../../../../src/cluster/local-broker.ts';
import {
  ConnectionMemory,
  type FetchReservation,
} from '../../../../src/gateway/kafka/connection-memory.ts';
import { KAFKA_LIMITS } from '../../../../src/gateway/kafka/limits.ts';
import { ResponseMemory } from '../../../../src/gateway/memory/response-memory.ts';
import { batchOf, fetchResult } from '../broker.ts';
import { ManualClock, settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

const LEAST = 100_000;
const ALL = 5_000_000;
const WANTED = 2_000_000;
const LINGER_MS = 1000;

/**
 * A fake read from an endless log. It returns as many batches as the memory limit allows, and
 * always at least one.
 */
async function readMuch({ bytesMax, room }: ReadRequest): Promise<ReadOutcome[]> {
  const batch = batchOf(LEAST / 2);
  const count = Math.max(Math.floor(room!.take(bytesMax) / batch.length), 1);
  room!.keep(count * batch.length);
  return [fetchResult(Array.from({ length: count }, () => batch))];
}

const FETCH = {
  maxWaitMs: 500,
  minBytes: 1,
  maxBytes: WANTED,
  isolationLevel: 0,
  topics: [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1e8 }] }],
};

describe('many clients that fetch and do not read', () => {
  const memory = new ResponseMemory(new ManualClock(), { bytesMax: ALL });
  const limits = { fetchBytesLeast: LEAST, memory };
  const clients = Array.from(
    { length: 30 },
    () => new SessionWorld(localBroker({ read: readMuch }), limits),
  );

  it('cause the broker to buffer no more than the shared memory limit plus a small minimum per connection', async () => {
    const sizes: number[] = [];
    for (const client of clients) {
      client.ask('Fetch', 12, FETCH);
      await settle();
      const [answer] = client.connection.sent.splice(0);
      sizes.push(answer!.length);
      client.connection.bufferedBytes = answer!.length;
      client.connection.write();
    }
    expect(sizes[0]).toBeGreaterThan(WANTED - LEAST);
    expect(Math.min(...sizes)).toBeGreaterThan(LEAST / 2);
    expect(sizes.at(-1)).toBeLessThan(LEAST + 100);
    const unread = sizes.reduce((sum, size) => sum + size, 0);
    expect(unread).toBeLessThan(ALL + clients.length * (LEAST + 100));
    expect(memory.usedBytes).toBe(unread - clients.length * memory.sliceBytes);
  });

  it('release the memory of their responses when they resume reading, or shortly after they disconnect', async () => {
    const [first, ...others] = clients;
    const before = memory.usedBytes;
    const own = first!.connection.bufferedBytes - memory.sliceBytes;
    first!.connection.drain();
    expect(memory.usedBytes).toBe(before - own);
    for (const client of others) {
      client.connection.close('gone');
      client.clock.pass(LINGER_MS - 1);
    }
    expect(memory.usedBytes).toBe(before - own);
    for (const client of others) client.clock.pass(1);
    expect(memory.usedBytes).toBe(0);
  });
});

// librdkafka rotates its partitions by one with each fetch, and other clients keep their order.
it.each([0, 1, -1])(
  'each partition soon goes first in a fetch, if the client rotates them by %i',
  async (step) => {
    for (const count of [2, 3, 4, 6, 12]) {
      const firsts = new Set<number>();
      const read = async ({ partitions, first }: ReadRequest): Promise<ReadOutcome[]> => {
        firsts.add(partitions[first]!.partition);
        return partitions.map(() => fetchResult([]));
      };
      const client = new SessionWorld(localBroker({ read }));
      for (let fetch = 0; fetch < 5 * count; fetch += 1) {
        const partitions = Array.from({ length: count }, (_, at) => ({
          partition: (at + fetch * (count + step)) % count,
          fetchOffset: 0,
          partitionMaxBytes: 1e6,
        }));
        client.ask('Fetch', 12, { ...FETCH, topics: [{ topic: 't', partitions }] });
        await settle();
      }
      expect(firsts.size).toBe(count);
    }
  },
);

it('a Fetch request that is waiting for records reserves no response memory', async () => {
  const memory = new ResponseMemory(new ManualClock(), { bytesMax: ALL });
  const read = (): Promise<never> => new Promise(() => undefined);
  const client = new SessionWorld(localBroker({ read }), { memory });
  client.ask('Fetch', 12, FETCH);
  await settle();
  expect(memory.usedBytes).toBe(0);
});

it('the tracked fetch response memory equals the bytes reserved by all connections, and returns to zero after they close', async () => {
  const action = fc.record({
    kind: fc.constantFrom('open', 'take', 'keep', 'close'),
    at: fc.nat(3),
    bytes: fc.nat(2 * WANTED),
  });
  await fc.assert(
    fc.property(fc.array(action, { maxLength: 60 }), (actions) => {
      const memory = new ResponseMemory(new ManualClock(), { bytesMax: ALL });
      const limits = { ...KAFKA_LIMITS, fetchBytesLeast: LEAST };
      const connections = Array.from({ length: 4 }, () => {
        const answers = new ConnectionMemory({
          memory,
          limits,
          unsentBytes: () => 0,
          cutShort: () => undefined,
        });
        return { answers, rooms: [] as { room: FetchReservation; bytes: number }[] };
      });
      for (const { kind, at, bytes } of actions) {
        const connection = connections[at]!;
        const last = connection.rooms.at(-1);
        if (kind === 'open') {
          connection.rooms.push({
            room: connection.answers.openReservation(() => Infinity),
            bytes: 0,
          });
        } else if (last !== undefined) {
          if (kind === 'take') {
            last.bytes = last.room.take(bytes);
            expect(last.bytes).toBeGreaterThanOrEqual(Math.min(bytes, LEAST));
          } else if (kind === 'keep') {
            last.room.keep(bytes);
            last.bytes = bytes;
          } else {
            last.room.close();
            connection.rooms.pop();
          }
        }
        const held = connections.flatMap(({ rooms }) => rooms.map((room) => room.bytes));
        expect(memory.usedBytes).toBe(held.reduce((sum, some) => sum + some, 0));
      }
      for (const { rooms } of connections) for (const { room } of rooms) room.close();
      expect(memory.usedBytes).toBe(0);
    }),
  );
});
