// Goal: compressing and decompressing records on a background thread, as compaction does, preserves
// the records and enforces the limit on the decompressed size.
// Method: data that is large enough to be sent to the background thread.
import { createHash } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MalformedBytes } from '../../../src/base/byte-reader.ts';
import { installBackgroundCodecs } from '../../../src/nodejs/thread-pool-compression.ts';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import {
  compressAgainInBackground,
  decompressInBackground,
  decompressRecords,
  removeBackgroundCodecs,
  TooManyBytes,
} from '../../../src/record/compression.ts';
import { zstdCompressSync } from 'node:zlib';
import { gzipSync } from 'node:zlib';

const INCOMPRESSIBLE = createHash('shake256', { outputLength: 10_000 }).update('seed').digest();
const TEXT = INCOMPRESSIBLE.toString('hex');
const PLAIN = Buffer.from(TEXT);
const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString();

beforeAll(() => {
  installRecordCodecs();
  installBackgroundCodecs();
});
afterAll(removeBackgroundCodecs);

describe.each([
  { name: 'gzip', id: 1, packed: gzipSync(PLAIN) },
  { name: 'zstd', id: 4, packed: zstdCompressSync(PLAIN) },
])('background compression with $name', ({ id, packed }) => {
  it('produces smaller output that decompresses to the original records', async () => {
    const { bytes, compression } = await compressAgainInBackground(id, PLAIN);
    expect(bytes.length).toBeLessThan(PLAIN.length);
    expect(textOf(decompressRecords(compression, bytes, PLAIN.length))).toBe(TEXT);
  });

  it('leaves records uncompressed if they would grow', async () => {
    const { bytes, compression } = await compressAgainInBackground(id, INCOMPRESSIBLE);
    expect([compression, INCOMPRESSIBLE.equals(bytes)]).toEqual([0, true]);
  });

  it('decompresses concatenated frames, and applies the size limit to their total', async () => {
    const twice = Buffer.concat([packed, packed]);
    const total = 2 * PLAIN.length;
    expect(textOf(await decompressInBackground(id, twice, total))).toBe(TEXT + TEXT);
    await expect(decompressInBackground(id, twice, total - 1)).rejects.toThrow(TooManyBytes);
  });

  it('reports truncated data as malformed', async () => {
    await expect(decompressInBackground(id, packed.subarray(0, -100), 1e6)).rejects.toThrow(
      MalformedBytes,
    );
  });
});
