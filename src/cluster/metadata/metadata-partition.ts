/**
 * Holds this broker's replica of the metadata partition, and the metadata image replayed from that
 * log. On the leader, all metadata changes go through this file. Each change is validated in turn
 * against an image that includes all earlier changes. The response is sent once the change's
 * records are committed and applied.
 */
import { BrokerError } from '../../model/errors.ts';
import { uuid, type NodeId, type Uuid } from '../../model/ids.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import { MetadataController } from '../../metadata/metadata-controller.ts';
import type { MetadataContext } from '../../metadata/controller-handler-types.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { Founding } from '../../metadata/forming.ts';
import { MetadataImage } from '../../metadata/metadata-image.ts';
import {
  DONE,
  type MetadataRequest,
  type MetadataResponse,
} from '../../metadata/controller-requests.ts';
import type { Replica } from '../../partition/replica.ts';
import type { StateMachine } from '../../partition/state-machine-driver.ts';
import { highWatermark } from '../../partition/kafka-offsets.ts';
import type { Clock } from '../../platform/clock.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import { baseOffsetAt } from '../../record/batch-header.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import type { LogSettings } from '../../storage/log.ts';
import { PendingTopics } from './pending-topics.ts';

/** Uses the same topic id as Kafka's metadata topic. */
export const METADATA_PARTITION: PartitionId = {
  topicId: uuid('AAAAAAAAAAAAAAAAAAAAAQ'),
  partition: 0,
};

export const METADATA_LOG: LogSettings = {
  segmentBytes: 64 * 1024 * 1024,
  segmentMs: 7 * 24 * 3600 * 1000,
  retentionMs: -1,
  retentionBytes: -1,
};

/**
 * Builds a request from a metadata image that includes all earlier changes. Returns undefined if
 * there is nothing to change.
 */
export type RequestPlan = (image: MetadataImage) => MetadataRequest | undefined;

const QUEUED_MAX = 1000;
const COMMIT_MS_MAX = 15_000;

export class MetadataPartition implements StateMachine {
  readonly pendingTopics: PendingTopics;
  private readonly clock: Clock;
  private readonly context: () => MetadataContext;
  private readonly listeners = new Set<() => void>();
  private readonly deletionListeners = new Set<(topic: Topic) => void>();
  private current = new MetadataImage();
  /** The whole log as it was at startup. Undefined once `current` is at least as new. */
  private stored: { readonly image: MetadataImage; readonly end: number } | undefined;
  private replica: Replica | undefined;
  private queue: Promise<unknown> = Promise.resolve();
  private queued = 0;
  /** True if the image has changed since the listeners were last notified. */
  private isChanged = false;
  /** The topics that were deleted in the replayed metadata, until `takeMentionEnds` is called. */
  private replayedDeletions: Set<Uuid> | undefined = new Set();

  constructor(clock: Clock, context: () => MetadataContext, founding?: Founding) {
    this.clock = clock;
    this.context = context;
    this.current.founding = founding;
    this.pendingTopics = new PendingTopics(clock, () => this.replica?.logEndOffset ?? 0);
  }

  /**
   * The committed metadata, as far as this broker has applied it. A snapshot replaces the object,
   * so never keep a reference.
   */
  get image(): MetadataImage {
    return this.current;
  }

  /**
   * The newest metadata that this broker has, committed or not. A restarted broker applies its log
   * only after an election, so this is all that it knows if the majority is lost.
   */
  get storedImage(): MetadataImage {
    const applied = this.replica?.applied?.nextOffset ?? 0;
    if (applied >= (this.stored?.end ?? 0)) this.stored = undefined;
    return this.stored?.image ?? this.current;
  }

  /** `undefined` drops the image, because this broker has caught up. */
  setStoredImage(image: MetadataImage | undefined): void {
    if (image !== undefined) image.founding = this.current.founding;
    this.stored = image && { image, end: this.replica?.logEndOffset ?? 0 };
  }

  /**
   * The range of the local log that can be replayed, from its start offset to the committed offset.
   */
  get span(): { readonly start: number; readonly end: number } {
    const { replica } = this;
    if (replica === undefined) return { start: 0, end: Number.MAX_SAFE_INTEGER };
    const { raft } = replica;
    // Take the start from the Raft core rather than from the log. The log's start advances as soon
    // as a snapshot arrives, whereas the core's advances only once the snapshot is durable.
    return { start: highWatermark(raft.base.position), end: highWatermark(raft.commitIndex) };
  }

  /**
   * Returns, for a topic, an offset from which the log no longer mentions it. Call this when the
   * image has become current. Only the first call can name an offset before the log's end.
   */
  takeMentionEnds(): (topicId: Uuid) => number {
    const { replayedDeletions: mentioned, replica } = this;
    const { end } = this.span;
    this.replayedDeletions = undefined;
    if (mentioned === undefined || replica === undefined) return () => end;
    for (const { topicId } of this.current.topics) mentioned.add(topicId);
    const start = highWatermark(replica.log.base.position);
    return (topicId) => (mentioned.has(topicId) ? end : start);
  }

  /**
   * The brokers that have a replica of this partition, including those that are joining or leaving.
   */
  get members(): ReadonlySet<NodeId> {
    const { voters = [], oldVoters = [], learners = [] } = this.replica?.raft.configuration ?? {};
    return new Set([...voters, ...oldVoters, ...learners].map(({ nodeId }) => nodeId));
  }

  /**
   * The listener is called after the image changes, before any caller that is waiting for the
   * change resumes.
   */
  onChange(listener: () => void): void {
    this.listeners.add(listener);
  }

  /** The listener is called with the last state of each deleted topic. */
  onDeleted(listener: (topic: Topic) => void): void {
    this.deletionListeners.add(listener);
  }

  attach(replica: Replica): void {
    this.replica = replica;
  }

  appended(batch: Uint8Array): void {
    // A replica that has reopened after a disk error can get a batch again that it has applied.
    if (baseOffsetAt(batch) < (this.replica?.applied?.nextOffset ?? 0)) return;
    this.pendingTopics.appended(batch);
  }

  apply(batch: Uint8Array): void {
    for (const { value, timestampMs } of iterateRecords(batch)) {
      const change = this.current.replay(value!, timestampMs);
      if (change.kind === 'topic-deleted') this.deleted(change.topic);
    }
    this.pendingTopics.applied(baseOffsetAt(batch));
    this.changed();
  }

  snapshot(): Uint8Array {
    return this.current.snapshot();
  }

  restore(state: Uint8Array): void {
    const before = this.current;
    this.current = MetadataImage.fromSnapshot(state);
    this.current.founding = before.founding;
    for (const topic of before.topics) {
      if (this.current.topicById(topic.topicId) === undefined) this.deleted(topic);
    }
    this.pendingTopics.applied(Infinity);
    this.changed();
  }

  /**
   * Only works on the leader of the metadata partition. Rejects with NOT_CONTROLLER on other
   * brokers.
   */
  change(request: MetadataRequest | RequestPlan): Promise<MetadataResponse> {
    if (this.queued >= QUEUED_MAX) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        'Too many metadata changes are waiting; try again later.',
      );
    }
    this.queued += 1;
    const changed = this.queue.then(() => this.decide(request));
    this.queue = changed
      .catch(() => undefined)
      .finally(() => {
        this.queued -= 1;
      });
    return changed;
  }

  private async decide(wanted: MetadataRequest | RequestPlan): Promise<MetadataResponse> {
    const replica = await this.caughtUp();
    const request = typeof wanted === 'function' ? wanted(this.current) : wanted;
    if (request === undefined) return DONE;
    const { response, records } = new MetadataController(this.current).handle(
      request,
      this.context(),
    );
    if (records.length === 0) return response;
    const appended = replica.append({
      bytes: this.batchOf(records),
      offsetCount: records.length,
      wait: { deadlineMs: this.clock.monotonic() + COMMIT_MS_MAX, replicasMin: 1 },
    });
    const end = replica.raft.lastPosition;
    await appended.committed;
    await replica.appliedUpTo(end).catch(() => {
      // The change is already committed. Do not pass on the replica's error, because it may wrongly
      // say that nothing was written.
      throw new BrokerError(
        'REQUEST_TIMED_OUT',
        'The change was committed, but the controller stopped before it could respond.',
      );
    });
    return response;
  }

  /** Resolves when this leader has applied its whole log to the in-memory metadata image. */
  private async caughtUp(): Promise<Replica> {
    const { replica } = this;
    if (replica === undefined || !replica.isLeader) throw new BrokerError('NOT_CONTROLLER');
    const readIndex = await replica.confirmLeadership();
    await replica.appliedUpTo(readIndex);
    if (replica.logEndOffset > highWatermark(readIndex)) {
      // The log ends with an earlier change whose outcome is unknown. That change may still be
      // committed, and the metadata image does not include it yet, so a new change cannot be
      // validated against the image.
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        'An earlier metadata change is still being committed; try again in a moment.',
      );
    }
    return replica;
  }

  private batchOf(records: readonly Uint8Array[]): Uint8Array {
    const builder = new BatchBuilder();
    const timestampMs = this.clock.now();
    for (const value of records) builder.append({ key: null, value, timestampMs });
    return builder.finish();
  }

  private deleted(topic: Topic): void {
    this.replayedDeletions?.add(topic.topicId);
    for (const listener of this.deletionListeners) listener(topic);
  }

  /**
   * Notifies the listeners in a microtask, so that consecutive changes cause only one notification.
   * This matters at startup, when the broker replays thousands of records, because the listeners
   * scan every topic each time.
   */
  private changed(): void {
    if (this.isChanged) return;
    this.isChanged = true;
    void Promise.resolve().then(() => {
      this.isChanged = false;
      for (const listener of this.listeners) listener();
    });
  }
}
