/** What a host is given, and what it is told of a partition. */
import type { Uuid } from '../model/ids.ts';
import type { Configuration, ReplicaId } from '../model/log-entry.ts';
import type { PartitionId } from '../model/topic-partition.ts';
import type { Replica } from '../partition/replica.ts';
import type { StateMachine } from '../partition/state-machine.ts';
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
  /** What the journal that all partitions share holds, roughly. 0: there is none. */
  readonly journalBytes: number;
  /** The size of the file that is given up when the disk is full (storage/disk/reserve.ts). */
  readonly reserveBytes: number;
  readonly producerExpirationMs: number;
  readonly limits: HostLimits;
  /** The partition that names the brokers of the cluster. Its leader may be unknown here (unknown-peers.ts). */
  readonly guide?: PartitionId;
}

export interface HostLimits {
  readonly appendBytesMax: number;
  readonly inflightBytesMax: number;
  readonly uncommittedBytesMax: number;
  /** The most bytes of all partitions together that wait for the disk. */
  readonly unsyncedBytesMax: number;
  readonly waitersPerPartitionMax: number;
  readonly peerBufferedBytesMax: number;
  readonly peerFrameBytesMax: number;
  /** Other brokers refuse longer frames. Default: none. */
  readonly peerWholeBytesMax?: number;
  readonly forwardedMax: number;
  /** Connections of clients that other brokers pass on to this one. */
  readonly tunnelsMax: number;
  readonly snapshotEveryBytes: number;
  /** Log that a start reads again at most, to know the idempotent producers. */
  readonly producerCheckpointBytes: number;
  /** How many aborted transactions a partition lists. Readers find the others in the log. Undefined: the usual number. */
  readonly abortedTransactionsMax?: number;
  /** The cached bytes of one partition, and of all together. */
  readonly tailCacheBytes: number;
  readonly cacheBytesMax: number;
  /** How often the leaders of compacted partitions look how far the other replicas are. Default: 5 s. */
  readonly cleanEndsMs?: number;
}

export interface PartitionSpec {
  readonly id: PartitionId;
  readonly topic: string;
  /** A replica that moved here has an id of its own; others have that of the broker. */
  readonly self?: ReplicaId;
  /** With which a new log begins. Empty for a replica that joins a partition: it learns the members from the leader. */
  readonly configuration: Configuration;
  readonly settings: LogSettings;
  readonly stateMachine?: StateMachine;
  /** Called with the replica, and with each one that takes its place after a fault of its log. */
  readonly opened?: (replica: Replica) => void;
}
