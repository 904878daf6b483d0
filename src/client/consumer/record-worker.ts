/**
 * Delivers the records of one partition to the application concurrently. Records with the same key
 * are handled one at a time, in order. Records without a key never wait for another.
 *
 * A record is decoded only when a slot is free (key-scheduler.ts). If its key is busy, it waits in
 * that key's queue (offset-tracker.ts), and the next one is decoded. When the queues take too much
 * memory, those of failing and slow keys are forgotten, and read again later (catch-up-reader.ts).
 */
import type { WaitingKeys } from '../../model/commit-note.ts';
import type { Uuid } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Timer } from '../../platform/clock.ts';
import type { KafkaMessage } from '../types/consumer.ts';
import { type CatchUpContext, CatchUpReader } from './catch-up-reader.ts';
import { HandlerCall } from './handler-call.ts';
import type { Setback } from './handler-failure-policy.ts';
import { KafkaBatch } from './kafka-batch.ts';
import { type CallKind, KeyScheduler, type RetryLimit } from './key-scheduler.ts';
import type { MessageCursor } from './message-cursor.ts';
import { OffsetTracker } from './offset-tracker.ts';
import type { FeedLink, FeedStart, PartitionFetcher, TakenBatches } from './partition-fetcher.ts';
import {
  abortCalls,
  MOVED,
  redelivers,
  unreadable,
  type Worker,
  type WorkerOptions,
} from './partition-worker.ts';
import type { RecordInvoker } from './record-invoker.ts';
import {
  copyOf,
  type Job,
  type KeyId,
  keyIdOf,
  type KeyQueue,
  type OpenBatch,
  sizeOf,
  SMALL_RECORD_BYTES,
} from './record-job.ts';
import type { WaitingKeysReport } from './waiting-keys-report.ts';

/** What the partitions of a consumer share. */
export interface RecordHost {
  readonly context: CatchUpContext;
  readonly slots: number;
  /** True with `deadLetters` or `retryLater`. */
  readonly movesRecords: boolean;
  /** If true, no call keeps a batch in memory, so `heldBytes` is exact. A broker needs that. */
  readonly copiesRecords: boolean;
  readonly invoker: Pick<RecordInvoker, 'recordOf' | 'delayMs' | 'invoke' | 'failed'>;
  readonly retryLimit: RetryLimit;
  readonly report: Pick<WaitingKeysReport, 'add' | 'remove'>;
  /** Starts an automatic offset commit if one is due, which the worker awaits after each call. */
  autoCommitIfDue(): Promise<void> | undefined;
  /** Called when a batch starts. Returns a function to call when the worker is done with it. */
  batchBegins(batch: KafkaBatch): (() => void) | undefined;
}

/** A call can still be running after its partition has been revoked. */
interface Attempt {
  readonly offset: number;
  readonly call: HandlerCall;
  /** The same offset with another topic id or leader epoch is a different record. */
  readonly topicId: Uuid | undefined;
  readonly epoch: number;
  /**
   * Undefined while the handler is running. Afterwards, true if the record is finished and no seek
   * has invalidated that.
   */
  isFinished: boolean | undefined;
  /** Set by a seek. The record must then be handled again. */
  isForNothing?: boolean;
  /**
   * Called when the call ends. If the partition is revoked and assigned again during the call, the
   * new `RecordWorker` sets this callback to wait for the result.
   */
  ended: (() => void) | undefined;
}

/** What a worker leaves to the partition's next one. */
export interface Handover {
  /** The last call for each key, if it is running or has ended after its worker stopped. */
  readonly attempts: Map<KeyId, Attempt>;
  /**
   * True while the whole partition is paused, waiting for handlers that started before the last
   * rebalance.
   *
   * Normally, only records with the same keys wait for such handlers. The whole partition has to
   * wait if it has one slot, or if this worker does not know which records they are processing.
   */
  isHeld: boolean;
}

export interface StartPosition {
  readonly start: FeedStart;
  /** The metadata that was committed with `start`. */
  readonly note?: string;
  /** From the partition's previous worker. Some of its handlers may still be running. */
  readonly before?: Handover | undefined;
}

/**
 * A record from a retry topic is held back while its original partition is paused. This is how
 * often such records are checked again.
 */
const RECHECK_MS = 1000;
/** If the queues are full and half of them has not been handled in this time, a key is slow. */
const SLOW_MS = 250;
const WARN_EVERY_MS = 60_000;

export class RecordWorker implements Worker {
  readonly tp: TopicPartition;
  readonly handover: Handover;
  isStopped = false;
  private readonly options: WorkerOptions;
  private readonly host: RecordHost;
  /** The limit on the memory of queued records, and separately on that of their batches. */
  private readonly bytesMax: number;
  private feed: PartitionFetcher;
  private link: FeedLink | undefined;
  /** Undefined until the start offset is known. */
  private records: OffsetTracker | undefined;
  private catchUp: CatchUpReader | undefined;
  private scheduler: KeyScheduler;
  private readonly timers = new Set<Timer>();
  private dueTimer: Timer | undefined;
  private runningCount = 0;
  /** The size of the records from a retry topic that are held back. */
  private deferredBytes = 0;
  /** The decoded batches that unfinished records keep in memory. */
  private readonly pinned = new Set<OpenBatch>();
  private pinnedBytes = 0;
  /** The batch that is being decompressed. */
  private opening: TakenBatches | undefined;
  /** The batch whose records are being decoded. */
  private reading:
    | {
        readonly cursor: MessageCursor;
        readonly taken: TakenBatches;
        readonly end: number;
        readonly batch: OpenBatch;
      }
    | undefined;
  /** Set while reading has reached a limit: how much has left the queues since then. */
  private drainedBytes: number | undefined;
  private warnedMs = -Infinity;
  private seekTo: FeedStart | undefined;
  /** The first record that failed while the latest seek was pending. It keeps its count and backoff. */
  private rewound:
    | { readonly offset: number; readonly failures: number; readonly delayMs: number }
    | undefined;
  private isBackingOff = false;
  private readonly knowsHandlerCalls: boolean;

  constructor(options: WorkerOptions, host: RecordHost, begin: StartPosition) {
    const { start, note, before } = begin;
    this.options = options;
    this.host = host;
    this.bytesMax = 2 * options.creditBytes;
    const isWanted = ([, { isFinished, offset }]: [KeyId, Attempt]): boolean =>
      isFinished === undefined || (isFinished && redelivers(start, offset));
    const attempts = new Map([...(before?.attempts ?? [])].filter(isWanted));
    this.handover = { attempts, isHeld: false };
    this.knowsHandlerCalls = before !== undefined && !before.isHeld && host.slots > 1;
    this.tp = options.tp;
    this.scheduler = this.newScheduler();
    this.feed = this.openFeed(start);
    if (typeof start === 'object') this.follow(new OffsetTracker(start, note));
    if (note) host.report.add(this);
  }

  get isReady(): boolean {
    const kind = this.isOpen ? this.scheduler.nextKind : undefined;
    return kind !== undefined && !this.options.isPaused() && this.delayMs(kind) <= 0;
  }

  get isWaitingForRetry(): boolean {
    const kind = this.scheduler.nextKind;
    return this.scheduler.isIdle && kind !== undefined && this.delayMs(kind) > 0;
  }

  get heldBytes(): number {
    const { records, reading, feed, catchUp } = this;
    const queued = records ? records.firstBytes + records.queuedBytes + records.behindBytes : 0;
    const expanded = reading ? reading.batch.bytes - reading.taken.batches[0]!.bytes.length : 0;
    return feed.heldBytes + (catchUp?.heldBytes ?? 0) + this.pinnedBytes + queued + expanded;
  }

  get calls(): HandlerCall[] {
    return [...this.handover.attempts.values()].flatMap((one) =>
      one.isFinished === undefined ? one.call : [],
    );
  }

  get isRevoked(): boolean {
    return this.isStopped || this.options.isExpired();
  }

  get isRewinding(): boolean {
    return (
      this.seekTo !== undefined &&
      [...this.handover.attempts.values()].some(({ offset }) => redelivers(this.seekTo, offset))
    );
  }

  waitingKeys(): WaitingKeys | undefined {
    return this.records?.waitingKeys();
  }

  attach(link: FeedLink | undefined): void {
    this.link = link;
    this.feed.attach(link);
    this.catchUp?.attach(link);
  }

  wake(): void {
    this.dueTimer?.cancel();
    if (this.isOpen && !this.options.isPaused() && this.lookAhead()) this.options.ready(this);
  }

  /**
   * Pauses the partition while handlers that started before the last rebalance are still running.
   * The promise `until` settles when they have finished.
   *
   * The pause is skipped if this worker knows which records those handlers are processing. The
   * worker then delays only the records that have the same keys.
   */
  hold(until: Promise<unknown>): void {
    if (this.knowsHandlerCalls) return;
    this.handover.isHeld = true;
    void until
      .finally(() => {
        this.handover.isHeld = false;
        this.wake();
      })
      .catch(this.options.onBug);
  }

  /**
   * Moves the read position to `start` once the running handlers have finished. An immediate seek
   * could deliver a record while a handler is still processing another record with the same key.
   */
  seek(start: FeedStart): void {
    if (!this.rewound || this.seekTo === undefined || !redelivers(start, this.rewound.offset))
      this.rewound = undefined;
    this.seekTo = start;
    abortCalls(this, MOVED);
    const { attempts } = this.handover;
    for (const [id, attempt] of attempts) {
      if (attempt.isFinished === undefined) attempt.isForNothing = true;
      else attempts.delete(id);
    }
    this.halt();
    if (this.runningCount === 0) this.moveToSeek();
  }

  /**
   * Stops delivering records. If a handler that is still running completes later, its record still
   * counts as finished.
   */
  stop(): void {
    this.isStopped = true;
    // If a seek is pending, treat its target as the processed offset, so that the next consumer of
    // the partition starts there.
    if (typeof this.seekTo === 'object') this.follow(new OffsetTracker(this.seekTo));
    this.halt();
    this.feed.close();
    this.host.report.remove(this);
  }

  async process(): Promise<void> {
    const { scheduler, host, handover } = this;
    const kind = scheduler.nextKind!;
    const queue = scheduler.start(kind);
    const job = queue.jobs[0]!;
    const { offset, id } = job;
    const failed = queue.failed?.offset === offset ? queue.failed : this.rewound;
    const failures = failed?.offset === offset ? failed.failures : 0;
    const record = host.invoker.recordOf(this.tp, job.message, failures);
    const call = new HandlerCall(record, record.message.offset);
    const attempt: Attempt = {
      offset,
      call,
      topicId: this.options.positions.topicIdOf(this.tp),
      epoch: job.epoch,
      isFinished: undefined,
      ended: undefined,
    };
    handover.attempts.set(id, attempt);
    this.runningCount += 1;
    let setback: Setback | undefined;
    let result: 'succeeded' | 'moved' | 'failed' = 'succeeded';
    try {
      this.lookAhead();
      await host.invoker.invoke(record, this, call);
      call.throwIfCutShort();
    } catch (error) {
      setback = await host.invoker.failed({ worker: this, call, error, failures, record });
      result = setback ? 'failed' : 'moved';
    }
    attempt.isFinished = setback === undefined && attempt.isForNothing !== true;
    if (!this.isStopped) handover.attempts.delete(id);
    if (this.isActive) scheduler.end(kind, queue, result);
    if (setback) this.setBack(queue, setback, failures + 1);
    else this.finish(queue);
    attempt.ended?.();
    const committing = host.autoCommitIfDue();
    if (committing !== undefined) await committing;
    this.runningCount -= 1;
    const isIdle = this.runningCount === 0;
    if (isIdle && this.seekTo !== undefined && !this.isStopped) this.moveToSeek();
    this.wake();
    if (isIdle && !this.isReady) this.options.progressed();
  }

  private get isActive(): boolean {
    return !this.isStopped && this.seekTo === undefined;
  }

  private get isOpen(): boolean {
    return this.isActive && !this.handover.isHeld && !this.isBackingOff;
  }

  /**
   * How long the next record must wait before it is handled. Only a record from a retry topic has
   * to wait. Returns Infinity if the record's original partition is paused.
   */
  private delayMs(kind: CallKind): number {
    if (kind === 'resumed') return 0;
    return this.host.invoker.delayMs(this.tp, this.scheduler.peek(kind).jobs[0]!.message);
  }

  /** Returns true if a record can start. */
  private lookAhead(): boolean {
    this.dueTimer?.cancel();
    for (;;) {
      this.readMore();
      this.catchUp?.read();
      const kind = this.scheduler.nextKind;
      if (kind === undefined || !this.isOpen) return false;
      const delayMs = this.delayMs(kind);
      if (delayMs <= 0) return true;
      // Only the current keys are sorted by offset, and so by the time at which they are due.
      if (delayMs === Infinity || kind !== 'current') {
        this.defer(this.scheduler.remove(kind), Math.min(delayMs, RECHECK_MS));
        continue;
      }
      this.dueTimer = this.options.clock.setTimer(delayMs, () => this.wake());
      return false;
    }
  }

  private defer(queue: KeyQueue, delayMs: number): void {
    const { bytes } = queue.jobs[0]!;
    this.deferredBytes += bytes;
    this.after(delayMs, () => {
      this.deferredBytes -= bytes;
      this.scheduler.offer(queue);
    });
  }

  /** Decodes records until one can start. */
  private readMore(): void {
    while (this.scheduler.needsRecords && this.isOpen) {
      if (this.reading !== undefined) {
        if (this.isAtLimit() && !this.makeRoom()) return;
        this.readNext();
        continue;
      }
      if (this.opening !== undefined) return;
      const taken = this.feed.take(0);
      if (taken === undefined) return;
      const batch = new KafkaBatch(this.tp, taken, this.options.toBytes);
      if (batch.isCompressed) void this.openCompressed(batch, taken).catch(this.options.onBug);
      else this.open(batch, taken);
    }
  }

  private isAtLimit(): boolean {
    const records = this.records!;
    const isFull = records.queuedBytes + this.deferredBytes >= this.bytesMax;
    return isFull || !records.hasRoom(this.reading!.end);
  }

  /**
   * Forgets the queues of failing keys at once. Those of other keys are forgotten only if they turn
   * out to be slow, because reading them again costs more than a short wait.
   */
  private makeRoom(): boolean {
    if (this.drainedBytes !== undefined) return false;
    const records = this.records!;
    records.position();
    for (const queue of records.queues()) {
      if (queue.isFailing && this.reading !== undefined) this.forget(queue, 1);
    }
    if (this.reading === undefined) return false;
    if (!this.isAtLimit()) return true;
    this.drainedBytes = 0;
    this.after(SLOW_MS, () => {
      const isSlow = this.drainedBytes! < this.bytesMax / 2;
      this.drainedBytes = undefined;
      const isStalled = this.scheduler.needsRecords && this.reading && this.isAtLimit();
      if (isSlow && isStalled && !this.options.isPaused()) this.forgetSlowKeys();
    });
    return false;
  }

  private forgetSlowKeys(): void {
    const records = this.records!;
    const { end } = this.reading!;
    const queues = [...records.queues()].filter(({ unread }) => unread === undefined);
    for (const queue of queues.sort((a, b) => b.bytes - a.bytes)) {
      if (records.queuedBytes <= this.bytesMax / 2 || this.reading === undefined) break;
      this.forget(queue, 1);
    }
    const nowMs = this.options.clock.monotonic();
    if (nowMs - this.warnedMs < WARN_EVERY_MS || records.hasRoom(end)) return;
    this.warnedMs = nowMs;
    this.host.context.logger.warn(
      'Too many keys are unfinished for an offset commit; the partition is not read further until some finish',
      { ...this.tp, offset: records.readTo, waitingKeys: records.waitingKeys()?.keys ?? 0 },
    );
  }

  private forget(queue: KeyQueue, keep: 0 | 1): void {
    const dropped = this.records!.forget(queue, keep);
    if (dropped.length > 0) this.host.report.add(this);
    for (const job of dropped) this.release(job.batch);
  }

  private async openCompressed(batch: KafkaBatch, taken: TakenBatches): Promise<void> {
    this.opening = taken;
    const failure = await batch.decompress().then(
      () => undefined,
      (error: unknown) => ({ error }),
    );
    if (this.opening !== taken || !this.isOpen) return;
    if (failure) return this.cannotRead(failure.error);
    this.opening = undefined;
    this.open(batch, taken);
    this.wake();
  }

  private open(batch: KafkaBatch, taken: TakenBatches): void {
    const { from } = taken.batches[0]!;
    const { positions } = this.options;
    const records = this.records ?? this.follow(new OffsetTracker({ offset: from }));
    // The position may have been reset to the earliest or latest offset.
    const wasReset = !positions.isFollowing(this.tp, records);
    // A batch that starts before the offset already read means that the partition's log was
    // truncated and now contains different records. Rewind to the truncation point, or to the first
    // unfinished record if that is earlier.
    if (from < records.readTo) return this.seek({ offset: Math.min(from, records.position()) });
    if (!wasReset && records.isBeyond(taken.highWatermark)) {
      return this.seek({ offset: records.start });
    }
    if (wasReset) positions.follow(this.tp, records);
    const end = batch.endOffset;
    records.enter(from, batch.leaderEpochBefore(end));
    try {
      const ended = this.host.batchBegins(batch);
      const open = { bytes: batch.taken.batches[0]!.bytes.length, users: 1, ended };
      if (this.isActive && this.records === records)
        this.reading = { cursor: batch.cursor(), taken, end, batch: open };
    } catch (error) {
      this.cannotRead(error);
    }
  }

  private readNext(): void {
    const records = this.records!;
    const { cursor, batch } = this.reading!;
    let message: KafkaMessage | undefined;
    try {
      message = cursor.next();
    } catch (error) {
      return this.cannotRead(error);
    }
    if (message === undefined) return this.closeBatch();
    const { offset, leaderEpoch: epoch } = cursor;
    if (records.hasDiverged(offset)) return this.seek({ offset: records.start });
    const id = keyIdOf(message.key, offset);
    const queue = records.read(offset, id, message.key);
    if (queue === undefined) return;
    const job: Job = { id, offset, epoch, bytes: sizeOf(message), message, batch };
    batch.users += 1;
    if (this.host.copiesRecords) this.copy(job);
    this.add(queue, job);
  }

  private closeBatch(): void {
    const { feed } = this;
    const records = this.records!;
    const { cursor, taken, end, batch } = this.reading!;
    this.reading = undefined;
    records.leave(end);
    const { next } = feed.describe();
    const start = typeof next === 'object' && records.skip(next.offset);
    if (start) this.reopenFeed(start);
    if (batch.users > 1) {
      this.pinned.add(batch);
      this.pinnedBytes += batch.bytes;
    }
    this.release(batch);
    feed.putBack(taken, end);
    // One batch is exempt, so that a very large one is not copied while its records are handled.
    if (this.pinnedBytes - batch.bytes > this.bytesMax) {
      for (const { jobs } of records.queues()) for (const job of jobs) this.copy(job);
    }
    // A batch without messages, such as a transaction marker, runs no handler. Commit the
    // progress now, or the group would show lag.
    if (cursor.offset < 0) this.options.progressed();
  }

  private copy(job: Job): void {
    const { batch } = job;
    if (batch === undefined) return;
    job.message = copyOf(job.message, this.options.toBytes);
    job.batch = undefined;
    this.release(batch);
  }

  /** A listener of the batch's end event may seek. */
  private release(batch: OpenBatch | undefined): void {
    if (batch === undefined || (batch.users -= 1) > 0) return;
    if (this.pinned.delete(batch)) this.pinnedBytes -= batch.bytes;
    batch.ended?.();
  }

  private add(queue: KeyQueue, job: Job): void {
    this.records!.add(queue, job);
    if (queue.jobs.length === 1) this.offer(queue);
  }

  /** Lets the key's first record start, after any call that an earlier worker began for that key. */
  private offer(queue: KeyQueue): void {
    const { attempts } = this.handover;
    const { id, offset, epoch } = queue.jobs[0]!;
    const earlier = attempts.get(id);
    if (earlier === undefined || earlier.topicId !== this.options.positions.topicIdOf(this.tp)) {
      return this.scheduler.offer(queue);
    }
    if (earlier.isFinished === undefined) {
      const { records } = this;
      earlier.ended = () => {
        // A seek discards the queue, and then replaces `records`.
        if (!this.isActive || this.records !== records) return;
        this.offer(queue);
        this.wake();
      };
      return;
    }
    // If an earlier record is repeated, the later ones must be too, or an old value would win.
    attempts.delete(id);
    const isDone = earlier.isFinished && earlier.offset === offset && earlier.epoch === epoch;
    if (isDone) this.finish(queue);
    else this.scheduler.offer(queue);
  }

  private finish(queue: KeyQueue): void {
    // While a seek is pending, ignore records that finish, because they were read before the seek.
    if (this.seekTo !== undefined) return;
    const { jobs, bytes } = queue;
    const { batch } = jobs[0]!;
    this.records!.finish(queue);
    if (this.drainedBytes !== undefined && queue.unread === undefined) {
      this.drainedBytes += bytes - queue.bytes;
    }
    if (!this.isStopped) {
      if (jobs.length > 0) this.offer(queue);
      if (queue.unread !== undefined) this.catchUp!.refill(queue);
      if (queue.isWaiting) this.host.report.add(this);
    }
    this.release(batch);
  }

  private setBack(queue: KeyQueue, setback: Setback, failures: number): void {
    // The record stays unfinished, so whichever consumer next reads this offset handles it.
    const { seekTo } = this;
    const { offset, bytes } = queue.jobs[0]!;
    if (this.isStopped || (seekTo !== undefined && !redelivers(seekTo, offset))) return;
    if (setback.kind === 'stop') return this.options.failed(setback.error);
    if (seekTo !== undefined) {
      if (setback.kind === 'unwanted' || offset > (this.rewound?.offset ?? Infinity)) return;
      this.rewound = { offset, failures, delayMs: setback.delayMs };
      return;
    }
    if (setback.kind === 'unwanted') return this.scheduler.offer(queue);
    queue.failed = { offset, failures };
    queue.isBackingOff = true;
    this.retryAfter(queue, setback.delayMs, 0);
    // With one slot, the whole partition waits for the record.
    if (this.host.slots === 1) return;
    queue.isFailing = queue.isWaiting = true;
    this.host.report.add(this);
    const isTooLarge = bytes > SMALL_RECORD_BYTES && this.records!.firstBytes > this.bytesMax;
    if (isTooLarge && !queue.hasSlot) this.forget(queue, 0);
    else if (failures > 1 && queue.unread !== undefined) this.forget(queue, 1);
  }

  private retryAfter(queue: KeyQueue, delayMs: number, extra: number): void {
    this.after(delayMs, () => {
      if (!queue.hasSlot && extra < this.scheduler.extraBackoffs) {
        return this.retryAfter(queue, delayMs, extra + 1);
      }
      queue.isBackingOff = false;
      if (queue.jobs.length > 0) this.scheduler.offer(queue);
      else this.catchUp!.refill(queue);
    });
  }

  private follow(records: OffsetTracker): OffsetTracker {
    const { options, host, link } = this;
    const add = this.add.bind(this);
    const wake = (): void => this.wake();
    const competitors = (isFailing: boolean): readonly KeyQueue[] =>
      this.scheduler.competitors(isFailing);
    this.records = records;
    this.catchUp = new CatchUpReader(
      { worker: options, context: host.context, records, add, competitors, wake },
      link,
    );
    options.positions.follow(this.tp, records);
    return records;
  }

  private cannotRead(error: unknown): void {
    this.handover.isHeld = true;
    this.options.failed(unreadable(error));
  }

  private after(delayMs: number, act: () => void): void {
    const timer = this.options.clock.setTimer(delayMs, () => {
      this.timers.delete(timer);
      act();
      this.wake();
    });
    this.timers.add(timer);
  }

  private halt(): void {
    this.scheduler.close();
    this.catchUp?.close();
    this.reading = undefined;
    this.dueTimer?.cancel();
    for (const timer of this.timers) timer.cancel();
    this.timers.clear();
  }

  private moveToSeek(): void {
    const start = this.seekTo!;
    this.seekTo = undefined;
    this.opening = undefined;
    this.records = undefined;
    this.catchUp = undefined;
    this.scheduler = this.newScheduler();
    this.pinned.clear();
    this.pinnedBytes = 0;
    this.deferredBytes = 0;
    this.drainedBytes = undefined;
    this.isBackingOff = this.rewound !== undefined;
    if (this.rewound) this.after(this.rewound.delayMs, () => (this.isBackingOff = false));
    if (typeof start === 'object') this.follow(new OffsetTracker(start));
    this.reopenFeed(start);
    this.options.progressed();
  }

  private newScheduler(): KeyScheduler {
    const { slots, movesRecords, retryLimit } = this.host;
    const { clock } = this.options;
    return new KeyScheduler({ slots, movesRecords, retryLimit, clock, wake: () => this.wake() });
  }

  private reopenFeed(start: FeedStart): void {
    this.feed.close();
    this.feed = this.openFeed(start);
    this.feed.attach(this.link);
  }

  private openFeed(start: FeedStart): PartitionFetcher {
    return this.options.openFeed(start, () => this.wake());
  }
}
