/** Summarizes a partition in one sentence: which broker leads it, since when, and why. */
import type { Leadership } from '../../api/views/history.ts';
import type { RaftGroup } from '../../api/views/raft-group.ts';
import { leaderOf } from './live-diagram.ts';

export interface Headline {
  readonly hasLeader: boolean;
  readonly text: string;
}

export function headlineOf(group: RaftGroup, timeOf: (ms: number) => string): Headline {
  const leader = leaderOf(group);
  if (leader === undefined) return { hasLeader: false, text: withoutLeader(group) };
  const { nodeId, term, office } = leader;
  if (office === null)
    return { hasLeader: true, text: `Broker ${nodeId} is the leader in term ${term}.` };
  const led = `Broker ${nodeId} has been the leader since ${timeOf(office.sinceMs)} in term ${term}`;
  const why = office.reason === undefined ? '' : `, because ${clauseOf(office.reason)}`;
  return { hasLeader: true, text: `${led}${why}.` };
}

/** Adds the current leader to a history that lacks it. A silent broker delays the history. */
export function withLiveLeader(
  leaderships: readonly Leadership[],
  group: RaftGroup,
): readonly Leadership[] {
  const { nodeId = 0, term = 0, office } = leaderOf(group) ?? {};
  if (!office || term <= (leaderships.at(-1)?.term ?? 0)) return leaderships;
  const { sinceMs, reason } = office;
  return [
    ...leaderships.map((one) =>
      one.untilMs == null && one.term === term - 1 ? { ...one, untilMs: sinceMs, reason } : one,
    ),
    { nodeId, term, fromMs: sinceMs, untilMs: undefined, reason: undefined },
  ];
}

/** Turns a sentence into a clause: `Broker 1 was stopped.` becomes `broker 1 was stopped`. */
export function clauseOf(sentence: string): string {
  return sentence.charAt(0).toLowerCase() + sentence.slice(1).replace(/\.$/, '');
}

function withoutLeader({ servers }: RaftGroup): string {
  const away = servers.filter(({ isReachable }) => !isReachable).length;
  // The replicas that this broker cannot reach may have a leader among themselves.
  if (away * 2 >= servers.length) {
    return `No leader was found: ${away} of ${servers.length} replicas cannot be reached, and a leader needs a majority.`;
  }
  const candidate = servers.find(
    (server) => server.isReachable && server.role.endsWith('candidate'),
  );
  return candidate === undefined
    ? 'There is no leader; an election will start soon.'
    : `There is no leader; broker ${candidate.nodeId} is requesting votes.`;
}
