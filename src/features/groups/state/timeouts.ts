/**
 * Handles the expired deadlines of a classic group: pending member ids, sessions, joins and syncs.
 */
import type { Group } from './group.ts';
import type { Member } from './member.ts';
import { joinTimedOut, LOST_IN_JOIN, rebalance, removeMember } from './rebalance.ts';
import type { CoordinatorStep } from './coordinator-step.ts';

export function expire(step: CoordinatorStep, group: Group): void {
  expirePending(step, group);
  expireSessions(step, group);
  const { phase } = group;
  if (phase.kind === 'PreparingRebalance') {
    if (phase.deadlineMs <= step.nowMs) joinTimedOut(step, group);
  } else if (phase.kind !== 'Empty' && phase.syncDeadlineMs <= step.nowMs) {
    syncTimedOut(step, group);
  }
  group.settleWake();
}

/**
 * Expires member ids that were issued but never used to join. A rebalance that is in progress stops
 * waiting for those members.
 */
function expirePending(step: CoordinatorStep, group: Group): void {
  const expired = group.expiredPending(step.nowMs);
  for (const memberId of expired) group.removePending(memberId);
  if (expired.length === 0 || group.phase.kind !== 'PreparingRebalance') return;
  rebalance(step, group, 'a member did not join in time');
}

function expireSessions(step: CoordinatorStep, group: Group): void {
  const expired = group.members.filter((member) => member.deadlineMs <= step.nowMs);
  for (const member of expired) {
    // Report how long the member was actually silent. That can be less than the session timeout,
    // because the coordinator sometimes shortens the session of a member whose connection has
    // closed.
    const silentMs = Math.min(step.nowMs - member.heardAtMs, member.sessionTimeoutMs);
    const why = `its session timed out: no heartbeat came for ${silentMs} ms${afterEnd(member)}`;
    removeMember(step, group, member, member.hasLostJoin ? LOST_IN_JOIN : { loss: 'session', why });
  }
  if (expired.length > 0) rebalance(step, group, 'the session of a member timed out');
}

export function afterEnd({ connection }: Pick<Member, 'connection'>): string {
  if (connection === undefined) return '';
  return connection.how === 'closed'
    ? ' after its client had closed the connection'
    : ' after its connection was lost';
}

/**
 * Removes the members that joined but did not send SyncGroup in time, and starts a rebalance. If no
 * member is late, the group becomes stable.
 */
function syncTimedOut(step: CoordinatorStep, group: Group): void {
  const late = group.members.filter((member) => member.awaitsSync);
  for (const member of late) {
    const why = 'it joined the generation but did not fetch its assignment';
    removeMember(step, group, member, { loss: 'sync', why });
  }
  if (late.length > 0) rebalance(step, group, 'a member did not fetch its assignment');
  else group.enter({ kind: 'Stable', syncDeadlineMs: Number.POSITIVE_INFINITY }, step.dateMs);
}
