/**
 * A transaction marker is the Kafka control batch that ends a transaction in a log
 * (docs/internals/formats/record-batch.md). It has one record and occupies one offset. Raft's own
 * control entries (raft-control-batch.ts) occupy no offset.
 */
import { ByteReader, MalformedBytes } from '../base/byte-reader.ts';
import { ByteWriter } from '../base/byte-writer.ts';
import type { TransactionMarker, TransactionOutcome } from '../model/transaction-types.ts';
import { BatchBuilder } from './batch-builder.ts';
import {
  attributesAt,
  CONTROL_BIT,
  NONE,
  producerEpochAt,
  producerIdAt,
  TRANSACTIONAL_BIT,
} from './batch-header.ts';
import { iterateRecords } from './iterate-records.ts';

const VERSION = 0;
/** Indexed by Kafka's control record type. */
const OUTCOMES: readonly TransactionOutcome[] = ['abort', 'commit'];
/**
 * The record header that holds the transaction number, which identifies the transaction that the
 * marker ends. Kafka's marker format has no such field. A header is used because clients and
 * Kafka's tools ignore the headers of a marker.
 */
const NUMBER_HEADER = 'number';

export function encodeTransactionMarker(
  marker: TransactionMarker,
  timestampMs: number,
): Uint8Array {
  const { producerId, producerEpoch, outcome, coordinatorEpoch, transactionNumber } = marker;
  const builder = new BatchBuilder({ kind: 'transaction-marker', capacityBytes: 128 });
  builder.append({
    key: new ByteWriter(4).int16(VERSION).int16(OUTCOMES.indexOf(outcome)).finish(),
    value: new ByteWriter(6).int16(VERSION).int32(coordinatorEpoch).finish(),
    headers:
      transactionNumber === undefined
        ? []
        : [{ key: NUMBER_HEADER, value: new ByteWriter(8).int64(transactionNumber).finish() }],
    timestampMs: Math.floor(timestampMs),
  });
  return builder.finish({ id: producerId, epoch: producerEpoch, baseSequence: NONE });
}

/**
 * Whether the batch is a transaction marker. Do not pass Raft's own control entries (the batches
 * that occupy no offset), because this function would mistake them for markers.
 */
export function isTransactionMarker(batch: Uint8Array): boolean {
  return (attributesAt(batch) & CONTROL_BIT) !== 0;
}

/** Whether the batch has records that count only if their transaction commits. */
export function isInTransaction(batch: Uint8Array): boolean {
  return (attributesAt(batch) & (CONTROL_BIT | TRANSACTIONAL_BIT)) === TRANSACTIONAL_BIT;
}

/** Throws MalformedBytes if the batch does not contain a valid transaction marker. */
export function decodeTransactionMarker(batch: Uint8Array): TransactionMarker {
  const [record] = iterateRecords(batch);
  if (!record?.key || !record.value) throw new MalformedBytes('a transaction marker is empty');
  const [key, value] = [new ByteReader(record.key), new ByteReader(record.value)];
  const isKnown = key.int16() === VERSION && value.int16() === VERSION;
  const outcome = OUTCOMES[key.int16()];
  if (!isKnown || outcome === undefined) {
    throw new MalformedBytes('a transaction marker has an unknown version or type');
  }
  const number = record.headers.find((header) => header.key === NUMBER_HEADER)?.value;
  return {
    producerId: producerIdAt(batch),
    producerEpoch: producerEpochAt(batch),
    outcome,
    coordinatorEpoch: value.int32(),
    transactionNumber: number ? new ByteReader(number).int64() : undefined,
  };
}
