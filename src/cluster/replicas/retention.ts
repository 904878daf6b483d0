/**
 * Deletes expired segments from this broker's replicas. The check runs periodically. It also runs
 * right after a topic's retention changes, and while the disk is full, because in both cases an
 * operator is waiting for the space.
 */
import type { Replica } from '../../partition/replica.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { LogSettings } from '../../storage/log.ts';
import type { ClockJumps } from './clock-jumps.ts';

export interface RetentionModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly replicas: () => Iterable<Replica>;
  readonly skippedTime: Pick<ClockJumps, 'since'>;
  /** Resolves when this broker has all metadata that was committed before the call. */
  readonly metadataCaughtUp: () => Promise<void>;
  /**
   * Returns the replica's log settings, or undefined if the replica is closed or retention does not
   * apply to it.
   */
  readonly settingsOf: (replica: Replica) => LogSettings | undefined;
}

const POLL_MS = 1000;

export class Retention {
  private readonly intervalMs: number;
  private readonly modules: RetentionModules;
  private readonly lastSettings = new WeakMap<Replica, LogSettings>();
  /** When the next retention check is due, on the monotonic clock. */
  private dueAtMs: number;
  private isPostponed = false;
  private timer: Timer | undefined;
  private stopped = false;

  constructor(intervalMs: number, modules: RetentionModules) {
    this.intervalMs = intervalMs;
    this.modules = modules;
    this.dueAtMs = modules.clock.monotonic() + intervalMs;
  }

  start(): void {
    if (this.stopped) return;
    this.timer = this.modules.clock.setTimer(Math.min(POLL_MS, this.intervalMs), () => {
      void this.poll().finally(() => this.start());
    });
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
  }

  private async poll(): Promise<void> {
    const { clock, replicas, settingsOf } = this.modules;
    const limited: Replica[] = [];
    let isDue = this.isPostponed || clock.monotonic() >= this.dueAtMs;
    for (const replica of replicas()) {
      const settings = settingsOf(replica);
      if (settings === undefined) continue;
      const before = this.lastSettings.get(replica) ?? settings;
      this.lastSettings.set(replica, settings);
      if (settings.retentionMs < 0 && settings.retentionBytes < 0) continue;
      limited.push(replica);
      isDue ||=
        before.retentionMs !== settings.retentionMs ||
        before.retentionBytes !== settings.retentionBytes ||
        replica.log.obstacle !== undefined;
    }
    if (!isDue) return;
    if (limited.length > 0) await this.enforce(limited);
    else this.isPostponed = false;
    this.dueAtMs = clock.monotonic() + this.intervalMs;
  }

  /**
   * Deletes expired segments. It first catches up with the metadata log, because a broker that is
   * cut off from the controller might have stale retention configs.
   *
   * The configs could change again while the broker is catching up. So a record is deleted only if
   * it was already committed and expired when this method was called.
   */
  private async enforce(replicas: readonly Replica[]): Promise<void> {
    const { clock, logger, settingsOf, skippedTime } = this.modules;
    const nowMs = clock.now();
    const limits = new Map(replicas.map((replica) => [replica, replica.commitIndex]));
    if (!(await this.confirmMetadata())) return;
    for (const [replica, limit] of limits) {
      if (this.stopped) return;
      const settings = settingsOf(replica);
      if (settings === undefined) continue;
      // Apply the current settings to the log before deleting anything. Replica reconciliation (the
      // `ReplicaReconciler` class) also applies changed settings, but it handles one replica at a time and
      // may not have reached this one yet.
      replica.log.configure(settings);
      try {
        const { producers, commitIndex } = replica;
        await producers?.enforceRetention(nowMs, commitIndex, skippedTime.since, limit);
      } catch (error) {
        // Only warn, and continue with the other replicas. If a replica's log has failed, the log
        // reports that separately.
        logger.warn('retention-failed', { partition: replica.options.name, reason: String(error) });
      }
    }
  }

  private async confirmMetadata(): Promise<boolean> {
    try {
      await this.modules.metadataCaughtUp();
      this.isPostponed = false;
    } catch (error) {
      if (!this.isPostponed && !this.stopped) {
        this.modules.logger.warn('retention-postponed', {
          reason: String(error),
          consequence: 'no segment is deleted until the controller confirms the topic configs',
        });
      }
      this.isPostponed = true;
    }
    return !this.isPostponed;
  }
}
