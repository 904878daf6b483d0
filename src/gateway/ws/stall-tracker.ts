/**
 * Tracks how long a subscription has had no response from a leader, and decides when to notify the
 * client, which may then switch to a broker that can reach the leader. The interval between notices
 * doubles, so that a leaderless partition costs little.
 */

/**
 * How long a subscription must be stalled before the client is first notified. With the default
 * settings, an election takes half of this time.
 */
const FIRST_MS = 2000;
const PAUSE_MS_MAX = 32_000;

export class StallTracker {
  private isReported = false;
  private sinceMs: number | undefined;
  private reportAfterMs = FIRST_MS;

  /**
   * Records that the subscription is stalled. `sinceMs` is when the leader's response became due.
   * Returns the duration of the stall if the client should be notified now, and undefined
   * otherwise.
   */
  failed(sinceMs: number, nowMs: number): number | undefined {
    this.sinceMs = Math.min(this.sinceMs ?? sinceMs, sinceMs, nowMs);
    const lastedMs = nowMs - this.sinceMs;
    if (lastedMs < this.reportAfterMs) return undefined;
    this.reportAfterMs = lastedMs + Math.min(lastedMs, PAUSE_MS_MAX);
    this.isReported = true;
    return lastedMs;
  }

  answered(): void {
    this.sinceMs = undefined;
    this.reportAfterMs = FIRST_MS;
  }

  /**
   * Returns true if the client was notified of a stall but has not yet been notified that the stall
   * ended. Also resets `isReported`.
   */
  takeReported(): boolean {
    const { isReported } = this;
    this.isReported = false;
    return isReported;
  }
}
