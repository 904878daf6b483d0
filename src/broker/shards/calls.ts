/** What the main thread and a shard say to each other, beside the calls of the host (host/shards/shard-calls.ts). */
import type { BrokerConfig } from '../../config/values.ts';
import type { ShardStart } from '../../host/shards/thread-shard.ts';
import type { ReachedTarget } from '../../metadata/membership-requests.ts';
import type { Logger } from '../../platform/logger.ts';
import type { EventFiles } from '../../storage/event-files.ts';
import type { LeaderBalanceModules } from '../moves/leader-balance.ts';
import type { DeletionSpreadModules } from '../replicas/deletion-spread.ts';
import type { ShardReplicas } from '../replicas/shard-replicas.ts';
import type { ClockFile } from '../replicas/skipped-time.ts';
import type { ShareWays } from '../share/host-shares.ts';
import type { ShareLeader } from '../share/share-leader.ts';
import type { MarkerWrite } from '../transactions/marker-posts.ts';
import type { Admit } from '../transactions/transaction-gate.ts';
import type { PlainReceipt, PlainRequest } from './plain-produce.ts';
import type { ReaderPartCalls } from './reader-parts.ts';
import type { GaugeSamples, Measurements } from './relayed-meter.ts';

export interface NodeStart extends ShardStart {
  readonly config: BrokerConfig;
  readonly skippedTime: ClockFile;
  readonly swapIntervalMs: number;
}

export interface StartCall {
  start(start: NodeStart): Promise<void>;
}

export type ReplicaCalls = Pick<
  ShardReplicas,
  | 'produce'
  | 'fetch'
  | 'fetchKnown'
  | 'listOffsets'
  | 'endOfEpoch'
  | 'requireReadable'
  | 'deleteRecordsHere'
  | 'describeProducers'
  | 'describeReplica'
  | 'transferLeadership'
  | 'describeLogs'
  | 'entries'
>;

export interface CallsToNode extends ReplicaCalls, ReaderPartCalls, ShareLeader {
  producePlain(...request: PlainRequest): Promise<PlainReceipt>;
  applyMetadata(batch: Uint8Array): void;
  restoreMetadata(state: Uint8Array): void;
  writeMarker(write: MarkerWrite): Promise<void>;
  /** `name`: one of shard-questions.ts. */
  question(name: string, asked: unknown): Promise<unknown>;
  gauges(): GaugeSamples;
  /** How many threads copy replicas for moves. They share the rate. */
  copiers(count: number): void;
  stopTasks(): void;
  stopShares(): void;
}

/** At each heartbeat. */
export interface NodeReport {
  readonly measurements: Measurements;
  readonly appended: readonly [bytes: number, records: number];
  readonly fetched: readonly [bytes: number, records: number];
  readonly isCopying: boolean;
}

export type LogLevel = Exclude<keyof Logger, 'child'>;

/** What the main thread takes from a shard's start on. */
export interface Tidings {
  log(level: LogLevel, event: string, fields: Record<string, unknown>): void;
  addEvent: EventFiles['add'];
  forgetEvents: EventFiles['forget'];
  nodeReport(report: NodeReport): void;
  /** Something has happened where this reader waits. */
  readerNews(reader: number): void;
}

/** What only the main thread can do. */
export interface CallsToBroker extends ShareWays {
  metadataCaughtUp(): Promise<void>;
  admit: Admit;
  canLead: LeaderBalanceModules['canLead'];
  deleteThere: DeletionSpreadModules['deleteThere'];
  completeMoves(reached: readonly ReachedTarget[]): Promise<void>;
}
