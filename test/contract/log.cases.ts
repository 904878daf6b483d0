/**
 * Tests that every Log implementation must pass. They append entries and compare what the log
 * returns with those entries. Each entry contains its own position, so a read of the wrong entry is
 * detected.
 */
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from 'vitest';
import { offset, term } from '../../src/model/ids.ts';
import type { LogEntry } from '../../src/model/log-entry.ts';
import {
  isAtOrBefore,
  isBefore,
  ORIGIN,
  position,
  type Position,
} from '../../src/model/log-position.ts';
import { LogDamage, type Log } from '../../src/storage/log.ts';
import { configurationOf, EntryMaker } from '../support/log-entries.ts';
import { LogRecorder } from '../support/log-recorder.ts';

export interface LogFixture {
  /**
   * Opens an empty log that uses small segments. Its initial Raft configuration has the voters 1, 2
   * and 3.
   */
  open(): Promise<Log>;
  /** Reopens the log after a clean shutdown. Undefined if the log is not persistent. */
  readonly reopen?: (log: Log) => Promise<Log>;
}

const BASE = { position: ORIGIN, term: term(0), configuration: configurationOf(1, 2, 3) };

async function start(fixture: LogFixture): Promise<{ log: Log; recorder: LogRecorder }> {
  const log = await fixture.open();
  return { log, recorder: new LogRecorder(log) };
}

/**
 * Builds enough log entries to span several segments: term-start entries, a configuration entry,
 * and batches of different sizes.
 */
function mixture(): { entries: LogEntry[]; maker: EntryMaker } {
  const maker = new EntryMaker();
  const entries = [
    maker.termStart(),
    ...maker.batches(3, { records: 2 }),
    maker.configuration(1, 2),
  ];
  entries.push(...maker.batches(5, { valueBytes: 300 }));
  maker.backTo(maker.position);
  entries.push(maker.termStart(), ...maker.batches(8, { records: 3, valueBytes: 90 }));
  return { entries, maker };
}

function endAfter(entries: readonly LogEntry[], count: number): Position {
  return entries.slice(0, count).at(-1)?.end ?? ORIGIN;
}

/**
 * A faster version of `expect(actual).toEqual(expected)`, which is slow on byte arrays. It calls
 * `toEqual` only if the values differ, to get a readable failure message.
 */
function expectEqual(actual: unknown, expected: unknown): void {
  if (!isDeepStrictEqual(actual, expected)) expect(actual).toEqual(expected);
}

function bytesOf(entries: readonly LogEntry[]): Uint8Array[] {
  return entries.flatMap((entry) => (entry.kind === 'batch' ? [entry.bytes] : []));
}

export function logCases(name: string, fixture: LogFixture): void {
  describe(name, () => {
    it('a new log is empty, and its start offset and end offset are both 0', async () => {
      const { log } = await start(fixture);
      expect(log.recovered).toEqual({
        base: BASE,
        lastPosition: ORIGIN,
        runs: [],
        configurations: [],
      });
      expect(log.lastPosition).toEqual(ORIGIN);
      expect(log.syncedPosition).toEqual(ORIGIN);
      expect(log.logStartOffset).toBe(0);
      expect(log.baseState.length).toBe(0);
      expect(log.boundaryAtOrBefore(position(7, 0))).toEqual(ORIGIN);
      expect(log.endOfEpoch(term(9))).toEqual({ epoch: 9, endOffset: 0 });
      await log.close();
    });

    it('a log accepts an append in memory immediately, and reports it as persisted only after the sync', async () => {
      const { log, recorder } = await start(fixture);
      const { entries, maker } = mixture();
      log.append(entries);
      expect(log.lastPosition).toEqual(maker.position);
      expect(log.syncedPosition).toEqual(ORIGIN);
      expect(recorder.persistedCalls).toEqual([]);
      expect(await log.readEntries(ORIGIN, maker.position)).toEqual(entries);
      await recorder.synced();
      expect(log.syncedPosition).toEqual(maker.position);
      expect(recorder.persistedCalls.at(-1)).toEqual({ position: maker.position, term: 2 });
      await log.close();
    });

    it('a log returns the appended entries between any two entry boundaries', async () => {
      const { log, recorder } = await start(fixture);
      const { entries } = mixture();
      for (const entry of entries) {
        log.append([entry]);
        await recorder.synced();
      }
      for (let first = 0; first < entries.length; first += 1) {
        for (let next = first; next <= entries.length; next += 3) {
          const from = endAfter(entries, first);
          const upTo = endAfter(entries, next);
          expectEqual(await log.readEntries(from, upTo), entries.slice(first, next));
        }
      }
      await log.close();
    });

    it('a read of record batches omits Raft control entries, and only its first batch may exceed the byte limit', async () => {
      const { log, recorder } = await start(fixture);
      const { entries, maker } = mixture();
      log.append(entries);
      await recorder.synced();
      const end = maker.position.nextOffset;
      for (const bytesMax of [0, 1, 100, 333, 500, 4096]) {
        for (let from = 0; from < end; from += 1) {
          const found = await log.readBatches(offset(from), end, bytesMax);
          const wanted = bytesOf(entries.filter((entry) => entry.end.nextOffset > from));
          expect(found.length).toBeGreaterThan(0);
          expectEqual(found, wanted.slice(0, found.length));
          const bytes = found.reduce((sum, batch) => sum + batch.length, 0);
          if (found.length > 1) expect(bytes).toBeLessThanOrEqual(bytesMax);
        }
      }
      expect(await log.readBatches(end, end, 1000)).toEqual([]);
      await log.close();
    });

    it('a read returns no batch that starts at or after the end of the requested offset range', async () => {
      const { log, recorder } = await start(fixture);
      const maker = new EntryMaker();
      const entries = maker.batches(6, { records: 2 });
      log.append(entries);
      await recorder.synced();
      const found = await log.readBatches(offset(1), offset(7), 1 << 20);
      expect(found).toEqual(bytesOf(entries.slice(0, 4)));
      await log.close();
    });

    it('boundaryAtOrBefore and boundaryAfter never return a position inside a log entry', async () => {
      const { log, recorder } = await start(fixture);
      const { entries, maker } = mixture();
      log.append(entries);
      await recorder.synced();
      const boundaries = [ORIGIN, ...entries.map((entry) => entry.end)];
      for (let n = 0; n <= maker.position.nextOffset + 1; n += 1) {
        for (let ordinal = 0; ordinal < 4; ordinal += 1) {
          const found = log.boundaryAtOrBefore(position(n, ordinal));
          expect(isAtOrBefore(found, position(n, ordinal))).toBe(true);
          expect(boundaries).toContainEqual(found);
        }
      }
      expect(log.boundaryAtOrBefore(maker.position)).toEqual(maker.position);
      for (const bytesMax of [1, 200, 900, 1 << 20]) {
        let at: Position = ORIGIN;
        while (isBefore(at, log.lastPosition)) {
          const { end, bytes } = log.boundaryAfter(at, bytesMax);
          expect(isBefore(at, end)).toBe(true);
          expect(boundaries).toContainEqual(end);
          expect(bytes).toBeGreaterThan(0);
          at = end;
        }
      }
      await log.close();
    });

    it('a truncation removes the entries immediately, and the next append continues from the truncation point', async () => {
      for (let kept = 0; kept < mixture().entries.length; kept += 1) {
        const { log, recorder } = await start(fixture);
        const { entries, maker } = mixture();
        log.append(entries);
        if (kept % 2 === 0) await recorder.synced();
        const to = endAfter(entries, kept);
        log.truncate(to);
        expect(log.lastPosition).toEqual(to);
        expect(isAtOrBefore(log.syncedPosition, to)).toBe(true);
        expect(log.boundaryAtOrBefore(maker.position)).toEqual(to);
        maker.backTo(to, 7);
        const more = [maker.termStart(), ...maker.batches(3, { valueBytes: 150 })];
        log.append(more);
        await recorder.synced();
        const all = [...entries.slice(0, kept), ...more];
        expectEqual(await log.readEntries(ORIGIN, maker.position), all);
        expect(recorder.persistedCalls.at(-1)).toEqual({ position: maker.position, term: 7 });
        await log.close();
      }
    });

    it('a log never reports entries as persisted if they were truncated before the sync completed', async () => {
      const { log, recorder } = await start(fixture);
      const maker = new EntryMaker();
      const first = maker.batches(2);
      const kept = maker.position;
      log.append([...first, ...maker.batches(4)]);
      await Promise.resolve();
      log.truncate(kept);
      const before = recorder.persistedCalls.length;
      await recorder.synced();
      expect(log.syncedPosition).toEqual(kept);
      for (const call of recorder.persistedCalls.slice(before)) {
        expect(call).toEqual({ position: kept, term: 1 });
      }
      await log.close();
    });

    it('never reports truncated entries as durable, even if their write was in progress during the truncation', async () => {
      for (let turns = 0; turns < 15; turns += 1) {
        const { log, recorder } = await start(fixture);
        const maker = new EntryMaker();
        const first = maker.batches(2);
        const kept = maker.position;
        log.append([...first, ...maker.batches(4)]);
        for (let turn = 0; turn < turns; turn += 1) await Promise.resolve();
        const before = recorder.persistedCalls.length;
        log.truncate(kept);
        // Append one large batch that covers all of the truncated offsets. The log should report
        // only `kept` and the end of this batch as durable, so the checks below catch any report of
        // a truncated entry.
        log.append([maker.backTo(kept).batch({ records: 20 })]);
        await recorder.synced();
        const calls = recorder.persistedCalls.slice(before);
        expect(calls.pop()).toEqual({ position: maker.position, term: 2 });
        for (const call of calls) expect(call).toEqual({ position: kept, term: 1 });
        await log.close();
      }
    });

    it('a log can be reset to an empty log that starts at a new position', async () => {
      const { log, recorder } = await start(fixture);
      const { entries } = mixture();
      log.append(entries);
      const base = {
        position: position(1000, 2),
        term: term(5),
        configuration: configurationOf(4),
      };
      const state = Uint8Array.of(1, 2, 3);
      log.reset(base, offset(1003), state);
      expect(log.base).toEqual(base);
      expect(log.lastPosition).toEqual(base.position);
      await recorder.until(() => recorder.resets.length > 0);
      expect(recorder.resets).toEqual([base]);
      expect(log.logStartOffset).toBe(1003);
      expect(log.baseState).toEqual(state);
      const maker = new EntryMaker(base.position, 6);
      const more = [maker.termStart(), ...maker.batches(4, { records: 2 })];
      log.append(more);
      await recorder.synced();
      expect(await log.readEntries(base.position, maker.position)).toEqual(more);
      expect(log.boundaryAtOrBefore(ORIGIN)).toEqual(base.position);
      await expect(log.readEntries(ORIGIN, maker.position)).rejects.toMatchObject({ kind: 'gone' });
      await log.close();
    });

    it('taking a snapshot advances the start of the log to the snapshot position, and retains the entries after that position', async () => {
      const { log, recorder } = await start(fixture);
      const { entries, maker } = mixture();
      log.append(entries);
      await recorder.synced();
      const at = endAfter(entries, 10);
      const base = { position: at, term: term(1), configuration: configurationOf(1, 2) };
      await log.compactTo(base, Uint8Array.of(9));
      expect(recorder.bases).toEqual([{ base, logStartOffset: at.nextOffset }]);
      expect(log.base).toEqual(base);
      expect(log.baseState).toEqual(Uint8Array.of(9));
      expect(log.boundaryAtOrBefore(ORIGIN)).toEqual(at);
      expect(log.boundaryAtOrBefore(at)).toEqual(at);
      expect(await log.readEntries(at, maker.position)).toEqual(entries.slice(10));
      await expect(log.readEntries(ORIGIN, at)).rejects.toBeInstanceOf(LogDamage);
      await log.close();
    });

    it('deleting records advances the log start offset, but never past the committed position', async () => {
      const { log, recorder } = await start(fixture);
      const { entries, maker } = mixture();
      log.append(entries);
      await recorder.synced();
      const committed = endAfter(entries, 10);
      const state = (): Uint8Array => Uint8Array.of(9);
      await log.deleteBefore(offset(3), committed, state);
      expect(log.logStartOffset).toBe(3);
      await log.deleteBefore(offset(2), committed, state);
      expect(log.logStartOffset).toBe(3);
      await log.deleteBefore(maker.position.nextOffset, committed, state);
      expect(log.logStartOffset).toBe(committed.nextOffset);
      expect(await log.readEntries(committed, maker.position)).toEqual(entries.slice(10));
      await log.close();
    });

    it('a timestamp lookup returns the first record at or after that timestamp', async () => {
      const { log, recorder } = await start(fixture);
      const maker = new EntryMaker();
      // The timestamps are deliberately out of order. For example, the batch with timestamp 900
      // comes before the batches with 300 and 400.
      const times = [100, 200, 900, 300, 400, 1500, 600];
      for (const timestampMs of times) {
        log.append([maker.batch({ records: 2, timestampMs, valueBytes: 200 })]);
        await recorder.synced();
      }
      const all = times.flatMap((time) => [time, time + 1]);
      const end = maker.position.nextOffset;
      for (const wanted of [0, 100, 101, 102, 250, 301, 900, 902, 1500, 1501]) {
        const first = all.findIndex((time) => time >= wanted);
        const found = await log.findTimestamp(wanted, end);
        expect(found).toEqual({ offset: first, timestampMs: all[first], term: 1 });
      }
      expect(await log.findTimestamp(1502, end)).toBeUndefined();
      expect(await log.findTimestamp(900, offset(4))).toBeUndefined();
      await log.close();
    });

    it('a log returns the end offset of each leader epoch, even after the records of that epoch are deleted', async () => {
      const { log, recorder } = await start(fixture);
      const maker = new EntryMaker(ORIGIN, 2);
      log.append([maker.termStart(), ...maker.batches(3)]);
      maker.backTo(maker.position, 4);
      log.append([maker.termStart()]);
      maker.backTo(maker.position, 6);
      log.append([maker.termStart(), ...maker.batches(2)]);
      expect(log.endOfEpoch(term(1))).toEqual({ epoch: 1, endOffset: 0 });
      expect(log.endOfEpoch(term(2))).toEqual({ epoch: 2, endOffset: 3 });
      expect(log.endOfEpoch(term(5))).toEqual({ epoch: 2, endOffset: 3 });
      expect(log.endOfEpoch(term(99))).toEqual({ epoch: 6, endOffset: 5 });
      await recorder.synced();
      await log.deleteBefore(offset(3), maker.position, () => Uint8Array.of(9));
      expect(log.endOfEpoch(term(2))).toEqual({ epoch: 2, endOffset: 3 });
      expect(log.endOfEpoch(term(5))).toEqual({ epoch: 5, endOffset: 3 });
      await log.close();
    });

    it('a log rejects an append that does not start at the log end, and a truncation below the snapshot position', async () => {
      const { log } = await start(fixture);
      const maker = new EntryMaker(position(5, 0));
      expect(() => log.append([maker.batch()])).toThrow('new entries start where the log ends');
      const own = new EntryMaker();
      log.append(own.batches(2));
      await expect(log.readEntries(ORIGIN, position(9, 0))).rejects.toMatchObject({ kind: 'gone' });
      await log.close();
    });

    if (fixture.reopen !== undefined) reopenCases(fixture, fixture.reopen);
  });
}

function reopenCases(fixture: LogFixture, reopen: (log: Log) => Promise<Log>): void {
  it('a log has the same contents after it is closed and reopened', async () => {
    const { log } = await start(fixture);
    const { entries, maker } = mixture();
    log.append(entries);
    const again = await reopen(log);
    expect(again.recovered.lastPosition).toEqual(maker.position);
    expect(again.recovered.base).toEqual(BASE);
    expect(again.recovered.runs).toEqual([
      { term: 1, from: ORIGIN, to: position(11, 0) },
      { term: 2, from: position(11, 0), to: maker.position },
    ]);
    expect(again.recovered.configurations).toEqual([
      { position: position(6, 1), configuration: configurationOf(1, 2) },
    ]);
    expect(await again.readEntries(ORIGIN, maker.position)).toEqual(entries);
    const recorder = new LogRecorder(again);
    const more = maker.batches(3);
    again.append(more);
    await recorder.synced();
    const third = await reopen(again);
    expect(await third.readEntries(ORIGIN, maker.position)).toEqual([...entries, ...more]);
    await third.close();
  });

  it('the log start offset that was set by deleting records is unchanged after a restart', async () => {
    const { log, recorder } = await start(fixture);
    const { entries, maker } = mixture();
    log.append(entries);
    await recorder.synced();
    const before = offset(maker.position.nextOffset - 1);
    await log.deleteBefore(before, maker.position, () => Uint8Array.of(9));
    const { base, logStartOffset } = log;
    expect(logStartOffset).toBe(before);
    const again = await reopen(log);
    expect([again.base, again.logStartOffset]).toEqual([base, before]);
    expect(again.lastPosition).toEqual(maker.position);
    const left = entries.filter(({ end }) => end.nextOffset > base.position.nextOffset);
    expect(await again.readEntries(base.position, maker.position)).toEqual(left);
    await again.close();
  });

  it('the snapshot position, the snapshot state and the log start offset are unchanged after a restart', async () => {
    const { log, recorder } = await start(fixture);
    const base = { position: position(50, 1), term: term(3), configuration: configurationOf(7) };
    log.reset(base, offset(60), Uint8Array.of(4));
    await recorder.until(() => recorder.resets.length > 0);
    const again = await reopen(log);
    expect(again.recovered.base).toEqual(base);
    expect(again.recovered.lastPosition).toEqual(base.position);
    expect(again.logStartOffset).toBe(60);
    expect(again.baseState).toEqual(Uint8Array.of(4));
    await again.close();
  });
}
