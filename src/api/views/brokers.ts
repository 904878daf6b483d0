/** What admin operations and the HTTP API report about brokers. */
import type { BrokerState } from '../../model/broker-decommission-status.ts';
import type { NodeId, Uuid } from '../../model/ids.ts';
import type { LogDirectory } from '../../model/log-directory-description.ts';
import type { StateUsage } from '../../model/state-limit.ts';
import type { BrokerDescription, ConfigEntry } from '../broker-api.ts';
import type { ArchiveStatus } from '../archive-status.ts';

export interface SilentBroker {
  readonly nodeId: number;
  /** Why the broker could not be queried. */
  readonly reason: string;
}

export interface BrokerEntry {
  readonly nodeId: NodeId;
  readonly state: BrokerState;
  /**
   * The highest metadata level that the broker supports. The level is similar to Kafka's
   * `metadata.version`.
   */
  readonly level: number;
  /** The number of replicas, including those that are moving to or from the broker. */
  readonly replicas: number;
  readonly directoryId: Uuid;
  /** The host that other brokers connect to. */
  readonly host: string;
  readonly peerPort: number;
  /** The value of the `broker.rack` setting. */
  readonly rack?: string;
  /** Absent for a member. */
  readonly departure?: Departure;
}

/**
 * - `fenced`: a recovery gave the broker up with its replicas, whether or not it was replaced since.
 * - `leaving`: its replicas have moved, but the metadata quorum may still need it.
 * - `left`: its replicas have moved, and it has left the metadata quorum.
 */
export type Departure = 'fenced' | 'leaving' | 'left';

export interface Traffic {
  readonly bytesIn: number;
  readonly recordsIn: number;
  /** Bytes read by consumers. Replication traffic is not included. */
  readonly bytesOut: number;
  readonly recordsOut: number;
  /** Commit latency statistics. Omitted if no batch was committed. */
  readonly commits?: Commits;
}

/** The time from the append of a batch on the leader to its commit on a majority. */
export interface Commits {
  readonly count: number;
  readonly totalMicros: number;
  readonly maxMicros: number;
}

/** A sliding window of traffic, with one entry per second. The key is the Unix time in seconds. */
export type TrafficBySecond = Readonly<Record<string, Traffic>>;

/** Why a replica rejects writes. */
export interface LeaderBlocker {
  /** The partition's display name, such as `topic/0`. */
  readonly partition: string;
  readonly reason: string;
}

export interface UncompactedPartition extends LeaderBlocker {
  /** How many other partitions on this broker cannot be compacted either. */
  readonly others: number;
}

export interface Load {
  /** The status of the archive (tiered storage). Absent unless `remote.storage.url` is set. */
  readonly archive?: ArchiveStatus | undefined;
  /**
   * The number of partitions that this broker leads. Like the cluster's partition count, it includes
   * internal topics, but not the metadata partition.
   */
  readonly leads: number;
  /**
   * A partition that rejects writes on this broker, and the reason. Only one is reported, because a
   * full disk affects all partitions in the same way.
   */
  readonly obstacle?: LeaderBlocker;
  /** A partition that cannot be compacted. Compaction of the others continues. */
  readonly uncompacted?: UncompactedPartition;
  /** A few of the partitions whose retention a timestamp in the future blocks. */
  readonly blockedRetention?: readonly {
    readonly partition: string;
    readonly timestamp: string;
    /** The end of the segment or archived object that holds the timestamp. */
    readonly endOffset: number;
  }[];
  readonly retentionDelay?: RetentionDelay;
  readonly traffic: TrafficBySecond;
  /** The broker's wall-clock time. */
  readonly timeMs?: number;
  /** The broker's version of Flotilla. */
  readonly version?: string;
  /**
   * The size and free space, in bytes, of the disk that holds the data directory. Omitted if there
   * is no recent measurement.
   */
  readonly disk?: { readonly size: number; readonly available: number };
  /** `bytes` is `memory.bytes`. */
  readonly memory?: { readonly bytes: number; readonly state: StateUsage };
}

export interface BrokerAtWork extends BrokerDescription, Partial<Load> {
  readonly state: BrokerEntry['state'] | undefined;
  readonly replicas: number | undefined;
  /** Why the broker's load could not be queried. */
  readonly problem?: string;
}

export interface BrokerDisk extends LogDirectory {
  /** The space of the whole disk, including other files. Null if the system does not report it. */
  readonly space: { readonly size: number; readonly available: number } | null;
}

export interface BrokerSetting extends ConfigEntry {
  /** True if the setting can be changed without a restart. */
  readonly changesAtRunTime: boolean;
}

/** Why a broker keeps data that has expired by its date. */
export type RetentionDelay =
  | { readonly cause: 'no-majority' | 'clocks-disagree' }
  | { readonly cause: 'skipped-time'; readonly skippedMs: number; readonly leftMs: number };
