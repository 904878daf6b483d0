/** What the host and a shard on another thread say to each other. */
import type { NodeId } from '../../model/ids.ts';
import type { HardState } from '../../model/log-entry.ts';
import type { PartitionId, PartitionKey } from '../../model/topic-partition.ts';
import type { LogSettings } from '../../storage/log.ts';
import type { PartitionSpec } from '../host-options.ts';
import type { Leadership } from '../leadership-table.ts';
import type { PeerItem } from '../peer-item.ts';
import type { Peers } from '../peers.ts';
import type { ReplicaName } from '../replica-files.ts';
import type { LogPlace } from '../replica-logs.ts';
import type { ShardItem } from '../shard.ts';

/** What holds for the whole broker. */
export interface Conditions {
  /** Set while the disk is full. */
  readonly diskObstacle: string | undefined;
  readonly hasLostGuide: boolean;
  readonly hasGaps: boolean;
  readonly usesJournal: boolean;
}

/** What the main thread knows of a replica without asking. It is a heartbeat old, or a second if the replica rests. */
export interface ReplicaSummary {
  readonly isOpen: boolean;
  readonly hasFailed: boolean;
  /** See failures.ts. */
  readonly obstacle: string | undefined;
  readonly isLost: boolean;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  /** See partition/transactions/markers-from.ts. */
  readonly markersFrom: number | undefined;
}

/** At each heartbeat, behind the lists of beats. */
export interface ShardReport {
  readonly hasSynced: boolean;
  /** Says why it can open no file. */
  readonly filesObstacle: string | undefined;
}

export interface PreparedReplica {
  readonly place: LogPlace;
  readonly hardState: HardState | undefined;
}

export interface CallsToShard {
  /** `ticks`: all so far. */
  tick(ticks: number, isHeartbeatDue: boolean): void;
  conditions(conditions: Conditions): void;
  peerOpened(peer: NodeId): void;
  peerClosed(peer: NodeId): void;
  received(from: NodeId, item: ShardItem): void;
  /** A frame that the main thread has not decoded, because all of it is for this shard. */
  receivedFrame(from: NodeId, frame: Uint8Array): void;
  addReplica(spec: PartitionSpec): Promise<void>;
  configure(key: PartitionKey, settings: LogSettings): void;
  closeReplica(id: PartitionId): Promise<void>;
  /** The partitions that its journal has something of, although they are not open. */
  unopened(): readonly PartitionId[];
  forget(id: PartitionId): Promise<void>;
  resign(msMax: number): Promise<void>;
  stop(): Promise<void>;
}

export interface CallsToHost {
  send(to: NodeId, item: PeerItem): void;
  /** Raft messages that the shard has encoded. */
  sendFrame(to: NodeId, frame: Uint8Array): void;
  malformed(from: NodeId, reason: string): void;
  /** What it sends from now on is meant for the next connection. */
  sawClosed(peer: NodeId): void;
  forward: Peers['forward'];
  learn(row: Leadership): void;
  disown(key: PartitionKey, leader: NodeId): void;
  /** Whether it needs every tick. */
  busy(isBusy: boolean): void;
  report(report: ShardReport): void;
  summary(key: PartitionKey, summary: ReplicaSummary): void;
  prepare(spec: PartitionSpec): Promise<PreparedReplica | undefined>;
  mark(replica: ReplicaName): Promise<void>;
  vote(key: PartitionKey, hardState: HardState): Promise<void>;
  lends(bytes: number): Promise<boolean>;
  giveUpReserve(): Promise<void>;
}
