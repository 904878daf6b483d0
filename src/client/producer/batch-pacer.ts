/**
 * Decides when a small batch may follow one that is still in flight. If the response is slow because
 * of distance, waiting for it costs a send half a round trip on average, so batches leave at even
 * intervals instead.
 *
 * If it is slow because of a disk or a busy broker, more batches only add work. The client can tell
 * the two apart: distance keeps the intervals between batches, whereas batches that waited for the
 * same sync are answered together.
 */

/** After a faster response, batching matters more than the wait. */
const ROUND_TRIP_MS_MIN = 20;
const NEAR_PAUSE_MS = 5000;
/** Pacing pauses once the responses that came together outnumber the others by this many. */
const TOGETHER_MAX = 4;
const TOGETHER_PAUSE_MS = 30_000;

export class BatchPacer {
  private readonly maxInFlight: number;
  private roundTripMs: number | undefined;
  private pausedUntilMs = -Infinity;
  private lastSentMs = -Infinity;
  private lastAnsweredMs = -Infinity;
  private together = 0;

  constructor(maxInFlight: number) {
    this.maxInFlight = maxInFlight;
  }

  /**
   * The time between small batches. Infinity if each waits for the previous one's response. Until
   * the first response, the connection's handshake tells the distance.
   */
  intervalMs(nowMs: number, handshakeMs = 0): number {
    const roundTripMs = this.roundTripMs ?? handshakeMs;
    if (nowMs < this.pausedUntilMs || roundTripMs < ROUND_TRIP_MS_MIN) return Infinity;
    // Half a batch is left free, so that a slightly late response does not delay the next one.
    return roundTripMs / (this.maxInFlight - 0.5);
  }

  written(sentMs: number, nowMs: number): void {
    const isTogether = 4 * (nowMs - this.lastAnsweredMs) < sentMs - this.lastSentMs;
    this.together = Math.max(this.together + (isTogether ? 1 : -1), 0);
    this.lastSentMs = sentMs;
    this.lastAnsweredMs = nowMs;
    this.roundTripMs = nowMs - sentMs;
    if (this.together >= TOGETHER_MAX) this.pause(nowMs + TOGETHER_PAUSE_MS);
    else if (this.roundTripMs < ROUND_TRIP_MS_MIN) this.pause(nowMs + NEAR_PAUSE_MS);
  }

  private pause(untilMs: number): void {
    this.pausedUntilMs = Math.max(this.pausedUntilMs, untilMs);
    this.together = 0;
  }
}
