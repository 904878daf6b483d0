/** Fuzzes the content of a journal file, as read at startup. */
import { crc32c } from '../../../../src/base/crc32c.ts';
import { position } from '../../../../src/model/log-position.ts';
import {
  crcOfItems,
  encodeCut,
  encodeFrameHeader,
  FRAME_HEADER_BYTES,
} from '../../../../src/storage/journal/journal-format.ts';
import { readFrames } from '../../../../src/storage/journal/journal-reader.ts';
import { encodeRuns } from '../../../../src/storage/segments/encode-segment-write.ts';
import { StorageRefused } from '../../../../src/storage/unusable-directory-error.ts';
import { term } from '../../../../src/model/ids.ts';
import { EntryMaker } from '../../../support/log-entries.ts';
import { requireProportion } from '../oracle.ts';
import { joined, seedOf, type Mark, type Seed } from '../seed.ts';
import { accepted, refused, type Target } from '../target.ts';
import { IDENTITY } from './files.ts';

const NAME = { first: 1, salt: 7 };

function frameOf(sequence: number, chunks: readonly Uint8Array[]): Uint8Array {
  const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  const itemsCrc = crcOfItems(chunks);
  return joined([
    encodeFrameHeader({ sequence, salt: NAME.salt, needed: 1, bytes, itemsCrc }),
    ...chunks,
  ]);
}

function sample(): Seed {
  const maker = new EntryMaker();
  const entries = [maker.termStart(), ...maker.batches(2)];
  const { chunks } = encodeRuns(entries, {
    identity: IDENTITY,
    filePosition: 0,
    prevTerm: term(0),
    writtenMs: 5,
    synced: entries[0]!.prev,
  });
  const first = frameOf(1, chunks);
  const marks = Array.from({ length: first.length - 4 }, (_, at): Mark => ({ at, width: 4 }));
  return seedOf(joined([first, frameOf(2, [encodeCut(IDENTITY, position(1, 0))])]), marks);
}

export const journalFile: Target = {
  name: 'journal',
  what: 'the frames of a journal file, with the runs and cuts in them',
  refusals: [StorageRefused],
  weight: 80,
  seeds: () => [sample()],
  run: (input) => {
    const found: unknown[] = [];
    const { nextSequence } = readFrames(input, NAME, (_at, _end, items) => found.push(items));
    requireProportion(found, input);
    return found.length === 0 ? refused('no frame') : accepted(`${nextSequence} frames`);
  },
  repair: (input) => {
    if (input.length < FRAME_HEADER_BYTES) return;
    const view = new DataView(input.buffer, input.byteOffset);
    // Set the checksum of the frame's items to 0, which makes the reader skip that check.
    // Otherwise, it would reject every mutated frame. Then recompute the header checksum.
    view.setUint32(24, 0);
    view.setUint32(28, crc32c(input.subarray(0, 28)));
  },
};
