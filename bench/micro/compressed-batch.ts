/**
 * Measures how long the leader takes to validate a compressed batch, compared with an uncompressed
 * batch of the same records. Run it with `npm run bench -- micro compressed-batch`.
 */
import zlib from 'node:zlib';
import { installNativeCrc32c } from '../../src/base/crc32c.ts';
import { compressBatch } from '../../src/client/codecs/batch-compression.ts';
import type { CompressionTypes } from '../../src/client/kafkajs-enums.ts';
import { installCodecs } from '../../src/client/node/load-compression-codecs.ts';
import { nodePlatform } from '../../src/client/node/node-platform.ts';
import { installRecordCodecs } from '../../src/nodejs/compression-codecs.ts';
import { BatchBuilder } from '../../src/record/batch-builder.ts';
import { COMPRESSION_NAMES } from '../../src/record/compression.ts';
import { validateIncomingBatch } from '../../src/record/validate-produced-batch.ts';
import { measure } from '../support/micro.ts';

installNativeCrc32c(zlib);
installRecordCodecs();
installCodecs();

const LIMITS = { bytesMax: 1 << 22, nowMs: 0 };

/** Builds a batch of about `kib` KiB of JSON records. The data compresses by a factor of 4 to 7. */
function recordsOf(kib: number): Uint8Array {
  const builder = new BatchBuilder();
  for (let i = 0; i < kib; i += 1) {
    const orders = Array.from({ length: 12 }, (_, n) => {
      const id = (i * 12 + n + 1) * 48_271;
      return {
        id: id % 1_000_003,
        user: `user-${id % 9973}`,
        amount: (id % 7919) / 100,
        open: true,
      };
    });
    const value = new TextEncoder().encode(JSON.stringify(orders).padEnd(1000).slice(0, 1000));
    builder.append({ key: null, value, timestampMs: 0 });
  }
  return builder.finish();
}

for (const kib of [1, 16, 1000]) {
  const plain = recordsOf(kib);
  for (const [type, name] of COMPRESSION_NAMES.entries()) {
    const batch =
      type === 0
        ? plain
        : await compressBatch(type as CompressionTypes, plain, nodePlatform.toBytes);
    const check = (): number => validateIncomingBatch(batch, LIMITS).recordsCount;
    measure(`${kib} KiB, ${name}: ${batch.length} bytes`, plain.length, check);
  }
}
