/** The selection and the texts of the form that resets offsets. */
import { shellOperand, shellWord } from '../../base/shell-quoting.ts';
import { showCount } from '../../base/format-units.ts';
import { retryDelayOf } from '../../model/retry-topic.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { GroupView, PartitionRow } from './response-types.ts';
import type { SeekStep, SeekTarget } from '../../api/group/seek-plan.ts';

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

/**
 * Describes the effect of an offset reset on one partition, such as `rereads 12` or `skips 5`.
 * Returns `starts here` if the group has no committed offset.
 */
export function effectOf({ from, to }: SeekStep): string {
  if (from === undefined) return 'starts here';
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
  to: SeekTarget,
  { topic, partition }: Partial<TopicPartition> = {},
  allowsGaps = false,
): string {
  const only =
    (topic === undefined ? '' : ` -t ${shellWord(topic)}`) +
    (partition === undefined ? '' : ` -p ${partition}`) +
    (allowsGaps ? ' --gap-policy continue' : '');
  return `npx flotilla group seek ${shellOperand(groupId, `--to ${argumentOf(to)}${only} --execute`)}`;
}

function argumentOf(to: SeekTarget): string {
  if (to.kind === 'time') return `@${new Date(to.timestampMs).toISOString()}`;
  if (to.kind === 'offset') return String(to.offset);
  return to.kind === 'last' ? `-${to.count}` : to.kind;
}
