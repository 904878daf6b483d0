/** Plans the return of leaderships to their preferred leaders, for the CLI and the console. */
import type { TopicPartition } from '../../model/topic-partition.ts';

export interface LeaderMove extends TopicPartition {
  readonly from: number;
  readonly to: number;
  /** The leader refuses the move in any other epoch. */
  readonly leaderEpoch: number;
}

interface Leadership extends TopicPartition {
  readonly leader: number | null | undefined;
  readonly term: number;
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
  readonly target?: readonly number[] | undefined;
}

export interface PreferredLeaderPlan {
  readonly moves: readonly LeaderMove[];
  /** How many more partitions are not on their preferred leader, for the reason `CANNOT_RETURN`. */
  readonly blocked: number;
}

export const CANNOT_RETURN =
  'the preferred leader is out of sync or draining, or the partition is moving or has no leader';

export function planPreferredLeaders(
  rows: readonly Leadership[],
  draining: readonly number[],
): PreferredLeaderPlan {
  const displaced = rows.filter(({ leader, replicas }) => leader !== replicas[0]);
  const moves = displaced.flatMap(
    ({ topic, partition, leader, term, replicas, inSync, target }) => {
      const to = replicas[0]!;
      if (leader == null || target || !inSync.includes(to) || draining.includes(to)) return [];
      return { topic, partition, from: leader, to, leaderEpoch: term };
    },
  );
  return { moves, blocked: displaced.length - moves.length };
}
