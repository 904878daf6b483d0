// Goal: a corrupt range in the middle of a log is repaired from another replica, even if the power
// fails during the repair.
//
// Method: start with two identical logs, and corrupt one of them at many different positions.
import { describe, expect, test } from 'vitest';
import type { LogEntry } from '../../../../src/model/log-entry.ts';
import { ORIGIN } from '../../../../src/model/log-position.ts';
import { baseOffsetAt } from '../../../../src/record/batch-header.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { LogDamage, type FetchEntries } from '../../../../src/storage/log.ts';
import { CLEAN_STOP } from '../../../../src/storage/log-files.ts';
import type { SegmentedLog } from '../../../../src/storage/segmented-log.ts';
import { LogRecorder } from '../../../support/log-recorder.ts';
import { DIRECTORY, LogRig, openLog, turnsOfTimers } from '../../../support/log-rig.ts';

const FIRST = `${DIRECTORY}/00000000000000000000.log`;
const noOtherPart: FetchEntries = () => Promise.reject(new Error('only one part is damaged'));

/**
 * Builds a log that spans several segments. It contains record batches of various sizes from
 * several terms, and the entry that starts each term. Most writes contain more than one entry.
 */
async function writtenLog(): Promise<LogRig> {
  const rig = await new LogRig(new SimDisk()).open();
  for (let write = 0; write < 12; write += 1) {
    if (write % 5 === 0) rig.maker.term = (1 + write / 5) as typeof rig.maker.term;
    const markers = write % 5 === 0 ? [rig.maker.termStart()] : [];
    const shape = { records: 1 + (write % 3), valueBytes: 20 + write * 7 };
    rig.append([...markers, ...rig.maker.batches(1 + (write % 4), shape)]);
    await rig.recorder.synced();
  }
  return rig;
}

async function readAll(log: SegmentedLog): Promise<readonly LogEntry[]> {
  return log.readEntries(ORIGIN, log.lastPosition);
}

/** Returns how many ranges were rewritten. */
async function repairAll(log: SegmentedLog, other: SegmentedLog): Promise<number> {
  for (let count = 0; ; count += 1) {
    const range = await log.repairer.firstUnreadable(ORIGIN);
    if (range === undefined) return count;
    const fetch: FetchEntries = async ({ from, to }) => other.readEntries(from, to);
    await log.repairer.repair(await fetch(range), fetch);
  }
}

describe('an unreadable range of a log', () => {
  test('is found and rewritten, wherever the bad byte is', async () => {
    const rig = await writtenLog();
    const { log: other } = rig;
    const all = await other.readEntries(ORIGIN, other.lastPosition);
    const size = rig.disk.fileAt(FIRST)!.size;
    for (let at = 0; at < size; at += 97) {
      const disk = rig.disk.clone('process');
      const log = await openLog(disk, { tailCacheBytes: 0 });
      disk.corrupt(FIRST, at, 0xff);
      await expect(readAll(log)).rejects.toThrow(LogDamage);
      expect(await repairAll(log, other)).toBe(1);
      expect(await readAll(log)).toEqual(all);
      await log.close();
    }
  });

  test('is repaired from another replica even if that replica has removed some of the records through compaction', async () => {
    const rig = await writtenLog();
    const other = await openLog(rig.disk.clone('process'), { tailCacheBytes: 0 });
    const { lastPosition: end } = other;
    for (let from = ORIGIN; ;) {
      const range = other.rewriter.next(from, end);
      if (range === undefined) break;
      from = (await other.rewriter.rewrite(range, (batch) =>
        baseOffsetAt(batch) % 2 ? batch : undefined,
      ))!;
    }
    const left = (await readAll(other)).filter(({ kind }) => kind !== 'gap');
    const { size } = rig.disk.fileAt(FIRST)!;
    let gaps = 0;
    for (let at = 0; at < size; at += 150) {
      const disk = rig.disk.clone('process');
      const log = await openLog(disk, { tailCacheBytes: 0 });
      const recorder = new LogRecorder(log);
      disk.corrupt(FIRST, at, 0xff);
      disk.corrupt(FIRST, (at + 500) % size, 0xff);
      expect(await repairAll(log, other)).toBeGreaterThan(0);
      expect(recorder.failures).toEqual([]);
      const repaired = await readAll(log);
      expect(repaired).toEqual(expect.arrayContaining(left));
      gaps += repaired.filter(({ kind }) => kind === 'gap').length;
      const again = await openLog(disk.clone('power'), { tailCacheBytes: 0 });
      expect(await readAll(again)).toEqual(repaired);
      await log.close();
    }
    expect(gaps).toBeGreaterThan(3);
  });

  test('is protected by the recorded end of the log for as long as its repair is being written', async () => {
    const rig = await writtenLog();
    const all = await readAll(rig.log);
    const disk = rig.disk.clone('process');
    const log = await openLog(disk, { tailCacheBytes: 0 });
    disk.corrupt(FIRST, 300, 0xff);
    const open = disk.open.bind(disk);
    let release: (() => void) | undefined;
    disk.open = async (path, mode) => {
      if (path === FIRST && mode === 'write-through')
        await new Promise<void>((resolve) => (release = resolve));
      return open(path, mode);
    };
    const fetch: FetchEntries = async ({ from, to }) => rig.log.readEntries(from, to);
    const range = await log.repairer.firstUnreadable(ORIGIN);
    const repaired = log.repairer.repair(await fetch(range!), fetch);
    await expect.poll(() => release).toBeDefined();
    await turnsOfTimers(20);
    const cut = disk.clone('power');
    expect(cut.fileAt(`${DIRECTORY}/${CLEAN_STOP}`)).toBeDefined();
    await expect(openLog(cut)).rejects.toThrow('this is damage and not a torn write');
    release!();
    await repaired;
    expect(await readAll(log)).toEqual(all);
  });

  test('is repaired when its cause is a bad sector', async () => {
    const rig = await writtenLog();
    const disk = rig.disk.clone('process');
    const log = await openLog(disk, { tailCacheBytes: 0 });
    disk.failNext('read', FIRST, 'io');
    disk.failNext('read', FIRST, 'io');
    await expect(readAll(log)).rejects.toThrow(LogDamage);
    expect(await repairAll(log, rig.log)).toBe(1);
    expect(await log.repairer.firstUnreadable(ORIGIN)).toBeUndefined();
  });

  test.each([
    ['second-to-last', 200],
    ['last', 100],
  ])(
    'in the %s write loses no durable data if the power fails during its repair',
    async (write, distance) => {
      const rig = await writtenLog();
      // Append small batches, so that a single repair overwrites two of them. This is the risky
      // case: a power failure during the repair could damage both batches, and leave no evidence in
      // the file that the first one had been synced.
      for (let count = 0; count < 6; count += 1) {
        rig.append(rig.maker.batches(1));
        await rig.recorder.synced();
      }
      const all = await readAll(rig.log);
      const disk = rig.disk.clone('process');
      const log = await openLog(disk, { tailCacheBytes: 0 });
      const last = (await disk.list(DIRECTORY)).findLast(({ name }) => name.endsWith('.log'))!;
      const path = `${DIRECTORY}/${last.name}`;
      disk.corrupt(path, disk.fileAt(path)!.size - distance, 0xff);
      const images: SimDisk[] = [];
      disk.onOperation((record) => {
        const isTheWrite = record.operation === 'write' && record.path === path;
        // Recovery cannot distinguish damage in the log's last write from a torn write. So in that
        // test case, start simulating power failures only once the repair writes to the segment
        // file.
        if (write === 'last' && !isTheWrite && images.length === 0) return;
        for (let seed = 0; seed < (isTheWrite ? 120 : 1); seed += 1) {
          images.push(disk.clone('power', { data: 'torn', seed }));
        }
      });
      await repairAll(log, rig.log);
      expect(images.length).toBeGreaterThan(10);
      let opened = 0;
      for (const image of images) {
        // Opening the log is allowed to fail with LogDamage. The index is not synced, so it can be
        // lost in the power failure. The log then scans the segment when it opens, and finds the
        // damage.
        const after = await openLog(image, { tailCacheBytes: 0 }).catch((error: unknown) => {
          expect(error).toBeInstanceOf(LogDamage);
        });
        if (after === undefined) continue;
        opened += 1;
        expect(after.lastPosition).toEqual(log.lastPosition);
        await repairAll(after, rig.log);
        expect(await readAll(after)).toEqual(all);
      }
      expect(opened).toBeGreaterThan(0);
    },
  );

  test.each([
    ['remove', 1, 'process'],
    ['syncDirectory', 1, 'process'],
    ['syncDirectory', 2, 'power'],
  ] as const)(
    'does not cause later appends to be lost if the disk fills up during its repair (failing operation: %s, call number %i)',
    async (operation, nth, crash) => {
      const rig = await writtenLog();
      const disk = rig.disk.clone('process');
      const log = await openLog(disk, { tailCacheBytes: 0 });
      const recorder = new LogRecorder(log);
      disk.corrupt(FIRST, 700, 0xff);
      const { from, to } = (await log.repairer.firstUnreadable(ORIGIN))!;
      const entries = await rig.log.readEntries(from, to);
      disk.failNext(operation, DIRECTORY, 'no-space', nth);
      await log.repairer.repair(entries, noOtherPart).catch(() => undefined);
      log.append(rig.maker.batches(1));
      await recorder.synced();
      const after = await openLog(disk.clone(crash));
      expect(after.lastPosition).toEqual(rig.maker.position);
    },
  );

  test('cannot be repaired while a write is waiting for disk space, and the attempt fails immediately', async () => {
    const rig = await writtenLog();
    const disk = rig.disk.clone('process');
    const log = await openLog(disk, { tailCacheBytes: 0 });
    const recorder = new LogRecorder(log);
    disk.corrupt(FIRST, 700, 0xff);
    const { from, to } = (await log.repairer.firstUnreadable(ORIGIN))!;
    const entries = await rig.log.readEntries(from, to);
    disk.isFull = true;
    log.append(rig.maker.batches(1));
    await turnsOfTimers(2);
    await expect(log.repairer.repair(entries, noOtherPart)).rejects.toThrow(
      'a write is waiting for disk space',
    );
    disk.isFull = false;
    await recorder.synced();
    await log.repairer.repair(entries, noOtherPart);
    expect(await log.repairer.firstUnreadable(ORIGIN)).toBeUndefined();
  });

  test('yields no entries if a lost disk write left stale entries from an earlier term in it', async () => {
    const rig = await new LogRig(new SimDisk()).open();
    const write = async (): Promise<void> => {
      rig.append(rig.maker.batches(6));
      await rig.recorder.synced();
    };
    await write();
    const earlier = rig.disk.clone('process');
    rig.truncate(ORIGIN);
    rig.maker.term = 2 as typeof rig.maker.term;
    await write();
    await rig.log.close();
    const log = await openLog(rig.disk, { tailCacheBytes: 0 });
    const before = await earlier.open(FIRST, 'read');
    const file = await rig.disk.open(FIRST, 'write');
    await file.write(0, [await before.read(0, await file.size())]);
    const range = (await log.repairer.firstUnreadable(ORIGIN))!;
    expect(await log.repairer.readableOf(range)).toEqual([]);
  });

  test('is left unchanged if the entries that another replica supplies for the repair do not match the log', async () => {
    const rig = await writtenLog();
    const disk = rig.disk.clone('process');
    const log = await openLog(disk, { tailCacheBytes: 0 });
    disk.corrupt(FIRST, 700, 0xff);
    const { from, to } = (await log.repairer.firstUnreadable(ORIGIN))!;
    const entries = await rig.log.readEntries(from, to);
    const strange = entries.map((entry) => ({ ...entry, term: (entry.term + 1) as never }));
    await expect(log.repairer.repair(strange, noOtherPart)).rejects.toThrow('different entries');
    await expect(log.repairer.repair(entries.slice(1), noOtherPart)).resolves.toBeUndefined();
    expect(await log.repairer.firstUnreadable(ORIGIN)).toEqual({ from, to });
    await log.repairer.repair(entries, noOtherPart);
    log.append(rig.maker.batches(1));
    await log.close();
    expect((await openLog(disk)).lastPosition).toEqual(rig.maker.position);
  });
});
