/**
 * Reports records that were removed from their topic before a share group had processed them. Also
 * warns if the group reads a compacted topic, because compaction can remove unprocessed records at
 * any time.
 */
import { shellOperand } from '../../../base/shell-quoting.ts';
import { countOf } from '../../../base/format-units.ts';
import { showTopicPartition } from '../../../model/topic-partition.ts';
import { showPartitions, type Finding } from '../../../api/views/group-diagnostic-finding.ts';
import type { GroupView, PartitionView } from './group-view.ts';

/** Lost records are reported for this long, so that an operator has time to notice them. */
const REPORTED_FOR_MS = 24 * 3_600_000;

export function explainRemovals({ partitions }: GroupView, nowMs: number): Finding[] {
  return [...removed(partitions, nowMs), ...compacted(partitions)];
}

function removed(all: readonly PartitionView[], nowMs: number): Finding[] {
  const hit = all.filter((one) => removedIn(one, nowMs) > 0);
  if (hit.length === 0) return [];
  const count = hit.reduce((sum, one) => sum + removedIn(one, nowMs), 0);
  const partitions = hit.map(showTopicPartition);
  return [
    {
      kind: 'records-removed',
      level: 'problem',
      partitions,
      text: `Retention, compaction or DeleteRecords removed up to ${countOf(count, 'record')} of ${showPartitions(partitions)} before the group had finished them. They were not sent to the dead-letter topic.`,
      next: 'Retain records for longer than the workers can be down or behind.',
      command: configOf(hit[0]!),
    },
  ];
}

/**
 * Counts the records that were deleted before the group finished processing them. The partition
 * leader keeps such a count, but updates it only when a member fetches. To include deletions since
 * the last fetch, this function adds the unfinished records that are below the log start offset.
 */
function removedIn({ delivery, start = 0 }: PartitionView, nowMs: number): number {
  const { removed: known, nextOffset = start, records = [] } = delivery ?? {};
  const waiting = records
    .filter(({ state }) => state === 'available' || state === 'delayed')
    .map(({ firstOffset, lastOffset }) =>
      Math.max(0, Math.min(lastOffset + 1, start) - firstOffset),
    );
  const unnoticed = waiting.reduce((sum, count) => sum + count, Math.max(0, start - nextOffset));
  return (
    unnoticed + (known !== undefined && nowMs - known.atMs < REPORTED_FOR_MS ? known.count : 0)
  );
}

function compacted(all: readonly PartitionView[]): Finding[] {
  const found = all.filter(({ delivery }) => delivery?.isCompacted);
  if (found.length === 0) return [];
  const topics = [...new Set(found.map(({ topic }) => topic))];
  return [
    {
      kind: 'queue-compacted',
      level: 'notice',
      partitions: found.map(showTopicPartition),
      text: `The queue reads ${showPartitions(topics)}, where compaction removes a waiting job once a later one has the same key.`,
      next: 'If every job has to run, set cleanup.policy=delete.',
      command: configOf(found[0]!),
    },
  ];
}

function configOf({ topic }: PartitionView): string {
  return `npx flotilla topic config ${shellOperand(topic)}`;
}
