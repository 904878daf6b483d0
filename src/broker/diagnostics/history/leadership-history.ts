/**
 * Reconstructs a partition's leadership history from the events of all brokers: which broker led
 * when, and why its leadership ended. Each broker has its own clock, so timestamps from different
 * brokers are only compared as a last resort.
 */
import type { BrokerEvent, Leadership } from '../../../api/views/history.ts';
import {
  closedConnections,
  handedOver,
  lostContact,
  steppedDown,
} from './leader-change-reasons.ts';

type LeadershipStart = Pick<Leadership, 'nodeId' | 'term' | 'fromMs'>;
type End = Pick<Leadership, 'untilMs' | 'reason'>;

/** `events` must be oldest first. */
export function leadershipsOf(events: readonly BrokerEvent[]): Leadership[] {
  const beginnings = leadershipStartsOf(events);
  return beginnings.map((leadership, at) => ({
    ...leadership,
    ...endOf(leadership, beginnings[at + 1], events),
  }));
}

/**
 * Returns the entry of `leaderships` that covers the time `atMs`, or undefined if no broker is
 * known to have led at that time.
 */
export function leadershipAt(
  leaderships: readonly Leadership[],
  atMs: number,
): Leadership | undefined {
  const last = leaderships.findLast(({ fromMs }) => fromMs <= atMs);
  return last === undefined || atMs < (last.untilMs ?? Infinity) ? last : undefined;
}

/**
 * Returns the start of each leadership, ordered by term. The leader's own event takes precedence
 * over those of its followers.
 */
function leadershipStartsOf(events: readonly BrokerEvent[]): LeadershipStart[] {
  const byTerm = new Map<number, LeadershipStart & { readonly isOwn: boolean }>();
  for (const { kind, term, leader, role, atMs } of events) {
    if (kind !== 'role-changed' || term === undefined || leader === undefined) continue;
    const isOwn = role === 'leader';
    const known = byTerm.get(term);
    if (known === undefined || (isOwn && !known.isOwn)) {
      byTerm.set(term, { nodeId: leader, term, fromMs: atMs, isOwn });
    }
  }
  return [...byTerm.values()]
    .map(({ nodeId, term, fromMs }) => ({ nodeId, term, fromMs }))
    .toSorted((a, b) => a.term - b.term);
}

function endOf(
  leadership: LeadershipStart,
  next: LeadershipStart | undefined,
  events: readonly BrokerEvent[],
): End {
  const { nodeId, fromMs } = leadership;
  const own = events.find(
    (event) => event.nodeId === nodeId && event.atMs >= fromMs && endsLeadership(event),
  );
  const recordedReason = own && ownReason(own);
  if (own !== undefined && recordedReason !== undefined)
    return { untilMs: own.atMs, reason: recordedReason };
  if (own === undefined && next === undefined) return { untilMs: undefined, reason: undefined };
  const campaign = next && campaignOf(next, leadership, events);
  const times = [own?.atMs, campaign?.atMs, next?.fromMs].flatMap((ms) => ms ?? []);
  return {
    untilMs: Math.max(fromMs, Math.min(...times)),
    reason: reasonOfOthers(nodeId, {
      own,
      campaign,
      next,
      hasHungUp: hasHungUp(leadership, next, events),
    }),
  };
}

function endsLeadership({ kind, role }: BrokerEvent): boolean {
  return kind === 'role-changed' ? role !== 'leader' : ENDS.includes(kind);
}

const ENDS: readonly string[] = ['replica-failed', 'broker-stopping', 'broker-started'];

/**
 * Returns why a leadership ended according to the leader's own event, or undefined if that event
 * does not reveal the cause.
 */
function ownReason({ kind, nodeId, reason }: BrokerEvent): string | undefined {
  if (kind === 'broker-stopping') return `Broker ${nodeId} was stopped.`;
  if (kind === 'replica-failed') return `The replica on broker ${nodeId} failed: ${reason}.`;
  return steppedDown(nodeId, reason);
}

/**
 * True if the connection to the old leader was closed, rather than just unresponsive. A follower
 * records the state of that connection when it starts an election. The winner's view counts, as it
 * does in the live state. Events after the election do not, because brokers close the connection
 * to a silent peer.
 */
function hasHungUp(
  { nodeId, term }: LeadershipStart,
  next: LeadershipStart | undefined,
  events: readonly BrokerEvent[],
): boolean {
  const missed = events.filter(
    (event) =>
      event.formerLeader === nodeId &&
      event.term === term &&
      event.atMs <= (next?.fromMs ?? Infinity),
  );
  const decisive = missed.findLast((event) => event.nodeId === next?.nodeId) ?? missed.at(-1);
  return decisive?.connection === 'closed';
}

/** Finds the event that made the next leader start its campaign. */
function campaignOf(
  next: LeadershipStart,
  { term }: LeadershipStart,
  events: readonly BrokerEvent[],
): BrokerEvent | undefined {
  return events.findLast(
    (event) =>
      event.nodeId === next.nodeId &&
      event.atMs <= next.fromMs &&
      (event.term ?? 0) >= term &&
      (event.reason === 'election-timeout' || event.reason === 'transfer'),
  );
}

interface Evidence {
  readonly own: BrokerEvent | undefined;
  readonly campaign: BrokerEvent | undefined;
  readonly next: LeadershipStart | undefined;
  readonly hasHungUp: boolean;
}

function reasonOfOthers(nodeId: number, { own, campaign, next, hasHungUp }: Evidence): string {
  if (campaign?.reason === 'transfer') return handedOver(nodeId, campaign.nodeId);
  if (own?.kind === 'broker-started') {
    return `Broker ${nodeId} did not shut down cleanly, and probably crashed.`;
  }
  if (hasHungUp) return closedConnections(nodeId);
  if (campaign !== undefined) return lostContact(campaign.nodeId, nodeId);
  return next === undefined
    ? 'Another broker started an election.'
    : `Broker ${next.nodeId} was elected.`;
}
