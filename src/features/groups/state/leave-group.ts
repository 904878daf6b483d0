import { BrokerError, type ErrorName } from '../../../model/errors.ts';
import type { Group } from './group.ts';
import { rebalance, removeMember } from './rebalance.ts';
import { encodeGenerationKey, encodeGenerationValue } from './records.ts';
import type { LeaveGroupRequest } from '../../../api/group/requests.ts';
import type { CoordinatorStep } from './coordinator-step.ts';
import { leavingOf } from './coordinator-result.ts';

type Leaving = LeaveGroupRequest['members'][number];

/**
 * Handles LeaveGroup for members that shut down or that an administrator removes. Each member gets
 * its own result.
 */
export function leaveGroup(step: CoordinatorStep, request: LeaveGroupRequest, token: number): void {
  const group = step.groupOfMember(request.groupId);
  const sizeBefore = group.size;
  const wasRebalancing = isRebalancing(group);
  const members = request.members.map((leaving) => {
    const { memberId, groupInstanceId } = leaving;
    const error = leave(step, group, leaving);
    return {
      memberId,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
      ...(error === undefined ? {} : { error }),
    };
  });
  const isAffected = group.size < sizeBefore || wasRebalancing;
  if (isAffected) rebalance(step, group, 'a member left');
  if (!wasRebalancing && isRebalancing(group)) recordDeparture(step, group);
  step.answer(token, { kind: 'leave', members });
}

function isRebalancing({ phase }: Group): boolean {
  return phase.kind === 'PreparingRebalance';
}

/**
 * Rewrites the group's stored metadata so that the members that left have a session timeout of 1
 * ms.
 *
 * Suppose that the coordinator fails over before the rebalance completes. The new coordinator loads
 * the old member list, which still includes those members. Without this write, it would wait a full
 * session timeout for them.
 *
 * This is skipped for members that leave during a rebalance, because each departure would rewrite
 * the whole member list.
 */
function recordDeparture(step: CoordinatorStep, group: Group): void {
  const recorded = step.state.ahead.generation(group.id);
  if (recorded === undefined) return;
  const staying = new Set(group.members.map(({ memberId }) => memberId));
  const members = recorded.members.map((member) =>
    staying.has(member.memberId) ? member : { ...member, sessionTimeoutMs: 1 },
  );
  const value = encodeGenerationValue({ ...recorded, members });
  step.write({ key: encodeGenerationKey(group.id), value });
}

function leave(step: CoordinatorStep, group: Group, leaving: Leaving): ErrorName | undefined {
  const { memberId, groupInstanceId } = leaving;
  if (groupInstanceId === undefined && group.removePending(memberId)) return undefined;
  try {
    const current =
      memberId === '' && groupInstanceId !== undefined
        ? group.staticMember(groupInstanceId)
        : group.existingMember(leaving);
    if (current === undefined) return 'UNKNOWN_MEMBER_ID';
    removeMember(step, group, current, leavingOf(leaving));
    return undefined;
  } catch (error) {
    if (error instanceof BrokerError) return error.errorName;
    throw error;
  }
}
