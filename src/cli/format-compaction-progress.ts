/** The compaction progress shown by `flotilla topic describe`. */
import type { ConfigEntry, TopicDescription } from '../api/broker-api.ts';
import { showWait, type CompactionView } from '../api/views/topics.ts';
import type { PartitionSize } from '../broker/admin-operations/describe-topic-sizes.ts';
import { showTime } from './history/output-formatting.ts';
import type { Column } from './output/table.ts';

/**
 * The compaction progress of one partition. If its leader is unreachable,
 * every field except `partition` is undefined.
 */
interface CompactionRow extends Partial<CompactionView> {
  readonly partition: number;
  /** A human-readable description of what compaction is waiting for. */
  readonly wait?: string;
}

export const COMPACTION_COLUMNS: readonly Column<CompactionRow>[] = [
  { head: 'PARTITION', cell: ({ partition }) => partition },
  {
    head: 'NOT COMPACTED',
    cell: ({ dirtyShare }) =>
      dirtyShare === undefined ? undefined : `${Math.round(100 * dirtyShare)} %`,
  },
  { head: 'SINCE', cell: ({ oldestDirtyMs }) => oldestDirtyMs && showTime(oldestDirtyMs) },
  { head: 'LAST COMPACTED', cell: ({ lastPassMs }) => lastPassMs && showTime(lastPassMs) },
  { head: 'BLOCKED BY', cell: ({ wait }) => wait },
];

export function isCompacted(configs: readonly ConfigEntry[]): boolean {
  return configs.find(({ name }) => name === 'cleanup.policy')?.value.includes('compact') === true;
}

export function compactionRows(
  { partitions }: TopicDescription,
  sizes: ReadonlyMap<number, PartitionSize>,
): readonly CompactionRow[] {
  return partitions.map(({ partition }) => {
    const view = sizes.get(partition)?.compaction;
    const wait = view && showWait(view, showTime);
    return { partition, ...view, ...(wait === undefined ? {} : { wait }) };
  });
}
