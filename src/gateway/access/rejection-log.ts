/**
 * Logs why clients were rejected. Anyone can trigger a rejection repeatedly, so each kind is logged
 * again only after an interval, and the number of kinds is limited.
 */
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';

export interface RejectedClient {
  readonly remote: string | undefined;
  /** Why the client was rejected, in one sentence. */
  readonly reason: string;
  /** What an operator can do to fix the rejection. */
  readonly next?: string;
}

const LOG_INTERVAL_MS = 10 * 60 * 1000;
const KINDS_MAX = 100;
const CHARACTERS_MAX = 300;

export class RejectionLog {
  /** When each kind of rejection was last logged, oldest first. */
  private readonly loggedAtMs = new Map<string, number>();
  private readonly clock: Clock;
  private readonly logger: Logger;

  constructor({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.clock = clock;
    this.logger = logger;
  }

  /** Logs a rejection, unless one with the same `kind` was logged recently. */
  tell(kind: string, { remote, reason, next }: RejectedClient): void {
    const nowMs = this.clock.monotonic();
    for (const [known, atMs] of this.loggedAtMs) {
      if (nowMs - atMs < LOG_INTERVAL_MS) break;
      this.loggedAtMs.delete(known);
    }
    const key = kind.slice(0, CHARACTERS_MAX);
    if (this.loggedAtMs.has(key) || this.loggedAtMs.size >= KINDS_MAX) return;
    this.loggedAtMs.set(key, nowMs);
    this.logger.warn('client-refused', { remote, reason: reason.slice(0, CHARACTERS_MAX), next });
  }
}
