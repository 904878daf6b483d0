import * as fc from 'fast-check';
import zlib from 'node:zlib';
import { afterEach, describe, expect, it } from 'vitest';
import { crc32c, crc32cPure, installNativeCrc32c } from '../../../src/base/crc32c.ts';

const encoder = new TextEncoder();

/** A reference implementation that works bit by bit: slow, but obviously correct. */
function crc32cByBits(bytes: Uint8Array): number {
  let crc = 0xffff_ffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f6_3b78 : 0);
  }
  return (crc ^ 0xffff_ffff) >>> 0;
}

afterEach(() => installNativeCrc32c(zlib));

describe('crc32c', () => {
  // The test vectors are from RFC 3720, appendix B.4. "123456789" is the conventional input for
  // checking a CRC implementation.
  it.each([
    ['empty input', new Uint8Array(0), 0],
    ['123456789', encoder.encode('123456789'), 0xe306_9283],
    ['32 zero bytes', new Uint8Array(32), 0x8a91_36aa],
    ['32 bytes of 0xff', new Uint8Array(32).fill(255), 0x62a8_ab43],
    [
      'the bytes 0 to 31 in ascending order',
      Uint8Array.from({ length: 32 }, (_, i) => i),
      0x46dd_794e,
    ],
    [
      'the bytes 31 to 0 in descending order',
      Uint8Array.from({ length: 32 }, (_, i) => 31 - i),
      0x113f_db5c,
    ],
  ])('returns the published checksum for a standard test vector (%s)', (_, bytes, expected) => {
    expect(crc32cPure(bytes)).toBe(expected);
    expect(crc32c(bytes)).toBe(expected);
  });

  it('matches the polynomial definition for any bytes at any alignment', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), fc.nat(7), (bytes, shift) => {
        const shifted = Uint8Array.from([...new Uint8Array(shift), ...bytes]).subarray(shift);
        expect(crc32cPure(shifted)).toBe(crc32cByBits(bytes));
      }),
    );
  });

  it('can be chained over two chunks', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), fc.nat(300), (bytes, cut) => {
        const [a, b] = [bytes.subarray(0, cut), bytes.subarray(cut)];
        expect(crc32c(b, crc32c(a))).toBe(crc32c(bytes));
      }),
    );
  });

  it.each([zlib, {}])('gives the same checksums with and without that of zlib', (module) => {
    installNativeCrc32c(module);
    const bytes = Uint8Array.from({ length: 1021 }, (_, at) => at * 167).subarray(7);
    for (const seed of [0, 77, 0xffff_fff0]) {
      expect(crc32c(bytes, seed)).toBe(crc32cPure(bytes, seed));
    }
  });

  it('uses the native implementation only for inputs that are large enough', () => {
    const lengths: number[] = [];
    installNativeCrc32c({ crc32c: (bytes: Uint8Array) => lengths.push(bytes.length) });
    for (const length of [0, 127, 128, 1000]) crc32c(new Uint8Array(length));
    expect(lengths).toEqual([128, 1000]);
  });
});
