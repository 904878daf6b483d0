/**
 * One step of a member towards its target. It first gives back what it has too much, and its epoch stays meanwhile. Then it
 * takes the target's epoch, and each partition as soon as nobody has it. So a partition never has two owners, and never
 * two in one epoch.
 */
import type { PartitionKey } from '../../model/topic-partition.ts';
import type { Turn } from '../turn.ts';
import { setProgress } from './changes.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts';
import {
  areSamePartitions,
  grantsWhere,
  NO_GRANTS,
  topicIdIn,
  type Partitions,
} from './partitions.ts';
import type { Progress } from './records.ts';

/** What a member's request says. */
export interface Report {
  readonly epoch: number;
  /** Undefined: it may have all that it was given. */
  readonly owned: Partitions | undefined;
}

export function reconcile(
  turn: Turn,
  group: ConsumerGroup,
  member: ConsumerMember,
  report: Report,
): void {
  if (group.hasArrived(member)) return;
  const before = member.progress;
  // No client is told the partitions of a deleted topic, so none would report that it has given them back.
  const mayHave = (key: PartitionKey): boolean =>
    (report.owned?.has(key) ?? true) && !isDeleted(turn, group, key);
  if ([...before.revoking.keys()].some(mayHave)) return;
  const next = nextProgress(group, member, mayHave, report.epoch);
  const isSame =
    next.epoch === before.epoch &&
    next.state === before.state &&
    areSamePartitions(next.assigned, before.assigned);
  if (isSame) return;
  setProgress(turn, group, member, next);
  if (member.isClassic) return;
  member.duty = undefined;
  if (next.state === 'revoking') group.demand(member, 'revoke', turn.nowMs);
}

function nextProgress(
  group: ConsumerGroup,
  member: ConsumerMember,
  mayHave: (key: PartitionKey) => boolean,
  reportedEpoch: number,
): Progress {
  const { progress, target } = member;
  const assigned = grantsWhere(progress.assigned, (key) => target.has(key));
  const revoking = grantsWhere(progress.assigned, (key) => !target.has(key));
  if ([...revoking.keys()].some(mayHave))
    return { ...progress, state: 'revoking', assigned, revoking };
  const epoch = group.assignmentEpoch;
  for (const key of target) {
    const isFree = (group.owners.get(key) ?? member) === member;
    if (isFree && !assigned.has(key)) assigned.set(key, epoch);
  }
  return {
    epoch,
    previousEpoch: epoch === progress.epoch ? progress.previousEpoch : reportedEpoch,
    state: assigned.size < target.size ? 'awaiting' : 'stable',
    assigned,
    revoking: NO_GRANTS,
  };
}

export function isDeleted(turn: Turn, { cluster }: ConsumerGroup, key: PartitionKey): boolean {
  return turn.state.isMetadataCurrent && cluster.nameOf(topicIdIn(key)) === undefined;
}
