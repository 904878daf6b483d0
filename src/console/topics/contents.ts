import { countOf } from '../../base/format-units.ts';
import type { PartitionView, TopicView } from './response-types.ts';

interface Contents {
  readonly name: string;
  /** The number of records, or null if any partition's count is unknown. */
  readonly records: number | null;
  readonly sizeBytes: number | null;
  /** If true, some offsets may have been compacted away. */
  readonly isCompacted: boolean;
  /** If true, some offsets hold transaction markers instead of records. */
  readonly hasTransactions?: true | undefined;
}

export function hasGaps(topic: Pick<Contents, 'isCompacted' | 'hasTransactions'>): boolean {
  return topic.isCompacted || topic.hasTransactions === true;
}

/**
 * Returns text such as `12 records` or `up to 12 records`, or `all records` if the count is
 * unknown.
 */
export function messagesIn(contents: Contents): string {
  const { records } = contents;
  if (records === null) return 'all records';
  return `${hasGaps(contents) && records > 0 ? 'up to ' : ''}${countOf(records, 'record')}`;
}

/** Returns a topic's record count and size, summed over all of its partitions. */
export function contentsOf({
  name,
  partitions,
  isCompacted,
  hasTransactions,
}: TopicView): Contents {
  return {
    name,
    isCompacted,
    hasTransactions,
    records: sumOf(partitions, ({ startOffset, endOffset }) =>
      startOffset === null || endOffset === null ? null : endOffset - startOffset,
    ),
    sizeBytes: sumOf(partitions, ({ sizeBytes }) => sizeBytes),
  };
}

/** Sums a value over the partitions. Returns null if it is unknown for any of them. */
function sumOf(
  partitions: readonly PartitionView[],
  value: (one: PartitionView) => number | null,
): number | null {
  return partitions.reduce<number | null>((total, one) => {
    const next = value(one);
    return total === null || next === null ? null : total + next;
  }, 0);
}
