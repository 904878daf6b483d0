// Goal: the defaults of one broker, or of the cluster that a backup is restored into, delete no
// archived records. Method: simulated brokers with different settings.
import { beforeEach, expect, test, vi } from 'vitest';
import { decodeCatalog, encodeCatalog } from '../../../src/features/archive/format/catalog.ts';
import { encodeHead } from '../../../src/features/archive/format/partition-manifest.ts';
import { nodeId } from '../../../src/model/ids.ts';
import {
  COMPACTED,
  SMALL_SEGMENTS,
  tableOf,
  TIERED,
  withArchive,
  type ArchiveWorld,
} from '../../support/archive-world.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import { ClusterDefaults } from '../../../src/cluster/cluster-defaults.ts';

// A broker of an older version applies its own defaults to its logs, without a vote.
beforeEach(() => {
  const agreed = vi.spyOn(ClusterDefaults.prototype, 'agreed');
  agreed.mockImplementation(function (this: ClusterDefaults, limitOf) {
    return limitOf(this['own']);
  });
  return () => agreed.mockRestore();
});

const WEEK = { 'log.retention.ms': 604_800_000 };
const SECOND = { 'log.retention.ms': 1000 };
const COMPACTING = { 'log.cleanup.policy': 'compact', 'log.cleaner.max.compaction.lag.ms': 1000 };

async function lead(world: ArchiveWorld, id: number): Promise<void> {
  await world.use((one) => one.transferLeadership({ topic: 'orders', partition: 0 }, nodeId(id)));
  await world.sleep(3000);
}

/** Archives 60 records while broker 3 is down, and then starts it. */
async function archiveWithoutThird(world: ArchiveWorld, configs: Record<string, string>) {
  await world.create('orders', configs);
  await lead(world, 1);
  await world.cluster.stopBroker(3);
  for (let n = 0; n < 60; n += 1) await world.write('orders', 'key', `${n}`.padEnd(100, '.'));
  await world.caughtUp('orders');
  await world.cluster.startBroker(3);
  await world.sleep(15_000);
}

test.each([
  ['a tiered topic', 'retention', TIERED, SECOND],
  ['a plain topic', 'retention', SMALL_SEGMENTS, SECOND],
  ['a plain topic', 'compaction', SMALL_SEGMENTS, COMPACTING],
])('the archive of %s ignores the %s that only its leader has', (_, __, configs, settings) =>
  withArchive({ brokers: 3, settingsOf: (id) => (id === 3 ? settings : {}) }, async (world) => {
    await archiveWithoutThird(world, configs);
    await lead(world, 3);
    await world.sleep(15_000);
    expect(await world.archived('orders')).toHaveLength(60);
  }),
);

test('a backup keeps what the other replicas have after the misconfigured broker is corrected', () => {
  let settings: Record<string, unknown> = SECOND;
  const settingsOf = (id: number) => (id === 3 ? settings : {});
  return withArchive({ brokers: 3, settingsOf }, async (world) => {
    await archiveWithoutThird(world, SMALL_SEGMENTS);
    await world.cluster.stopBroker(3);
    settings = {};
    await world.cluster.startBroker(3);
    await world.sleep(3000);
    await lead(world, 3);
    expect(await world.offset('orders', 'earliest')).toBeGreaterThan(0);
    expect(await world.archived('orders')).toHaveLength(60);
  });
});

test('a leader with a shorter retention does not start the archive of a tiered topic late', () => {
  const settingsOf = (id: number) => (id === 3 ? { 'log.retention.bytes': 2000 } : {});
  return withArchive({ brokers: 3, settingsOf }, async (world) => {
    await world.create('orders', TIERED);
    await lead(world, 3);
    world.bucket.faultOf = () => 'fail';
    await world.fill('orders', 60);
    await world.sleep(15_000);
    world.bucket.faultOf = () => undefined;
    await world.sleep(3000);
    await lead(world, 1);
    expect(await world.archived('orders')).toHaveLength(60);
  });
});

test('the archive follows a default that all brokers share, also while one is down', () =>
  withArchive({ brokers: 3, settings: { 'log.retention.bytes': 3000 } }, async (world) => {
    await world.create('orders', TIERED);
    await lead(world, 1);
    await world.cluster.stopBroker(3);
    await world.sleep(31_000);
    await world.fill('orders', 60);
    await world.caughtUp('orders');
    expect((await world.head('orders')).start).toBeGreaterThan(20);
  }));

test.each([0, 1])('a backup that starts after the log and has %i objects is completed', (count) =>
  withArchive({}, async (world) => {
    await world.create('orders', SMALL_SEGMENTS);
    await world.fill('orders', 40);
    await world.caughtUp('orders');
    const head = await world.head('orders');
    const entries = head.entries.slice(head.entries.length - count);
    const bytes = encodeHead({ ...head, entries, start: entries[0]?.from ?? head.end });
    world.bucket.objects.set(`${await world.prefix('orders')}head`, { bytes, etag: 'x' });
    await world.sleep(15_000);
    expect(await world.archived('orders')).toEqual(await world.read('orders'));
  }),
);

async function backUp(settings = {}): Promise<MemoryBucket> {
  const bucket = new MemoryBucket();
  await withArchive({ bucket, settings }, async (world) => {
    await world.create('orders', SMALL_SEGMENTS);
    await world.fill('orders', 30);
    await world.caughtUp('orders');
  });
  return bucket;
}

test('a restored topic keeps the retention and cleanup policy that it had by default', async () => {
  const settings = { ...WEEK, 'log.cleanup.policy': 'compact,delete' };
  await withArchive({ bucket: await backUp(), seed: 2, settings }, async (world) => {
    await world.restore();
    await world.sleep(3000);
    expect(await world.read('orders')).toHaveLength(30);
    const configs = await world.broker.describeTopicConfig('orders');
    expect(
      configs.filter(({ source }) => source === 'topic').map((one) => `${one.name}=${one.value}`),
    ).toEqual(['cleanup.policy=delete', 'retention.ms=-1', 'segment.bytes=1024']);
    expect(world.warnings.join()).toContain('retention.ms=-1 on 1 topic');
  });
});

test('a restore does not shorten the retention of a cluster that keeps everything', async () => {
  const bucket = await backUp({ 'log.retention.bytes': 1_000_000 });
  await withArchive({ bucket, seed: 2 }, async (world) => {
    await world.restore();
    const configs = await world.broker.describeTopicConfig('orders');
    expect(configs.find(({ name }) => name === 'retention.bytes')?.value).toBe('-1');
  });
});

test('a restore warns of its own retention if the catalog has no defaults', async () => {
  const bucket = await backUp();
  for (const key of bucket.keys().filter((one) => one.includes('/catalog/'))) {
    const catalog = decodeCatalog(bucket.objects.get(key)!.bytes);
    await bucket.store().put(key, [encodeCatalog({ ...catalog, defaults: undefined })]);
  }
  await withArchive({ bucket, seed: 2, settings: WEEK }, async (world) => {
    await world.restore();
    expect(world.warnings).toEqual([expect.stringContaining('--config retention.ms=-1')]);
  });
});

test('a topic that is compacted by its own config is archived while half of the brokers are down', () =>
  withArchive({}, async (world) => {
    await world.create('table', COMPACTED);
    await world.cluster.admit(2, world.cluster.broker(1));
    world.bucket.faultOf = () => 'fail';
    for (let n = 0; n < 40; n += 1) await world.write('table', `${n % 4}`, `${n}`.padEnd(100));
    await world.until('it is compacted', async () => (await world.read('table')).length < 40);
    world.bucket.faultOf = () => undefined;
    await world.sleep(10_000);
    expect(tableOf(await world.archived('table'))).toEqual(tableOf(await world.read('table')));
  }));

test('a backup of brokers that have no cleanup policy in common can be restored', async () => {
  const bucket = new MemoryBucket();
  const settingsOf = (id: number) => (id === 3 ? COMPACTING : {});
  await withArchive({ bucket, brokers: 3, settingsOf }, async (world) => {
    await archiveWithoutThird(world, SMALL_SEGMENTS);
    await world.sleep(20_000);
  });
  await withArchive({ bucket, seed: 2, settings: WEEK }, async (world) => {
    await world.restore();
    await world.sleep(3000);
    expect(await world.read('orders')).toHaveLength(60);
  });
});
