/**
 * Accounts for a producer's queued and in-flight bytes. When the buffer is full, senders wait in
 * FIFO order.
 */
import { BoundedQueue } from '../../base/bounded-queue.ts';
import { invariant } from '../../base/invariant.ts';
import { abortable } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import { FlotillaBufferFull } from '../errors.ts';

interface Waiter {
  readonly bytes: number;
  readonly admit: () => void;
  /**
   * Set when the sender stops waiting. Its entry stays in the queue and is skipped later, because
   * removal is slow in a queue that may have hundreds of thousands of entries.
   */
  hasLeft?: boolean;
}

interface SendBufferOptions {
  readonly clock: Clock;
  readonly bytesMax: number;
  readonly waitMsMax: number;
}

export class SendBuffer {
  private readonly options: SendBufferOptions;
  private readonly waiters = new BoundedQueue<Waiter>(Infinity);
  /** The number of waiting senders, excluding those that have timed out or been aborted. */
  private waiting = 0;
  private used = 0;

  constructor(options: SendBufferOptions) {
    this.options = options;
  }

  get usedBytes(): number {
    return this.used;
  }

  /**
   * Reserves the bytes if there is space and no sender is waiting. A send larger than the buffer is
   * admitted when the buffer is empty.
   */
  tryReserve(bytes: number): boolean {
    if (this.waiting > 0 || !this.hasCapacity(bytes)) return false;
    this.used += bytes;
    return true;
  }

  /** Rejects with FlotillaBufferFull if there is no space by `byMs`, on the monotonic clock. */
  reserve(bytes: number, byMs: number, signal?: AbortSignal): Promise<void> {
    if (this.tryReserve(bytes)) return Promise.resolve();
    const { clock, bytesMax, waitMsMax } = this.options;
    return abortable((resolve, reject) => {
      const waiter: Waiter = {
        bytes,
        admit: () => {
          this.used += bytes;
          timer.cancel();
          resolve();
        },
      };
      const timer = clock.setTimer(Math.max(byMs - clock.monotonic(), 0), () => {
        this.leave(waiter);
        reject(
          new FlotillaBufferFull(
            `The producer's buffer of ${bytesMax} bytes stayed full for ${waitMsMax} ms; wait for earlier sends to complete, or raise bufferBytesMax.`,
          ),
        );
      });
      this.join(waiter);
      return () => {
        timer.cancel();
        this.leave(waiter);
      };
    }, signal);
  }

  release(bytes: number): void {
    this.used -= bytes;
    invariant(this.used >= 0, 'no more bytes are released than were reserved');
    this.admitWaiters();
  }

  /** Resolves when the buffer has free space and no earlier sender is waiting for it. */
  ready(): Promise<void> {
    if (this.waiting === 0 && this.hasCapacity(1)) return Promise.resolve();
    return new Promise((resolve) => this.join({ bytes: 0, admit: resolve }));
  }

  private hasCapacity(bytes: number): boolean {
    return this.used === 0 || this.used + bytes <= this.options.bytesMax;
  }

  private join(waiter: Waiter): void {
    this.waiters.offer(waiter);
    this.waiting += 1;
  }

  private leave(waiter: Waiter): void {
    if (waiter.hasLeft === true) return;
    waiter.hasLeft = true;
    this.waiting -= 1;
    this.admitWaiters();
  }

  private admitWaiters(): void {
    for (let { first } = this.waiters; first !== undefined; { first } = this.waiters) {
      const isWaiting = first.hasLeft !== true;
      if (isWaiting && !this.hasCapacity(Math.max(first.bytes, 1))) return;
      this.waiters.poll();
      if (!isWaiting) continue;
      first.hasLeft = true;
      this.waiting -= 1;
      first.admit();
    }
  }
}
