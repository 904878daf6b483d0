/**
 * Moves the topics of a shared producer to a second connection while they have a backlog. On the
 * shared one, every other topic would wait until the link has taken all batches in flight.
 *
 * Only the connection changes. A partition keeps its queue and its sequence numbers, and moves once
 * it has nothing in flight. The second connection is a `Cluster`, so it fails over and finds leaders.
 *
 * It is not used under a quota of at most one batch per second, because a broker gives each
 * connection a turn. Topics then take turns on the shared one (request-throttle.ts). A higher quota
 * may exceed what the link carries, and then nothing makes them take turns.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import type { TopicConnections } from '../producer/topic-connections.ts';

/** More than one full batch is a backlog. */
const BACKLOG_BYTES = 1024 * 1024;
/** Enough to connect to a near broker, which keeps the whole backlog off the shared connection. */
const CONNECT_WAIT_MS = 20;
const IDLE_MS = 60_000;
/** After a failure to connect, backlogs use the shared connection for this long. */
const BACKOFF_MS = 10_000;

export class BacklogConnections implements TopicConnections {
  private readonly shared: Cluster;
  private readonly clock: Clock;
  /** The topics that have not drained since they had a backlog. */
  private readonly topics = new Set<string>();
  private second: Cluster | undefined;
  /** The user of the latest shared connection. `getToken` may return another user's token. */
  private user: string | undefined;
  private waitUntilMs = -Infinity;
  private backoffUntilMs = -Infinity;
  /** True if a partition has been given `second` since `idleCheck` was set. */
  private isUsed = false;
  private idleCheck: Timer | undefined;

  constructor(shared: Cluster) {
    this.shared = shared;
    this.clock = shared.options.platform.clock;
  }

  clusterOf(topic: string, bufferedBytes: number, pinned?: Cluster): Cluster {
    const { shared, topics } = this;
    if (bufferedBytes > BACKLOG_BYTES) topics.add(topic);
    const main = shared.currentConnection();
    const hasLowQuota = main && main.writes.windowBytes <= BACKLOG_BYTES;
    const wantsSecond = pinned?.isOpen() ? pinned !== shared : topics.has(topic) && !hasLowQuota;
    if (!wantsSecond) return shared;
    if (main) {
      this.user = main.hello.user;
      if (!this.second && this.clock.monotonic() >= this.backoffUntilMs) this.connect(main);
    }
    const hello = this.second?.currentConnection()?.hello;
    if (!hello) return shared;
    if (hello.user !== this.user) this.failed('It logged in as another user.');
    else if (hello.clusterId !== shared.clusterId) this.failed('It leads to another cluster.');
    this.isUsed = true;
    return this.second ?? shared;
  }

  /** A batch loses no time by waiting here instead of behind a backlog in the shared socket. */
  holds(topic: string): boolean {
    if (!this.second || this.second.isConnected() || !this.topics.has(topic)) return false;
    const unsentBytes = this.shared.currentConnection()?.bufferedBytes ?? 0;
    return unsentBytes > BACKLOG_BYTES || this.clock.monotonic() < this.waitUntilMs;
  }

  drained(topic: string): void {
    this.topics.delete(topic);
  }

  async close(): Promise<void> {
    const { second } = this;
    this.second = undefined;
    this.idleCheck?.cancel();
    await second?.disconnect();
  }

  private connect(main: FlotillaConnection): void {
    const second = this.shared.second(main);
    const failed = (error: unknown): void => {
      if (this.second === second) this.failed(String(error));
    };
    this.second = second;
    this.waitUntilMs = this.clock.monotonic() + CONNECT_WAIT_MS;
    this.closeIfIdle();
    second.onConnection({
      // The broker names the quota only after the first writes, and those would overdraw it.
      connected: ({ writes }) =>
        writes.update(0, this.shared.currentConnection()?.writes.windowBytes ?? 0),
      refused: failed,
    });
    second.connect().catch(failed);
  }

  private failed(error: string): void {
    // An outage of all brokers is no reason to stay on the shared connection afterward.
    if (this.shared.isConnected()) {
      this.backoffUntilMs = this.clock.monotonic() + BACKOFF_MS;
      this.shared.options.logger.info('No second connection for a backlog', { error });
    }
    void this.close();
  }

  private closeIfIdle(): void {
    this.isUsed = false;
    this.idleCheck = this.clock.setTimer(IDLE_MS, () => {
      if (this.isUsed || this.topics.size > 0) this.closeIfIdle();
      else void this.close();
    });
  }
}
