/**
 * The options of a host (the component that runs all of a broker's replicas), and the specification
 * of each partition that it runs.
 */
import type { SlabPoolOptions } from '../storage/memory/slab-pool.ts';
import type { Uuid } from '../model/ids.ts';
import type { Configuration, ReplicaId } from '../model/log-entry.ts';
import type { PartitionId } from '../model/topic-partition.ts';
import type { Replica } from '../partition/replica.ts';
import type { StateMachine } from '../partition/state-machine-driver.ts';
import type { Address } from '../platform/network.ts';
import type { LogSettings } from '../storage/log.ts';

export interface HostOptions {
  readonly self: ReplicaId;
  readonly clusterId: Uuid;
  readonly formatId: Uuid;
  readonly data: string;
  readonly listen: Address;
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  readonly electionTicksMin: number;
  readonly electionTicksMax: number;
  readonly lagTicksMax: number;
  readonly flushConcurrency: number;
  /** The approximate capacity of the journal that all partitions share. 0 disables the journal. */
  readonly journalBytes: number;
  /**
   * The size of the reserve file, which is released when the disk is full
   * (storage/disk/reserved-space.ts).
   */
  readonly reserveBytes: number;
  readonly producerExpirationMs: number;
  readonly limits: HostLimits;
  /**
   * The id of the metadata partition. The host gives this partition special treatment. For example,
   * it accepts a connection from the partition's leader even if that leader is missing from this
   * broker's metadata, so that a broker that was down or has just joined can catch up (see
   * unknown-peers.ts).
   */
  readonly metadataPartition?: PartitionId;
}

export interface HostLimits {
  readonly appendBytesMax: number;
  readonly inflightBytesMax: number;
  readonly uncommittedBytesMax: number;
  /** The maximum number of bytes waiting for the disk, across all partitions. */
  readonly unsyncedBytesMax: number;
  readonly waitersPerPartitionMax: number;
  readonly peerBufferedBytesMax: number;
  readonly peerFrameBytesMax: number;
  /**
   * The hard limit on the size of a frame sent to another broker, including the frame header. A
   * larger frame is dropped, because the other broker would reject it. Default: no limit.
   */
  readonly peerWholeBytesMax?: number;
  readonly forwardedMax: number;
  /** The maximum number of client connections that other brokers tunnel to this one. */
  readonly tunnelsMax: number;
  readonly snapshotEveryBytes: number;
  /**
   * How many bytes are appended to a log between two checkpoints of its producer state. This limits
   * how much of the log must be replayed at startup.
   */
  readonly producerCheckpointBytes: number;
  /**
   * The maximum number of aborted transactions that a partition keeps in memory. Readers find any
   * others by reading the log. Undefined selects the default.
   */
  readonly abortedTransactionsMax?: number;
  /**
   * `tailCacheBytes` limits the log cache of one partition, and `cacheBytesMax` limits the caches
   * of all partitions together.
   */
  readonly tailCacheBytes: number;
  readonly cacheBytesMax: number;
  /** The memory that holds the batches of those caches, the journal and the write queues. */
  readonly slabs: SlabPoolOptions;
  /** The memory for the indexes of closed segments, of all partitions together. */
  readonly indexCacheBytesMax: number;
  /**
   * How often the leader of a compacted partition checks the other replicas' compaction progress.
   * Default: 5 s.
   */
  readonly cleanEndsMs?: number;
}

export interface PartitionSpec {
  readonly id: PartitionId;
  readonly topic: string;
  /**
   * The id of this replica. By default, it consists of the broker's node id and directory id. A
   * replica that was moved to this broker or re-created here has its own directory id, so that Raft
   * cannot mistake it for an earlier replica on the same broker.
   */
  readonly self?: ReplicaId;
  /**
   * The Raft membership that a new log starts with. It is empty if the replica is joining an
   * existing partition, because the replica then learns the membership from the leader.
   */
  readonly configuration: Configuration;
  readonly settings: LogSettings;
  readonly stateMachine?: StateMachine;
  /** Called with the replica, and again with each replacement opened after a log failure. */
  readonly opened?: (replica: Replica) => void;
}
