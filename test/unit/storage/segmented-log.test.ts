// Goal: the log batches its writes, rolls and deletes segments at the right time, and handles disk
// failures. A read that races with a change to the log never returns wrong data.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { offset } from '../../../src/model/ids.ts';
import { isBefore, ORIGIN, position } from '../../../src/model/log-position.ts';
import type { Disk, DiskFile } from '../../../src/platform/disk.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { CacheBudget } from '../../../src/storage/reading/cache-budget.ts';
import { endOffsetOf } from '../../../src/storage/reading/find-timestamp.ts';
import { FlushScheduler } from '../../../src/storage/disk/flush-scheduler.ts';
import { ReservedSpace } from '../../../src/storage/disk/reserved-space.ts';
import { SegmentedLog, type SegmentedLogOptions } from '../../../src/storage/segmented-log.ts';
import { EntryMaker, GROUP, SETTINGS, SILENT } from '../../support/log-entries.ts';
import { LogRecorder } from '../../support/log-recorder.ts';
import {
  BOOTSTRAP,
  checkRecovered,
  DIRECTORY,
  FAKE_CLOCK,
  LogRig,
  openLog,
  SMALL,
  turnsOfTimers,
} from '../../support/log-rig.ts';
import { testPool } from '../../support/slabs.ts';

async function open(
  disk: Disk,
  more: Partial<SegmentedLogOptions> = {},
): Promise<{ log: SegmentedLog; recorder: LogRecorder; maker: EntryMaker }> {
  await disk.makeDirectory('/data');
  const log = await SegmentedLog.open({
    disk,
    clock: FAKE_CLOCK,
    directory: DIRECTORY,
    id: GROUP,
    bootstrap: BOOTSTRAP,
    settings: SETTINGS,
    flush: new FlushScheduler(2),
    logger: SILENT,
    pool: testPool(),
    ...more,
  });
  return { log, recorder: new LogRecorder(log), maker: new EntryMaker(log.lastPosition) };
}

async function segmentNames(disk: Disk): Promise<string[]> {
  const names = (await disk.list(DIRECTORY)).map((entry) => entry.name);
  return names.filter((name) => name.endsWith('.log')).sort();
}

function operationsOf(disk: SimDisk): string[] {
  const seen: string[] = [];
  disk.onOperation(({ operation, path }) => seen.push(`${operation} ${path.split('/').at(-1)}`));
  return seen;
}

describe('when a log is written', () => {
  it('256 batches appended in one event loop turn are stored with one write and one sync', async () => {
    const disk = new SimDisk();
    const { log, recorder, maker } = await open(disk);
    const seen = operationsOf(disk);
    for (const entry of maker.batches(256, { valueBytes: 1000 })) log.append([entry]);
    await recorder.synced();
    expect(seen).toEqual([
      'open 00000000000000000000.log',
      'truncate 00000000000000000000.log',
      'write 00000000000000000000.log',
      'sync 00000000000000000000.log',
      'syncDirectory log',
      'open newest-00000000000000000000',
      'syncDirectory log',
    ]);
    expect(recorder.persistedCalls).toEqual([{ position: position(256, 0), term: 1 }]);
  });

  it('entries that arrive during a disk sync are written together and share the next sync', async () => {
    const disk = new SimDisk();
    const { log, recorder, maker } = await open(disk);
    log.append(maker.batches(1));
    await recorder.synced();
    const seen = operationsOf(disk);
    log.append(maker.batches(1));
    await Promise.resolve();
    await Promise.resolve();
    await Promise.resolve();
    for (const entry of maker.batches(50)) log.append([entry]);
    await recorder.synced();
    expect(seen.map((line) => line.split(' ')[0])).toEqual(['write', 'sync', 'write', 'sync']);
  });

  it('a segment does not roll until it contains a record batch, even if it exceeds the segment size', async () => {
    const disk = new SimDisk();
    const { log, recorder, maker } = await open(disk, {
      settings: { ...SETTINGS, segmentBytes: 600 },
    });
    const markers = Array.from({ length: 12 }, () => maker.termStart());
    log.append([
      ...markers,
      ...maker.batches(1, { valueBytes: 3000 }),
      ...maker.batches(4, { valueBytes: 200 }),
    ]);
    await recorder.synced();
    expect(await segmentNames(disk)).toEqual([
      '00000000000000000000.log',
      '00000000000000000001.log',
      '00000000000000000003.log',
    ]);
    await log.close();
    const again = await open(disk);
    expect(again.log.lastPosition).toEqual(maker.position);
  });

  it('a segment rolls by age', async () => {
    const disk = new SimDisk();
    let nowMs = 1000;
    const clock = { ...FAKE_CLOCK, now: () => nowMs };
    const { log, recorder, maker } = await open(disk, {
      clock,
      settings: { ...SETTINGS, segmentMs: 100 },
    });
    for (const time of [1000, 1050, 1099, 1100, 1150, 1250]) {
      nowMs = time;
      log.append(maker.batches(1));
      await recorder.synced();
    }
    expect(await segmentNames(disk)).toEqual([
      '00000000000000000000.log',
      '00000000000000000003.log',
      '00000000000000000005.log',
    ]);
  });
});

describe('the newest entries', () => {
  type Read = (log: SegmentedLog) => unknown;
  const lastEntry: Read = (log) =>
    log.readEntries(position(log.lastPosition.nextOffset - 1, 0), log.lastPosition);
  const lastBatch: Read = (log) =>
    log.readBatches(offset(log.lastPosition.nextOffset - 1), log.lastPosition.nextOffset, 1000);

  /**
   * Appends eight batches, which add up to twice the cache size, and calls `read` after each one.
   * Returns one flag per batch, which is true if the read had to go to disk.
   */
  async function write(opened: Awaited<ReturnType<typeof open>>, read?: Read): Promise<boolean[]> {
    const neededDisk: boolean[] = [];
    for (let count = 0; count < 8; count += 1) {
      opened.log.append(opened.maker.batches(1, { valueBytes: 500 }));
      await opened.recorder.synced();
      const found = read?.(opened.log);
      neededDisk.push(found instanceof Promise);
      await found;
    }
    return neededDisk;
  }

  it('are not evicted from a full cache until they have been written to disk', async () => {
    const cacheBudget = new CacheBudget(1);
    const { log, recorder, maker } = await open(new SimDisk(), { cacheBudget });
    log.append(maker.batches(1));
    // Queue a checkpoint between the two appends, so that the batches go to disk in separate
    // writes.
    const stored = log.storeCheckpoint(new Uint8Array(1));
    log.append(maker.batches(1));
    await stored;
    expect(cacheBudget.bytes).toBeGreaterThan(1);
    await recorder.synced();
    expect(cacheBudget.bytes).toBe(0);
  });

  it('are evicted from the cache as soon as they have been both read by followers and synced', async () => {
    const cacheBudget = new CacheBudget(1_000_000);
    const { log, recorder, maker } = await open(new SimDisk(), {
      tailCacheBytes: 2000,
      cacheBudget,
    });
    for (let count = 0; count < 8; count += 1) {
      log.append(maker.batches(1, { valueBytes: 500 }));
      expect(lastEntry(log)).toHaveLength(1);
      await recorder.synced();
    }
    expect(cacheBudget.bytes).toBe(0);
  });

  for (const [reader, read] of Object.entries({
    'slow follower': lastEntry,
    consumer: lastBatch,
  })) {
    it(`are evicted from the cache immediately while the log has no readers, and stay cached once a ${reader} starts reading`, async () => {
      const opened = await open(new SimDisk(), { tailCacheBytes: 2000 });
      const onlyTheFirst = [true, ...Array.from({ length: 7 }, () => false)];
      await write(opened);
      expect(await write(opened, read)).toEqual(onlyTheFirst);
      // The reader pauses for a few writes. The log keeps caching new entries, so the next reads do
      // not need the disk.
      await write(opened);
      expect(await write(opened, read)).not.toContain(true);
      for (let count = 0; count < 8; count += 1) await write(opened);
      expect(await write(opened, read)).toEqual(onlyTheFirst);
    });
  }
});

describe('a disk that fails', () => {
  for (const operation of ['write', 'sync'] as const) {
    it(`during a ${operation} puts the log into the failed state until it is reopened, but the entries that were already synced stay readable`, async () => {
      const disk = new SimDisk();
      const { log, recorder, maker } = await open(disk, { tailCacheBytes: 0 });
      const first = maker.batches(3);
      log.append(first);
      await recorder.synced();
      disk.failNext(operation, '.log', 'io');
      log.append(maker.batches(2));
      await recorder.synced();
      expect(recorder.failures.length).toBe(1);
      expect(log.syncedPosition).toEqual(position(3, 0));
      log.append(maker.batches(1));
      log.truncate(ORIGIN);
      expect(await log.readEntries(ORIGIN, position(3, 0))).toEqual(first);
      await log.enforceRetention(0, ORIGIN, () => log.baseState);
      await log.close();
      expect(recorder.failures.length).toBe(1);
      const again = await open(disk);
      expect(again.log.lastPosition.nextOffset).toBeGreaterThanOrEqual(3);
    });
  }

  it('during a sync loses no data if the broker process then restarts and the machine later loses power', async () => {
    const rig = await new LogRig(new SimDisk({ seed: 3 })).open();
    rig.append(rig.maker.batches(3));
    await rig.recorder.synced();
    rig.disk.failNext('sync', '.log', 'io');
    rig.append(rig.maker.batches(2));
    await rig.recorder.synced();
    expect(rig.recorder.failures.length).toBe(1);
    rig.disk.crash('process');
    // The two unsynced batches are still in the page cache, so recovery finds them and reports them
    // as durable. They must then survive a power loss.
    await rig.reopen();
    expect(rig.log.lastPosition).toEqual(position(5, 0));
    const after = rig.disk.clone('power', { data: 'synced', entries: 'synced' });
    await checkRecovered(await openLog(after), rig.expectation());
  });

  it('puts the log into the failed state if the error occurs in a truncate, rename or remove operation', async () => {
    for (const operation of ['truncate', 'rename', 'remove', 'syncDirectory'] as const) {
      const rig = await new LogRig(new SimDisk()).open();
      rig.append(rig.maker.batches(8, { valueBytes: 400 }));
      await rig.recorder.synced();
      rig.disk.failNext(operation, DIRECTORY, 'io');
      rig.truncate(position(1, 0));
      rig.append(rig.maker.batches(1));
      await rig.recorder.until(() => false);
      expect(rig.recorder.failures.length, operation).toBe(1);
      rig.disk.crash('process');
      await rig.reopen();
    }
  });

  it('during a clean shutdown does not fail the shutdown, and loses no synced entries', async () => {
    for (const operation of ['write', 'sync', 'rename', 'syncDirectory'] as const) {
      const rig = await new LogRig(new SimDisk()).open();
      rig.append(rig.maker.batches(3));
      await rig.recorder.synced();
      rig.disk.failAll(operation, DIRECTORY, 'io');
      await expect(rig.log.close(), operation).resolves.toBeUndefined();
      rig.disk.clearFaults();
      rig.disk.crash('power');
      await rig.reopen();
      expect(rig.log.lastPosition, operation).toEqual(position(3, 0));
    }
  });

  it('during a truncation causes a log failure, but the log can be reopened after a crash', async () => {
    const rig = await new LogRig(new SimDisk()).open();
    for (let n = 0; n < 2; n += 1) {
      rig.append(rig.maker.batches(1));
      await rig.recorder.synced();
    }
    rig.disk.failNext('truncate', '.log', 'io');
    rig.truncate(position(1, 0));
    for (let turn = 0; turn < 200; turn += 1) await Promise.resolve();
    expect(rig.recorder.failures.length).toBe(1);
    rig.disk.crash('process');
    await rig.reopen();
  });
});

describe('a full disk', () => {
  async function fullRig(): Promise<LogRig> {
    const rig = await new LogRig(new SimDisk()).open();
    rig.append(rig.maker.batches(4, { valueBytes: 300 }));
    await rig.recorder.synced();
    rig.disk.isFull = true;
    rig.append(rig.maker.batches(4, { valueBytes: 300 }));
    await turnsOfTimers(5);
    expect(rig.log.syncedPosition).toEqual(position(4, 0));
    expect(rig.log.obstacle).toMatch(/the disk of \/data\/log is full .* resumes automatically/);
    return rig;
  }

  it('delays writes, which complete in order once there is space again', async () => {
    const rig = await fullRig();
    rig.append(rig.maker.batches(2));
    rig.disk.isFull = false;
    await rig.recorder.synced();
    expect(rig.log.obstacle).toBeUndefined();
    expect(rig.recorder.failures).toEqual([]);
    rig.disk.crash('power');
    await rig.reopen();
    expect(rig.log.lastPosition).toEqual(position(10, 0));
  });

  it('does not block closing the log, and all synced entries are present when the log is reopened', async () => {
    const rig = await fullRig();
    await rig.log.close();
    rig.disk.isFull = false;
    await rig.reopen();
    expect(isBefore(rig.log.lastPosition, position(4, 0))).toBe(false);
  });

  it('does not prevent retention from deleting old segments, which lets a blocked write complete', async () => {
    const disk = new SimDisk();
    await disk.makeDirectory('/data');
    const shared = { disk, clock: FAKE_CLOCK, logger: SILENT };
    const reserve = await ReservedSpace.open({ ...shared, directory: '/data', bytes: 2000 });
    const { log, recorder, maker } = await open(disk, { settings: SMALL, reserve });
    log.append(maker.batches(8, { valueBytes: 300 }));
    await recorder.synced();
    await turnsOfTimers(3);
    disk.isFull = true;
    log.append(maker.batches(1, { valueBytes: 3000 }));
    await turnsOfTimers(5);
    expect(log.obstacle).toMatch(/the disk of \/data is full; delete topics/);
    log.configure({ ...SMALL, retentionBytes: 0 });
    await log.enforceRetention(0, position(8, 0), () => log.baseState);
    expect(log.logStartOffset).toBe(8);
    await recorder.synced();
    expect([log.obstacle, recorder.failures]).toEqual([undefined, []]);
  });

  it('stops retention from advancing the log start offset, but the log is usable again once space is freed', async () => {
    const rig = await new LogRig(new SimDisk()).open();
    rig.append(rig.maker.batches(8, { valueBytes: 300 }));
    await rig.recorder.synced();
    rig.disk.isFull = true;
    rig.log.configure({ ...SMALL, retentionBytes: 0 });
    const run = rig.log.enforceRetention(0, position(8, 0), () => rig.log.baseState);
    await expect(run).rejects.toMatchObject({ kind: 'no-space' });
    await rig.log.compactTo(rig.baseAt(position(8, 0)), Uint8Array.of(1));
    expect(rig.log.base.position).toEqual(ORIGIN);
    rig.disk.isFull = false;
    rig.append(rig.maker.batches(1));
    await rig.recorder.synced();
    expect(rig.recorder.failures).toEqual([]);
  });
});

describe('retention', () => {
  const times = [100, 200, 300, 400, 500, 600];

  async function sixSegments(): Promise<LogRig> {
    const rig = await new LogRig(new SimDisk()).open();
    for (const timestampMs of times) {
      rig.append([rig.maker.batch({ records: 2, valueBytes: 500, timestampMs })]);
      await rig.recorder.synced();
    }
    expect(await segmentNames(rig.disk)).toHaveLength(6);
    return rig;
  }

  it('deletes only the segments whose newest record is older than retention.ms', async () => {
    const rig = await sixSegments();
    rig.log.configure({ ...SMALL, retentionMs: 200 });
    await rig.log.enforceRetention(502, position(12, 0), () => rig.log.baseState);
    expect(rig.log.logStartOffset).toBe(6);
    expect(rig.log.base.position).toEqual(position(6, 0));
    expect(rig.recorder.bases.map((one) => one.logStartOffset)).toEqual([6]);
    expect(await segmentNames(rig.disk)).toHaveLength(3);
    expect(await rig.log.readBatches(offset(6), offset(12), 1)).toHaveLength(1);
  });

  it('keeps at least retention.bytes of data when it deletes segments by size', async () => {
    const rig = await sixSegments();
    rig.log.configure({ ...SMALL, retentionBytes: rig.log.sizeBytes / 2 });
    await rig.log.enforceRetention(0, position(12, 0), () => rig.log.baseState);
    expect(rig.log.logStartOffset).toBe(6);
    expect(await segmentNames(rig.disk)).toHaveLength(3);
  });

  it('never deletes records that are not committed yet', async () => {
    const rig = await sixSegments();
    rig.log.configure({ ...SMALL, retentionMs: 0, retentionBytes: 0 });
    await rig.log.enforceRetention(1e6, position(5, 0), () => rig.log.baseState);
    expect(rig.log.logStartOffset).toBe(4);
    await rig.log.enforceRetention(1e6, position(12, 0), () => rig.log.baseState);
    expect(rig.log.logStartOffset).toBe(12);
    expect(rig.log.base).toEqual({ position: position(12, 0), term: 1, configuration: BOOTSTRAP });
    rig.append(rig.maker.batches(1));
    await rig.recorder.synced();
    await rig.log.close();
    await rig.reopen();
    expect(rig.log.logStartOffset).toBe(12);
  });

  it('does not apply to a log whose entries are replayed into a state machine', async () => {
    const disk = new SimDisk();
    const { log, recorder, maker } = await open(disk, { hasStateMachine: true });
    log.append(maker.batches(3));
    await recorder.synced();
    log.configure({ ...SMALL, retentionMs: 0, retentionBytes: 0 });
    await log.enforceRetention(1e6, log.lastPosition, () => log.baseState);
    expect(log.logStartOffset).toBe(0);
  });

  it('never gives a concurrent reader partial data: the read returns everything or fails with a "gone" error', async () => {
    const rig = await sixSegments();
    await rig.log.close();
    await rig.reopen({ tailCacheBytes: 0 });
    rig.log.configure({ ...SMALL, retentionBytes: 0 });
    const reads = [0, 2, 5, 8, 11].map((from) =>
      Promise.resolve(rig.log.readBatches(offset(from), offset(12), 1 << 20)).then(
        (batches) => batches.length,
        (error: { kind?: string }) => error.kind,
      ),
    );
    await rig.log.enforceRetention(0, position(12, 0), () => rig.log.baseState);
    for (const [i, outcome] of (await Promise.all(reads)).entries()) {
      expect(['gone', 6 - [0, 1, 2, 4, 5][i]!]).toContain(outcome);
    }
  });
});

/** Holds reads until they are released, so that a test controls what happens in between. */
class SlowReads implements Pick<Disk, 'open'> {
  readonly held: (() => void)[] = [];
  isHolding = false;

  private readonly disk: Disk;

  constructor(disk: Disk) {
    this.disk = disk;
  }

  async open(path: string, mode: 'read' | 'write'): Promise<DiskFile> {
    const file = await this.disk.open(path, mode);
    if (mode === 'write') return file;
    const read = async (at: number, length: number): Promise<Uint8Array> => {
      if (this.isHolding) await new Promise<void>((resolve) => this.held.push(resolve));
      return file.read(at, length);
    };
    return { ...methodsOf(file), read };
  }
}

function methodsOf(file: DiskFile): DiskFile {
  return {
    size: () => file.size(),
    read: (at, length) => file.read(at, length),
    write: (at, chunks) => file.write(at, chunks),
    sync: () => file.sync(),
    truncate: (size) => file.truncate(size),
    close: () => file.close(),
  };
}

function withOpen(disk: SimDisk, slow: SlowReads): Disk {
  return new Proxy<Disk>(disk, {
    get: (target, name) => {
      if (name === 'open') return slow.open.bind(slow);
      const value: unknown = Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

describe('a read in progress', () => {
  it('returns old or new entries, never a mixture, if the log is truncated and new entries are written at the same position', async () => {
    const disk = new SimDisk();
    const slow = new SlowReads(disk);
    const { log, recorder, maker } = await open(withOpen(disk, slow), { tailCacheBytes: 0 });
    const first = maker.batches(6);
    log.append(first);
    await recorder.synced();
    slow.isHolding = true;
    const committed = Promise.resolve(log.readEntries(ORIGIN, position(2, 0)));
    const doomed = Promise.resolve(log.readEntries(position(2, 0), position(6, 0)));
    while (slow.held.length < 2) await Promise.resolve();
    slow.isHolding = false;
    log.truncate(position(3, 0));
    maker.backTo(position(3, 0));
    const second = maker.batches(3);
    log.append(second);
    await recorder.synced();
    for (const release of slow.held) release();
    expect(await committed).toEqual(first.slice(0, 2));
    expect(await doomed).toEqual([first[2], ...second]);
  });

  it('fails with a "gone" error if the log is reset', async () => {
    const disk = new SimDisk();
    const slow = new SlowReads(disk);
    const { log, recorder, maker } = await open(withOpen(disk, slow), { tailCacheBytes: 0 });
    log.append(maker.batches(6));
    await recorder.synced();
    slow.isHolding = true;
    const entries = Promise.resolve(log.readEntries(ORIGIN, position(6, 0)));
    const batches = Promise.resolve(log.readBatches(offset(0), offset(6), 1000));
    const outcomes = Promise.allSettled([entries, batches]);
    while (slow.held.length < 2) await Promise.resolve();
    slow.isHolding = false;
    log.reset({ ...log.base, position: position(50, 0) }, offset(50), new Uint8Array(0));
    await recorder.until(() => recorder.resets.length > 0);
    for (const release of slow.held) release();
    for (const outcome of await outcomes) {
      expect(outcome).toMatchObject({ status: 'rejected', reason: { kind: 'gone' } });
    }
  });

  it('does not leave a stale file handle behind if the log is reset during the read', async () => {
    for (let turn = 1, isOver = false; !isOver; turn += 1) {
      const disk = new SimDisk();
      const slow = new SlowReads(disk);
      const options = { tailCacheBytes: 0, settings: SMALL };
      const { log, recorder, maker } = await open(withOpen(disk, slow), options);
      for (let i = 0; i < 10; i += 1) {
        log.append(maker.batches(1, { valueBytes: 1200 }));
        await recorder.synced();
      }
      slow.isHolding = true;
      const reading = Promise.allSettled([log.readEntries(position(8, 0), position(10, 0))]);
      while (slow.held.length < 1) await Promise.resolve();
      slow.isHolding = false;
      let turns = 0;
      const stop = disk.onOperation(() => {
        turns += 1;
        if (turns === turn) slow.held[0]!();
      });
      log.reset({ ...log.base, position: position(9, 0) }, offset(9), new Uint8Array(0));
      await recorder.until(() => recorder.resets.length > 0);
      stop();
      isOver = turns < turn;
      if (isOver) slow.held[0]!();
      await reading;
      const entries = maker.backTo(position(9, 0)).batches(2, { valueBytes: 30 });
      log.append(entries);
      await recorder.synced();
      expect(await log.readEntries(position(9, 0), position(11, 0))).toEqual(entries);
      await log.close();
    }
  });
});

it('rounding a position down to an entry boundary never moves it into an earlier segment', async () => {
  const rig = await new LogRig(new SimDisk()).open();
  rig.append(rig.maker.batches(12, { valueBytes: 400 }));
  await rig.recorder.synced();
  await rig.log.close();
  await rig.reopen({ tailCacheBytes: 0 });
  const starts = (await rig.disk.list(DIRECTORY)).flatMap(({ name }) =>
    name.endsWith('.log') ? [Number.parseInt(name, 10)] : [],
  );
  expect(starts.length).toBeGreaterThan(3);
  for (const start of starts) {
    expect(rig.log.boundaryAtOrBefore(position(start, 1)).nextOffset).toBe(start);
    expect(rig.log.boundaryAfter(position(start, 0), 1).end.nextOffset).toBeGreaterThan(start);
  }
});

it('a log has an index for each segment after a clean shutdown, even if a crash had lost an index', async () => {
  const rig = await new LogRig(new SimDisk()).open();
  rig.append(rig.maker.batches(12, { valueBytes: 400 }));
  await rig.recorder.synced();
  await rig.log.close();
  const before = await rig.disk.list(DIRECTORY);
  const lost = before.filter(({ name }) => name.endsWith('index')).slice(0, 3);
  for (const { name } of lost) await rig.disk.remove(`${DIRECTORY}/${name}`);
  await rig.reopen();
  await rig.log.close();
  expect(await rig.disk.list(DIRECTORY)).toEqual(before);
});

describe('reading a log through its offset index', () => {
  it('returns every batch exactly once and in order when fetching from any offset to the log end, regardless of the byte limit per fetch', async () => {
    const rig = await new LogRig(new SimDisk()).open();
    for (let i = 0; i < 60; i += 1) {
      if (i % 7 === 0) rig.append([rig.maker.termStart()]);
      rig.append([rig.maker.batch({ records: 1 + (i % 4), valueBytes: 20 + ((i * 37) % 300) })]);
      if (i % 3 === 0) await rig.recorder.synced();
    }
    await rig.recorder.synced();
    await rig.log.close();
    for (const tailCacheBytes of [0, 2000]) {
      await rig.reopen({ tailCacheBytes });
      await fc.assert(
        fc.property(
          fc.integer({ min: 0, max: 160 }),
          fc.integer({ min: 0, max: 5000 }),
          (from, bytesMax) => fetchAll(rig, from, bytesMax),
        ),
        { numRuns: 60, seed: 5 },
      );
      await rig.log.close();
    }
  });
});

async function fetchAll(rig: LogRig, from: number, bytesMax: number): Promise<void> {
  const end = rig.log.lastPosition.nextOffset;
  const wanted = rig.now.entries.flatMap((entry) =>
    entry.kind === 'batch' && entry.end.nextOffset > from ? [entry] : [],
  );
  const found: Uint8Array[] = [];
  let next = offset(Math.min(from, end));
  while (next < end) {
    const batches = await rig.log.readBatches(next, end, bytesMax);
    expect(batches.length).toBeGreaterThan(0);
    found.push(...batches);
    next = endOffsetOf(found.at(-1)!);
  }
  expect(found.length).toBe(wanted.length);
  for (const [i, batch] of found.entries()) expect(Buffer.compare(batch, wanted[i]!.bytes)).toBe(0);
}
