/**
 * One compaction pass over a replica's log. The pass first finds the newest offset of each key that
 * was written since the last pass. It then copies each closed segment without the superseded
 * records, and replaces the segment with the copy.
 *
 * A pass can safely be interrupted, because the next pass would have made the same changes. Only a
 * complete pass advances the "clean end", which is the offset below which the log has at most one
 * record per key.
 */
import type { KeyedHash } from '../../base/sip-hash.ts';
import { offset } from '../../model/ids.ts';
import { earlier, isBefore, ORIGIN, type Position } from '../../model/log-position.ts';
import type { Clock } from '../../platform/clock.ts';
import { baseOffsetAt } from '../../record/batch-header.ts';
import { compactBatch, type CompactionRules, type EndsKey } from '../../record/compact-batch.ts';
import { findKey, type KeyLocation } from '../../record/find-record-key.ts';
import { isTransactionMarker } from '../../record/transaction-marker.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import type { Compacted, SegmentView } from '../../storage/log.ts';
import { isOutOfSpace } from '../../storage/disk/space-waiter.ts';
import type { Replica } from '../replica.ts';
import { abortedAmong } from '../transactions/find-aborted-batches.ts';
import type { CompactionThrottle } from './compaction-throttle.ts';
import { keysIn, OffsetMap } from './offset-map.ts';
import { hasPassed } from './compaction-priority.ts';

export interface PassOptions {
  /** The memory budget for the map from each key to its newest offset. */
  readonly memoryBytes: number;
  readonly deleteRetentionMs: number;
  readonly batchBytesMax: number;
  readonly endsKey?: EndsKey | undefined;
}

export interface PassModules {
  readonly clock: Clock;
  readonly hash: KeyedHash;
  readonly rate: CompactionThrottle;
  /** The cluster's time, and the age of a date (cluster/time/cluster-time.ts). */
  readonly time: { latestDate(): number; readonly ageOf: (dateMs: number) => number };
  /** Returns false when the pass must stop. */
  readonly shouldContinue: () => boolean;
}

/**
 * The delay before a follow-up compaction pass, as a fraction of `delete.retention.ms`. A follow-up
 * is needed if some tombstones still have no delete horizon (the time from which they can be
 * removed). Without the delay, a busy log would be compacted continuously.
 */
const HORIZON_DELAY = 0.1;
/**
 * The maximum number of aborted batches that one pass tracks. Tracking this many takes about 20 MB.
 * When a pass reaches the limit, it stops reading further into the log, just as when its key map is
 * full.
 */
const ABORTED_BATCHES_MAX = 500_000;

export class CompactionPass {
  private readonly replica: Replica;
  private readonly options: PassOptions;
  private readonly modules: PassModules;
  private readonly before: Compacted;
  /**
   * The value of the counter `compaction.resets` when this pass started. The counter increases when
   * the log is reset, or when a repair brings back records that were compacted away. Either event
   * invalidates the pass, so it stops if the counter has changed.
   */
  private readonly resets: number;
  /**
   * The base offsets of the aborted batches that this pass found while it scanned the log for keys.
   */
  private readonly aborted = new Set<number>();
  /**
   * The log start offset, rounded down to the start of a batch.
   *
   * The pass treats every transactional batch below this offset as aborted, without looking up how
   * its transaction ended. That is safe because clients can no longer read those batches.
   */
  private deletedBefore = 0;

  constructor(replica: Replica, options: PassOptions, modules: PassModules) {
    this.replica = replica;
    this.options = options;
    this.modules = modules;
    this.before = replica.log.rewriter.compacted;
    this.resets = replica.compaction.resets;
  }

  /**
   * Compacts `segments`, which must be closed and committed, and must end at or before the start of
   * the earliest open transaction. The list must start with the log's first segment. Resolves with
   * false if the pass ended early. Rejects with LogDamage or a DiskFault, but the log remains
   * usable in either case.
   */
  async run(segments: readonly SegmentView[]): Promise<boolean> {
    const { log } = this.replica;
    const end = segments.at(-1)?.to;
    const remembered = this.replica.producers?.remembered(this.replica.commitIndex);
    if (end === undefined || remembered === undefined) return false;
    const { passedTo, cleanEnd } = this.before;
    const keysMax = keysIn(this.options.memoryBytes);
    // Choose the offset from which to collect keys. The log is fully compacted up to `cleanEnd`.
    // The last pass stopped at `passedTo`, but might have left superseded records between these two
    // offsets.
    //
    // To remove those records, this pass needs every key from `cleanEnd` onward. So start at
    // `cleanEnd` if the key map is large enough for that, and at `passedTo` otherwise.
    const isFromCleanEnd = end.nextOffset - cleanEnd <= keysMax;
    const from = Math.max(isFromCleanEnd ? cleanEnd : passedTo, log.logStartOffset);
    const keysWanted = Math.max(end.nextOffset - from, 1);
    const newest = new OffsetMap(Math.min(keysMax, keysWanted), this.modules.hash, {
      from,
      to: end.nextOffset,
    });
    const before = await this.findNewest(newest, from, end);
    if (before === undefined) return false;
    // Compaction can remove a transaction marker only if both of these conditions hold:
    //
    // - The marker is below `cleanEverywhere`, the offset up to which all replicas are compacted.
    // - No replica's producer state snapshot lists the transaction as open (`openInBases`).
    //
    // Read both values before the `await`, so that they are consistent with each other.
    const { cleanEverywhere, openInBases } = this.replica.compaction;
    const isMarkerNeeded = await this.replica.producers!.neededMarkers(
      this.replica.commitIndex,
      openInBases,
    );
    const { clock, time } = this.modules;
    const { batchBytesMax, deleteRetentionMs, endsKey } = this.options;
    const nowMs = time.latestDate();
    const left = await this.copy(end, newest, {
      before,
      batchBytesMax,
      endsKey,
      isMarkerNeeded,
      newestOf: (bytes, keyStart, keyEnd) => newest.get(bytes, keyStart, keyEnd),
      hasPassed: (horizonMs) => hasPassed(horizonMs, deleteRetentionMs, time.ageOf),
      newHorizonMs: nowMs + deleteRetentionMs,
      cleanEverywhere: cleanEverywhere.offset,
      pause: () => this.pause(0),
      isRemembered: (baseOffset) => remembered.has(baseOffset),
      isAborted: (baseOffset) => this.aborted.has(baseOffset) || baseOffset < this.deletedBefore,
    });
    if (left === undefined || !this.isUndisturbed) return false;
    const wasClean = isFromCleanEnd || cleanEnd === passedTo;
    await log.rewriter.setCompacted({
      passedTo: offset(before),
      cleanEnd: offset(Math.min(before, left.uncleanFrom, wasClean ? before : cleanEnd)),
      lastPassMs: Math.floor(clock.now()),
      lastDeletion: left.lastDeletion,
      horizonMs: left.awaitsHorizon
        ? nowMs + Math.floor(HORIZON_DELAY * deleteRetentionMs)
        : left.horizonMs,
    });
    this.replica.compaction.cleanEnd = log.rewriter.compacted.cleanEnd;
    return true;
  }

  private get isUndisturbed(): boolean {
    return this.replica.compaction.resets === this.resets && this.modules.shouldContinue();
  }

  /**
   * Fills the map from each key to its newest offset. Returns the offset up to which the map is
   * filled: the end of the range, or where the map became full. Returns undefined if the pass must
   * stop.
   */
  private async findNewest(
    newest: OffsetMap,
    from: number,
    to: Position,
  ): Promise<number | undefined> {
    const { log } = this.replica;
    const { rate } = this.modules;
    this.deletedBefore = log.logStartOffset;
    for (let at = offset(from); at < to.nextOffset;) {
      const { cleanEnd } = this.replica.compaction;
      // Reading counts as work. As a pause, it would use up the time that is owed to producers.
      const { batches, next } = await rate.work(() => log.rewriter.scan(at, to));
      at = next;
      const aborted = await abortedAmong(this.replica, batches, cleanEnd);
      for (const batch of batches) {
        const baseOffset = baseOffsetAt(batch);
        this.deletedBefore = Math.min(this.deletedBefore, baseOffset);
        if (this.aborted.size >= ABORTED_BATCHES_MAX) return baseOffset;
        if (aborted.has(batch)) this.aborted.add(baseOffset);
        else if (!isTransactionMarker(batch)) {
          const remember = (
            plain: Uint8Array,
            { keyStart, keyEnd, offsetDelta }: KeyLocation,
          ): boolean => {
            const place = baseOffset + offsetDelta;
            return place < from || newest.set(plain, keyStart, keyEnd, place);
          };
          const fullAt = await rate.work(() =>
            findKey(batch, remember, () => this.pause(0), this.options.endsKey),
          );
          if (fullAt !== undefined) return baseOffset + fullAt;
        }
        if (!(await this.pause(batch.length))) return undefined;
      }
    }
    return Math.max(from, to.nextOffset);
  }

  private async copy(
    end: Position,
    newest: OffsetMap,
    rules: CompactionRules,
  ): Promise<Left | undefined> {
    const { rewriter } = this.replica.log;
    const left: Left = {
      uncleanFrom: Infinity,
      lastDeletion: -1,
      horizonMs: 0,
      awaitsHorizon: false,
    };
    const keptOf = async (batch: Uint8Array): Promise<Uint8Array | undefined> => {
      // In a busy table this is most batches, and it saves hashing their keys a second time.
      const baseOffset = baseOffsetAt(batch);
      const endOffset = endOffsetOf(batch);
      const isObsolete = endOffset <= rules.before && newest.isSuperseded(baseOffset, endOffset);
      if (isObsolete && !rules.isRemembered(baseOffset)) return undefined;
      const { bytes, horizonMs, awaitsHorizon, isUnclean } = await this.modules.rate.work(() =>
        compactBatch(batch, rules),
      );
      if (isUnclean) left.uncleanFrom = Math.min(left.uncleanFrom, baseOffset);
      if (horizonMs !== undefined || awaitsHorizon) left.lastDeletion = endOffset - 1;
      if (awaitsHorizon) left.awaitsHorizon = true;
      left.horizonMs = Math.max(left.horizonMs, horizonMs ?? 0);
      return bytes;
    };
    // Compaction leaves the records from offset `rules.before` onward unchanged. So stop at the end
    // of the first segment that reaches that offset.
    const last = rewriter.closed.find(({ to }) => to.nextOffset >= rules.before)?.to ?? end;
    const limit = earlier(last, end);
    let outOfSpaceError: unknown;
    let from: Position | undefined = ORIGIN;
    while (isBefore(from, limit)) {
      const range = rewriter.next(from, limit);
      if (range === undefined) return undefined;
      try {
        from = await rewriter.rewrite(range, keptOf, (bytes) => this.pause(bytes));
      } catch (error) {
        if (!isOutOfSpace(error)) throw error;
        // The disk is full, but continue with the next segment. Later segments may shrink more, and
        // the space that they free helps the next compaction pass.
        outOfSpaceError = error;
        from = rewriter.closed.find(({ to }) => isBefore(range.from, to))?.to;
      }
      if (from === undefined || !this.isUndisturbed) return undefined;
    }
    if (outOfSpaceError !== undefined) throw outOfSpaceError;
    return left;
  }

  private async pause(bytes: number): Promise<boolean> {
    const { rewriter } = this.replica.log;
    await this.modules.rate.spent(
      bytes,
      () => this.isUndisturbed,
      () => rewriter.hasClientWrites,
    );
    return this.isUndisturbed;
  }
}

/** A summary of what remains in the rewritten segments. */
interface Left {
  /** The base offset of the first batch that still has superseded records. */
  uncleanFrom: number;
  lastDeletion: number;
  horizonMs: number;
  awaitsHorizon: boolean;
}
