/** Where a group's offsets go, for `group seek` and the console. */
import { showTopicPartition, type TopicPartition } from './topic-partition.ts';

export type SeekTarget =
  | { readonly kind: 'start' | 'end' | 'time' }
  | { readonly kind: 'last'; readonly count: number }
  | { readonly kind: 'offset'; readonly offset: number };

export interface SeekPartition extends TopicPartition {
  /** The committed offset, if there is one. */
  readonly from: number | undefined;
  readonly start: number;
  readonly end: number;
  /** For a `time`: the first record at or after it, if there is one. */
  readonly atTime?: number | undefined;
}

export interface SeekStep extends Pick<SeekPartition, 'topic' | 'partition' | 'from'> {
  readonly to: number;
}

/**
 * An offset before the log start is refused, unless `allowsGaps` is set. So is one beyond the end, because a typo would skip
 * every record, except in a shorter partition in which the group has not committed.
 */
export function planOffsets(
  partitions: readonly SeekPartition[],
  target: SeekTarget,
  allowsGaps = false,
): { readonly steps: SeekStep[]; readonly refusal?: string } {
  if (target.kind === 'offset') {
    const short = partitions.filter(({ end }) => target.offset > end);
    const one =
      short.find(({ from }) => from !== undefined || short.length === partitions.length) ??
      partitions.find(({ start }) => target.offset < start && !allowsGaps);
    if (one !== undefined) {
      const refusal = `${showTopicPartition(one)} has offsets from ${one.start} up to but not including ${one.end}; ${target.offset} is out of range.`;
      return { steps: [], refusal };
    }
  }
  const steps = partitions.map((one) => {
    const { topic, partition, from, start, end } = one;
    return { topic, partition, from, to: Math.min(end, Math.max(start, wantedIn(one, target))) };
  });
  return { steps };
}

function wantedIn({ start, end, atTime }: SeekPartition, target: SeekTarget): number {
  switch (target.kind) {
    case 'start':
      return start;
    case 'end':
      return end;
    case 'last':
      return end - target.count;
    case 'offset':
      return target.offset;
    case 'time':
      return atTime ?? end;
  }
}
