// Goal: a recovery waits once for a bucket that makes no progress, says so, and lets the operator
// choose how long.
// Method: the only survivor lacks the archived records of twelve partitions, and the bucket has a fault.
import { expect, test } from 'vitest';
import { recoverCluster } from '../../../src/broker/admin-operation-registry.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { DATA_DIRECTORY, hostOf } from '../../../src/sim/sim-cluster.ts';
import { withArchive, type ArchiveWorld } from '../../support/archive-world.ts';
import { removeDirectory } from '../../support/directory-copy.ts';
import { Operator } from '../../support/operator.ts';
import { recover } from '../../support/recovery.ts';

const OPTIONS = {
  brokers: 3,
  settings: {
    'raft.tick.ms': 100,
    'raft.heartbeat.ms': 300,
    'remote.upload.interval.ms': 5000,
    'remote.delete.delay.ms': 3_600_000,
    'log.retention.check.interval.ms': 60_000,
    'log.cleaner.backoff.ms': 60_000,
  },
  archiveLimits: { sweepIntervalMs: 3_600_000, cleanupIntervalMs: 3_600_000 },
};
const PARTITIONS = Array.from({ length: 12 }, (_, at) => at);
const ALL = PARTITIONS.map(() => 2);
const NONE = PARTITIONS.map(() => 0);
const LOST = [nodeId(1), nodeId(2)];
const MINUTE_MS = 60_000;
const RECORDS_KEY = /\/\d+\/\d[^/]*$/;

function withStaleSurvivor(script: (world: ArchiveWorld) => Promise<void>): Promise<void> {
  return withArchive(OPTIONS, async (world) => {
    await world.use((one) => one.createTopic({ name: 'orders', partitionCount: 12 }));
    await world.sleep(3000);
    world.cluster.kill(3);
    await world.sleep(15_000);
    for (const partition of PARTITIONS) await world.use(() => world.fill('orders', 2, partition));
    await world.sleep(15_000);
    for (const id of LOST) world.cluster.kill(id, 'power');
    await world.cluster.startBroker(3);
    await world.sleep(5000);
    await script(world);
  });
}

const confirm = (world: ArchiveWorld, archiveWaitMs?: number) =>
  world.use((one) => one.ask(recoverCluster, { lost: LOST, archiveWaitMs }));
const isUnfinished = ({ cluster }: ArchiveWorld) =>
  cluster.node(3).broker.context.recovery.isUnfinished;
const health = async ({ broker }: ArchiveWorld) =>
  (await broker.clusterHealth()).reasons.join('\n');
const statusOf = async (world: ArchiveWorld) => (await confirm(world)).archives![0]!;

/** Returns where each partition ends. */
async function finishWithin(world: ArchiveWorld, ms: number): Promise<number[]> {
  for (let left = ms; left > 0 && isUnfinished(world); left -= 1000) await world.sleep(1000);
  expect(isUnfinished(world)).toBe(false);
  return PARTITIONS.map((partition) => endOf(world, partition));
}

function endOf({ cluster }: ArchiveWorld, partition: number): number {
  const replicas = [...cluster.node(3).replicas.allReplicas()];
  return replicas.find(({ options }) => options.name === `orders/${partition}`)!.logEndOffset;
}

test.each(['hang', 'fail'] as const)(
  'all partitions share one wait if requests %s, and the command and health say so',
  (fault) =>
    withStaleSurvivor(async (world) => {
      world.bucket.faultOf = () => fault;
      await confirm(world);
      await world.sleep(30_000);
      const [reasons, plan] = [await health(world), await confirm(world)];
      expect(await finishWithin(world, 90_000)).toEqual(NONE);
      expect(reasons).toMatch(
        /Broker 3 waits for the archive.* in 6\d s.*only there.*--archive-wait/,
      );
      expect(plan.archives).toMatchObject([{ broker: 3, imports: 1, stall: {} }]);
      // The metadata is the thirteenth.
      expect((await statusOf(world)).skipped?.count).toBe(13);
      expect(await health(world)).not.toContain('waits for the archive');
    }),
);

test('a longer wait outlasts a restart and the outage, and ends with the recovery', () =>
  withStaleSurvivor(async (world) => {
    world.bucket.faultOf = () => 'hang';
    await confirm(world);
    await world.sleep(30_000);
    await confirm(world, 60 * MINUTE_MS);
    world.cluster.kill(3, 'power');
    await new Operator(world, []).start(3);
    await world.sleep(4 * MINUTE_MS);
    world.bucket.faultOf = () => undefined;
    expect(await finishWithin(world, 90_000)).toEqual(ALL);
    expect(await statusOf(world)).toEqual({ broker: 3, waitMs: 90_000, imports: 0 });
    const files = await world.simulation.disk(hostOf(3)).list(DATA_DIRECTORY);
    expect(files.map(({ name }) => name)).not.toContain('archive-wait');
  }));

test('a wait of 0 ends a long wait', () =>
  withStaleSurvivor(async (world) => {
    world.bucket.faultOf = () => 'hang';
    await confirm(world, 60 * MINUTE_MS);
    await world.sleep(2 * MINUTE_MS);
    expect(isUnfinished(world)).toBe(true);
    await confirm(world, 0);
    expect(await finishWithin(world, 20_000)).toEqual(NONE);
  }));

test('a slow bucket delivers everything, although that takes several times the wait', () =>
  withStaleSurvivor(async (world) => {
    world.bucket.latencyMs = 8000;
    let reads = 0;
    world.bucket.faultOf = (_, key) =>
      RECORDS_KEY.test(key) && ++reads % 4 === 0 ? 'fail' : undefined;
    await confirm(world, 20_000);
    await world.sleep(MINUTE_MS);
    expect(isUnfinished(world)).toBe(true);
    expect(await finishWithin(world, 5 * MINUTE_MS)).toEqual(ALL);
    expect(reads).toBeGreaterThan(12);
  }));

test('a single request may take longer than the wait', () =>
  withStaleSurvivor(async (world) => {
    world.bucket.latencyMs = 2 * MINUTE_MS;
    await confirm(world);
    await world.sleep(100_000);
    world.bucket.latencyMs = 4;
    expect(await health(world)).toContain('without it if its request fails');
    expect(await finishWithin(world, MINUTE_MS)).toEqual(ALL);
    expect((await statusOf(world)).skipped).toBeUndefined();
  }));

test('records are still imported after the catalogs have used up the wait', () =>
  withStaleSurvivor(async (world) => {
    world.bucket.faultOf = (_, key) => (key.includes('/catalog/') ? 'hang' : undefined);
    await confirm(world);
    expect(await finishWithin(world, 2 * MINUTE_MS)).toEqual(ALL);
  }));

test('retries that only read the same heads again do not prolong the wait', () =>
  withStaleSurvivor(async (world) => {
    world.bucket.faultOf = (method) => (method === 'put' ? 'fail' : undefined);
    await confirm(world);
    expect(await finishWithin(world, 2 * MINUTE_MS)).toEqual(NONE);
  }));

test('a recovery of damaged replicas does not finish while the last one is still importing', () =>
  withArchive(OPTIONS, async (world) => {
    const { cluster, simulation } = world;
    await world.create('orders');
    await world.sleep(3000);
    cluster.kill(3);
    await world.sleep(5000);
    await world.use(() => world.fill('orders', 250));
    await world.caughtUp('orders');
    for (const id of LOST) {
      await cluster.stopBroker(id);
      await removeDirectory({
        disk: simulation.disk(hostOf(id)),
        path: `${DATA_DIRECTORY}/orders-0`,
      });
    }
    for (const id of cluster.ids) await cluster.startBroker(id);
    await world.sleep(20_000);
    // Records arrive within every election timeout, so the replica seems to have a leader.
    world.bucket.latencyMs = 200;
    await recover(cluster.broker(3), simulation);
    expect(endOf(world, 0)).toBe(250);
  }));
