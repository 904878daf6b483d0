// Goal: a broker can decompress any client's batches without exceeding its size limit, and corrupt
// data causes nothing worse than an error.
//
// Method: decompress batches recorded from three clients, frames that use every feature of each
// compression format, and frames that declare a wrong size.
import * as fc from 'fast-check';
import { compressFrameSync, decompressFrameSync } from 'lz4-napi';
import { compressSync, uncompressSync } from 'snappy';
import { zstdCompressSync } from 'node:zlib';
import { beforeAll, describe, expect, it } from 'vitest';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import { BATCH_HEADER_BYTES } from '../../../src/record/batch-header.ts';
import { compressLz4, decompressLz4 } from '../../../src/record/codecs/lz4.ts';
import { compressSnappy, decompressSnappy } from '../../../src/record/codecs/snappy.ts';
import { decompressZstd } from '../../../src/record/codecs/zstd.ts';
import { zstdBytesMax } from '../../../src/record/codecs/zstd-frames.ts';
import {
  type Decompress,
  decompressInBackground,
  decompressRecords,
} from '../../../src/record/compression.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { goldenBytes } from '../../support/golden-bytes.ts';
import { textOf } from './samples.ts';

interface Subject {
  readonly name: string;
  readonly compress: (plain: Buffer) => Uint8Array;
  readonly decompress: Decompress;
}

const CODECS: readonly Subject[] = [
  { name: 'snappy', compress: (plain) => compressSync(plain), decompress: decompressSnappy },
  { name: 'lz4', compress: (plain) => compressFrameSync(plain), decompress: decompressLz4 },
  {
    name: 'zstd',
    compress: (plain) => zstdCompressSync(plain),
    decompress: decompressZstd,
  },
];
const CLIENTS = ['java', 'rdkafka', 'python'] as const;
const MIB = 1024 * 1024;

const LONG_TEXT = Buffer.from(
  Array.from({ length: 9000 }, (_, i) => `line ${i % 500} of a long text\n`).join(''),
);

beforeAll(installRecordCodecs);

/** Data with short-range repeats, long-range repeats and incompressible parts. */
const somePlain = fc
  .array(
    fc.oneof(
      fc.uint8Array({ maxLength: 300 }),
      fc
        .tuple(fc.uint8Array({ minLength: 1, maxLength: 40 }), fc.integer({ min: 1, max: 5000 }))
        .map(([bytes, times]) => Buffer.concat(Array.from({ length: times }, () => bytes))),
    ),
    { maxLength: 12 },
  )
  .map((pieces) => Buffer.concat(pieces));

describe.each([
  { name: 'snappy', write: compressSnappy, own: decompressSnappy, other: uncompressSync },
  { name: 'lz4', write: compressLz4, own: decompressLz4, other: decompressFrameSync },
])('data that the broker compresses with $name', ({ write, own, other }) => {
  it('can be decompressed by both the broker and the compression library that clients use', async () => {
    const check = (plain: Uint8Array): number => {
      const written = write(plain);
      expect(Buffer.compare(own(written, plain.length), plain)).toBe(0);
      expect(Buffer.compare(other(Buffer.from(written)) as Buffer, plain)).toBe(0);
      return written.length;
    };
    await fc.assert(
      fc.property(somePlain, (plain) => void check(plain)),
      { numRuns: 200, seed: 1 },
    );
    expect(check(LONG_TEXT)).toBeLessThan(LONG_TEXT.length / 5);
    const parts = Array.from({ length: 40 }, () => LONG_TEXT);
    expect(check(Buffer.concat(parts))).toBeLessThan(LONG_TEXT.length * 8);
  });
});

describe.each(CODECS)('the $name codec', ({ name, compress, decompress }) => {
  it.each(CLIENTS)('decodes a batch that was compressed by %s', (client) => {
    const batch = goldenBytes(`compressed/${client}-${name}`);
    const expected = Array.from({ length: 40 }, (_, i) => `value of record ${i}`);
    expect([...iterateRecords(batch)].map(({ value }) => textOf(value))).toEqual(expected);
    // Also call this codec's decoder directly, because `iterateRecords` might have used Node's
    // built-in decoder.
    const plain = decompress(batch.subarray(BATCH_HEADER_BYTES), MIB);
    expect(Buffer.from(plain).includes('value of record 39')).toBe(true);
  });

  it('round-trips long matches, short matches and literals', async () => {
    await fc.assert(
      fc.property(somePlain, (plain) => {
        const again = decompress(compress(plain), plain.length + MIB);
        expect(Buffer.compare(again, plain)).toBe(0);
      }),
      { numRuns: 200, seed: 1 },
    );
  });

  it('rejects data that decompresses beyond the limit', () => {
    const bomb = compress(Buffer.alloc(8 * MIB));
    expect(decompress(bomb, 9 * MIB)).toHaveLength(8 * MIB);
    expect(() => decompress(bomb, 7 * MIB)).toThrow('more than');
  });

  it('either throws or respects the decompressed size limit when its input is corrupt', () => {
    const sound = compress(LONG_TEXT.subarray(0, 3000));
    const run = (bytes: Uint8Array): void => {
      let length = 0;
      try {
        length = decompress(bytes, 200_000).length;
      } catch (error) {
        expect(error).toBeInstanceOf(Error);
      }
      expect(length).toBeLessThanOrEqual(200_000);
    };
    for (let at = 0; at < sound.length; at += 1) {
      run(sound.subarray(0, at));
      for (const wrong of [0, 0xff, sound[at]! ^ 1, sound[at]! ^ 0x80]) {
        run(Uint8Array.from(sound, (byte, i) => (i === at ? wrong : byte)));
      }
    }
  });
});

it('an LZ4 frame with checksums, a content size, and linked blocks is decompressed correctly', () => {
  const frame = goldenBytes('compressed/frame-lz4-everything');
  expect(Buffer.compare(decompressLz4(frame, MIB), LONG_TEXT)).toBe(0);
});

it('a Zstandard frame is decompressed correctly even if its header declares a huge window size', () => {
  const frame = goldenBytes('compressed/frame-zstd-stream');
  const windowAt = 5;
  const [ofTwoGib, largestOfAll] = [21 << 3, 0xff];
  for (const descriptor of [frame[windowAt]!, ofTwoGib, largestOfAll]) {
    frame[windowAt] = descriptor;
    expect(Buffer.compare(decompressZstd(frame, 2 * MIB), LONG_TEXT)).toBe(0);
  }
});

it('several consecutive Zstandard frames decompress to their concatenated contents, and skippable frames are ignored', () => {
  const frames = ['one ', 'two ', 'three'].map((text) => zstdCompressSync(Buffer.from(text)));
  const skippable = Buffer.from('502a4d1803000000616263', 'hex');
  const stream = Buffer.concat([skippable, frames[0]!, frames[1]!, skippable, frames[2]!]);
  // Also decode as the broker does, with Node's built-in decoder.
  for (const read of [decompressZstd, decompressRecords.bind(undefined, 4)]) {
    expect(textOf(read(stream, 100))).toBe('one two three');
    expect(() => read(stream, 12)).toThrow('more than');
    expect(() => read(stream.subarray(0, -1), 100)).toThrow();
    expect(() => read(Buffer.concat([stream, frames[0]!.subarray(0, 2)]), 100)).toThrow();
  }
});

it('the decompression size limit applies to the actual output of a Zstandard frame, not to the upper bound computed from its blocks', () => {
  const frame = goldenBytes('compressed/frame-zstd-stream');
  expect(zstdBytesMax(frame)).toBeGreaterThan(LONG_TEXT.length);
  expect(decompressZstd(frame, LONG_TEXT.length)).toHaveLength(LONG_TEXT.length);
  expect(() => decompressZstd(frame, LONG_TEXT.length - 1)).toThrow('more than');
});

it.each(CODECS.map((codec, at) => ({ ...codec, id: at + 2 })))(
  'a large input is decompressed with pauses, and within its limit ($name)',
  async ({ compress, id, name }) => {
    const plain = Buffer.concat(Array.from({ length: 25 }, () => LONG_TEXT));
    const compressed = compress(plain);
    let pauses = 0;
    const pause = async () => (pauses += 1);
    const read = (bytesMax: number) => decompressInBackground(id, compressed, bytesMax, pause);
    expect(Buffer.compare(await read(plain.length), plain)).toBe(0);
    // Node's own zstd decoder has no slices. A broker runs it on another thread.
    if (name !== 'zstd') expect(pauses).toBeGreaterThan(1);
    await expect(read(plain.length - 1)).rejects.toThrow('more than');
  },
);
