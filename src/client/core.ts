/**
 * The entry point `flotilla/client/core`: a minimal client for web pages that need a small bundle.
 * It provides a single connection, and functions that encode and decode record batches.
 *
 * It neither retries nor reconnects. Applications that need retries, reconnects or the kafkajs API
 * should use `flotilla/client/light` or `flotilla/client`.
 */
import { installBrowserCodecs } from './browser/browser-codecs.ts';
import type { Bytes } from './types/bytes.ts';
import { decompressBatch } from './codecs/batch-compression.ts';
import { BatchBuilder } from '../record/batch-builder.ts';
import { iterateRecords, type RecordHeader, type RecordView } from '../record/iterate-records.ts';

installBrowserCodecs();

const encoder = new TextEncoder();

export interface RecordToSend {
  readonly key?: Uint8Array | string | null;
  readonly value: Uint8Array | string | null;
  readonly headers?: readonly RecordHeader[];
  /** The record's timestamp. Default: now. */
  readonly timestampMs?: number;
}

/** Builds the `records` argument of `produce`. */
export function toBatch(records: readonly RecordToSend[]): Uint8Array {
  const builder = new BatchBuilder();
  for (const { key = null, value, headers = [], timestampMs = Date.now() } of records) {
    builder.append({ key: toBytes(key), value: toBytes(value), headers, timestampMs });
  }
  return builder.finish();
}

/**
 * Decodes the batches from `fetch` or `subscribe`. Skips records before `offset`, because a batch
 * may begin before the requested offset.
 */
export async function fromBatches(
  batches: readonly Uint8Array[],
  offset = 0,
): Promise<RecordView[]> {
  const plain = await Promise.all(
    batches.map((batch) => decompressBatch(batch, (bytes) => bytes as Bytes)),
  );
  return plain.flatMap((batch) => [...iterateRecords(batch)]).filter((one) => one.offset >= offset);
}

function toBytes(value: Uint8Array | string | null): Uint8Array | null {
  return typeof value === 'string' ? encoder.encode(value) : value;
}

export { connect, connectAny } from './browser/browser-connect.ts';
export { BrokerError, type ErrorName } from '../model/errors.ts';
export type {
  ConnectOptions,
  CreateSocket,
  FlotillaConnection,
} from './connection/open-connection.ts';
export type { RecordHeader, RecordView } from '../record/iterate-records.ts';
