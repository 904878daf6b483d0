/**
 * Accounts for the memory of a producer's queued and in-flight sends. When the buffer is full,
 * senders wait in FIFO order.
 */
import { BoundedQueue } from '../../base/bounded-queue.ts';
import { invariant } from '../../base/invariant.ts';
import type { Timer } from '../../platform/clock.ts';
import { type Deferred, deferred } from '../deferred.ts';
import { Backlog, type Budget, bufferFull, isOver, SPARE_BYTES } from './backlog.ts';

export interface Space {
  /** The size of the records. */
  readonly bytes: number;
  /** The promises and other objects of the calls. They can be larger than the records. */
  readonly callBytes: number;
}

export interface Waiter extends Space {
  readonly startedMs: number;
  /**
   * Called once, with FlotillaBufferFull if no space was reserved in time. A sender that stops
   * waiting clears it. Its entry is skipped later, because removal from a long queue is slow.
   */
  answer: ((error?: Error) => void) | undefined;
}

export class SendBuffer {
  /** The size of the records alone. */
  usedBytes = 0;
  /** The sends that wait for space or for metadata. It also limits `waiters`. */
  readonly backlog: Backlog;
  private readonly budget: Budget;
  private readonly waiters = new BoundedQueue<Waiter>(Infinity);
  private callBytes = 0;
  /** Fires no later than the first waiter's deadline. */
  private timer: Timer | undefined;
  private whenReady: Deferred<void> | undefined;

  constructor(budget: Budget) {
    this.budget = budget;
    this.backlog = new Backlog(budget);
  }

  /**
   * Reserves the space if it is free and no sender is waiting. A send larger than the buffer is
   * admitted when the buffer is empty.
   */
  tryReserve(space: Space): boolean {
    return this.waiters.size === 0 && this.take(space);
  }

  reserve(waiter: Waiter): void {
    if (this.tryReserve(waiter)) return waiter.answer!();
    this.waiters.offer(waiter);
    if (this.waiters.size === 1) this.admitWaiters();
  }

  release({ bytes, callBytes }: Space): void {
    this.count(-bytes, -callBytes);
    invariant(this.usedBytes >= 0, 'no more bytes are released than were reserved');
    this.admitWaiters();
  }

  /** Resolves when the buffer has free space and no sender is waiting for it. */
  ready(): Promise<void> {
    const { promise } = (this.whenReady ??= deferred());
    this.admitWaiters();
    return promise;
  }

  /** Call this when a sender has left the backlog. */
  admitWaiters(): void {
    const { budget, waiters } = this;
    const { clock, settings } = budget;
    let error: Error | undefined;
    for (let { first } = waiters; first !== undefined; { first } = waiters) {
      const isLate = first.answer !== undefined && !this.take(first);
      const leftMs = isLate ? first.startedMs + settings.bufferWaitMsMax - clock.monotonic() : 0;
      if (leftMs > 0) {
        this.timer ??= clock.setTimer(Math.ceil(leftMs), () => {
          this.timer = undefined;
          this.admitWaiters();
        });
        return;
      }
      waiters.poll();
      first.answer?.(isLate ? (error ??= bufferFull(budget)) : undefined);
    }
    this.timer?.cancel();
    this.timer = undefined;
    if (!this.hasCapacity(1) || isOver(budget, budget.waitingBytes)) return;
    this.whenReady?.resolve();
    this.whenReady = undefined;
  }

  private hasCapacity(bytes: number): boolean {
    const { budget, usedBytes } = this;
    if (usedBytes === 0) return true;
    if (usedBytes + bytes > budget.settings.bufferBytesMax) return false;
    const isSpare = usedBytes + this.callBytes + bytes <= SPARE_BYTES;
    return isSpare || !isOver(budget, budget.bufferedBytes + bytes);
  }

  private take({ bytes, callBytes }: Space): boolean {
    if (!this.hasCapacity(bytes)) return false;
    this.count(bytes, callBytes);
    return true;
  }

  private count(bytes: number, callBytes: number): void {
    this.usedBytes += bytes;
    this.callBytes += callBytes;
    this.budget.bufferedBytes += bytes + callBytes;
  }
}
