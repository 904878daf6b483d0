// Goal: a start misses files of the journal that are gone, and never one that a crash could not leave. Method: several logs with
// one journal and small files, whose `journal-files` is kept; a crash at every operation, and files that are removed behind it.
import { beforeEach, describe, expect, it } from 'vitest';
import { SimDisk } from '../../../src/sim/disk.ts';
import { replaceFile } from '../../../src/storage/disk/framed-file.ts';
import {
  encodeBounds,
  JOURNAL_FILES,
  NO_WRITES,
} from '../../../src/storage/journal/journal-bounds.ts';
import { StorageRefused } from '../../../src/storage/storage-refused.ts';
import { EntryMaker } from '../../support/log-entries.ts';
import { filesIn, holdWrites, JOURNAL, LOGS, Process } from '../../support/journal-process.ts';

const BOUNDED = { fileBytes: 2000, hasBounds: true };

describe('what must be in the journal', () => {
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

  /** Without the files of the journal that `isLost` names. */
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
  ])('refuses to start without %s', async (_what, isLost) => {
    const running = await new Process(disk).start(BOUNDED);
    // Both files are needed as long as no log can write its own.
    holdWrites(disk, '.log');
    while ((await filesIn(disk, JOURNAL)).length < 2) await running.appendToEach(makers);
    await expect(startWithout(isLost)).rejects.toThrow(StorageRefused);
  });

  it('starts after a clean stop, and when all that is missing was not needed', async () => {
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

  it('never refuses what a crash leaves, and loses nothing then', async () => {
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

  it('is written anew before anybody relies on it', async () => {
    // An older version has been at work since.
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

  it('is true when it is kept from a moment at which a file goes', async () => {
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

  it('is not known when the file is damaged, and refuses to start without it', async () => {
    const running = await new Process(disk).start(BOUNDED);
    await appendTo(running, 1);
    disk.corrupt(`/data/${JOURNAL_FILES}`, 30);
    const next = await new Process(disk.clone('process')).start(BOUNDED);
    expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([2, 2, 2, 2, 2]);
    await disk.remove(`/data/${JOURNAL_FILES}`);
    await expect(new Process(disk.clone('process')).start(BOUNDED)).rejects.toThrow(StorageRefused);
  });
});
