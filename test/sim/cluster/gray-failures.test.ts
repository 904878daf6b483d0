// Goal: slow disks, saturated links and overload make writes slow, but cause no election, and a
// silent leader holds up forwarded requests only briefly.
// Method: simulated brokers with default timeouts, and writers that retry as a client does.
import { describe, expect, test } from 'vitest';
import { listMoves, movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { batchOf, inWorld, leaderOf, pause, type World } from '../../support/sim-broker.ts';

const MEGABIT = 125_000;
const KIB = 1024;

interface Write {
  readonly topic: string;
  readonly partition?: number;
  readonly bytes?: number;
  readonly via?: number;
}

/** Resolves with the time until the write was acknowledged. */
async function write(world: World, { topic, partition = 0, bytes = 100, via = 1 }: Write) {
  const { cluster, simulation } = world;
  const sentMs = simulation.now;
  const records = batchOf('x'.repeat(bytes));
  for (;;) {
    try {
      await cluster.broker(via).produce({ topic, partition, acks: -1, timeoutMs: 30_000, records });
      return simulation.now - sentMs;
    } catch (error) {
      if (!(error instanceof BrokerError && error.retriable)) throw error;
      await pause(simulation, 200);
    }
  }
}

async function create({ cluster, simulation }: World, name: string, placed: number[][]) {
  await cluster.broker(1).createTopic({ name, placed });
  await pause(simulation, 1000);
}

function spread(partitions: number): number[][] {
  return Array.from({ length: partitions }, (_, n) => [0, 1, 2].map((at) => ((n + at) % 3) + 1));
}

function highestEpoch({ cluster }: World): number {
  const running = cluster.ids.filter((id) => cluster.isRunning(id));
  return Math.max(...running.flatMap((id) => cluster.replicas(id)).map((r) => r.raft.currentTerm));
}

function limitLinks({ cluster, simulation }: World, bytesPerSecond: number): void {
  for (const from of cluster.ids) {
    for (const to of cluster.ids) {
      simulation.network.link(hostOf(from), hostOf(to)).bytesPerSecondMax = bytesPerSecond;
    }
  }
}

function slowDisks({ simulation }: World, syncMs: readonly number[]): void {
  for (const [at, ms] of syncMs.entries()) simulation.disk(hostOf(at + 1)).syncDelayMs = ms;
}

/** Writes to the topic `quiet` until `load` ends, and returns the slowest write. */
async function slowestBeside(world: World, load: Promise<unknown>): Promise<number> {
  const state = { isLoaded: true };
  const done = load.finally(() => (state.isLoaded = false));
  const writes: Promise<number>[] = [];
  for (let n = 0; state.isLoaded; n += 1) {
    writes.push(write(world, { topic: 'quiet', partition: n % 3 }));
    await pause(world.simulation, 100);
  }
  await done;
  return Math.max(...(await Promise.all(writes)));
}

describe('when all disks are slow', () => {
  test.each([400, 700, 2000])(
    'every write is acknowledged within a few syncs of %i ms, and no election is held',
    async (syncMs) => {
      await inWorld({ brokers: 3 }, async (world) => {
        await create(world, 'orders', spread(6));
        slowDisks(world, [syncMs, syncMs, syncMs]);
        const writes: Promise<number>[] = [];
        for (let n = 0; n < 720; n += 1) {
          writes.push(write(world, { topic: 'orders', partition: n % 6 }));
          await pause(world.simulation, 1000 / 12);
          expect(highestEpoch(world)).toBe(1);
        }
        expect(Math.max(...(await Promise.all(writes)))).toBeLessThan(3 * syncMs);
      });
    },
  );

  test.each([
    [2000, 2000],
    [0, 2000],
    [700, 0],
  ])('two survivors whose syncs take %i and %i ms elect a leader', async (second, third) => {
    for (const seed of [1, 2, 3]) {
      await inWorld({ brokers: 3, seed }, async (world) => {
        await create(world, 'orders', spread(1));
        await write(world, { topic: 'orders' });
        slowDisks(world, [0, second, third]);
        world.cluster.kill(1);
        const tookMs = await write(world, { topic: 'orders', via: 2 });
        expect(tookMs).toBeLessThan(2000 + 8 * Math.max(second, third));
      });
    }
  });

  test('a closed connection between two brokers is replaced without waiting for a sync', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await create(world, 'quiet', spread(3));
      slowDisks(world, [2000, 2000, 2000]);
      const { peers } = world.cluster.node(1).replicas;
      const reconnect = async (): Promise<void> => {
        for (let n = 0; n < 3; n += 1) {
          await pause(world.simulation, 11_300);
          world.simulation.network.reset(hostOf(1), hostOf(2));
          await pause(world.simulation, 500);
          expect(peers.isConnected(nodeId(2))).toBe(true);
        }
      };
      await slowestBeside(world, reconnect());
      expect(highestEpoch(world)).toBe(1);
    });
  });

  test('a partition that is being written to can move to another broker', async () => {
    await inWorld({ brokers: 4 }, async (world) => {
      const admin = world.cluster.broker(1);
      await create(world, 'quiet', spread(3));
      slowDisks(world, [2000, 2000, 2000, 2000]);
      const move = async (): Promise<void> => {
        const moves = [{ topic: 'quiet', partition: 0, replicas: [4, 2, 3] }];
        await admin.ask(movePartitions, { moves, reason: 'test' });
        await pause(world.simulation, 70_000);
        expect(await admin.ask(listMoves, {})).toEqual([]);
      };
      await slowestBeside(world, move());
    });
  });

  test('a partition that is being written to can transfer its leadership', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await create(world, 'quiet', spread(3));
      slowDisks(world, [2000, 2000, 2000]);
      const broker = world.cluster.broker(1);
      const transfer = async (): Promise<void> => {
        await pause(world.simulation, 7000);
        await broker.transferLeadership({ topic: 'quiet', partition: 0 }, nodeId(2));
        expect(await leaderOf(broker, 'quiet')).toBe(2);
      };
      await slowestBeside(world, transfer());
    });
  });

  test('more load than they can take throttles its producers, and neither moves leaders nor stops other topics', async () => {
    const host = { uncommittedBytesMax: 512 * KIB, unsyncedBytesMax: 2048 * KIB };
    await inWorld({ brokers: 3, limits: { host } }, async (world) => {
      await create(world, 'quiet', spread(3));
      await create(world, 'burst', spread(6));
      slowDisks(world, [700, 700, 700]);
      const burst = Array.from({ length: 240 }, (_, n) =>
        write(world, { topic: 'burst', partition: n % 6, bytes: 40 * KIB }),
      );
      expect(await slowestBeside(world, Promise.all(burst))).toBeLessThan(8 * 700);
      expect(highestEpoch(world)).toBe(1);
    });
  });
});

describe('when a burst saturates the links between brokers', () => {
  test('a quiet topic keeps its leaders, and its writes do not wait for the burst', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await create(world, 'quiet', spread(3));
      await create(world, 'burst', spread(3));
      limitLinks(world, 100 * MEGABIT);
      const burst = Promise.all(
        Array.from({ length: 200 }, (_, n) =>
          write(world, { topic: 'burst', partition: n % 3, bytes: 500 * KIB }),
        ),
      );
      const slowestMs = await slowestBeside(world, burst);
      expect(highestEpoch(world)).toBe(1);
      expect(slowestMs).toBeLessThan(Math.max(...(await burst)) / 3);
      expect(slowestMs).toBeLessThan(100);
    });
  });

  test('no election is held even if one batch takes several election timeouts to arrive', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await create(world, 'quiet', spread(3));
      await create(world, 'burst', spread(1));
      limitLinks(world, 2 * MEGABIT);
      expect(await write(world, { topic: 'burst', bytes: 1000 * KIB })).toBeGreaterThan(4000);
      await pause(world.simulation, 3000);
      expect(highestEpoch(world)).toBe(1);
    });
  });

  test('a failed leader is replaced, although a round trip takes several election timeouts', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      await create(world, 'orders', spread(1));
      // A constant delay is cheaper to simulate than the full buffers that cause it.
      simulation.network.link(hostOf(2), hostOf(3)).latencyUs = [1_500_000, 1_500_000];
      simulation.network.link(hostOf(3), hostOf(2)).latencyUs = [1_500_000, 1_500_000];
      cluster.kill(1);
      expect(await write(world, { topic: 'orders', via: 2 })).toBeLessThan(60_000);
    });
  });

  test('forwarded reads that do not fit are throttled, and the connection stays open', async () => {
    const lines: string[] = [];
    const limits = { host: { peerBufferedBytesMax: 1024 * KIB } };
    await inWorld({ brokers: 3, limits, onLogLine: (line) => lines.push(line) }, async (world) => {
      await create(world, 'orders', spread(1));
      await write(world, { topic: 'orders', bytes: 200 * KIB });
      limitLinks(world, 100 * MEGABIT);
      const sizes = { bytesMin: 1, bytesMax: 1024 * KIB, waitMsMax: 0 };
      const reads = Array.from({ length: 100 }, () =>
        world.cluster
          .broker(2)
          .fetch({ topic: 'orders', partition: 0, offset: 0, ...sizes })
          .then(
            () => 'read',
            (error: unknown) => (error as BrokerError).errorName,
          ),
      );
      expect(new Set(await Promise.all(reads))).toEqual(
        new Set(['read', 'THROTTLING_QUOTA_EXCEEDED']),
      );
      expect(lines.filter((line) => line.includes('peer-disconnected'))).toEqual([]);
    });
  });

  test('a leader whose disk hangs is still replaced, although its records keep arriving', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      await create(world, 'quiet', spread(1));
      await create(world, 'burst', spread(1));
      limitLinks(world, 100 * MEGABIT);
      simulation.disk(hostOf(1)).stall(20_000);
      await write(world, { topic: 'quiet' });
      for (let n = 0; n < 50; n += 1) void write(world, { topic: 'burst', bytes: 500 * KIB });
      await pause(simulation, 4000);
      expect([2, 3]).toContain(await leaderOf(cluster.broker(2), 'quiet'));
    });
  });
});

test.each(['stall', 'reset'] as const)(
  "a %s of all of a leader's bulk connections causes no election, and fails no write",
  async (fault) => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      await create(world, 'quiet', spread(3));
      await create(world, 'burst', spread(3));
      limitLinks(world, 100 * MEGABIT);
      const value = 'x'.repeat(200 * KIB);
      const request = { topic: 'burst', acks: -1, timeoutMs: 30_000 } as const;
      const burst = Promise.all(
        Array.from({ length: 30 }, (_, n) =>
          cluster.broker(1).produce({ ...request, partition: n % 3, records: batchOf(value) }),
        ),
      );
      await pause(simulation, 50);
      for (const id of [2, 3]) {
        // Broker 1 has dialed two connections to each peer, of which the main one came first.
        const ends = simulation.network.endsOf(hostOf(1), hostOf(id));
        const port = cluster.node(id).replicas.peers.address.port;
        const [, bulk] = ends.filter(({ remote }) => remote.port === port);
        if (fault === 'stall') bulk!.stall(60_000);
        else bulk!.reset();
      }
      expect(await slowestBeside(world, burst)).toBeLessThan(1000);
      expect(highestEpoch(world)).toBe(1);
      const offsets = (await burst).map(({ baseOffset }) => baseOffset);
      expect(offsets).toEqual(offsets.map((_, n) => Math.floor(n / 3)));
    });
  },
);

test('a write that was forwarded to a frozen leader succeeds on its successor within three seconds', async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    await create(world, 'orders', spread(1));
    world.simulation.suspendNode(hostOf(1));
    expect(await write(world, { topic: 'orders', via: 2 })).toBeLessThan(3000);
  });
});
