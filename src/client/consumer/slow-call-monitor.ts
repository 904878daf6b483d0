import type { Timer } from '../../platform/clock.ts';
import type { ConsumerContext } from './consumer-context.ts';
import type { Worker } from './partition-worker.ts';

const SLOW_MS = 60_000;
const CHECK_MS = 5000;

/** Logs a call that has run for a minute, once. It polls, because a timer per call is too slow. */
export class SlowCallMonitor {
  private readonly context: ConsumerContext;
  /** Includes the workers of revoked partitions, as long as a call of theirs is running. */
  private readonly workers = new Set<Worker>();
  private timer: Timer | undefined;

  constructor(context: ConsumerContext) {
    this.context = context;
  }

  watch(worker: Worker): void {
    this.workers.add(worker);
    this.timer ??= this.context.platform.clock.setTimer(CHECK_MS, () => this.check());
  }

  stop(): void {
    this.timer?.cancel();
  }

  private check(): void {
    const { platform, logger } = this.context;
    const nowMs = platform.clock.monotonic();
    this.timer = platform.clock.setTimer(CHECK_MS, () => this.check());
    for (const worker of this.workers) {
      const { calls } = worker;
      if (calls.length === 0 && worker.isStopped) this.workers.delete(worker);
      for (const call of calls) {
        if (nowMs - (call.seenMs ??= nowMs) < SLOW_MS) continue;
        call.seenMs = Infinity;
        const { topic, partition, offset } = call;
        logger.warn(
          `${offset === undefined ? 'startAt' : 'The handler'} has been running for a minute, and later records wait for it; give its calls a timeout`,
          { topic, partition, offset },
        );
      }
    }
  }
}
