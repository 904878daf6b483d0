/**
 * Reads the records of the keys that are behind from the log again, into their queues.
 *
 * A partition has one such subscription, however many keys are behind. It serves them in turns. A
 * turn starts at one key's next offset, and fills the queue of every key whose next offset it
 * passes. So keys that recover together share one read of the log, where a filtered read for each
 * would make the broker search it many times. With only a few keys, the broker filters.
 */
import { asKafkaJSError, type ConsumerContext } from './consumer-context.ts';
import { KafkaBatch } from './kafka-batch.ts';
import type { OffsetTracker } from './offset-tracker.ts';
import { type FeedLink, type Gap, PartitionFetcher } from './partition-fetcher.ts';
import { unreadable, type WorkerOptions } from './partition-worker.ts';
import {
  copyOf,
  type Job,
  keyBytesOf,
  keyIdOf,
  type KeyQueue,
  sizeOf,
  SMALL_RECORD_BYTES,
} from './record-job.ts';

/** With more keys than this, one read of all records costs less than a search for each key. */
const FILTERED_KEYS_MAX = 4;
const FILTER_BYTES_MAX = 256;
/** A turn that has lasted this long ends if it leaves out a key that needs records. */
const TURN_MS = 250;
/** Reading on through this many offsets costs less than a new subscription. */
const NEAR_OFFSETS = 1000;
/** Many turns need only one record, so the credit starts small and grows with what was read. */
const FIRST_CREDIT_BYTES = 16 * 1024;
const CREDIT_RECORDS = 100_000;
const BACKOFF_MS_MAX = 5000;

export type CatchUpContext = Pick<ConsumerContext, 'settings' | 'logger' | 'emitter' | 'backOffMs'>;

export interface CatchUpOptions {
  readonly worker: WorkerOptions;
  readonly context: CatchUpContext;
  readonly records: OffsetTracker;
  readonly add: (queue: KeyQueue, job: Job) => void;
  readonly competitors: (isFailing: boolean) => readonly KeyQueue[];
  /** Asks for a call of `read`. */
  readonly wake: () => void;
}

interface Turn {
  readonly feed: PartitionFetcher;
  /** Set if the broker sends only this key. */
  readonly only: KeyQueue | undefined;
  /** The turn has seen all records from its start to here. */
  position: number;
  /** The end of the latest range of deleted records. */
  gapEnd: number;
  creditBytes: number;
  firstBatchMs: number | undefined;
  /** True while a batch is being decompressed, and after one could not be read. */
  isBusy: boolean;
}

export class CatchUpReader {
  private readonly options: CatchUpOptions;
  /** The queues that need records, starting with the one that has waited longest. */
  private readonly wanted = new Set<KeyQueue>();
  private link: FeedLink | undefined;
  private turn: Turn | undefined;
  private turns = 0;
  /** How much memory each queue may take. */
  private shareBytes = 0;

  constructor(options: CatchUpOptions, link: FeedLink | undefined) {
    this.options = options;
    this.link = link;
    for (const queue of options.records.behind) this.wanted.add(queue);
  }

  get heldBytes(): number {
    return this.turn?.feed.heldBytes ?? 0;
  }

  attach(link: FeedLink | undefined): void {
    this.link = link;
    this.turn?.feed.attach(this.linkFor(this.turn.only));
  }

  /** Call this when a queue may have run low. */
  refill(queue: KeyQueue): void {
    if (queue.bytes <= this.shareBytes / 2 && this.hasRoom(queue)) this.wanted.add(queue);
  }

  read(): void {
    const { worker, records } = this.options;
    while (this.wanted.size > 0 && !records.isRestoring && !this.turn?.isBusy) {
      const turn = (this.turn ??= this.beginTurn());
      if (turn === undefined) return;
      const taken = turn.feed.take(0);
      if (taken === undefined) {
        if (turn.gapEnd <= turn.position) return;
        this.advance(turn, turn.gapEnd, new Set());
        continue;
      }
      const batch = new KafkaBatch(worker.tp, taken, worker.toBytes);
      turn.isBusy = true;
      if (batch.isCompressed) void this.scanCompressed(turn, batch).catch(worker.onBug);
      else this.scan(turn, batch, taken);
    }
  }

  close(): void {
    this.wanted.clear();
    this.endTurn();
  }

  /** A key that fails gets only the record to retry. */
  private hasRoom({ unread, jobs, bytes, isFailing, isBackingOff }: KeyQueue): boolean {
    if (unread === undefined || isBackingOff) return false;
    return jobs.length === 0 || (!isFailing && bytes < this.shareBytes);
  }

  /**
   * Each key may have a record of any size, so hundreds of keys could load far more than their
   * shares. Returns a test for whether enough large records already wait for a call ahead of a key.
   * It counts them only once, so it is valid for one batch.
   */
  private backlogTest(): (queue: KeyQueue) => boolean {
    const { worker, competitors } = this.options;
    const isFull = (isFailing: boolean): boolean =>
      largeBytesOf(competitors(isFailing)) > 4 * worker.creditBytes;
    const [forFailing, forOthers] = [isFull(true), isFull(false)];
    return ({ isFailing }) => (isFailing ? forFailing : forOthers);
  }

  private beginTurn(): Turn | undefined {
    const { worker, context, records, wake } = this.options;
    const active = [...records.behind].filter((one) => !one.isFailing || this.wanted.has(one));
    this.shareBytes = (4 * worker.creditBytes) / Math.max(active.length, FILTERED_KEYS_MAX);
    const wanted = this.stillWanted();
    if (wanted.length === 0) return undefined;
    // Every other turn starts with the key that is furthest behind, so that it joins the others.
    this.turns += 1;
    if (this.turns % 2 === 1) wanted.sort((a, b) => a.unread!.from - b.unread!.from);
    const first = wanted[0]!;
    const { id, unread } = first;
    const canFilter = typeof id === 'string' && id !== '' && id.length <= FILTER_BYTES_MAX;
    const { tp, clock, positions, onBug } = worker;
    const { gapPolicy, readUncommitted } = context.settings;
    const feed = new PartitionFetcher(
      {
        tp,
        start: { offset: unread!.from },
        topicId: positions.topicIdOf(tp),
        creditBytes: FIRST_CREDIT_BYTES,
        creditRecords: CREDIT_RECORDS,
        gapPolicy: gapPolicy === 'fail' ? 'fail' : 'continue',
        resetTo: 'earliest',
        readUncommitted,
        clock,
        onBug,
        backOffMs: (retry) => Math.min(context.backOffMs(retry), BACKOFF_MS_MAX),
      },
      {
        // The partition's main subscription reports outages, and notices that the log has changed.
        started() {},
        refused() {},
        readable() {},
        identified: wake,
        received: wake,
        gap: (gap) => this.deleted(turn, gap),
        failed: (error) => worker.failed(asKafkaJSError(error)),
      },
    );
    const turn: Turn = {
      feed,
      only: canFilter && active.length <= FILTERED_KEYS_MAX ? first : undefined,
      position: unread!.from,
      gapEnd: 0,
      creditBytes: FIRST_CREDIT_BYTES,
      firstBatchMs: undefined,
      isBusy: false,
    };
    feed.attach(this.linkFor(turn.only));
    return turn;
  }

  private linkFor(only: KeyQueue | undefined): FeedLink | undefined {
    const { link } = this;
    if (link === undefined || only === undefined) return link;
    const keyPrefix = keyBytesOf(only.id as string);
    return { subscribe: (options) => link.subscribe({ ...options, keyPrefix, isExactKey: true }) };
  }

  private deleted(turn: Turn, gap: Gap): void {
    if (gap.kind !== 'gap') return;
    const { worker, context } = this.options;
    const { tp } = worker;
    turn.gapEnd = gap.to;
    context.logger.warn('Records were deleted before a waiting key caught up', { ...tp, ...gap });
    const [from, to] = [String(gap.from), String(gap.to)];
    context.emitter.emit('consumer.gap', { ...tp, kind: gap.kind, from, to });
  }

  private async scanCompressed(turn: Turn, batch: KafkaBatch): Promise<void> {
    const { taken } = batch;
    const failure = await batch.decompress().then(
      () => undefined,
      (error: unknown) => ({ error }),
    );
    if (this.turn !== turn) return;
    if (failure) return this.options.worker.failed(unreadable(failure.error));
    this.scan(turn, batch, taken);
    this.options.wake();
  }

  private scan(turn: Turn, batch: KafkaBatch, taken: KafkaBatch['taken']): void {
    const { worker, records, add } = this.options;
    const full = new Set<KeyQueue>();
    const hasBacklog = this.backlogTest();
    const cursor = batch.cursor();
    for (;;) {
      let message;
      try {
        message = cursor.next();
      } catch (error) {
        return worker.failed(unreadable(error));
      }
      if (message === undefined) break;
      const { offset, leaderEpoch: epoch } = cursor;
      const id = keyIdOf(message.key, offset);
      const queue = records.queueOf(offset, id, message.key);
      if (queue === undefined || !isServed(turn, queue) || full.has(queue)) continue;
      const { from, last } = queue.unread!;
      if (offset < from) continue;
      // The main subscription delivers the records after `last`.
      records.caughtUpTo(queue, offset);
      if (offset > last) continue;
      if (!this.hasRoom(queue) || hasBacklog(queue)) {
        queue.isWaiting = true;
        full.add(queue);
        continue;
      }
      const copy = copyOf(message, worker.toBytes);
      add(queue, { id, offset, epoch, bytes: sizeOf(copy), message: copy, batch: undefined });
      if (queue.unread !== undefined) records.caughtUpTo(queue, offset + 1);
    }
    turn.isBusy = false;
    this.advance(turn, batch.endOffset, full);
    if (this.turn !== turn) return;
    const more = Math.min(taken.batches[0]!.bytes.length, worker.creditBytes - turn.creditBytes);
    turn.creditBytes += more;
    turn.feed.extendCredit(more);
    turn.feed.putBack(taken, batch.endOffset);
  }

  /** Moves the turn to `end`, with all the queues that have followed it, and ends it if it is done. */
  private advance(turn: Turn, end: number, full: ReadonlySet<KeyQueue>): void {
    const { worker, records } = this.options;
    for (const queue of records.behind) {
      if (isServed(turn, queue) && !full.has(queue)) records.caughtUpTo(queue, end);
    }
    turn.position = Math.max(turn.position, end);
    const wanted = this.stillWanted();
    const near = wanted.filter(
      (queue) => isServed(turn, queue) && queue.unread!.from <= turn.position + NEAR_OFFSETS,
    );
    const nowMs = worker.clock.monotonic();
    const isOver = nowMs - (turn.firstBatchMs ??= nowMs) >= TURN_MS && near.length < wanted.length;
    if (near.length > 0 && !isOver) return;
    for (const queue of near) {
      this.wanted.delete(queue);
      this.wanted.add(queue);
    }
    this.endTurn();
  }

  private stillWanted(): KeyQueue[] {
    for (const queue of this.wanted) if (!this.hasRoom(queue)) this.wanted.delete(queue);
    const hasBacklog = this.backlogTest();
    return [...this.wanted].filter((queue) => !hasBacklog(queue));
  }

  private endTurn(): void {
    this.turn?.feed.close();
    this.turn = undefined;
  }
}

/** Only a queue's first and last record can exceed its share. */
function largeBytesOf(queues: readonly KeyQueue[]): number {
  let sum = 0;
  for (const { jobs } of queues) {
    const bytes = Math.max(jobs[0]!.bytes, jobs.at(-1)!.bytes);
    if (bytes > SMALL_RECORD_BYTES) sum += bytes;
  }
  return sum;
}

/** True if the turn has not passed the queue's next record. */
function isServed({ only, position }: Turn, queue: KeyQueue): boolean {
  return queue.unread !== undefined && queue.unread.from >= position && (only ?? queue) === queue;
}
