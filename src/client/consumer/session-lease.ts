/**
 * The client's side of the session timeout. The coordinator may give a member's partitions to
 * another member once it has had no heartbeat for that long. A member that cannot reach the
 * coordinator does not learn of that, so it must stop by itself.
 *
 * While the lease is expired, no handler starts and batches are stale. The member keeps its
 * assignment, because the coordinator may only have been unavailable. The next heartbeat response
 * either renews the lease or fences the member.
 */
import type { FlotillaConnection } from '../connection/open-connection.ts';
import type { ConsumerContext } from './consumer-context.ts';
import { HeartbeatPause } from './heartbeat-pause.ts';

/** The coordinator shortens the session of a member whose connection closed, but not below this. */
const DISCONNECTED_MS_MIN = 10_000;

export class SessionLease {
  readonly pause: HeartbeatPause;
  private readonly context: ConsumerContext;
  private readonly resumed: () => void;
  private connection: FlotillaConnection | undefined;
  /** Infinity before the first renewal, and for a consumer without a group. */
  private renewedMs = Infinity;
  /** `renewedMs` on the wall clock. */
  private renewedDateMs = Infinity;
  private wasExpired = false;

  constructor(context: ConsumerContext, resumed: () => void) {
    this.context = context;
    this.resumed = resumed;
    this.pause = new HeartbeatPause(context, resumed);
  }

  /**
   * Reads the clock, because a timer fires too late after the process was suspended. It reads the
   * wall clock too, because the monotonic one stops while a machine sleeps.
   */
  isExpired(): boolean {
    const { platform, logger } = this.context;
    const { clock } = platform;
    const ageMs = Math.max(clock.monotonic() - this.renewedMs, clock.now() - this.renewedDateMs);
    if (ageMs < this.timeoutMs) return false;
    if (!this.wasExpired) logger.warn('The session may have expired; waiting for the coordinator');
    this.wasExpired = true;
    return true;
  }

  /**
   * Called when the coordinator has accepted a heartbeat or SyncGroup. The lease counts from when
   * the request was sent, so it ends before the session does.
   */
  renew(sentMs: number, connection: FlotillaConnection): void {
    const { sessionTimeout } = this.context.settings;
    const { clock, embedded } = this.context.platform;
    embedded?.leased(sentMs + sessionTimeout);
    this.pause.renewed(sentMs);
    this.renewedMs = sentMs;
    this.renewedDateMs = clock.now() - (clock.monotonic() - sentMs);
    this.connection = connection;
    if (!this.wasExpired || this.isExpired()) return;
    this.wasExpired = false;
    this.resumed();
  }

  private get timeoutMs(): number {
    const { sessionTimeout, heartbeatInterval } = this.context.settings;
    if (!this.connection?.isClosed) return sessionTimeout;
    const shortMs = Math.max(sessionTimeout / 3, 2 * heartbeatInterval, DISCONNECTED_MS_MIN);
    return Math.min(sessionTimeout, shortMs);
  }
}
