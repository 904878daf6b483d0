/** The leader and the replicas of every partition in the cluster. */

export type BrokerLags = Readonly<Record<string, number>>;

/**
 * The ways in which a partition differs from its normal state, in which all replicas are in sync,
 * no move is in progress, and no replica lags. Each field is absent in the normal state.
 */
export interface UnusualState {
  readonly inSync?: readonly number[];
  /** The target replicas of a partition move (reassignment) that is in progress. */
  readonly target?: readonly number[];
  /** How many offsets each lagging follower is behind the leader, by broker id. */
  readonly lag?: BrokerLags;
}

/**
 * The leader (null if unknown), its term, and the replicas. The first replica is the preferred
 * leader.
 */
export type LeaderRow =
  | readonly [leader: number | null, term: number, replicas: readonly number[]]
  | readonly [
      leader: number | null,
      term: number,
      replicas: readonly number[],
      unusual: UnusualState,
    ];

export interface TopicLeaders {
  readonly name: string;
  /** The leader and replicas of each partition, indexed by partition number. */
  readonly partitions: readonly LeaderRow[];
}

export interface LeaderMap {
  readonly topics: readonly TopicLeaders[];
}
