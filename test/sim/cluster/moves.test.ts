// Goal: replicas move between brokers while clients are running, and nothing acknowledged is lost
// or duplicated.
// Method: simulated brokers. Each test is one script in virtual time.
import { describe, expect, test } from 'vitest';
import {
  listBrokers,
  listMoves,
  movePartitions,
  setBrokerState,
} from '../../../src/broker/admin-operation-registry.ts';
import { METADATA_PARTITION } from '../../../src/cluster/metadata/metadata-partition.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import { removeDirectory } from '../../support/directory-copy.ts';
import { batchOf, inWorld, pause, readAll, type World } from '../../support/sim-broker.ts';

const TOPIC = 'orders';
const METADATA_KEY = partitionKey(METADATA_PARTITION);

async function replicasOf({ cluster }: World, partition = 0): Promise<readonly number[]> {
  const [topic] = await cluster.broker(cluster.ids[0]!).describeTopics([TOPIC]);
  return topic!.partitions[partition]!.replicas;
}

/**
 * Starts producing records, using each running broker in turn. `stop` ends the writes, and returns
 * the values that were acknowledged.
 */
function writeOn(world: World): { stop: () => Promise<string[]> } {
  const writer = { isOn: true };
  const acknowledged: string[] = [];
  const run = async (): Promise<void> => {
    for (let n = 0; writer.isOn; n += 1) {
      const records = batchOf(`value ${n}`);
      const running = world.cluster.ids.filter((one) => world.cluster.isRunning(one));
      const id = running[n % running.length]!;
      const request = { topic: TOPIC, partition: 0, acks: -1 as const, records, timeoutMs: 5000 };
      await world.cluster
        .broker(id)
        .produce(request)
        .then(
          () => acknowledged.push(`value ${n}`),
          () => pause(world.simulation, 50),
        );
      await pause(world.simulation, 10);
    }
  };
  const ended = run();
  return {
    stop: async () => {
      writer.isOn = false;
      await ended;
      return acknowledged;
    },
  };
}

/**
 * Creates a partition that broker 3 leads, and starts producing to it. Then stops broker 3,
 * corrupts the end of its log, and restarts it. Returns the producer, which is still running.
 */
async function restartWithDamage(world: World): Promise<ReturnType<typeof writeOn>> {
  const { cluster, simulation } = world;
  await cluster.broker(1).createTopic({ name: TOPIC, placed: [[3, 1, 2]] });
  const writer = writeOn(world);
  await pause(simulation, 1000);
  await cluster.stopBroker(3);
  const disk = simulation.disk('broker-3');
  const names = (await disk.list(`/data/${TOPIC}-0`)).map(({ name }) => name);
  const log = names.find((name) => name.endsWith('.log'));
  const file = await disk.open(`/data/${TOPIC}-0/${log}`, 'write');
  await file.write((await file.size()) - 50, [new Uint8Array(50).fill(7)]);
  await file.sync();
  await file.close();
  await cluster.startBroker(3);
  return writer;
}

async function arrived(world: World): Promise<void> {
  const admin = world.cluster.broker(world.cluster.ids[0]!);
  for (let waited = 0; (await admin.ask(listMoves, {})).length > 0; waited += 1) {
    expect(waited).toBeLessThan(600);
    await pause(world.simulation, 100);
  }
}

describe('a partition moves', () => {
  test('to other brokers without losing concurrent writes, even if the current leader is not among the new replicas', async () => {
    await inWorld({ brokers: 5 }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({
        name: TOPIC,
        placed: [[1, 2, 3]],
      });
      const admin = cluster.broker(2);
      const writer = writeOn(world);
      await pause(simulation, 500);
      for (const replicas of [[4, 5, 3], [1, 2], [2, 3, 4], [5]]) {
        await admin.ask(movePartitions, {
          moves: [{ topic: TOPIC, partition: 0, replicas }],
          reason: 'test',
        });
        await arrived(world);
        expect(await replicasOf(world)).toEqual(replicas);
      }
      const acknowledged = await writer.stop();
      expect(acknowledged.length).toBeGreaterThan(100);
      const read = await readAll(cluster.broker(3), TOPIC);
      expect(new Set(read).size).toBe(read.length);
      expect(read.filter((value) => acknowledged.includes(value))).toEqual(acknowledged);
      await pause(simulation, 1000);
      for (const id of [1, 2, 3, 4]) {
        const names = (await simulation.disk(`broker-${id}`).list('/data')).map(({ name }) => name);
        expect(names.filter((name) => name.startsWith(TOPIC))).toEqual([]);
      }
    });
  });

  test("back to a broker automatically after that broker restarts without the partition's directory", async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
      const writer = writeOn(world);
      await pause(simulation, 1000);
      await cluster.stopBroker(3);
      await removeDirectory({ disk: simulation.disk('broker-3'), path: `/data/${TOPIC}-0` });
      await cluster.startBroker(3);
      await pause(simulation, 500);
      expect(cluster.node(3).readiness().join()).toContain('has failed on this broker');
      await healed(world, writer);
    });
  });

  test('from a damaged replica to a new replica on the same broker if the damage is found at startup', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      const writer = await restartWithDamage(world);
      await pause(simulation, 500);
      expect(cluster.node(3).readiness().join()).toContain('has failed on this broker');
      await healed(world, writer);
    });
  });
});

test('a replica that was moved off a broker and back keeps its journaled writes across a restart', async () => {
  await inWorld({ brokers: 3 }, async ({ cluster, simulation }) => {
    await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
    const admin = cluster.broker(1);
    for (const replicas of [
      [1, 2],
      [1, 2, 3],
    ]) {
      await admin.ask(movePartitions, {
        moves: [{ topic: TOPIC, partition: 0, replicas }],
        reason: 'test',
      });
      while ((await admin.ask(listMoves, {})).length > 0) await pause(simulation, 50);
    }
    for (let n = 0; n < 5; n += 1) {
      const request = { topic: TOPIC, partition: 0, acks: -1 as const, timeoutMs: 5000 };
      await cluster.broker(1).produce({ ...request, records: batchOf(`value ${n}`) });
    }
    await pause(simulation, 100);
    const [topic] = await cluster.broker(1).describeTopics([TOPIC]);
    const key = partitionKey({ topicId: topic!.topicId!, partition: 0 });
    const synced = cluster.replica(3, key)!.log.syncedPosition;
    cluster.kill(3);
    await cluster.startBroker(3);
    await pause(simulation, 5000);
    expect(cluster.replica(3, key)!.log.recovered.lastPosition).toEqual(synced);
  });
});

describe('a replica that lost its log is rebuilt', () => {
  /**
   * Deletes broker 2's replica of `t-0` while some reassignments are stuck, and checks that the
   * replica gets back in sync. The reassignments are stuck because their target, broker 4, is down.
   *
   * `lost` says whether `t-0` itself is being reassigned. `others` is the number of other
   * partitions that are being reassigned.
   */
  async function heals(movesOf: {
    readonly lost: boolean;
    readonly others: number;
  }): Promise<void> {
    await inWorld({ brokers: 4, virtualMsMax: 400_000 }, async (world) => {
      const { cluster, simulation } = world;
      const placed = Array.from({ length: movesOf.others }, () => [1, 2, 3]);
      if (placed.length > 0) await cluster.broker(1).createTopic({ name: 'by-hand', placed });
      await cluster.broker(1).createTopic({ name: 't', placed: [[1, 2, 3]] });
      const tp = { topic: 't', partition: 0 };
      const records = batchOf('a record');
      await cluster.broker(1).produce({ ...tp, acks: -1, records, timeoutMs: 5000 });
      cluster.kill(4);
      const moving = placed.map((_, partition) => ({ topic: 'by-hand', partition }));
      if (movesOf.lost) moving.push(tp);
      const moves = moving.map((one) => ({ ...one, replicas: [1, 2, 4] }));
      await cluster.broker(1).ask(movePartitions, { moves, reason: 'test' });
      await pause(simulation, 2000);
      await cluster.stopBroker(2);
      await removeDirectory({ disk: simulation.disk('broker-2'), path: '/data/t-0' });
      await cluster.startBroker(2);
      await pause(simulation, 15_000);
      const [topic] = await cluster.broker(1).describeTopics(['t']);
      expect(topic!.partitions[0]!.inSyncReplicas).toEqual([1, 2, 3]);
    });
  }

  test('even while ten other partitions have reassignments that are stuck because the target broker is down', () =>
    heals({ lost: false, others: 10 }));
  test("even while the partition's reassignment is waiting for a broker that is down", () =>
    heals({ lost: true, others: 0 }));
});

test('a reassigned replica keeps its records even if the `.here` file that tracks it is deleted from its new broker', async () => {
  await inWorld({ brokers: 4 }, async (world) => {
    const { cluster, simulation } = world;
    await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
    const move = { topic: TOPIC, partition: 0, replicas: [1, 2, 4] };
    await cluster.broker(1).ask(movePartitions, { moves: [move], reason: 'test' });
    await arrived(world);
    await cluster.stopBroker(2);
    const values = Array.from({ length: 10 }, (_, n) => `value ${n}`);
    for (const value of values) {
      const request = { topic: TOPIC, partition: 0, acks: -1 as const, timeoutMs: 5000 };
      await cluster.broker(1).produce({ ...request, records: batchOf(value) });
    }
    for (const id of [1, 4]) await cluster.stopBroker(id);
    const disk = simulation.disk('broker-4');
    const marks = (await disk.list('/data')).filter(({ name }) => name.endsWith('.here'));
    expect(marks).toHaveLength(1);
    await disk.remove(`/data/${marks[0]!.name}`);
    // Brokers 2 and 4 form a majority of the replicas, but only broker 4 has the records.
    await Promise.all([cluster.startBroker(2), cluster.startBroker(4)]);
    await pause(simulation, 5000);
    expect(await readAll(cluster.broker(4), TOPIC)).toEqual(values);
  });
});

test('a canceled move does not resume when the brokers restart from a metadata snapshot that was taken before the cancellation', async () => {
  const limits = { host: { snapshotEveryBytes: 500 } };
  await inWorld({ brokers: 3, limits, virtualMsMax: 400_000 }, async (world) => {
    const { cluster, simulation } = world;
    await cluster.join(4);
    await cluster.broker(2).createTopic({ name: TOPIC, placed: [[2, 3, 1]] });
    await pause(simulation, 5000);
    cluster.kill(4);
    const admin = cluster.broker(2);
    const tp = { topic: TOPIC, partition: 0 };
    await admin.ask(movePartitions, { moves: [{ ...tp, replicas: [2, 3, 4] }], reason: 'test' });
    const starts = (): number => cluster.replica(2, METADATA_KEY)!.raft.base.position.nextOffset;
    const before = starts();
    for (let n = 0; starts() === before; n += 1) {
      await cluster.broker(2).alterTopicConfig(TOPIC, { 'retention.ms': String(1e12 + n) });
      await pause(simulation, 100);
    }
    const snapshot = starts();
    await admin.ask(movePartitions, { moves: [{ ...tp, cancel: true }], reason: 'test' });
    await arrived(world);
    expect(starts()).toBe(snapshot);
    for (const id of [1, 2, 3]) await cluster.stopBroker(id);
    // Restart brokers 2 and 3 first. Broker 1 is the preferred leader of the metadata partition and
    // is still down, so that partition has no leader for a while.
    await Promise.all([2, 3].map((id) => cluster.startBroker(id)));
    await pause(simulation, 5000);
    await cluster.startBroker(1);
    await pause(simulation, 10_000);
    const { replicas } = await cluster.broker(2).describePartition(tp);
    const leader = replicas.find((one) => one.isReachable && one.role === 'leader');
    const followers = (leader?.isReachable === true && leader.followers) || [];
    expect(new Set(followers.map(({ nodeId: id }) => id))).toEqual(new Set([1, 3]));
  });
});

describe('a throttled move', () => {
  const RATE = 100_000;
  const BYTES = 1_000_000;

  /** How long it takes to copy the log to broker 4, in virtual time. */
  async function copyMs(
    rate: number | undefined,
    meanwhile: (world: World) => Promise<void> = () => Promise.resolve(),
    before: (world: World) => Promise<void> = () => Promise.resolve(),
  ): Promise<number> {
    return inWorld({ brokers: 4 }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
      for (let written = 0; written < BYTES; written += 50_000) await write(world, 50_000);
      await before(world);
      const startedMs = simulation.now;
      const settings = { reason: 'test', ...(rate === undefined ? {} : { rate }) };
      const moves = [{ topic: TOPIC, partition: 0, replicas: [1, 2, 4] }];
      await cluster.broker(2).ask(movePartitions, { moves, ...settings });
      await meanwhile(world);
      await arrived(world);
      expect(await replicasOf(world)).toEqual([1, 2, 4]);
      return simulation.now - startedMs;
    });
  }

  async function write({ cluster }: World, bytes: number): Promise<void> {
    const records = batchOf('x'.repeat(bytes));
    const request = { topic: TOPIC, partition: 0, acks: -1 as const, records, timeoutMs: 5000 };
    await cluster.broker(1).produce(request);
  }

  test('takes as long as its throttle rate implies', async () => {
    expect(await copyMs(undefined)).toBeLessThan(3000);
    expect(await copyMs(0)).toBeLessThan(3000);
    const ms = await copyMs(RATE);
    expect(ms).toBeGreaterThan((1000 * BYTES * 0.9) / RATE);
    expect(ms).toBeLessThan((1000 * BYTES * 1.3) / RATE);
  });

  test("uses the default throttle rate of the partition leader's broker if the request specifies no rate", async () => {
    const ms = await copyMs(undefined, undefined, async ({ cluster }) => {
      for (const id of [1, 2, 3]) await cluster.broker(id).limitCopies(RATE);
    });
    expect(ms).toBeGreaterThan((1000 * BYTES * 0.9) / RATE);
  });

  test('is not slowed down much by producers that write faster than the throttle rate', async () => {
    const ms = await copyMs(RATE, async (world) => {
      for (let i = 0; i < 100; i += 1) {
        await write(world, 50_000);
        await pause(world.simulation, 100);
      }
    });
    expect(ms).toBeLessThan((1000 * BYTES * 1.5) / RATE);
  });

  test('stays throttled after a leader change, and speeds up when its rate limit is raised', async () => {
    const ms = await copyMs(RATE, async ({ cluster, simulation }) => {
      await pause(simulation, 2000);
      await cluster.broker(1).transferLeadership({ topic: TOPIC, partition: 0 }, nodeId(2));
      await pause(simulation, 2000);
      const admin = cluster.broker(3);
      expect(await admin.ask(listMoves, {})).toMatchObject([{ rate: RATE }]);
      const moves = [{ topic: TOPIC, partition: 0, replicas: [1, 2, 4] }];
      await admin.ask(movePartitions, { moves, reason: 'test', rate: 10 * RATE });
    });
    expect(ms).toBeGreaterThan(4000);
    expect(ms).toBeLessThan(7000);
  });
});

/**
 * Removes a broker from the cluster. Like `flotilla broker remove`, it retries on errors, because
 * the broker that is being removed might be the controller.
 */
async function remove({ cluster, simulation }: World, id: number): Promise<void> {
  const admin = cluster.broker(5);
  for (let refused = 0; ; refused += 1) {
    try {
      return await admin.ask(setBrokerState, { nodeId: nodeId(id), state: 'removed' });
    } catch (error) {
      if (!(error instanceof BrokerError) || refused === 20) throw error;
      await pause(simulation, 100);
    }
  }
}

describe('replacing and draining brokers', () => {
  test('three new brokers take over all partitions, and the original three brokers are then removed from the cluster', async () => {
    await inWorld({ brokers: 3, virtualMsMax: 400_000 }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, partitionCount: 4, replicationFactor: 3 });
      const writer = writeOn(world);
      for (const id of [4, 5, 6]) await cluster.join(id);
      await pause(simulation, 3000);
      for (const id of [4, 5, 6]) expect(cluster.node(id).readiness()).toEqual([]);
      const admin = cluster.broker(5);
      const moves = [0, 1, 2, 3].map((partition) => {
        return { topic: TOPIC, partition, replicas: [4, 5, 6] };
      });
      await admin.ask(movePartitions, { moves, reason: 'test' });
      await arrived(world);
      // Brokers 1 to 3 are the voters of the metadata partition. After their removal, they keep
      // voting until the new brokers have replaced them. Otherwise the metadata quorum would lose
      // its majority.
      for (const id of [1, 2, 3]) await remove(world, id);
      await pause(simulation, 10_000);
      for (const id of [1, 2, 3]) {
        expect(cluster.node(id).readiness().join()).toContain(`Broker ${id} was removed`);
        await cluster.stopBroker(id);
      }
      const acknowledged = await writer.stop();
      expect(acknowledged.length).toBeGreaterThan(200);
      const read = await readAll(cluster.broker(6), TOPIC);
      expect(new Set(read).size).toBe(read.length);
      expect(read.filter((value) => acknowledged.includes(value))).toEqual(acknowledged);
      const { brokers, controller } = await cluster.broker(4).describeCluster();
      expect(brokers.map((broker) => broker.nodeId)).toEqual([4, 5, 6]);
      expect([4, 5, 6]).toContain(controller);
      expect((await cluster.broker(4).clusterHealth()).reasons).toEqual([]);
      // Restart all three new brokers at once. They must find each other again, even though a
      // starting broker has not loaded the broker list from the metadata log yet.
      for (const id of [4, 5, 6]) cluster.kill(id, 'power');
      await Promise.all([4, 5, 6].map((id) => cluster.startBroker(id)));
      await pause(simulation, 10_000);
      expect((await cluster.broker(4).clusterHealth()).reasons).toEqual([]);
      expect(await readAll(cluster.broker(6), TOPIC)).toEqual(read);
    });
  });

  test('a broker leads no partitions while it is draining, and becomes a leader again once it is reactivated', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, partitionCount: 6, replicationFactor: 3 });
      const admin = cluster.broker(1);
      const leaders = async (): Promise<readonly (number | undefined)[]> => {
        await pause(simulation, 20_000);
        const [topic] = await cluster.broker(1).describeTopics([TOPIC]);
        return topic!.partitions.map(({ leader }) => leader);
      };
      await admin.ask(setBrokerState, { nodeId: nodeId(2), state: 'draining' });
      expect(await leaders()).not.toContain(2);
      await admin.ask(setBrokerState, { nodeId: nodeId(2), state: 'active' });
      expect((await leaders()).filter((leader) => leader === 2)).toHaveLength(2);
    });
  });
});

const OTHER_TARGET_MS = 6 * 60_000;

describe("a reassignment's target broker that dies before it has copied the partition", () => {
  /**
   * Moves the replica from broker 1 to broker 4, which dies immediately. Returns where the replica
   * ends up.
   */
  const outcome = (reason: string, alsoKilled?: 'controller') =>
    inWorld({ brokers: 5, virtualMsMax: 900_000 }, async (world) => {
      const { cluster, simulation } = world;
      // Disable retention, which would otherwise delete the test records because of their old
      // timestamps.
      const configs = { 'retention.ms': '-1' };
      await cluster.broker(2).createTopic({ name: TOPIC, placed: [[1, 2, 3]], configs });
      const writer = writeOn(world);
      await pause(simulation, 1000);
      const acknowledged = await writer.stop();
      const admin = cluster.broker(2);
      await admin.ask(setBrokerState, { nodeId: nodeId(1), state: 'draining' });
      await admin.ask(movePartitions, {
        moves: [{ topic: TOPIC, partition: 0, replicas: [4, 2, 3] }],
        reason,
      });
      cluster.kill(4);
      await pause(simulation, 60_000);
      const early = (await admin.ask(listMoves, {})).map(({ target }) => target.join(' '));
      if (alsoKilled !== undefined) {
        await pause(simulation, 3 * 60_000);
        const { controller } = await cluster.broker(2).describeCluster();
        cluster.kill(controller!);
        await pause(simulation, 1000);
        await cluster.startBroker(controller!);
      }
      await pause(simulation, OTHER_TARGET_MS);
      const moves = await cluster.broker(2).ask(listMoves, {});
      expect(await readAll(cluster.broker(2), TOPIC)).toEqual(acknowledged);
      return { early, moves, replicas: await replicasOf({ cluster, simulation }) };
    });

  test('is replaced by another broker, unless it is down only briefly', async () => {
    const { early, moves, replicas } = await outcome('broker 1 leaves');
    expect([early, moves, replicas]).toEqual([['4 2 3'], [], [5, 2, 3]]);
  });

  test('is replaced by another broker even if the controller restarts in the meantime', async () => {
    const { early, moves, replicas } = await outcome('broker 1 leaves', 'controller');
    expect([early, moves, replicas]).toEqual([['4 2 3'], [], [5, 2, 3]]);
  });

  test('remains the target if an operator chose it explicitly', async () => {
    const { moves } = await outcome('reassigned by hand');
    expect(moves.map(({ target }) => target)).toEqual([[4, 2, 3]]);
  });
});

test('a partition reassignment is listed by all brokers as soon as one broker has accepted it', async () => {
  await inWorld({ brokers: 5 }, async ({ cluster }) => {
    await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
    cluster.kill(4);
    for (const [asked, target] of [
      [1, [4, 2, 3]],
      [2, [1, 4, 3]],
      [5, [1, 2, 4]],
    ] as const) {
      const move = { topic: TOPIC, partition: 0, replicas: target };
      await cluster.broker(asked).ask(movePartitions, { moves: [move], reason: 'seen' });
      const lists = [1, 2, 3, 5].map((id) => cluster.broker(id).ask(listMoves, {}));
      const seen = (await Promise.all(lists)).map((moves) => moves.map((one) => one.target));
      expect(seen).toEqual([[target], [target], [target], [target]]);
    }
  });
});

describe('a broker that joins', () => {
  const joined = (settings: Readonly<Record<string, unknown>>) =>
    inWorld({ brokers: 3, settings, virtualMsMax: 400_000 }, async ({ cluster, simulation }) => {
      await cluster.broker(1).createTopic({ name: TOPIC, partitionCount: 8, replicationFactor: 3 });
      await cluster.join(4);
      const admin = cluster.broker(1);
      const count = async (): Promise<number | undefined> => {
        await pause(simulation, 60_000);
        const { brokers } = await admin.ask(listBrokers, {});
        return brokers.find((broker) => broker.nodeId === 4)?.replicas;
      };
      const first = await count();
      const back = [0, 1, 2, 3, 4, 5, 6, 7].map((partition) => {
        return { topic: TOPIC, partition, replicas: [1, 2, 3] };
      });
      await admin.ask(movePartitions, { moves: back, reason: 'reassigned by hand' });
      return [first, await count()];
    });

  test('automatically gets its share of the replicas if auto.balance is on, and does not get them back after an operator moves them away', async () => {
    expect(await joined({ 'auto.balance': true })).toEqual([6, 0]);
  });

  test('gets no replicas automatically if auto.balance is off', async () => {
    expect(await joined({})).toEqual([0, 0]);
  });
});

/** Checks that broker 3 has all records again, by reading from it while broker 1 is down. */
async function healed(world: World, writer: ReturnType<typeof writeOn>): Promise<void> {
  const { cluster, simulation } = world;
  await pause(simulation, 10_000);
  await arrived(world);
  expect(cluster.node(3).readiness()).toEqual([]);
  expect((await cluster.broker(1).clusterHealth()).reasons).toEqual([]);
  await cluster.stopBroker(1);
  const acknowledged = await writer.stop();
  await cluster.broker(2).transferLeadership({ topic: TOPIC, partition: 0 }, nodeId(3));
  const read = await readAll(cluster.broker(3), TOPIC);
  expect(read.filter((value) => acknowledged.includes(value))).toEqual(acknowledged);
}

test('after a power failure, a metadata voter is elected with the vote of a broker that joined after it', async () => {
  await inWorld({ brokers: 1 }, async ({ cluster, simulation }) => {
    for (const id of [2, 3]) await cluster.join(id);
    await pause(simulation, 5000);
    // Broker 2 misses a change, so only broker 1 can win the next election. Broker 1 knows broker 2
    // only from its metadata log, which it does not apply before that election.
    await cluster.stopBroker(2);
    await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1]] });
    for (const id of [1, 3]) cluster.kill(id, 'power');
    await Promise.all([1, 2].map((id) => cluster.startBroker(id)));
    await pause(simulation, 10_000);
    const created = await cluster.broker(2).createTopic({ name: 'later', placed: [[2]] });
    expect(created.name).toBe('later');
  });
});
