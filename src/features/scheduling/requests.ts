/**
 * The requests and responses for scheduling, canceling and listing scheduled records
 * (docs/guides/scheduling.md). schedule-request-codec.ts converts them to Protobuf.
 */
import type { AllowedKeys } from '../../model/token-permission-restrictions.ts';
import type { RecordHeader } from '../../record/record-cursor.ts';

export interface ScheduledMessage {
  /** The id of the scheduled record, which is unique within the topic. */
  readonly id: string;
  readonly partition: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
  /** True if `partition` is that of the default partitioner, and must change if the topic grows. */
  readonly followsKey?: boolean | undefined;
  /** True if the client has generated the id, so that no record has it yet. */
  readonly hasNewId?: boolean | undefined;
  /** The id of an earlier request with this key, which must be stored first. */
  readonly afterRequest?: string | undefined;
}

interface TopicRequest {
  readonly topic: string;
  /** Limits the caller to these keys. Set by the authorization layer, never by a client. */
  readonly allowedKeys?: AllowedKeys | undefined;
}

interface ChangeRequest extends TopicRequest {
  /**
   * A random id that stays the same in every retry of the request, so that the change is applied
   * only once. If the id is empty, retries are not detected.
   */
  readonly requestId: string;
}

export interface ScheduleRequest extends ChangeRequest {
  /**
   * When the records are due. A delay is measured on the brokers' clocks, because the client's clock
   * may be wrong.
   */
  readonly time: { readonly atMs: number } | { readonly delayMs: number };
  readonly messages: readonly ScheduledMessage[];
}

export interface CancelRequest extends ChangeRequest {
  readonly ids: readonly string[];
}

export interface ListRequest extends TopicRequest {
  readonly limit: number;
  /** If true, a partition without a leader is reported in `unlisted`, and does not fail the request. */
  readonly allowsPartial?: boolean;
}

export interface PendingRecord {
  readonly id: string;
  readonly dueMs: number;
  readonly partition: number;
  readonly key: Uint8Array | null;
  readonly valueBytes: number;
}

export interface PendingList {
  /** The number of pending records. Undefined if the caller is only allowed to read some keys. */
  readonly total: number | undefined;
  /** The pending records, ordered by due time. */
  readonly records: readonly PendingRecord[];
  /** The partitions of the internal topic whose records are missing, also from `total`. */
  readonly unlisted?: readonly number[];
}

export interface Scheduling {
  schedule(request: ScheduleRequest): Promise<void>;
  /** Cancels scheduled records, and resolves with the ids of those that were still pending. */
  cancel(request: CancelRequest): Promise<readonly string[]>;
  list(request: ListRequest): Promise<PendingList>;
}

/**
 * Scheduled records are stored in an internal topic with several partitions. A `SchedulerCall` is
 * the part of a client's request that one of those partitions handles.
 */
export type SchedulerCall = { readonly partition: number; readonly topicId: string } & (
  | {
      readonly kind: 'schedule';
      readonly request: ScheduleRequest;
      /** The version with which the ids were reserved (reservations.ts), or 0 if they were not. */
      readonly version: number;
      /** What the request will remove from other partitions. */
      readonly replaced: Usage;
    }
  /** Reserves the ids of a schedule request, and finds those that this partition must give up. */
  | {
      readonly kind: 'reserve';
      /** Has the ids that other partitions will store. */
      readonly request: CancelRequest;
      /** The ids that this partition will store. */
      readonly ownIds: readonly string[];
      /** The other schedule requests whose ids are among these. They count for `isStoredById`. */
      readonly otherRequestIds: readonly string[];
      readonly version: number;
    }
  /**
   * Refuses the attempts below this version from now on. Responds with the `versions` that have
   * recently been stored here to replace these ids in other partitions, or 0.
   */
  | { readonly kind: 'fence'; readonly ids: readonly string[]; readonly version: number }
  /** Removes the records with these ids whose version is lower. */
  | { readonly kind: 'remove'; readonly records: readonly VersionedId[] }
  | {
      readonly kind: 'cancel';
      readonly request: CancelRequest;
      /** Leaves the records that have a version. */
      readonly onlyUnversioned: boolean;
    }
  | { readonly kind: 'list'; readonly request: ListRequest }
  | { readonly kind: 'usage' }
);

export interface VersionedId {
  readonly id: string;
  readonly version: number;
}

/** The number of pending records, and the size of those of the request's topic. */
export interface Usage {
  readonly records: number;
  readonly bytes: number;
}

export const NO_USAGE: Usage = { records: 0, bytes: 0 };

export interface SchedulerResponse {
  /** Set if the attempt was refused. The next one needs a higher version than this. */
  readonly conflict?: number | undefined;
  readonly found?: readonly { readonly id: string; readonly bytes: number }[];
  /** True if an attempt of the request was stored here before records were stored by key. */
  readonly isStoredById?: boolean;
  /** The version of each message. An earlier attempt may have stored it. */
  readonly versions?: readonly number[];
  readonly usage?: Usage | undefined;
  readonly cancelled?: readonly string[] | undefined;
  readonly list?: PendingList | undefined;
}

export interface Overdue {
  readonly topic: string;
  readonly ms: number;
}

export interface SchedulerHost extends Scheduling {
  /**
   * Handles a schedule, cancel or list request locally. Note that `call.partition` is a partition
   * of the internal topic that stores scheduled records, not of the user's topic.
   */
  handle(call: SchedulerCall): Promise<SchedulerResponse>;
  /** The most overdue record in the partitions that this broker leads, if any is overdue. */
  mostOverdue(): Overdue | undefined;
}
