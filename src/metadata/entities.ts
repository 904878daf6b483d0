/** The entities that the metadata log describes. */
import type { CopyRate } from '../model/replication-throttle-rate.ts';
import type { BrokerAddresses } from '../model/advertised-listeners.ts';
import type { NodeId, Uuid } from '../model/ids.ts';
import type { ReplicaId } from '../model/log-entry.ts';
import type { PartitionReplicas } from './replica-placement.ts';
import type { DataPlace } from '../model/data-place.ts';

export interface BrokerRegistration extends ReplicaId, BrokerAddresses {
  /** The port on `host` that other brokers connect to. */
  readonly peerPort: number;
  /** The highest metadata level that the broker understands (metadata-feature-level.ts). Absent means 0. */
  readonly level?: number;
  /** The broker's failure domain: a rack, a room or an availability zone. Undefined if unknown. */
  readonly rack?: string;
  /** Like `defaults`, it is absent if the broker or the controller has an older version. */
  readonly place?: DataPlace | undefined;
  /** The broker's values of the settings in cluster/cluster-defaults.ts, by name. */
  readonly defaults?: Readonly<Record<string, string>> | undefined;
}

/** A block of producer ids, `[first, first + count)`, that one broker may hand out to producers. */
export interface ProducerIdBlock {
  readonly brokerId: NodeId;
  readonly first: number;
  readonly count: number;
}

/** An ongoing reassignment of a partition's replicas to other brokers. */
export interface PartitionMove {
  /** The replicas in order; the first is the preferred leader. */
  readonly target: PartitionReplicas;
  /**
   * The replicas before the reassignment began. Changing `target` during the reassignment does not
   * change this list.
   */
  readonly before: PartitionReplicas;
  /**
   * The sequence number of this reassignment within the partition. It prevents the completion of an
   * earlier reassignment from being mistaken for the completion of this one.
   */
  readonly round: number;
  readonly reason: string;
  /** When the current target was set. */
  readonly startedAtMs: number;
  readonly rate?: CopyRate;
}

/**
 * The reassignment history of a partition. It is kept forever, because a broker needs `first` to
 * decide how to start its replica. One of the partition's original replicas starts with a list of
 * voters, whereas a replica that was added later learns the voters from the leader.
 */
export interface MovedPartition {
  readonly rounds: number;
  /** The replicas that the partition began with. */
  readonly first: PartitionReplicas;
  /** The reassignment in progress. Undefined once it has completed. */
  readonly move?: PartitionMove;
}

/** Immutable: every change creates a new object. */
export interface Topic {
  readonly topicId: Uuid;
  readonly name: string;
  /**
   * The replica list of each partition, indexed by partition number. During a reassignment, the
   * list has the target replicas first, followed by the replicas that are being removed.
   */
  readonly partitions: readonly PartitionReplicas[];
  /**
   * The reassignment history of each partition that has ever been reassigned, by partition number.
   */
  readonly moved?: ReadonlyMap<number, MovedPartition>;
  /** Only the explicitly set configs. The defaults are in topic-configs.ts. */
  readonly configs: ReadonlyMap<string, string>;
  /**
   * When each partition was added, by partition number. Absent or 0 if it was added before brokers
   * recorded this.
   */
  readonly addedAtMs?: readonly number[];
  /**
   * The next unassigned producer id at the time this topic was created. Set only if this topic
   * reuses the name of a deleted topic.
   *
   * A producer with a lower id might have written to the deleted topic. So its first batch in this
   * topic is allowed to have a sequence number other than 0.
   */
  readonly producersBefore?: number;
}
