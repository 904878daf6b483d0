/** Where a group's offsets go, for `group seek` and the console. */
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Position } from '../../model/position.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { BrokerApi } from '../broker-api.ts';
import { deletedMessage, findRetainedTime, isDeleted, type ListOffset } from '../read-range.ts';

export type SeekTarget = Exclude<Position, { kind: 'offsets' }>;

export interface SeekOrigin extends TopicPartition {
  /** The committed offset, if there is one. */
  readonly from: number | undefined;
}

export interface SeekStep extends SeekOrigin {
  readonly to: number;
}

interface SeekPartition extends SeekOrigin {
  readonly start: number;
  readonly end: number;
  /** For a `time`: the first record at or after it, if there is one. */
  readonly atTime: number | undefined;
}

const LOOKUPS_AT_ONCE = 32;

/**
 * Plans every partition or none. A target from which records were deleted throws OFFSET_OUT_OF_RANGE,
 * unless `allowsGaps` is set. An offset beyond the end is refused, because a typo would skip every
 * record, except in a shorter partition in which the group has not committed.
 */
export async function planOffsets(
  broker: Pick<BrokerApi, 'listOffsets'>,
  origins: readonly SeekOrigin[],
  target: SeekTarget,
  allowsGaps: boolean,
): Promise<{ readonly steps: SeekStep[]; readonly refusal?: string }> {
  const partitions = await mapConcurrently(origins, LOOKUPS_AT_ONCE, (one) =>
    lookUp(broker, one, target, allowsGaps),
  );
  if (target.kind === 'offset') {
    const short = partitions.filter(({ end }) => target.offset > end);
    const one = short.find(({ from }) => from !== undefined || short.length === partitions.length);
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

async function lookUp(
  broker: Pick<BrokerApi, 'listOffsets'>,
  { from, ...tp }: SeekOrigin,
  target: SeekTarget,
  allowsGaps: boolean,
): Promise<SeekPartition> {
  // The consumers' isolation level is unknown, so the end is the one that `group describe` shows.
  const list: ListOffset = (at) => broker.listOffsets({ ...tp, at, readCommitted: false });
  // The earliest offset of a tiered topic is in the archive, which may be unreachable.
  const earliest = target.kind === 'end' ? undefined : await list({ kind: 'earliest' });
  const start = earliest?.offset ?? 0;
  const end = (await list({ kind: 'latest' })).offset ?? start;
  if (target.kind === 'offset' && !allowsGaps && isDeleted(earliest!, target.offset))
    throw new BrokerError('OFFSET_OUT_OF_RANGE', deletedMessage(tp, target.offset, start));
  if (target.kind !== 'time') return { ...tp, from, start, end, atTime: undefined };
  const { timestampMs } = target;
  const atTime = allowsGaps
    ? (await list({ kind: 'timestamp', timestampMs })).offset
    : await findRetainedTime(list, tp, timestampMs);
  return { ...tp, from, start, end, atTime };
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
