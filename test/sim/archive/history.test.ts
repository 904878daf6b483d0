// Goal: what the archive drops stays restorable for remote.delete.delay.ms, and is deleted after it.
// Method: simulated brokers with a bucket in memory, which is read as of an earlier time.
import { expect, test } from 'vitest';
import { movePartitions, resetArchive } from '../../../src/broker/admin-operation-registry.ts';
import { purgeArchive } from '../../../src/cli/archive-purge.ts';
import { ArchiveReader } from '../../../src/cli/restore/archive-reader.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { orphansIn } from '../../support/archive-scenario.ts';
import {
  archivedRows,
  COMPACTED,
  DELETE_DELAY_MS,
  SMALL_SEGMENTS,
  TIERED,
  withArchive,
  type ArchiveWorld,
} from '../../support/archive-world.ts';
import { leaderOf } from '../../support/sim-broker.ts';

const ORDERS = { topic: 'orders', partition: 0 };
const DAY_MS = 86_400_000;

async function archive(world: ArchiveWorld, configs: Record<string, string>) {
  await world.create('orders', configs);
  for (let n = 0; n < 50; n += 1) await world.write('orders', `${n}`, `${n}`.padEnd(100, '.'));
  await world.caughtUp('orders');
  await world.sleep(3000);
  if (configs === TIERED) await world.until('it is tiered', () => world.localStart('orders') > 25);
  const stored = await world.stored('orders');
  const [rows, atMs] = [await archivedRows(stored), world.nowMs];
  expect(rows).toHaveLength(50);
  await world.sleep(1000);
  const isRestorable = async () =>
    expect((await archivedRows(stored, atMs)).slice(0, 50)).toEqual(rows);
  return { rows, isRestorable };
}

const trim = ({ broker }: ArchiveWorld) => broker.deleteRecords({ ...ORDERS, beforeOffset: 50 });
const expire = ({ broker }: ArchiveWorld) =>
  broker.alterTopicConfig('orders', { 'retention.ms': '0' });
const reset = ({ broker }: ArchiveWorld) => broker.ask(resetArchive, ORDERS);
async function overwrite(world: ArchiveWorld): Promise<void> {
  for (let n = 0; n < 200; n += 1) await world.write('orders', `${n % 50}`, 'new'.padEnd(100));
}

test.each([
  ['delete-records', 'plain', SMALL_SEGMENTS, trim],
  ['delete-records', 'tiered', TIERED, trim],
  ['retention', 'plain', SMALL_SEGMENTS, expire],
  ['retention', 'tiered', TIERED, expire],
  ['compaction', 'compacted', COMPACTED, overwrite],
  ['reset', 'tiered', TIERED, reset],
])('what %s drops from a %s topic stays for the delay, and no longer', (cause, _, configs, drop) =>
  withArchive({ archiveLimits: { sweepIntervalMs: DAY_MS } }, async (world) => {
    const { rows, isRestorable } = await archive(world, configs);
    await drop(world);
    await world.sleep(DELETE_DELAY_MS - 2000);
    expect(await world.archived('orders')).not.toContainEqual(rows[0]);
    await isRestorable();
    expect(world.logLines.join('\n')).toMatch(new RegExp(`archive-records-dropped.*${cause}`));
    await world.sleep(DELETE_DELAY_MS / 2 + 2000);
    expect(orphansIn(world.bucket)).toEqual([]);
    expect(world.logLines.join('\n')).toContain('archive-objects-deleted');
  }),
);

test('the reset of a corrupt head keeps its objects for the delay', () =>
  withArchive({}, async (world) => {
    await archive(world, TIERED);
    const prefix = await world.prefix('orders');
    const { entries } = await world.head('orders');
    world.bucket.objects.get(`${prefix}head`)!.bytes[30]! ^= 1;
    await reset(world);
    await world.sleep(DELETE_DELAY_MS - 2000);
    expect(world.bucket.keys(prefix)).toEqual(
      expect.arrayContaining(entries.map(({ name }) => prefix + name)),
    );
    await world.until('they are deleted', () => orphansIn(world.bucket).length === 0);
  }));

test.each([
  ['is a week ahead', 7 * DAY_MS, DELETE_DELAY_MS],
  ['is a week behind', -7 * DAY_MS, DELETE_DELAY_MS],
  ['is right, but which has no delay', 0, 0],
])('a leader whose clock %s deletes nothing early', (_, skewMs, delayMs) =>
  withArchive(
    { brokers: 3, settingsOf: (id) => (id === 4 ? { 'remote.delete.delay.ms': delayMs } : {}) },
    async (world) => {
      const { cluster, simulation } = world;
      // A new broker cannot notice that its clock has jumped.
      simulation.skewOf(hostOf(4)).wallMs += skewMs;
      await cluster.join(4);
      await world.sleep(35_000);
      const { isRestorable } = await archive(world, TIERED);
      const moves = [{ ...ORDERS, replicas: [nodeId(4)] }];
      await world.use((broker) => broker.ask(movePartitions, { moves, reason: 'test' }));
      await world.until('it has moved', async () => (await leaderOf(world.broker, 'orders')) === 4);
      await world.use(() => trim(world));
      await world.sleep(DELETE_DELAY_MS - 2000);
      await isRestorable();
      await world.until('they are deleted', () => orphansIn(world.bucket).length === 0);
    },
  ),
);

test('the delay also applies to deleted topics and catalogs', () =>
  withArchive({ settings: { 'remote.delete.delay.ms': 90_000 } }, async (world) => {
    const { isRestorable } = await archive(world, {});
    const [prefix, catalog] = [
      await world.prefix('orders'),
      world.bucket.keys().find((key) => key.includes('/catalog/'))!,
    ];
    await world.broker.deleteTopic('orders');
    await world.sleep(75_000);
    await isRestorable();
    expect(world.bucket.objects.has(catalog)).toBe(true);
    await world.sleep(25_000);
    expect(world.bucket.keys(prefix)).toEqual([]);
    expect(world.bucket.objects.has(catalog)).toBe(false);
  }));

test('retention that has work in every round retains one head in twelve rounds', () =>
  withArchive({ archiveLimits: { dropIntervalMsMax: DAY_MS } }, async (world) => {
    await world.create('orders', { ...TIERED, 'retention.bytes': '4000' });
    for (let round = 0; round < 48; round += 1) {
      await world.fill('orders', 6);
      await world.sleep(500);
    }
    expect((await world.head('orders')).start).toBeGreaterThan(150);
    expect((await (await world.stored('orders')).listRetained()).length).toBeLessThanOrEqual(5);
  }));

test('`archive purge` erases trimmed records and deleted topics at once, and nothing else', () =>
  withArchive({}, async (world) => {
    const store = world.bucket.store();
    const purge = async (name: string): Promise<string> => {
      let output = '';
      for await (const { text } of purgeArchive(store, await ArchiveReader.find(store), name))
        output += text;
      return output;
    };
    await archive(world, TIERED);
    const deletedPrefix = await world.prefix('orders');
    await world.broker.deleteTopic('orders');
    const { rows } = await archive(world, TIERED);
    await world.broker.deleteRecords({ ...ORDERS, beforeOffset: 30 });
    expect(await purge('orders')).toMatch(
      /Erased the deleted topic orders.*Erased \d+ objects of orders\/0/,
    );
    expect(world.bucket.keys(deletedPrefix)).toEqual([]);
    expect(orphansIn(world.bucket)).toEqual([]);
    expect(await world.archived('orders', 0)).toEqual(rows.slice(30));
    await expect(purge('unknown')).rejects.toThrow('No catalog has a topic unknown');
  }));

test.each([
  ['deleted', ({ broker }: ArchiveWorld) => broker.deleteTopic('orders')],
  ['trimmed', trim],
])('`archive purge` erases nothing if the topic is %s during its question', (_what, change) =>
  withArchive({}, async (world) => {
    const store = world.bucket.store();
    const { isRestorable } = await archive(world, TIERED);
    const source = await ArchiveReader.find(store);
    const purge = (meanwhile: () => Promise<unknown>) =>
      Array.fromAsync(
        purgeArchive(store, source, 'orders', async () => {
          await meanwhile();
          await world.sleep(3000);
        }),
      );
    await purge(() => world.write('orders', 'new', 'record'));
    await expect(purge(() => change(world))).rejects.toThrow('Nothing was erased');
    await isRestorable();
  }),
);

test('a compaction lag below the upload interval does not upload the whole topic in every round', () =>
  withArchive({ settings: { 'remote.upload.interval.ms': 3000 } }, async (world) => {
    await world.create('orders', { ...COMPACTED, 'max.compaction.lag.ms': '500' });
    for (let n = 0; n < 100; n += 1) await world.write('orders', `${n}`, 'x'.repeat(400));
    await world.caughtUp('orders');
    for (let n = 0; n < 30; n += 1) {
      await world.write('orders', '0', `${n}`);
      await world.sleep(1000);
    }
    await world.caughtUp('orders');
    expect(world.logLines.filter((line) => line.includes('archive-records-dropped'))).toEqual([]);
    await world.until('it is compacted', async () => (await world.read('orders')).length === 100);
  }));
