/**
 * Tests how every Log implementation must handle gaps. A gap is a placeholder entry that a leader
 * sends in place of batches that compaction has removed. The removed batches could have started or
 * ended anywhere inside the gap, so reads and truncations are allowed to start and end there too.
 */
import { describe, expect, it } from 'vitest';
import { offset, term } from '../../src/model/ids.ts';
import type { LogEntry } from '../../src/model/log-entry.ts';
import { isAtOrBefore, isBefore, position, type Position } from '../../src/model/log-position.ts';
import type { Log } from '../../src/storage/log.ts';
import { EntryMaker } from '../support/log-entries.ts';
import { LogRecorder } from '../support/log-recorder.ts';
import type { LogFixture } from './log.cases.ts';

const BIG = 3_000_000_000;

/**
 * Returns the entries for a log that spans several segments and has many gaps (offset ranges that
 * compaction removed). There is a gap at the start of the log, one at the end, and one on each side
 * of a configuration entry. Two more gaps are adjacent but have different terms.
 */
function mixture(): { entries: LogEntry[]; maker: EntryMaker } {
  const maker = new EntryMaker();
  const entries = [maker.termStart(), maker.gap(3), ...maker.batches(2, { records: 2 })];
  entries.push(maker.gap(2), maker.configuration(1, 2), maker.gap(4));
  entries.push(...maker.batches(5, { valueBytes: 200 }), maker.gap(BIG));
  maker.backTo(maker.position);
  entries.push(maker.gap(5), maker.termStart(), ...maker.batches(4, { valueBytes: 200 }));
  entries.push(maker.gap(2), ...maker.batches(1, { records: 2 }), maker.gap(6));
  return { entries, maker };
}

/**
 * Returns the positions to test: the start of every entry, plus up to two positions inside each gap
 * that compaction left.
 */
function positionsOf(entries: readonly LogEntry[]): Position[] {
  return entries.flatMap((entry) => {
    if (entry.kind !== 'gap') return [entry.prev];
    const inside = new Set([entry.prev.nextOffset + 1, entry.end.nextOffset - 1]);
    return [entry.prev, ...Array.from(inside, (at) => position(at, 0))];
  });
}

/** Returns the entries in `(from, to]`, with gaps clipped to that range. */
function within(entries: readonly LogEntry[], from: Position, to: Position): LogEntry[] {
  return entries.flatMap((entry) => {
    const prev = isBefore(entry.prev, from) ? from : entry.prev;
    const end = isBefore(to, entry.end) ? to : entry.end;
    return isBefore(prev, end) ? [{ ...entry, prev, end }] : [];
  });
}

async function filled(fixture: LogFixture, entries: readonly LogEntry[]): Promise<Log> {
  const log = await fixture.open();
  const recorder = new LogRecorder(log);
  // Several writes, so that there are several segments.
  for (let i = 0; i < entries.length; i += 3) {
    log.append(entries.slice(i, i + 3));
    await recorder.synced();
  }
  return log;
}

export function gapCases(name: string, fixture: LogFixture): void {
  describe(`${name}, with gaps`, () => {
    it('reads the entries between any two positions, even if a position lies in a range that compaction removed', async () => {
      const { entries } = mixture();
      const log = await filled(fixture, entries);
      const positions = [...positionsOf(entries), log.lastPosition];
      for (const [i, from] of positions.entries()) {
        for (const to of [...positions.slice(i, i + 4), positions.at(-1)!]) {
          expect(await log.readEntries(from, to)).toEqual(within(entries, from, to));
        }
      }
    });

    it('returns the next batch for a read that starts in a compaction gap, or nothing if the range contains only the gap', async () => {
      const { entries } = mixture();
      const log = await filled(fixture, entries);
      const positions = positionsOf(entries).map(({ nextOffset }) => nextOffset);
      const offsets = [...new Set([...positions, log.lastPosition.nextOffset])];
      for (const [i, from] of offsets.entries()) {
        for (const before of [...offsets.slice(i + 1, i + 5), offsets.at(-1)!]) {
          const first = entries.find(
            (entry) => entry.kind === 'batch' && entry.end.nextOffset > from,
          );
          const isThere = first !== undefined && first.prev.nextOffset < before;
          const [found] = await log.readBatches(from, before, 1);
          expect(found).toEqual(isThere && first.kind === 'batch' ? first.bytes : undefined);
        }
      }
    });

    it('a compacted log returns the entry boundaries before and after any position', async () => {
      const { entries } = mixture();
      const log = await filled(fixture, entries);
      for (const from of positionsOf(entries)) {
        const below = log.boundaryAtOrBefore(from);
        expect(isAtOrBefore(below, from)).toBe(true);
        expect(entries.some(({ prev }) => prev.nextOffset === below.nextOffset)).toBe(true);
        let at = from;
        while (isBefore(at, log.lastPosition)) {
          const { end } = log.boundaryAfter(at, 400);
          expect(isBefore(at, end)).toBe(true);
          at = end;
        }
        expect(at).toEqual(log.lastPosition);
      }
    });

    it('can be truncated in the middle of an offset gap left by compaction, and then accepts new entries at that point', async () => {
      const { entries } = mixture();
      for (const to of positionsOf(entries).filter((_, i) => i % 3 === 1)) {
        let log = await filled(fixture, entries);
        log.truncate(to);
        const kept = within(entries, position(0, 0), to);
        expect(log.lastPosition).toEqual(to);
        expect(await log.readEntries(position(0, 0), to)).toEqual(kept);
        const maker = new EntryMaker(to, 3);
        const more = [maker.termStart(), maker.gap(2), maker.batch()];
        log.append(more);
        if (fixture.reopen !== undefined) log = await fixture.reopen(log);
        expect(await log.readEntries(position(0, 0), log.lastPosition)).toEqual([...kept, ...more]);
      }
    });

    it('does not report truncated offsets as persisted after a truncation inside an offset gap that is not yet synced', async () => {
      const log = await fixture.open();
      const recorder = new LogRecorder(log);
      const maker = new EntryMaker();
      const start = maker.termStart();
      log.append([start, maker.gap(10)]);
      await Promise.resolve();
      const before = recorder.persistedCalls.length;
      log.truncate(position(4, 0));
      await recorder.synced();
      const later = recorder.persistedCalls.slice(before);
      expect(later.every((call) => call.position.nextOffset <= 4)).toBe(true);
      const rest = { kind: 'gap', prev: start.end, end: position(4, 0), term: 1 };
      expect(await log.readEntries(position(0, 0), log.lastPosition)).toEqual([start, rest]);
    });

    it('timestamp lookups and epoch end offset lookups are correct when compaction has left offset gaps', async () => {
      const maker = new EntryMaker();
      const entries = [maker.gap(5), maker.batch({ timestampMs: 50 }), maker.gap(BIG)];
      maker.backTo(maker.position);
      entries.push(maker.gap(2), maker.batch({ timestampMs: 70 }), maker.gap(3));
      const log = await filled(fixture, entries);
      const { nextOffset: end } = log.lastPosition;
      expect(await log.findTimestamp(1, end)).toMatchObject({ offset: 5, timestampMs: 50 });
      expect(await log.findTimestamp(51, end)).toMatchObject({ offset: BIG + 8, timestampMs: 70 });
      expect(await log.findTimestamp(71, end)).toBeUndefined();
      expect(await log.findTimestamp(1, offset(5))).toBeUndefined();
      expect(log.endOfEpoch(term(1))).toEqual({ epoch: 1, endOffset: BIG + 6 });
      expect(log.endOfEpoch(term(2))).toEqual({ epoch: 2, endOffset: BIG + 12 });
    });

    it('allows the log start offset to be moved into a gap that compaction left', async () => {
      const { entries } = mixture();
      const log = await filled(fixture, entries);
      await log.deleteBefore(offset(BIG), log.lastPosition, () => new Uint8Array());
      expect(log.logStartOffset).toBe(BIG);
      const next = entries.find((entry) => entry.kind === 'batch' && entry.end.nextOffset > BIG);
      const [found] = await log.readBatches(offset(BIG), log.lastPosition.nextOffset, 1);
      expect(found).toEqual(next?.kind === 'batch' ? next.bytes : undefined);
      expect(await log.findTimestamp(1, log.lastPosition.nextOffset)).toMatchObject({
        offset: next!.prev.nextOffset,
      });
    });
  });
}
