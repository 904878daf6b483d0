// The format of the metadata that a consumer with `concurrency` commits.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  type CommitNote,
  decodeCommitNote,
  encodeCommitNote,
  fitsInNote,
  keyHashOf,
  waitingKeysOf,
} from '../../../src/model/commit-note.ts';

const EXAMPLE: CommitNote = {
  offset: 100,
  end: 5100,
  epoch: 7,
  sinceMs: 1_800_000_000_000,
  unfinished: [
    { offset: 100, isWaiting: true, keyHash: keyHashOf(Buffer.from('123456789')) },
    { offset: 5098, isWaiting: false },
  ],
};

function noteOf(count: number, distance: number, hashes: number): CommitNote {
  const unfinished = Array.from({ length: count }, (_, i) => ({
    offset: i * distance,
    isWaiting: true,
    ...(i < hashes && { keyHash: 2 ** 36 - 1 - i }),
  }));
  return { offset: 0, end: count * distance, epoch: 2 ** 31 - 1, sinceMs: 2 ** 52, unfinished };
}

it('the example of the format page has its documented text', () => {
  const text = 'finished 100/7: v2 5000 1800000000000 D9gSaw44wT';
  expect(EXAMPLE.unfinished[0]!.keyHash).toBe(0xe_3069_283d);
  expect(encodeCommitNote(EXAMPLE)).toBe(text);
  expect(decodeCommitNote(100, text)).toEqual(EXAMPLE);
  expect(waitingKeysOf(EXAMPLE)).toEqual({ keys: 1, sinceMs: 1.8e12, offsetsBehind: 5000 });
});

it('a note that is said to fit is stored whole, within 4,096 bytes', async () => {
  const distances = fc.integer({ min: 0, max: 40 }).map((bits) => Math.floor(2 ** (bits * 0.8)));
  await fc.assert(
    fc.property(distances, fc.nat(4), (distance, quarters) => {
      const hashesOf = (count: number): number => Math.floor((count * quarters) / 4);
      let count = 1;
      while (fitsInNote(count + 1, hashesOf(count + 1), (count + 1) * distance)) count += 1;
      const note = noteOf(count, distance, hashesOf(count));
      const text = encodeCommitNote(note);
      expect(text.length).toBeLessThanOrEqual(4096);
      expect(decodeCommitNote(0, text)).toEqual(note);
    }),
    { numRuns: 40 },
  );
});

it('300 keys fit even if they are ten billion offsets behind', () => {
  expect(fitsInNote(300, 300, 1e10)).toBe(true);
  expect(fitsInNote(400, 400, 1e6)).toBe(true);
});

it('a note with too many entries calls no unfinished record finished', () => {
  const note = noteOf(5000, 2, 0);
  const { end, unfinished } = decodeCommitNote(0, encodeCommitNote(note))!;
  expect(unfinished).toEqual(note.unfinished.filter(({ offset }) => offset < end));
});

it('the note of 0.13.0 is read', () => {
  const note = decodeCommitNote(100, 'finished 100/7: 1+2 2+1')!;
  expect(note).toMatchObject({ end: 106, epoch: 7, isLegacy: true });
  expect(note.unfinished.map(({ offset }) => offset)).toEqual([100, 103, 104]);
  expect(waitingKeysOf(note)).toBeUndefined();
});

it('0.13.0 skips no record because of the note, and clears it like its own', () => {
  expect(encodeCommitNote(EXAMPLE)).not.toMatch(/^finished (\d+)\/(\d+):((?: \d+\+\d+)*)$/);
  expect(encodeCommitNote(EXAMPLE)).toMatch(/^finished \d+\/\d+:/);
});

it.each([
  '',
  'my own metadata',
  'finished 99/7: 1+1',
  'finished 100/7: 99999999999+1',
  'finished 99/7: v2 5 0 A',
  'finished 100/7: v3 5 0 A',
  'finished 100/7: v2 5 0 g',
  'finished 100/7: v2 5 0 CAAA',
  'finished 100/7: v2 5 0 Y',
  `finished 100/7: v2 5 0 ${'g'.repeat(300)}A`,
  'finished 100/7: v2 99999999999999999999 0 A',
])('other metadata is not a note (%#)', (metadata) => {
  expect(decodeCommitNote(100, metadata)).toBeUndefined();
});
