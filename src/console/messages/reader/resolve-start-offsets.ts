import {
  isDeleted,
  awaitTransactions,
  deletedMessage,
  findRetainedTime,
  type ListOffset,
  openTransactionMessage,
  SHORT_TRANSACTION_WAIT_MS,
} from '../../../api/read-range.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { Position } from '../parse-start-position.ts';
import { forEach, type Range, type TopicSource } from './broker-fetch-interface.ts';

/** A read position in a partition, with the partition's offset range. */
export interface PartitionPosition extends Range {
  readonly partition: number;
  /** The offset of the next record to read. */
  readonly at: number;
  /**
   * When older records are requested, the reader reads backward from this offset. Defaults to `at`.
   */
  readonly before?: number;
}

/**
 * Resolves `position` to an offset in each partition. A time maps to the first record at or after
 * that time. An out-of-range offset is clamped to the log's start or end. The end is the last
 * stable offset, so it excludes open transactions.
 */
export async function findPositions(
  { topic, use }: TopicSource,
  partitions: readonly number[],
  position: Position,
): Promise<PartitionPosition[]> {
  return forEach(partitions, (partition) =>
    use(async (broker) => {
      const tp = { topic, partition };
      const [earliest, latest, found] = await Promise.all([
        broker.listOffsets({ ...tp, at: { kind: 'earliest' } }),
        broker.listOffsets({ ...tp, at: { kind: 'latest' }, readCommitted: true }),
        position.kind === 'time'
          ? broker.listOffsets({
              ...tp,
              at: { kind: 'timestamp', timestampMs: position.timestampMs },
            })
          : undefined,
      ]);
      const start = earliest.offset ?? 0;
      const end = Math.max(start, latest.offset ?? 0);
      const wanted = position.kind === 'offset' ? position.offset : (found?.offset ?? end);
      const at = position.kind === 'start' ? start : Math.min(Math.max(wanted, start), end);
      return { partition, start, end, at };
    }),
  );
}

/**
 * Like `findPositions`, but for an export, which must be complete. It ends at the high watermark,
 * waits for open transactions, and fails if `position` has been deleted.
 */
export async function findExportPositions(
  { topic, use }: TopicSource,
  partitions: readonly number[],
  position: Position,
): Promise<PartitionPosition[]> {
  const deadlineMs = performance.now() + SHORT_TRANSACTION_WAIT_MS;
  return forEach(partitions, async (partition) => {
    const tp = { topic, partition };
    const list: ListOffset = (at, readCommitted) =>
      use((broker) => broker.listOffsets({ ...tp, at, readCommitted }));
    const { offset: end = 0 } = await list({ kind: 'latest' });
    await awaitTransactions(list, end, (offset, delayMs) => {
      if (performance.now() >= deadlineMs) throw new Error(openTransactionMessage(tp, offset));
      return new Promise((resolve) => setTimeout(resolve, delayMs));
    });
    const earliest = await list({ kind: 'earliest' });
    const { offset: start = 0 } = earliest;
    let at = position.kind === 'offset' ? position.offset : start;
    if (isDeleted(earliest, at))
      throw new BrokerError('OFFSET_OUT_OF_RANGE', deletedMessage(tp, at, start));
    if (position.kind === 'time')
      at = (await findRetainedTime(list, tp, position.timestampMs)) ?? end;
    return { partition, start, end, at: Math.min(Math.max(at, start), end) };
  });
}
