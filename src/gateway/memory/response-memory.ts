/**
 * Limits the memory that fetched records use, across all listeners of a broker. Records count while
 * they are being read, while they wait in memory to be sent, and while they are read ahead.
 *
 * At `bytesMax`, read-ahead is dropped and each read gets only about one batch. Those batches may
 * take `reserveBytes` more. Beyond that, readers wait in order of arrival.
 *
 * That wait depends only on the broker's own speed. Sockets, from which nothing can be taken back,
 * get at most half of the memory (send-queue.ts), and the rest can move to a file (unsent-frames.ts).
 */
import { divideMemory, MEMORY_BYTES_AMPLE } from '../../config/memory-shares.ts';
import { sizeOf } from '../../partition/reader.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { abortable } from '../../platform/timers.ts';
import { type Spill, UnsentFrames } from './unsent-frames.ts';

export interface ResponseLimits {
  readonly bytesMax: number;
  readonly reserveBytes: number;
  /** Every socket may hold this much outside the limit, and gets larger frames in such slices. */
  readonly sliceBytes: number;
}

const AMPLE = divideMemory(MEMORY_BYTES_AMPLE);
/**
 * The default size limit of a batch. A read returns a whole batch, however little it asks for, so it
 * reserves this much, and may ask for it even when the memory is used up.
 */
const BATCH_BYTES = 1024 * 1024;
/** What a read without a reservation may ask for then. */
const UNRESERVED_BYTES = 256 * 1024;
/** After a larger batch, the expected size falls by this factor with each read. */
const BATCH_DECAY = 0.99;
const LONG_WAIT_MS = 5000;
const REPORT_MS = 60_000;
/**
 * A read that takes twice as long as recent ones is waiting for a leader, and gives up its
 * reservation. This is the range of that time.
 */
const RESERVED_MS = { least: 100, most: 1000 };
const READ_MS_DECAY = 0.8;

export interface Reservation {
  /**
   * Starts a read of `wantedBytes`, and returns how many it may ask for. `refusedMs` is how long its
   * last attempt took if that found no room, because a slow read must get through in the end.
   */
  grant(wantedBytes: number, refusedMs?: number): number;
  /** Resizes the reservation to a result. Once it is closed, this is the same as `accepts`. */
  readonly keep: (bytes: number, firstBatchBytes?: number) => boolean;
  close(): void;
}

export interface Read<T> {
  readonly wantedBytes: number;
  readonly read: (bytesMax: number) => Promise<T>;
  readonly chunksOf: (result: T) => readonly Uint8Array[];
  /** Ends the wait for a reservation. */
  readonly signal?: AbortSignal;
  /** True for a long poll or a search, which reserves nothing unless its result has no room. */
  readonly mayTakeLong?: boolean;
}

export class ResponseMemory {
  readonly clock: Clock;
  readonly sliceBytes: number;
  readonly unsent: UnsentFrames;
  /** What TLS sockets keep for their next writes. Nobody waits for it, so it has its own limit. */
  tlsBytes = 0;
  /** Called at most once a minute, while readers have to wait. */
  onLongWait = (): void => undefined;
  private reportMs = 0;
  private readonly bytesMax: number;
  private readonly totalBytes: number;
  private used = 0;
  private socketBytes = 0;
  private largestBytes = BATCH_BYTES;
  private slowestReadMs = 0;
  /** The callbacks that free memory when it is needed elsewhere, oldest first. */
  private readonly spare = new Set<() => void>();
  /** The callbacks that end a fetch's wait for more records, which its client has asked for. */
  private readonly lingering = new Set<() => void>();
  /** With the times of arrival, in that order. The limits on connections and requests bound it. */
  private readonly queue = new Map<(reservation: Reservation) => void, number>();
  private isAdmitting = false;

  constructor(clock: Clock, limits: Partial<ResponseLimits> = {}, spill?: Spill) {
    this.clock = clock;
    this.bytesMax = limits.bytesMax ?? AMPLE.responses;
    this.totalBytes = this.bytesMax + (limits.reserveBytes ?? AMPLE.responseOverflow);
    this.sliceBytes = limits.sliceBytes ?? 32 * 1024;
    this.unsent = new UnsentFrames(this, spill);
  }

  get usedBytes(): number {
    return this.used;
  }

  get isUsedUp(): boolean {
    return this.used >= this.bytesMax;
  }

  /** True while unsent frames should move to the file, so that readers seldom have to wait. */
  get isShort(): boolean {
    return this.used > 0.75 * this.totalBytes;
  }

  /** True if a new reader has to wait. */
  get isFull(): boolean {
    if (this.isUsedUp) this.roomFor(0);
    return this.queue.size > 0 || this.used >= this.totalBytes;
  }

  get waitingReaders(): number {
    return this.queue.size;
  }

  get longestWaitMs(): number {
    const [sinceMs] = this.queue.values();
    return sinceMs === undefined ? 0 : this.clock.monotonic() - sinceMs;
  }

  get reservedMs(): number {
    return Math.min(Math.max(2 * this.slowestReadMs, RESERVED_MS.least), RESERVED_MS.most);
  }

  /** What to reserve for a read whose batch size is unknown. */
  get batchBytes(): number {
    return Math.ceil(this.largestBytes);
  }

  /** Notes the size of a read's first batch. */
  sawBatch(bytes: number): void {
    this.largestBytes = Math.max(bytes, BATCH_BYTES, this.largestBytes * BATCH_DECAY);
  }

  /** Reclaims memory until `wanted` bytes are free, if it can. Returns the number of free bytes. */
  roomFor(wanted: number): number {
    for (const reclaim of this.spare) {
      if (this.used + wanted <= this.bytesMax) break;
      this.spare.delete(reclaim);
      reclaim();
    }
    return this.bytesMax - this.used;
  }

  /** Adds `bytes` to the amount of memory in use. A negative number frees memory. */
  change(bytes: number): void {
    this.used += bytes;
    if (bytes < 0) this.admitSoon();
    else if (this.isShort) this.unsent.relieve();
  }

  hasRoomInSockets(bytes: number, tlsBytes: number): boolean {
    if (tlsBytes > 0 && this.tlsBytes + tlsBytes > this.totalBytes) return false;
    return this.socketBytes + bytes <= this.totalBytes / 2;
  }

  changeInSockets(bytes: number): void {
    this.socketBytes += bytes;
    this.change(bytes);
  }

  /** Registers memory that no read needs at the moment. `reclaim` is called at most once. */
  offer(reclaim: () => void): void {
    this.spare.add(reclaim);
    this.admitSoon();
  }

  /** Like `offer`, but `respond` is called only if readers have to wait. */
  offerIfFull(respond: () => void): void {
    this.lingering.add(respond);
    this.admitSoon();
  }

  withdraw(offered: () => void): void {
    this.spare.delete(offered);
    this.lingering.delete(offered);
  }

  /** How much a read that has no reservation may ask for. */
  shareOf(wantedBytes: number): number {
    return Math.min(wantedBytes, Math.max(this.roomFor(wantedBytes), UNRESERVED_BYTES));
  }

  /** False if a result that was read without a reservation must be read again with one. */
  accepts(bytes: number): boolean {
    return bytes <= this.sliceBytes || !this.isFull;
  }

  /** Returns undefined if the reader has to wait. */
  tryReserve(): Reservation | undefined {
    return this.isFull ? undefined : this.open();
  }

  /** Calls `admitted` in the reader's turn, unless the returned function is called first. */
  wait(admitted: (reservation: Reservation) => void): () => void {
    const nowMs = this.clock.monotonic();
    this.queue.set(admitted, nowMs);
    if (this.lingering.size > 0) this.admitSoon();
    if (nowMs >= this.reportMs) {
      this.reportMs = nowMs + REPORT_MS;
      // A short wait is ordinary under load.
      this.clock.setTimer(LONG_WAIT_MS, () => {
        if (this.queue.has(admitted)) this.onLongWait();
        else this.reportMs = 0;
      });
    }
    return () => void this.queue.delete(admitted);
  }

  async read<T>(request: Read<T>): Promise<T> {
    const { wantedBytes, read, chunksOf, signal } = request;
    const { clock } = this;
    // This function must never see a result without room, or it would keep it while it waits.
    const attempt = async (bytesMax: number, keep: Reservation['keep']) => {
      const result = await read(bytesMax);
      const chunks = chunksOf(result);
      return keep(sizeOf(chunks), chunks[0]?.length) ? { result } : undefined;
    };
    if (request.mayTakeLong === true) {
      const kept = await attempt(this.shareOf(wantedBytes), (bytes) => this.accepts(bytes));
      if (kept) return kept.result;
    }
    for (let refusedMs = 0; ;) {
      const reservation =
        this.tryReserve() ?? (await abortable<Reservation>((done) => this.wait(done), signal));
      const startedMs = clock.monotonic();
      try {
        const kept = await attempt(reservation.grant(wantedBytes, refusedMs), reservation.keep);
        if (kept) return kept.result;
        refusedMs = clock.monotonic() - startedMs;
      } finally {
        reservation.close();
      }
    }
  }

  private open(): Reservation {
    let reserved = 0;
    let isOpen = true;
    let startedMs = 0;
    let timer: Timer | undefined;
    const resize = (bytes: number): void => {
      if (isOpen) this.change(bytes - reserved);
      reserved = bytes;
    };
    const close = (): void => {
      timer?.cancel();
      resize(0);
      isOpen = false;
    };
    resize(this.batchBytes);
    return {
      grant: (wantedBytes, refusedMs = 0) => {
        startedMs = this.clock.monotonic();
        timer = this.clock.setTimer(Math.max(this.reservedMs, 2 * refusedMs), close);
        const freeBytes = this.roomFor(wantedBytes - reserved) + reserved;
        const bytes = Math.min(wantedBytes, Math.max(freeBytes, BATCH_BYTES));
        resize(Math.max(bytes, this.batchBytes));
        return bytes;
      },
      keep: (bytes, firstBatchBytes = 0) => {
        const readMs = bytes > 0 ? this.clock.monotonic() - startedMs : 0;
        this.slowestReadMs = Math.max(readMs, this.slowestReadMs * READ_MS_DECAY);
        this.sawBatch(firstBatchBytes);
        resize(bytes);
        return isOpen || this.accepts(bytes);
      },
      close,
    };
  }

  /** Waits a turn, because a finished read frees its reservation before its response counts. */
  private admitSoon(): void {
    if (this.isAdmitting || this.queue.size === 0) return;
    this.isAdmitting = true;
    if (this.clock.nextTurn) void this.clock.nextTurn().then(() => this.admit());
    else this.clock.setTimer(0, () => this.admit());
  }

  private admit(): void {
    this.isAdmitting = false;
    this.roomFor(0);
    for (const admitted of this.queue.keys()) {
      if (this.used >= this.totalBytes) break;
      this.queue.delete(admitted);
      admitted(this.open());
    }
    if (this.queue.size === 0) return;
    for (const respond of this.lingering) if (this.lingering.delete(respond)) respond();
  }
}
