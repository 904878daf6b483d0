/**
 * Limits the memory that fetched records use, across all connections of a gateway. Records count
 * while they are being read, while they wait to be sent, and while they are buffered as read-ahead.
 * When the limit is reached, read-ahead data is dropped first. If that is not enough, each fetch
 * gets only a small minimum number of bytes.
 */
import type { ReadBudget } from '../../cluster/local-broker.ts';
import type { Clock } from '../../platform/clock.ts';
import type { KafkaLimits } from './limits.ts';

/** How long a closed connection may keep sending its buffered data. */
const LINGER_MS = 1000;

export class ResponseMemory {
  private readonly bytesMax: number;
  private used = 0;
  /**
   * The callbacks that evict read-ahead data when memory runs short, oldest first. They cover only
   * data that no fetch is waiting for.
   */
  private readonly spare = new Set<() => void>();

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  get usedBytes(): number {
    return this.used;
  }

  get isUsedUp(): boolean {
    return this.used >= this.bytesMax;
  }

  /**
   * Drops read-ahead data until `wanted` bytes are free or there is nothing left to drop. Returns
   * the number of free bytes.
   */
  roomFor(wanted: number): number {
    for (const drop of this.spare) {
      if (this.used + wanted <= this.bytesMax) break;
      this.spare.delete(drop);
      drop();
    }
    return this.bytesMax - this.used;
  }

  /** Adds `bytes` to the amount of memory in use. A negative number frees memory. */
  change(bytes: number): void {
    this.used += bytes;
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
}

export interface ConnectionMemoryModules {
  readonly memory: ResponseMemory;
  readonly limits: KafkaLimits;
  readonly clock: Clock;
  /**
   * Called when a fetch's byte limit is reduced because the gateway's shared memory is exhausted.
   */
  readonly cutShort: () => void;
}

/** Tracks how much of the gateway's shared memory for fetched records one connection uses. */
export class ConnectionMemory {
  private readonly modules: ConnectionMemoryModules;
  /** Bytes reserved for fetches that have no response yet. */
  private reading = 0;
  /** Response bytes that have not been written to the network yet. */
  private waiting = 0;

  constructor(modules: ConnectionMemoryModules) {
    this.modules = modules;
  }

  /** Sets the total number of bytes that are waiting to be sent. */
  wait(bytes: number): void {
    this.modules.memory.change(bytes - this.waiting);
    this.waiting = bytes;
  }

  /**
   * Opens a memory reservation for one fetch, limited to the number of bytes that `most` returns.
   * Close the reservation when the response is ready.
   */
  openReservation(most: () => number): FetchReservation {
    let own = 0;
    const resize = (bytes: number): number => {
      this.reading += bytes - own;
      this.modules.memory.change(bytes - own);
      own = bytes;
      return bytes;
    };
    return {
      take: (wanted) => {
        resize(0);
        return resize(this.shareOf(Math.min(wanted, most())));
      },
      keep: resize,
      close: () => resize(0),
    };
  }

  stop(): void {
    const { waiting } = this;
    if (waiting === 0) return;
    this.modules.clock.setTimer(LINGER_MS, () => this.modules.memory.change(-waiting));
  }

  private shareOf(wanted: number): number {
    const { memory, limits, cutShort } = this.modules;
    const own = limits.fetchBytesInFlight - this.reading - this.waiting;
    const most = Math.min(wanted, limits.fetchBytesMax, Math.max(own, limits.fetchBytesLeast));
    const share = Math.min(most, Math.max(memory.roomFor(most), limits.fetchBytesLeast));
    if (share < most) cutShort();
    return share;
  }
}

export interface FetchReservation extends ReadBudget {
  close(): void;
}
