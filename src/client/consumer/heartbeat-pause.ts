/**
 * Holds handlers back while a heartbeat is late because they have blocked the event loop. Calls
 * follow each other without a turn of the loop, so many short ones could otherwise outlast the
 * session. None of them would be committed, and the member would repeat them forever.
 *
 * A timer tells this from an unavailable coordinator, which must not slow the handlers down.
 */
import type { Timer } from '../../platform/clock.ts';
import type { ConsumerContext } from './consumer-context.ts';

/** A timer that is this late shows that the event loop was blocked. */
const LATE_MS = 250;

export class HeartbeatPause {
  private readonly context: ConsumerContext;
  private readonly resumed: () => void;
  /** A heartbeat is late after this long. It is also the longest pause. */
  private readonly periodMs: number;
  private state: 'running' | 'paused' | 'off';
  private timer: Timer | undefined;
  private dueMs = Infinity;
  private renewedMs = 0;

  constructor(context: ConsumerContext, resumed: () => void) {
    const { sessionTimeout, heartbeatInterval } = context.settings;
    this.context = context;
    this.resumed = resumed;
    this.periodMs = Math.max(sessionTimeout / 5, heartbeatInterval + LATE_MS);
    this.state = context.platform.canSleep ? 'running' : 'off';
  }

  isActive(): boolean {
    if (this.state === 'running') this.pauseIfLate();
    return this.state === 'paused';
  }

  /** Called when the coordinator has accepted a heartbeat that was sent at `sentMs`. */
  renewed(sentMs: number): void {
    this.renewedMs = sentMs;
    const leftMs = sentMs + this.periodMs - this.context.platform.clock.monotonic();
    if (this.state !== 'off' && leftMs > 0) this.enter('running', leftMs);
  }

  stop(): void {
    this.state = 'off';
    this.timer?.cancel();
  }

  private pauseIfLate(): boolean {
    const { platform, logger, settings } = this.context;
    const nowMs = platform.clock.monotonic();
    if (nowMs - this.dueMs < LATE_MS) return false;
    if (nowMs - this.renewedMs >= settings.sessionTimeout) {
      logger.warn(
        'A blocked event loop has delayed the heartbeats, so records may be handled again; raise sessionTimeout, lower concurrency, or compute in a worker thread',
      );
    }
    this.enter('paused', this.periodMs);
    return true;
  }

  private enter(state: 'running' | 'paused', forMs: number): void {
    const { clock } = this.context.platform;
    const resumes = this.state === 'paused' && state === 'running';
    this.state = state;
    this.dueMs = clock.monotonic() + forMs;
    this.timer?.cancel();
    this.timer = clock.setTimer(forMs, () => {
      if (!this.pauseIfLate()) this.enter('running', this.periodMs);
    });
    // The member must first act on the response, which may revoke its partitions.
    if (resumes) void Promise.resolve().then(this.resumed);
  }
}
