// Goal: a log is compacted only when that is useful. Method: pass hand-written segment descriptions
// to `needOf`, and check its decision.
import { expect, it } from 'vitest';
import { offset } from '../../../src/model/ids.ts';
import { position } from '../../../src/model/log-position.ts';
import { needOf } from '../../../src/partition/compaction/compaction-priority.ts';
import type { SegmentView } from '../../../src/storage/log.ts';

const NOW_MS = 1_000_000;
const SETTINGS = {
  minCleanableDirtyRatio: 0.5,
  minCompactionLagMs: 0,
  maxCompactionLagMs: 1e9,
  deleteRetentionMs: 1000,
  segmentMs: 1e9,
  maxMessageBytes: 1e6,
};

function segment(from: number, to: number, maxTimestampMs: number): SegmentView {
  const place = { from: position(from, 0), to: position(to, 0) };
  return { ...place, bytes: 1000, createdMs: maxTimestampMs, maxTimestampMs, writtenMs: -1 };
}

it('expired tombstones do not trigger compaction until their segments are older than min.compaction.lag.ms', () => {
  const closed = [segment(0, 10, NOW_MS - 5000), segment(10, 20, NOW_MS - 2000)];
  const passed = { passedTo: offset(20), cleanEnd: offset(20), lastPassMs: NOW_MS - 1000 };
  const compacted = { ...passed, lastDeletion: 15, horizonMs: NOW_MS };
  const question = {
    ageOf: (dateMs: number) => NOW_MS - dateMs,
    committed: position(20, 0),
    cleanEverywhere: offset(20),
    idleMs: 0,
  };
  const isDue = (minCompactionLagMs: number): boolean => {
    const settings = { ...SETTINGS, minCompactionLagMs };
    return needOf({ closed, open: undefined, compacted }, settings, question).isDue;
  };
  expect(isDue(0)).toBe(true);
  expect(isDue(3000)).toBe(false);
});

it('a compaction pass that is needed only to remove tombstones skips the segments that have not been compacted yet', () => {
  const closed = [0, 10, 20].map((from) => segment(from, from + 10, NOW_MS - 5000));
  const passed = { passedTo: offset(20), cleanEnd: offset(20), lastPassMs: NOW_MS - 1000 };
  const compacted = { ...passed, lastDeletion: 15, horizonMs: NOW_MS };
  const question = {
    ageOf: (dateMs: number) => NOW_MS - dateMs,
    committed: position(30, 0),
    cleanEverywhere: offset(20),
    idleMs: 0,
  };
  const need = needOf({ closed, open: undefined, compacted }, SETTINGS, question);
  expect(need).toMatchObject({ isDue: true, segments: closed.slice(0, 2) });
});

it.each([{ minCleanableDirtyRatio: 0.3 }, { maxCompactionLagMs: 4999 }])(
  'a compaction pass that removes expired tombstones also includes new segments that are due for compaction (settings: %j)',
  (changes) => {
    const closed = [0, 10, 20].map((from) => segment(from, from + 10, NOW_MS - 5000));
    const passed = { passedTo: offset(20), cleanEnd: offset(20), lastPassMs: NOW_MS - 1000 };
    const compacted = { ...passed, lastDeletion: 15, horizonMs: NOW_MS };
    const question = {
      ageOf: (dateMs: number) => NOW_MS - dateMs,
      committed: position(30, 0),
      cleanEverywhere: offset(20),
      idleMs: 0,
    };
    const need = needOf(
      { closed, open: undefined, compacted },
      { ...SETTINGS, ...changes },
      question,
    );
    expect(need).toMatchObject({ isDue: true, segments: closed });
  },
);
