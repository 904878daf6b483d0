/**
 * Serializes a partition's transaction state, as of the committed end of its log. This is the last
 * section of the producer state format, version 2 (docs/internals/formats/files.md).
 */
import { MalformedBytes, type ByteReader } from '../../base/byte-reader.ts';
import type { ByteWriter } from '../../base/byte-writer.ts';
import { offset, term, TERM_MAX } from '../../model/ids.ts';
import { PRODUCER_EPOCH_MAX } from '../../record/batch-header.ts';
import { AbortedTransactions } from './aborted-transactions.ts';
import { TransactionTable } from './transaction-table.ts';

export function writeTransactionTable(writer: ByteWriter, table: TransactionTable): void {
  const { open, markers, aborted } = table;
  writer.uint32(open.size);
  for (const { producerId, producerEpoch, firstOffset, sinceMs } of open.values()) {
    writer.int64(producerId).uint16(producerEpoch).int64(firstOffset).int64(sinceMs);
  }
  writer.uint32(markers.size);
  for (const [producerId, marker] of markers) {
    writer.int64(producerId).uint16(marker.producerEpoch).int32(marker.coordinatorEpoch);
    writer.int64(marker.transactionNumber).int64(marker.offset).uint32(marker.leaderEpoch);
    writer.int64(marker.seenMs);
  }
  writer.int64(aborted.forgotten.before).int64(aborted.forgotten.spanMax);
  writer.uint32(aborted.all.length);
  for (const { producerId, firstOffset, markerOffset } of aborted.all) {
    writer.int64(producerId).int64(firstOffset).int64(markerOffset);
  }
}

/**
 * Decodes a transaction table. Throws MalformedBytes if it is invalid, for example if it contains
 * an offset at or beyond `committedTo`.
 */
export function readTransactionTable(
  reader: ByteReader,
  committedTo: number,
  abortedMax: number,
): TransactionTable {
  const producerId = (): number => within(reader.int64(), 0, Number.MAX_SAFE_INTEGER);
  const producerEpoch = (): number => within(reader.uint16(), 0, PRODUCER_EPOCH_MAX);
  const offsetFrom = (min: number): number => within(reader.int64(), min, committedTo - 1);
  const table = new TransactionTable(new AbortedTransactions(abortedMax));
  for (let left = reader.uint32(), next = 0; left > 0; left -= 1) {
    const open = {
      producerId: producerId(),
      producerEpoch: producerEpoch(),
      firstOffset: offsetFrom(next),
      sinceMs: reader.int64(),
    };
    next = open.firstOffset + 1;
    putOnce(table.open, open.producerId, open);
  }
  for (let left = reader.uint32(); left > 0; left -= 1) {
    putOnce(table.markers, producerId(), {
      producerEpoch: producerEpoch(),
      coordinatorEpoch: reader.int32(),
      transactionNumber: within(reader.int64(), 0, Number.MAX_SAFE_INTEGER),
      offset: offset(offsetFrom(0)),
      leaderEpoch: term(within(reader.uint32(), 0, TERM_MAX)),
      seenMs: reader.int64(),
    });
  }
  table.aborted.forgotten = {
    before: within(reader.int64(), 0, committedTo),
    spanMax: within(reader.int64(), 0, committedTo),
  };
  for (let left = reader.uint32(), next = 0; left > 0; left -= 1) {
    const first = { producerId: producerId(), firstOffset: offsetFrom(0) };
    const markerOffset = offsetFrom(Math.max(next, first.firstOffset + 1));
    next = markerOffset + 1;
    table.aborted.add({ ...first, markerOffset });
  }
  return table;
}

function putOnce<T>(values: Map<number, T>, producerId: number, value: T): void {
  if (values.has(producerId)) throw new MalformedBytes(`producer ${producerId} appears twice`);
  values.set(producerId, value);
}

export function within(value: number, min: number, max: number): number {
  if (value < min || value > max) throw new MalformedBytes(`${value} is out of range`);
  return value;
}
