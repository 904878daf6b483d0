/** What the health check asks this broker and the others. */
import type { LeaderBlocker, UncompactedPartition } from '../../../api/views/brokers.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import type { Growth } from '../../../metadata/internal-topic-growth.ts';
import type { Connectivity } from '../../../cluster/leaders/connectivity.ts';
import type { Overdue } from '../../../features/scheduling/requests.ts';
import type { ReplicaQueries } from './unhealthy-partitions.ts';
import type { FillingDisk, LargeTopic } from './full-disk.ts';
import type { ArchiveStatus } from '../../../api/archive-status.ts';
import type { MetadataGate } from '../../../cluster/metadata/metadata-gate.ts';

export interface Asked {
  readonly nodeId: NodeId;
}

/**
 * The functions through which the health check gets information about this broker and the other
 * brokers.
 */
export interface HealthQueries extends ReplicaQueries {
  readonly self: NodeId;
  readonly gate: Pick<MetadataGate, 'status' | 'isCutOff'>;
  readonly connectivity: Pick<Connectivity, 'isBehind' | 'isReached' | 'unlinkedLeader'>;
  /** The command that restarts the given broker, to show in messages. */
  readonly startOf: (nodeId: NodeId) => string;
  /** Why a replica is not taking part in replication. */
  readonly faultOf: (nodeId: NodeId, tp: TopicPartition) => Promise<string | undefined>;
  /**
   * Returns why the broker's replica of the metadata partition has failed. Undefined if it has not
   * failed, or if the broker does not respond.
   */
  readonly metadataFaultOf: (nodeId: NodeId) => Promise<string | undefined>;
  /** Queries a broker's state. Resolves with undefined if the broker does not respond. */
  readonly stateOf: (nodeId: NodeId) => Promise<BrokerState | undefined>;
  /** Why this broker is not ready, root cause first. */
  readonly notReady: () => readonly string[];
  readonly isRecovering: boolean;
  /** The `metadata.voters` setting. */
  readonly votersMax: number;
}

export interface BrokerState {
  /**
   * Set if this broker is the leader of a partition but rejects writes to it. Names the partition
   * and the reason.
   */
  readonly obstacle?: LeaderBlocker | undefined;
  /** The broker's largest topics, if its disk is full. */
  readonly fullDisk?: readonly LargeTopic[] | undefined;
  readonly fillingDisk?: FillingDisk | undefined;
  /** Set if a partition on this broker cannot be compacted. Names the partition and the reason. */
  readonly uncompacted?: UncompactedPartition | undefined;
  readonly archive?: ArchiveStatus | undefined;
  readonly overdue?: Overdue | undefined;
  readonly clockAheadMs?: number | undefined;
  /** The directory with the records that a recovery has removed from this broker's logs. */
  readonly setAside?: string | undefined;
  /** Why the last step of a recovery has failed, if this broker is taking the steps. */
  readonly recoveryDelay?: string | undefined;
  /** True if no restore has used this broker for a while. */
  readonly isRestoreIdle?: boolean | undefined;
  /**
   * Only the controller reports these, because its version and settings decide what will happen.
   * Otherwise a rolling restart could wait for replicas that an older controller never adds.
   */
  readonly pendingGrowths?: readonly Growth[] | undefined;
}
