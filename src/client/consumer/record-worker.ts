/**
 * Delivers the records of one partition to the application concurrently. Records with the same key
 * are handled one at a time, in order. Records without a key never wait.
 *
 * The worker reads ahead only when it has nothing to deliver. A batch stays in memory until all its
 * records are finished, so the partition's flow-control limit (credit) bounds how far other keys
 * can get ahead of a slow one.
 */
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Timer } from '../../platform/clock.ts';
import type { KafkaMessage } from '../types/consumer.ts';
import { retryAfter } from './handler-failure-policy.ts';
import { OffsetTracker } from './offset-tracker.ts';
import { KafkaBatch } from './kafka-batch.ts';
import { KeyOrderedQueue } from './key-ordered-queue.ts';
import type { FeedLink, FeedStart, PartitionFetcher, TakenBatches } from './partition-fetcher.ts';
import type { Worker, WorkerOptions } from './partition-worker.ts';

export interface RecordHandler {
  /**
   * Calls the application's handler for one record, and rejects if the handler fails. `failures`
   * counts this worker's earlier calls for that record.
   */
  handle(message: KafkaMessage, worker: RecordWorker, failures: number): Promise<void>;
  /**
   * Returns how many milliseconds the worker must wait before it handles this record. Infinity
   * means that the wait has no known end, so the worker must check again later.
   */
  delayMs(message: KafkaMessage, tp: TopicPartition): number;
  /**
   * Called after each handler call. If an automatic offset commit is due, starts the commit and
   * returns a promise for the worker to await.
   */
  finished(): Promise<void> | undefined;
  /** Decompresses the batch. Returns undefined if it can be decoded at once. */
  prepare(batch: KafkaBatch): Promise<void> | undefined;
  /** Called when a batch starts. Returns a function to call when all its records are finished. */
  batchBegins(batch: KafkaBatch): (() => void) | undefined;
  isUrgent(topic: string): boolean;
}

/**
 * A batch taken from the partition's fetch buffer (`PartitionFetcher`), with the number of its
 * unfinished records.
 */
interface OpenBatch {
  readonly taken: TakenBatches;
  readonly end: number;
  readonly epoch: number;
  readonly ended: (() => void) | undefined;
  /** The memory that decoding has added. */
  readonly extraBytes: number;
  unfinished: number;
}

interface Job {
  readonly message: KafkaMessage;
  readonly offset: number;
  readonly key: string | undefined;
  readonly batch: OpenBatch;
  failures: number;
}

/**
 * One call of the application's handler. The call can still be running after its partition has been
 * revoked.
 */
interface HandlerCall {
  /** The record's leader epoch. The same offset with another epoch is a different record. */
  readonly epoch: number;
  /**
   * Undefined while the handler is running. Afterwards, true if the handler succeeded and no seek
   * has invalidated its result.
   */
  isFinished: boolean | undefined;
  /**
   * Set by a seek. The result of this handler call is then ignored, and the record must be handled
   * again.
   */
  isForNothing?: boolean;
  /**
   * Called when the handler call ends. If the partition is revoked and assigned again during the
   * call, the new `RecordWorker` sets this callback to wait for the result.
   */
  ended: (() => void) | undefined;
}

export interface StartPosition {
  readonly start: FeedStart;
  /**
   * An encoded list of the records after `start` that the partition's previous consumer had already
   * finished.
   */
  readonly note?: string;
  /** The partition's previous worker. Some of its handlers may still be running. */
  readonly before?: RecordWorker | undefined;
}

/**
 * A record from a retry topic is held back while its original partition is paused. This is how
 * often such records are checked again.
 */
const RECHECK_MS = 1000;
/**
 * Converts record keys to strings, so that records can be grouped by key. Unlike UTF-8, latin1 maps
 * every byte sequence to a distinct string, so different binary keys never collide.
 */
const decoder = new TextDecoder('latin1');

export class RecordWorker implements Worker {
  readonly tp: TopicPartition;
  readonly isUrgent: boolean;
  extraBytes = 0;
  private readonly options: WorkerOptions;
  private readonly handler: RecordHandler;
  private feed: PartitionFetcher;
  private link: FeedLink | undefined;
  /**
   * Tracks which records are finished. Undefined until the first batch arrives, because the start
   * offset is not known before then.
   */
  private records: OffsetTracker | undefined;
  private readonly order = new KeyOrderedQueue<Job>();
  /**
   * The calls to the application's handler, by record offset. When this worker replaces an earlier
   * one for the same partition, it takes over that worker's unfinished calls.
   */
  private readonly handlerCalls: Map<number, HandlerCall>;
  private readonly timers = new Set<Timer>();
  private dueTimer: Timer | undefined;
  /**
   * Records from a retry topic that must wait because their original partition is paused. They are
   * set aside so that other records can proceed, and are checked again every second.
   */
  private deferredJobs: Job[] = [];
  private runningCount = 0;
  /**
   * Set while a fetched batch is being decompressed, or is waiting for a retry because it could not
   * be decoded. The worker takes no other batch from the fetch buffer in the meantime.
   */
  private opening: TakenBatches | undefined;
  private unreadable = 0;
  private seekTo: FeedStart | undefined;
  private isStopped = false;
  /**
   * True while the whole partition is paused, waiting for handlers that started before the last
   * rebalance.
   *
   * Normally, only records with the same keys wait for such handlers. The whole partition has to
   * wait if this worker does not know which records they are processing.
   */
  private isHeld = false;
  private readonly knowsHandlerCalls: boolean;

  constructor(options: WorkerOptions, handler: RecordHandler, begin: StartPosition) {
    const { start, note, before } = begin;
    this.options = options;
    this.handler = handler;
    const isWanted = (offset: number): boolean =>
      typeof start !== 'object' || offset >= start.offset;
    this.handlerCalls = new Map(
      [...(before?.handlerCalls ?? [])].filter(([offset]) => isWanted(offset)),
    );
    this.knowsHandlerCalls = before !== undefined && !before.isHeld;
    this.tp = options.tp;
    this.isUrgent = handler.isUrgent(this.tp.topic);
    this.feed = this.openFeed(start);
    if (typeof start === 'object') this.follow(new OffsetTracker(start, note));
  }

  get isReady(): boolean {
    return this.isOpen && !this.options.isPaused() && this.delayMs() <= 0;
  }

  get heldBytes(): number {
    return this.feed.heldBytes + this.extraBytes;
  }

  /** True if the partition is being revoked, or may already belong to another member. */
  get isRevoked(): boolean {
    return this.isStopped || this.options.isExpired();
  }

  attach(link: FeedLink | undefined): void {
    this.link = link;
    this.feed.attach(link);
  }

  wake(): void {
    this.lookAhead();
    if (this.isReady) this.options.ready(this);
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
    this.isHeld = true;
    void until
      .finally(() => {
        this.isHeld = false;
        this.wake();
      })
      .catch(this.options.onBug);
  }

  /**
   * Moves the read position to `start` once the running handlers have finished. An immediate seek
   * could deliver a record while a handler is still processing another record with the same key.
   */
  seek(start: FeedStart): void {
    this.seekTo = start;
    for (const [offset, work] of this.handlerCalls) {
      if (work.isFinished === undefined) work.isForNothing = true;
      else this.handlerCalls.delete(offset);
    }
    this.forget();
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
    this.forget();
    this.feed.close();
  }

  async process(): Promise<void> {
    const job = this.order.take();
    if (job === undefined) return;
    this.runningCount += 1;
    const work: HandlerCall = { epoch: job.batch.epoch, isFinished: undefined, ended: undefined };
    this.handlerCalls.set(job.offset, work);
    this.lookAhead();
    const failure = await this.handler.handle(job.message, this, job.failures).then(
      () => undefined,
      (error: unknown) => ({ error }),
    );
    work.isFinished = failure === undefined && work.isForNothing !== true;
    if (!this.isStopped) this.handlerCalls.delete(job.offset);
    if (failure) this.handlerFailed(job, failure.error);
    else this.finish(job);
    work.ended?.();
    await this.handler.finished();
    this.runningCount -= 1;
    const isIdle = this.runningCount === 0;
    if (isIdle && this.seekTo !== undefined && !this.isStopped) this.moveToSeek();
    this.wake();
    if (isIdle && this.order.next === undefined) this.options.progressed();
  }

  private get isOpen(): boolean {
    return !this.isStopped && !this.isHeld && this.seekTo === undefined;
  }

  /**
   * How long the next record must wait before it is handled. Only a record from a retry topic has
   * to wait. Returns Infinity if there is no next record, or if the record's original partition is
   * paused.
   */
  private delayMs(): number {
    const { next } = this.order;
    return next === undefined ? Infinity : this.handler.delayMs(next.message, this.tp);
  }

  private lookAhead(): void {
    this.dueTimer?.cancel();
    if (!this.isOpen || this.options.isPaused()) return;
    this.readMore();
    while (this.order.next !== undefined && this.delayMs() === Infinity) {
      this.deferJob(this.order.take()!);
      this.readMore();
    }
    const delayMs = this.delayMs();
    if (delayMs <= 0 || delayMs === Infinity) return;
    this.dueTimer = this.options.clock.setTimer(delayMs, () => this.wake());
  }

  private deferJob(job: Job): void {
    this.deferredJobs.push(job);
    if (this.deferredJobs.length > 1) return;
    this.after(RECHECK_MS, () => {
      const jobs = this.deferredJobs;
      this.deferredJobs = [];
      for (const one of jobs) this.order.putBack(one);
    });
  }

  private readMore(): void {
    while (this.order.next === undefined && this.opening === undefined && this.isOpen) {
      // Take one batch at a time, because each batch is released separately, once all its records
      // are finished.
      const taken = this.feed.take(0);
      if (taken === undefined) return;
      const batch = new KafkaBatch(this.tp, taken, this.options.toBytes);
      const prepared = this.handler.prepare(batch);
      if (prepared) void this.openWhen(prepared, batch, taken).catch(this.options.onBug);
      else this.open(batch, taken);
    }
  }

  private async openWhen(
    prepared: Promise<void>,
    batch: KafkaBatch,
    taken: TakenBatches,
  ): Promise<void> {
    this.opening = taken;
    const failure = await prepared.then(
      () => undefined,
      (error: unknown) => ({ error }),
    );
    if (this.opening !== taken || !this.isOpen) return;
    this.opening = undefined;
    if (failure) this.cannotRead(taken, failure.error);
    else this.open(batch, taken);
    this.wake();
  }

  private open(batch: KafkaBatch, taken: TakenBatches): void {
    const { from } = taken.batches[0]!;
    // `this.records` tracks which records are finished. Discard it if the consumer's position has
    // been reset to the earliest or latest offset, because it is then outdated.
    if (!this.options.positions.isFollowing(this.tp, this.records)) this.records = undefined;
    // A batch that starts before the offset already read means that the partition's log was
    // truncated and now contains different records. Rewind to the truncation point, or to the first
    // unfinished record if that is earlier.
    if (this.records !== undefined && from < this.records.readTo)
      return this.seek({ offset: Math.min(from, this.records.progress().offset) });
    let messages: KafkaMessage[];
    try {
      ({ messages } = batch);
    } catch (error) {
      return this.cannotRead(taken, error);
    }
    this.unreadable = 0;
    const records = this.records ?? this.follow(new OffsetTracker({ offset: from }));
    const end = batch.endOffset;
    const epoch = batch.leaderEpochBefore(end);
    records.enter(from, epoch);
    const ended = this.handler.batchBegins(batch);
    const extraBytes = batch.decodedBytes - taken.batches[0]!.bytes.length;
    const open: OpenBatch = { taken, end, epoch, ended, extraBytes, unfinished: 0 };
    this.extraBytes += extraBytes;
    const jobs: Job[] = [];
    for (const message of messages) {
      const offset = Number(message.offset);
      if (!records.read(offset)) continue;
      const work = this.handlerCalls.get(offset);
      if (work?.isFinished === true && work.epoch === epoch) {
        records.finish(offset);
        continue;
      }
      open.unfinished += 1;
      const key = message.key === null ? undefined : decoder.decode(message.key);
      const job: Job = { message, offset, key, batch: open, failures: 0 };
      jobs.push(job);
    }
    records.leave(end);
    this.order.add(jobs, (job) => this.isBusy(job));
    if (open.unfinished === 0) this.close(open);
    // A batch without messages, such as a transaction marker, runs no handler. Commit the progress
    // now, or the group would show lag.
    if (messages.length === 0) this.options.progressed();
  }

  private follow(records: OffsetTracker): OffsetTracker {
    this.records = records;
    this.options.positions.follow(this.tp, records);
    return records;
  }

  private finish(job: Job): void {
    // While a seek is pending, ignore records that finish, because they were read before the seek.
    if (this.seekTo !== undefined) return;
    const { offset, batch } = job;
    this.records!.finish(offset);
    batch.unfinished -= 1;
    if (batch.unfinished === 0) this.close(batch);
    if (!this.isStopped) this.order.finish(job);
  }

  /**
   * True if the application's handler is already processing this job's record. This happens if the
   * partition was revoked and assigned again while the handler was running. This worker then waits
   * for that call and uses its result.
   */
  private isBusy(job: Job): boolean {
    const work = this.handlerCalls.get(job.offset);
    if (work?.isFinished !== undefined || work?.epoch !== job.batch.epoch) return false;
    work.ended = () => this.inherit(job, work);
    return true;
  }

  private inherit(job: Job, work: HandlerCall): void {
    if (this.isStopped || this.seekTo !== undefined) return;
    this.handlerCalls.delete(job.offset);
    if (work.isFinished) this.finish(job);
    else this.order.putBack(job);
    this.wake();
  }

  private close({ taken, end, ended, extraBytes }: OpenBatch): void {
    this.extraBytes -= extraBytes;
    this.feed.putBack(taken, end);
    ended?.();
  }

  /**
   * Schedules a retry of the failed record, or reports the failure if it must not be retried. Only
   * records with the same key wait for the retry; the others continue.
   */
  private handlerFailed(job: Job, error: unknown): void {
    // If the worker has stopped or a seek is pending, do not retry. The record stays unfinished, so
    // whichever consumer next reads this offset handles it.
    if (this.isStopped || this.seekTo !== undefined) return;
    if (this.options.isExpired()) return this.order.putBack(job);
    job.failures += 1;
    const next = retryAfter(error, job.failures, this.options);
    if (typeof next === 'number') this.after(next, () => this.order.putBack(job));
    else this.options.failed(next);
  }

  private cannotRead(taken: TakenBatches, error: unknown): void {
    this.feed.putBack(taken, taken.batches[0]!.from);
    this.unreadable += 1;
    const next = retryAfter(error, this.unreadable, this.options);
    if (typeof next !== 'number') return this.options.failed(next);
    this.opening = taken;
    this.after(next, () => {
      this.opening = undefined;
    });
  }

  private after(delayMs: number, act: () => void): void {
    const timer = this.options.clock.setTimer(delayMs, () => {
      this.timers.delete(timer);
      act();
      this.wake();
    });
    this.timers.add(timer);
  }

  private forget(): void {
    this.order.clear();
    this.deferredJobs = [];
    this.dueTimer?.cancel();
    for (const timer of this.timers) timer.cancel();
    this.timers.clear();
  }

  private moveToSeek(): void {
    const start = this.seekTo!;
    this.seekTo = undefined;
    this.opening = undefined;
    this.records = undefined;
    this.extraBytes = 0;
    if (typeof start === 'object') this.follow(new OffsetTracker(start));
    this.feed.close();
    this.feed = this.openFeed(start);
    this.feed.attach(this.link);
    this.options.progressed();
  }

  private openFeed(start: FeedStart): PartitionFetcher {
    return this.options.openFeed(start, () => this.wake());
  }
}
