// Goal: backup, restore and tiered reads follow their rules, also with a bucket that is wrong,
// damaged or down. Method: simulated brokers with a bucket in memory.
import { describe, expect, test } from 'vitest';
import { RESTORE_IDLE_MS } from '../../../src/broker/restore-activity.ts';
import type { Broker } from '../../../src/broker/broker.ts';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { listCatalogs } from '../../../src/features/archive/format/catalog.ts';
import { encodeHead } from '../../../src/features/archive/format/partition-manifest.ts';
import { hasArchive } from '../../../src/metadata/archive-entries.ts';
import { METADATA_PARTITION } from '../../../src/cluster/metadata/metadata-partition.ts';
import * as operations from '../../../src/broker/admin-operation-registry.ts';
import { viewGroup } from '../../../src/broker/diagnostics/groups/group-view.ts';
import { resolveRange } from '../../../src/cli/consume/resolve-offset-range.ts';
import { ArchiveReader } from '../../../src/cli/restore/archive-reader.ts';
import { checkArchive } from '../../../src/cli/restore/verify-archive-checksums.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import { producerIdAt, stampBatch, stampProducer } from '../../../src/record/batch-header.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { orphansIn } from '../../support/archive-scenario.ts';
import {
  COMPACTED,
  fetchAt,
  SMALL_SEGMENTS,
  tableOf,
  TIERED,
  withArchive,
  type ArchiveWorld,
} from '../../support/archive-world.ts';
import { userWith } from '../../support/guarded-users.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import { message } from '../../support/schedule-world.ts';
import { batchOf, leaderOf } from '../../support/sim-broker.ts';
import { ScriptedProducer } from '../../support/transaction-world.ts';

const ORDERS = { topic: 'orders', partition: 0 };
const failsWith = (errorName: string) => expect.objectContaining({ errorName }) as Error;

async function commit({ use }: ArchiveWorld, groupId: string, offset: number): Promise<void> {
  const offsets = [{ ...ORDERS, offset, metadata: '' }];
  await use((broker) =>
    broker.group({ kind: 'commit-offsets', groupId, generationId: -1, memberId: '', offsets }),
  );
}

async function committed({ use }: ArchiveWorld, groupId: string): Promise<number | undefined> {
  return (await use((broker) => broker.group({ kind: 'fetch-offsets', groupId }))).offsets[0]
    ?.offset;
}

async function reasonsOf({ broker }: ArchiveWorld): Promise<string> {
  return (await broker.clusterHealth()).reasons.join(' ');
}

/** Writes records that end up only in the archive. */
async function tier(world: ArchiveWorld, count = 60, configs = {}): Promise<void> {
  await world.create('orders', { ...TIERED, ...configs });
  await world.fill('orders', count);
  await world.caughtUp('orders');
  await world.until('segments are dropped', () => world.localStart('orders') > count / 2);
}

describe('the backup to object storage', () => {
  test('never delays a write, and the health report shows how far the backup is behind', () =>
    withArchive({}, async (world) => {
      await tier(world);
      world.bucket.faultOf = () => 'fail';
      const startedMs = world.simulation.now;
      await world.fill('orders', 30);
      expect(world.simulation.now - startedMs).toBeLessThan(1000);
      await world.sleep(62_000);
      expect(await reasonsOf(world)).toMatch(
        /behind in archiving orders\/0: the request timed out/,
      );
      expect(world.cluster.node(1).readiness()).toEqual([]);
      world.bucket.faultOf = () => undefined;
      await world.caughtUp('orders');
      expect(await reasonsOf(world)).toBe('');
    }));

  test('does not prevent a broker restart during an object store outage, and the health report shows the backlog', () =>
    withArchive({}, async (world) => {
      await tier(world);
      world.bucket.faultOf = () => 'fail';
      world.cluster.kill(1, 'process');
      await world.cluster.startBroker(1);
      await world.use(() => world.fill('orders', 1));
      await world.sleep(20_000);
      expect(await reasonsOf(world)).toMatch(/is at least \d+ s behind.* the request timed out/);
    }));

  test.each(['all', 'put'])(
    'reports the correct lag after a leader change while %s requests to the object store are failing',
    (failing) =>
      withArchive({ brokers: 3 }, async (world) => {
        const { broker, bucket, cluster } = world;
        await world.create('orders');
        await world.fill('orders', 1);
        // Let some time pass before the outage, to check that this time is not reported as lag.
        await world.sleep(10_000);
        bucket.faultOf = (method) => (failing === 'all' || failing === method ? 'fail' : undefined);
        await world.fill('orders', 1);
        await world.sleep(10_000);
        const successor = nodeId(((await leaderOf(broker, 'orders'))! % 3) + 1);
        await broker.transferLeadership(ORDERS, successor);
        await world.sleep(1000);
        const loads = await cluster.broker(successor).ask(operations.listLoads, {});
        const lags = loads.map((load) => ('own' in load ? (load.own.archive?.lagMs ?? 0) : 0));
        expect(Math.max(...lags)).toBeGreaterThan(10_000);
        expect(Math.max(...lags)).toBeLessThan(13_000);
      }),
  );

  test('includes only the internal topics that a restore needs', () =>
    withArchive({}, async (world) => {
      await world.create('orders');
      const producer = await world.use((one) => ScriptedProducer.start(one, 'writer'));
      await world.use(() => producer.send(ORDERS, 'tea'));
      await producer.end('commit');
      await commit(world, 'billing', 1);
      await world.caughtUp('orders');
      const heads = world.bucket.keys().filter((key) => key.endsWith('/head'));
      expect(heads).toEqual([`${await world.prefix('orders')}head`]);
    }));

  test('archives no record of an open transaction', () =>
    withArchive({}, async (world) => {
      await world.create('orders');
      await world.fill('orders', 1);
      const producer = await world.use((one) => ScriptedProducer.start(one, 'writer'));
      await world.use(() => producer.send(ORDERS, 'undecided'));
      await world.sleep(2000);
      expect(await world.archived('orders')).toHaveLength(1);
    }));

  test('archives nothing in an object store that ignores conditional writes', async () => {
    const bucket = Object.assign(new MemoryBucket(), { ignoresConditions: true });
    await withArchive({ bucket }, async (world) => {
      await world.create('orders');
      await world.fill('orders', 3);
      await world.sleep(5000);
      expect(await reasonsOf(world)).toMatch(/ignores conditional writes/);
      expect(bucket.keys().filter((key) => !key.includes('/probe'))).toEqual([]);
      expect(world.logLines.filter((line) => line.includes('archive-unavailable'))).toHaveLength(1);
    });
  });

  test('reports an archive that another cluster owns and leaves it unchanged, even if the cluster ids match', async () => {
    const bucket = new MemoryBucket();
    await withArchive({ bucket }, (world) => tier(world));
    const owner = bucket.keys().find((key) => key.endsWith('/owner'))!;
    bucket.objects.set(owner, { bytes: new TextEncoder().encode('another token'), etag: 'x' });
    const before = new Map(bucket.objects);
    await withArchive({ bucket }, async (world) => {
      await world.sleep(3000);
      expect(await reasonsOf(world)).toMatch(/the archive of another cluster/);
    });
    expect(bucket.objects).toEqual(before);
  });

  test('stops if its bucket is emptied, until an operator runs `archive reset --bucket`', () =>
    withArchive({}, async (world) => {
      await world.create('orders');
      await world.fill('orders', 3);
      await world.caughtUp('orders');
      world.bucket.objects.clear();
      await world.sleep(3000);
      expect(await reasonsOf(world)).toMatch(/archive is not there.*reset --bucket/);
      expect(world.bucket.keys()).toEqual([]);
      await world.broker.ask(operations.resetBucket, {});
      await world.caughtUp('orders');
      expect(await world.archived('orders')).toHaveLength(3);
    }));

  test("stops for a partition whose archive manifest does not match the local log, until an operator resets that partition's archive", () =>
    withArchive({}, async (world) => {
      await world.create('orders');
      await world.fill('orders', 5);
      await world.caughtUp('orders');
      const bytes = encodeHead({ ...(await world.head('orders')), end: 8 });
      world.bucket.objects.set(`${await world.prefix('orders')}head`, { bytes, etag: 'x' });
      await world.sleep(6000);
      // The altered manifest claims that the archive ends at offset 8, but the log has only 5
      // records. Append more records in the same term, so that offset 8 exists and the manifest
      // looks valid again. The broker must still report the mismatch.
      await world.fill('orders', 10);
      await world.sleep(3000);
      expect((await world.broker.clusterHealth()).commands).toEqual([
        'npx flotilla archive repair orders/0',
      ]);
      await world.broker.ask(operations.resetArchive, ORDERS);
      await world.caughtUp('orders');
      expect(await world.archived('orders')).toEqual(await world.read('orders'));
      await world.until('the old objects are gone', () => orphansIn(world.bucket).length === 0);
    }));

  test('drops a key that was deleted during a storage outage, even if its tombstone was compacted away in the meantime', () =>
    withArchive({}, async (world) => {
      await world.create('table', COMPACTED);
      await world.write('table', 'gone', 'value');
      await world.caughtUp('table');
      world.bucket.faultOf = () => 'fail';
      await world.write('table', 'gone', null);
      let n = 0;
      await world.until('the tombstone is removed', async () => {
        await world.write('table', `key ${n++}`, 'x'.repeat(400));
        return (await world.read('table')).every(([, key]) => key !== 'gone');
      });
      world.bucket.faultOf = () => undefined;
      await world.caughtUp('table');
      expect(tableOf(await world.archived('table')).has('gone')).toBe(false);
    }));

  test("pauses compaction of a partition while it uploads that partition's whole log", () =>
    withArchive({}, async (world) => {
      await world.create('table', COMPACTED);
      await world.sleep(1000);
      world.bucket.faultOf = () => 'fail';
      for (let n = 0; n < 60; n += 1) await world.write('table', `key ${n % 50}`, 'x'.repeat(400));
      await world.until(
        'the log is compacted',
        async () => (await world.read('table')).length < 60,
      );
      // Delete a key. Compaction cannot process this tombstone until the writes below roll the
      // active segment.
      await world.write('table', 'key 10', null);
      const prefix = await world.prefix('table');
      world.bucket.faultOf = (method) => (method === 'put' ? 'slow' : undefined);
      await world.until('the upload has begun', () => world.bucket.keys(prefix).length > 1);
      let n = 0;
      await world.until('the upload has ended', async () => {
        await world.write('table', `more ${n++}`, 'x'.repeat(400));
        return (await world.head('table')).end > 0;
      });
      expect(tableOf(await world.archived('table')).has('key 10')).toBe(false);
    }));

  test('deletes orphaned objects but loses no archived data when manifest writes fail or are delayed', () =>
    withArchive({}, async (world) => {
      await world.create('orders');
      await world.fill('orders', 1);
      await world.caughtUp('orders');
      for (const fault of ['fail', 'late', 'lose-response', 'late', 'late'] as const) {
        world.bucket.faultOf = (method, key) =>
          method === 'put' && key.endsWith('/head') ? fault : undefined;
        await world.fill('orders', 1);
        await world.sleep(3000);
      }
      world.bucket.faultOf = () => undefined;
      await world.caughtUp('orders');
      await world.until('no object is left over', () => orphansIn(world.bucket).length === 0);
      expect(await world.archived('orders')).toHaveLength(6);
    }));

  test("can restore a deleted topic until the grace period ends, and then deletes that topic's objects", () =>
    withArchive({}, async (world) => {
      const { broker, bucket } = world;
      await world.create('orders', { 'max.message.bytes': '5000' });
      await world.fill('orders', 20);
      await commit(world, 'billing', 7);
      await world.caughtUp('orders');
      const [rows, prefix] = [await world.read('orders'), await world.prefix('orders')];
      const { clusterId } = await broker.describeCluster();
      const unknown = `${clusterId}/AAAAAAAAAAAAAAAAAAAABA/0/head`;
      await bucket.store().put(unknown, [new Uint8Array(1)]);
      await broker.deleteTopic('orders');
      await world.sleep(15_000);
      await world.restore({ topic: 'orders' });
      expect(await world.read('orders')).toEqual(rows);
      expect(await committed(world, 'billing')).toBe(7);
      expect(await broker.describeTopicConfig('orders')).toContainEqual(
        expect.objectContaining({ name: 'max.message.bytes', value: '5000' }),
      );
      await world.sleep(40_000);
      const [, topicId] = prefix.split('/');
      expect(bucket.keys().filter((key) => key.includes(topicId!))).toEqual([]);
      expect(bucket.objects.has(unknown)).toBe(true);
      expect((await listCatalogs(bucket.store(), clusterId)).length).toBeLessThan(70);
    }));
});

describe('a restore from the archive in object storage', () => {
  test('brings back records, offsets, scheduled records, users and ACLs', async () => {
    const bucket = new MemoryBucket();
    const salted = { salt: new Uint8Array(16), iterations: 4096 };
    const credential = { ...salted, storedKey: new Uint8Array(32), serverKey: new Uint8Array(32) };
    const before = await withArchive({ bucket }, async (world) => {
      const { broker } = world;
      await world.create('orders', SMALL_SEGMENTS);
      await world.create('table', COMPACTED);
      await world.create('scratch', { 'remote.log.copy.disable': 'true' });
      await world.fill('scratch', 2);
      const producer = await world.use((one) => ScriptedProducer.start(one, 'writer'));
      for (const outcome of ['commit', 'commit', 'abort', 'commit', 'abort'] as const) {
        await world.use(() => producer.send(ORDERS, `${outcome} 1`, `${outcome} 2`));
        await producer.end(outcome);
        await world.sleep(100);
      }
      await broker.deleteRecords({ ...ORDERS, beforeOffset: 1 });
      for (let n = 0; n < 40; n += 1) await world.write('table', `k${n % 5}`, `${n}`.padEnd(99));
      await commit(world, 'billing', 4);
      await broker.share({
        kind: 'set-offsets',
        groupId: 'workers',
        partitions: [{ ...ORDERS, offset: 3 }],
      });
      for (const [id, delayMs] of [
        ['delivered', 10],
        ['pending', 3_600_000],
      ] as const) {
        const request = {
          topic: 'orders',
          requestId: '',
          time: { delayMs },
          messages: [message(id)],
        };
        await world.use((one) => one.ask(operations.scheduleRecords, request));
      }
      const user = { user: 'alice', mechanism: 'SCRAM-SHA-256', credential } as const;
      await broker.ask(operations.changeUsers, { set: [user], removed: [] });
      await userWith(world, 'alice', ['read topic orders']);
      await world.sleep(3000);
      await world.caughtUp('orders', 'table');
      const acls = await broker.ask(operations.listAcls, {});
      return {
        acls,
        orders: await world.read('orders'),
        table: await world.read('table'),
        end: await world.offset('orders', 'latest'),
      };
    });
    await withArchive({ bucket, seed: 2, brokers: 3 }, async (world) => {
      const { broker } = world;
      expect(await world.restore()).toMatchObject({ topics: 3, groups: 2, scheduledRecords: 1 });
      await world.sleep(1000);
      expect(await world.read('orders')).toEqual(before.orders);
      expect([
        await world.offset('orders', 'earliest'),
        await world.offset('orders', 'latest'),
      ]).toEqual([1, before.end]);
      expect(tableOf(await world.read('table'))).toEqual(tableOf(before.table));
      expect(await world.read('scratch')).toEqual([]);
      expect(await committed(world, 'billing')).toBe(4);
      const { partitions } = await broker.share({ kind: 'offsets', groupId: 'workers' });
      expect(partitions).toMatchObject([{ startOffset: 3 }]);
      const { records } = await broker.ask(operations.listScheduled, { topic: 'orders', limit: 9 });
      expect(records).toMatchObject([{ id: 'pending' }]);
      expect(await broker.ask(operations.listUsers, {})).toMatchObject([{ user: 'alice' }]);
      expect(await broker.ask(operations.listAcls, {})).toEqual(before.acls);
      expect(await world.write('orders', null, 'next')).toBe(before.end);
      await commit(world, 'billing', 9);
      expect(await world.restore()).toMatchObject({ topics: 0, skippedTopics: 3 });
      expect(await committed(world, 'billing')).toBe(9);
    });
  });

  test('lowers a committed offset to the end of the archived records, and redelivers a scheduled record that is missing from them', async () => {
    const bucket = new MemoryBucket();
    await withArchive({ bucket }, async (world) => {
      for (const topic of ['orders', 'invoices']) await world.create(topic);
      await world.fill('orders', 10);
      await world.fill('invoices', 3);
      await commit(world, 'billing', 3);
      await world.caughtUp('orders', 'invoices');
      const prefix = await world.prefix('invoices');
      bucket.faultOf = (_, key) => (key.startsWith(prefix) ? 'fail' : undefined);
      await world.fill('invoices', 5);
      await commit(world, 'billing', 8);
      const request = {
        topic: 'invoices',
        requestId: '',
        time: { delayMs: 10 },
        messages: [message('due')],
      };
      await world.use((one) => one.ask(operations.scheduleRecords, request));
      await world.sleep(3000);
    });
    await withArchive({ bucket, seed: 2 }, async (world) => {
      await world.restore();
      expect(await committed(world, 'billing')).toBe(3);
      await world.until(
        'it is delivered',
        async () => (await world.read('invoices')).at(-1)![2] === 'due',
      );
    });
  });

  test("recovers a topic's committed offsets even if the topic was deleted during the offset backup", () =>
    withArchive({}, async (world) => {
      const { broker } = world;
      await world.create('orders');
      await world.fill('orders', 10);
      await commit(world, 'billing', 7);
      await world.caughtUp('orders');
      const group = broker.group.bind(broker);
      let deletion: Promise<unknown> | undefined;
      broker.group = async (request, options) => {
        // Another broker's deletion, whose own catalog did not get through.
        if (request.kind === 'fetch-offsets')
          await (deletion ??= (broker as Broker).context.changeMetadata({
            kind: 'delete-topic',
            name: 'orders',
          }));
        return group(request, options);
      };
      await world.until('the topic is being deleted', () => deletion !== undefined);
      await world.sleep(1000);
      await world.restore({ topic: 'orders' });
      expect(await committed(world, 'billing')).toBe(7);
    }));

  test('works for a compacted topic that was created with remote.storage.enable=true', async () => {
    const bucket = new MemoryBucket();
    bucket.faultOf = () => 'fail';
    await withArchive({ bucket }, async (world) => {
      await world.create('table', { ...TIERED, ...COMPACTED });
      await world.write('table', 'key', 'value');
      bucket.faultOf = () => undefined;
      await world.caughtUp('table');
      await world.restore({ topic: 'table', as: 'copy' });
      expect(await world.read('copy')).toEqual([[0, 'key', 'value']]);
    });
  });

  test('resumes after an interruption, and blocks producers until it has finished', () =>
    withArchive({ brokers: 3 }, async (world) => {
      await tier(world);
      const request = { topic: 'orders', as: 'copy' };
      let calls = 0;
      const interrupted = world.restore(request, (call) =>
        ++calls > 12 ? Promise.reject(new Error('killed')) : world.use(call),
      );
      await expect(interrupted).rejects.toThrow('killed');
      expect(await world.offset('copy', 'latest')).toBeGreaterThan(0);
      await expect(world.write('copy', null, 'early')).rejects.toThrow(
        /until its restore is complete/,
      );
      const health = async () => (await world.broker.clusterHealth()).reasons.join();
      await world.sleep(RESTORE_IDLE_MS);
      expect(await health()).toMatch(/copy .* restore .* run it again/);
      await world.restore(request);
      expect(await world.read('copy')).toEqual(await world.read('orders'));
      expect(await health()).not.toContain('restore');
      await expect(world.restore({ topic: 'orders' })).rejects.toEqual(
        failsWith('TOPIC_ALREADY_EXISTS'),
      );
    }));

  test('adds the partitions that the source topic gained while the restore was interrupted', () =>
    withArchive({}, async (world) => {
      await tier(world);
      const request = { topic: 'orders', as: 'copy' };
      let calls = 0;
      const interrupted = world.restore(request, (call) =>
        ++calls > 11 ? Promise.reject(new Error('killed')) : world.use(call),
      );
      await expect(interrupted).rejects.toThrow('killed');
      await world.broker.addPartitions('orders', 2);
      await world.use(() => world.write('orders', null, 'late', 1));
      await world.sleep(5000);
      await world.restore(request);
      const end = { topic: 'copy', partition: 1, at: { kind: 'latest' } } as const;
      expect((await world.use((broker) => broker.listOffsets(end))).offset).toBe(1);
    }));

  test.each([
    ['6,500 small records', Array.from({ length: 6500 }, () => 100)],
    ['batches that are larger than a request or a frame', [100, 2_000_000, 9_000_000, 100]],
  ])('brings back %s', (_, sizes) => {
    const archiveLimits = { objectBytes: 16 * 1024 * 1024, blockBytes: 1024 * 1024 };
    return withArchive({ brokers: 3, archiveLimits }, async (world) => {
      await world.create('orders', { 'max.message.bytes': '10000000' });
      await Promise.all(sizes.map((bytes, n) => world.write('orders', null, `${n}`.padEnd(bytes))));
      await world.caughtUp('orders');
      await world.restore({ topic: 'orders', as: 'copy' });
      const copy = await world.read('copy');
      expect(copy).toHaveLength(sizes.length);
      expect(JSON.stringify(copy) === JSON.stringify(await world.read('orders'))).toBe(true);
    });
  });

  test('sends a large batch again if a part of it is repeated or reaches a new leader', () =>
    withArchive({ brokers: 3 }, async (world) => {
      await world.create('orders', { 'max.message.bytes': '10000000' });
      await world.write('orders', null, 'large'.padEnd(3_500_000));
      await world.caughtUp('orders');
      const faults = ['repeat', 'transfer'];
      const withFaults =
        (broker: BrokerApi): BrokerApi['ask'] =>
        async (operation, request) => {
          const isMiddle =
            Object(request).partPosition > 0 && Object(request).hasMoreParts === true;
          const fault = isMiddle ? faults.shift() : undefined;
          if (fault === 'repeat') await broker.ask(operation, request);
          if (fault === 'transfer') {
            const to = nodeId(((await leaderOf(broker, 'copy'))! % 3) + 1);
            await broker.transferLeadership({ topic: 'copy', partition: 0 }, to);
          }
          return broker.ask(operation, request);
        };
      await world.restore({ topic: 'orders', as: 'copy' }, (call) =>
        world.use((broker) =>
          call(Object.assign(Object.create(broker), { ask: withFaults(broker) })),
        ),
      );
      expect(faults).toEqual([]);
      expect((await world.read('copy')).map(([, , value]) => value?.length)).toEqual([3_500_000]);
    }));

  test('imports only valid batches, and only into a topic that is being restored', () =>
    withArchive({ brokers: 3 }, async (world) => {
      const { broker, cluster } = world;
      const topic = {
        name: 'orders',
        source: 'a',
        partitionCount: 1,
        replicationFactor: 3,
        configs: {},
      };
      const { topicId } = await world.use((one) =>
        one.ask(operations.beginRestore, { ...topic, validateOnly: false }),
      );
      const [records, base] = [batchOf('far out'), 5_000_000_000];
      stampBatch(records, base, 0);
      stampProducer(records, { id: 7, epoch: 0, baseSequence: 0 });
      const request = { ...ORDERS, topicId, ifEndOffset: 0, endOffset: base + 3, records };
      const send = (changes = {}) =>
        world.use((one) => one.ask(operations.importRecords, { ...request, ...changes }));
      await expect(send({ records: records.with(70, 1) })).rejects.toEqual(
        failsWith('INVALID_RECORD'),
      );
      await expect(send({ endOffset: base })).rejects.toEqual(failsWith('INVALID_RECORD'));
      await send();
      await expect(send()).rejects.toEqual(failsWith('END_OFFSET_MISMATCH'));
      await expect(fetchAt(broker, 'orders', base)).rejects.toThrow(
        'until its restore is complete',
      );
      await broker.ask(operations.finishRestore, { name: 'orders', topicId });
      await world.sleep(500);
      const { batches } = await fetchAt(broker, 'orders', base);
      expect(batches.map((batch) => producerIdAt(batch))).toEqual([-1]);
      await expect(send()).rejects.toEqual(failsWith('POLICY_VIOLATION'));
      for (const id of cluster.ids) cluster.kill(id, 'power');
      await cluster.start();
      expect(await world.read('orders')).toEqual([[base, null, 'far out']]);
      expect(await world.write('orders', null, 'next')).toBe(base + 3);
    }));
});

describe('a tiered topic', () => {
  test('can be read in full by offset, by timestamp and by a share group, even with a small block cache', () =>
    withArchive({ archiveLimits: { blockCacheBytes: 1300 } }, async (world) => {
      const { broker } = world;
      await tier(world, 200);
      expect((await world.head('orders')).entries.some(({ kind }) => kind === 'page')).toBe(true);
      expect((await world.read('orders')).map(([offset]) => offset)).toEqual([
        ...Array(200).keys(),
      ]);
      const at = { kind: 'timestamp', timestampMs: 1000 } as const;
      expect(await broker.listOffsets({ ...ORDERS, at })).toMatchObject({ offset: 0 });
      const local = await broker.own.listOffsets({
        ...ORDERS,
        at: { kind: 'tier', offset: 'earliest-local' },
      });
      expect(local.offset).toBe(world.localStart('orders'));
      await broker.share({
        kind: 'set-offsets',
        groupId: 'g',
        partitions: [{ ...ORDERS, offset: 0 }],
      });
      const { signal } = new AbortController();
      const limits = { recordsMax: 50, bytesMax: 1 << 20, waitMsMax: 1000 };
      let jobs = 0;
      for (let fetches = 0; jobs < 200 && fetches < 300; fetches += 1) {
        const request = {
          kind: 'fetch',
          groupId: 'g',
          memberId: 'm',
          topics: ['orders'],
          ...limits,
        } as const;
        const { partitions } = await broker.share(request, { signal });
        for (const one of partitions[0]?.acquired ?? [])
          jobs += one.lastOffset - one.firstOffset + 1;
      }
      expect(jobs).toBe(200);
    }));

  test('has an end offset and a group lag after a restart during an outage', () =>
    withArchive({}, async (world) => {
      await tier(world);
      await commit(world, 'billing', 58);
      world.bucket.faultOf = () => 'fail';
      world.cluster.kill(1, 'process');
      await world.cluster.startBroker(1);
      await world.sleep(5000);
      const { broker } = world;
      expect(await viewGroup(broker, 'billing')).toMatchObject({ partitions: [{ lag: 2 }] });
      expect(await resolveRange(broker, ORDERS, { kind: 'end' })).toEqual({ start: 60, end: 60 });
    }));

  test('deletes no local records that have not been archived yet', () =>
    withArchive({}, async (world) => {
      await world.create('orders', { ...TIERED, 'local.retention.bytes': '1000000' });
      await world.fill('orders', 60);
      await world.caughtUp('orders');
      world.bucket.faultOf = (method) => (method === 'put' ? 'fail' : undefined);
      await world.fill('orders', 60);
      // Archived and unarchived segments now expire together.
      await world.broker.alterTopicConfig('orders', { 'local.retention.bytes': '1024' });
      await world.until('segments are dropped', () => world.localStart('orders') > 30);
      await world.sleep(3000);
      expect(world.localStart('orders')).toBeLessThanOrEqual(60);
      expect(await world.read('orders')).toHaveLength(120);
    }));

  test('does not delay other topics in the same fetch while its object store is unreachable after a leader change', () =>
    withArchive({ brokers: 3 }, async (world) => {
      await tier(world);
      await world.create('other');
      world.bucket.faultOf = () => 'fail';
      const id = nodeId(((await leaderOf(world.broker, 'orders'))! % 3) + 1);
      for (const topic of ['orders', 'other'])
        await world.broker.transferLeadership({ topic, partition: 0 }, id);
      const broker = world.cluster.broker(id);
      await world.sleep(200);
      await expect(fetchAt(broker, 'orders', 0)).rejects.toMatchObject({ retriable: true });
      await expect(
        broker.listOffsets({ ...ORDERS, at: { kind: 'earliest' } }),
      ).rejects.toMatchObject({ retriable: true });
      const partitions = ['orders', 'other'].map((topic) => ({
        topic,
        partition: 0,
        offset: 0,
        bytesMax: 9999,
      }));
      const { signal } = new AbortController();
      const poll = () =>
        broker.own.read({
          partitions,
          first: 0,
          bytesMin: 1,
          bytesMax: 9999,
          waitMsMax: 20_000,
          signal,
        });
      const startedMs = world.simulation.now;
      const [outcomes] = await Promise.all([
        poll(),
        world.sleep(300).then(() => world.fill('other', 1)),
      ]);
      expect(outcomes).toMatchObject([{ batches: [] }, { batches: { length: 1 } }]);
      expect(world.simulation.now - startedMs).toBeLessThan(500);
      world.bucket.faultOf = () => undefined;
      expect(await world.read('orders')).toHaveLength(60);
    }));

  test.each(['missing', 'corrupt'])(
    'fails a fetch with a storage error if an archived object is %s, instead of skipping its records',
    (damage) =>
      withArchive({}, async (world) => {
        await tier(world);
        const key = (await world.prefix('orders')) + (await world.head('orders')).entries[0]!.name;
        // Byte 12 is part of the leader epoch, which the checksum of the batch does not cover.
        if (damage === 'corrupt') world.bucket.objects.get(key)!.bytes[12]! ^= 1;
        else world.bucket.objects.delete(key);
        await expect(fetchAt(world.broker, 'orders', 0)).rejects.toEqual(
          failsWith('KAFKA_STORAGE_ERROR'),
        );
        const { partitions } = await checkArchive(
          await ArchiveReader.find(world.bucket.store()),
          'orders',
        );
        expect(partitions[0]!.problem).toContain(`${key} is ${damage}`);
      }),
  );

  test('returns KAFKA_STORAGE_ERROR for reads if its manifest and all of its data are deleted from the archive', () =>
    withArchive({}, async (world) => {
      const { bucket, cluster } = world;
      await tier(world);
      const prefix = await world.prefix('orders');
      cluster.kill(1, 'process');
      for (const key of bucket.keys(prefix)) bucket.objects.delete(key);
      await cluster.startBroker(1);
      await world.sleep(5000);
      await expect(fetchAt(world.broker, 'orders', 0)).rejects.toEqual(
        failsWith('KAFKA_STORAGE_ERROR'),
      );
      await expect(
        world.broker.listOffsets({ ...ORDERS, at: { kind: 'earliest' } }),
      ).rejects.toEqual(failsWith('KAFKA_STORAGE_ERROR'));
      await expect(world.restore({ topic: 'orders', as: 'copy' })).rejects.toThrow(
        `${prefix}head is missing`,
      );
      await world.broker.deleteTopic('copy');
      await world.sleep(1000);
      expect(await reasonsOf(world)).toMatch(/stopped archiving orders\/0: .*head is missing/);
      await world.broker.ask(operations.resetArchive, ORDERS);
      await world.caughtUp('orders');
      expect(await world.offset('orders', 'earliest')).toBe(world.localStart('orders'));
    }));

  test('that is the target of a restore makes the restore pause while its uploads fail', () =>
    withArchive({}, async (world) => {
      await tier(world, 300);
      world.bucket.faultOf = (method) => (method === 'put' ? 'fail' : undefined);
      const restored = world.restore({ topic: 'orders', as: 'copy' });
      await world.sleep(3000);
      expect(await world.offset('copy', 'latest')).toBeLessThan(100);
      world.bucket.faultOf = () => undefined;
      await restored;
      expect(await world.read('copy')).toEqual(await world.read('orders'));
    }));

  test('deletes archived records according to DeleteRecords, retention.bytes and retention.ms', () =>
    withArchive({}, async (world) => {
      await tier(world, 100, { 'local.retention.bytes': '4000' });
      expect(await world.broker.deleteRecords({ ...ORDERS, beforeOffset: 13 })).toBe(13);
      await expect(fetchAt(world.broker, 'orders', 12)).rejects.toEqual(
        failsWith('OFFSET_OUT_OF_RANGE'),
      );
      await world.broker.alterTopicConfig('orders', { 'retention.bytes': '8500' });
      await world.sleep(3000);
      // Each record takes 170 bytes, so the limit of 8500 bytes equals 50 records. Retention
      // deletes only whole archive objects, so up to 10 extra records can remain.
      const { length } = await world.read('orders');
      expect([length >= 50, length <= 60]).toEqual([true, true]);
      await world.broker.alterTopicConfig('orders', { 'retention.ms': '0' });
      await world.until(
        'all objects have expired',
        async () => world.bucket.keys(await world.prefix('orders')).length === 1,
      );
      expect(await world.offset('orders', 'earliest')).toBeGreaterThanOrEqual(
        world.localStart('orders'),
      );
    }));

  test('keeps its archived records if the wall clock jumps ahead by more than retention.ms', () =>
    withArchive({}, async (world) => {
      const weekMs = 7 * 24 * 3_600_000;
      const configs = { 'retention.ms': String(weekMs), 'message.timestamp.type': 'LogAppendTime' };
      await tier(world, 60, configs);
      world.simulation.skewOf(hostOf(1)).wallMs += 3 * weekMs;
      await world.sleep(20_000);
      expect(await world.archived('orders')).toHaveLength(60);
      expect(await world.read('orders')).toHaveLength(60);
    }));

  test('keeps records with old timestamps until they are uploaded', () =>
    withArchive({}, async (world) => {
      const configs = { 'local.retention.ms': '0', 'retention.ms': '3600000' };
      await world.create('orders', { ...TIERED, ...configs });
      await world.broker.alterTopicConfig('orders', { 'message.timestamp.type': 'LogAppendTime' });
      await world.fill('orders', 10);
      await world.until('all segments are dropped', () => world.localStart('orders') === 10);
      await world.broker.alterTopicConfig('orders', { 'message.timestamp.type': 'CreateTime' });
      world.bucket.faultOf = (method) => (method === 'put' ? 'fail' : undefined);
      // With CreateTime, these records keep their timestamps from 1970, which are older than
      // `retention.ms`.
      await world.fill('orders', 10);
      await world.sleep(3000);
      world.bucket.faultOf = () => undefined;
      await world.sleep(3000);
      expect(await reasonsOf(world)).toBe('');
      expect(await world.read('orders')).toHaveLength(20);
    }));

  test('deletes its local segments according to retention.ms if no local retention limit is configured', () =>
    withArchive({}, async (world) => {
      await world.create('orders', { 'remote.storage.enable': 'true', 'retention.ms': '1000' });
      await world.fill('orders', 10);
      await world.until(
        'it is empty',
        async () => (await world.offset('orders', 'earliest')) === 10,
      );
    }));

  test('still frees local disk space according to retention.bytes while the bucket is unavailable', () =>
    withArchive({}, async (world) => {
      await tier(world);
      world.bucket.faultOf = () => 'fail';
      await world.fill('orders', 60);
      await world.broker.alterTopicConfig('orders', { 'retention.bytes': '2000' });
      await world.until('segments are deleted', () => world.localStart('orders') > 90);
      world.bucket.faultOf = () => undefined;
      await world.caughtUp('orders');
      expect(await reasonsOf(world)).toBe('');
    }));

  test('still serves its archived records on a broker that restarts from a metadata snapshot taken before tiering was enabled', () => {
    const limits = { host: { snapshotEveryBytes: 3000 }, metadataSegmentBytes: 1024 };
    return withArchive({ brokers: 3, limits }, async (world) => {
      const { broker, cluster } = world;
      await broker.createTopic({ name: 'orders', replicationFactor: 1, configs: SMALL_SEGMENTS });
      const id = (await world.use((one) => leaderOf(one, 'orders')))!;
      const metadata = cluster.replica(id, partitionKey(METADATA_PARTITION))!;
      // A broker whose snapshot lacks the claim cannot verify the bucket, and rightly waits.
      const { metadata: own } = cluster.node(id).memberParts;
      await world.until('the bucket is claimed', () => hasArchive(own.image));
      const createdAt = metadata.logEndOffset;
      for (let n = 0; metadata.log.base.position.nextOffset < createdAt; n += 1)
        await broker.alterTopicConfig('orders', { 'max.message.bytes': `${5000 + n}` });
      await broker.alterTopicConfig('orders', TIERED);
      await world.fill('orders', 60);
      await world.until('segments are dropped', () => world.localStart('orders') > 30);
      for (const one of cluster.ids) cluster.kill(one);
      // Restart only this broker. The metadata partition then has no quorum, so the broker has only
      // the metadata from its old snapshot.
      await cluster.startBroker(id);
      await world.sleep(3000);
      const restarted = cluster.broker(id);
      expect((await fetchAt(restarted, 'orders', 0)).batches).not.toEqual([]);
      const earliest = await restarted.listOffsets({ ...ORDERS, at: { kind: 'earliest' } });
      expect(earliest.offset).toBe(0);
    });
  });

  test("moves to another broker without copying the archived records to that broker's disk", () =>
    withArchive({}, async (world) => {
      await tier(world);
      await world.cluster.join(2);
      await world.sleep(2000);
      await world.use((one) =>
        one.ask(operations.movePartitions, {
          moves: [{ ...ORDERS, replicas: [nodeId(2)] }],
          reason: 'test',
        }),
      );
      await world.until('it has moved', async () => (await leaderOf(world.broker, 'orders')) === 2);
      expect(world.localStart('orders')).toBeGreaterThan(30);
      expect(await world.read('orders')).toHaveLength(60);
    }));

  test('rejects config changes that enable compaction or turn tiering off', () =>
    withArchive({}, async (world) => {
      await tier(world);
      const changes = [
        { 'cleanup.policy': 'compact' },
        { 'remote.storage.enable': null },
        { 'remote.log.copy.disable': 'true' },
      ];
      for (const change of changes as Record<string, string | null>[]) {
        await expect(world.broker.alterTopicConfig('orders', change)).rejects.toEqual(
          failsWith('INVALID_CONFIG'),
        );
      }
      await expect(world.create('table', { ...TIERED, ...COMPACTED })).rejects.toEqual(
        failsWith('INVALID_CONFIG'),
      );
    }));
});
