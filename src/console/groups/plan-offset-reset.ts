/**
 * Computes what `flotilla group seek` would do, from the data that the page has. It changes
 * nothing.
 */
import { shellOperand, shellWord } from '../../base/shell-quoting.ts';
import { showCount } from '../../base/format-units.ts';
import { retryDelayOf } from '../../model/retry-topic.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { nameOf, type GroupView, type PartitionRow } from './response-types.ts';

export type MoveTo =
  | { readonly kind: 'start' | 'end' }
  | { readonly kind: 'offset' | 'last'; readonly count: number }
  /**
   * `found` holds, for each partition, the offset of the first record at or after `timestampMs`, or
   * null if there is none.
   */
  | {
      readonly kind: 'time';
      readonly timestampMs: number;
      readonly found: ReadonlyMap<string, number | null>;
    };

export interface Move {
  readonly topic: string;
  readonly partition: number;
  readonly from: number | null;
  readonly to: number;
}

/**
 * Filters the group's partitions by the user's selection, where an empty string means all, except
 * the group's retry topics. The partitions can change while the form is open. A selection that no
 * longer exists then matches nothing, instead of falling back to all.
 */
export function chosenFrom(
  { groupId, partitions }: Pick<GroupView, 'groupId' | 'partitions'>,
  { topic, partition }: { readonly topic: string; readonly partition: string },
): readonly PartitionRow[] {
  return partitions.filter(
    (one) =>
      (topic === '' ? retryDelayOf(groupId, one.topic) === undefined : one.topic === topic) &&
      (partition === '' || String(one.partition) === partition),
  );
}

/** Skips partitions whose start or end offset is unknown. */
export function planMoves(partitions: readonly PartitionRow[], to: MoveTo): readonly Move[] {
  return partitions.flatMap((one) => {
    const { topic, partition, offset: from, logStartOffset: start, highWatermark: end } = one;
    if (start === null || end === null) return [];
    const wanted = targetOffsetIn(nameOf(one), { start, end }, to);
    if (wanted === undefined) return [];
    return [{ topic, partition, from, to: Math.min(end, Math.max(start, wanted)) }];
  });
}

/**
 * Describes the effect of an offset reset on one partition, such as `rereads 12` or `skips 5`.
 * Returns `starts here` if the group has no committed offset.
 */
export function effectOf({ from, to }: Move): string {
  if (from === null) return 'starts here';
  if (from === to) return 'stays';
  const records = showCount(Math.abs(to - from));
  return to < from ? `rereads ${records}` : `skips ${records}`;
}

/**
 * Returns the `flotilla group seek` command for an offset reset. If no topic or partition is given,
 * the command applies to all partitions that the group reads.
 */
export function seekCommand(
  groupId: string,
  to: MoveTo,
  { topic, partition }: Partial<TopicPartition> = {},
): string {
  const only =
    (topic === undefined ? '' : ` -t ${shellWord(topic)}`) +
    (partition === undefined ? '' : ` -p ${partition}`);
  return `npx flotilla group seek ${shellOperand(groupId, `--to ${argumentOf(to)}${only} --execute`)}`;
}

function targetOffsetIn(
  name: string,
  { start, end }: { readonly start: number; readonly end: number },
  to: MoveTo,
): number | undefined {
  switch (to.kind) {
    case 'start':
      return start;
    case 'end':
      return end;
    case 'last':
      return end - to.count;
    case 'offset':
      return to.count;
    case 'time': {
      const found = to.found.get(name);
      return found === null ? end : found;
    }
  }
}

function argumentOf(to: MoveTo): string {
  if (to.kind === 'time') return `@${new Date(to.timestampMs).toISOString()}`;
  if (to.kind === 'offset') return String(to.count);
  return to.kind === 'last' ? `-${to.count}` : to.kind;
}
