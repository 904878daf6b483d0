/**
 * Reads the records that a partition currently contains, for use in operator tools. It works with
 * any `BrokerApi` implementation.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../record/batch-header.ts';
import { iterateRecords, type RecordView } from '../../record/iterate-records.ts';
import { retryIfThrottled } from '../quota-retry.ts';

export type Reader = Pick<BrokerApi, 'describeTopics' | 'listOffsets' | 'fetch'>;

export interface ScanOptions {
  /**
   * The offset to start at, by default the start of the log. A negative value counts back from the
   * end.
   */
  readonly from?: number | undefined;
  /** Decompresses a batch. Required if the partition has compressed batches. */
  readonly decompress?: ((batch: Uint8Array) => Promise<Uint8Array>) | undefined;
}

const FETCH_BYTES = 1024 * 1024;

export async function partitionCountOf(
  broker: Pick<BrokerApi, 'describeTopics'>,
  topic: string,
): Promise<number> {
  const [found] = await broker.describeTopics([topic]);
  if (found?.error) throw new BrokerError(found.error.name as ErrorName, found.error);
  return found?.partitions.length ?? 0;
}

export async function* recordsOf(
  broker: Reader,
  tp: TopicPartition,
  { from = 0, decompress }: ScanOptions,
): AsyncGenerator<RecordView, void, undefined> {
  const end = (await broker.listOffsets({ ...tp, at: { kind: 'latest' } })).offset ?? 0;
  const logStart = async (): Promise<number> =>
    (await broker.listOffsets({ ...tp, at: { kind: 'earliest' } })).offset ?? end;
  let offset = Math.max(await logStart(), from < 0 ? end + from : from);
  while (offset < end) {
    const request = { ...tp, offset, bytesMin: 0, bytesMax: FETCH_BYTES, waitMsMax: 0 };
    let batches: readonly Uint8Array[];
    try {
      ({ batches } = await retryIfThrottled(() => broker.fetch(request)));
    } catch (error) {
      // The brokers may delete settled dead letters during the scan.
      const isGone = error instanceof BrokerError && error.errorName === 'OFFSET_OUT_OF_RANGE';
      if (isGone) offset = await logStart();
      if (offset > request.offset) continue;
      throw error;
    }
    if (batches.length === 0) return;
    for (const batch of batches) {
      const plain = decompress === undefined ? batch : await decompress(batch);
      for (const record of iterateRecords(plain)) if (record.offset >= offset) yield record;
      offset = baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
    }
  }
}
