/**
 * Tracks a subscriber's position in a partition, and corrects it when the log no longer has that
 * offset. The position jumps forward if retention has deleted the records, and back if the log was
 * truncated. The `continuity` field remembers each jump until the client has been notified.
 */
import { invariant } from '../../base/invariant.ts';
import type {
  BrokerApi,
  FetchRequest,
  FetchResult,
  ListedOffset,
  TopicDescription,
} from '../../api/broker-api.ts';
import { partitionCountOf } from '../../api/partition-count.ts';
import { isDeleted } from '../../api/read-range.ts';
import type { SubscriptionFrom } from '../../api/wire/partition-subscription-codec.ts';
import { CONTIGUOUS, type Continuity } from '../../model/offset-gaps.ts';
import { BrokerError, ERRORS, type ErrorName, type LogRange } from '../../model/errors.ts';
import { offset, term, type Offset, type Term, type Uuid } from '../../model/ids.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { baseOffsetAt, lastOffsetDeltaAt, leaderEpochAt } from '../../record/batch-header.ts';
import { FIRST_READ_BYTES } from './search-queue.ts';
import type { FetchReceiver } from './shared-fetches.ts';
import type { SubscriptionReads } from './subscription-reads.ts';

export type RecoveryAction =
  /**
   * Retry the fetch immediately. This action is returned in two cases:
   *
   * - The subscriber's position has just been corrected.
   * - The fetch got OFFSET_OUT_OF_RANGE, which a deposed leader can return wrongly. Leadership has
   * since been confirmed, so the next response can be trusted.
   */
  | { readonly kind: 'again' }
  | { readonly kind: 'later' }
  | { readonly kind: 'none'; readonly error: unknown };

const RETRY_NOW: RecoveryAction = { kind: 'again' };
const RETRY_LATER: RecoveryAction = { kind: 'later' };

export class ReadPosition {
  /** The offset of the next record to send. */
  next = offset(0);
  /** Whether the subscriber also gets the records of open and aborted transactions. */
  readonly readUncommitted: boolean;
  readonly tp: TopicPartition;
  private readonly broker: BrokerApi;
  private readonly reads: SubscriptionReads;
  private topic: Uuid | undefined;
  private lastEpoch: Term | undefined;
  private continuity: Continuity = CONTIGUOUS;
  /** True if `continuity` is a gap that had only transaction markers. */
  private isGapEmpty = false;
  /**
   * True if the partition's leadership has been confirmed since the last fetch response.
   *
   * A deposed leader has an outdated log, so it might wrongly return OFFSET_OUT_OF_RANGE. After
   * that error, the subscription therefore confirms the leadership and fetches again. It moves its
   * position only if it gets the same error again.
   */
  private isLeaderConfirmed = false;
  private lastFetch: 'none' | 'read' | 'poll' = 'none';

  constructor(
    tp: TopicPartition,
    broker: BrokerApi,
    reads: SubscriptionReads,
    readUncommitted = false,
  ) {
    this.readUncommitted = readUncommitted;
    this.tp = tp;
    this.broker = broker;
    this.reads = reads;
  }

  /** The topic's id, which is available only after `find` has looked up the topic. */
  get topicId(): Uuid {
    invariant(this.topic !== undefined, 'a position has started before its topic is read');
    return this.topic;
  }

  get isFiltered(): boolean {
    return this.reads.isFiltered;
  }

  /** True if a filtered reader needs more than one read to reach the log end. See search-queue.ts. */
  get isSearching(): boolean {
    return this.lastFetch === 'read' && this.isFiltered;
  }

  /**
   * Looks up the topic. Call this before any other method. Returns true if the partition has a
   * known leader; otherwise, later calls may have to wait for one. Rejects with a BrokerError if
   * the lookup fails. `known` saves the lookup.
   */
  async find(known?: TopicDescription): Promise<boolean> {
    const { topic: name, partition } = this.tp;
    const topic = known ?? (await this.broker.describeTopics([name], { only: [partition] }))[0];
    if (topic?.topicId === undefined) throw unknownTopic(this.tp, topic?.error);
    this.topic = topic.topicId;
    return topic.partitions.find((one) => one.partition === partition)?.leader !== undefined;
  }

  /** Sets the position at which the subscription starts. Rejects with a BrokerError on failure. */
  async startAt(from: SubscriptionFrom): Promise<void> {
    if (from.kind !== 'offset') {
      this.next = (await this.list(from.kind)).offset ?? offset(0);
      return;
    }
    this.next = from.offset;
    this.lastEpoch = from.lastEpoch;
    if (from.topicId !== undefined && from.topicId !== this.topic) await this.startOver();
  }

  /** Reads the available records without waiting for more. */
  async fetch(bytesMax: number, omitsRecords = false): Promise<FetchResult> {
    const isFirst = this.lastFetch === 'none' && this.isFiltered;
    const result = await new Promise<FetchResult>((fetched, failed) =>
      this.poll(isFirst ? FIRST_READ_BYTES : bytesMax, 0, { fetched, failed }, omitsRecords),
    );
    this.lastFetch = 'read';
    this.answered();
    return result;
  }

  /**
   * Fetches records from the current position and passes the result to `receiver`. After a
   * successful fetch, the receiver must call this object's `answered` method.
   *
   * This takes a callback because thousands of subscriptions can be waiting, and a promise per
   * fetch would be expensive.
   */
  poll(bytesMax: number, waitMsMax: number, receiver: FetchReceiver, omitsRecords = false): void {
    const request: { -readonly [Field in keyof FetchRequest]: FetchRequest[Field] } = {
      topic: this.tp.topic,
      partition: this.tp.partition,
      // Send the topic id so that the fetch fails if the topic has been deleted and recreated.
      // Otherwise a subscriber that was paused could continue in the new topic without noticing.
      topicId: this.topicId,
      offset: this.next,
      bytesMin: waitMsMax > 0 ? 1 : 0,
      bytesMax,
      waitMsMax,
    };
    if (omitsRecords) request.omitsRecords = true;
    if (this.readUncommitted) request.readUncommitted = true;
    if (this.lastEpoch !== undefined) request.lastFetchedEpoch = this.lastEpoch;
    if (waitMsMax > 0) this.lastFetch = 'poll';
    this.reads.fetch(request, receiver);
  }

  close(): void {
    this.reads.close();
  }

  answered(): void {
    this.isLeaderConfirmed = false;
  }

  pass(batch: Uint8Array): void {
    this.next = offset(baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1);
    this.lastEpoch = term(leaderEpochAt(batch));
  }

  /**
   * Returns whether the next records directly follow the previous ones, or come after a gap or a
   * truncation. Each gap or truncation is returned only once. A caller that reports the new position
   * in another way can leave out a gap without records.
   */
  takeContinuity(hidesEmptyGap = false): Continuity {
    const continuity = hidesEmptyGap && this.isGapEmpty ? CONTIGUOUS : this.continuity;
    this.continuity = CONTIGUOUS;
    this.isGapEmpty = false;
    return continuity;
  }

  /** Decides how to recover from a failed fetch. */
  async repair(error: unknown): Promise<RecoveryAction> {
    if (!(error instanceof BrokerError)) return { kind: 'none', error };
    try {
      const remedy = await this.recoveryActionFor(error);
      return remedy.kind === 'later' ? await this.unlessTopicIsGone(error) : remedy;
    } catch (second) {
      return second instanceof BrokerError && second.retriable
        ? RETRY_LATER
        : { kind: 'none', error: second };
    }
  }

  private async recoveryActionFor(error: BrokerError): Promise<RecoveryAction> {
    const { errorName, logRange } = error;
    if (errorName === 'OFFSET_OUT_OF_RANGE' && logRange !== undefined) {
      if (this.isLeaderConfirmed) return this.moveInto(logRange, error);
      await this.list('latest');
      this.isLeaderConfirmed = true;
      return RETRY_NOW;
    }
    if (errorName === 'UNKNOWN_LEADER_EPOCH') return this.refreshEpoch();
    return error.retriable ? RETRY_LATER : { kind: 'none', error };
  }

  private async moveInto(range: LogRange, error: BrokerError): Promise<RecoveryAction> {
    const { startOffset, truncatedTo } = range;
    if (truncatedTo !== undefined) {
      this.move(truncatedTo, { kind: 'truncated', from: truncatedTo });
    } else if (this.next < startOffset) {
      const earliest = await this.list('earliest').catch(() => undefined);
      const from = this.continuity.kind === 'gap' ? this.continuity.from : this.next;
      // If the client has not been told about an earlier truncation yet, keep reporting that
      // truncation instead of replacing it with this retention gap.
      const wasTruncated = this.continuity.kind === 'truncated';
      this.move(
        startOffset,
        wasTruncated ? this.continuity : { kind: 'gap', from, to: startOffset },
      );
      this.isGapEmpty =
        !wasTruncated && earliest?.offset === startOffset && !isDeleted(earliest, from);
    } else {
      return { kind: 'none', error };
    }
    return RETRY_NOW;
  }

  /**
   * Handles UNKNOWN_LEADER_EPOCH, which means that the subscriber's epoch is higher than that of
   * the broker that served the read.
   *
   * This method asks the current leader for its epoch. If that epoch is at least the subscriber's,
   * the error came from a stale broker, so the read is retried later. If it is lower, the
   * subscriber was reading a different log, so it starts over.
   */
  private async refreshEpoch(): Promise<RecoveryAction> {
    const { leaderEpoch } = await this.list('latest');
    if (this.lastEpoch === undefined || leaderEpoch >= this.lastEpoch) return RETRY_LATER;
    await this.startOver();
    return RETRY_NOW;
  }

  /**
   * Moves the subscriber to the log start. Called when the subscriber's position came from a
   * different log, for example because the topic was deleted and recreated.
   */
  private async startOver(): Promise<void> {
    // The result of this request is not used. Asking for the latest offset forces the leader to
    // confirm that it is still the leader.
    //
    // Suppose that the topic was deleted and recreated. A broker with stale metadata might still
    // route requests to the deleted topic. That topic's leader cannot confirm its leadership, so
    // this request fails before the subscriber is moved.
    await this.list('latest');
    const from = (await this.list('earliest')).offset ?? offset(0);
    this.move(from, { kind: 'truncated', from });
  }

  private move(to: Offset, continuity: Continuity): void {
    this.next = to;
    this.lastEpoch = undefined;
    this.continuity = continuity;
    this.isGapEmpty = false;
    this.isLeaderConfirmed = false;
  }

  /**
   * Decides what to do after `error`. If the topic was deleted or recreated, the subscription
   * fails, because the old partition will never have a leader again. Otherwise, the read is retried
   * later.
   */
  private async unlessTopicIsGone(error: BrokerError): Promise<RecoveryAction> {
    const [topic] = await this.broker.describeTopics([this.tp.topic], { only: [] });
    // Retry later if the metadata lookup itself failed, because that does not show whether the
    // topic still exists.
    if (topic === undefined || (topic.error && topic.error.name !== 'UNKNOWN_TOPIC_OR_PARTITION')) {
      return RETRY_LATER;
    }
    const isSame = this.topic === undefined || topic.topicId === this.topic;
    if (isSame && this.tp.partition < partitionCountOf(topic)) return RETRY_LATER;
    if (error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION') return { kind: 'none', error };
    const gone = `${showTopicPartition(this.tp)} was deleted; if there is a new topic with this name, subscribe again.`;
    return { kind: 'none', error: new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', gone) };
  }

  private list(kind: 'earliest' | 'latest'): Promise<ListedOffset> {
    return this.broker.listOffsets({
      ...this.tp,
      at: { kind },
      readCommitted: !this.readUncommitted,
    });
  }
}

function unknownTopic(tp: TopicPartition, error: TopicDescription['error']): BrokerError {
  if (error !== undefined && isErrorName(error.name)) {
    return new BrokerError(error.name, error.message);
  }
  return new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', `There is no ${showTopicPartition(tp)}.`);
}

function isErrorName(name: string): name is ErrorName {
  return Object.hasOwn(ERRORS, name);
}
