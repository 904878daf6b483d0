// Goal: a restore brings back whole transactions, offsets that skip nothing, and no stream position
// twice. Method: simulated brokers lose their bucket in the middle of a workload, and new brokers
// restore what it had.
import { expect, test } from 'vitest';
import { previewRestore } from '../../../src/cli/restore/restore-preview.ts';
import { decodeCatalog, encodeCatalog } from '../../../src/features/archive/format/catalog.ts';
import { listScheduled, scheduleRecords } from '../../../src/broker/admin-operation-registry.ts';
import { cutQueryFor } from '../../../src/features/archive/cut-query.ts';
import type { Broker } from '../../../src/broker/broker.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { withArchive, type ArchiveWorld } from '../../support/archive-world.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import { message } from '../../support/schedule-world.ts';
import { appendText, readText, reasonOf, TEXT } from '../../support/stream-world.ts';
import { ScriptedProducer } from '../../support/transaction-world.ts';
import {
  assertWholeTransfers,
  committedOffset,
  createTransferTopics,
  runTeller,
  TELLERS,
} from '../../support/transfers.ts';
import type { CutRequest } from '../../../src/features/archive/cut-messages.ts';

const settings = { 'offsets.topic.num.partitions': 2, 'transaction.state.log.num.partitions': 3 };

/** What the bucket would keep if the cluster were lost now. */
function copyOf({ objects }: MemoryBucket): MemoryBucket {
  const copy = new MemoryBucket();
  for (const [key, object] of objects) copy.objects.set(key, object);
  return copy;
}

async function transferDuring<T>(world: ArchiveWorld, script: () => Promise<T>): Promise<T> {
  await createTransferTopics(world);
  let isOver = false;
  const tellers = TELLERS.map((name) =>
    runTeller(world, name, world.simulation.random(name), () => isOver),
  );
  const result = await script();
  isOver = true;
  await Promise.all(tellers);
  return result;
}

function commit(world: ArchiveWorld, groupId: string, offset: number) {
  const offsets = [{ topic: 'orders', partition: 0, offset, metadata: '' }];
  return world.use((broker) =>
    broker.group({ kind: 'commit-offsets', groupId, generationId: -1, memberId: '', offsets }),
  );
}

test('a restore has only whole transactions, whenever the cluster is lost', async () => {
  const copies = await withArchive({ brokers: 3, settings }, (world) =>
    transferDuring(world, async () => {
      await world.sleep(3000);
      const buckets: MemoryBucket[] = [];
      for (let n = 0; n < 6; n += 1) {
        await world.sleep(410);
        buckets.push(copyOf(world.bucket));
      }
      return buckets;
    }),
  );
  for (const bucket of copies) {
    await withArchive({ bucket, seed: 2 }, async (world) => {
      await world.restore();
      expect(Math.min(...(await assertWholeTransfers(world)))).toBeGreaterThan(3);
      expect(world.warnings.join()).not.toContain('partial');
    });
  }
});

test.each([1])('transactions stay whole while leaders are cut off, with seed %i', async (seed) => {
  const copies = await withArchive({ seed, brokers: 3, settings }, (world) =>
    transferDuring(world, async () => {
      const { cluster, simulation } = world;
      const random = simulation.random('faults');
      const buckets: MemoryBucket[] = [];
      await world.sleep(1500);
      for (let n = 0; n < 3; n += 1) {
        const id = random.integer(1, 3);
        for (const other of cluster.ids)
          if (other !== id) simulation.network.partition(hostOf(id), hostOf(other));
        await world.sleep(random.integer(200, 1500));
        simulation.network.heal();
        await world.sleep(random.integer(200, 1500));
        buckets.push(copyOf(world.bucket));
      }
      return buckets;
    }),
  );
  for (const bucket of copies) {
    await withArchive({ bucket, seed: 1000 }, async (world) => {
      await world.restore();
      expect(Math.max(...(await assertWholeTransfers(world)))).toBeGreaterThan(0);
    });
  }
});

test('commits continue if the controller never ends its pause', () =>
  withArchive({ settings: { 'remote.upload.interval.ms': 60_000 } }, async (world) => {
    await world.create('orders');
    const producer = await world.use((one) => ScriptedProducer.start(one, 'writer'));
    await producer.send({ topic: 'orders', partition: 0 }, 'tea');
    await world.sleep(2000);
    const { context } = world.broker as Broker;
    const queryCut = (request: CutRequest) => context.queryEach(cutQueryFor(request), request);
    for (const step of ['track', 'pause'] as const) await queryCut({ step, id: 'a' });
    const pausedMs = world.nowMs;
    await producer.end('commit');
    expect(world.nowMs - pausedMs).toSatisfy((ms: number) => ms >= 1990 && ms < 2500);
    const [resumed] = await queryCut({ step: 'resume', id: 'a' });
    expect(resumed).toMatchObject({ own: { coordinators: [] } });
  }));

test('a restore keeps the plain records between the transactions that it leaves out', async () => {
  const { bucket, archived } = await withArchive({ settings }, (world) =>
    transferDuring(world, async () => {
      await world.sleep(2000);
      world.bucket.faultOf = (_, key) => (key.includes('/catalog/') ? 'fail' : undefined);
      await world.sleep(1000);
      await world.write('clearing', null, 'plain');
      await world.sleep(2000);
      return { bucket: copyOf(world.bucket), archived: await world.archived('clearing') };
    }),
  );
  await withArchive({ bucket, seed: 2 }, async (world) => {
    const { omittedRecords } = await previewRestore(await world.restoreJob(), {});
    expect(omittedRecords).toBeGreaterThan(0);
    // A rerun reports what the first run has left out, also if it asks for those records.
    for (const request of [{}, {}, { keepsPartialTransactions: true }])
      expect(await world.restore(request)).toMatchObject({ omittedRecords });
    expect((await world.read('clearing')).at(-1)).toEqual(
      archived.find((row) => row[2] === 'plain'),
    );
  });
});

test('a resumed restore from a live archive leaves out the same transactions', () =>
  withArchive({ settings }, (world) =>
    transferDuring(world, async () => {
      await world.sleep(2000);
      const request = { topic: 'ledger', as: 'copy' };
      let calls = 0;
      const interrupted = world.restore(request, (call) =>
        ++calls > 9 ? Promise.reject(new Error('killed')) : world.use(call),
      );
      await expect(interrupted).rejects.toThrow('killed');
      const interruptedMs = world.nowMs;
      await world.sleep(3000);
      expect((await world.restore(request)).pointMs).toBeLessThan(interruptedMs);
    }),
  ));

test('a catalog of an older version restores with a warning about transactions', async () => {
  const bucket = await withArchive({ settings }, (world) =>
    transferDuring(world, () => world.sleep(3000).then(() => copyOf(world.bucket))),
  );
  for (const key of bucket.keys().filter((one) => one.includes('/catalog/'))) {
    const object = bucket.objects.get(key)!;
    const { transactions: _, ...catalog } = decodeCatalog(object.bytes);
    bucket.objects.set(key, { ...object, bytes: encodeCatalog(catalog) });
  }
  await withArchive({ bucket, seed: 2 }, async (world) => {
    expect(await world.restore()).toMatchObject({ topics: 4, omittedRecords: 0 });
    expect(world.warnings.join()).toContain('may be partial, because an older version');
  });
});

test('a restore warns that it goes back, although no partition is behind, to find a cut', async () => {
  const bucket = await withArchive({ settings }, (world) =>
    transferDuring(world, () => world.sleep(7000).then(() => copyOf(world.bucket))),
  );
  for (const key of bucket
    .keys()
    .filter((one) => one.includes('/catalog/'))
    .slice(-8)) {
    const object = bucket.objects.get(key)!;
    const bytes = encodeCatalog({ ...decodeCatalog(object.bytes), transactions: null });
    bucket.objects.set(key, { ...object, bytes });
  }
  await withArchive({ bucket, seed: 2 }, async (world) => {
    expect(await world.restore()).toMatchObject({ isBeforeUncut: true });
    expect(world.warnings.join()).toMatch(/no transaction cut.*--newest-offsets/);
    expect(world.warnings.join()).toContain('ann goes back');
    expect(world.warnings.join()).toContain('A compacted topic keeps the later transactions');
  });
});

test('health reports disks that are too slow for a transaction cut', () =>
  withArchive({ settings: { 'remote.upload.interval.ms': 5000 } }, (world) =>
    transferDuring(world, async () => {
      const disk = world.simulation.disk(hostOf(1));
      const isReported = async () =>
        (await world.broker.clusterHealth()).reasons.join().includes('transaction cut');
      await world.sleep(2000);
      disk.syncDelayMs = 2000;
      await world.until('it is reported', isReported);
      const { reasons } = await world.broker.clusterHealth();
      expect(reasons.join()).toContain('no transaction cut in 3 catalogs');
      disk.syncDelayMs = 0;
      await world.until('it is over', async () => !(await isReported()));
    }),
  ));

test('a partition that is far behind rewinds the groups with a warning, unless told not to', async () => {
  const bucket = await withArchive({ settings }, (world) =>
    transferDuring(world, async () => {
      for (const topic of ['orders', 'unrelated']) await world.create(topic);
      await world.fill('unrelated', 1);
      await world.caughtUp('unrelated');
      const prefix = await world.prefix('unrelated');
      world.bucket.faultOf = (_, key) => (key.startsWith(prefix) ? 'fail' : undefined);
      await world.fill('unrelated', 1);
      await world.sleep(600);
      await world.fill('orders', 20);
      await commit(world, 'billing', 20);
      await world.sleep(4000);
      return copyOf(world.bucket);
    }),
  );
  const rewound = await withArchive({ bucket: copyOf(bucket), seed: 2 }, async (world) => {
    await world.restore();
    expect(await committedOffset(world, 'billing')).toBe(0);
    expect(world.warnings.join()).toMatch(/unrelated\/0 is behind.*--newest-offsets/);
    expect(world.warnings.join()).toContain('billing goes back in orders/0 from 20 to 0');
    return committedOffset(world, 'ann');
  });
  await withArchive({ bucket, seed: 2 }, async (world) => {
    await world.restore({ usesNewestOffsets: true });
    expect(await committedOffset(world, 'billing')).toBe(20);
    expect((await assertWholeTransfers(world))[0]).toBeGreaterThan(rewound);
  });
});

test('a group repeats the records whose scheduled results are not in the archive', async () => {
  const bucket = await withArchive({}, async (world) => {
    for (const topic of ['orders', 'reminders']) await world.create(topic);
    await world.fill('orders', 40);
    const remind = async (n: number): Promise<void> => {
      const time = { delayMs: 3_600_000 };
      const request = { topic: 'reminders', requestId: '', time, messages: [message(`${n}`)] };
      await world.use((broker) => broker.ask(scheduleRecords, request));
      await commit(world, 'billing', n + 1);
    };
    for (let n = 0; n < 20; n += 1) await remind(n);
    await world.caughtUp('orders');
    world.bucket.faultOf = (method, key) =>
      method === 'put' && !key.includes('/catalog/') ? 'fail' : undefined;
    for (let n = 20; n < 40; n += 1) await remind(n);
    await world.sleep(1000);
    return copyOf(world.bucket);
  });
  await withArchive({ bucket, seed: 2 }, async (world) => {
    await world.restore();
    const { records } = await world.broker.ask(listScheduled, { topic: 'reminders', limit: 99 });
    expect([records.length, await committedOffset(world, 'billing')]).toEqual([20, 20]);
  });
});

test('stream positions from a lost tail are rejected after each restore', async () => {
  const options = { settings: { 'streams.num.partitions': 1 } };
  const lost: string[] = [];
  /** Archives `text`, and then appends three messages that the returned bucket lacks. */
  const loseTail = async (world: ArchiveWorld, text: string) => {
    const { streams } = world.cluster.node(1);
    const { position } = await appendText(streams, 'chat', text);
    await appendText(streams, 'chat', '.');
    await world.caughtUp('streams');
    const bucket = copyOf(world.bucket);
    for (const one of 'xyz') lost.push((await appendText(streams, 'chat', one)).position);
    return { bucket, position };
  };
  const restoreAndCheck = async (world: ArchiveWorld, clusterId: string, rest: string) => {
    // Every simulation starts at the same time.
    await world.sleep(lost.length * 2000);
    await world.restore({}, world.useGateway, clusterId);
    const { streams } = world.cluster.node(1);
    for (const text of 'abcd') {
      for (const from of lost) {
        expect(await reasonOf(streams.read({ name: 'chat', from }))).toBe('gone');
        expect(await reasonOf(streams.openReader({ name: 'chat', from }))).toBe('gone');
        const stale = appendText(streams, 'chat', '!', { ifPosition: from });
        expect(await reasonOf(stale)).toBe('position-mismatch');
      }
      const { position } = await streams.head('chat');
      await appendText(streams, 'chat', text, { ifPosition: position });
    }
    expect(await readText(streams, 'chat', first.position, 1)).toBe(`${rest}abcd`);
    const { clusterId: own } = await world.broker.describeCluster();
    return { ...(await loseTail(world, '2')), clusterId: own };
  };
  const first = await withArchive(options, async (world) => {
    await world.cluster.node(1).streams.create({ name: 'chat', contentType: TEXT });
    const { clusterId } = await world.broker.describeCluster();
    return { ...(await loseTail(world, '1')), clusterId };
  });
  const second = await withArchive({ ...options, bucket: copyOf(first.bucket), seed: 2 }, (world) =>
    restoreAndCheck(world, first.clusterId, '.'),
  );
  await withArchive({ ...options, bucket: second.bucket, seed: 3 }, (world) =>
    restoreAndCheck(world, second.clusterId, '.abcd2.'),
  );
  // The first archive is restored again.
  await withArchive({ ...options, bucket: first.bucket, seed: 4 }, async (world) => {
    await restoreAndCheck(world, first.clusterId, '.');
  });
});
