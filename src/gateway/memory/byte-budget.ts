/** A session is busy if it holds more than this share of the budget. */
const BUSY_SHARE = 1 / 1024;
/** Busy sessions stop at this share of the budget, which leaves the rest for the quiet ones. */
const BUSY_SESSIONS_SHARE = 3 / 4;
/**
 * A session whose requests take less than this share, and at most `TINY_BYTES_MAX`, is never paused.
 * One large write can exceed a small budget, and must not stop heartbeats and fetches.
 */
const TINY_SHARE = 1 / 4096;
const TINY_BYTES_MAX = 4096;

/** Limits the total request bytes that all sessions of a broker hold at once. */
export class ByteBudget {
  readonly bytesMax: number;
  private used = 0;
  private waiting = new Set<() => void>();
  /**
   * One callback for each session that is using part of the budget. The callbacks notify these
   * sessions when the budget is exhausted and another session starts to wait for it.
   */
  private readonly holders = new Set<() => void>();

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  get usedBytes(): number {
    return this.used;
  }

  get isExhausted(): boolean {
    return this.used >= this.bytesMax;
  }

  /** Whether a session that holds `heldBytes` should stop reading. `lastBytes` is its last request's size. */
  isExhaustedFor(heldBytes: number, lastBytes = Infinity): boolean {
    const tinyBytes = Math.min(Math.floor(this.bytesMax * TINY_SHARE), TINY_BYTES_MAX);
    if (Math.max(heldBytes, lastBytes) < tinyBytes) return false;
    const isBusy = heldBytes > this.bytesMax * BUSY_SHARE;
    return this.used >= this.bytesMax * (isBusy ? BUSY_SESSIONS_SHARE : 1);
  }

  take(bytes: number): void {
    this.used += bytes;
  }

  giveBack(bytes: number): void {
    this.used -= bytes;
    if (this.isExhausted || this.waiting.size === 0) return;
    const woken = this.waiting;
    this.waiting = new Set();
    for (const wake of woken) wake();
  }

  /**
   * Registers a session that holds bytes. `wanted` is called when other sessions start waiting for
   * bytes.
   */
  enter(wanted: () => void): void {
    this.holders.add(wanted);
  }

  leave(wanted: () => void): void {
    this.holders.delete(wanted);
  }

  /** Registers `wake` to be called once, when bytes are given back and usage is below the limit. */
  wait(wake: () => void): void {
    const isFirst = this.waiting.size === 0;
    this.waiting.add(wake);
    if (isFirst) for (const wanted of this.holders) wanted();
  }

  cancel(wake: () => void): void {
    this.waiting.delete(wake);
  }
}
