// Goal: compaction replaces closed segments without affecting readers, the log end or crash
// recovery. Method: logs on a simulated disk, with a crash at every operation of a rewrite. Random
// cases are in log-model.test.ts.
import { describe, expect, it } from 'vitest';
import { offset } from '../../../../src/model/ids.ts';
import type { LogEntry } from '../../../../src/model/log-entry.ts';
import { ORIGIN, position, type Position } from '../../../../src/model/log-position.ts';
import { baseOffsetAt } from '../../../../src/record/batch-header.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import type { LogRange } from '../../../../src/storage/log.ts';
import {
  checkRecovered,
  DIRECTORY,
  LogRig,
  openLog,
  SMALL,
  type KeptAtOnce,
} from '../../../support/log-rig.ts';
import { keepSome } from '../../../support/log-steps.ts';

const nothing: KeptAtOnce = () => undefined;
const everything: KeptAtOnce = (batch) => batch;
/** Large enough to merge all closed segments into one. */
const LARGE = { ...SMALL, segmentBytes: 100_000 };

/**
 * Creates a log with several small segments. It spans two terms, and has a Raft configuration entry
 * and a term-start entry among its batches.
 */
async function filled({
  tailCacheBytes = 0,
  disk = new SimDisk({ seed: 3 }),
} = {}): Promise<LogRig> {
  const rig = await new LogRig(disk).open();
  await rig.log.close();
  await rig.reopen({ tailCacheBytes });
  for (let i = 0; i < 12; i += 1) {
    if (i === 4) rig.append([rig.maker.configuration(1, 2, 3)]);
    if (i === 7) rig.append([rig.maker.backTo(rig.log.lastPosition).termStart()]);
    rig.append(rig.maker.batches(2, { records: 2, valueBytes: 100 }));
    await rig.recorder.synced();
  }
  return rig;
}

/** The range of all closed segments. */
function closedRangeOf(rig: LogRig, from: Position = ORIGIN): LogRange {
  rig.log.configure(LARGE);
  return rig.log.rewriter.next(from, rig.log.lastPosition)!;
}

async function files(rig: LogRig): Promise<string[]> {
  return (await rig.disk.list(DIRECTORY)).map(({ name }) => name);
}

async function allOf({ log }: LogRig): Promise<readonly LogEntry[]> {
  return log.readEntries(log.base.position, log.lastPosition);
}

describe('a rewrite of closed segments', () => {
  it('merges them into one segment that holds the retained batches, the Raft control entries, and gap entries for the removed offsets', async () => {
    const rig = await filled();
    const before = await files(rig);
    expect(before.filter((name) => name.endsWith('.log')).length).toBeGreaterThan(4);
    const range = closedRangeOf(rig);
    await rig.rewrite(range, (batch) => (baseOffsetAt(batch) % 8 === 0 ? batch : undefined));
    expect(await allOf(rig)).toEqual(rig.now.entries);
    expect(rig.now.entries.filter(({ kind }) => kind === 'gap').length).toBeGreaterThan(3);
    expect((await files(rig)).filter((name) => /\.log|swap/.test(name))).toEqual([
      '00000000000000000000.log',
      `${String(range.to.nextOffset).padStart(20, '0')}.log`,
    ]);
    expect(rig.log.rewriter.next(range.to, rig.log.lastPosition)).toBeUndefined();
    rig.append(rig.maker.batches(3));
    await rig.log.close();
    await rig.reopen();
  });

  it('keeps the end offset of every leader epoch even if it removes all batches', async () => {
    const rig = await filled();
    const epochs = [1, 2].map((epoch) => rig.log.endOfEpoch(epoch as never));
    const range = closedRangeOf(rig);
    await rig.rewrite(range, nothing);
    expect(rig.now.entries.slice(0, 4).map(({ kind }) => kind)).toEqual([
      ...['gap', 'configuration', 'gap', 'term-start'],
    ]);
    expect([1, 2].map((epoch) => rig.log.endOfEpoch(epoch as never))).toEqual(epochs);
    const { nextOffset } = rig.log.lastPosition;
    const [first] = await rig.log.readBatches(offset(0), nextOffset, 1);
    expect(baseOffsetAt(first!)).toBe(range.to.nextOffset);
    expect(await rig.log.findTimestamp(1, nextOffset)).toMatchObject({
      offset: range.to.nextOffset,
    });
  });

  it('survives a crash at any point, leaving either the old segments or the new one', async () => {
    const rig = await filled();
    const range = closedRangeOf(rig);
    const images: { disk: SimDisk; after: string }[] = [];
    const stop = rig.disk.onOperation(({ operation, path }) => {
      const after = `${operation} ${path}`;
      images.push({ disk: rig.disk.clone('process'), after });
      for (const data of ['synced', 'written'] as const) {
        for (const entries of ['synced', 'made'] as const) {
          images.push({ disk: rig.disk.clone('power', { data, entries }), after });
        }
      }
      for (let seed = 0; seed < 2; seed += 1) {
        images.push({
          disk: rig.disk.clone('power', { seed: images.length * 10 + seed }),
          after,
        });
      }
    });
    await rig.rewrite(range, keepSome(1));
    stop();
    expect(images.length).toBeGreaterThan(100);
    for (const { disk, after } of images) {
      const log = await openLog(disk);
      await checkRecovered(log, rig.expectation()).catch((error: unknown) => {
        throw new Error(`after ${after}: ${String(error)}`, { cause: error });
      });
      await log.close();
      expect((await disk.list(DIRECTORY)).some(({ name }) => /\.new|swap/.test(name))).toBe(false);
    }
  });

  it('evicts the removed batches from memory', async () => {
    const rig = await filled({ tailCacheBytes: 1 << 20 });
    await rig.rewrite(closedRangeOf(rig), nothing);
    expect(await allOf(rig)).toEqual(rig.now.entries);
  });

  it('lets a concurrent read return either all the old entries or all the new ones', async () => {
    const rig = await filled();
    const { entries } = rig.now;
    const reading = allOf(rig);
    await rig.rewrite(closedRangeOf(rig), nothing);
    expect([entries, rig.now.entries]).toContainEqual(await reading);
  });

  it('is abandoned and leaves no temporary files if retention deletes one of the segments during the rewrite', async () => {
    const rig = await filled();
    const range = closedRangeOf(rig);
    const rewriting = rig.log.rewriter.rewrite(range, nothing);
    await rig.log.deleteBefore(offset(9), rig.log.lastPosition, () => new Uint8Array());
    expect(await rewriting).toBeUndefined();
    expect(await allOf(rig)).toEqual(rig.now.entries);
    expect((await files(rig)).some((name) => /\.new|swap/.test(name))).toBe(false);
  });

  it('causes no failure if the log is reset, which removes all segments, at any point during the rewrite', async () => {
    for (let turn = 1, isOver = false; !isOver; turn += 1) {
      const rig = await filled();
      const { base } = rig.log;
      let turns = 0;
      rig.disk.onOperation(() => {
        turns += 1;
        if (turns !== turn) return;
        rig.reset({ ...base, position: position(90, 0) }, offset(90), new Uint8Array());
      });
      rig.log.configure(SMALL);
      const range = rig.log.rewriter.next(ORIGIN, rig.log.lastPosition)!;
      const end = await rig.log.rewriter.rewrite(range, everything);
      isOver = turns < turn;
      expect(end !== undefined || !isOver).toBe(true);
      await rig.log.close();
      expect(rig.recorder.failures).toEqual([]);
    }
  });

  it('leaves the whole log readable after a restart, no matter which rename, removal or directory sync fails', async () => {
    const rig = await filled();
    const range = closedRangeOf(rig);
    const before = rig.disk.clone('process');
    await rig.rewrite(range, keepSome(1));
    for (const operation of ['rename', 'remove', 'syncDirectory'] as const) {
      for (let nth = 1, hasFailed = true; hasFailed; nth += 1) {
        const disk = before.clone('process');
        const log = await openLog(disk, { settings: LARGE });
        disk.failNext(operation, DIRECTORY, 'io', nth);
        hasFailed = await log.rewriter.rewrite(range, keepSome(1)).then(
          () => false,
          () => true,
        );
        disk.clearFaults();
        await log.close();
        const reopened = await openLog(disk);
        await checkRecovered(reopened, rig.expectation());
        await reopened.close();
      }
    }
  });

  it('leaves no stale data for later reads, even if the log was read during the rewrite', async () => {
    const rig = await filled();
    const range = closedRangeOf(rig);
    const before = rig.disk.clone('process');
    await rig.rewrite(range, nothing);
    for (let turn = 1, isOver = false; !isOver; turn += 1) {
      const disk = before.clone('process');
      const log = await openLog(disk, { settings: LARGE });
      let turns = 0;
      disk.onOperation(() => {
        turns += 1;
        if (turns === turn) void log.repairer.firstUnreadable(ORIGIN);
      });
      expect(await log.rewriter.rewrite(range, nothing)).toEqual(range.to);
      isOver = turns < turn;
      expect(await log.readEntries(ORIGIN, log.lastPosition)).toEqual(rig.now.entries);
      await log.close();
    }
  });

  it('stops when the log is closed, and leaves no temporary file behind', async () => {
    const rig = await filled();
    const rewriting = rig.log.rewriter.rewrite(closedRangeOf(rig), nothing);
    await rig.log.close();
    expect(await rewriting).toBeUndefined();
    expect((await files(rig)).some((name) => /\.new|swap/.test(name))).toBe(false);
    await rig.reopen();
  });

  it('is rejected on a full disk, and the log keeps working', async () => {
    const rig = await filled();
    const range = closedRangeOf(rig);
    rig.disk.isFull = true;
    await expect(rig.log.rewriter.rewrite(range, nothing)).rejects.toMatchObject({
      kind: 'no-space',
    });
    rig.disk.isFull = false;
    rig.append(rig.maker.batches(2));
    await rig.recorder.synced();
    expect(rig.recorder.failures).toEqual([]);
    expect(await allOf(rig)).toEqual(rig.now.entries);
    await rig.rewrite(range, nothing);
  });

  it('fails if its output would take more than half of the free disk space', async () => {
    const rig = await filled();
    const range = closedRangeOf(rig);
    const [first] = rig.log.rewriter.closed;
    const butFirst: KeptAtOnce = (batch) => (baseOffsetAt(batch) === 0 ? undefined : batch);
    rig.disk.limitFreeBytes(first!.bytes);
    await expect(rig.log.rewriter.rewrite(range, butFirst)).rejects.toThrow('too little free');
    expect(await allOf(rig)).toEqual(rig.now.entries);
    expect(await rig.log.rewriter.rewrite(range, nothing)).toEqual(first!.to);
  });

  it('fails if the compaction filter replaces a batch with one that has different offsets', async () => {
    const rig = await filled();
    const [first] = rig.now.entries;
    const other: KeptAtOnce = () => (first?.kind === 'batch' ? first.bytes : undefined);
    await expect(rig.log.rewriter.rewrite(closedRangeOf(rig), other)).rejects.toThrow(
      'keeps its offsets',
    );
    expect(await allOf(rig)).toEqual(rig.now.entries);
  });

  it('skips the active segment and uncommitted segments', async () => {
    const { log } = await filled();
    const { closed, open } = log.rewriter;
    expect(log.rewriter.next(ORIGIN, log.lastPosition)).toEqual({ from: ORIGIN, to: open!.from });
    expect(log.rewriter.next(ORIGIN, position(closed[0]!.to.nextOffset - 1, 0))).toBeUndefined();
  });

  it('merges them into one segment if all records are removed, and leaves several segments if all records are kept', async () => {
    const { log } = await filled();
    const { rewriter } = log;
    const range = rewriter.next(ORIGIN, log.lastPosition)!;
    expect(await rewriter.rewrite(range, everything)).toEqual(rewriter.closed[0]!.to);
    expect(rewriter.closed.length).toBeGreaterThan(3);
    expect(await rewriter.rewrite(range, nothing)).toEqual(range.to);
    expect(rewriter.closed).toHaveLength(1);
  });

  it('writes nothing for a single segment that does not change', async () => {
    const rig = await filled();
    rig.log.configure(SMALL);
    const first = rig.log.rewriter.next(ORIGIN, rig.log.lastPosition)!;
    const renames: string[] = [];
    rig.disk.onOperation(({ operation, path }) => {
      if (operation === 'rename') renames.push(path);
    });
    expect(await rig.log.rewriter.rewrite(first, everything)).toBeDefined();
    expect(renames).toEqual([]);
    expect((await files(rig)).some((name) => name.endsWith('.new'))).toBe(false);
  });
});

describe('recovery of an interrupted segment swap', () => {
  const stem = `${DIRECTORY}/00000000000000000000.log`;

  /** Crashes right after the swap intent is written. */
  async function interrupted(): Promise<{ rig: LogRig; disk: SimDisk }> {
    const rig = await filled();
    let disk: SimDisk | undefined;
    rig.disk.onOperation(({ operation, path }) => {
      const isNamed = operation === 'rename' && path.endsWith('swap.new');
      if (isNamed) disk = rig.disk.clone('process');
    });
    await rig.rewrite(closedRangeOf(rig), nothing);
    return { rig, disk: disk! };
  }

  async function spoil(disk: SimDisk): Promise<void> {
    const file = await disk.open(`${stem}.new`, 'write');
    await file.write(30, [Uint8Array.of(1, 2, 3)]);
    await file.sync();
    await file.close();
  }

  it('falls back to the old segments if the new one is damaged', async () => {
    const { rig, disk } = await interrupted();
    await spoil(disk);
    const log = await openLog(disk);
    const content = await checkRecovered(log, rig.expectation());
    expect(content.entries.every(({ kind }) => kind !== 'gap')).toBe(true);
  });

  it('reports damage if the new segment is damaged and the old ones are already gone', async () => {
    const { disk } = await interrupted();
    await spoil(disk);
    await disk.remove(stem);
    await expect(openLog(disk)).rejects.toThrow('what it replaces is gone');
  });
});
