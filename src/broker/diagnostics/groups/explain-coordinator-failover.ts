/**
 * Detects when a group member appeared to stop sending heartbeats only because its coordinator
 * failed over, and explains that to the user.
 */
import type { Leadership } from '../../../api/views/history.ts';
import { leadershipAt } from '../history/leadership-history.ts';
import { clockTime, type Finding } from '../../../api/views/group-diagnostic-finding.ts';

/**
 * How long a new coordinator is assumed to take to load its log. When it finishes loading, it
 * resets every member's last heartbeat time. So a heartbeat time that is this close to a failover
 * might come from that reset, and does not prove that the member has contacted the new coordinator.
 */
const TAKING_OVER_MS = 3000;

/**
 * Returns a diagnosis if a coordinator failover is the likely reason why a member's heartbeats are
 * not arriving. The member is then probably still sending them to the previous coordinator.
 *
 * `coordinators` lists the brokers that have coordinated the group, oldest first. `atMs` is when
 * the missing heartbeats were noticed.
 */
export function explainTakeover(
  who: string,
  coordinators: readonly Leadership[],
  { heardAtMs, atMs, nowMs }: Record<'heardAtMs' | 'atMs' | 'nowMs', number>,
): Omit<Finding, 'atMs'> | undefined {
  const coordinator = leadershipAt(coordinators, atMs);
  if (coordinator === undefined || coordinator === coordinators[0]) return undefined;
  if (heardAtMs - coordinator.fromMs >= TAKING_OVER_MS) return undefined;
  return {
    kind: 'coordinator-moved',
    level: 'problem',
    text: `${who} has sent nothing to broker ${coordinator.nodeId}, which has coordinated the group since ${clockTime(coordinator.fromMs, nowMs)}. It is probably still contacting the previous coordinator: some clients, such as kafkajs, take up to a minute to find the new one.`,
    next: 'Wait a minute for the member to rejoin. If it does not, restart it.',
  };
}
