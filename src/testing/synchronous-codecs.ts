/**
 * The client's codecs run on Node's thread pool, in real time. Virtual time would race ahead while a
 * batch is compressed, and its send would time out. So a simulation uses the broker's codecs.
 */
import { type CompressionCodec, CompressionCodecs } from '../client/codecs/compression-codecs.ts';
import { compressRecords, decompressRecords } from '../record/compression.ts';
import { DECOMPRESSED_BYTES_MAX } from '../record/batch-cursor.ts';

const IDS = [1, 2, 3, 4] as const;

let simulations = 0;
let usual: typeof CompressionCodecs = {};

export async function withSynchronousCodecs(simulate: () => Promise<void>): Promise<void> {
  if ((simulations += 1) === 1) {
    usual = { ...CompressionCodecs };
    for (const id of IDS) CompressionCodecs[id] = () => codecOf(id);
  }
  try {
    await simulate();
  } finally {
    if ((simulations -= 1) === 0) {
      for (const id of IDS) delete CompressionCodecs[id];
      Object.assign(CompressionCodecs, usual);
    }
  }
}

function codecOf(id: (typeof IDS)[number]): CompressionCodec {
  return {
    compress: async ({ buffer }) => compressRecords(id, buffer),
    decompress: async (bytes, max = DECOMPRESSED_BYTES_MAX) => decompressRecords(id, bytes, max),
  };
}
