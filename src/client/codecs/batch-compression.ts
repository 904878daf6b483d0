/**
 * Compresses and decompresses whole batches. Codecs are asynchronous, because some platforms have
 * no synchronous ones.
 */
import {
  attributesAt,
  BATCH_HEADER_BYTES,
  COMPRESSION_MASK,
  crcIsTrue,
  replaceRecords,
} from '../../record/batch-header.ts';
import { COMPRESSION_NAMES } from '../../record/compression.ts';
import { DECOMPRESSED_BYTES_MAX } from '../../record/batch-cursor.ts';
import type { CompressionTypes } from '../kafkajs-enums.ts';
import { unreadableBatch } from '../error-mapping.ts';
import { KafkaJSError, KafkaJSNotImplemented } from '../errors.ts';
import type { ClientPlatform } from '../platform-interface.ts';
import type { Bytes } from '../types/bytes.ts';
import { BUILT_IN_CODECS } from './built-in-codecs.ts';
import {
  type CompressedType,
  type CompressionCodec,
  CompressionCodecs,
} from './compression-codecs.ts';

type ToBytes = ClientPlatform['toBytes'];

/** Compresses a batch. If compression does not make it smaller, returns the original batch. */
export async function compressBatch(
  type: CompressionTypes,
  batch: Uint8Array,
  toBytes: ToBytes,
): Promise<Uint8Array> {
  if (type === 0) return batch;
  const buffer = toBytes(batch.subarray(BATCH_HEADER_BYTES));
  const records = await codecOf(type).compress({ buffer });
  return records.length < buffer.length ? replaceRecords(batch, records, type) : batch;
}

export function isCompressed(batch: Uint8Array): boolean {
  return (attributesAt(batch) & COMPRESSION_MASK) !== 0;
}

/**
 * Returns an uncompressed batch with the same records. Rejects with a KafkaJSError if the batch
 * cannot be read.
 */
export async function decompressBatch(
  batch: Uint8Array,
  toBytes: ToBytes = (bytes) => bytes as Bytes,
  bytesMax = DECOMPRESSED_BYTES_MAX,
): Promise<Uint8Array> {
  if (!isCompressed(batch)) return batch;
  if (!crcIsTrue(batch)) throw unreadableBatch('its checksum is wrong');
  const codec = codecOf(attributesAt(batch) & COMPRESSION_MASK);
  let records: Uint8Array;
  try {
    records = await codec.decompress(toBytes(batch.subarray(BATCH_HEADER_BYTES)), bytesMax);
  } catch (error) {
    if (error instanceof KafkaJSError) throw error;
    throw unreadableBatch((error as Error).message, error);
  }
  if (records.length > bytesMax)
    throw unreadableBatch(`it decompresses to more than ${bytesMax} bytes`);
  return replaceRecords(batch, records, 0);
}

function codecOf(type: number): CompressionCodec {
  const codec =
    CompressionCodecs[type as CompressedType]?.() ?? BUILT_IN_CODECS[type as CompressedType];
  if (codec !== undefined) return codec;
  const name = COMPRESSION_NAMES[type];
  if (name === undefined) throw unreadableBatch(`compression ${type} is unknown`);
  throw new KafkaJSNotImplemented(
    `${name} is not available; set CompressionCodecs[${type}] to a function that returns a codec.`,
  );
}
