// Goal: a segment rewrite does no unnecessary I/O, and does not delay appends or reads. If the
// rewritten segment is corrupted later, the corruption is detected.
// Method: logs on a simulated disk that counts reads and can delay renames.
import { describe, expect, it } from 'vitest';
import { offset } from '../../../src/model/ids.ts';
import { ORIGIN, type Position } from '../../../src/model/log-position.ts';
import { DiskFault, type DiskFile, type OpenMode } from '../../../src/platform/disk.ts';
import { baseOffsetAt } from '../../../src/record/batch-header.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { LogDamage, NOT_COMPACTED, type BatchFilter } from '../../../src/storage/log.ts';
import { DIRECTORY, LogRig, openLog, SMALL, turnsOfTimers } from '../../support/log-rig.ts';

const FIRST = `${DIRECTORY}/00000000000000000000.log`;
const everything: BatchFilter = (batch) => batch;
const everyOther: BatchFilter = (batch) => (baseOffsetAt(batch) % 2 === 1 ? batch : undefined);

class WatchedDisk extends SimDisk {
  readBytes = 0;
  beforeRead: (() => Promise<void>) | undefined;
  beforeRename: ((to: string) => Promise<void>) | undefined;

  override async open(path: string, mode: OpenMode): Promise<DiskFile> {
    const file = await super.open(path, mode);
    const read = file.read.bind(file);
    file.read = async (position, length) => {
      this.readBytes += length;
      await this.beforeRead?.();
      return read(position, length);
    };
    return file;
  }

  override async rename(from: string, to: string): Promise<void> {
    await this.beforeRename?.(to);
    return super.rename(from, to);
  }
}

async function filled(segmentBytes: number, writes: number, valueBytes = 100) {
  const disk = new WatchedDisk();
  const rig = await new LogRig(disk).open();
  await rig.log.close();
  await rig.reopen({ tailCacheBytes: 0, settings: { ...SMALL, segmentBytes } });
  for (let n = 0; n < writes; n += 1) {
    rig.append(rig.maker.batches(1, { records: 1, valueBytes }));
    await rig.recorder.synced();
  }
  return { disk, rig, log: rig.log };
}

function rewrite({ log }: LogRig, keptOf: BatchFilter, from: Position = ORIGIN): Promise<unknown> {
  return log.rewriter.rewrite(log.rewriter.next(from, log.lastPosition)!, keptOf);
}

describe('a segment rewrite during compaction', () => {
  it('reads each byte of the old segments only once', async () => {
    const { disk, rig, log } = await filled(1 << 21, 100, 10_000);
    await log.rewriter.closeOpen();
    const { sizeBytes } = log;
    disk.readBytes = 0;
    await rewrite(rig, () => undefined);
    expect(disk.readBytes).toBe(sizeBytes);
  });

  it('neither writes nor syncs a segment from which no record is removed', async () => {
    const { disk, rig, log } = await filled(1 << 21, 40, 10_000);
    await log.rewriter.closeOpen();
    // Wait for the closed segment's index files, which are written in the background.
    await turnsOfTimers(1);
    const operations: string[] = [];
    disk.onOperation(({ operation }) => operations.push(operation));
    await rewrite(rig, everything);
    expect(operations.filter((one) => one === 'write' || one === 'sync')).toEqual([]);
  });

  it('lets appends become durable while the new segment replaces the old ones', async () => {
    const { disk, rig, log } = await filled(1200, 20);
    let isSyncedDuringSwap = false;
    disk.beforeRename = async (to) => {
      if (to !== FIRST) return;
      rig.append(rig.maker.batches(10));
      await turnsOfTimers(3);
      isSyncedDuringSwap = log.unsyncedBytes === 0;
    };
    await rewrite(rig, everyOther);
    expect(isSyncedDuringSwap).toBe(true);
  });

  it('lets a slow concurrent read finish and return the correct entries', async () => {
    const { disk, rig, log } = await filled(1200, 60);
    const readsOf = async (): Promise<unknown> => log.readEntries(ORIGIN, log.lastPosition);
    disk.beforeRead = () => turnsOfTimers(1);
    const reading = readsOf();
    for (const { from } of log.rewriter.closed.filter((_, i) => i % 2 === 0)) {
      await rewrite(rig, everyOther, from);
    }
    expect(await reading).toEqual(rig.now.entries);
  });

  it('closes the old segment before it renames the new one, as Windows requires', async () => {
    const { disk, rig, log } = await filled(1200, 20);
    disk.windows = {};
    let reading: Promise<unknown> | undefined;
    disk.beforeRename = async (to) => {
      if (!to.endsWith('/swap')) return;
      disk.beforeRead = () => turnsOfTimers(3);
      reading = Promise.all([
        log.readEntries(ORIGIN, log.lastPosition),
        log.repairer.firstUnreadable(ORIGIN),
      ]);
    };
    await rewrite(rig, everyOther);
    await reading;
    expect(rig.recorder.failures).toEqual([]);
  });
});

describe('recovering a compacted log after a crash', () => {
  async function compacted() {
    const { disk, rig, log } = await filled(1 << 20, 70, 10_000);
    await log.rewriter.closeOpen();
    await rewrite(rig, everyOther);
    const openDamaged = (at: number): Promise<unknown> => {
      const image = disk.clone('power');
      image.corrupt(FIRST, at);
      return openLog(image);
    };
    return { disk, log, openDamaged, size: disk.fileAt(FIRST)!.size };
  }

  it('does not mistake damage in a compacted last segment for a torn write', async () => {
    const { openDamaged, size } = await compacted();
    for (let at = size - 11_000; at > 0; at -= 40_000) {
      await expect(openDamaged(at)).rejects.toThrow(LogDamage);
    }
  });

  it('fails if the last entry of a fully compacted log is corrupt, instead of truncating it as a torn write', async () => {
    const { log, openDamaged, size } = await compacted();
    const end = log.lastPosition.nextOffset;
    await log.rewriter.setCompacted({ ...NOT_COMPACTED, passedTo: end, cleanEnd: end });
    await expect(openDamaged(size - 1)).rejects.toThrow(LogDamage);
  });

  it('discards stored compaction progress that is beyond the log end', async () => {
    const { disk, log } = await compacted();
    const beyond = offset(log.lastPosition.nextOffset + 5);
    await log.rewriter.setCompacted({ ...NOT_COMPACTED, passedTo: beyond, cleanEnd: beyond });
    expect((await openLog(disk.clone('power'))).rewriter.compacted).toEqual(NOT_COMPACTED);
  });
});

describe('a rewritten segment', () => {
  it('keeps the creation time of its first source segment, or after a crash that of its first write', async () => {
    const { disk, rig, log } = await filled(1200, 20);
    const { createdMs, writtenMs } = log.rewriter.closed[0]!;
    expect(createdMs).toBeGreaterThan(0);
    await rewrite(rig, everyOther);
    const reopened = await openLog(disk.clone('power'));
    expect([log, reopened].map(({ rewriter }) => rewriter.closed[0]!.createdMs)).toEqual([
      createdMs,
      writtenMs,
    ]);
  });

  it('is discarded without changing the log if compaction is canceled', async () => {
    const { disk, log } = await filled(1 << 21, 100, 10_000);
    await log.rewriter.closeOpen();
    await turnsOfTimers(1);
    const before = new Set(await disk.list(DIRECTORY));
    let steps = 0;
    const range = log.rewriter.next(ORIGIN, log.lastPosition)!;
    const end = await log.rewriter.rewrite(range, everyOther, async () => (steps += 1) < 95);
    expect(end).toBeUndefined();
    expect(new Set(await disk.list(DIRECTORY))).toEqual(before);
    expect(await log.readEntries(ORIGIN, log.lastPosition)).toHaveLength(100);
  });
});

it('a compaction scan returns each batch exactly once, starting at the requested offset', async () => {
  const { log } = await filled(1200, 20);
  const found: number[] = [];
  for (let at = offset(3); at < 20;) {
    const { batches, next } = await log.rewriter.scan(at, log.lastPosition);
    found.push(...batches.map((batch) => baseOffsetAt(batch)));
    at = next;
  }
  expect(found).toEqual(Array.from({ length: 17 }, (_, i) => i + 3));
});

it('the recorded compaction progress does not advance if it cannot be written to disk', async () => {
  const { disk, log } = await filled(1200, 20);
  const progress = { ...NOT_COMPACTED, passedTo: offset(5), cleanEnd: offset(5) };
  disk.beforeRename = () =>
    Promise.reject(new DiskFault('no-space', DIRECTORY, 'The disk is full.'));
  await expect(log.rewriter.setCompacted(progress)).rejects.toThrow(DiskFault);
  expect(log.rewriter.compacted).toEqual(NOT_COMPACTED);
});
