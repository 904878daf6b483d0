/** Decides from a partition's surviving replicas whether it needs a recovery, and from which one. */
import type { OpenTransaction } from '../../api/recovery-plan.ts';
import type { Term } from '../../model/ids.ts';
import type { Configuration, ReplicaId, TermRun } from '../../model/log-entry.ts';
import {
  comparePositions,
  isAtOrBefore,
  isBefore,
  type Position,
} from '../../model/log-position.ts';
import type { PositionAndTerm } from '../../model/term-runs.ts';
import type { Replica } from '../../partition/replica.ts';
import { isQuorum, isSameReplica, isVoter } from '../../raft/quorum.ts';

export interface SurvivingReplica {
  readonly id: ReplicaId;
  readonly currentTerm: Term;
  readonly last: PositionAndTerm;
  readonly committed: PositionAndTerm;
  /** The terms of the entries after `committed`. */
  readonly runs: readonly TermRun[];
  readonly configuration: Configuration;
  readonly mayCampaign: boolean;
  /** True for a leader that has committed its term start and its configuration. */
  readonly isServing: boolean;
  /** The oldest ones. Absent if there are none. */
  readonly openTransactions?: readonly OpenTransaction[];
}

const TRANSACTIONS_MAX = 3;

export function survivingReplicaOf({ raft, isServing, producers }: Replica): SurvivingReplica {
  const { runs, configurations, lastPosition, lastTerm, commitIndex } = raft.describe();
  const openTransactions = (producers?.transactions.allOpen() ?? [])
    .map(({ producerId, firstOffset }) => ({ producerId, firstOffset }))
    .toSorted((a, b) => a.firstOffset - b.firstOffset)
    .slice(0, TRANSACTIONS_MAX);
  return {
    ...(openTransactions.length > 0 && { openTransactions }),
    id: raft.self,
    currentTerm: raft.currentTerm,
    last: { position: lastPosition, term: lastTerm },
    committed: { position: commitIndex, term: raft.termAt(commitIndex)! },
    runs: runs.filter(({ to }) => isBefore(commitIndex, to)),
    configuration: raft.configuration,
    mayCampaign: configurations.some(({ configuration }) => isVoter(configuration, raft.self)),
    isServing: isServing && configurations.length === 1,
  };
}

/** True if one of the replicas can win an election with the votes of the others. */
export function canElectLeader(replicas: readonly SurvivingReplica[]): boolean {
  return replicas.some((candidate) => {
    const voters = replicas.filter((voter) => compareLogs(voter, candidate) <= 0);
    return (
      candidate.mayCampaign &&
      isQuorum(candidate.configuration, (id) => voters.some((one) => isSameReplica(one.id, id)))
    );
  });
}

/**
 * Returns the replica that Raft would elect, among those that have every entry that any survivor
 * knows to be committed. The first rule alone is not enough: without a majority, the log with the
 * latest term can lack an entry that a still later leader has committed.
 */
export function mostComplete(replicas: readonly SurvivingReplica[]): SurvivingReplica {
  const { committed } = replicas.reduce((best, one) =>
    isBefore(best.committed.position, one.committed.position) ? one : best,
  );
  return replicas
    .filter((one) => contains(one, committed))
    .toSorted((a, b) => compareLogs(b, a) || a.id.nodeId - b.id.nodeId)[0]!;
}

/** The chosen replica comes first. Learners stay out, because they may be far behind. */
export function newVoters(
  chosen: SurvivingReplica,
  replicas: readonly SurvivingReplica[],
): ReplicaId[] {
  const others = replicas.filter((one) => one !== chosen && isVoter(chosen.configuration, one.id));
  return [chosen, ...others].map(({ id }) => id);
}

function compareLogs({ last: a }: SurvivingReplica, { last: b }: SurvivingReplica): number {
  return a.term - b.term || comparePositions(a.position, b.position);
}

function contains({ committed, runs }: SurvivingReplica, entry: PositionAndTerm): boolean {
  const covers = (from: Position, to: Position): boolean =>
    isBefore(from, entry.position) && isAtOrBefore(entry.position, to);
  return (
    isAtOrBefore(entry.position, committed.position) ||
    runs.some(({ from, to, term }) => term === entry.term && covers(from, to))
  );
}
