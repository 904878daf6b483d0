// Goal: a broker deletes and compacts records only under a topic config that the controller has confirmed as current.
// Method: whole simulated brokers. One follower of the partition cannot reach the controller while the config changes.
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import {
  inWorld,
  keyedBatchOf,
  leaderOf,
  pause,
  readAll,
  type World,
} from '../../support/sim-broker.ts';
import { ConnectivityTracker } from '../../../src/cluster/leaders/connectivity-tracker.ts';

const TOPIC = 'events';
const PARTITION = { topic: TOPIC, partition: 0 };
const SETTINGS = { 'log.retention.check.interval.ms': 1000, 'log.cleaner.backoff.ms': 500 };
const RECORDS = 50;
/**
 * How long to wait for the broker to move the produced records from its journal into segment files.
 */
const SETTLED_MS = 15_000;

type Configs = Readonly<Record<string, string>>;

// The controller stays where it is, as it does if no voter reaches more brokers.
beforeEach(
  () => void vi.spyOn(ConnectivityTracker.prototype, 'betterConnected').mockReturnValue([]),
);
afterEach(() => void vi.restoreAllMocks());

/** Creates the topic, and cuts the link between the controller and one follower. */
async function isolateFollower({ cluster, simulation }: World, configs: Configs) {
  const { leader: controller } = await cluster
    .broker(1)
    .describePartition({ topic: METADATA_TOPIC, partition: 0 });
  const [leader, stale] = cluster.ids.filter((id) => id !== controller) as [number, number];
  await cluster.broker(leader).createTopic({
    name: TOPIC,
    placed: [[leader, stale, controller!]],
    configs: { 'segment.bytes': '2048', ...configs },
  });
  await pause(simulation, 500);
  simulation.network.partition(hostOf(controller!), hostOf(stale));
  return { leader, stale, controller: controller! };
}

async function write({ cluster }: World, broker: number, keyOf: (n: number) => string) {
  for (let n = 0; n < RECORDS; n += 1) {
    const records = keyedBatchOf([keyOf(n), `${n} ${'x'.repeat(200)}`]);
    await cluster.broker(broker).produce({ ...PARTITION, acks: -1, timeoutMs: 5000, records });
  }
}

async function readFromNewLeader({ cluster, simulation }: World, id: number): Promise<string[]> {
  simulation.network.heal();
  await pause(simulation, 5000);
  const broker = cluster.broker(id);
  await broker.transferLeadership(PARTITION, nodeId(id));
  expect(await leaderOf(broker, TOPIC)).toBe(id);
  const { offset } = await broker.listOffsets({ ...PARTITION, at: { kind: 'earliest' } });
  return readAll(broker, TOPIC, 0, offset);
}

describe('a broker that cannot reach the controller', () => {
  const options = { brokers: 3, settings: SETTINGS };
  const sameKey = (): string => 'key';

  test.each<[string, Configs, Configs, (n: number) => string]>([
    [
      'compaction is turned off',
      { 'cleanup.policy': 'compact' },
      { 'cleanup.policy': 'delete', 'retention.ms': '-1' },
      sameKey,
    ],
    [
      'min.compaction.lag.ms is raised',
      { 'cleanup.policy': 'compact' },
      { 'min.compaction.lag.ms': String(Number.MAX_SAFE_INTEGER) },
      sameKey,
    ],
    [
      'retention is turned off',
      { 'retention.ms': '1000' },
      { 'cleanup.policy': 'compact' },
      String,
    ],
    [
      'retention.bytes is raised',
      { 'retention.ms': '-1', 'retention.bytes': '2048' },
      { 'retention.bytes': '1000000' },
      String,
    ],
  ])(
    'keeps the records that only its outdated topic config would delete (config change: %s)',
    async (_, before, change, keyOf) => {
      await inWorld(options, async (world) => {
        const { leader, stale } = await isolateFollower(world, before);
        await world.cluster.broker(leader).alterTopicConfig(TOPIC, change);
        await write(world, leader, keyOf);
        await pause(world.simulation, SETTLED_MS);
        expect(await readFromNewLeader(world, stale)).toHaveLength(RECORDS);
      });
    },
  );

  test('does not compact, explains why in the health report, and compacts once it can reach the controller again', async () => {
    await inWorld(options, async (world) => {
      const { leader, stale } = await isolateFollower(world, { 'cleanup.policy': 'compact' });
      await write(world, leader, sameKey);
      await pause(world.simulation, SETTLED_MS);
      const { reasons } = await world.cluster.broker(leader).clusterHealth();
      expect(reasons.join('\n')).toContain(
        `Broker ${stale} cannot compact ${TOPIC}/0: it cannot confirm the topic's config with the controller`,
      );
      world.simulation.network.heal();
      await pause(world.simulation, 10_000);
      expect((await readFromNewLeader(world, stale)).length).toBeLessThan(RECORDS / 2);
    });
  });
});

test('a retention check that stalls while the retention limit is raised does not delete new records under the old limit', async () => {
  await inWorld({ brokers: 3, settings: SETTINGS }, async (world) => {
    const { cluster, simulation } = world;
    const configs = { 'retention.ms': '-1', 'retention.bytes': '2048' };
    const { leader, stale, controller } = await isolateFollower(world, configs);
    simulation.network.heal();
    // Stall the retention check right after it has confirmed the old config with the controller. It
    // resumes only after the config has changed and new records have been written.
    const { own } = cluster.broker(stale);
    const confirm = own.metadataCaughtUp.bind(own);
    let resume!: () => void;
    const resumed = new Promise<void>((resolve) => (resume = resolve));
    vi.spyOn(own, 'metadataCaughtUp').mockImplementation(async () => {
      await confirm();
      await resumed;
    });
    await pause(simulation, 3000);
    simulation.network.partition(hostOf(controller), hostOf(stale));
    await cluster.broker(leader).alterTopicConfig(TOPIC, { 'retention.bytes': '1000000' });
    await write(world, leader, String);
    await pause(simulation, SETTLED_MS);
    resume();
    await pause(simulation, 1000);
    expect(await readFromNewLeader(world, stale)).toHaveLength(RECORDS);
  });
});

test('a broker that missed a reduction of retention.ms deletes the expired records once its metadata catches up', async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { cluster, simulation } = world;
    const { leader, stale } = await isolateFollower(world, { 'retention.ms': '-1' });
    await write(world, leader, String);
    await cluster.broker(leader).alterTopicConfig(TOPIC, { 'retention.ms': '1000' });
    await pause(simulation, 5000);
    expect((await readFromNewLeader(world, stale)).length).toBeLessThan(RECORDS / 2);
  });
});
