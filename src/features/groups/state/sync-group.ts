/** Handles SyncGroup: the leader sends the assignment, and the other members wait for theirs. */
import { invariant } from '../../../base/invariant.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { Group } from './group.ts';
import type { Member } from './member.ts';
import { beginNewPartitions, datesOfTopics } from './new-partitions.ts';
import type { SyncGroupRequest, SyncGroupResponse } from '../../../api/group/requests.ts';
import type { CoordinatorStep } from './coordinator-step.ts';

const NO_BYTES = new Uint8Array();

export function syncGroup(step: CoordinatorStep, request: SyncGroupRequest, token: number): void {
  const group = step.groupOfMember(request.groupId);
  const member = group.memberOfGeneration(request);
  const { protocolType, protocolName } = request;
  const isSameProtocol =
    (protocolType ?? group.protocolType) === group.protocolType &&
    (protocolName ?? group.protocolName) === group.protocolName;
  if (!isSameProtocol) throw new BrokerError('INCONSISTENT_GROUP_PROTOCOL');
  const { phase } = group;
  if (phase.kind === 'PreparingRebalance') throw new BrokerError('REBALANCE_IN_PROGRESS');
  if (phase.kind === 'Stable') {
    member.awaitsSync = false;
    group.markAlive(member, step.nowMs);
    step.answer(token, syncResponse(group, member));
    return;
  }
  if (group.leader === member.memberId) assign(step, group, request);
  else step.requireCapacityToWait();
  member.awaitsSync = false;
  step.wait(group, member, { kind: 'sync', token });
  if (group.phase.kind === 'Stable') answerAll(step, group);
}

/** The assignment is written to the log before any member receives it. */
function assign(step: CoordinatorStep, group: Group, { assignments }: SyncGroupRequest): void {
  const { members, phase } = group;
  invariant(phase.kind === 'CompletingRebalance', 'only a generation that waits is assigned');
  const bytes = assignments.reduce((sum, { assignment }) => sum + assignment.length, 0);
  if (bytes + group.neededBytes > step.generationBytesMax) {
    throw new BrokerError(
      'INVALID_REQUEST',
      `The assignments of the group have ${bytes} bytes, too many for one record.`,
    );
  }
  const byMember = new Map(assignments.map((one) => [one.memberId, one.assignment]));
  for (const member of members) {
    // Copy the assignment, because it may be a view of a large request buffer, which would
    // otherwise stay in memory.
    const assignment = byMember.get(member.memberId);
    member.assignment = assignment ? new Uint8Array(assignment) : NO_BYTES;
  }
  group.enter({ kind: 'Stable', syncDeadlineMs: phase.syncDeadlineMs }, step.dateMs);
  step.writeGeneration(group);
  const assigned = members.map(({ assignment }) => assignment);
  beginNewPartitions(step, group, assigned);
  const madeAtMs = datesOfTopics(step, assigned);
  group.past = { assignments: assigned, madeAtMs, atMs: step.dateMs, isOver: false };
}

function answerAll(step: CoordinatorStep, group: Group): void {
  for (const member of group.members) {
    if (member.waiting?.kind !== 'sync') continue;
    step.settle(member, syncResponse(group, member));
    group.renew(member, step.nowMs);
  }
}

function syncResponse(group: Group, member: Member): SyncGroupResponse {
  return {
    kind: 'sync',
    protocolType: group.protocolType ?? '',
    protocolName: group.protocolName ?? '',
    assignment: member.assignment,
  };
}
