/**
 * Compacts this broker's logs one at a time, in rounds. Each log that is due gets one pass per
 * round, dirtiest first. A log that cannot be compacted reports why, and does not block the others.
 */
import { messageOf } from '../../base/error-message.ts';
import { SipHash, SIP_KEY_BYTES } from '../../base/sip-hash.ts';
import type { CompactionStatus } from '../../model/compaction-status.ts';
import type { Position } from '../../model/log-position.ts';
import { isSamePosition } from '../../model/log-position.ts';
import { CompactionPass } from '../../partition/compaction/compaction-pass.ts';
import {
  needOf,
  progressOf,
  type CompactionNeed,
  type CompactionSettings,
} from '../../partition/compaction/compaction-priority.ts';
import { CompactionRound } from '../../partition/compaction/compaction-round.ts';
import { CompactionThrottle } from '../../partition/compaction/compaction-throttle.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Random } from '../../platform/random.ts';
import { LogDamage } from '../../storage/log.ts';
import type { ClusterTime } from '../time/cluster-time.ts';

export interface CompactionSchedulerOptions {
  /** How long to wait before checking again when no log needs compaction. */
  readonly backoffMs: number;
  readonly memoryBytes: number;
  readonly bytesPerSecond: number;
  /** The minimum time between two passes over one log. */
  readonly swapIntervalMs: number;
}

export interface CompactionSchedulerModules {
  readonly clock: Clock;
  readonly random: Pick<Random, 'bytes'>;
  readonly logger: Logger;
  readonly replicas: () => Iterable<Replica>;
  readonly clusterTime: Pick<ClusterTime, 'latestDate' | 'ageOf'>;
  /** Resolves when this broker has all metadata that was committed before the call. */
  readonly metadataCaughtUp: () => Promise<void>;
  /**
   * Returns the compaction settings of a replica. Undefined if the topic is not compacted, or
   * compaction is not allowed yet.
   */
  readonly settingsOf: (replica: Replica) => CompactionSettings | undefined;
}

/** The backoff after a failed pass, as a multiple of `backoffMs`. */
const FAILURE_PAUSES = 20;

const UNCONFIRMED =
  "it cannot confirm the topic's config with the controller; compaction resumes when it can";

/** Per-replica state that is kept between checks. Times are on the monotonic clock. */
interface Known {
  end: Position;
  /**
   * When the log end last changed, as observed by these checks. It shows how long the log has been
   * idle.
   */
  sinceMs: number;
  pausesUntilMs: number;
  obstacle: string | undefined;
  /**
   * True if the last pass stopped early because it could not fit all keys into memory. The next
   * pass then continues from that point, even if the dirty ratio is below the topic's minimum.
   */
  isHalfDone: boolean;
  /**
   * True if the last pass found corrupt data, and the first attempt to repair it failed. Once the
   * data is repaired, compaction resumes without waiting for the rest of its backoff.
   */
  awaitsRepair?: boolean;
  /** The running round, if it includes this log. */
  round?: CompactionRound | undefined;
  /** True if the last round that included this log fell behind, and the log is due again. */
  wasBehind?: boolean;
}

interface Candidate {
  readonly replica: Replica;
  readonly settings: CompactionSettings;
  readonly need: CompactionNeed;
}

export class CompactionScheduler {
  private readonly options: CompactionSchedulerOptions;
  private readonly modules: CompactionSchedulerModules;
  private readonly known = new WeakMap<Replica, Known>();
  private readonly rate: CompactionThrottle;
  private round: CompactionRound | undefined;
  private hash: SipHash | undefined;
  private timer: Timer | undefined;
  private stopped = false;

  constructor(options: CompactionSchedulerOptions, modules: CompactionSchedulerModules) {
    this.options = options;
    this.modules = modules;
    this.rate = new CompactionThrottle(
      options.bytesPerSecond,
      modules.clock,
      () => this.round?.urgency ?? 0,
    );
  }

  start(): void {
    if (this.stopped) return;
    this.timer = this.modules.clock.setTimer(this.options.backoffMs, () => {
      void this.compactAll().finally(() => this.start());
    });
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
  }

  /** Call this when a replica opens. */
  attach(replica: Replica): void {
    replica.compaction.describe = () => this.statusOf(replica);
  }

  private statusOf(replica: Replica): CompactionStatus | undefined {
    if (this.modules.settingsOf(replica) === undefined || replica.faultReason !== undefined)
      return undefined;
    const { obstacle, round, wasBehind = false } = this.known.get(replica) ?? {};
    return {
      ...progressOf(replica.log.rewriter),
      ...((wasBehind || round?.isBehind === true) && { isBehind: true }),
      ...(obstacle === undefined ? {} : { obstacle }),
    };
  }

  private async compactAll(): Promise<void> {
    for (let due = this.dueLogs(); due.length > 0; due = this.dueLogs()) {
      const parts = due.map(({ replica, need }) => ({ ...need, rewriter: replica.log.rewriter }));
      const round = new CompactionRound(parts, this.modules.clock);
      const states = due.map(({ replica }) => this.known.get(replica)!);
      this.round = round;
      for (const known of states) known.round = round;
      for (const { replica } of due) {
        if (this.stopped) return;
        // Check the log again, because the earlier passes of this round may have taken a long time.
        const candidate = this.inspect(replica);
        if (candidate?.need.isDue === true) await this.compact(candidate);
      }
      for (const known of states)
        Object.assign(known, { round: undefined, wasBehind: round.isBehind });
    }
  }

  /** Returns the logs that are due, dirtiest first. */
  private dueLogs(): Candidate[] {
    return Array.from(this.modules.replicas(), (replica) => this.inspect(replica))
      .flatMap((candidate) => (candidate?.need.isDue === true ? [candidate] : []))
      .sort((a, b) => b.need.dirtyRatio - a.need.dirtyRatio);
  }

  private inspect(replica: Replica, committed = replica.commitIndex): Candidate | undefined {
    const { clock, settingsOf, clusterTime } = this.modules;
    const settings = settingsOf(replica);
    if (settings === undefined || replica.faultReason !== undefined) return undefined;
    const nowMs = clock.monotonic();
    const known = this.watch(replica, nowMs);
    const wanted = known.isHalfDone ? { ...settings, minCleanableDirtyRatio: 0 } : settings;
    const { closed, open, compacted } = replica.log.rewriter;
    // Leave out the active segment while a write is waiting for disk space, because the segment
    // cannot be closed then. Compacting the closed segments may still free some space.
    const segments = { closed, open: replica.log.isWaiting ? undefined : open, compacted };
    const need = needOf(segments, wanted, {
      ageOf: clusterTime.ageOf,
      committed,
      firstOpenOffset: replica.producers?.firstUndecidedOffset,
      heldFrom: replica.compaction.heldFrom,
      cleanEverywhere: replica.compaction.cleanEverywhere.offset,
      idleMs: nowMs - known.sinceMs,
    });
    // Clear the error of the last failed pass if the log no longer needs compaction.
    if (!need.isDue) Object.assign(known, { obstacle: undefined, wasBehind: false });
    if (known.awaitsRepair && replica.repairs.obstacle === undefined) {
      known.awaitsRepair = false;
      known.pausesUntilMs = nowMs;
    }
    return nowMs < known.pausesUntilMs || replica.compaction.isPaused
      ? undefined
      : { replica, settings, need };
  }

  private watch(replica: Replica, nowMs: number): Known {
    const end = replica.log.lastPosition;
    const known = this.known.getOrInsertComputed(replica, () => ({
      end,
      sinceMs: nowMs,
      pausesUntilMs: 0,
      obstacle: undefined,
      isHalfDone: false,
    }));
    if (!isSamePosition(known.end, end)) known.sinceMs = nowMs;
    known.end = end;
    return known;
  }

  private async compact({ replica, need }: Candidate): Promise<void> {
    const { clock, logger } = this.modules;
    const known = this.known.get(replica)!;
    let pauseMs = this.options.swapIntervalMs;
    try {
      if (need.needsOpen) await replica.log.rewriter.closeOpen();
      // This broker's copy of the topic config might be stale, so catch up with the metadata first.
      //
      // Read the commit index before catching up, and compact only up to that index. Suppose that
      // an operator turns compaction off just after the catch-up. This broker might still see the
      // old config, but it will not compact any records that were written after the change.
      const committed = replica.commitIndex;
      if (await this.confirmMetadata()) {
        await this.passOver(this.inspect(replica, committed));
        known.obstacle = undefined;
      } else {
        known.obstacle = UNCONFIRMED;
        pauseMs = this.options.backoffMs;
      }
    } catch (error) {
      if (this.shouldContinue(replica) && !isGone(error)) {
        const reason = messageOf(error);
        known.obstacle = reason;
        pauseMs = FAILURE_PAUSES * this.options.backoffMs;
        logger.warn('log-not-compacted', { partition: replica.options.name, reason });
        if (error instanceof LogDamage) void this.resumeAfterRepair(replica, error);
      }
    }
    known.pausesUntilMs = clock.monotonic() + pauseMs;
  }

  private async resumeAfterRepair(replica: Replica, damage: LogDamage): Promise<void> {
    const isRepaired = await replica.repairs.found(damage);
    const known = this.known.get(replica)!;
    known.awaitsRepair = !isRepaired;
    if (isRepaired) known.pausesUntilMs = this.modules.clock.monotonic() + this.options.backoffMs;
  }

  private confirmMetadata(): Promise<boolean> {
    return this.modules.metadataCaughtUp().then(
      () => true,
      () => false,
    );
  }

  private async passOver(candidate: Candidate | undefined): Promise<void> {
    if (candidate === undefined || !candidate.need.isDue || candidate.need.needsOpen) return;
    const { replica, settings, need: ready } = candidate;
    const { clock, logger, random, clusterTime } = this.modules;
    const { rewriter } = replica.log;
    const options = {
      memoryBytes: this.options.memoryBytes,
      deleteRetentionMs: settings.deleteRetentionMs,
      batchBytesMax: settings.maxMessageBytes,
      endsKey: settings.endsKey,
    };
    const shouldContinue = (): boolean => this.shouldContinue(replica);
    this.hash ??= new SipHash(random.bytes(SIP_KEY_BYTES));
    const { hash, rate } = this;
    const modules = { clock, hash, rate, shouldContinue, time: clusterTime };
    const startedMs = clock.monotonic();
    const bytesBefore = progressOf(rewriter).closedBytes;
    const pass = new CompactionPass(replica, options, modules);
    if (!(await pass.run(ready.segments))) return;
    const { nextOffset } = ready.segments.at(-1)!.to;
    this.known.get(replica)!.isHalfDone = rewriter.compacted.passedTo < nextOffset;
    logger.info('log-compacted', {
      partition: replica.options.name,
      ms: Math.round(clock.monotonic() - startedMs),
      bytesBefore,
      bytes: rewriter.closed.reduce((sum, { bytes }) => sum + bytes, 0),
    });
  }

  private shouldContinue(replica: Replica): boolean {
    return (
      !this.stopped &&
      replica.faultReason === undefined &&
      this.modules.settingsOf(replica) !== undefined
    );
  }
}

/** True if retention or a client has deleted the records that the pass was about to read. */
function isGone(error: unknown): boolean {
  return error instanceof LogDamage && error.kind === 'gone';
}
