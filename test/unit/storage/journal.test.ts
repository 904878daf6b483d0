// Goal: every entry that the journal acknowledged survives any crash or fault, and truncated or
// discarded entries never reappear.
// Method: several logs share one journal on a simulated disk.
//
// See also crash.test.ts, which crashes at every disk operation, and log-model.test.ts, which runs
// random sequences of operations.
import { beforeEach, describe, expect, it } from 'vitest';
import { position } from '../../../src/model/log-position.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { dumpLog } from '../../../src/storage/dump/dump-log-files.ts';
import { LogDamage } from '../../../src/storage/log.ts';
import { encodePartitionIdentity } from '../../../src/storage/segments/segment-block-header.ts';
import { StorageRefused } from '../../../src/storage/unusable-directory-error.ts';
import { EntryMaker, SILENT } from '../../support/log-entries.ts';
import { settle } from '../../support/settle.ts';
import { filesIn, idOf, JOURNAL, LOGS, Process } from '../../support/journal-process.ts';

async function sizeOf(disk: SimDisk, path: string): Promise<number> {
  const file = await disk.open(path, 'read');
  const size = await file.size();
  await file.close();
  return size;
}

describe('the journal (the write-ahead log that all partitions share)', () => {
  let disk: SimDisk;
  let makers: EntryMaker[];

  beforeEach(async () => {
    disk = new SimDisk();
    await disk.makeDirectory('/data');
    await disk.syncDirectory('/');
    makers = Array.from({ length: LOGS }, () => new EntryMaker());
  });

  it('makes the entries of many logs durable with one sync', async () => {
    const running = await new Process(disk).start();
    await running.appendToEach(makers);
    let syncs = 0;
    disk.onOperation(({ operation }) => {
      if (operation === 'sync') syncs += 1;
    });
    await running.appendToEach(makers);
    expect(syncs).toBe(1);
    const next = await new Process(
      disk.clone('power', { data: 'synced', entries: 'synced' }),
    ).start();
    for (const log of next.logs) {
      expect(log.lastPosition).toEqual(position(4, 0));
      expect(await log.readEntries(log.base.position, log.lastPosition)).toHaveLength(4);
    }
  });

  it('takes appends of 100 kB only while the disk is fast, and loses none as that changes', async () => {
    const running = await new Process(disk).start({ count: 1, fileBytes: 1 << 24 });
    const maker = makers[0]!;
    let syncMs = 0;
    let firstPath: string | undefined;
    disk.onOperation(({ operation, path }) => {
      if (operation === 'sync') running.nowMs += syncMs;
      if (operation === 'write') firstPath ??= path;
    });
    const isJournaled = async (valueBytes: number): Promise<boolean> => {
      await settle();
      firstPath = undefined;
      running.logs[0]!.append([maker.batch({ valueBytes })]);
      await running.recorders[0]!.synced();
      const image = disk.clone('power', { data: 'synced', entries: 'synced' });
      const { logs } = await new Process(image).start({ count: 1 });
      expect(logs[0]!.lastPosition).toEqual(maker.position);
      return firstPath!.startsWith(JOURNAL);
    };
    expect(await isJournaled(10)).toBe(true);
    expect(await isJournaled(100_000)).toBe(true);
    expect(await isJournaled(200_000)).toBe(false);
    syncMs = 1;
    for (let n = 0; n < 255; n += 1) await running.appendToEach(makers);
    expect(await isJournaled(100_000)).toBe(true);
    expect(await isJournaled(100_000)).toBe(false);
    syncMs = 0.2;
    expect(await isJournaled(10)).toBe(true);
    expect(await isJournaled(100_000)).toBe(true);
  });

  it('takes only small appends again once a fast disk has a backlog', async () => {
    const running = await new Process(disk).start({ count: 12, fileBytes: 1 << 24 });
    makers = running.logs.map(() => new EntryMaker());
    await running.appendToEach(makers);
    expect(running.journal.appendBytesMax).toBe(128 * 1024);
    await running.appendToEach(makers, { batches: 1100 });
    expect(running.journal.appendBytesMax).toBe(32 * 1024);
  });

  it('leaves no journal files behind after a clean shutdown', async () => {
    const running = await new Process(disk).start();
    await running.appendToEach(makers);
    expect(await filesIn(disk, JOURNAL)).toHaveLength(1);
    await running.stop();
    expect(await filesIn(disk, JOURNAL)).toEqual([]);
    const next = await new Process(disk.clone('power')).start();
    for (const log of next.logs) expect(log.lastPosition).toEqual(position(2, 0));
  });

  it('writes nothing for a log whose files are about to be deleted', async () => {
    const running = await new Process(disk).start();
    await running.appendToEach(makers);
    const paths: string[] = [];
    disk.onOperation(({ path }) => void paths.push(path));
    await Promise.all(running.logs.slice(1).map((log) => log.close({ willBeDeleted: true })));
    expect(paths).toEqual([]);
    await running.logs[0]!.close();
    expect(paths.length).toBeGreaterThan(2);
  });

  it('moves entries to the segment files of their partition logs after a while', async () => {
    const running = await new Process(disk).start();
    await running.appendToEach(makers);
    expect(await filesIn(disk, '/data/log-0')).toEqual(['log-start']);
    running.later(10_000);
    await running.appendToEach(makers);
    expect(await sizeOf(disk, '/data/log-0/00000000000000000000.log')).toBeGreaterThan(100);
  });

  it('preallocates file space, and does not mistake the unused space for damage after a restart', async () => {
    const running = await new Process(disk).start();
    await running.appendToEach(makers);
    const [name] = await filesIn(disk, JOURNAL);
    const size = await sizeOf(disk, `${JOURNAL}/${name}`);
    for (let round = 0; round < 10; round += 1) await running.appendToEach(makers);
    expect(await sizeOf(disk, `${JOURNAL}/${name}`)).toBe(size);
    const warnings: string[] = [];
    const logger = { ...SILENT, warn: (event: string) => void warnings.push(event) };
    const after = disk.clone('power', { data: 'synced' });
    const next = await new Process(after).start({ logger });
    for (const log of next.logs) expect(log.lastPosition).toEqual(position(22, 0));
    expect(warnings).toEqual([]);
    expect(await sizeOf(after, `${JOURNAL}/${name}`)).toBeLessThan(size);
  });

  it('trims the preallocated space from the end of a journal file once the file is full', async () => {
    const running = await new Process(disk).start({ fileBytes: 20_000 });
    await running.appendToEach(makers);
    const [name] = await filesIn(disk, JOURNAL);
    const sizes: number[] = [];
    disk.onOperation(({ operation, path }) => {
      if (operation === 'truncate' && path.endsWith(name!)) sizes.push(disk.fileAt(path)!.size);
    });
    for (let round = 0; round < 20; round += 1) await running.appendToEach(makers);
    expect(sizes).toEqual([expect.any(Number)]);
    expect(sizes[0]).toBeGreaterThanOrEqual(20_000);
    expect(sizes[0]).toBeLessThan(23_000);
  });

  describe('while a partition log is writing journaled entries to its segment files', () => {
    /**
     * Starts a log and appends small batches, which go to the journal. Writes to the log's segment
     * files are blocked until the test calls `go`.
     */
    async function writeBeside(): Promise<{ running: Process; writes: number[]; go: () => void }> {
      const running = await new Process(disk).start({ fileBytes: 40_000, count: 1 });
      let go = (): void => {};
      const released = new Promise<void>((resolve) => (go = resolve));
      const open = disk.open.bind(disk);
      const writes: number[] = [];
      disk.open = async (path, mode) => {
        const file = await open(path, mode);
        if (!path.endsWith('.log')) return file;
        const write = file.write.bind(file);
        file.write = (position, chunks) => {
          writes.push(position);
          return released.then(() => write(position, chunks));
        };
        return file;
      };
      for (let round = 0; round < 20; round += 1) {
        running.logs[0]!.append(makers[0]!.batches(1, { valueBytes: 1000 }));
        await running.recorders[0]!.synced();
      }
      return { running, writes, go };
    }

    it('the log accepts new entries that are still there after a restart', async () => {
      const { running, writes, go } = await writeBeside();
      go();
      await settle();
      expect(writes).toEqual([0]);
      const size = await sizeOf(disk, '/data/log-0/00000000000000000000.log');
      // The copy has only the two entries that there were when it began.
      expect(size).toBeGreaterThan(2000);
      expect(size).toBeLessThan(3000);
      await running.stop();
      const next = await new Process(disk).start({ count: 1 });
      expect(next.logs[0]!.lastPosition).toEqual(position(20, 0));
    });

    it('a disk write error is reported, and no entries are lost', async () => {
      disk.failNext('write', '.log', 'io');
      const { running, go } = await writeBeside();
      const [recorder] = running.recorders;
      const after = disk.clone('power', { data: 'synced' });
      go();
      running.logs[0]!.truncate(position(19, 0));
      await recorder!.until(() => false);
      expect(recorder!.failures).toEqual([expect.stringContaining('write')]);
      const next = await new Process(after).start({ count: 1 });
      expect(next.logs[0]!.lastPosition).toEqual(position(20, 0));
    });
  });

  it('removes its files once all partition logs have written their entries to their segment files', async () => {
    const running = await new Process(disk).start({ fileBytes: 2000 });
    for (let round = 0; round < 20; round += 1) await running.appendToEach(makers);
    expect((await filesIn(disk, JOURNAL)).length).toBeLessThan(5);
  });

  it('reuses its files, and leaves none at a clean shutdown', async () => {
    const running = await new Process(disk).start({ fileBytes: 2000 });
    const made = new Set<string>();
    let renames = 0;
    disk.onOperation(({ operation, path }) => {
      if (!path.startsWith(JOURNAL)) return;
      if (operation === 'open') made.add(path);
      if (operation === 'rename') renames += 1;
    });
    for (let round = 0; round < 40; round += 1) {
      await running.appendToEach(makers);
      // A file can be reused only after the logs have copied its entries in the background.
      await settle();
    }
    expect(renames).toBeGreaterThan(10);
    expect(made.size).toBeLessThan(10);
    const next = await new Process(disk.clone('power')).start();
    for (const log of next.logs) expect(log.lastPosition).toEqual(position(80, 0));
    await running.stop();
    expect(await filesIn(disk, JOURNAL)).toEqual([]);
  });

  it('keeps working if the preallocated space of a full journal file cannot be trimmed', async () => {
    disk.failAll('truncate', JOURNAL, 'io');
    const running = await new Process(disk).start({ fileBytes: 2000 });
    for (let round = 0; round < 9; round += 1) await running.appendToEach(makers);
    const next = await new Process(disk.clone('power', { data: 'synced' })).start();
    for (const log of next.logs) expect(log.lastPosition).toEqual(position(18, 0));
  });

  it('passes the `log dump` check while it is intact, and fails it once a byte is corrupted', async () => {
    const running = await new Process(disk).start({ fileBytes: 20_000 });
    for (let round = 0; round < 30; round += 1) await running.appendToEach(makers);
    const lines: string[] = [];
    const emit = ({ text }: { readonly text: string }): void => void lines.push(text);
    expect(await dumpLog(disk, JOURNAL, { emit })).toBe(0);
    expect(lines.filter((line) => / write \d+ bytes /.test(line)).length).toBeGreaterThan(5);
    const name = (await filesIn(disk, JOURNAL)).find((one) => /^\d/.test(one))!;
    disk.corrupt(`${JOURNAL}/${name}`, 100);
    expect(await dumpLog(disk, JOURNAL, { emit })).toBe(1);
  });

  it('deletes no journal file until all logs have written the entries in that file to their segments', async () => {
    const running = await new Process(disk).start({ fileBytes: 1000 });
    const images: { readonly disk: SimDisk; readonly synced: readonly number[] }[] = [];
    disk.onOperation(({ operation, path }) => {
      if (!['remove', 'rename'].includes(operation) || !path.startsWith(JOURNAL)) return;
      images.push({
        disk: disk.clone('power', { data: 'synced', entries: 'made' }),
        synced: running.logs.map((log) => log.syncedPosition.nextOffset),
      });
    });
    for (let round = 0; round < 10; round += 1) await running.appendToEach(makers);
    expect(images.length).toBeGreaterThan(5);
    for (const image of images) {
      const next = await new Process(image.disk).start();
      for (const [n, log] of next.logs.entries()) {
        expect(log.lastPosition.nextOffset).toBeGreaterThanOrEqual(image.synced[n]!);
      }
    }
  });

  it('keeps the entries of logs that stay closed after a restart, even when its files rotate', async () => {
    await (await new Process(disk).start()).appendToEach(makers);
    const next = await new Process(disk.clone('process')).start({ fileBytes: 2000, count: 2 });
    for (let round = 0; round < 20; round += 1) await next.appendToEach(makers);
    const last = await new Process(next.disk.clone('process')).start();
    expect(last.logs.map((log) => log.lastPosition.nextOffset)).toEqual([42, 42, 2, 2, 2]);
  });

  it('does not restore truncated entries after a restart', async () => {
    const running = await new Process(disk).start();
    await running.appendToEach(makers);
    for (const log of running.logs) {
      log.truncate(position(1, 0));
      // Wait for the truncation to reach the disk. The checkpoint is queued behind the truncation,
      // so waiting for the checkpoint is enough.
      await log.storeCheckpoint(new Uint8Array(1));
    }
    const next = await new Process(disk.clone('process')).start();
    expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([1, 1, 1, 1, 1]);
  });

  it("does not replay a partition's old entries after the partition's log was deleted and recreated", async () => {
    const running = await new Process(disk).start();
    await running.appendToEach(makers);
    await running.journal.forget(encodePartitionIdentity(idOf(1)));
    const after = disk.clone('process');
    for (const name of await filesIn(after, '/data/log-1'))
      await after.remove(`/data/log-1/${name}`);
    const next = await new Process(after).start();
    expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([2, 0, 2, 2, 2]);
  });

  it("fails to start if entries are missing between a partition's segment files and its first journal entry", async () => {
    const running = await new Process(disk).start({ fileBytes: 1400 });
    // Fill the first journal file. The steps below make the journal copy that file's entries to the
    // partitions' segment files and then delete the file.
    for (let round = 0; round < 2; round += 1) await running.appendToEach(makers);
    running.later(10_000);
    for (const log of running.logs) await log.storeCheckpoint(new Uint8Array(1));
    await settle();
    await running.appendToEach(makers);
    const lost = disk.clone('process');
    const file = await lost.open('/data/log-1/00000000000000000000.log', 'write');
    await file.truncate(0);
    await file.close();
    await expect(new Process(lost).start()).rejects.toThrow(LogDamage);
  });

  it.each([
    ['a damaged write in the middle', 40],
    ['a damaged header', 4],
  ])('refuses to start if a journal file is corrupt (here it has %s)', async (_what, at) => {
    const running = await new Process(disk).start();
    await running.appendToEach(makers);
    await running.appendToEach(makers);
    const [name] = await filesIn(disk, JOURNAL);
    const damaged = disk.clone('process');
    const file = await damaged.open(`${JOURNAL}/${name}`, 'write');
    await file.write(at, [Uint8Array.of(1, 2, 3, 4)]);
    await file.close();
    const start = new Process(damaged).start();
    await expect(start).rejects.toThrow(StorageRefused);
    await expect(start).rejects.toThrow(/is damaged .* must not take part/);
  });

  it.each(['write', 'sync'] as const)(
    'switches to a new file after a disk operation fails, without losing any entries (failed operation: %s)',
    async (what) => {
      const running = await new Process(disk).start();
      await running.appendToEach(makers);
      disk.failNext(what, JOURNAL, 'io', 1);
      await running.appendToEach(makers);
      for (const [n, log] of running.logs.entries()) {
        log.truncate(position(3, 0));
        makers[n]!.backTo(position(3, 0));
      }
      await running.appendToEach(makers);
      expect(running.recorders.flatMap(({ failures }) => failures)).toEqual([]);
      // Most of the data is only in the journal.
      expect(await filesIn(disk, JOURNAL)).toHaveLength(1);
      const next = await new Process(
        disk.clone('power', { data: 'synced', entries: 'synced' }),
      ).start();
      for (const log of next.logs) expect(log.lastPosition).toEqual(position(5, 0));
    },
  );
});
