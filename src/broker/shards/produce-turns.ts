/**
 * Lets a shard check batches for only a part of each turn. The main thread takes requests faster than a shard can decompress
 * them, and ticks and Raft messages that waited behind all of them would cause elections. So these overtake the batches that
 * wait here, as they would overtake those in a socket. The doors and unawaited-batches.ts bound how many wait, and
 * `afterWaiting` drops those that a door has given up.
 */
import type { Clock } from '../../platform/clock.ts';
import type { Channel } from '../../platform/threads.ts';
import type { ProduceRequest } from '../api.ts';

/** Well below a tick. */
const TURN_MS_MAX = 4;
/** With acks 1 a client may name a time-out of 0, and still expects its batch to be written. */
const PATIENCE_MS_MIN = 1000;

/**
 * The request with the time that is left, or undefined if it is too late. Its producer then sends the batch again, and a shard
 * that checked every copy would fall further and further behind. With acks 0 nobody sends it again.
 */
export function afterWaiting(
  request: ProduceRequest,
  waitedMs: number,
): ProduceRequest | undefined {
  const { acks, timeoutMs } = request;
  if (waitedMs === 0 || acks === 0) return request;
  if (waitedMs >= Math.max(timeoutMs, PATIENCE_MS_MIN)) return undefined;
  return { ...request, timeoutMs: Math.max(timeoutMs - waitedMs, 0) };
}

export class ProduceTurns {
  private readonly clock: Pick<Clock, 'monotonic'>;
  private readonly channel: Pick<Channel, 'atEndOfTurn'>;
  private waiting: ((() => void) | undefined)[] = [];
  private done = 0;
  /** Undefined until the first batch of a turn. */
  private untilMs: number | undefined;

  constructor(clock: Pick<Clock, 'monotonic'>, channel: Pick<Channel, 'atEndOfTurn'>) {
    this.clock = clock;
    this.channel = channel;
  }

  /** Calls `produce` now or in a later turn, in the order of the calls. It must not throw. */
  run<T>(produce: () => Promise<T>): Promise<T> {
    if (this.waiting.length === 0 && this.hasTime()) return produce();
    return new Promise((resolve) => this.waiting.push(() => resolve(produce())));
  }

  private hasTime(): boolean {
    const nowMs = this.clock.monotonic();
    if (this.untilMs !== undefined) return nowMs < this.untilMs;
    this.untilMs = nowMs + TURN_MS_MAX;
    this.channel.atEndOfTurn(() => this.nextTurn());
    return true;
  }

  private nextTurn(): void {
    const { waiting } = this;
    this.untilMs = undefined;
    for (; this.done < waiting.length && this.hasTime(); this.done += 1) {
      waiting[this.done]!();
      // It refers to the batch.
      waiting[this.done] = undefined;
    }
    if (2 * this.done < waiting.length) return;
    this.waiting = waiting.slice(this.done);
    this.done = 0;
  }
}
