/**
 * Replaces a connection whose broker has gone silent.
 *
 * Silence alone does not show that the broker has failed: the client's own link may be slow or
 * down. The client therefore keeps the connection and opens a second one. It switches only if the
 * second one completes its handshake while the first is still silent.
 */
import { sleep } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';

/** The pause after an attempt that reached no broker. */
const RETRY_MS = 1000;
/**
 * After the handshake, the old broker gets this many of the new connection's round trips to
 * respond. That is a few milliseconds in a data center, and seconds on a congested link.
 */
const ROUND_TRIPS = 5;
/**
 * If the new connection goes silent within this time too, the switch did not help, and the client
 * waits longer before each further one.
 */
const REPEAT_MS = 10_000;
const BACKOFF_MS_MIN = 1000;
const BACKOFF_MS_MAX = 32_000;

export interface FailoverAttempt {
  /** False once the old broker has responded, or the client has left it for another reason. */
  readonly isNeeded: () => boolean;
  readonly open: () => Promise<FlotillaConnection>;
  readonly adopt: (connection: FlotillaConnection) => void;
  readonly signal: AbortSignal;
}

export class SilentBrokerFailover {
  private readonly clock: Clock;
  private backoffMs = 0;
  private lastMs = -Infinity;
  private runs = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Handles one period of silence, and ends the handling of the previous one. */
  async run(attempt: FailoverAttempt): Promise<void> {
    const { open, adopt, signal } = attempt;
    const run = (this.runs += 1);
    const isNeeded = (): boolean => run === this.runs && attempt.isNeeded();
    const { clock } = this;
    const pause = (ms: number): Promise<void> => sleep(clock, ms, signal).catch(() => undefined);
    if (clock.monotonic() - this.lastMs > REPEAT_MS + this.backoffMs) this.backoffMs = 0;
    this.lastMs = clock.monotonic();
    if (this.backoffMs > 0) await pause(this.backoffMs);
    while (isNeeded()) {
      const other = await open().catch(() => undefined);
      await pause(other ? ROUND_TRIPS * other.handshakeMs : RETRY_MS);
      if (other === undefined) continue;
      if (!isNeeded()) {
        void other.close();
        break;
      }
      this.backoffMs = Math.min(Math.max(2 * this.backoffMs, BACKOFF_MS_MIN), BACKOFF_MS_MAX);
      adopt(other);
    }
    this.lastMs = clock.monotonic();
  }
}
