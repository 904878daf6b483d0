/** Builds the diagram of a Raft group from the current state that its brokers report. */
import type { RaftGroup, RaftServer } from '../../api/views/raft-group.ts';
import type { MessagePicture, RaftPicture, ServerPicture } from '../raft-diagram/diagram-model.ts';

type Reachable = Extract<RaftServer, { readonly isReachable: true }>;

export function pictureOfGroup(
  { servers }: Pick<RaftGroup, 'servers'>,
  messages: readonly MessagePicture[],
): RaftPicture {
  const voters = servers.filter((server) => !server.isReachable || server.isVoter).length;
  const needed = Math.floor(voters / 2) + 1;
  return { servers: servers.map((server) => pictureOfServer(server, needed)), messages };
}

/** Returns the leader with the highest term, because a deposed leader may still claim to lead. */
export function leaderOf({ servers }: Pick<RaftGroup, 'servers'>): Reachable | undefined {
  return servers
    .flatMap((server) => (server.isReachable && server.role === 'leader' ? [server] : []))
    .toSorted((a, b) => b.term - a.term)[0];
}

function pictureOfServer(server: RaftServer, needed: number): ServerPicture {
  const { nodeId: id } = server;
  if (!server.isReachable) return { id, name: String(id), role: 'unknown' };
  const { term, votedFor, votes, electionTimer, followers, fault } = server;
  return {
    id,
    name: String(id),
    role: roleOf(server),
    term,
    vote: votedFor ?? undefined,
    note: fault === null ? undefined : 'failed',
    votes:
      votes.length === 0
        ? undefined
        : { granted: votes.flatMap((one) => (one.isGranted ? [one.nodeId] : [])), needed },
    timer: electionTimer === null ? undefined : electionTimer.elapsedMs / electionTimer.timeoutMs,
    log: {
      start: server.logStartOffset,
      commit: server.commitIndex[0],
      end: server.logEnd[0],
      epochs: server.epochs.map((epoch) => ({ term: epoch.term, start: epoch.startOffset })),
    },
    followers: followers?.map(({ nodeId, match, next }) => ({
      id: nodeId,
      match: match[0],
      next: next[0],
    })),
  };
}

function roleOf({ role, isVoter }: Reachable): ServerPicture['role'] {
  if (role === 'failed') return 'stopped';
  return role === 'follower' && !isVoter ? 'learner' : role;
}
