/**
 * Gives a topic of a shared producer its own connection while it has a backlog. On the shared one,
 * every other topic would wait until the link or the quota has taken all batches in flight.
 *
 * Only the connection changes. A partition keeps its queue and its sequence numbers, and moves once
 * it has nothing in flight. Each connection is a `Cluster`, so it fails over and finds leaders.
 */
import type { Timer } from '../../platform/clock.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { TopicConnections } from '../producer/topic-connections.ts';

/** The most that a topic buffers for the shared connection. */
const SHARED_BYTES_MAX = 32 * 1024;
/** The same while the producer has only one topic, which then saves a handshake. It is one batch. */
const ALONE_BYTES_MAX = 1024 * 1024;
/** Further topics with a backlog share these. */
const CONNECTIONS_MAX = 8;
const IDLE_MS = 60_000;
/** After a failure to connect, backlogs use the shared connection for this long. */
const BACKOFF_MS = 10_000;

interface Usage {
  readonly topics: Set<string>;
  /** True if a partition has asked for the connection since `idleCheck` was set. */
  isUsed: boolean;
  idleCheck?: Timer;
}

export class BacklogConnections implements TopicConnections {
  private readonly shared: Cluster;
  private readonly open = new Map<Cluster, Usage>();
  private readonly byTopic = new Map<string, Cluster>();
  private firstTopic: string | undefined;
  private bytesMax = ALONE_BYTES_MAX;
  private backoffUntilMs = -Infinity;

  constructor(shared: Cluster) {
    this.shared = shared;
  }

  clusterOf(topic: string, bufferedBytes: number, pinned?: Cluster): Cluster {
    if ((this.firstTopic ??= topic) !== topic) this.bytesMax = SHARED_BYTES_MAX;
    const cluster =
      (pinned?.isOpen() ? pinned : this.byTopic.get(topic)) ??
      (bufferedBytes > this.bytesMax ? this.assign(topic) : this.shared);
    const usage = this.open.get(cluster);
    if (usage) usage.isUsed = true;
    return cluster;
  }

  drained(topic: string): void {
    const cluster = this.byTopic.get(topic);
    if (cluster === undefined) return;
    this.open.get(cluster)!.topics.delete(topic);
    this.byTopic.delete(topic);
  }

  failed(cluster: Cluster): void {
    // An outage of all brokers is no reason to stay on the shared connection afterward.
    if (this.open.has(cluster) && this.shared.isConnected()) {
      this.backoffUntilMs = this.shared.options.platform.clock.monotonic() + BACKOFF_MS;
    }
    void this.disconnect(cluster);
  }

  async close(): Promise<void> {
    await Promise.all([...this.open.keys()].map((cluster) => this.disconnect(cluster)));
  }

  private assign(topic: string): Cluster {
    const { open, shared } = this;
    const sizeOf = (cluster: Cluster): number => open.get(cluster)!.topics.size;
    // After an outage, an idle one may still be waiting for its next attempt to reconnect.
    for (const cluster of open.keys()) {
      if (sizeOf(cluster) === 0 && !cluster.isConnected()) void this.disconnect(cluster);
    }
    const [leastUsed] = [...open.keys()].sort((a, b) => sizeOf(a) - sizeOf(b));
    const isReused = leastUsed && (sizeOf(leastUsed) === 0 || open.size >= CONNECTIONS_MAX);
    const cluster = isReused ? leastUsed : this.connect();
    if (cluster === undefined) return shared;
    open.get(cluster)!.topics.add(topic);
    this.byTopic.set(topic, cluster);
    return cluster;
  }

  private connect(): Cluster | undefined {
    const { options } = this.shared;
    const firstUrl = this.shared.currentConnection()?.url;
    if (!firstUrl || options.platform.clock.monotonic() < this.backoffUntilMs) return undefined;
    const cluster = new Cluster({ ...options, firstUrl, retry: { ...options.retry, retries: 0 } });
    const usage = { topics: new Set<string>(), isUsed: false };
    this.open.set(cluster, usage);
    this.closeIfIdle(cluster, usage);
    cluster.connect().catch(() => this.failed(cluster));
    return cluster;
  }

  private closeIfIdle(cluster: Cluster, usage: Usage): void {
    usage.isUsed = false;
    usage.idleCheck = this.shared.options.platform.clock.setTimer(IDLE_MS, () => {
      if (usage.isUsed || usage.topics.size > 0) this.closeIfIdle(cluster, usage);
      else void this.disconnect(cluster);
    });
  }

  private async disconnect(cluster: Cluster): Promise<void> {
    const usage = this.open.get(cluster);
    if (usage === undefined) return;
    this.open.delete(cluster);
    usage.idleCheck?.cancel();
    for (const topic of usage.topics) this.byTopic.delete(topic);
    await cluster.disconnect();
  }
}
