/**
 * Runs the timer-driven work of a consumer group: it expires members, matches subscription regexes
 * against topics, computes new target assignments, and responds to heartbeats whose response was
 * delayed.
 */
import type { Removal } from '../coordinator-result.ts';
import { afterEnd } from '../timeouts.ts';
import type { CoordinatorStep } from '../coordinator-step.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group-state.ts';
import { afterLoss } from './classic-group-migration.ts';
import { releaseDue } from './long-poll-heartbeats.ts';
import { remove } from './membership.ts';
import { resolveSome, searchAllSoon } from './resolve-regex-subscriptions.ts';
import { assignIfDue } from './target-assignment.ts';

export function wakeConsumers(step: CoordinatorStep, group: ConsumerGroup): void {
  group.wakeAtMs = Number.POSITIVE_INFINITY;
  const sizeBefore = group.members.size;
  for (const member of group.members.values()) {
    const reason = missedDeadline(step, group, member);
    if (reason !== undefined) remove(step, group, member, reason);
  }
  if (group.members.size < sizeBefore) afterLoss(step, group, 'a member did not answer in time');
  if (step.offsetsGroupOf(group).consumers !== group) return;
  for (const task of [resolveSome, assignIfDue, releaseDue]) {
    // All tasks write their records into the same batch, and one task can fill up to half of it. If
    // the batch is already half full, the task might not fit. Postpone it to the next wake-up, and
    // schedule that wake-up immediately.
    if (step.isHalfFull) group.wakeBy(step.nowMs);
    else task(step, group);
  }
  for (const member of group.members.values()) group.wakeBy(member.deadlineMs);
}

/**
 * Called when topics were created, deleted or given more partitions. The group may subscribe to
 * some of them, by name or by regex.
 */
export function checkTopics(step: CoordinatorStep, group: ConsumerGroup): void {
  if (group.members.size === 0) return;
  group.checkBy(step.nowMs);
  searchAllSoon(step, group);
}

function missedDeadline(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
): Removal | undefined {
  const { awaited, profile } = member;
  if (member.sessionDeadlineMs <= step.nowMs) {
    const silentMs = Math.min(step.nowMs - member.heardAtMs, group.sessionTimeoutOf(member));
    if (member.isAway)
      return { loss: 'left', why: `it stopped, and did not return within ${silentMs} ms` };
    return {
      loss: 'session',
      why: `its session timed out: no heartbeat came for ${silentMs} ms${afterEnd(member)}`,
    };
  }
  if (awaited === undefined || awaited.byMs > step.nowMs) return undefined;
  if (awaited.kind === 'sync')
    return { loss: 'sync', why: 'it joined but did not fetch its assignment' };
  const what = awaited.kind === 'join' ? 'rejoin' : 'give partitions back';
  const why = `it did not ${what} within ${profile.rebalanceTimeoutMs} ms: its handler may take longer than max.poll.interval`;
  return { loss: 'rejoin', why, awaited: awaited.kind === 'join' ? 'join' : 'revocation' };
}
