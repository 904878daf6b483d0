/**
 * Bounds the records that all JSON sockets hold. They count against the gateway's budget, but take
 * at most half of it, so that other clients keep running.
 *
 * The size of a batch is known only when it has arrived, and a silent member holds it for a minute.
 * Waiting for room would therefore stall everyone. Instead, the socket that holds the most is closed.
 */
import type { ByteBudget } from '../gateway/byte-budget.ts';
import type { Clock } from '../platform/clock.ts';
import { sleep } from '../platform/timers.ts';

export interface Holder {
  /** Closes the socket at once. */
  evict(): void;
}

export class SharedMemory {
  readonly bytesMax: number;
  private readonly budget: ByteBudget;
  private readonly clock: Clock;
  private readonly held = new Map<Holder, number>();
  private bytes = 0;
  private decoding: Promise<unknown> = Promise.resolve();

  constructor(budget: ByteBudget, clock: Clock) {
    this.bytesMax = Math.floor(budget.bytesMax / 2);
    this.budget = budget;
    this.clock = clock;
  }

  /** True if sockets that can wait should take no more. */
  get isTight(): boolean {
    return this.bytes > this.bytesMax / 2;
  }

  /** Sets how much the socket holds. This may evict it, or others. */
  hold(holder: Holder, bytes: number): void {
    this.set(holder, bytes);
    while (this.bytes > this.bytesMax) {
      const [largest] = [...this.held].reduce((a, b) => (b[1] > a[1] ? b : a));
      this.set(largest, 0);
      largest.evict();
    }
  }

  /**
   * Decodes one expensive batch at a time, so that their memory is counted before the next one
   * starts. Each is followed by a pause of the same length, which leaves time for Raft.
   */
  inTurn<T>(decode: () => Promise<T>): Promise<T> {
    let startedMs = 0;
    const decoded = this.decoding.then(() => {
      startedMs = this.clock.monotonic();
      return decode();
    });
    const rest = async (): Promise<void> => {
      const tookMs = Math.floor(this.clock.monotonic() - startedMs);
      if (tookMs > 0) await sleep(this.clock, tookMs);
    };
    this.decoding = decoded.then(rest, rest);
    return decoded;
  }

  private set(holder: Holder, bytes: number): void {
    const more = bytes - (this.held.get(holder) ?? 0);
    if (bytes === 0) this.held.delete(holder);
    else this.held.set(holder, bytes);
    this.bytes += more;
    if (more > 0) this.budget.take(more);
    else if (more < 0) this.budget.giveBack(-more);
  }
}
