/**
 * Builds heartbeat responses. Flotilla's own client lets the coordinator hold a heartbeat until
 * something changes, so it learns of each rebalance step immediately.
 */
import { BrokerError } from '../../../../model/errors.ts';
import type { ConsumerHeartbeatResponse } from '../../../../api/group/requests.ts';
import type { CoordinatorStep } from '../coordinator-step.ts';
import { named } from './classic-bytes.ts';
import type { ConsumerGroup, ConsumerMember, HeldHeartbeat } from './consumer-group-state.ts';
import { topicIdIn } from './partition-set.ts';
import { reconcile } from './reconcile-member-assignment.ts';

/**
 * The shortened heartbeat interval for a member that is still waiting for partitions and does not
 * use long-poll heartbeats.
 */
const PENDING_INTERVAL_MS = 500;

export function intervalOf(group: ConsumerGroup, { profile }: ConsumerMember): number {
  const { sessionTimeoutMs = Number.POSITIVE_INFINITY } = profile;
  return Math.min(group.times.heartbeatIntervalMs, Math.floor(sessionTimeoutMs / 3));
}

export function answer(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  how: { readonly token: number; readonly withAssignment: boolean; readonly mayWait: boolean },
): void {
  const { memberId, progress } = member;
  const isUnknown = () =>
    [...progress.assigned.keys()].some((key) => group.cluster.nameOf(topicIdIn(key)) === undefined);
  if (how.withAssignment && !step.state.isMetadataCurrent && isUnknown()) {
    const message = 'The coordinator does not know all topics of the group yet; try again.';
    return step.refuse(how.token, new BrokerError('COORDINATOR_LOAD_IN_PROGRESS', message));
  }
  const pending = isPending(group, member);
  const intervalMs = intervalOf(group, member);
  const mustAsk = pending && !how.mayWait && progress.state !== 'revoking';
  const response: ConsumerHeartbeatResponse = {
    kind: 'consumer-heartbeat',
    memberId,
    memberEpoch: progress.epoch,
    heartbeatIntervalMs: mustAsk ? Math.min(intervalMs, PENDING_INTERVAL_MS) : intervalMs,
    ...(how.withAssignment && { assignment: named(group.cluster, progress.assigned.keys()) }),
    ...(pending && { isPending: true }),
  };
  step.answer(how.token, response);
}

export function isPending(group: ConsumerGroup, member: ConsumerMember): boolean {
  const { regex } = member.profile;
  const isSearching = regex !== undefined && !group.resolved.has(regex);
  return isSearching || group.epoch > group.assignmentEpoch || !group.hasArrived(member);
}

export function hold(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  held: HeldHeartbeat,
): void {
  member.held = held;
  step.state.held.set(held.token, member);
  group.wakeBy(held.untilMs);
}

/** Responds to the member's heartbeat, if the coordinator is holding one as a long poll. */
export function release(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  hasUpdate = false,
): void {
  const held = take(step, member);
  if (held === undefined) return;
  answer(step, group, member, {
    token: held.token,
    // Resend the assignment until the member confirms it. An earlier response with the assignment
    // may have arrived after the client had stopped waiting for it.
    withAssignment: hasUpdate || held.isFull || !member.hasConfirmed,
    mayWait: true,
  });
}

export function rejectHeld(
  step: CoordinatorStep,
  member: ConsumerMember,
  error: BrokerError,
): void {
  const held = take(step, member);
  if (held !== undefined) step.refuse(held.token, error);
}

/**
 * Drops a heartbeat that the coordinator was holding as a long poll, after its client has
 * disconnected.
 */
export function forgetHeld(step: CoordinatorStep, token: number): void {
  const member = step.state.held.get(token);
  if (member !== undefined) take(step, member);
}

/**
 * Responds to the heartbeats that the coordinator is holding as long polls, if they have a change
 * to report or have waited long enough.
 */
export function releaseDue(step: CoordinatorStep, group: ConsumerGroup): void {
  const { hasChanged } = group;
  group.hasChanged = false;
  for (const member of group.members.values()) {
    const { held, progress } = member;
    if (held === undefined) continue;
    if (step.isHalfFull) return group.markChanged(step.nowMs);
    // Do not reuse the list of owned partitions from the heartbeat that is being held. The member
    // may have acquired or released partitions since it sent that heartbeat, so pass `owned:
    // undefined`.
    if (hasChanged) reconcile(step, group, member, { epoch: progress.epoch, owned: undefined });
    const hasUpdate =
      member.progress !== progress || (held.wasPending && !isPending(group, member));
    if (hasUpdate || held.untilMs <= step.nowMs) release(step, group, member, hasUpdate);
  }
}

function take(step: CoordinatorStep, member: ConsumerMember): HeldHeartbeat | undefined {
  const { held } = member;
  member.held = undefined;
  if (held !== undefined) step.state.held.delete(held.token);
  return held;
}
