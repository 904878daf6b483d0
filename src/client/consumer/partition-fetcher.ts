/**
 * Delivers the records of one partition in order. After a reconnect, it reopens the subscription
 * where it was interrupted. No record is repeated or silently skipped: records lost to retention or
 * truncation are reported as a gap.
 *
 * Flow control limits memory use. The client grants the broker a byte budget (credit), and the
 * broker stops sending when it is used up, exceeding it by at most one batch. Bytes count against
 * the budget until the application has finished processing them. So the broker stops sending when
 * the application stops taking records, and a paused partition costs nothing.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Offset, Term, Uuid } from '../../model/ids.ts';
import type { Continuity } from '../../model/offset-gaps.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import {
  baseOffsetAt,
  lastOffsetDeltaAt,
  leaderEpochAt,
  recordsCountAt,
} from '../../record/batch-header.ts';
import type {
  RecordsInfo,
  SubscribeOptions,
  Subscription,
  SubscriptionStart,
} from '../connection/partition-subscription.ts';

export type FeedStart =
  | { readonly offset: number; readonly lastEpoch?: Term }
  | 'earliest'
  | 'latest';

/**
 * A range of records that the consumer expected but will not receive, because they are no longer in
 * the log.
 */
export type Gap =
  | Exclude<Continuity, { kind: 'contiguous' }>
  /** The requested offset is beyond the end of the log, so it must come from a different log. */
  | { readonly kind: 'out-of-range'; readonly from: number };

/**
 * What to do when the expected records are no longer in the log.
 *
 * 'reset' continues at `resetTo` (earliest or latest).
 * 'continue' skips to the next available record.
 * 'fail' stops reading the partition.
 *
 * If the log was truncated, both 'reset' and 'continue' resume at the truncation point, so that
 * they do not miss the new records there.
 */
export type GapPolicy = 'reset' | 'continue' | 'fail';

export interface FeedOptions {
  readonly tp: TopicPartition;
  readonly start: FeedStart;
  /** The topic that an offset in `start` belongs to, if known. */
  readonly topicId?: Uuid | undefined;
  readonly creditBytes: number;
  readonly creditRecords: number;
  readonly gapPolicy: GapPolicy;
  readonly resetTo: 'earliest' | 'latest';
  readonly readUncommitted?: boolean;
  readonly clock: Clock;
  /** The backoff before the n-th consecutive retry, counting from 1. */
  readonly backOffMs: (retry: number) => number;
  readonly onBug?: ((error: unknown) => void) | undefined;
}

/** The subset of a broker connection that `PartitionFetcher` uses. */
export interface FeedLink {
  subscribe(options: SubscribeOptions): Subscription;
}

export interface FeedListener {
  /**
   * Called when the subscription starts at offset `at`. If the subscription asked to start at
   * 'earliest' or 'latest', `end` says which of the two.
   */
  started(end: 'earliest' | 'latest' | undefined, at: number): void;
  /** Called after `started` with the id of the topic that is being read from offset `at`. */
  identified?(topicId: Uuid, at: number): void;
  /** Called with the log start offset of each response. */
  logStartsAt?(offset: number): void;
  /** Called when records are available. */
  readable(): void;
  /**
   * Called for each response from the broker. A response without batches only confirms that the
   * connected broker can still reach the partition leader.
   */
  received(batchesCount: number, leaderEpoch: Term, bytes: number): void;
  /** Called when the application has finished at least one batch. */
  consumed?(): void;
  gap(gap: Gap): void;
  /**
   * Called when the broker has been unable to serve the partition since `sinceMs`. Either this
   * client or the broker keeps retrying.
   */
  refused(error: BrokerError, sinceMs: number): void;
  /** Called when reading the partition stops because of an error. */
  failed(error: BrokerError): void;
}

interface HeldBatch {
  readonly bytes: Uint8Array;
  /** The first offset to deliver from this batch. Earlier records in the batch are skipped. */
  from: number;
  /** The offset after the batch's last record. */
  readonly end: number;
}

export interface TakenBatches {
  /**
   * Identifies the version of the log that the batches came from. It increases after each
   * truncation.
   */
  readonly log: number;
  readonly batches: readonly Readonly<HeldBatch>[];
  readonly highWatermark: number;
}

type State =
  | { readonly kind: 'detached' }
  | { readonly kind: 'subscribed'; readonly link: FeedLink; readonly subscription: Subscription }
  | { readonly kind: 'waiting'; readonly link: FeedLink; readonly timer: Timer }
  | { readonly kind: 'closed' };

/**
 * A client may notice a leader's crash before its broker does, which then forwards the subscription
 * in vain. The next attempt waits at that broker for the election, so it needs little backoff.
 */
const FIRST_LOSS_MS = 20;

export class PartitionFetcher {
  private readonly options: FeedOptions;
  private readonly listener: FeedListener;
  private state: State = { kind: 'detached' };
  /** The position of the next record to receive. */
  private next: FeedStart;
  /** The topic that `next` refers to. A re-created topic with the same name is a different log. */
  private topicId: Uuid | undefined;
  private held: HeldBatch[] = [];
  /** The size of the batches that are buffered or that the application is processing. */
  private usedBytes = 0;
  private usedRecords = 0;
  private extendedBytes = 0;
  /** How many bytes the broker may still send. The last batch may exceed this. */
  private leftBytes = 0;
  private leftRecords = 0;
  private highWatermark = 0;
  private log = 0;
  /**
   * The offset of each log truncation seen so far, in order. `putBack` uses it to find the
   * truncations that happened after its batches were taken.
   */
  private readonly cuts: Offset[] = [];
  private retries = 0;
  /** Where the records that the broker may send end. Infinity until it confirms a subscription. */
  private readableEnd = Infinity;

  constructor(options: FeedOptions, listener: FeedListener) {
    this.options = options;
    this.listener = listener;
    this.next = options.start;
    this.topicId = options.topicId;
  }

  get isReadable(): boolean {
    return this.held.length > 0;
  }

  /** True if the application has finished every record that the broker has reported. */
  get isAtEnd(): boolean {
    const { next } = this;
    return typeof next === 'object' && next.offset >= this.readableEnd && this.usedBytes === 0;
  }

  get heldBytes(): number {
    return this.usedBytes;
  }

  /** Switches to this connection. If it is undefined, waits for the next one. */
  attach(link: FeedLink | undefined): void {
    if (this.state.kind === 'closed') return;
    this.detach();
    this.retries = 0;
    if (link !== undefined) this.subscribe(link);
  }

  /**
   * Removes batches from the buffer and returns them, up to `bytesMax` but at least one. Returns
   * undefined if the buffer is empty. Afterward, the caller must call `putBack` to report how far
   * it has processed them.
   */
  take(bytesMax: number): TakenBatches | undefined {
    if (this.held.length === 0) return undefined;
    let bytes = 0;
    let count = 0;
    for (const batch of this.held) {
      bytes += batch.bytes.length;
      if (count > 0 && bytes > bytesMax) break;
      count += 1;
    }
    const { log, highWatermark } = this;
    return { log, batches: this.held.splice(0, count), highWatermark };
  }

  /**
   * Returns unprocessed records to the buffer after a call to `take`. Records before `offset` have
   * been processed, so they are freed. Records from `offset` on will be delivered again.
   */
  putBack({ log, batches }: TakenBatches, offset: number): void {
    const cutAt = Math.min(Infinity, ...this.cuts.slice(log));
    const isGone = (batch: HeldBatch): boolean => batch.end <= offset || batch.end > cutAt;
    for (const batch of batches) if (isGone(batch)) this.free(batch.bytes);
    const left = batches
      .filter((batch) => !isGone(batch))
      .map((batch) => ({ ...batch, from: Math.max(batch.from, offset) }));
    const across = batches.find(({ end }) => end > Math.max(cutAt, offset));
    const unread = across === undefined ? cutAt : Math.max(across.from, offset);
    if (unread < cutAt) this.readAgain(unread);
    this.held.unshift(...left);
    this.giveCredit();
    if (left.length < batches.length) this.listener.consumed?.();
  }

  /**
   * Frees the buffered records before `offset`. Returns false instead if the log was truncated after
   * the batches were taken, because the offset may then belong to another record.
   */
  skipTo({ log }: TakenBatches, offset: number): boolean {
    if (log !== this.log) return false;
    const { held } = this;
    while (held[0] && held[0].end <= offset) this.free(held.shift()!.bytes);
    if (held[0]) held[0].from = Math.max(held[0].from, offset);
    this.giveCredit();
    return true;
  }

  /** Lets the broker send that much more, until a call with the negative amount. */
  extendCredit(bytes: number): void {
    this.extendedBytes += bytes;
    if (bytes > 0) this.giveCredit();
  }

  describe(): {
    readonly state: State['kind'];
    readonly next: FeedStart;
    readonly usedBytes: number;
  } {
    const { state, next, usedBytes } = this;
    return { state: state.kind, next, usedBytes };
  }

  close(): void {
    this.detach();
    this.state = { kind: 'closed' };
    this.held = [];
  }

  private detach(): void {
    const { state } = this;
    this.state = { kind: 'detached' };
    this.readableEnd = Infinity;
    if (state.kind === 'waiting') state.timer.cancel();
    if (state.kind === 'subscribed') void state.subscription.close();
  }

  private subscribe(link: FeedLink): void {
    const { tp, clock, creditBytes, creditRecords, readUncommitted, onBug } = this.options;
    const askedMs = clock.monotonic();
    this.leftBytes = Math.max(creditBytes + this.extendedBytes - this.usedBytes, 0);
    this.leftRecords = Math.max(creditRecords - this.usedRecords, 0);
    // The first records can arrive together with the subscribe response. Their callback would then
    // run before the response has been handled. To prevent that, `whenStarted` delays each callback
    // until `subscription.started` has resolved.
    let isStarted = false;
    const whenStarted = (act: () => void): void => {
      const actIfCurrent = (): void => {
        if (state === this.state) act();
      };
      if (isStarted) actIfCurrent();
      else void subscription.started.then(actIfCurrent, () => undefined).catch(onBug);
    };
    const subscription = link.subscribe({
      ...tp,
      ...this.startPosition(),
      ...(readUncommitted ? { readUncommitted } : {}),
      creditBytes: this.leftBytes,
      creditRecords: this.leftRecords,
      onRecords: (batches, info) => whenStarted(() => this.receive(batches, info)),
      onStalled: (error, stalledMs) =>
        whenStarted(() => this.listener.refused(error, clock.monotonic() - stalledMs)),
      onEnded: (error) =>
        whenStarted(() => this.ended(error, { link, sinceMs: clock.monotonic() })),
    });
    const state: State = { kind: 'subscribed', link, subscription };
    this.state = state;
    void subscription.started
      .then(
        (start) => {
          isStarted = true;
          if (state === this.state) this.started(start, link);
        },
        (error: unknown) => {
          if (state === this.state) this.ended(error as BrokerError, { link, sinceMs: askedMs });
        },
      )
      .catch(onBug);
  }

  private startPosition(): Pick<SubscribeOptions, 'start' | 'lastEpoch' | 'topicId'> {
    const { next, topicId } = this;
    if (typeof next === 'string') return { start: next };
    const { offset, lastEpoch } = next;
    return {
      start: { offset },
      ...(lastEpoch === undefined ? {} : { lastEpoch }),
      ...(topicId === undefined ? {} : { topicId }),
    };
  }

  private started(start: SubscriptionStart, link: FeedLink): void {
    this.retries = 0;
    this.topicId = start.topicId;
    this.noteEnd(start);
    // If the subscription started at 'earliest' or 'latest', pass that keyword to the listener as
    // `end`. The listener then moves the consumer's position to the actual start offset.
    //
    // Do not pass it while the application is still processing records from an earlier
    // subscription, because the position must stay at those records.
    const end = typeof this.next === 'string' && this.usedRecords === 0 ? this.next : undefined;
    const lastEpoch = typeof this.next === 'string' ? undefined : this.next.lastEpoch;
    this.next =
      lastEpoch === undefined || start.continuity.kind === 'truncated'
        ? { offset: start.startOffset }
        : { offset: start.startOffset, lastEpoch };
    this.listener.started(end, start.startOffset);
    // If the log was truncated, `follow` discards buffered batches, which frees flow-control
    // credit. Grant that credit to the broker now, because nothing else is guaranteed to trigger
    // it.
    if (!this.follow(start.continuity, link)) return;
    this.giveCredit();
    this.listener.identified?.(start.topicId, start.startOffset);
  }

  private receive(batches: readonly Uint8Array[], info: RecordsInfo): void {
    const { state } = this;
    if (state.kind !== 'subscribed') return;
    this.noteEnd(info);
    if (!this.follow(info.continuity, state.link)) return;
    for (const batch of batches) this.hold(batch);
    this.giveCredit();
    const bytes = batches.reduce((sum, { length }) => sum + length, 0);
    this.listener.received(batches.length, info.leaderEpoch, bytes);
    if (this.isReadable) this.listener.readable();
  }

  private noteEnd({
    highWatermark,
    lastStableOffset = highWatermark,
    logStartOffset,
  }: RecordsInfo | SubscriptionStart): void {
    this.listener.logStartsAt?.(logStartOffset);
    this.highWatermark = highWatermark;
    this.readableEnd = this.options.readUncommitted ? highWatermark : lastStableOffset;
  }

  private hold(bytes: Uint8Array): void {
    const records = recordsCountAt(bytes);
    this.leftBytes -= bytes.length;
    this.leftRecords -= records;
    const from = typeof this.next === 'string' ? baseOffsetAt(bytes) : this.next.offset;
    const end = baseOffsetAt(bytes) + lastOffsetDeltaAt(bytes) + 1;
    if (end <= from) return;
    this.usedBytes += bytes.length;
    this.usedRecords += records;
    this.held.push({ bytes, from, end });
    this.next = { offset: end, lastEpoch: leaderEpochAt(bytes) as Term };
  }

  /**
   * Applies `gapPolicy` if records were lost to retention or truncation. Returns true if the
   * current subscription can continue, and false if the policy has failed it or restarted it at the
   * log end.
   */
  private follow(continuity: Continuity, link: FeedLink): boolean {
    if (continuity.kind === 'contiguous') return true;
    this.listener.gap(continuity);
    if (this.options.gapPolicy === 'fail') {
      this.fail(
        new BrokerError(
          'OFFSET_OUT_OF_RANGE',
          `The records starting at offset ${continuity.from} no longer exist.`,
        ),
      );
      return false;
    }
    if (continuity.kind === 'truncated') {
      this.forgetFrom(continuity.from);
      return true;
    }
    if (this.options.gapPolicy === 'reset' && this.options.resetTo === 'latest') {
      this.restartAt('latest', link);
      return false;
    }
    this.next = { offset: continuity.to };
    return true;
  }

  /** Discards the buffered records from `offset` on, because the log was truncated there. */
  private forgetFrom(offset: Offset): void {
    const gone = this.held.filter(({ end }) => end > offset);
    this.held = this.held.filter(({ end }) => end <= offset);
    for (const { bytes } of gone) this.free(bytes);
    this.cuts[this.log] = offset;
    this.log += 1;
    this.next = { offset };
  }

  /**
   * Discards the buffered batches and resumes fetching at `offset`. This is needed if the log was
   * truncated in the middle of a batch, because the records of that batch before the truncation
   * point must be fetched again.
   */
  private readAgain(offset: number): void {
    for (const { bytes } of this.held) this.free(bytes);
    this.held = [];
    const { state } = this;
    if (state.kind === 'subscribed') this.restartAt({ offset }, state.link);
    else this.next = { offset };
  }

  private restartAt(start: FeedStart, link: FeedLink): void {
    this.detach();
    this.next = start;
    this.subscribe(link);
  }

  private ended(
    error: BrokerError,
    { link, sinceMs }: { readonly link: FeedLink; readonly sinceMs: number },
  ): void {
    this.detach();
    if (error.errorName === 'OFFSET_OUT_OF_RANGE' && typeof this.next !== 'string') {
      this.listener.gap({ kind: 'out-of-range', from: this.next.offset });
      if (this.options.gapPolicy === 'fail') return this.fail(error);
      return this.restartAt(this.options.resetTo, link);
    }
    if (!error.retriable) return this.fail(error);
    this.retries += 1;
    const isFirstLoss = this.retries === 1 && error.errorName === 'NETWORK_EXCEPTION';
    const delayMs = Math.min(
      this.options.backOffMs(this.retries),
      isFirstLoss ? FIRST_LOSS_MS : Infinity,
    );
    const timer = this.options.clock.setTimer(delayMs, () => this.subscribe(link));
    this.state = { kind: 'waiting', link, timer };
    // Network errors are not reported to the listener, because the subscription recovers from them
    // by itself. If the client lost its connection, the subscription resumes after the reconnect.
    // If the broker lost its connection to the leader, the timer above retries.
    if (error.errorName !== 'NETWORK_EXCEPTION') this.listener.refused(error, sinceMs);
  }

  private fail(error: BrokerError): void {
    this.close();
    this.listener.failed(error);
  }

  private free(bytes: Uint8Array): void {
    this.usedBytes -= bytes.length;
    this.usedRecords -= recordsCountAt(bytes);
  }

  /**
   * Grants the broker more flow-control credit. To avoid sending a frame for every small batch,
   * this does nothing until it can grant at least half of the total credit.
   *
   * The delay cannot cause a deadlock. Suppose that the broker has run out of credit, and this
   * method grants none. Then the application must still hold unprocessed batches. When it finishes
   * them, `putBack` calls this method again.
   */
  private giveCredit(): void {
    if (this.state.kind !== 'subscribed') return;
    const { creditBytes, creditRecords } = this.options;
    const bytes = creditBytes + this.extendedBytes - this.usedBytes - this.leftBytes;
    const records = creditRecords - this.usedRecords - this.leftRecords;
    if (bytes * 2 < creditBytes && records * 2 < creditRecords) return;
    const granted = { bytes: Math.max(bytes, 0), records: Math.max(records, 0) };
    this.leftBytes += granted.bytes;
    this.leftRecords += granted.records;
    this.state.subscription.addCredit(granted.bytes, granted.records);
  }
}
