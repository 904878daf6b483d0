// Goal: damage and deletions cost a restore no more than they must. Method: simulated brokers
// restore from a bucket in memory, some of whose objects are missing or corrupt.
import { expect, test } from 'vitest';
import type { ObjectRef } from '../../../src/features/archive/format/partition-manifest.ts';
import { listAcls, scheduleRecords } from '../../../src/broker/admin-operation-registry.ts';
import { RESTORE_IDLE_MS } from '../../../src/broker/restore-activity.ts';
import { SCHEDULE_TOPIC } from '../../../src/model/topic-partition.ts';
import { withArchive } from '../../support/archive-world.ts';
import { userWith } from '../../support/guarded-users.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import { bytesOf, evenlySpread, message, pendingIds, TOPIC } from '../../support/schedule-world.ts';

const SKIP = { skipsDamaged: true };

async function backUp() {
  const bucket = new MemoryBucket();
  return withArchive({ bucket }, async (world) => {
    for (const topic of ['orders', 'intact']) await world.create(topic);
    await world.fill('orders', 80);
    await world.fill('intact', 3);
    await userWith(world, 'alice', ['read topic orders']);
    const time = { delayMs: 3_600_000 };
    const request = { topic: 'intact', requestId: '', time, messages: [message('later')] };
    await world.use((one) => one.ask(scheduleRecords, request));
    await world.caughtUp('orders', 'intact');
    const { entries } = await world.head('orders');
    const stored = await world.stored('orders');
    const blocks = await stored.readIndex(entries[0] as ObjectRef);
    const schedulePrefix = (await world.prefix(SCHEDULE_TOPIC)).replace(/0\/$/, '');
    return { bucket, entries, blocks, prefix: await world.prefix('orders'), schedulePrefix };
  });
}

test.each(['first object', 'last object', 'page', 'block', 'head'])(
  'a damaged %s holds up only its topic, and --skip-damaged loses only its offsets',
  async (what) => {
    const { bucket, entries, blocks, prefix } = await backUp();
    const damaged = {
      'first object': entries[0]!,
      'last object': entries.at(-1)!,
      page: entries.find(({ kind }) => kind === 'page')!,
      block: { ...blocks[1]!, name: entries[0]!.name },
      head: { from: 0, to: 80, name: 'head' },
    }[what]!;
    const { from, to, name } = damaged;
    if ('position' in damaged) bucket.objects.get(prefix + name)!.bytes[damaged.position]! ^= 1;
    else bucket.objects.delete(prefix + name);
    await withArchive({ bucket, seed: 2 }, async (world) => {
      await expect(world.restore()).rejects.toThrow(/1 topic cannot be completed: orders\./);
      expect(await world.write('intact', null, 'next')).toBe(3);
      expect(await world.broker.ask(listAcls, {})).not.toEqual([]);
      await expect(world.write('orders', null, 'early')).rejects.toThrow(/restore is complete/);

      expect(await world.restore(SKIP)).toMatchObject({ topics: 1, skippedRanges: 1 });
      const offsets = what === 'head' ? 'all offsets' : `offsets ${from} to ${to - 1}`;
      expect(world.warnings.at(-1)).toContain(`Skipping ${offsets} of orders/0`);
      await world.write('orders', null, 'next');
      expect((await world.read('orders')).map(([offset]) => offset)).toEqual(
        [...Array(81).keys()].filter((offset) => offset < from || offset >= to),
      );
    });
  },
);

test('health passes during a restore, however long it takes', async () => {
  const { bucket } = await backUp();
  await withArchive({ bucket, seed: 2, brokers: 3 }, async (world) => {
    await world.sleep(RESTORE_IDLE_MS);
    const reasons: string[] = [];
    const startedMs = world.nowMs;
    await world.restore({ topic: 'orders' }, async (call) => {
      await world.sleep(RESTORE_IDLE_MS / 10);
      reasons.push(...(await world.cluster.broker(3).clusterHealth()).reasons);
      return world.use(call);
    });
    expect(world.nowMs - startedMs).toBeGreaterThan(RESTORE_IDLE_MS);
    expect(reasons.join()).not.toContain('restore');
  });
});

test('--skip-damaged gets past a damaged catalog and damaged scheduled records', async () => {
  const { bucket, schedulePrefix } = await backUp();
  for (const key of bucket.keys(schedulePrefix)) {
    if (!key.endsWith('/head')) bucket.objects.delete(key);
  }
  const catalog = bucket.keys().findLast((key) => key.includes('/catalog/'))!;
  await withArchive({ bucket, seed: 2 }, async (world) => {
    await expect(world.restore()).rejects.toThrow(/2 topics cannot be completed.*scheduled/);
    bucket.objects.get(catalog)!.bytes[50]! ^= 1;
    await expect(world.restore()).rejects.toThrow(/catalog .* is not usable/);
    expect(await world.restore(SKIP)).toMatchObject({ topics: 2, scheduledRecords: 0 });
    expect(await world.read('orders')).toHaveLength(80);
  });
});

test("one topic's limits on scheduled records do not apply to its restore", async () => {
  const bucket = new MemoryBucket();
  await withArchive({ bucket }, async (world) => {
    await world.create('orders');
    await world.fill('orders', 1);
    const request = { topic: 'orders', requestId: '', time: { delayMs: 3_600_000 } };
    await world.use((one) => one.ask(scheduleRecords, { ...request, messages: evenlySpread(66) }));
    await world.sleep(5000);
    await world.caughtUp('orders');
  });
  // With the reserve for other topics, a cluster with these settings holds 66 records.
  const settings = { 'scheduled.records.max': 60, 'scheduled.topic.bytes.max': 600 };
  await withArchive({ bucket, seed: 2, settings }, async (world) => {
    expect(await world.restore()).toMatchObject({ scheduledRecords: 66 });
  });
});

test("a restore keeps the order of one key's scheduled records", async () => {
  const bucket = new MemoryBucket();
  const ids = Array.from({ length: 60 }, (_, at) => `id${at}`);
  await withArchive({ bucket }, async (world) => {
    await world.create(TOPIC);
    await world.fill(TOPIC, 1);
    const time = { atMs: Math.ceil(world.nowMs) + 3_600_000 };
    for (const part of [ids, ['id0']]) {
      const messages = part.map((id) => message(id, { key: bytesOf('k') }));
      await world.use((one) =>
        one.ask(scheduleRecords, { topic: TOPIC, requestId: '', time, messages }),
      );
    }
    // The last of these requests is a retry, which rewrites id1 in its place.
    for (const [requestId, key, others] of [
      ['once', 'other', []],
      ['', 'k', ['last']],
      ['once', 'other', []],
    ] as const) {
      const messages = ['id1', ...others].map((id) => message(id, { key: bytesOf(key) }));
      await world.use((one) =>
        one.ask(scheduleRecords, { topic: TOPIC, requestId, time, messages }),
      );
    }
    await world.sleep(5000);
    await world.caughtUp(TOPIC);
  });
  await withArchive({ bucket, seed: 2, brokers: 3 }, async (world) => {
    await world.restore();
    expect(await pendingIds(world.broker)).toEqual([...ids.slice(2), 'id0', 'id1', 'last']);
  });
});

test("a restore keeps a group's key limit", async () => {
  const bucket = new MemoryBucket();
  const [groupId, keyLimit] = ['page', 'f'.repeat(32)];
  await withArchive({ bucket }, async (world) => {
    await world.create(TOPIC);
    await world.fill(TOPIC, 1);
    const offsets = [{ topic: TOPIC, partition: 0, offset: 1, metadata: '' }];
    const keyLimits = new Map([[TOPIC, keyLimit]]);
    const commit = { groupId, generationId: -1, memberId: '', offsets, keyLimits };
    await world.use((one) => one.group({ kind: 'commit-offsets', ...commit }));
    await world.sleep(5000);
    await world.caughtUp(TOPIC);
  });
  await withArchive({ bucket, seed: 2, brokers: 3 }, async (world) => {
    await world.restore();
    const { offsets } = await world.broker.group({ kind: 'fetch-offsets', groupId });
    expect(offsets).toMatchObject([{ offset: 1, keyLimit }]);
  });
});

test('a deleted topic is kept beyond its grace period until its restore has finished', () =>
  withArchive({}, async (world) => {
    await world.create('orders');
    await world.fill('orders', 80);
    await world.caughtUp('orders');
    const prefix = await world.prefix('orders');
    await world.broker.deleteTopic('orders');
    await world.sleep(5000);
    let calls = 0;
    const interrupted = world.restore({ topic: 'orders' }, (call) =>
      ++calls > 7 ? Promise.reject(new Error('killed')) : world.use(call),
    );
    await expect(interrupted).rejects.toThrow('killed');
    await world.sleep(45_000);
    await world.restore({ topic: 'orders' });
    expect(await world.read('orders')).toHaveLength(80);
    await world.until('it is purged', () => world.bucket.keys(prefix).length === 0);
  }));

test('a restore of a recreated topic names the ID of the earlier one', () =>
  withArchive({}, async (world) => {
    await world.create('orders');
    await world.fill('orders', 5);
    await world.caughtUp('orders');
    await world.broker.deleteTopic('orders');
    await world.sleep(2000);
    await world.create('orders');
    await world.sleep(2000);
    await world.restore({ topic: 'orders', as: 'new' });
    const [, topic] =
      /earlier topic named orders .* --topic=([\w-]+)/.exec(world.warnings.join()) ?? [];
    await world.restore({ topic, as: 'old' });
    expect(await world.read('old')).toHaveLength(5);
  }));
