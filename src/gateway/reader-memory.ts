/**
 * One connection's part of the memory for responses. It reserves before it reads, and counts what
 * it has yet to send.
 *
 * A batch stays in memory until the client has taken it, so two rules keep slow clients from
 * holding up the others:
 *
 * - A connection has a standing, which falls if a response takes long to send and rises with each
 *   batch that does not. The last part of the memory is only for connections in good standing.
 * - Small results never wait for other clients. A connection without room still gets a trial, and
 *   waits only if the result and its own unsent bytes together turn out to be large. It then gets
 *   further trials at a slow pace, because its other partitions may have small results.
 */
import { sizeOf } from '../partition/reader.ts';
import { abortable } from '../platform/timers.ts';
import type { Admission, ResponseMemory, WaitingReader } from './response-memory.ts';

/** Every connection may hold this much, outside the shared limit. */
export const OWN_BYTES = 32 * 1024;
/** What a read may ask for when the memory is used up. */
const READ_BYTES_LEAST = 256 * 1024;
const SLOW_MS = 1000;
const STANDING = { slow: 0.5, new: 0.75, good: 1 };
/** A new connection needs 8 MiB for a good standing, which is more than the kernel buffers. */
const STANDING_PER_BYTE = 0.25 / (8 * 1024 * 1024);
/** A read that takes longer is waiting for a leader, and gives up its reservation. */
export const READ_MS_MAX = 1000;

/**
 * How long to reserve after a read that took `readMs`. Waiting readers take the memory of an expired
 * reservation and its result is dropped, so with a fixed limit no slow read would ever get through.
 */
export function reservedMsAfter(readMs: number): number {
  return Math.max(2 * readMs, READ_MS_MAX);
}

export interface Reservation {
  readonly isTrial: boolean;
  /** Resizes the reservation for a read of `wantedBytes`, and returns how many it may ask for. */
  grant(wantedBytes: number): number;
  /** Resizes the reservation to a result. Returns false if the result must be dropped. */
  readonly keep: (bytes: number, firstBatchBytes?: number) => boolean;
  close(): void;
}

export interface Read<T> {
  readonly wantedBytes: number;
  readonly read: (bytesMax: number) => Promise<T>;
  readonly chunksOf: (result: T) => readonly Uint8Array[];
  /** Ends the wait for a reservation. */
  readonly signal?: AbortSignal;
  /** True for a filtered read. `SearchQueue` bounds those, so it reserves only for large results. */
  readonly isFiltered?: boolean;
  /** Replaces the usual limit on how long the reservation lasts. */
  readonly reservedMs?: number;
}

export class ReaderMemory implements WaitingReader {
  standing = STANDING.new;
  private readonly memory: ResponseMemory;
  private asking: ((reservation: Reservation) => void)[] | undefined;
  private unsentBytes = 0;
  private reservedBytes = 0;
  /**
   * Defined from a result that was dropped until a small one is kept. Only a trial sets a size,
   * because a larger read may consist of small batches.
   */
  private droppedBytes: number | undefined;
  private isRetrialNext = false;
  /** The bytes that must be sent by `dueMs`, or else the connection is slow. */
  private dueBytes = 0;
  private dueMs = 0;
  private isClosed = false;

  constructor(memory: ResponseMemory) {
    this.memory = memory;
  }

  /** False while the last trial would be dropped again. Callers retry at once if it is true. */
  get mayTry(): boolean {
    return this.unsentBytes + (this.droppedBytes ?? 0) <= OWN_BYTES;
  }

  /** True if a filtered read needs no reservation. */
  get expectsSmallResults(): boolean {
    return this.droppedBytes === undefined && this.mayTry;
  }

  get hasRoom(): boolean {
    return this.memory.hasRoomFor(this);
  }

  get isAsking(): boolean {
    return this.asking !== undefined && this.asking.length > 0;
  }

  /** Sets the total number of bytes that are waiting to be sent. */
  hold(bytes: number): void {
    const before = this.unsentBytes;
    if (this.isClosed || bytes === before) return;
    if (bytes <= OWN_BYTES && before <= OWN_BYTES) {
      this.unsentBytes = bytes;
      if (this.isAsking && this.mayTry) this.memory.admitSoon();
      return;
    }
    const nowMs = this.memory.clock.monotonic();
    const isSlow = this.dueBytes > 0 && nowMs > this.dueMs;
    this.dueBytes -= Math.max(before - bytes, 0);
    if (this.dueBytes <= 0 || bytes <= OWN_BYTES) {
      this.dueBytes = sharedPart(bytes);
      this.dueMs = nowMs + SLOW_MS;
    }
    this.update({ unsentBytes: bytes, standing: isSlow ? STANDING.slow : this.standing });
  }

  /** How much a read that has no reservation may ask for. */
  shareOf(wantedBytes: number): number {
    return Math.min(wantedBytes, Math.max(this.memory.roomFor(wantedBytes), READ_BYTES_LEAST));
  }

  /** False if a result that was read without a reservation must be dropped, and read with one. */
  accepts(bytes: number): boolean {
    return this.decide(bytes, this.hasRoom);
  }

  /** Returns undefined if the connection has to wait. */
  tryReserve(): Reservation | undefined {
    const admission = this.isAsking ? undefined : this.memory.admissionOf(this);
    if (admission === 'full') this.memory.leave(this);
    return admission && this.open(admission);
  }

  /** Calls `admitted` in the connection's turn, unless the returned function is called first. */
  wait(admitted: (reservation: Reservation) => void): () => void {
    const asking = (this.asking ??= []);
    asking.push(admitted);
    if (!this.isClosed) this.memory.wait(this);
    return () => void (this.asking = this.asking?.filter((one) => one !== admitted));
  }

  admit(admission: Admission): void {
    this.asking!.shift()!(this.open(admission));
    if (this.isAsking) this.memory.wait(this);
  }

  allowTrial(): void {
    this.droppedBytes &&= 0;
    this.isRetrialNext = true;
  }

  /** Reads with a reservation, and again if the result has to be dropped. */
  async read<T>(request: Read<T>): Promise<T> {
    const { wantedBytes, read, chunksOf, signal } = request;
    const { clock } = this.memory;
    let { reservedMs = READ_MS_MAX } = request;
    // This function must never see a dropped result, or it would keep it in memory while it waits.
    const attempt = async (bytesMax: number, keep: Reservation['keep']) => {
      const result = await read(bytesMax);
      const chunks = chunksOf(result);
      return keep(sizeOf(chunks), chunks[0]?.length) ? { result } : undefined;
    };
    if (request.isFiltered === true && this.expectsSmallResults) {
      const kept = await attempt(wantedBytes, (bytes) => this.accepts(bytes));
      if (kept) return kept.result;
    }
    for (;;) {
      const reservation =
        this.tryReserve() ?? (await abortable<Reservation>((done) => this.wait(done), signal));
      const startedMs = clock.monotonic();
      const timer = clock.setTimer(reservedMs, () => reservation.close());
      try {
        const kept = await attempt(reservation.grant(wantedBytes), reservation.keep);
        if (kept) return kept.result;
        reservedMs = reservedMsAfter(clock.monotonic() - startedMs);
      } finally {
        timer.cancel();
        reservation.close();
      }
    }
  }

  close(): void {
    this.hold(0);
    this.isClosed = true;
    this.asking = undefined;
    this.memory.leave(this);
    this.memory.cancelRetrial(this);
  }

  private open(admission: Admission): Reservation {
    const { memory } = this;
    const isTrial = admission === 'trial';
    const isRetrial = isTrial && this.isRetrialNext;
    this.isRetrialNext = false;
    let reserved = 0;
    let isOpen = true;
    const resize = (bytes: number): void => {
      this.update({ reservedBytes: this.reservedBytes + bytes - reserved });
      reserved = bytes;
    };
    if (isTrial) memory.trials += 1;
    if (isRetrial) memory.retrials += 1;
    resize(memory.batchBytes);
    return {
      isTrial,
      grant: (wantedBytes) => {
        if (isTrial) return Math.min(wantedBytes, OWN_BYTES);
        const freeBytes = memory.roomFor(wantedBytes - reserved) + reserved;
        const bytes = Math.min(wantedBytes, Math.max(freeBytes, READ_BYTES_LEAST));
        if (isOpen) resize(Math.max(bytes, memory.batchBytes));
        return bytes;
      },
      keep: (bytes, firstBatchBytes = 0) => {
        memory.sawBatch(firstBatchBytes);
        if (isOpen && !isTrial) resize(bytes);
        const isKept = this.decide(bytes, isOpen ? !isTrial : this.hasRoom);
        if (isTrial && !isKept && !this.isClosed) {
          this.droppedBytes = bytes;
          memory.scheduleRetrial(this);
        }
        return isKept;
      },
      close: () => {
        if (isOpen && isTrial) memory.trials -= 1;
        if (isOpen && isRetrial) memory.retrials -= 1;
        isOpen = false;
        resize(0);
      },
    };
  }

  private decide(bytes: number, hasRoom: boolean): boolean {
    if (!hasRoom && bytes > 0 && this.unsentBytes + bytes > OWN_BYTES) {
      this.droppedBytes ??= 0;
      return false;
    }
    if (bytes > 0 && bytes <= OWN_BYTES) this.droppedBytes = undefined;
    const standing = Math.min(this.standing + bytes * STANDING_PER_BYTE, STANDING.good);
    if (standing !== this.standing) this.update({ standing });
    return true;
  }

  private update({
    unsentBytes = this.unsentBytes,
    reservedBytes = this.reservedBytes,
    standing = this.standing,
  }): void {
    const before = sharedPart(this.unsentBytes) + this.reservedBytes;
    const after = sharedPart(unsentBytes) + reservedBytes;
    if (this.standing < STANDING.good) this.memory.doubtfulBytes -= before;
    if (standing < STANDING.good) this.memory.doubtfulBytes += after;
    this.unsentBytes = unsentBytes;
    this.reservedBytes = reservedBytes;
    this.standing = standing;
    this.memory.change(after - before);
  }
}

function sharedPart(bytes: number): number {
  return Math.max(bytes - OWN_BYTES, 0);
}
