/**
 * Tells a reader what it would otherwise keep asking for: that the broker is alive, and how many
 * partitions its topic has. A subscription requests this with `keep_alive_ms`.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { partitionCountOf } from '../../api/partition-count.ts';
import type { Timer } from '../../platform/clock.ts';
import type { ConnectionGuard } from '../../platform/connection-guard.ts';
import { encodeResponse } from '../../protocol/client-frame.ts';
import type { SharedTimers } from '../shared-timers.ts';
import type { ResponseChunks } from './execute-request.ts';

export interface NotifiedSession {
  readonly guard: ConnectionGuard;
  readonly hasUnsentFrames: boolean;
  notify(frame: ResponseChunks): void;
}

interface FollowedTopic {
  readonly subscriptions: Set<number>;
  /** The count that the first of the subscriptions was told. */
  told?: number | undefined;
}

const INTERVAL_MS_MIN = 500;
const INTERVAL_MS_MAX = 20_000;
const PARTITIONS_CHECK_MS = 5000;

export class IdleNotices {
  private readonly broker: BrokerApi;
  private readonly timers: SharedTimers;
  private readonly session: NotifiedSession;
  private readonly topics = new Map<string, FollowedTopic>();
  private intervalMs = INTERVAL_MS_MAX;
  private running: Timer[] = [];

  constructor(broker: BrokerApi, timers: SharedTimers, session: NotifiedSession) {
    this.broker = broker;
    this.timers = timers;
    this.session = session;
  }

  add(id: number, topic: string, keepAliveMs: number): void {
    const followed = this.topics.get(topic) ?? { subscriptions: new Set() };
    followed.subscriptions.add(id);
    this.topics.set(topic, followed);
    const intervalMs = Math.max(Math.min(this.intervalMs, keepAliveMs), INTERVAL_MS_MIN);
    if (this.running.length > 0 && intervalMs === this.intervalMs) return;
    this.stop();
    this.intervalMs = intervalMs;
    const { timers, session } = this;
    this.running = [
      timers.repeat(
        intervalMs,
        session.guard.wrap(() => this.keepAlive()),
      ),
      timers.repeat(
        PARTITIONS_CHECK_MS,
        () => void this.checkPartitions().catch(session.guard.fail),
      ),
    ];
  }

  delete(id: number, topic: string): void {
    const followed = this.topics.get(topic);
    if (!followed?.subscriptions.delete(id)) return;
    followed.told = undefined;
    if (followed.subscriptions.size === 0) this.topics.delete(topic);
    if (this.topics.size === 0) this.stop();
  }

  private stop(): void {
    for (const timer of this.running.splice(0)) timer.cancel();
  }

  private keepAlive(): void {
    // A client that does not read must not make the send queue grow.
    if (this.session.hasUnsentFrames) return;
    // The id tells it from the notice that the broker is busy with a request.
    const [followed] = this.topics.values();
    const [id] = followed!.subscriptions;
    this.session.notify(encodeResponse(id!, { onTheWay: {} }));
  }

  private async checkPartitions(): Promise<void> {
    const topics = await this.broker
      .describeTopics([...this.topics.keys()], { only: [] })
      .catch(() => []);
    for (const topic of topics) {
      const followed = this.topics.get(topic.name);
      const count = partitionCountOf(topic);
      if (followed === undefined || count === followed.told) continue;
      if (topic.error && topic.error.name !== 'UNKNOWN_TOPIC_OR_PARTITION') continue;
      followed.told = count;
      const [id] = followed.subscriptions;
      this.session.notify(encodeResponse(id!, { partitionCount: count }));
    }
  }
}
