// Goal: 64-bit protobuf fields are decoded to exact JavaScript numbers up to 2^53 - 1, and larger
// values cause an error.
// Method: encode and decode boundary values and random safe integers with the generated code, and
// decode hand-written varints.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { flotilla } from '../../../src/protocol/generated/flotilla.js';
import { Reader, Writer } from '../../../src/protocol/protobuf-runtime.js';

const { FetchRequest, Position, ProduceResponse } = flotilla.v1;

const EDGES = [
  0,
  1,
  127,
  128,
  2 ** 28 - 1,
  2 ** 28,
  2 ** 32,
  2 ** 35,
  2 ** 52,
  Number.MAX_SAFE_INTEGER,
];

function varint(bytes: readonly number[]): Reader {
  return new Reader(Uint8Array.from(bytes));
}

describe('64-bit fields', () => {
  it('an unsigned field survives a round trip', () => {
    for (const nextOffset of EDGES) {
      expect(Position.decode(Position.encode({ nextOffset }).finish()).nextOffset).toBe(nextOffset);
    }
  });

  it('a signed field survives a round trip, including negative values', () => {
    for (const edge of EDGES.flatMap((value) => [value, -value])) {
      const fetch = FetchRequest.decode(FetchRequest.encode({ offset: edge }).finish());
      expect(fetch.offset + 0).toBe(edge + 0);
      const produce = ProduceResponse.encode({ logAppendTimeMs: edge }).finish();
      expect(ProduceResponse.decode(produce).logAppendTimeMs + 0).toBe(edge + 0);
    }
  });

  it('every safe integer survives a round trip as int64, as sint64 and, without its sign, as uint64', async () => {
    await fc.assert(
      fc.property(fc.maxSafeInteger(), (value) => {
        const bytes = Writer.create().int64(value).sint64(value).uint64(Math.abs(value)).finish();
        const reader = new Reader(bytes);
        expect(reader.int64()).toBe(value);
        expect(reader.sint64()).toBe(value);
        expect(reader.uint64()).toBe(Math.abs(value));
        expect(reader.pos).toBe(bytes.length);
      }),
    );
  });

  it('a field that is missing from the message is decoded as the number 0', () => {
    expect(Position.decode(new Uint8Array()).nextOffset).toBe(0);
  });

  it('a number beyond the safe integer range is an error, never a wrong value', () => {
    // The varint encodings of 2^53, the largest uint64, and the smallest int64.
    const tooGreat = [128, 128, 128, 128, 128, 128, 128, 16];
    const allOnes = [255, 255, 255, 255, 255, 255, 255, 255, 255, 1];
    const least = [128, 128, 128, 128, 128, 128, 128, 128, 128, 1];
    for (const bytes of [tooGreat, allOnes])
      expect(() => varint(bytes).uint64()).toThrow(RangeError);
    for (const bytes of [tooGreat, least]) expect(() => varint(bytes).int64()).toThrow(RangeError);
    for (const bytes of [allOnes, least]) expect(() => varint(bytes).sint64()).toThrow(RangeError);
    expect(varint(allOnes).int64()).toBe(-1);
  });

  it('a varint that is truncated or longer than 10 bytes is an error', () => {
    expect(() => varint([128, 128]).uint64()).toThrow('cut off');
    expect(() => varint(Array<number>(11).fill(128)).uint64()).toThrow('longer than 10 bytes');
  });
});
