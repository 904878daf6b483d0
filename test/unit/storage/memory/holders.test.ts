// Goal: whoever holds pooled bytes keeps them for as long as they are needed.
// Method: slabs are overwritten when they are released. A slow disk
// keeps a write in flight while the log drops the batch.
import { expect, onTestFinished, test, vi } from 'vitest';
import { offset } from '../../../../src/model/ids.ts';
import { ORIGIN } from '../../../../src/model/log-position.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { Lease } from '../../../../src/storage/memory/slab-pool.ts';
import { entryBytes } from '../../../../src/storage/segments/encode-segment-write.ts';
import { holdWrites, Process } from '../../../support/journal-process.ts';
import { EntryMaker } from '../../../support/log-entries.ts';
import { turnsOfTimers } from '../../../support/log-rig.ts';
import { testPool } from '../../../support/slabs.ts';

const JOURNALED = 5000;
const DIRECT = 40_000;

async function start(disk: SimDisk, valueBytes: number) {
  await disk.makeDirectory('/data');
  const process = new Process(disk);
  // Each slab is so sparse that `releaseIdle` moves its batch out.
  process.pool = testPool(valueBytes * 5);
  await process.start({ count: 1 });
  return { process, log: process.logs[0]!, recorder: process.recorders[0]!, pool: process.pool };
}

test.each([
  ['journal', '/journal/', JOURNALED],
  ['segment', '.log', DIRECT],
])('a %s write keeps its slab while the pool moves the batch', async (_, path, valueBytes) => {
  const disk = new SimDisk();
  const release = holdWrites(disk, path);
  const { log, recorder, pool } = await start(disk, valueBytes);
  const entries = new EntryMaker().batches(1, { valueBytes });
  log.append(entries);
  await turnsOfTimers(5);
  pool.store(new Uint8Array(valueBytes * 5)).release();
  pool.releaseIdle();
  release();
  await recorder.synced();
  const { log: recovered } = await start(disk.clone('process'), valueBytes);
  expect(await recovered.readEntries(ORIGIN, log.lastPosition)).toEqual(entries);
});

test.each([
  ['journal', JOURNALED],
  ['segment', DIRECT],
])('a %s write that cannot be encoded releases its slabs', async (_, valueBytes) => {
  const { process, log, pool } = await start(new SimDisk(), valueBytes);
  const borrow = vi.spyOn(Lease.prototype, 'borrow');
  onTestFinished(() => borrow.mockRestore());
  borrow.mockImplementationOnce(function (this: Lease, bytes) {
    this.borrow(bytes);
    throw new Error('The encoder has a bug.');
  });
  log.append(new EntryMaker().batches(1, { valueBytes }));
  await turnsOfTimers(20);
  expect(borrow.mock.results[0]?.type).toBe('throw');
  await log.close();
  await process.journal.close();
  expect(pool.references).toBe(0);
});

test('the tail keeps a truncated batch readable for a write that has taken it', async () => {
  const disk = new SimDisk();
  const { process, log, recorder } = await start(disk, DIRECT);
  const maker = new EntryMaker();
  const entries = maker.batches(2, { valueBytes: DIRECT });
  const stop = disk.onOperation(({ operation, path }) => {
    if (operation !== 'open' || !path.endsWith('.log')) return;
    stop();
    log.truncate(entries[0]!.end);
  });
  log.append(entries);
  await turnsOfTimers(20);
  expect(log.syncedPosition).toEqual(entries[0]!.end);
  await recorder.synced();
  await process.stop();
});

test('a reader keeps its batches after the log has closed', async () => {
  const { process, log, recorder } = await start(new SimDisk(), JOURNALED);
  const entries = new EntryMaker().batches(2, { valueBytes: JOURNALED });
  log.append(entries);
  await recorder.synced();
  const first = await log.readBatches(offset(0), offset(1), Infinity);
  const all = await log.readEntries(ORIGIN, log.lastPosition);
  await process.stop();
  expect(first).toEqual([entryBytes(entries[0]!)]);
  expect(all).toEqual(entries);
});

test('the read cache keeps its batches until the log closes', async () => {
  const disk = new SimDisk();
  const before = await start(disk, DIRECT);
  const entries = new EntryMaker().batches(2, { valueBytes: DIRECT });
  before.log.append(entries);
  await before.process.stop();
  const { process, log, pool } = await start(disk, DIRECT);
  for (let reader = 0; reader < 3; reader += 1) {
    const batches = await log.readBatches(offset(0), offset(2), 1 << 20);
    expect(batches).toEqual(entries.map((entry) => entryBytes(entry)));
  }
  expect(pool.references).toBe(2);
  await process.stop();
});
