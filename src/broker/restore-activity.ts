/**
 * Tells a running restore from an interrupted one. The restore runs in the CLI, so the brokers can
 * only see whether its requests still arrive.
 */
import type { Clock } from '../platform/clock.ts';

/** A download of the restore can hang for a minute before it is repeated. */
export const RESTORE_IDLE_MS = 90_000;

export class RestoreActivity {
  private readonly clock: Clock;
  private lastRequestMs: number;

  constructor(clock: Clock) {
    this.clock = clock;
    this.lastRequestMs = clock.monotonic();
  }

  get isIdle(): boolean {
    return this.clock.monotonic() - this.lastRequestMs >= RESTORE_IDLE_MS;
  }

  requested(): void {
    this.lastRequestMs = this.clock.monotonic();
  }
}
