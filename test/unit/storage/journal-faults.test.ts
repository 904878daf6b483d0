// Goal: a single failed operation or a race has no lasting effect on the journal. Method: each test
// forces the one order of events that matters, on a simulated disk.
import { beforeEach, describe, expect, it } from 'vitest';
import { offset } from '../../../src/model/ids.ts';
import { position } from '../../../src/model/log-position.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { encodePartitionIdentity } from '../../../src/storage/segments/segment-block-header.ts';
import { StorageRefused } from '../../../src/storage/unusable-directory-error.ts';
import { EntryMaker, SETTINGS, SILENT } from '../../support/log-entries.ts';
import { settle } from '../../support/settle.ts';
import {
  filesIn,
  holdWrites,
  idOf,
  JOURNAL,
  LOGS,
  Process,
} from '../../support/journal-process.ts';

describe('the journal (a write-ahead log shared by all partitions)', () => {
  let disk: SimDisk;
  let makers: EntryMaker[];

  beforeEach(async () => {
    disk = new SimDisk();
    await disk.makeDirectory('/data');
    await disk.syncDirectory('/');
    makers = Array.from({ length: LOGS }, () => new EntryMaker());
  });

  it('loses nothing to a power failure while it overwrites a reused file', async () => {
    const running = await new Process(disk).start({ fileBytes: 20_000 });
    const images: { readonly disk: SimDisk; readonly synced: readonly number[] }[] = [];
    let isUsedAgain = false;
    disk.onOperation(({ operation, path }) => {
      isUsedAgain ||= path === `${JOURNAL}/spare`;
      if (!isUsedAgain || operation !== 'write' || !path.startsWith(JOURNAL)) return;
      const seed = images.length;
      images.push({
        disk: disk.clone('power', { seed }),
        synced: running.logs.map((log) => log.syncedPosition.nextOffset),
      });
    });
    // All entries have the same size. The stale entries in a reused journal file therefore start
    // exactly where new entries would, so recovery could mistake them for new ones.
    while (images.length < 60) await running.appendToEach(makers, { batches: 1 });
    for (const image of images) {
      const next = await new Process(image.disk).start();
      const ends = next.logs.map((log) => log.lastPosition.nextOffset);
      expect(ends.map((end, n) => end >= image.synced[n]!)).not.toContain(false);
    }
  });

  it('fsyncs at startup any entries that the previous process left unsynced', async () => {
    const running = await new Process(disk).start();
    await running.appendToEach(makers);
    let killed: SimDisk | undefined;
    disk.onOperation(({ operation, path }) => {
      if (operation === 'write' && path.startsWith(JOURNAL)) killed ??= disk.clone('process');
    });
    await running.appendToEach(makers);
    const next = await new Process(killed!).start();
    const hardCut = next.disk.clone('power', { data: 'synced', entries: 'synced' });
    for (const { logs } of [next, await new Process(hardCut).start()]) {
      expect(logs.map((log) => log.lastPosition.nextOffset)).toEqual([4, 4, 4, 4, 4]);
    }
  });

  it('still lets partitions be truncated and deleted after an I/O error, and accepts writes again afterward', async () => {
    const running = await new Process(disk).start({ fileBytes: 20_000 });
    await running.appendToEach(makers);
    disk.failNext('write', JOURNAL, 'io');
    disk.failNext('truncate', JOURNAL, 'io');
    await running.appendToEach(makers);
    await running.logs[1]!.close({ willBeDeleted: true });
    await running.journal.forget(encodePartitionIdentity(idOf(1)));
    running.logs[0]!.truncate(position(1, 0));
    await running.logs[0]!.storeCheckpoint(new Uint8Array(1));
    expect(running.recorders.flatMap(({ failures }) => failures)).toEqual([]);
    const after = disk.clone('power', { data: 'written' });
    for (const name of await filesIn(after, '/data/log-1')) {
      await after.remove(`/data/log-1/${name}`);
    }
    const next = await new Process(after).start();
    expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([1, 0, 4, 4, 4]);
    await settle();
    expect(running.journal.takesMore).toBe(true);
  });

  describe('with a flipped bit in one of its files', () => {
    async function startWith(flipped: number): Promise<Process> {
      const [name] = await filesIn(disk, JOURNAL);
      const after = disk.clone('power', { data: 'synced' });
      after.corrupt(`${JOURNAL}/${name}`, flipped);
      return new Process(after).start();
    }

    it("can still be opened if all its entries had already been copied to the partitions' segment files", async () => {
      const running = await new Process(disk).start();
      for (let round = 0; round < 5; round += 1) await running.appendToEach(makers);
      running.later(10_000);
      await settle();
      running.later(1000);
      await settle();
      const next = await startWith(300);
      expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([10, 10, 10, 10, 10]);
    });

    it('still opens if the damaged entries were already marked as no longer needed', async () => {
      const running = await new Process(disk).start();
      for (let round = 0; round < 5; round += 1) await running.appendToEach(makers);
      running.later(10_000);
      await settle();
      for (let round = 0; round < 5; round += 1) await running.appendToEach(makers);
      const next = await startWith(300);
      expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([20, 20, 20, 20, 20]);
      await next.appendToEach(makers);
      const last = await new Process(next.disk.clone('power')).start();
      expect(last.logs.map((log) => log.lastPosition.nextOffset)).toEqual([22, 22, 22, 22, 22]);
    });

    it('fails to open if a partition log still needs the damaged entries', async () => {
      const running = await new Process(disk).start();
      for (let round = 0; round < 5; round += 1) await running.appendToEach(makers);
      await expect(startWith(300)).rejects.toThrow(StorageRefused);
    });
  });

  it('loses no entries after an attempt to open a journal file has failed', async () => {
    const running = await new Process(disk).start({ fileBytes: 2000 });
    do await running.appendToEach(makers);
    while (!(await filesIn(disk, JOURNAL)).includes('spare'));
    disk.failNext('open', JOURNAL, 'too-many-files');
    for (let round = 0; round < 20; round += 1) await running.appendToEach(makers);
    const next = await new Process(disk.clone('process')).start();
    expect(next.logs.map((log) => log.lastPosition)).toEqual(
      running.logs.map((log) => log.lastPosition),
    );
  });

  it('deletes all of its files at a clean shutdown, even if an earlier attempt to open one of them failed', async () => {
    const running = await new Process(disk).start({ fileBytes: 2000 });
    do await running.appendToEach(makers);
    while (!(await filesIn(disk, JOURNAL)).includes('spare'));
    disk.failAll('open', JOURNAL, 'too-many-files');
    for (let round = 0; round < 3; round += 1) await running.appendToEach(makers);
    await running.stop();
    expect(await filesIn(disk, JOURNAL)).toEqual([]);
  });

  it('skips preallocation and still writes entries when the disk is almost full', async () => {
    const running = await new Process(disk).start({ count: 1 });
    const ballast = await disk.open('/data/ballast', 'write');
    await ballast.write(0, [new Uint8Array(2000)]);
    disk.isFull = true;
    await disk.remove('/data/ballast');
    await running.appendToEach(makers);
    expect(await filesIn(disk, '/data/log-0')).not.toContain('00000000000000000000.log');
    const next = await new Process(disk.clone('power')).start({ count: 1 });
    expect(next.logs[0]!.lastPosition).toEqual(running.logs[0]!.lastPosition);
  });

  it("copies a partition's entries to its segment files even if the journal rolled while the partition was being opened", async () => {
    const running = await new Process(disk).start({ count: 1 });
    const list = disk.list.bind(disk);
    let release = (): void => {};
    const released = new Promise<void>((resolve) => (release = resolve));
    disk.list = (path) => (path === '/data/log-1' ? released.then(() => list(path)) : list(path));
    const opening = running.openNext();
    await running.appendToEach(makers);
    release();
    await opening;
    await running.appendToEach(makers);
    running.later(10_000);
    await settle();
    expect(await filesIn(disk, '/data/log-1')).toContain('00000000000000000000.log');
  });

  it('keeps no entries of a partition that is deleted while the journal is rolling to a new file', async () => {
    const running = await new Process(disk).start({ fileBytes: 1200 });
    // These entries fill a journal file.
    await running.appendToEach(makers);
    const release = holdWrites(disk, JOURNAL);
    running.logs[0]!.append(makers[0]!.batches(1));
    await settle();
    await running.logs[1]!.close({ willBeDeleted: true });
    const forgotten = running.journal.forget(encodePartitionIdentity(idOf(1)));
    release();
    await forgotten;
    await settle();
    const after = disk.clone('process');
    for (const name of await filesIn(after, '/data/log-1')) {
      await after.remove(`/data/log-1/${name}`);
    }
    const next = await new Process(after).start();
    expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([3, 0, 2, 2, 2]);
  });

  it("does not replay a deleted replica's entries into its replacement, even if the deletion record is corrupt", async () => {
    const running = await new Process(disk).start({ count: 1 });
    await running.appendToEach(makers);
    await running.logs[0]!.close({ willBeDeleted: true });
    await running.journal.forget(encodePartitionIdentity(idOf(0)));
    const [name] = await filesIn(disk, JOURNAL);
    const path = `${JOURNAL}/${name}`;
    const node = disk.fileAt(path)!;
    // Corrupt the last nonzero byte of the journal file. It belongs to the deletion record, which
    // was the last write.
    disk.corrupt(
      path,
      node.read(0, node.size).findLastIndex((byte) => byte !== 0),
    );
    const next = await new Process(disk.clone('process')).start({ count: 0 });
    for (const one of await filesIn(next.disk, '/data/log-0')) {
      await next.disk.remove(`/data/log-0/${one}`);
    }
    await next.openNext(7);
    expect(next.logs[0]!.lastPosition).toEqual(position(0, 0));
  });

  it('leaves no unused file behind when the directory sync for a new journal file fails', async () => {
    const running = await new Process(disk).start({ fileBytes: 2000 });
    let isFaulty = true;
    disk.onOperation(({ operation, path }) => {
      if (!isFaulty || operation !== 'rename' || !path.startsWith(`${JOURNAL}/0`)) return;
      isFaulty = false;
      disk.failNext('syncDirectory', JOURNAL, 'too-many-files');
    });
    for (let round = 0; round < 40; round += 1) await running.appendToEach(makers);
    expect(isFaulty).toBe(false);
    expect((await filesIn(disk, JOURNAL)).length).toBeLessThan(5);
  });

  it('logs no warning if one journal file becomes unused while another is being renamed for reuse', async () => {
    const warnings: string[] = [];
    const logger = { ...SILENT, warn: (event: string) => void warnings.push(event) };
    const running = await new Process(disk).start({ fileBytes: 2000, count: 3, logger });
    const { logs, recorders } = running;
    const append = async (n: number, valueBytes: number): Promise<void> => {
      logs[n]!.append(makers[n]!.batches(1, { valueBytes }));
      await recorders[n]!.synced();
    };
    const settleFirst = holdWrites(disk, 'log-0');
    const settleSecond = holdWrites(disk, 'log-1');
    // Each append fills a journal file.
    await append(0, 2000);
    await append(1, 2000);
    settleFirst();
    await settle();
    expect(await filesIn(disk, JOURNAL)).toContain('spare');
    const rename = disk.rename.bind(disk);
    disk.rename = (from, to) =>
      from.endsWith('spare') ? settle().then(() => rename(from, to)) : rename(from, to);
    const appended = append(2, 20);
    for (let hops = 0; hops < 20; hops += 1) await Promise.resolve();
    settleSecond();
    await appended;
    await append(2, 2000);
    await append(2, 20);
    expect(warnings).toEqual([]);
  });

  it("does not let retention advance a log's start offset while that log is waiting to be reset", async () => {
    const running = await new Process(disk).start({ fileBytes: 2000, count: 1 });
    const log = running.logs[0]!;
    const recorder = running.recorders[0]!;
    // This batch is too large for the journal, so it is written directly to a segment file.
    log.append(makers[0]!.batches(1, { valueBytes: 40_000 }));
    await recorder.synced();
    log.configure({ ...SETTINGS, segmentBytes: 1000, retentionBytes: 0 });
    const release = holdWrites(disk, '.log');
    disk.failNext('write', '.log', 'no-space');
    log.append(makers[0]!.batches(1, { valueBytes: 600 }));
    await recorder.synced();
    await settle();
    const end = position(100, 0);
    log.reset({ ...log.base, position: end }, offset(100), new Uint8Array(0));
    const retained = log.enforceRetention(0, end, () => log.baseState);
    release();
    await settle();
    running.later(1000);
    await retained;
    expect(recorder.bases).toEqual([]);
    expect(recorder.resets).toHaveLength(1);
    expect(log.base.position).toEqual(end);
  });

  it('deletes an old journal file when several partitions stop needing it at the same time', async () => {
    await (await new Process(disk).start()).appendToEach(makers);
    const running = await new Process(disk.clone('process')).start({ count: 2 });
    const [first] = await filesIn(running.disk, JOURNAL);
    // This starts another journal file.
    await running.appendToEach(makers);
    await settle();
    expect(await filesIn(running.disk, JOURNAL)).not.toContain(first);
  });

  describe('with a large backlog of entries for logs that are not open yet', () => {
    /**
     * Leaves a large backlog in the journal for every log except the last one, and then simulates a
     * crash. After the restart, it opens only the first log and keeps appending to it.
     */
    async function startWithMuch(): Promise<{ running: Process; writes: () => number }> {
      await (await new Process(disk).start()).appendToEach(makers);
      const busy = await new Process(disk.clone('process')).start({ count: LOGS - 1 });
      for (let round = 0; round < 40; round += 1) await busy.appendToEach(makers);
      const after = busy.disk.clone('process');
      let writes = 0;
      after.onOperation(({ operation, path }) => {
        if (operation === 'write' && path.startsWith(JOURNAL)) writes += 1;
      });
      const running = await new Process(after).start({ fileBytes: 2000, count: 1 });
      for (let round = 0; round < 100; round += 1) await running.appendToEach(makers);
      return { running, writes: () => writes };
    }

    it('keeps the backlog across a restart without copying it to new journal files', async () => {
      const { running, writes } = await startWithMuch();
      expect(writes()).toBeLessThan(100);
      await running.stop();
      const next = await new Process(running.disk).start();
      expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([282, 82, 82, 82, 2]);
    });

    it('accepts writes again once the entries of unneeded partitions are discarded', async () => {
      const { running, writes } = await startWithMuch();
      await running.journal.forgetAllBut(({ partition }) => partition === 0);
      const count = writes();
      await running.appendToEach(makers);
      expect(writes()).toBeGreaterThan(count);
      expect((await filesIn(running.disk, JOURNAL)).length).toBeLessThan(4);
      const next = await new Process(running.disk.clone('process')).start({ count: 1 });
      expect(next.logs[0]!.lastPosition).toEqual(position(284, 0));
    });

    it('resumes accepting writes after those logs are opened and take over their entries', async () => {
      const { running, writes } = await startWithMuch();
      while (running.logs.length < LOGS - 1) await running.openNext();
      running.later(10_000);
      await settle();
      const count = writes();
      await running.appendToEach(makers);
      expect(writes()).toBeGreaterThan(count);
      const next = await new Process(running.disk.clone('process')).start();
      expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([284, 84, 84, 84, 2]);
    });
  });
});
