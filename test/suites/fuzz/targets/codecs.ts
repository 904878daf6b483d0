/**
 * Fuzzes gzip, snappy, lz4 and zstd decompression in both the consumer and the broker. The output
 * must stay within the size limit, and both must produce the same bytes.
 *
 * The broker is allowed to reject input that the consumer accepts, because the consumer's libraries
 * accept frames that declare a wrong size.
 */
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import { decompressBatch } from '../../../../src/client/codecs/batch-compression.ts';
import { CompressionCodecs } from '../../../../src/client/codecs/compression-codecs.ts';
import { KafkaJSError } from '../../../../src/client/errors.ts';
import { installCodecs } from '../../../../src/client/node/load-compression-codecs.ts';
import { installRecordCodecs } from '../../../../src/nodejs/compression-codecs.ts';
import { BATCH_HEADER_BYTES, replaceRecords } from '../../../../src/record/batch-header.ts';
import { decompressRecords } from '../../../../src/record/compression.ts';
import { simpleBatch } from '../../../unit/record/samples.ts';
import { Finding } from '../finding.ts';
import { seedOf, type Mark, type Seed } from '../seed.ts';
import { accepted, type Target } from '../target.ts';

const BYTES_MAX = 256 * 1024;
const PLAIN = simpleBatch(30);

const toBytes = ({ buffer, byteOffset, length }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, length);

type Type = 1 | 2 | 3 | 4;

async function seedsOf(type: Type): Promise<Seed[]> {
  installCodecs();
  installRecordCodecs();
  const codec = CompressionCodecs[type]!();
  const seeds: Seed[] = [];
  // The last sample decompresses to half of the size limit.
  for (const plain of [
    PLAIN.subarray(BATCH_HEADER_BYTES),
    Buffer.alloc(100_000, 'flotilla'),
    Buffer.alloc(BYTES_MAX / 2),
  ]) {
    const compressed = Uint8Array.from(await codec.compress({ buffer: toBytes(plain) }));
    const marks = Array.from({ length: Math.min(24, compressed.length) }, (_, at): Mark => ({
      at,
      width: 1,
    }));
    if (compressed.length <= 8000) seeds.push(seedOf(compressed, marks));
  }
  return seeds;
}

function codecTarget(name: string, type: Type): Target {
  return {
    name: `codec-${name}`,
    what: `decompressBatch with ${name}; the output never exceeds the size limit`,
    refusals: [KafkaJSError, MalformedBytes],
    weight: 3,
    inputBytesMax: 8192,
    seeds: () => seedsOf(type),
    run: async (input) => {
      const batch = await decompressBatch(replaceRecords(PLAIN, input, type), toBytes, BYTES_MAX);
      const bytes = batch.length - BATCH_HEADER_BYTES;
      if (bytes > BYTES_MAX)
        throw new Finding('allocation', `${bytes} bytes exceed the limit of ${BYTES_MAX}`);
      const again = decompressRecords(type, input, BYTES_MAX + 128 * 1024);
      if (Buffer.compare(again, batch.subarray(BATCH_HEADER_BYTES)) !== 0) {
        throw new Finding('differential', 'the broker reads different records');
      }
      return accepted(`2^${Math.ceil(Math.log2(bytes + 1))} bytes`);
    },
  };
}

export const codecGzip = codecTarget('gzip', 1);
export const codecSnappy = codecTarget('snappy', 2);
export const codecLz4 = codecTarget('lz4', 3);
export const codecZstd = codecTarget('zstd', 4);
