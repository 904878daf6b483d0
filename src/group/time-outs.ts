/**
 * Handles the expired deadlines of a classic group: pending member ids, sessions, joins and syncs.
 */
import type { Group } from './group.ts';
import type { Member } from './member.ts';
import { joinTimedOut, LOST_IN_JOIN, rebalance, removeMember } from './rebalance.ts';
import type { Turn } from './turn.ts';

export function timeOut(turn: Turn, group: Group): void {
  expirePending(turn, group);
  expireSessions(turn, group);
  const { phase } = group;
  if (phase.kind === 'PreparingRebalance') {
    if (phase.deadlineMs <= turn.nowMs) joinTimedOut(turn, group);
  } else if (phase.kind !== 'Empty' && phase.syncDeadlineMs <= turn.nowMs) {
    syncTimedOut(turn, group);
  }
  group.settleWake();
}

/** Removes members that got an id and did not join with it. The others may have waited for them. */
function expirePending(turn: Turn, group: Group): void {
  const expired = group.expiredPending(turn.nowMs);
  for (const memberId of expired) group.removePending(memberId);
  if (expired.length === 0 || group.phase.kind !== 'PreparingRebalance') return;
  rebalance(turn, group, 'a member did not join in time');
}

function expireSessions(turn: Turn, group: Group): void {
  const expired = group.members.filter((member) => member.deadlineMs <= turn.nowMs);
  for (const member of expired) {
    // This is less than the session timeout if the client was expected to reconnect sooner.
    const silentMs = Math.min(turn.nowMs - member.heardAtMs, member.sessionTimeoutMs);
    const why = `its session timed out: no heartbeat came for ${silentMs} ms${afterEnd(member)}`;
    removeMember(turn, group, member, member.hasLostJoin ? LOST_IN_JOIN : { loss: 'session', why });
  }
  if (expired.length > 0) rebalance(turn, group, 'the session of a member timed out');
}

export function afterEnd({ connection }: Pick<Member, 'connection'>): string {
  if (connection === undefined) return '';
  return connection.how === 'closed'
    ? ' after its client had closed the connection'
    : ' after its connection had broken without a word';
}

/**
 * Removes members that joined and did not fetch their assignment. If the leader is one of them, there is no assignment.
 */
function syncTimedOut(turn: Turn, group: Group): void {
  const late = group.members.filter((member) => member.awaitsSync);
  for (const member of late) {
    const why = 'it joined the generation but did not fetch its assignment';
    removeMember(turn, group, member, { loss: 'sync', why });
  }
  if (late.length > 0) rebalance(turn, group, 'a member did not fetch its assignment');
  else group.enter({ kind: 'Stable', syncDeadlineMs: Number.POSITIVE_INFINITY }, turn.dateMs);
}
