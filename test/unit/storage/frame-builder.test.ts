// Goal: FrameBuilder produces a correctly formatted journal write, both for small batches, which it
// copies into its buffer, and for large batches, which it does not copy.
//
// Method: build random writes with one FrameBuilder, and compare the bytes with the result of
// encoding each part of the write separately.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { joinChunks } from '../../../src/base/bytes.ts';
import { term, uuid } from '../../../src/model/ids.ts';
import type { LogEntry } from '../../../src/model/log-entry.ts';
import { afterBatch, afterMarker, position } from '../../../src/model/log-position.ts';
import { FrameBuilder } from '../../../src/storage/journal/frame-builder.ts';
import {
  crcOfItems,
  encodeCut,
  encodeFrameHeader,
} from '../../../src/storage/journal/journal-format.ts';
import { encodeRuns } from '../../../src/storage/segments/encode-segment-write.ts';
import { encodePartitionIdentity } from '../../../src/storage/segments/segment-block-header.ts';
import { batchOf } from '../../support/sim-broker.ts';

const identity = encodePartitionIdentity({ topicId: uuid('AAAAAAAAAAAAAAAAAAAABA'), partition: 7 });
const START = position(2 ** 40, 3);
const PLACE = { sequence: 9, salt: 77, needed: 5 };
const WRITTEN_MS = 1_800_000_000_000;

/**
 * Builds one log entry per size: a batch with a value of that size, or a `term-start` entry if the
 * size is 0.
 */
function entriesOf(sizes: readonly number[]): LogEntry[] {
  let end = START;
  return sizes.map((size) => {
    const prev = end;
    end = size === 0 ? afterMarker(prev) : afterBatch(prev, 1);
    const entry = { prev, end, term: term(4) };
    if (size === 0) return { ...entry, kind: 'term-start' };
    return { ...entry, kind: 'batch', bytes: batchOf('x'.repeat(size)) };
  });
}

const item = fc.record({
  way: fc.constantFrom('run', 'copy', 'cut'),
  sizes: fc.array(fc.constantFrom(0, 1, 900, 4000, 4100, 9000), { minLength: 1, maxLength: 4 }),
});

test('FrameBuilder produces the same bytes as encoding each part of a journal frame separately', async () => {
  const writes = fc.array(fc.array(item, { maxLength: 5 }), { maxLength: 3 });
  await fc.assert(
    fc.property(writes, (all) => {
      const frame = new FrameBuilder();
      for (const items of all) {
        frame.begin(WRITTEN_MS + 0.5);
        const expected = items.flatMap(({ way, sizes }) => {
          const entries = entriesOf(sizes);
          const context = {
            identity,
            filePosition: 0,
            prevTerm: term(3),
            synced: START,
            replica: 2,
          };
          const runs = encodeRuns(entries, { ...context, writtenMs: WRITTEN_MS }).chunks;
          const chunks = way === 'cut' ? [encodeCut(identity, START)] : runs;
          if (way === 'run') frame.addRun(entries, context.prevTerm, context);
          else frame.addItems(chunks);
          return chunks;
        });
        const bytes = joinChunks(expected).length;
        const header = encodeFrameHeader({ ...PLACE, bytes, itemsCrc: crcOfItems(expected) });
        const written = Buffer.from(joinChunks(frame.finish(PLACE)));
        expect(written.equals(joinChunks([header, ...expected]))).toBe(true);
      }
    }),
  );
});
