import { BrokerError } from '../../../model/errors.ts';
import type { HeartbeatRequest } from '../../../api/group/requests.ts';
import type { CoordinatorStep } from './coordinator-step.ts';

/** Handles Heartbeat: renews the member's session and tells it whether it must rejoin. */
export function heartbeat(step: CoordinatorStep, request: HeartbeatRequest, token: number): void {
  const group = step.groupOfMember(request.groupId);
  const member = group.memberOfGeneration(request);
  group.markAlive(member, step.nowMs);
  member.beat(step.nowMs);
  if (group.phase.kind === 'PreparingRebalance') throw new BrokerError('REBALANCE_IN_PROGRESS');
  step.answer(token, { kind: 'heartbeat' });
}
