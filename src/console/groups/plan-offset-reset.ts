/**
 * Computes what `flotilla group seek` would do, from the data that the page has. It changes
 * nothing.
 */
import { shellOperand, shellWord } from '../../base/shell-quoting.ts';
import { showCount } from '../../base/format-units.ts';
import { retryDelayOf } from '../../model/retry-topic.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { nameOf, type GroupView, type PartitionRow } from './response-types.ts';
import { planOffsets } from '../../model/seek-plan.ts';

export type MoveTo =
  | { readonly kind: 'start' | 'end' }
  | { readonly kind: 'offset'; readonly count: number }
  | { readonly kind: 'last'; readonly count: number }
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
export function planMoves(
  partitions: readonly PartitionRow[],
  to: MoveTo,
): { readonly moves: readonly Move[]; readonly refusal?: string | undefined } {
  const known = partitions.flatMap((one) => {
    const { topic, partition, offset, logStartOffset: start, highWatermark: end } = one;
    const atTime = to.kind === 'time' ? to.found.get(nameOf(one)) : null;
    if (start === null || end === null || atTime === undefined) return [];
    return { topic, partition, from: offset ?? undefined, start, end, atTime: atTime ?? undefined };
  });
  const { steps, refusal } = planOffsets(
    known,
    to.kind === 'offset' ? { kind: 'offset', offset: to.count } : to,
  );
  return { moves: steps.map((step) => ({ ...step, from: step.from ?? null })), refusal };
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

function argumentOf(to: MoveTo): string {
  if (to.kind === 'time') return `@${new Date(to.timestampMs).toISOString()}`;
  if (to.kind === 'offset') return String(to.count);
  return to.kind === 'last' ? `-${to.count}` : to.kind;
}
