import { messageOf } from '../../base/error-message.ts';
import { backoffMs } from '../../platform/timers.ts';
import type { ArchiveContext } from './context.ts';

type Modules = Pick<ArchiveContext, 'clock' | 'config' | 'random' | 'failed'>;

const RETRY_MS_MAX = 30_000;

/** An exponential backoff with jitter, which is never longer than the upload interval. */
export function retryDelayMs(failures: number, { config, random }: Modules): number {
  const maxMs = Math.min(config.remoteUploadIntervalMs, RETRY_MS_MAX);
  const delayMs = backoffMs(failures, { initialMs: 200, maxMs });
  return random.integer(Math.floor(delayMs / 2), delayMs);
}

/**
 * Runs a task at a fixed interval, and retries sooner after a failure. It has no timer of its own,
 * so its owner must poll it.
 */
export class PeriodicTask {
  /** Why the last attempt failed. */
  problem: string | undefined;
  private readonly event: string;
  private readonly intervalMs: number;
  private readonly modules: Modules;
  private dueAtMs = -Infinity;
  private failures = 0;

  constructor(event: string, intervalMs: number, modules: Modules) {
    this.event = event;
    this.intervalMs = intervalMs;
    this.modules = modules;
  }

  async runIfDue(work: () => Promise<void>): Promise<void> {
    const { clock, failed } = this.modules;
    const startedMs = clock.monotonic();
    if (startedMs < this.dueAtMs) return;
    this.dueAtMs = Infinity;
    try {
      await work();
      this.dueAtMs = startedMs + this.intervalMs;
      this.problem = undefined;
      this.failures = 0;
    } catch (error) {
      this.dueAtMs = clock.monotonic() + retryDelayMs(this.failures++, this.modules);
      this.problem = messageOf(error).replace(/\.$/, '');
      failed(this.event, error);
    }
  }
}
