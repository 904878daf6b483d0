/**
 * Reopens a replica whose log failed or could not be opened, and retries with backoff. The cause
 * might be transient, such as a faulty cable or disk controller, or an overloaded machine.
 *
 * Reopening runs the same log recovery as a broker start. So the replica does not rely on unsynced
 * data, which the kernel might have dropped from the page cache.
 */
import { messageOf } from '../base/error-message.ts';
import { partitionKey, type PartitionKey } from '../model/topic-partition.ts';
import type { Position } from '../model/log-position.ts';
import type { Replica } from '../partition/replica.ts';
import { backoffMs } from '../platform/timers.ts';
import type { Clock, Timer } from '../platform/clock.ts';
import { DiskFault } from '../platform/disk.ts';
import type { Logger } from '../platform/logger.ts';
import type { HardStateStore } from '../storage/hard-state.ts';
import type { LogSettings } from '../storage/log.ts';
import type { FailedReplicas } from './failed-replicas.ts';
import type { PartitionSpec } from './multi-raft-options.ts';

export interface ReplicaReopenerModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly hardState: HardStateStore;
  readonly failures: FailedReplicas;
  /**
   * Opens a replica. Its state machine has already applied the log up to the position `applied`.
   */
  readonly open: (spec: PartitionSpec, applied: Position | undefined) => Promise<unknown>;
  /** Closes a replica but keeps its files. Does nothing if it is already closed. */
  readonly close: (failed: Replica) => Promise<void>;
}

const BACKOFF = { initialMs: 5000, maxMs: 10 * 60_000 };
/**
 * After this many failed reads, a disk sector is considered permanently bad, and it is better to
 * rebuild the replica from another broker.
 */
const READS_MAX = 3;

interface Attempt {
  /** The number of failed attempts in a row. */
  readonly count: number;
  readonly startsMs: number;
  timer: Timer | undefined;
}

export class ReplicaReopener {
  private readonly modules: ReplicaReopenerModules;
  /** The options with which to reopen each partition. They include its latest log settings. */
  private readonly specs = new Map<PartitionKey, PartitionSpec>();
  private readonly attempts = new Map<PartitionKey, Attempt>();
  /**
   * The open or close operation that is in progress for each replica. `giveUp` waits for this
   * operation, so that the replica's files can then be deleted safely.
   */
  private readonly inFlight = new Map<PartitionKey, Promise<unknown>>();
  private stopped = false;

  constructor(modules: ReplicaReopenerModules) {
    this.modules = modules;
  }

  opening(spec: PartitionSpec): void {
    this.specs.set(partitionKey(spec.id), spec);
  }

  configured(key: PartitionKey, settings: LogSettings): void {
    const spec = this.specs.get(key);
    if (spec !== undefined) this.specs.set(key, { ...spec, settings });
  }

  notOpened({ id, topic }: PartitionSpec, error: unknown, applied?: Position): void {
    const { failures, logger } = this.modules;
    const key = partitionKey(id);
    this.later(key, () => this.open(key, applied));
    const reason = messageOf(error);
    const isUnreadable = error instanceof DiskFault && error.kind === 'io';
    const count = this.attempts.get(key)?.count ?? 0;
    failures.notOpened(key, { reason, isLost: isUnreadable && count >= READS_MAX });
    logger.error('replica-not-opened', { partition: `${topic}/${id.partition}`, reason });
  }

  logFailed(replica: Replica): void {
    const { key } = replica;
    this.later(key, async () => {
      // It is safe to reopen the log even if closing fails, because the old replica no longer
      // writes to it.
      await this.withFiles(key, this.modules.close(replica)).catch((error: unknown) => {
        this.modules.logger.warn('log-not-closed', { reason: String(error) });
      });
      await this.open(key, replica.applied);
    });
  }

  /**
   * Cancels reopening. Once this resolves, nothing opens the replica's files, so they can be
   * deleted.
   */
  async giveUp(key: PartitionKey): Promise<void> {
    const attempt = this.attempts.get(key);
    this.specs.delete(key);
    this.attempts.delete(key);
    attempt?.timer?.cancel();
    await this.inFlight.get(key)?.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await Promise.all([...this.attempts.keys()].map((key) => this.giveUp(key)));
  }

  private async open(key: PartitionKey, applied: Position | undefined): Promise<void> {
    const { hardState, open } = this.modules;
    const attempt = this.attempts.get(key);
    const wanted = (): PartitionSpec | undefined => {
      return attempt !== undefined && this.attempts.get(key) === attempt
        ? this.specs.get(key)
        : undefined;
    };
    try {
      // Write the term and vote again, because the reopened replica assumes that they are durable.
      //
      // This write is deliberately not tracked by `withFiles`. It can block for as long as the disk
      // is full, and canceling the reopen (`giveUp`) would then have to wait for it.
      const last = wanted() && hardState.read(key);
      if (last !== undefined) await hardState.write(key, last);
      const spec = wanted();
      if (spec !== undefined) await this.withFiles(key, open(spec, applied));
    } catch (error) {
      const spec = wanted();
      if (spec !== undefined) this.notOpened(spec, error, applied);
    }
  }

  private async withFiles(key: PartitionKey, step: Promise<unknown>): Promise<void> {
    this.inFlight.set(key, step);
    try {
      await step;
    } finally {
      this.inFlight.delete(key);
    }
  }

  /**
   * Schedules a retry with twice the previous delay, or with the initial delay if the last attempt
   * was long ago.
   */
  private later(key: PartitionKey, open: () => Promise<void>): void {
    const { clock } = this.modules;
    const last = this.attempts.get(key);
    if (this.stopped || last?.timer !== undefined) return;
    const nowMs = clock.monotonic();
    const isNew = last === undefined || nowMs - last.startsMs > 2 * BACKOFF.maxMs;
    const retries = isNew ? 0 : last.count;
    const delayMs = backoffMs(retries, BACKOFF);
    const attempt: Attempt = {
      count: retries + 1,
      startsMs: nowMs + delayMs,
      timer: clock.setTimer(delayMs, () => {
        attempt.timer = undefined;
        void open();
      }),
    };
    this.attempts.set(key, attempt);
  }
}
