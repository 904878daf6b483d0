// Goal: the implementation computes standard SipHash-2-4 with 128-bit output.
// Method: compares its results with the reference test vectors.
import { expect, it } from 'vitest';
import { SipHash } from '../../../src/base/sip-hash.ts';

it.each([
  [0, 'a3817f04ba25a8e66df67214c7550293'],
  [1, 'da87c1d86b99af44347659119b22fc45'],
  [15, '5493e99933b0a8117e08ec0f97cfc3d9'],
  [16, '6ee2a4ca67b054bbfd3315bf85230577'],
  [63, '5150d1772f50834a503e069a973fbd7c'],
])('SipHash matches the reference test vector for an input of %i bytes', (length, expected) => {
  const hash = new SipHash(Uint8Array.from({ length: 16 }, (_, i) => i));
  const bytes = Uint8Array.from({ length: length + 3 }, (_, i) => i - 3);
  hash.of(bytes, 3, length + 3);
  const found = Buffer.concat(
    Array.from(hash.hash, (word) => {
      const four = Buffer.alloc(4);
      four.writeUInt32LE(word);
      return four;
    }),
  );
  expect(found.toString('hex')).toBe(expected);
});
