/** Predicates on the servers' state, used by the scenario scripts. */
import type { Decision } from '../simulation-action-types.ts';
import { TIMES } from '../raft-timeouts.ts';
import type { TutorialCluster } from '../tutorial-cluster.ts';

export function isLeader(world: TutorialCluster, id: number): boolean {
  return world.server(id).raft?.role === 'leader';
}

/** The number of entries that server `id` knows to be committed. */
export function committed(world: TutorialCluster, id: number): number {
  const { raft, log } = world.server(id);
  return raft === undefined ? 0 : (log.indexOf(raft.commitIndex) ?? 0);
}

/** True if all of these servers know that the leader's whole log is committed. */
export function areCaughtUp(world: TutorialCluster, ids: readonly number[]): boolean {
  const length = world.leader?.log.entries.length;
  return length !== undefined && ids.every((id) => committed(world, id) === length);
}

/** Returns the term of each entry in a server's log. */
export function termsOf(world: TutorialCluster, id: number): readonly number[] {
  return world.server(id).log.entries.map(({ term }) => term);
}

/**
 * Makes a server run for leader by expiring its election timer as early as possible. This repeats
 * until the server wins, because its first attempt can fail if its term is outdated.
 */
export function campaign(world: TutorialCluster, id: number): readonly Decision[] {
  const { raft } = world.server(id);
  if (raft === undefined || raft.role === 'leader') return [];
  const isDue = raft.election().ticksElapsed >= TIMES.electionTicksMin;
  return isDue ? [{ kind: 'time-out', server: id }] : [];
}
