/**
 * Tracks the total size and the commit latency of a leader's uncommitted batches.
 *
 * The size also includes committed batches that the leader has not synced to its own disk yet. The
 * followers can form a majority without the leader, so a leader with a slow disk would otherwise
 * run out of memory.
 */
import { invariant } from '../base/invariant.ts';
import type { QueueLength } from '../base/queue-length.ts';
import { BrokerError } from '../model/errors.ts';
import { isAtOrBefore, type Position } from '../model/log-position.ts';
import type { Clock } from '../platform/clock.ts';
import type { Log } from '../storage/log.ts';
import type { UnsyncedBacklog } from './unsynced-backlog.ts';

/**
 * The time from a batch's append to its commit, in seconds. The phases are consecutive and add up
 * to `total`.
 */
export interface CommitPhases {
  /** The time that the batch spent waiting to be written. */
  readonly queue: number;
  /** The time that the batch spent being written to disk and synced. */
  readonly sync: number;
  /** The time that the batch spent waiting for other replicas after it was synced on the leader. */
  readonly replicate: number;
  readonly total: number;
}

interface UncommittedBatch {
  readonly end: Position;
  readonly bytes: number;
  /** The uncommitted bytes just after its append. */
  readonly queuedBytes: number;
  readonly sinceMs: number;
  /** True if its write may wait on purpose. Its latency would then look like a slow disk. */
  readonly mayWait: boolean;
  writingMs: number;
  syncedMs: number;
}

interface UncommittedBatchesModules {
  readonly log: Pick<Log, 'unsyncedBytes'>;
  readonly backlog?: UnsyncedBacklog;
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly observer: { committedAfter(phases: CommitPhases): void };
}

/** A partition is busy if it holds more than this share of the broker's limit on unsynced bytes. */
const BUSY_SHARE = 1 / 1024;

/**
 * The share of each limit at which producers wait. The rest is for the broker's own writes, such as
 * transaction markers, which would otherwise starve. It is above the point at which a leader with a
 * slow disk hands over (`isDiskBehind`).
 */
const PRODUCERS_SHARE = 3 / 4;

/** Below this share of the limit, a commit takes about as long whatever its size. */
const LIGHT_SHARE = 1 / 64;
/** About this share of the limit is written and replicated at once. */
const ROUND_SHARE = 1 / 8;
/** Allows for a bandwidth that varies. */
const BANDWIDTH_MARGIN = 1.5;

export class UncommittedBatches {
  private batches: UncommittedBatch[] = [];
  private total = 0;
  /**
   * The first `writingCount` entries of `batches` are being written or are already written. The
   * first `syncedCount` entries are synced.
   */
  private writingCount = 0;
  private syncedCount = 0;
  /** The batch that was committed last in this term, and the time from its append to its commit. */
  private lastQueuedBytes = 0;
  private lastCommitMs = 0;
  /** The commit times of the last two batches in this term that had none ahead of them. */
  private idleCommitsMs: readonly [number, number] = [Infinity, Infinity];
  private readonly bytesMax: number;
  private readonly modules: UncommittedBatchesModules;

  constructor(bytesMax: number, modules: UncommittedBatchesModules) {
    this.bytesMax = bytesMax;
    this.modules = modules;
  }

  get queueLength(): QueueLength {
    return { name: 'uncommitted bytes', length: this.total, lengthMax: this.bytesMax };
  }

  /**
   * The number of bytes that are uncommitted or not synced yet. Both ranges end at the end of the
   * log, so the larger one contains the smaller one.
   */
  private get bytes(): number {
    return Math.max(this.total, this.modules.log.unsyncedBytes);
  }

  /**
   * True if this broker's disk is not keeping up. A leader then hands over leadership, and a
   * follower temporarily stops accepting entries, as if its disk were full (raft/disk-backpressure.ts).
   *
   * For a leader, only the bytes that its followers have already committed count. If they are behind
   * too, the cause is the load, and another leader would not help.
   */
  isDiskBehind(isLeader: boolean): boolean {
    const { log, backlog } = this.modules;
    if (isLeader && log.unsyncedBytes - this.total > this.bytesMax / 2) return true;
    return backlog !== undefined && backlog.bytes > backlog.bytesMax / 2;
  }

  /**
   * What a produced batch of `bytes` has to wait for, if anything. The size matters only at the hard
   * limits, so that small batches cannot starve a large one.
   */
  bottleneck(bytes: number): 'replication' | 'disk' | undefined {
    const { backlog } = this.modules;
    if (isFull(this.bytes, bytes, this.bytesMax)) return this.slowest;
    return backlog &&
      isFull(backlog.bytes, countedBytes(bytes, backlog), this.backlogLimit(backlog))
      ? 'disk'
      : undefined;
  }

  /** True if too few bytes are uncommitted to delay another batch. */
  get isLight(): boolean {
    return this.total < this.bytesMax * LIGHT_SHARE;
  }

  /**
   * How long a batch of `bytes` may take to commit if the disks and links stay as they were at the
   * latest commit. If bandwidth limits them, the time grows in proportion to the queue. If latency
   * does, it grows with the number of rounds, and the batch may just miss one.
   */
  commitMsMax(bytes: number): number {
    const { lastQueuedBytes, lastCommitMs, isLight } = this;
    if (lastQueuedBytes === 0) return isLight ? 0 : Infinity;
    const queuedBytes = this.total + bytes;
    const roundBytes = this.bytesMax * ROUND_SHARE;
    const byBandwidth = isLight ? 0 : queuedBytes / lastQueuedBytes;
    const byLatency = (queuedBytes + 2 * roundBytes) / (lastQueuedBytes + roundBytes);
    return lastCommitMs * Math.max(BANDWIDTH_MARGIN * byBandwidth, byLatency);
  }

  /**
   * How long a batch takes to commit if a single slow commit was a stall that has ended. Infinity
   * while any batch is uncommitted.
   */
  get idleCommitMs(): number {
    return this.total === 0 ? Math.min(...this.idleCommitsMs) : Infinity;
  }

  /** What the uncommitted batches are waiting for. */
  get slowest(): 'replication' | 'disk' {
    return this.total > this.modules.log.unsyncedBytes ? 'replication' : 'disk';
  }

  /**
   * Throws THROTTLING_QUOTA_EXCEEDED if appending `bytes` would exceed the limit on uncommitted or
   * unsynced bytes. `name` identifies the partition in the error message.
   */
  refuseBeyondBound(bytes: number, name: string): void {
    const { backlog } = this.modules;
    if (this.bytes + bytes > this.bytesMax) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        `${name} has ${this.bytes} bytes that are not committed yet, or not on the disk of its leader; try again later.`,
      );
    }
    if (
      backlog !== undefined &&
      backlog.bytes + countedBytes(bytes, backlog) > this.backlogLimit(backlog)
    ) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        `${backlog.bytes} bytes are waiting for the disk of the broker that leads ${name}; try again later.`,
      );
    }
  }

  /**
   * A partition that has itself filled the backlog is throttled early. The broker then stays below
   * the point at which it refuses entries, and has space left for its quiet partitions.
   */
  private backlogLimit({ bytesMax }: UnsyncedBacklog): number {
    return this.bytes > bytesMax * BUSY_SHARE ? bytesMax / 4 : bytesMax;
  }

  add(end: Position, bytes: number, mayWait = false): void {
    const last = this.batches.at(-1);
    invariant(last === undefined || isAtOrBefore(last.end, end), 'batches are added in log order');
    const never = Infinity;
    const sinceMs = this.modules.clock.monotonic();
    this.total += bytes;
    const queuedBytes = this.total;
    this.batches.push({
      end,
      bytes,
      queuedBytes,
      sinceMs,
      mayWait,
      writingMs: never,
      syncedMs: never,
    });
  }

  /** Called when everything up to `end` is being written to disk. */
  writing(end: Position): void {
    if (this.writingCount === this.batches.length) return;
    const nowMs = this.modules.clock.monotonic();
    for (let batch = this.batches[this.writingCount]; batch !== undefined;) {
      if (!isAtOrBefore(batch.end, end)) return;
      batch.writingMs = nowMs;
      this.writingCount += 1;
      batch = this.batches[this.writingCount];
    }
  }

  synced(end: Position): void {
    if (this.syncedCount === this.batches.length) return;
    const nowMs = this.modules.clock.monotonic();
    for (let batch = this.batches[this.syncedCount]; batch !== undefined;) {
      if (!isAtOrBefore(batch.end, end)) return;
      batch.syncedMs = nowMs;
      this.syncedCount += 1;
      batch = this.batches[this.syncedCount];
    }
  }

  committed(commitIndex: Position): void {
    const first = this.batches[0];
    if (first === undefined || !isAtOrBefore(first.end, commitIndex)) return;
    const nowMs = this.modules.clock.monotonic();
    let settled = 0;
    for (const batch of this.batches) {
      if (!isAtOrBefore(batch.end, commitIndex)) break;
      this.total -= batch.bytes;
      this.lastQueuedBytes = batch.queuedBytes;
      this.lastCommitMs = nowMs - batch.sinceMs;
      if (batch.queuedBytes === batch.bytes) {
        this.idleCommitsMs = [this.idleCommitsMs[1], this.lastCommitMs];
      }
      if (!batch.mayWait) this.modules.observer.committedAfter(phasesOf(batch, nowMs));
      settled += 1;
    }
    this.batches.splice(0, settled);
    invariant(this.batches.length > 0 || this.total === 0, 'only uncommitted batches are counted');
    this.writingCount = Math.max(this.writingCount - settled, 0);
    this.syncedCount = Math.max(this.syncedCount - settled, 0);
  }

  /** Called when leadership is lost. The next leader decides the outcome of these batches. */
  clear(): void {
    this.batches = [];
    this.total = 0;
    this.lastQueuedBytes = 0;
    this.idleCommitsMs = [Infinity, Infinity];
    this.writingCount = 0;
    this.syncedCount = 0;
  }
}

/** A large batch may exceed the backlog's limit, or a broker with little memory would never take it. */
function countedBytes(bytes: number, backlog: UnsyncedBacklog): number {
  return Math.min(bytes, backlog.bytesMax / 8);
}

/** A batch that exceeds the limit by itself does not wait, because it would never fit. */
function isFull(used: number, bytes: number, limit: number): boolean {
  return used > 0 && (used >= limit * PRODUCERS_SHARE || used + bytes > limit);
}

/**
 * Splits a batch's commit latency into phases. The followers may commit the batch before the local
 * disk has written or synced it. In that case the current phase ends at the commit, and the later
 * phases take no time.
 */
function phasesOf(batch: UncommittedBatch, nowMs: number): CommitPhases {
  const writingMs = Math.min(batch.writingMs, nowMs);
  const syncedMs = Math.min(batch.syncedMs, nowMs);
  return {
    queue: (writingMs - batch.sinceMs) / 1000,
    sync: (syncedMs - writingMs) / 1000,
    replicate: (nowMs - syncedMs) / 1000,
    total: (nowMs - batch.sinceMs) / 1000,
  };
}
