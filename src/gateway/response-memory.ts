/**
 * Limits the memory that fetched records use, across all listeners of a broker. Records count while
 * they are being read, while they wait to be sent, and while they are buffered as read-ahead.
 *
 * At `bytesMax`, read-ahead is dropped and each read gets only about one batch. Those batches may
 * take `overflowBytes` more. Beyond that, readers wait in order (reader-memory.ts).
 */
import { divideMemory, MEMORY_BYTES_AMPLE } from '../config/memory-shares.ts';
import type { Clock, Timer } from '../platform/clock.ts';

export interface ResponseLimits {
  readonly bytesMax: number;
  readonly overflowBytes: number;
}

const AMPLE = divideMemory(MEMORY_BYTES_AMPLE);
const DEFAULT_LIMITS = { bytesMax: AMPLE.responses, overflowBytes: AMPLE.responseOverflow };

/** A trial is a small read, whose result is dropped if it is large. See reader-memory.ts. */
export type Admission = 'full' | 'trial';

/** How the queue sees a connection. */
export interface WaitingReader {
  /** The part of the overflow that connections below 1 may fill before this one has to wait. */
  readonly standing: number;
  readonly mayTry: boolean;
  /** False between two Kafka fetches, during which the connection keeps its place. */
  readonly isAsking: boolean;
  admit(admission: Admission): void;
  /** Forgets the size of the last trial that was dropped. */
  allowTrial(): void;
}

/** Trials run beyond the limit, so only a few may be in progress. */
const TRIALS_MAX = 4;
/** The default size limit of a batch. A read returns a whole batch, however little it asks for. */
const BATCH_BYTES = 1024 * 1024;
/** After a larger batch, the expected size falls by this factor with each read. */
const BATCH_DECAY = 0.99;
/** A repeated trial usually reads a large batch in vain, so all of them together get this rate. */
const RETRIAL_BYTES_PER_MS = BATCH_BYTES / 100;
const LONG_WAIT_MS = 5000;
const REPORT_MS = 60_000;

export class ResponseMemory {
  readonly clock: Clock;
  /** The reserved and unsent bytes of connections whose standing is below 1. */
  doubtfulBytes = 0;
  trials = 0;
  /** How many of `trials` were scheduled by `scheduleRetrial`. */
  retrials = 0;
  /** Called at most once a minute, while readers have to wait. */
  onLongWait = (): void => undefined;
  private reportMs = 0;
  private readonly limits: ResponseLimits;
  private used = 0;
  private largestBytes = BATCH_BYTES;
  /**
   * The callbacks that evict read-ahead data when memory runs short, oldest first. They cover only
   * data that no fetch is waiting for.
   */
  private readonly spare = new Set<() => void>();
  /** In arrival order. The limit on connections bounds it. */
  private readonly queue = new Set<WaitingReader>();
  private isAdmitting = false;
  /** The readers whose last trial was dropped, oldest first. */
  private readonly awaitingRetrial = new Set<WaitingReader>();
  private retrialTimer: Timer | undefined;

  constructor(clock: Clock, limits: Partial<ResponseLimits> = {}) {
    this.clock = clock;
    this.limits = { ...DEFAULT_LIMITS, ...limits };
  }

  get usedBytes(): number {
    return this.used;
  }

  get isUsedUp(): boolean {
    return this.used >= this.limits.bytesMax;
  }

  get waitingReaders(): number {
    return [...this.queue].filter(({ isAsking }) => isAsking).length;
  }

  /** What to reserve for a read whose batch size is unknown. */
  get batchBytes(): number {
    return Math.ceil(this.largestBytes);
  }

  /** Notes the size of a read's first batch. */
  sawBatch(bytes: number): void {
    this.largestBytes = Math.max(bytes, BATCH_BYTES, this.largestBytes * BATCH_DECAY);
  }

  /**
   * Drops read-ahead data until `wanted` bytes are free or there is nothing left to drop. Returns
   * the number of free bytes.
   */
  roomFor(wanted: number): number {
    const { bytesMax } = this.limits;
    for (const drop of this.spare) {
      if (this.used + wanted <= bytesMax) break;
      this.spare.delete(drop);
      drop();
    }
    return bytesMax - this.used;
  }

  /** Adds `bytes` to the amount of memory in use. A negative number frees memory. */
  change(bytes: number): void {
    this.used += bytes;
    if (bytes < 0) this.admitSoon();
  }

  /**
   * Registers memory that can be reclaimed. `drop` is called at most once, to free that memory when
   * it is needed elsewhere.
   */
  offer(drop: () => void): void {
    this.spare.add(drop);
  }

  withdraw(drop: () => void): void {
    this.spare.delete(drop);
  }

  /** True if the reader may hold another batch. */
  hasRoomFor({ standing }: WaitingReader): boolean {
    const { bytesMax, overflowBytes } = this.limits;
    if (this.used < bytesMax) return true;
    if (this.roomFor(0) + overflowBytes <= 0) return false;
    return this.doubtfulBytes < bytesMax + standing * overflowBytes;
  }

  /** Returns undefined if the reader has to `wait`. */
  admissionOf(reader: WaitingReader): Admission | undefined {
    // Memory that was just freed belongs to those who have waited for it.
    return this.isAdmitting && this.isUsedUp ? undefined : this.decide(reader);
  }

  wait(reader: WaitingReader): void {
    this.queue.add(reader);
    const nowMs = this.clock.monotonic();
    if (nowMs < this.reportMs) return;
    this.reportMs = nowMs + REPORT_MS;
    // A short wait is ordinary under load.
    this.clock.setTimer(LONG_WAIT_MS, () => {
      if (this.queue.has(reader) && reader.isAsking) this.onLongWait();
      else this.reportMs = 0;
    });
  }

  leave(reader: WaitingReader): void {
    this.queue.delete(reader);
  }

  scheduleRetrial(reader: WaitingReader): void {
    this.awaitingRetrial.add(reader);
    this.paceRetrials();
  }

  cancelRetrial(reader: WaitingReader): void {
    this.awaitingRetrial.delete(reader);
  }

  /** Waits a turn, because a finished read frees its reservation before its response counts. */
  admitSoon(): void {
    if (this.isAdmitting || this.queue.size === 0) return;
    this.isAdmitting = true;
    if (this.clock.nextTurn) void this.clock.nextTurn().then(() => this.admit());
    else this.clock.setTimer(0, () => this.admit());
  }

  private paceRetrials(): void {
    if (this.awaitingRetrial.size === 0) return;
    this.retrialTimer ??= this.clock.setTimer(this.batchBytes / RETRIAL_BYTES_PER_MS, () => {
      this.retrialTimer = undefined;
      const [oldest] = this.awaitingRetrial;
      // Trials reserve memory too, so slow ones that overlap could keep out all full reads.
      if (oldest !== undefined && this.retrials === 0) {
        this.awaitingRetrial.delete(oldest);
        oldest.allowTrial();
        this.admitSoon();
      }
      this.paceRetrials();
    });
  }

  private decide(reader: WaitingReader): Admission | undefined {
    if (this.hasRoomFor(reader)) return 'full';
    return reader.mayTry && this.trials < TRIALS_MAX ? 'trial' : undefined;
  }

  private admit(): void {
    this.isAdmitting = false;
    for (const reader of this.queue) {
      if (!reader.isAsking && !this.isUsedUp) this.queue.delete(reader);
      const admission = reader.isAsking ? this.decide(reader) : undefined;
      if (admission === undefined) continue;
      // A trial may come to nothing, so only a full read costs the reader its place.
      if (admission === 'full') this.queue.delete(reader);
      reader.admit(admission);
    }
  }
}
