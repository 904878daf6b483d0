/** A member that is silent because its coordinator died, and not by its own fault. */
import { leadershipAt, type Leadership } from '../history/leaderships.ts';
import { clockTime, type Finding } from './finding.ts';

/** A new coordinator counts all members as heard when it has read its log. */
const TAKING_OVER_MS = 3000;

/** `offices`: who has coordinated the group, the oldest first. `atMs`: when the member was missed. */
export function explainTakeover(
  who: string,
  offices: readonly Leadership[],
  { heardAtMs, atMs, nowMs }: Record<'heardAtMs' | 'atMs' | 'nowMs', number>,
): Omit<Finding, 'atMs'> | undefined {
  const office = leadershipAt(offices, atMs);
  if (office === undefined || office === offices[0]) return undefined;
  if (heardAtMs - office.fromMs >= TAKING_OVER_MS) return undefined;
  return {
    kind: 'coordinator-moved',
    level: 'problem',
    text: `${who} has sent nothing to broker ${office.nodeId}, which has coordinated the group since ${clockTime(office.fromMs, nowMs)}. It probably still asks the broker before that one: some clients, such as kafkajs, take up to a minute to look for the new one.`,
    next: 'Wait a minute: the member joins again by itself. If it does not, start it again.',
  };
}
