/**
 * Serializes a partition's committed idempotent producer state (docs/internals/formats/files.md).
 * The result is stored in the log's checkpoint and with the log start offset. It includes the
 * offset up to which the state is valid. It has no checksum, because the enclosing file or frame
 * has one.
 */
import { ByteReader, MalformedBytes } from '../base/byte-reader.ts';
import { ByteWriter } from '../base/byte-writer.ts';
import { offset, term, TERM_MAX, type Offset } from '../model/ids.ts';
import { NONE, PRODUCER_EPOCH_MAX } from '../record/batch-header.ts';
import {
  endOffsetOf,
  ProducerTable,
  REMEMBERED_BATCHES,
  type KnownProducer,
  type ProducedBatch,
} from './producer-table.ts';
import { AbortedTransactions } from './transactions/aborted-transactions.ts';
import { ABORTED_MAX, TransactionTable } from './transactions/transaction-table.ts';
import {
  readTransactionTable,
  within,
  writeTransactionTable,
} from './transactions/transaction-table-codec.ts';

/**
 * The version of the encoding that has no transaction state. It is the only version that older
 * brokers can read. It is sufficient while the cluster has such a broker, because transactions are
 * not available until all brokers support them.
 */
const PLAIN_VERSION = 1;
const VERSION = 2;
const HEADER_BYTES = 14;
const PRODUCER_BYTES_MAX = 17 + REMEMBERED_BATCHES * 30;
const SEQUENCE_MAX = 0x7fff_ffff;

export function encodeProducerTable(table: ProducerTable): Uint8Array {
  const writer = new ByteWriter(HEADER_BYTES + table.size * PRODUCER_BYTES_MAX);
  const producers = [...table.committedProducers()];
  const version = table.transactions.isEmpty ? PLAIN_VERSION : VERSION;
  writer.uint16(version).int64(table.committedTo).uint32(producers.length);
  for (const [producerId, { batches, committed, seenMs }] of producers) {
    writer.int64(producerId).int64(Math.floor(seenMs)).uint8(committed);
    for (const batch of batches.slice(0, committed)) {
      writer.uint16(batch.producerEpoch).uint32(batch.baseSequence).uint32(batch.count);
      writer.int64(batch.baseOffset).uint32(batch.leaderEpoch).int64(batch.logAppendTimeMs);
    }
  }
  if (version === VERSION) writeTransactionTable(writer, table.transactions);
  return writer.finish();
}

/**
 * Decodes a producer table. Empty input gives a table with no producers. Throws MalformedBytes if
 * the input is invalid.
 */
export function decodeProducerTable(
  bytes: Uint8Array,
  expirationMs: number,
  abortedMax = ABORTED_MAX,
): ProducerTable {
  let transactions = new TransactionTable(new AbortedTransactions(abortedMax));
  if (bytes.length === 0)
    return new ProducerTable(expirationMs, offset(0), new Map(), transactions);
  const reader = new ByteReader(bytes);
  const version = reader.uint16();
  if (version !== PLAIN_VERSION && version !== VERSION) {
    throw new MalformedBytes(
      `producer state has version ${version}, but this version of Flotilla reads ${VERSION}`,
    );
  }
  const committedTo = offset(natural(reader, Number.MAX_SAFE_INTEGER));
  const known = new Map<number, KnownProducer>();
  for (let left = reader.uint32(); left > 0; left -= 1) {
    const producerId = natural(reader, Number.MAX_SAFE_INTEGER);
    const seenMs = reader.int64();
    const batches = readBatches(reader, producerId, committedTo);
    if (known.has(producerId)) throw new MalformedBytes(`producer ${producerId} appears twice`);
    known.set(producerId, { batches, committed: batches.length, seenMs });
  }
  if (version === VERSION) transactions = readTransactionTable(reader, committedTo, abortedMax);
  if (reader.remaining > 0) throw new MalformedBytes('bytes are left over');
  return new ProducerTable(expirationMs, committedTo, known, transactions);
}

function readBatches(reader: ByteReader, producerId: number, before: Offset): ProducedBatch[] {
  const count = reader.uint8();
  if (count === 0 || count > REMEMBERED_BATCHES) {
    throw new MalformedBytes(`producer ${producerId} has ${count} batches`);
  }
  const batches: ProducedBatch[] = [];
  let from = 0;
  for (let i = 0; i < count; i += 1) {
    const batch = readBatch(reader, producerId);
    if (batch.baseOffset < from || endOffsetOf(batch) > before) {
      throw new MalformedBytes(`producer ${producerId} has a batch out of place`);
    }
    from = endOffsetOf(batch);
    batches.push(batch);
  }
  return batches;
}

function readBatch(reader: ByteReader, producerId: number): ProducedBatch {
  const producerEpoch = reader.uint16();
  if (producerEpoch > PRODUCER_EPOCH_MAX) throw new MalformedBytes('an epoch is out of range');
  const baseSequence = within(reader.uint32(), 0, SEQUENCE_MAX);
  const count = within(reader.uint32(), 0, SEQUENCE_MAX);
  if (count === 0) throw new MalformedBytes('a batch has no records');
  const baseOffset = offset(natural(reader, Number.MAX_SAFE_INTEGER - count));
  const leaderEpoch = term(within(reader.uint32(), 0, TERM_MAX));
  const logAppendTimeMs = reader.int64();
  if (logAppendTimeMs < NONE) throw new MalformedBytes('a time is out of range');
  return {
    producerId,
    producerEpoch,
    baseSequence,
    count,
    baseOffset,
    leaderEpoch,
    logAppendTimeMs,
  };
}

function natural(reader: ByteReader, max: number): number {
  return within(reader.int64(), 0, max);
}
