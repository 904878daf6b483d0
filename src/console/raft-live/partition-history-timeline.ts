/**
 * Turns a partition's history into a timeline. Each point on the timeline has the events that
 * happened at that time, and the resulting state of the servers.
 */
import type { BrokerEvent } from '../../api/views/history.ts';
import { describeEvent } from '../../api/views/format-partition-event.ts';
import type { PictureRole, ServerPicture } from '../raft-diagram/diagram-model.ts';

export interface HistoryPoint {
  readonly atMs: number;
  /** One sentence for each event at this point in time. */
  readonly words: readonly string[];
  readonly servers: readonly ServerPicture[];
}

interface PastServer {
  readonly role: PictureRole;
  readonly term: number | undefined;
  readonly vote: number | undefined;
}

type Past = ReadonlyMap<number, PastServer>;

const UNKNOWN_SERVER: PastServer = { role: 'unknown', term: undefined, vote: undefined };

/**
 * Builds the timeline from `events`, which must be sorted oldest first. Events in the same
 * millisecond share one point on the timeline. `members` are the brokers that currently have
 * replicas.
 */
export function historyPointsOf(
  events: readonly BrokerEvent[],
  members: readonly number[],
): readonly HistoryPoint[] {
  const moments: HistoryPoint[] = [];
  let past: Past = new Map(membersBefore(events, members).map((id) => [id, UNKNOWN_SERVER]));
  for (const event of events) {
    past = after(past, event);
    const words = [`Broker ${event.nodeId} ${describeEvent(event)}.`];
    const last = moments.at(-1);
    if (last?.atMs === event.atMs) {
      moments.pop();
      words.unshift(...last.words);
    }
    moments.push({ atMs: event.atMs, words, servers: serversOf(past) });
  }
  return moments;
}

function membersBefore(
  events: readonly BrokerEvent[],
  members: readonly number[],
): readonly number[] {
  const seen = events.flatMap(({ kind, nodeId }) => (kind === 'role-changed' ? [nodeId] : []));
  return [...new Set([...members, ...seen])].toSorted((a, b) => a - b);
}

function after(past: Past, event: BrokerEvent): Past {
  const { kind, nodeId, voters, learners = [] } = event;
  const next = new Map(past);
  const before = past.get(nodeId) ?? UNKNOWN_SERVER;
  switch (kind) {
    case 'role-changed':
      next.set(nodeId, afterRoleChange(before, event));
      return withoutOldLeaders(next, event);
    case 'members-changed': {
      if (voters === undefined) return past;
      const ids = [...new Set([...voters, ...learners])].toSorted((a, b) => a - b);
      return new Map(
        ids.map((id) => {
          const server = past.get(id) ?? UNKNOWN_SERVER;
          return [id, learners.includes(id) ? { ...server, role: 'learner' } : server];
        }),
      );
    }
    case 'replica-failed':
    case 'broker-stopping':
      if (past.has(nodeId)) next.set(nodeId, { ...before, role: 'stopped' });
      return next;
    case 'broker-started':
      if (past.has(nodeId)) next.set(nodeId, { ...before, role: 'follower' });
      return next;
    default:
      return past;
  }
}

function afterRoleChange(before: PastServer, { role, term, votedFor }: BrokerEvent): PastServer {
  const vote = votedFor ?? (before.term === term ? before.vote : undefined);
  return { role: (role ?? 'unknown') as PictureRole, term, vote };
}

/**
 * Sets the role of a former leader to `unknown`. A leader that crashes records no event, so the end
 * of its leadership is inferred from another server's role change.
 */
function withoutOldLeaders(
  past: Past,
  { nodeId, term = 0, formerLeader, role, reason }: BrokerEvent,
): Past {
  if (reason === 'transfer') return past;
  const isGone = (id: number, server: PastServer): boolean =>
    id !== nodeId &&
    server.role === 'leader' &&
    (id === formerLeader || (role === 'leader' && (server.term ?? 0) < term));
  return new Map(
    [...past].map(([id, server]) => [
      id,
      isGone(id, server) ? { ...server, role: 'unknown' } : server,
    ]),
  );
}

function serversOf(past: Past): readonly ServerPicture[] {
  return [...past].map(([id, { role, term, vote }]) => ({
    id,
    name: String(id),
    role,
    term,
    vote,
  }));
}
