// Goal: merging segments does not create oversized segments, and does not delay retention by much.
// Method: the tests use values on both sides of each limit.
import { expect, it } from 'vitest';
import type { LogSettings } from '../../../../src/storage/log.ts';
import { mayMerge } from '../../../../src/storage/segments/segment-merging.ts';
import type { Segment } from '../../../../src/storage/segments/segment.ts';

const segment = (fields: Partial<Segment> = {}) =>
  ({ bytes: 1, createdMs: 5000, maxTimestampMs: 5000, writtenMs: -1, ...fields }) as Segment;
const settings = (retentionMs: number) => ({ segmentBytes: 1000, retentionMs }) as LogSettings;

it.each([
  [900, 100, true],
  [900, 101, false],
  [500, 1000, true],
  [501, 500, false],
  [500, 1001, false],
])(
  'with segment.bytes=1000, a compacted segment of %d bytes can be merged with a following segment of %d bytes: %s',
  (copyBytes, bytes, expected) => {
    expect(mayMerge({ first: segment(), next: segment({ bytes }), copyBytes }, settings(-1))).toBe(
      expected,
    );
  },
);

it.each([
  [1000, { createdMs: 5100, maxTimestampMs: 5100 }, true],
  [1000, { createdMs: 5101 }, false],
  [1000, { maxTimestampMs: 5101 }, false],
  [1000, { writtenMs: 5101 }, false],
  [0, { createdMs: 5001 }, false],
  [-1, { createdMs: 1e9, maxTimestampMs: 1e9 }, true],
])(
  'segments are merged only if their ages differ by at most a tenth of retention.ms (retention.ms=%d, second segment %j, merged: %s)',
  (retentionMs, times, expected) => {
    const segments = { first: segment(), next: segment(times), copyBytes: 1 };
    expect(mayMerge(segments, settings(retentionMs))).toBe(expected);
  },
);

it('a segment without record timestamps can be merged with a segment that was created at about the same time', () => {
  const segments = { first: segment({ maxTimestampMs: -1 }), next: segment(), copyBytes: 1 };
  expect(mayMerge(segments, settings(1000))).toBe(true);
});
