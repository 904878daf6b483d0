// Goal: deleted records stay deleted, no matter which replica was down during the deletion or which
// one becomes the leader. A ListOffsets lookup that races with a deletion finds the remaining
// records.
// Method: simulated brokers. Some tests delete records while a broker is down, and then make that
// broker the leader. Others run a lookup and a deletion concurrently.
import { describe, expect, test, vi } from 'vitest';
import {
  deleteRecords,
  listMoves,
  movePartitions,
} from '../../../src/broker/admin-operation-registry.ts';
import type { OwnListOffsetsRequest } from '../../../src/cluster/local-broker.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { LogDamage } from '../../../src/storage/log.ts';
import { batchOf, inWorld, leaderOf, pause, type World } from '../../support/sim-broker.ts';

const TOPIC = 't';
const TP = { topic: TOPIC, partition: 0 };
const SEVEN = 7;

/** Writes ten records. Returns the leader and one follower. */
async function withRecords({
  simulation,
  cluster,
}: World): Promise<{ leader: number; away: number }> {
  const asked = cluster.ids.find((id) => cluster.isRunning(id))!;
  const broker = cluster.broker(asked);
  await broker.createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
  const leader = await untilLed({ simulation, cluster }, asked);
  for (let i = 0; i < 10; i += 1) {
    await cluster
      .broker(leader)
      .produce({ ...TP, acks: -1, records: batchOf(`${i}`), timeoutMs: 1000 });
  }
  return { leader, away: cluster.ids.find((id) => id !== leader)! };
}

async function untilLed({ simulation, cluster }: World, asked: number): Promise<number> {
  for (;;) {
    const leader = await leaderOf(cluster.broker(asked), TOPIC);
    if (leader !== undefined && cluster.isRunning(leader)) return leader;
    await pause(simulation, 50);
  }
}

async function earliest({ cluster }: World, id: number): Promise<number | undefined> {
  const { offset } = await cluster.broker(id).own.listOffsets({ ...TP, at: { kind: 'earliest' } });
  return offset;
}

async function makeLead(world: World, id: number): Promise<void> {
  for (;;) {
    if ((await untilLed(world, id)) === id) return;
    await world.cluster
      .broker(id)
      .transferLeadership(TP, nodeId(id))
      .catch(() => undefined);
    await pause(world.simulation, 100);
  }
}

describe('deleted records', () => {
  test('are also deleted on a replica that was down during the deletion, as soon as that replica restarts', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      const { leader, away } = await withRecords(world);
      cluster.kill(away);
      await pause(simulation, 100);
      expect(await cluster.broker(leader).own.deleteRecords({ ...TP, beforeOffset: SEVEN })).toBe(
        7,
      );
      await cluster.startBroker(away);
      await pause(simulation, 3000);
      await makeLead(world, away);
      expect(await earliest(world, away)).toBe(SEVEN);
    });
  });

  test('do not reappear on a broker after the partition is reassigned away from that broker and then back to it', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      const { leader } = await withRecords(world);
      await cluster.broker(leader).own.deleteRecords({ ...TP, beforeOffset: SEVEN });
      // Long enough for the other brokers to learn the log start offsets.
      await pause(simulation, 3000);
      const admin = cluster.broker(1);
      for (const replicas of [
        [1, 2],
        [1, 2, 3],
      ]) {
        await admin.ask(movePartitions, { moves: [{ ...TP, replicas }], reason: 'test' });
        while ((await admin.ask(listMoves, {})).length > 0) await pause(simulation, 10);
      }
      await makeLead(world, 3);
      expect(await earliest(world, 3)).toBe(SEVEN);
    });
  });

  test('are also deleted on a replica that was down during the deletion, even if the other brokers restarted before it came back', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      const { leader, away } = await withRecords(world);
      cluster.kill(away);
      await pause(simulation, 100);
      await cluster.broker(leader).own.deleteRecords({ ...TP, beforeOffset: SEVEN });
      for (const id of cluster.ids) if (id !== away) cluster.kill(id, 'power');
      await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
      await pause(simulation, 6000);
      await makeLead(world, away);
      expect(await earliest(world, away)).toBe(SEVEN);
    });
  });

  test('of an old topic do not advance the log start offset of a new topic with the same name', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      const { leader, away } = await withRecords(world);
      cluster.kill(away);
      await pause(simulation, 100);
      await cluster.broker(leader).own.deleteRecords({ ...TP, beforeOffset: SEVEN });
      await cluster.broker(leader).deleteTopic(TOPIC);
      await withRecords(world);
      await cluster.startBroker(away);
      await pause(simulation, 3000);
      await makeLead(world, away);
      expect(await earliest(world, away)).toBe(0);
    });
  });

  test('are also deleted on a replica that was down, even if the deletion emptied the log and all brokers then restarted', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      const { leader, away } = await withRecords(world);
      await pause(simulation, 2000);
      cluster.kill(away);
      await pause(simulation, 100);
      expect(await cluster.broker(leader).own.deleteRecords({ ...TP, beforeOffset: 10 })).toBe(10);
      for (const id of cluster.ids) if (id !== away) cluster.kill(id, 'power');
      await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
      await pause(simulation, 60_000);
      await makeLead(world, away);
      expect(await earliest(world, away)).toBe(10);
    });
  });
});

describe('records that were acknowledged with acks=1 but are not replicated yet', () => {
  /** Stalls the followers' disks, so that the eleventh record is only in the leader's log. */
  async function withUncommitted(
    stallMs: number,
    script: (world: World, leader: number) => Promise<void>,
  ): Promise<void> {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      const { leader } = await withRecords(world);
      for (const id of cluster.ids) if (id !== leader) simulation.disk(hostOf(id)).stall(stallMs);
      const records = batchOf('11th');
      const request = { ...TP, acks: 1, records, timeoutMs: 1000 } as const;
      expect(await cluster.broker(leader).produce(request)).toMatchObject({
        baseOffset: 10,
        waitedFor: 'appended-on-leader',
      });
      const { offset } = await cluster
        .broker(leader)
        .own.listOffsets({ ...TP, at: { kind: 'latest' } });
      expect(offset).toBe(10);
      await script(world, leader);
    });
  }

  const errorOf = (work: Promise<unknown>): Promise<unknown> =>
    work.catch((error: BrokerError) => error.errorName);

  test('can be deleted through the leader or another broker once they are committed', async () => {
    await withUncommitted(500, async ({ cluster }, leader) => {
      expect(await cluster.broker(leader).own.deleteRecords({ ...TP, beforeOffset: 11 })).toBe(11);
    });
    await withUncommitted(500, async ({ cluster }, leader) => {
      const other = cluster.broker(cluster.ids.find((id) => id !== leader)!);
      expect(await other.deleteRecords({ ...TP, beforeOffset: 11 })).toBe(11);
    });
  });

  test('cause DeleteRecords to time out until they are committed', async () => {
    await withUncommitted(6000, async ({ cluster, simulation }, leader) => {
      const { own } = cluster.broker(leader);
      expect(await errorOf(own.deleteRecords({ ...TP, beforeOffset: 12 }))).toBe(
        'OFFSET_OUT_OF_RANGE',
      );
      expect(await errorOf(own.deleteRecords({ ...TP, beforeOffset: 11 }))).toBe(
        'REQUEST_TIMED_OUT',
      );
      await pause(simulation, 6000);
      expect(await own.deleteRecords({ ...TP, beforeOffset: 11 })).toBe(11);
    });
  });
});

/**
 * Looks up an offset with ListOffsets on broker 1. Returns 'again' if the request fails with a
 * retriable error.
 */
async function search(
  { cluster }: World,
  at: OwnListOffsetsRequest['at'],
): Promise<number | 'again' | undefined> {
  try {
    return (await cluster.broker(1).own.listOffsets({ ...TP, at })).offset;
  } catch (error) {
    if (error instanceof BrokerError && error.retriable) return 'again';
    throw error;
  }
}

const SEARCHES = [{ kind: 'timestamp', timestampMs: 0 }, { kind: 'latest-timestamp' }] as const;

describe.each(SEARCHES)('a ListOffsets lookup by $kind', (at) => {
  test.each([1, 2, 3])(
    'succeeds even if the segment that is being searched is deleted (seed %i)',
    async (seed) => {
      // Use small segments and disable the caches, so that the lookup has to read from disk.
      const settings = { 'log.segment.bytes': 1024 };
      const limits = { host: { tailCacheBytes: 0, cacheBytesMax: 1 } };
      await inWorld({ brokers: 1, seed, settings, limits }, async (world) => {
        const broker = world.cluster.broker(1);
        await broker.createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 1 });
        await pause(world.simulation, 1000);
        let found = 0;
        for (let start = 0, end = 0; found < 40; start = end - 1) {
          for (let i = 0; i < 6; i += 1) {
            const records = batchOf('v'.repeat(400));
            const receipt = await broker.produce({ ...TP, acks: -1, records, timeoutMs: 1000 });
            end = receipt.lastOffset + 1;
          }
          const [offset] = await Promise.all([
            search(world, at),
            broker.own.deleteRecords({ ...TP, beforeOffset: end - 1 }),
          ]);
          if (offset === 'again') continue;
          found += 1;
          expect(offset).toBeGreaterThanOrEqual(start);
          expect(offset).toBeLessThan(end);
        }
      });
    },
  );
});

test('a ListOffsets lookup by timestamp searches again from the new log start if a deletion interrupts it', () =>
  inWorld({ brokers: 3 }, async (world) => {
    const { leader } = await withRecords(world);
    const { broker, memberParts, replicas } = world.cluster.node(leader);
    const { topicId } = memberParts.metadata.image.topic(TOPIC)!;
    const { log } = replicas.replica(partitionKey({ topicId, partition: 0 }))!;
    vi.spyOn(log, 'findTimestamp').mockImplementationOnce(async () => {
      await broker.own.deleteRecords({ ...TP, beforeOffset: SEVEN });
      throw new LogDamage('the segment was deleted', 'gone');
    });
    expect((await broker.own.listOffsets({ ...TP, at: SEARCHES[0] })).offset).toBe(SEVEN);
  }));

test('a request to delete records works through any broker, but fails with UNKNOWN_TOPIC_ID if the topic was recreated', async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { leader, away } = await withRecords(world);
    const broker = world.cluster.broker(away);
    const [described] = await broker.describeTopics([TOPIC]);
    const topicId = described!.topicId!;
    const empty = (beforeOffset: number) =>
      broker.ask(deleteRecords, {
        topic: TOPIC,
        topicId,
        partitions: [{ partition: 0, beforeOffset }],
      });
    expect(await empty(11)).toEqual([
      { partition: 0, reason: 't/0 can be deleted up to 10, not 11.' },
    ]);
    expect(await empty(10)).toEqual([]);
    expect(await earliest(world, leader)).toBe(10);

    await broker.deleteTopic(TOPIC);
    await withRecords(world);
    await expect(empty(10)).rejects.toMatchObject({ errorName: 'UNKNOWN_TOPIC_ID' });
  });
});
