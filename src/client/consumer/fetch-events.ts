/**
 * Emits the fetch events of kafkajs, although the broker pushes records. Programs take two
 * `FETCH_START` events without a batch between them for the end of their topics. So after the first
 * one, it is emitted only after a batch, or while there is nothing to handle.
 */
import { durationMsOf } from '../../model/duration.ts';
import type { Timer } from '../../platform/clock.ts';
import { toNumber } from '../parse-numbers.ts';
import type { ConsumerConfig } from '../types/consumer.ts';
import type { ConsumerContext } from './consumer-context.ts';

const WAIT_MS = 5000;
const WAIT_MS_MIN = 50;
const WAIT_MS_MAX = 300_000;

export class FetchEvents {
  private readonly context: ConsumerContext;
  private state: 'new' | 'waiting' | 'fetched' = 'new';
  private sinceMs = 0;
  private timer: Timer | undefined;

  constructor(context: ConsumerContext) {
    this.context = context;
  }

  subscribed(nodeId: number): void {
    if (this.state === 'new') this.begin(nodeId);
  }

  received(nodeId: number, numberOfBatches: number): void {
    const nowMs = this.context.platform.clock.monotonic();
    const duration = Math.round(nowMs - this.sinceMs);
    this.sinceMs = nowMs;
    this.state = 'fetched';
    this.context.emitter.emit('consumer.fetch', { numberOfBatches, duration, nodeId });
  }

  consumed(nodeId: number): void {
    if (this.state === 'fetched') this.begin(nodeId);
  }

  /** Reports an empty fetch every `maxWaitTimeInMs` while the consumer is idle. */
  watch({ maxWaitTimeInMs: given }: ConsumerConfig, isIdle: () => boolean): void {
    const { platform, emitter, cluster } = this.context;
    const wantedMs = durationMsOf(given ?? WAIT_MS) ?? (toNumber(given) || WAIT_MS);
    const waitMs = Math.min(Math.max(wantedMs, WAIT_MS_MIN), WAIT_MS_MAX);
    const check = (): void => {
      const leftMs = Math.ceil(this.sinceMs + waitMs - platform.clock.monotonic());
      this.timer = platform.clock.setTimer(leftMs > 0 ? leftMs : waitMs, check);
      const nodeId = cluster.currentConnection()?.hello.nodeId;
      const isWatched =
        emitter.hasListeners('consumer.fetch') || emitter.hasListeners('consumer.fetch_start');
      if (leftMs > 0 || nodeId === undefined || !isWatched || !isIdle()) return;
      this.subscribed(nodeId);
      this.received(nodeId, 0);
      // A listener may have resumed a partition, or stopped the consumer.
      if (isIdle()) this.begin(nodeId);
    };
    this.timer = platform.clock.setTimer(waitMs, check);
  }

  stop(): void {
    this.timer?.cancel();
  }

  private begin(nodeId: number): void {
    this.state = 'waiting';
    this.sinceMs = this.context.platform.clock.monotonic();
    this.context.emitter.emit('consumer.fetch_start', { nodeId });
  }
}
