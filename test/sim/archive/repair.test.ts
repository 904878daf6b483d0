// Goal: an empty or damaged archive is repaired or reported. Method: simulated brokers, whose bucket
// loses objects. Unless a test is about the sweep, sweeps are as rare as in production.
import { expect, test } from 'vitest';
import {
  repairArchive,
  resetArchive,
  resetBucket,
} from '../../../src/broker/admin-operation-registry.ts';
import { expectedOf } from '../../../src/broker/admin-operations/reset-archive.ts';
import { ArchiveReader } from '../../../src/cli/restore/archive-reader.ts';
import { checkArchive } from '../../../src/cli/restore/verify-archive-checksums.ts';
import { describeRepair } from '../../../src/cli/archive-repair-text.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { StoreMisconfigured } from '../../../src/platform/object-store.ts';
import { DATA_DIRECTORY, hostOf } from '../../../src/sim/sim-cluster.ts';
import {
  COMPACTED,
  fetchAt,
  SMALL_SEGMENTS,
  tableOf,
  TIERED,
  withArchive,
  type ArchiveWorld,
  DELETE_DELAY_MS,
} from '../../support/archive-world.ts';
import { copyDirectory, removeDirectory } from '../../support/directory-copy.ts';
import { Operator } from '../../support/operator.ts';

const ORDERS = { topic: 'orders', partition: 0 };
const RARE_SWEEPS = { archiveLimits: { sweepIntervalMs: 1000 * 86_400_000 } };

async function reasonsOf({ broker }: ArchiveWorld): Promise<string> {
  return (await broker.clusterHealth()).reasons.join(' ');
}

async function archive(world: ArchiveWorld, configs: Record<string, string>): Promise<string[]> {
  await world.create('orders', configs);
  for (let n = 0; n < 80; n += 1) await world.write('orders', `${n}`, `${n}`.padEnd(100, '.'));
  await world.caughtUp('orders');
  const [prefix, stored] = [await world.prefix('orders'), await world.stored('orders')];
  const keys: string[] = [];
  for await (const { name } of stored.objectsOf((await world.head('orders')).entries)) {
    keys.push(prefix + name);
  }
  return keys;
}

test('an idle topic is uploaded again after `archive reset --bucket`', () =>
  withArchive(RARE_SWEEPS, async (world) => {
    await archive(world, {});
    world.bucket.objects.clear();
    await world.sleep(3000);
    await world.broker.ask(resetBucket, {});
    await world.sleep(5000);
    expect(await world.archived('orders')).toHaveLength(80);
  }));

test.each([
  ['plain', SMALL_SEGMENTS],
  ['compacted', COMPACTED],
])('the sweep uploads the missing objects of a %s topic again', (_, configs) =>
  withArchive({}, async (world) => {
    const keys = await archive(world, configs);
    for (const key of keys.filter((__, at) => at !== 1)) world.bucket.objects.delete(key);
    await world.sleep(10_000);
    expect(tableOf(await world.archived('orders'))).toEqual(tableOf(await world.read('orders')));
    expect(await reasonsOf(world)).toBe('');
  }),
);

test('local retention does not drop the last copy of a missing object', () =>
  withArchive({ ...RARE_SWEEPS, brokers: 3 }, async (world) => {
    const keys = await archive(world, { ...TIERED, 'local.retention.bytes': '-1' });
    world.bucket.objects.delete(keys[2]!);
    await world.broker.alterTopicConfig('orders', TIERED);
    await world.until('segments are dropped', () => world.localStart('orders') > 60);
    expect(await world.archived('orders')).toHaveLength(80);
  }));

test('health names the offsets of a missing object that has no local copy, until it is back', () =>
  withArchive({}, async (world) => {
    const [key] = await archive(world, TIERED);
    await world.until('segments are dropped', () => world.localStart('orders') > 60);
    const object = world.bucket.objects.get(key!)!;
    world.bucket.objects.delete(key!);
    await world.sleep(6000);
    expect(await reasonsOf(world)).toMatch(/offsets 0 to \d+ of orders\/0: .* is missing/);
    await world.fill('orders', 1);
    await world.caughtUp('orders');
    world.bucket.objects.set(key!, object);
    await world.sleep(2000);
    expect(await reasonsOf(world)).toBe('');
  }));

test('health reports downloads that the bucket refuses', () =>
  withArchive(RARE_SWEEPS, async (world) => {
    const [first] = await archive(world, TIERED);
    await world.until('segments are dropped', () => world.localStart('orders') > 60);
    world.bucket.faultOf = (_, key) => {
      if (key === first) throw new StoreMisconfigured('status 403 (InvalidObjectState)');
      return undefined;
    };
    await fetchAt(world.broker, 'orders', 0).catch(() => undefined);
    await world.sleep(3000);
    expect(await reasonsOf(world)).toMatch(/orders\/0: .*InvalidObjectState/);
  }));

test('health reports a bucket that also refuses the objects that are uploaded again', () =>
  withArchive(RARE_SWEEPS, async (world) => {
    await archive(world, { ...TIERED, 'local.retention.bytes': '-1' });
    const prefix = await world.prefix('orders');
    world.bucket.faultOf = (method, key) => {
      if (method !== 'get' || !key.startsWith(prefix) || key.endsWith('/head')) return undefined;
      throw new StoreMisconfigured('status 403 (AccessDenied)');
    };
    await world.broker.alterTopicConfig('orders', TIERED);
    await world.sleep(15_000);
    expect(await reasonsOf(world)).toMatch(/orders\/0: .*AccessDenied/);
    expect(world.localStart('orders')).toBe(0);
  }));

test('`archive check` fails for a partition that is far behind the catalogs', () =>
  withArchive({}, async (world) => {
    const problem = async () =>
      (await checkArchive(await ArchiveReader.find(world.bucket.store()), 'orders')).partitions[0]!
        .problem;
    await archive(world, {});
    const prefix = await world.prefix('orders');
    world.bucket.faultOf = (method, key) =>
      key.startsWith(prefix) || method === 'delete' ? 'fail' : undefined;
    await world.fill('orders', 5);
    await world.sleep(5000);
    expect(await problem()).toBeUndefined();
    await world.sleep(60_000);
    expect(await problem()).toMatch(/behind.* offset 85/);
  }));

/** Archives 80 records and 20 more. Then undoes those 20 on the disk, and writes `count` others. */
async function putDirectoryBack(
  world: ArchiveWorld,
  configs: Record<string, string>,
  count: number,
  undoneTrim?: number,
) {
  const { cluster, bucket } = world;
  const disk = world.simulation.disk(hostOf(1));
  const [data, copy] = [
    { disk, path: DATA_DIRECTORY },
    { disk, path: '/copy' },
  ];
  const write = async (records: number, value: string): Promise<void> => {
    await cluster.startBroker(1);
    await world.sleep(2000);
    for (let n = 0; n < records; n += 1)
      await world.write('orders', `${value} ${n}`, value.padEnd(100));
  };
  await archive(world, configs);
  if (configs === TIERED)
    await world.until('segments are dropped', () => world.localStart('orders') > 60);
  await cluster.stopBroker(1);
  await copyDirectory(data, copy);
  await write(20, 'undone');
  await world.caughtUp('orders');
  if (undoneTrim !== undefined)
    await world.broker.deleteRecords({ ...ORDERS, beforeOffset: undoneTrim });
  await cluster.stopBroker(1);
  await removeDirectory(data);
  await copyDirectory(copy, data);
  bucket.faultOf = () => 'fail';
  await write(count, 'kept');
  bucket.faultOf = () => undefined;
  await world.sleep(5000);
}

test('records that are written after the directories were put back are not replaced by archived ones', () =>
  withArchive({}, async (world) => {
    await putDirectoryBack(world, TIERED, 60);
    const values = (await world.read('orders')).slice(80).map(([, , value]) => value!.trim());
    expect(values).toEqual(Array.from({ length: 60 }, () => 'kept'));
    expect(await reasonsOf(world)).toMatch(/records that its log does not have/);
  }));

test.each([
  ['tiered', 0, TIERED],
  ['tiered', 7, TIERED],
  ['tiered', 60, TIERED],
  ['plain', 7, SMALL_SEGMENTS],
  ['compacted', 60, COMPACTED],
])(
  'a repair sets aside where a diverged %s topic with %i new records differs',
  (_, count, configs) =>
    withArchive({}, async (world) => {
      await putDirectoryBack(world, configs, count);
      const { broker } = world;
      expect((await broker.clusterHealth()).commands).toEqual([
        'npx flotilla archive repair orders/0',
      ]);
      const [before, atMs] = [await world.head('orders'), world.nowMs - 1000];
      const plan = await broker.ask(repairArchive, { ...ORDERS, mode: 'plan-repair' });
      expect(describeRepair('orders/0', plan)).toContain('sets aside offsets 80 to 99');
      expect(await world.head('orders')).toEqual(before);
      expect(await broker.ask(repairArchive, { ...ORDERS, mode: 'repair' })).toEqual(plan);
      await world.caughtUp('orders');
      const rows = await world.read('orders');
      expect(rows).toHaveLength(80 + count);
      expect(await world.archived('orders')).toEqual(rows);
      expect((await world.archived('orders', atMs)).at(-1)).toEqual([
        99,
        'undone 19',
        'undone'.padEnd(100),
      ]);
      expect(await reasonsOf(world)).toBe('');
      expect(await broker.ask(repairArchive, { ...ORDERS, mode: 'repair' })).toEqual({
        kind: 'none',
      });

      await world.sleep(DELETE_DELAY_MS + 10_000);
      const copy = await new Operator(world, []).restore(1, describeRepair('orders/0', plan));
      expect(copy).toEqual(Array.from({ length: 20 }, () => 'undone'.padEnd(100)));
    }),
);

test.each([7, 60])(
  'a repair archives all %i new records, although a lost trim had their offsets',
  (count) =>
    withArchive({}, async (world) => {
      await putDirectoryBack(world, TIERED, count, 93);
      await world.broker.ask(repairArchive, { ...ORDERS, mode: 'repair' });
      await world.sleep(5000);
      for (const rows of [await world.read('orders'), await world.archived('orders')])
        expect(rows.filter(([offset]) => offset >= 80)).toHaveLength(count);
    }),
);

test('a bucket that denies deletes still has its missing objects replaced', () =>
  withArchive({ settings: { 'remote.delete.delay.ms': 0 } }, async (world) => {
    const keys = await archive(world, {});
    world.bucket.faultOf = (method) => (method === 'delete' ? 'fail' : undefined);
    await world.broker.deleteRecords({ ...ORDERS, beforeOffset: 20 });
    await world.sleep(5000);
    world.bucket.objects.delete(keys.at(-2)!);
    await world.sleep(15_000);
    expect(await world.archived('orders')).toHaveLength(60);
  }));

test('the plan of a reset says which records only the archive has', () =>
  withArchive({}, async (world) => {
    await archive(world, TIERED);
    await world.until('segments are dropped', () => world.localStart('orders') > 60);
    const describe = async () =>
      describeRepair(
        'orders/0',
        await world.broker.ask(repairArchive, { ...ORDERS, mode: 'plan-reset' }),
      );
    const last = world.localStart('orders') - 1;
    expect(await describe()).toMatch(
      new RegExp(`drops offsets 0 to 79 \\(.+\\), of which the log lacks offsets 0 to ${last}\\.`),
    );
    world.bucket.objects.delete(`${await world.prefix('orders')}head`);
    expect(await describe()).toContain(`every archived record before offset ${last + 1}`);
  }));

test('a confirmed reset is refused if it would lose more than its plan showed', () =>
  withArchive({}, async (world) => {
    const confirmed = async () => {
      const plan = await world.broker.ask(repairArchive, { ...ORDERS, mode: 'plan-reset' });
      return { ...ORDERS, ...expectedOf(plan) };
    };
    const local = { ...TIERED, 'local.retention.bytes': '-1' };
    await archive(world, local);
    const ofDeleted = await confirmed();
    await world.broker.deleteTopic('orders');
    await archive(world, local);
    await expect(world.broker.ask(resetArchive, ofDeleted)).rejects.toThrow('in the meantime');

    // Records that the log has too do not count.
    const beforeWrite = await confirmed();
    await world.write('orders', 'new', 'record');
    await world.caughtUp('orders');
    await world.broker.ask(resetArchive, beforeWrite);
    await world.caughtUp('orders');

    const beforeTiering = await confirmed();
    await world.broker.alterTopicConfig('orders', TIERED);
    await world.until('segments are dropped', () => world.localStart('orders') > 60);
    await expect(world.broker.ask(resetArchive, beforeTiering)).rejects.toThrow('in the meantime');
    expect(await world.read('orders')).toHaveLength(81);
    await world.broker.ask(resetArchive, await confirmed());
  }));

test('uploads continue after a gap, which the head records', () =>
  withArchive({ brokers: 3 }, async (world) => {
    await archive(world, TIERED);
    world.bucket.faultOf = () => 'fail';
    await world.fill('orders', 60);
    await world.broker.alterTopicConfig('orders', { 'retention.bytes': '2000' });
    await world.until('segments are deleted', () => world.localStart('orders') > 110);
    await world.broker.alterTopicConfig('orders', { 'retention.bytes': '-1' });
    await world.sleep(1000);
    world.bucket.faultOf = () => undefined;
    await world.caughtUp('orders');
    const { gaps } = await world.head('orders');
    expect(gaps).toMatchObject([{ from: 80 }]);
    const expected = [...Array(140).keys()].filter(
      (offset) => offset < 80 || offset >= gaps![0]!.to,
    );
    expect((await world.read('orders')).map(([offset]) => offset)).toEqual(expected);
    expect(await reasonsOf(world)).toBe('');
    expect(world.logLines.filter((line) => line.includes('archive-gap'))).toHaveLength(1);
    const { partitions } = await checkArchive(
      await ArchiveReader.find(world.bucket.store()),
      'orders',
    );
    expect(partitions).toMatchObject([{ gaps }]);
  }));

test('no gap is recorded while another replica has its records', () =>
  withArchive({ brokers: 3 }, async (world) => {
    const { broker, cluster } = world;
    await archive(world, TIERED);
    await world.use((one) => one.transferLeadership(ORDERS, nodeId(1)));
    world.bucket.faultOf = () => 'fail';
    await world.use(() => world.fill('orders', 60));
    await world.sleep(1000);
    await cluster.stopBroker(3);
    await broker.alterTopicConfig('orders', { 'retention.bytes': '2000' });
    await world.until('segments are deleted', () => world.localStart('orders') > 110);
    await broker.alterTopicConfig('orders', { 'retention.bytes': '-1' });
    await cluster.startBroker(3);
    await world.sleep(3000);
    world.bucket.faultOf = () => undefined;
    await world.sleep(3000);
    expect((await broker.clusterHealth()).commands).toEqual([
      'npx flotilla partition transfer-leadership orders -p 0:3',
    ]);
    await broker.transferLeadership(ORDERS, nodeId(3));
    await world.caughtUp('orders');
    expect(await world.archived('orders')).toHaveLength(140);
  }));

test('`archive reset --bucket` fails until the new archive has been started', () =>
  withArchive({}, async (world) => {
    await archive(world, {});
    world.bucket.objects.clear();
    world.bucket.faultOf = () => 'fail';
    await expect(world.broker.ask(resetBucket, {})).rejects.toThrow('has not started');
    world.bucket.faultOf = () => undefined;
    await world.broker.ask(resetBucket, {});
    expect(world.bucket.keys().filter((key) => key.endsWith('/owner'))).toHaveLength(1);
  }));

/** Leaves a compacted log of about 50 objects, which has to be uploaded as a whole. */
async function compactDuringOutage(world: ArchiveWorld): Promise<string> {
  await world.create('table', COMPACTED);
  await world.sleep(1000);
  world.bucket.faultOf = () => 'fail';
  for (let n = 0; n < 210; n += 1) await world.write('table', `${n % 200}`, 'x'.repeat(400));
  await world.until('it is compacted', async () => (await world.read('table')).length < 210);
  return world.prefix('table');
}

test('the upload of a whole compacted topic finishes although every tenth PUT fails', () =>
  withArchive({}, async (world) => {
    const prefix = await compactDuringOutage(world);
    let puts = 0;
    world.bucket.faultOf = (method, key) =>
      method === 'put' && key.startsWith(prefix) && ++puts % 10 === 0 ? 'lose-response' : undefined;
    await world.sleep(10_000);
    expect(tableOf(await world.archived('table')).size).toBe(200);
  }));

test('the objects of failed rounds are deleted while rounds keep failing', () =>
  withArchive({}, async (world) => {
    await archive(world, {});
    const prefix = await world.prefix('orders');
    const { length } = world.bucket.keys(prefix);
    // Each object is stored, but its round fails.
    world.bucket.faultOf = (method, key) =>
      method === 'put' && key.startsWith(prefix) && !key.endsWith('/head')
        ? 'lose-response'
        : undefined;
    await world.fill('orders', 1);
    await world.sleep(20_000);
    expect(world.bucket.keys(prefix).length - length).toBeLessThan(10);
  }));

test('a store that rejects every update of a head is reported, and no other broker is blamed', () =>
  withArchive({}, async (world) => {
    await archive(world, {});
    world.bucket.rejectsUpdates = true;
    await world.fill('orders', 1);
    await world.sleep(2000);
    expect(world.logLines.join()).toMatch(
      /archive-upload-failed.*although the head has not changed/,
    );
  }));

test('a reset of a protected topic is refused if only the archive has some records', () =>
  withArchive({}, async (world) => {
    const configs = { ...TIERED, 'delete.topic.enable': 'false' };
    await archive(world, { ...configs, 'local.retention.bytes': '-1' });
    await world.broker.ask(resetArchive, ORDERS);
    await world.broker.alterTopicConfig('orders', configs);
    await world.until('segments are dropped', () => world.localStart('orders') > 60);
    await expect(world.broker.ask(resetArchive, ORDERS)).rejects.toThrow('protected');
    expect(await world.read('orders')).toHaveLength(80);
    world.bucket.objects.delete(`${await world.prefix('orders')}head`);
    await expect(world.broker.ask(resetArchive, ORDERS)).rejects.toThrow('protected');
  }));
