/**
 * Bounds the records that all JSON sockets hold. They count against the gateway's budget, but take
 * at most half of it, so that other clients keep running.
 *
 * The size of a batch is known only when it has arrived, and a silent member holds it for a minute.
 * Waiting for room would therefore stall everyone. Instead, the socket that holds the most is closed.
 */
import { onAbort } from '../base/abort-signal-listeners.ts';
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
  private readonly turns = new Set<() => Promise<void>>();
  private bytes = 0;
  private isDecoding = false;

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
   *
   * Resolves with undefined as soon as `signal` aborts. The queue would otherwise keep a closed
   * socket alive, with records that no longer count.
   */
  inTurn<T>(signal: AbortSignal, decode: () => Promise<T>): Promise<T | undefined> {
    if (signal.aborted) return Promise.resolve(undefined);
    return new Promise((resolve, reject) => {
      const turn = (): Promise<void> => {
        unlisten();
        return decode().then(resolve, reject);
      };
      const unlisten = onAbort(signal, () => {
        this.turns.delete(turn);
        resolve(undefined);
      });
      this.turns.add(turn);
      if (!this.isDecoding) this.takeTurns().catch(reject);
    });
  }

  private async takeTurns(): Promise<void> {
    this.isDecoding = true;
    for (const turn of this.turns) {
      this.turns.delete(turn);
      const startedMs = this.clock.monotonic();
      await turn();
      const tookMs = Math.floor(this.clock.monotonic() - startedMs);
      if (tookMs > 0) await sleep(this.clock, tookMs);
    }
    this.isDecoding = false;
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
