/**
 * Moves a member one step toward its target assignment. The member first revokes the partitions
 * that it must give up, keeping its epoch meanwhile. It then moves to the target's epoch and
 * receives each new partition as soon as it is free. So a partition never has two owners, either at
 * the same time or in the same epoch.
 */
import type { PartitionKey } from '../../../../model/topic-partition.ts';
import type { CoordinatorStep } from '../coordinator-step.ts';
import { setProgress } from './changes.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group-state.ts';
import {
  areSamePartitions,
  grantsWhere,
  NO_GRANTS,
  topicIdIn,
  type Partitions,
} from './partition-set.ts';
import type { Progress } from './records.ts';

/** What the member reports in its request. */
export interface Report {
  readonly epoch: number;
  /**
   * The partitions that the member says it owns. If this is undefined, the coordinator assumes that
   * the member still owns all of its assigned partitions.
   */
  readonly owned: Partitions | undefined;
}

export function reconcile(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  report: Report,
): void {
  if (group.hasArrived(member)) return;
  const before = member.progress;
  // Treat the partitions of a deleted topic as already revoked. The assignments that are sent to
  // the client omit those partitions, so the client would never report that it has revoked them.
  const mayHave = (key: PartitionKey): boolean =>
    (report.owned?.has(key) ?? true) && !isDeleted(step, group, key);
  if ([...before.revoking.keys()].some(mayHave)) return;
  const next = nextProgress(group, member, mayHave, report.epoch);
  const isSame =
    next.epoch === before.epoch &&
    next.state === before.state &&
    areSamePartitions(next.assigned, before.assigned);
  if (isSame) return;
  setProgress(step, group, member, next);
  if (member.isClassic) return;
  member.awaited = undefined;
  if (next.state === 'revoking') group.demand(member, 'revoke', step.nowMs);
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

export function isDeleted(
  step: CoordinatorStep,
  { cluster }: ConsumerGroup,
  key: PartitionKey,
): boolean {
  return step.state.isMetadataCurrent && cluster.nameOf(topicIdIn(key)) === undefined;
}
