// Goal: on restart, the broker detects missing journal (write-ahead log) files, but still recovers
// from any ordinary crash.
// Method: several logs share one journal, and the file `journal-files` records which journal writes
// must exist. The tests delete journal files or simulate a power failure, and then restart.
import { beforeEach, describe, expect, it } from 'vitest';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { replaceFile } from '../../../src/storage/disk/checksummed-binary-file.ts';
import {
  encodeBounds,
  JOURNAL_FILES,
  NO_WRITES,
} from '../../../src/storage/journal/bounds-file.ts';
import { StorageRefused } from '../../../src/storage/unusable-directory-error.ts';
import { EntryMaker } from '../../support/log-entries.ts';
import { filesIn, holdWrites, JOURNAL, LOGS, Process } from '../../support/journal-process.ts';

const BOUNDED = { fileBytes: 2000, hasBounds: true };

describe('a journal that keeps track of which journal files must exist', () => {
  let disk: SimDisk;
  let makers: EntryMaker[];

  beforeEach(async () => {
    disk = new SimDisk();
    await disk.makeDirectory('/data');
    await disk.syncDirectory('/');
    await replaceFile(disk, '/data', JOURNAL_FILES, encodeBounds(NO_WRITES));
    makers = Array.from({ length: LOGS }, () => new EntryMaker());
  });

  async function appendTo(running: Process, rounds: number): Promise<void> {
    for (let round = 0; round < rounds; round += 1) await running.appendToEach(makers);
  }

  /**
   * Simulates a power failure, deletes the journal files that match `isLost`, and then restarts the
   * process.
   */
  async function startWithout(isLost: (name: string, i: number) => boolean): Promise<Process> {
    const after = disk.clone('power', { data: 'synced', entries: 'synced' });
    const names = await filesIn(after, JOURNAL);
    const lost = names.filter((name, i) => isLost(name, i));
    expect(lost.length).toBeGreaterThan(0);
    for (const name of lost) await after.remove(`${JOURNAL}/${name}`);
    return new Process(after).start(BOUNDED);
  }

  it.each([
    ['all its files', () => true],
    ['its newest file', (_name: string, i: number) => i === 1],
    ['its oldest file', (_name: string, i: number) => i === 0],
  ])('prevents startup if it is missing %s', async (_what, isLost) => {
    const running = await new Process(disk).start(BOUNDED);
    // Block writes to the segment files, so that the records exist only in the journal and neither
    // journal file can be deleted.
    holdWrites(disk, '.log');
    while ((await filesIn(disk, JOURNAL)).length < 2) await running.appendToEach(makers);
    await expect(startWithout(isLost)).rejects.toThrow(StorageRefused);
  });

  it('can be reopened after a clean shutdown has removed all journal files', async () => {
    const running = await new Process(disk).start(BOUNDED);
    await appendTo(running, 12);
    await running.stop();
    expect(await filesIn(disk, JOURNAL)).toEqual([]);
    const next = await new Process(disk).start(BOUNDED);
    await appendTo(next, 3);
    await next.stop();
    const last = await new Process(disk).start(BOUNDED);
    expect(last.logs.map((log) => log.lastPosition.nextOffset)).toEqual([30, 30, 30, 30, 30]);
  });

  it('recovers all synced records after a power failure at any of its disk operations', async () => {
    const images: { readonly disk: SimDisk; readonly synced: readonly number[] }[] = [];
    const running = await new Process(disk).start(BOUNDED);
    disk.onOperation(({ path }) => {
      if (!path.startsWith(JOURNAL)) return;
      const synced = running.logs.map((log) => log.syncedPosition.nextOffset);
      const isHard = images.length % 2 === 0;
      const cut = isHard ? ({ data: 'synced', entries: 'synced' } as const) : {};
      images.push({ disk: disk.clone('power', cut), synced });
    });
    await appendTo(running, 12);
    await running.stop();
    expect(images.length).toBeGreaterThan(40);
    for (const image of images) {
      const next = await new Process(image.disk).start(BOUNDED);
      const ends = next.logs.map((log) => log.lastPosition.nextOffset);
      expect(ends.map((end, n) => end >= image.synced[n]!)).not.toContain(false);
    }
  });

  it('loses no records in a power failure, even if that range was out of date at startup', async () => {
    // Write an outdated bounds file. This is what an older broker version leaves behind, because it
    // does not update the file.
    await replaceFile(disk, '/data', JOURNAL_FILES, encodeBounds({ from: 70, to: 80 }));
    const running = await new Process(disk).start({ fileBytes: 2000 });
    await appendTo(running, 5);
    await running.journal.keepBounds();
    const next = await new Process(disk.clone('power')).start(BOUNDED);
    expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([10, 10, 10, 10, 10]);
    await appendTo(running, 5);
    const last = await new Process(disk.clone('power')).start(BOUNDED);
    expect(last.logs.map((log) => log.lastPosition.nextOffset)).toEqual([20, 20, 20, 20, 20]);
  });

  it('survives a power failure if the bounds file was created during the removal of an old journal file', async () => {
    const running = await new Process(disk).start({ fileBytes: 2000 });
    const kept = new Promise<SimDisk>((resolve) => {
      disk.onOperation(({ operation, path }) => {
        if (operation !== 'rename' || !path.startsWith(JOURNAL)) return;
        void running.journal.keepBounds().then(() => resolve(disk.clone('power')));
      });
    });
    await appendTo(running, 12);
    const next = await new Process(await kept).start(BOUNDED);
    expect(next.logs).toHaveLength(LOGS);
  });

  it('opens if the bounds file is corrupt, but fails to open if the bounds file is missing', async () => {
    const running = await new Process(disk).start(BOUNDED);
    await appendTo(running, 1);
    disk.corrupt(`/data/${JOURNAL_FILES}`, 30);
    const next = await new Process(disk.clone('process')).start(BOUNDED);
    expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([2, 2, 2, 2, 2]);
    await disk.remove(`/data/${JOURNAL_FILES}`);
    await expect(new Process(disk.clone('process')).start(BOUNDED)).rejects.toThrow(StorageRefused);
  });
});
