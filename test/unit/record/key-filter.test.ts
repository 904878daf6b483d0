// Tests that filtering a batch by key drops the records that do not match and leaves the others
// unchanged. The main test uses random records and random key patterns.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { gzipSync } from 'node:zlib';
import { MalformedBytes } from '../../../src/base/byte-reader.ts';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import {
  crcIsTrue,
  lastOffsetDeltaAt,
  replaceRecords,
  stampBatch,
} from '../../../src/record/batch-header.ts';
import { everyKey, keepRecords } from '../../../src/record/key-filter.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { anyRecords, batchOf, simpleBatch } from './samples.ts';

installRecordCodecs();

it('filtering a batch by key preserves the offsets of the remaining records', async () => {
  await fc.assert(
    fc.property(
      anyRecords,
      fc.array(fc.record({ bytes: fc.uint8Array({ maxLength: 2 }), isExact: fc.boolean() }), {
        maxLength: 3,
      }),
      fc.boolean(),
      (records, patterns, isCompressed) => {
        const plain = batchOf(records);
        stampBatch(plain, 1000, 3);
        const batch = isCompressed ? replaceRecords(plain, gzipSync(plain.subarray(61)), 1) : plain;
        const isKept = (key: Uint8Array | null): boolean =>
          key !== null &&
          patterns.some(({ bytes, isExact }) =>
            Buffer.from(isExact ? key : key.subarray(0, bytes.length)).equals(bytes),
          );
        const whole = [...iterateRecords(batch)];
        const wanted = whole.filter(({ key }) => isKept(key));
        const kept = keepRecords(batch, patterns);
        expect([...iterateRecords(kept)]).toEqual(wanted);
        expect([crcIsTrue(kept), lastOffsetDeltaAt(kept)]).toEqual([true, records.length - 1]);
        expect(kept === batch).toBe(wanted.length === whole.length);
        expect(everyKey(batch, patterns)).toBe(wanted.length === whole.length);
      },
    ),
    { seed: 7 },
  );
});

it('filtering a batch by key returns no records if the batch cannot be decoded', () => {
  const broken = replaceRecords(simpleBatch(3), Uint8Array.of(1, 2, 3), 1);
  expect([
    ...iterateRecords(keepRecords(broken, [{ bytes: new Uint8Array(0), isExact: false }])),
  ]).toEqual([]);
  expect(() => everyKey(broken, [])).toThrow(MalformedBytes);
  expect(() => everyKey(new Uint8Array(3), [])).toThrow(MalformedBytes);
});
