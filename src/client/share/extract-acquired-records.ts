/** Finds the acquired records in the batches of a fetch. */
import {
  baseOffsetAt,
  attributesAt,
  CONTROL_BIT,
  lastOffsetDeltaAt,
} from '../../record/batch-header.ts';
import type { FetchedPartition } from '../../api/share/requests.ts';
import { KafkaBatch } from '../consumer/kafka-batch.ts';
import type { ClientPlatform } from '../platform-interface.ts';
import type { KafkaMessage } from '../types/consumer.ts';

/**
 * A record that the member has acquired. If `message` and `error` are both undefined, the log has
 * no record at this offset.
 */
export interface AcquiredRecord {
  readonly offset: number;
  readonly attempt: number;
  message?: KafkaMessage;
  /** Why the record's batch cannot be read. */
  error?: unknown;
}

/** Returns the records in the order in which they should start. */
export async function acquiredIn(
  fetched: FetchedPartition,
  toBytes: ClientPlatform['toBytes'],
): Promise<AcquiredRecord[]> {
  const records = new Map<number, AcquiredRecord>();
  const ranges = [...fetched.acquired].sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
  for (const { firstOffset, lastOffset, attempt } of ranges) {
    for (let offset = firstOffset; offset <= lastOffset; offset += 1) {
      records.set(offset, { offset, attempt });
    }
  }
  const from = fetched.acquired[0]?.firstOffset ?? 0;
  const last = fetched.acquired.at(-1)?.lastOffset ?? -1;
  for (const bytes of fetched.batches) {
    if ((attributesAt(bytes) & CONTROL_BIT) !== 0) continue;
    const first = baseOffsetAt(bytes);
    const end = first + lastOffsetDeltaAt(bytes) + 1;
    const taken = { log: 0, batches: [{ bytes, from, end }], highWatermark: end };
    const batch = new KafkaBatch(fetched, taken, toBytes);
    try {
      if (batch.isCompressed) await batch.decompress();
      for (const message of batch.iterate()) {
        const offset = Number(message.offset);
        const record = records.get(offset);
        if (record) record.message = message;
        if (offset >= last) break;
      }
    } catch (error) {
      for (const record of records.values()) {
        if (record.offset >= first && record.offset < end) record.error = error;
      }
    }
  }
  return [...records.values()];
}
