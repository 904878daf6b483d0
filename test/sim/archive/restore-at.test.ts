// Goal: `restore --at` undoes whatever deleted archived records, and `--dry-run` predicts a restore
// without changing anything. Method: a simulated broker with a bucket in memory.
import { expect, test } from 'vitest';
import { resetArchive } from '../../../src/broker/admin-operation-registry.ts';
import { previewRestore } from '../../../src/cli/restore/restore-preview.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import {
  DELETE_DELAY_MS,
  TIERED,
  withArchive,
  type ArchiveWorld,
} from '../../support/archive-world.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import {
  assertWholeTransfers,
  createTransferTopics,
  runTeller,
  TELLERS,
} from '../../support/transfers.ts';

const ORDERS = { topic: 'orders', partition: 0 };
const MISTAKES: Record<string, (world: ArchiveWorld) => Promise<unknown>> = {
  trim: ({ broker }) => broker.deleteRecords({ ...ORDERS, beforeOffset: 55 }),
  'retention change': ({ broker }) => broker.alterTopicConfig('orders', { 'retention.ms': '1' }),
  reset: ({ broker }) => broker.ask(resetArchive, ORDERS),
  'deletion and recreation': async (world) => {
    await world.broker.deleteTopic('orders');
    await world.create('orders');
  },
};

test.each(Object.keys(MISTAKES))('--at undoes a %s, and leaves out later records', (mistake) =>
  withArchive({}, async (world) => {
    await world.create('orders', TIERED);
    await world.fill('orders', 50);
    await world.caughtUp('orders');
    const [before, atMs] = [await world.read('orders'), Math.floor(world.nowMs)];
    await world.sleep(10);
    await world.fill('orders', 10);
    await world.caughtUp('orders');
    await world.until('only the archive has the start', () => world.localStart('orders') > 20);
    await MISTAKES[mistake]!(world);
    await world.sleep(10_000);
    expect((await world.archived('orders')).length).toBeLessThan(50);

    const request = { topic: 'orders', as: 'orders-before', atMs };
    const { catalogMs } = await world.restore(request);
    expect(catalogMs).toSatisfy((ms: number) => ms <= atMs && ms > atMs - 1000);
    expect(await world.read('orders-before')).toEqual(before);
    expect(await world.write('orders-before', null, 'next')).toBe(50);
    await expect(world.restore({ ...request, atMs: atMs + 1 })).rejects.toThrow(/already exists/);
  }),
);

test('--at keeps the records between the last catalog and that time', () =>
  withArchive({ settings: { 'remote.upload.interval.ms': 4000 } }, async (world) => {
    await world.create('orders', { 'message.timestamp.type': 'LogAppendTime' });
    const catalogs = () => world.bucket.keys().filter((key) => key.includes('/catalog/')).length;
    const count = catalogs();
    await world.until('a catalog has the topic', () => catalogs() > count + 1);
    await world.fill('orders', 3);
    const atMs = Math.ceil(world.nowMs);
    await world.sleep(5);
    await world.fill('orders', 2);
    await world.caughtUp('orders');
    await world.restore({ topic: 'orders', as: 'copy', atMs });
    expect(await world.read('copy')).toHaveLength(3);
  }));

test('--at restores a whole cluster to a time, with whole transactions', async () => {
  const bucket = new MemoryBucket();
  const { atMs, final } = await withArchive({ bucket }, async (world) => {
    await createTransferTopics(world);
    const startMs = Math.floor(world.nowMs);
    const isOver = () => world.nowMs > startMs + 5000;
    const { simulation } = world;
    await Promise.all(TELLERS.map((one) => runTeller(world, one, simulation.random(one), isOver)));
    const offsets = await assertWholeTransfers(world);
    await world.broker.deleteTopic('clearing');
    await world.broker.deleteRecords({ topic: 'ledger', partition: 0, beforeOffset: 20 });
    await world.create('later');
    await world.sleep(2000);
    return { atMs: startMs + 2500, final: offsets };
  });
  await withArchive({ bucket, seed: 2 }, async (world) => {
    expect(await world.restore({ atMs })).toMatchObject({ topics: 4 });
    const [done] = await assertWholeTransfers(world);
    expect(done).toSatisfy((count: number) => count > 3 && count < final[0]! - 3);
  });
});

test('--at names the restorable range if the time is outside it', () =>
  withArchive({}, async (world) => {
    await world.create('orders');
    await world.fill('orders', 5);
    await world.caughtUp('orders');
    const earlyMs = Math.floor(world.nowMs);
    await world.sleep(DELETE_DELAY_MS + 1000);
    const failureAt = (atMs: number) =>
      world.restore({ topic: 'orders', as: 'copy', atMs }).then(
        () => 'restored',
        (error: Error) => `${error.message} ${JSON.stringify(error)}`,
      );
    expect(await failureAt(world.nowMs + 60_000)).toMatch(/in the future.*between \S+Z and now/);
    const [, first] = /not reach back.*between (\S+Z)/.exec(await failureAt(earlyMs)) ?? [];
    expect(await failureAt(Date.parse(first!))).toBe('restored');
  }));

test('a dry run lists offsets, groups and missing objects, and changes nothing', () =>
  withArchive({}, async (world) => {
    await world.create('orders');
    await world.fill('orders', 30);
    const partitions = [{ ...ORDERS, offset: 7 }];
    await world.use((one) => one.share({ kind: 'set-offsets', groupId: 'workers', partitions }));
    await world.caughtUp('orders');
    const [first] = (await world.head('orders')).entries;
    world.bucket.objects.delete((await world.prefix('orders')) + first!.name);
    const preview = await previewRestore(await world.restoreJob(), { topic: 'orders', as: 'copy' });
    expect(preview).toMatchObject({
      partitions: [
        { topic: 'copy', startOffset: 0, endOffset: 30, damage: [`0 to ${first!.to - 1}`] },
      ],
      groups: [{ groupId: 'workers', offsets: [{ topic: 'copy', offset: 7 }] }],
    });
    const { image } = world;
    expect([image.topic('copy'), image.entries('restoring').size]).toEqual([undefined, 0]);
    await previewRestore(await world.restoreJob(), {});
    expect(world.warnings.join()).toContain('would fail. The topic orders already exists');
  }));

test('--at works although the clock of the controller was a week ahead', () =>
  withArchive({ brokers: 3 }, async (world) => {
    await world.create('orders');
    await world.fill('orders', 5);
    const { controller } = await world.broker.describeCluster();
    const skew = world.simulation.skewOf(hostOf(controller!));
    for (const days of [7, -7]) {
      skew.wallMs += days * 86_400_000;
      await world.sleep(32_000);
    }
    await world.restore({ topic: 'orders', as: 'copy', atMs: Math.floor(world.nowMs) });
    expect(await world.read('copy')).toHaveLength(5);
  }));

test('an interrupted restore with --at resumes although the delete delay has passed', () =>
  withArchive({}, async (world) => {
    await world.create('orders');
    await world.fill('orders', 60);
    await world.caughtUp('orders');
    const request = { topic: 'orders', as: 'copy', atMs: Math.floor(world.nowMs) };
    await MISTAKES['trim']!(world);
    const interrupted = world.restore(request, (call) =>
      world.image.topic('copy') ? Promise.reject(new Error('killed')) : world.use(call),
    );
    await expect(interrupted).rejects.toThrow('killed');
    await world.sleep(2 * DELETE_DELAY_MS);
    await world.restore(request);
    expect(await world.read('copy')).toHaveLength(60);
  }));
