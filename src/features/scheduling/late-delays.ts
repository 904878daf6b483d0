/**
 * Corrects the due times of delays that began while two clocks disagreed. They count from the
 * later one (`ClusterTime.startOfDelay`), and delivery waits for the earlier one.
 *
 * The leader also measures such a delay on its monotonic clock, which a pause can only hold back. It
 * stores the record again with an earlier due time once that delay has passed, or the clocks agree.
 * A new leader measures the whole delay again.
 */
import type { ClusterTime } from '../../cluster/time/cluster-time.ts';
import { messageOf as reasonOf } from '../../base/error-message.ts';
import { retryInBackground } from '../../platform/background-retry.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Entry } from './pending-record-index.ts';
import { decodeStored, encodeRewritten, topicIdOf } from './records.ts';
import type { Change, SchedulerLog } from './scheduler-log.ts';
import type { SchedulerState, Target } from './scheduler-state.ts';

interface Modules {
  readonly clock: Clock;
  readonly clusterTime: ClusterTime;
  readonly logger: Logger;
}

interface Correction extends Entry {
  readonly dueMs: number;
}

const CHECK_MS = 1000;
/** NTP may speed up the monotonic clock by a twelfth while it corrects the time. */
const ELAPSED_SHARE = 0.9;
/** Reading one record reads its whole batch. */
const BATCH_BYTES = 16 * 1024;

export class LateDelays {
  private readonly log: SchedulerLog;
  private readonly state: SchedulerState;
  private readonly modules: Modules;
  private readonly wake: (target: Target) => void;
  private readonly stopping = new AbortController();
  private isWatching = false;

  constructor(
    log: SchedulerLog,
    state: SchedulerState,
    modules: Modules,
    wake: (target: Target) => void,
  ) {
    this.log = log;
    this.state = state;
    this.modules = modules;
    this.wake = wake;
  }

  /** Call this after a change that may have added to `SchedulerState.lateDelays`. */
  watch(): void {
    const isDone = (): boolean => this.state.lateDelays.size === 0 || !this.log.isActive;
    if (this.isWatching || isDone()) return;
    this.isWatching = true;
    const { clock, logger } = this.modules;
    void retryInBackground(
      {
        clock,
        signal: this.stopping.signal,
        delayMs: () => CHECK_MS,
        warn: (error) => logger.warn('delays-not-corrected', { reason: reasonOf(error) }),
      },
      async () => {
        if (!isDone()) await this.check();
        this.isWatching = !isDone();
        return !this.isWatching;
      },
    );
  }

  stop(): void {
    this.stopping.abort();
  }

  private async check(): Promise<void> {
    const { clock, clusterTime } = this.modules;
    const { earliestMs } = await clusterTime.read();
    const isSettled = clusterTime.isSettled && !clusterTime.isOpen;
    const fromMs = isSettled ? clusterTime.startOfDelay() : earliestMs;
    const nowMs = clock.monotonic();
    const corrections: Correction[] = [];
    for (const { slot, offset, delayMs, sinceMs } of this.state.lateDelays.values()) {
      const leftMs = delayMs - ELAPSED_SHARE * (nowMs - sinceMs);
      if (isSettled || leftMs <= 0)
        corrections.push({ slot, offset, dueMs: Math.ceil(fromMs + leftMs) });
    }
    let batch: [Entry, Change, number][] = [];
    let bytes = 0;
    const flush = async (): Promise<void> => {
      // A record may have been replaced, cancelled or delivered during the read.
      const current = batch.filter(([entry]) => this.state.index.isCurrent(entry));
      [batch, bytes] = [[], 0];
      if (current.length === 0) return;
      this.state.write(current.map(([, change]) => change));
      for (const [, { key }, partition] of current)
        this.wake(this.state.target(topicIdOf(key), partition));
      await this.log.committed();
    };
    for await (const [correction, record] of this.log.read(corrections)) {
      if (record?.key == null || record.value == null) continue;
      const stored = decodeStored(record.value);
      const { partition } = stored;
      const dueMs = Math.min(stored.dueMs, correction.dueMs);
      const value = encodeRewritten({ ...stored, dueMs }, correction.offset);
      batch.push([correction, { key: record.key, value }, partition]);
      bytes += value.length;
      if (bytes >= BATCH_BYTES) await flush();
    }
    await flush();
  }
}
