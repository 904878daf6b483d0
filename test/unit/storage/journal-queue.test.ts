// Goal: a log can be changed while it waits for its turn to write to the shared journal
// (write-ahead log). The correct entries must still reach the disk, and nothing may hang.
// Method: the test blocks one log's journal write, so that a second log has to wait.
import { beforeEach, describe, expect, it } from 'vitest';
import { offset, term } from '../../../src/model/ids.ts';
import { ORIGIN, position } from '../../../src/model/log-position.ts';
import { DiskFault } from '../../../src/platform/disk.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { entryBytesOf } from '../../../src/storage/log-write-queue.ts';
import type { SegmentedLog } from '../../../src/storage/segmented-log.ts';
import { holdWrites, JOURNAL, Process } from '../../support/journal-process.ts';
import { EntryMaker } from '../../support/log-entries.ts';
import type { LogRecorder } from '../../support/log-recorder.ts';
import { BOOTSTRAP } from '../../support/log-rig.ts';
import { settle } from '../../support/settle.ts';

describe('a log that is waiting for the next write to the shared journal', () => {
  let disk: SimDisk;
  let running: Process;
  let log: SegmentedLog;
  let recorder: LogRecorder;
  let maker: EntryMaker;
  let release: () => void;
  let written: string[];
  let room: { isFull: boolean; spareBytes: number };

  beforeEach(async () => {
    disk = new SimDisk();
    await disk.makeDirectory('/data');
    await disk.syncDirectory('/');
    release = holdWrites(disk, JOURNAL);
    const reserve = {
      isFull: false,
      spareBytes: 0,
      obstacle: undefined,
      priorityDisk: disk,
      refusal: (path: string) => new DiskFault('no-space', path, 'kept for remedies'),
      canBorrow: (bytes: number) => Promise.resolve(bytes <= room.spareBytes),
      spend: <T>(step: () => Promise<T>) => step(),
      giveUp: () => Promise.resolve(),
    };
    room = reserve;
    running = await new Process(disk, reserve).start({ count: 2 });
    [log, recorder, maker] = [running.logs[1]!, running.recorders[1]!, new EntryMaker()];
    running.logs[0]!.append(new EntryMaker().batches(1));
    await settle();
    written = [];
    disk.onOperation(({ operation, path }) => {
      if (operation === 'write') written.push(path.startsWith(JOURNAL) ? 'journal' : 'own');
    });
  });

  async function goOn(): Promise<void> {
    release();
    await settle();
  }

  async function afterPowerCut(): Promise<SegmentedLog> {
    const image = disk.clone('power', { data: 'synced', entries: 'synced' });
    return (await new Process(image).start({ count: 2 })).logs[1]!;
  }

  it('includes entries that are appended during the wait in that journal write', async () => {
    for (let n = 0; n < 3; n += 1) {
      log.append(maker.batches(1));
      await settle();
    }
    await goOn();
    expect(written).toEqual(['journal', 'journal']);
    expect(recorder.persistedCalls).toEqual([{ position: position(3, 0), term: 1 }]);
    expect((await afterPowerCut()).lastPosition).toEqual(position(3, 0));
  });

  it('writes a large batch directly to its own segment files, bypassing the journal', async () => {
    log.append(maker.batches(1));
    log.append(maker.batches(1, { valueBytes: 160_000 }));
    await goOn();
    expect(written).toEqual(['journal', 'journal', 'own']);
    expect(log.unsyncedBytes).toBe(0);
    expect((await afterPowerCut()).lastPosition).toEqual(position(2, 0));
  });

  it('drops its queued entries if they are truncated, but still persists later appends', async () => {
    log.append(maker.batches(2));
    log.truncate(ORIGIN);
    await goOn();
    expect(written).toEqual(['journal']);
    const entries = maker.backTo(ORIGIN).batches(1);
    log.append(entries);
    await recorder.synced();
    const next = await afterPowerCut();
    expect(await next.readEntries(ORIGIN, next.lastPosition)).toEqual(entries);
  });

  it('applies a log reset before it writes the entries that were appended after the reset', async () => {
    log.append(maker.batches(2));
    const base = { position: position(10, 0), term: term(2), configuration: BOOTSTRAP };
    log.reset(base, offset(10), new Uint8Array(0));
    const entries = maker.backTo(base.position, 3).batches(1);
    log.append(entries);
    await goOn();
    expect(recorder.resets).toEqual([base]);
    expect(recorder.persistedCalls).toEqual([{ position: position(11, 0), term: 3 }]);
    const next = await afterPowerCut();
    expect(await next.readEntries(base.position, next.lastPosition)).toEqual(entries);
  });

  it.each([
    ["the write makes the log's entries durable", position(2, 0)],
    ['the log was truncated and has no entries left to write', ORIGIN],
  ])('finishes closing only after that write has ended (case: %s)', async (_, end) => {
    log.append(maker.batches(2));
    log.truncate(end);
    let isClosed = false;
    void log.close().then(() => (isClosed = true));
    await settle();
    expect(isClosed).toBe(false);
    await goOn();
    expect(isClosed).toBe(true);
    expect((await afterPowerCut()).lastPosition).toEqual(end);
  });

  it('writes its entries to its own segment files if the previous journal write fails', async () => {
    log.append(maker.batches(2));
    disk.failNext('write', JOURNAL, 'io');
    disk.failNext('truncate', JOURNAL, 'io');
    await goOn();
    expect(recorder.failures).toEqual([]);
    expect(written.filter((place) => place === 'own')).toHaveLength(2);
    expect((await afterPowerCut()).lastPosition).toEqual(position(2, 0));
  });

  it('fails if its `persisted` callback throws, without affecting the other logs', async () => {
    recorder.persisted = () => {
      throw new Error('listener');
    };
    log.append(maker.batches(1));
    running.logs[0]!.append(new EntryMaker(position(1, 0)).batches(1));
    await goOn();
    expect(recorder.failures).toEqual(['listener']);
    expect(running.logs[0]!.syncedPosition).toEqual(position(2, 0));
    await running.stop();
  });

  describe('on a full disk', () => {
    it('syncs its entries only after space has been freed', async () => {
      log.append(maker.batches(1));
      room.isFull = true;
      await goOn();
      expect([log.syncedPosition, log.isWaiting]).toEqual([ORIGIN, true]);
      room.isFull = false;
      running.later(1000);
      await settle();
      expect(log.syncedPosition).toEqual(position(1, 0));
    });

    it("writes the entries that fit in the disk's reserved space, and keeps the other entries queued", async () => {
      const borrowed = maker.batch();
      Object.assign(room, { isFull: true, spareBytes: entryBytesOf(borrowed) });
      log.append([borrowed]);
      await settle();
      log.append(maker.batches(2));
      await goOn();
      expect(written).toEqual(['journal', 'journal']);
      expect([log.syncedPosition, log.isWaiting]).toEqual([borrowed.end, true]);
    });

    it("persists a new leader's no-op entry, but not the record batch that follows it", async () => {
      room.isFull = true;
      const start = maker.termStart();
      log.append([start]);
      await settle();
      log.append(maker.batches(1));
      await goOn();
      expect([log.syncedPosition, log.isWaiting]).toEqual([start.end, true]);
      expect((await afterPowerCut()).lastPosition).toEqual(start.end);
    });
  });
});
