/**
 * Runs the timer-driven work of a consumer group: expiring members, regex searches, new targets,
 * and held heartbeats.
 */
import type { Loss } from '../outcome.ts';
import { afterEnd } from '../time-outs.ts';
import type { Turn } from '../turn.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts';
import { afterLoss } from './convert.ts';
import { releaseDue } from './held.ts';
import { remove } from './membership.ts';
import { resolveSome, searchAllSoon } from './regex.ts';
import { assignIfDue } from './targets.ts';

export function wakeConsumers(turn: Turn, group: ConsumerGroup): void {
  group.wakeAtMs = Number.POSITIVE_INFINITY;
  const sizeBefore = group.members.size;
  for (const member of group.members.values()) {
    const reason = lateness(turn, group, member);
    if (reason !== undefined) remove(turn, group, member, reason);
  }
  if (group.members.size < sizeBefore) afterLoss(turn, group, 'a member did not answer in time');
  if (turn.homeOf(group).consumers !== group) return;
  for (const step of [resolveSome, assignIfDue, releaseDue]) {
    // Each step may need half a batch. Skipped steps remain due.
    if (turn.isHalfFull) group.wakeBy(turn.nowMs);
    else step(turn, group);
  }
  for (const member of group.members.values()) group.wakeBy(member.deadlineMs);
}

/**
 * Called when topics were created, deleted or given more partitions. The group may subscribe to
 * some of them, by name or by regex.
 */
export function lookAtTopics(turn: Turn, group: ConsumerGroup): void {
  if (group.members.size === 0) return;
  group.lookBy(turn.nowMs);
  searchAllSoon(turn, group);
}

function lateness(
  turn: Turn,
  group: ConsumerGroup,
  member: ConsumerMember,
): { loss: Loss; why: string } | undefined {
  const { duty, profile } = member;
  if (member.sessionDeadlineMs <= turn.nowMs) {
    const silentMs = Math.min(turn.nowMs - member.heardAtMs, group.sessionTimeoutOf(member));
    if (member.isAway)
      return { loss: 'left', why: `it stopped, and did not return within ${silentMs} ms` };
    return {
      loss: 'session',
      why: `its session timed out: no heartbeat came for ${silentMs} ms${afterEnd(member)}`,
    };
  }
  if (duty === undefined || duty.byMs > turn.nowMs) return undefined;
  if (duty.kind === 'sync')
    return { loss: 'sync', why: 'it joined but did not fetch its assignment' };
  const what = duty.kind === 'join' ? 'rejoin' : 'give partitions back';
  const why = `it did not ${what} within ${profile.rebalanceTimeoutMs} ms: its handler may take longer than max.poll.interval`;
  return { loss: 'rejoin', why };
}
