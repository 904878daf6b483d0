/**
 * One pass over the log of a replica: finds the newest offset of each key above the last pass, then copies all closed segments
 * without what is older. The copies take the place of the segments one by one, so a pass that ends early has changed
 * nothing that another one would not change too. Only a whole pass moves the clean end.
 */
import type { KeyedHash } from '../../base/sip-hash.ts';
import { offset } from '../../model/ids.ts';
import { isBefore, ORIGIN, type Position } from '../../model/position.ts';
import type { Clock } from '../../platform/clock.ts';
import { baseOffsetAt } from '../../record/batch-header.ts';
import { leftOfBatch, type CompactionRules } from '../../record/compact-batch.ts';
import { findKey } from '../../record/keys.ts';
import { isTransactionMarker } from '../../record/transaction-marker.ts';
import { endOffsetOf } from '../../storage/find-timestamp.ts';
import type { Compacted, SegmentView } from '../../storage/log.ts';
import type { Replica } from '../replica.ts';
import { abortedAmong } from '../transactions/outcomes.ts';
import type { CopyRate } from './copy-rate.ts';
import { keysIn, NewestOffsets } from './newest-offsets.ts';

export interface PassOptions {
  /** For the map of keys. */
  readonly memoryBytes: number;
  readonly deleteRetentionMs: number;
  readonly batchBytesMax: number;
  /** Reads of a log that began before a swap begin again, a few times at most. */
  readonly swapIntervalMs: number;
}

export interface PassModules {
  readonly clock: Clock;
  readonly hash: KeyedHash;
  readonly rate: CopyRate;
  /** How much of the time since a date does not count for an age. */
  readonly skippedSince?: (dateMs: number) => number;
  /** False when the pass is to end. */
  readonly goesOn: () => boolean;
}

const READ_BYTES = 64 * 1024;
/** Some 20 MB. A pass that finds more ends there, as when its map is full. */
const ABORTED_BATCHES_MAX = 500_000;

export class CompactionPass {
  private readonly replica: Replica;
  private readonly options: PassOptions;
  private readonly modules: PassModules;
  private readonly before: Compacted;
  /** More of them mean that the log has begun anew, or gets old records again. */
  private readonly setbacks: number;
  /** The base offsets of the batches of aborted transactions, as far as the map goes. */
  private readonly aborted = new Set<number>();
  /** Batches that begin below it lie before the log start. Their outcome is not looked up, so they must not count. */
  private deletedBefore = 0;

  constructor(replica: Replica, options: PassOptions, modules: PassModules) {
    this.replica = replica;
    this.options = options;
    this.modules = modules;
    this.before = replica.log.rewriter.compacted;
    this.setbacks = replica.compaction.setbacks;
  }

  /**
   * `segments` are closed and stable, from the first one on. Resolves with false if the pass ended early. Rejects with LogDamage
   * or a DiskFault; the log goes on.
   */
  async run(segments: readonly SegmentView[]): Promise<boolean> {
    const { log } = this.replica;
    const end = segments.at(-1)?.to;
    const remembered = this.replica.producers?.remembered(this.replica.commitIndex);
    if (end === undefined || remembered === undefined) return false;
    const { passedTo, cleanEnd } = this.before;
    const keysMax = keysIn(this.options.memoryBytes);
    // Where a batch with older records had to stay, another try needs the keys of all that comes after it.
    const isFromCleanEnd = end.nextOffset - cleanEnd <= keysMax;
    const from = Math.max(isFromCleanEnd ? cleanEnd : passedTo, log.logStartOffset);
    const keysWanted = Math.max(end.nextOffset - from, 1);
    const newest = new NewestOffsets(Math.min(keysMax, keysWanted), this.modules.hash);
    const before = await this.findNewest(newest, from, end.nextOffset);
    if (before === undefined) return false;
    const isMarkerNeeded = await this.replica.producers!.neededMarkers(this.replica.commitIndex);
    const { clock, skippedSince = () => 0 } = this.modules;
    const { batchBytesMax, deleteRetentionMs } = this.options;
    const nowMs = Math.floor(clock.now());
    const left = await this.copy(end, {
      ...{ before, batchBytesMax, isMarkerNeeded },
      newestOf: (bytes, keyStart, keyEnd) => newest.get(bytes, keyStart, keyEnd),
      nowMs: nowMs - skippedSince(0),
      newHorizonMs: nowMs + deleteRetentionMs,
      cleanEverywhere: this.replica.compaction.cleanEverywhere.offset,
      isRemembered: (baseOffset) => remembered.has(baseOffset),
      isAborted: (baseOffset) => this.aborted.has(baseOffset) || baseOffset < this.deletedBefore,
    });
    if (left === undefined || !this.isUndisturbed) return false;
    const wasClean = isFromCleanEnd || cleanEnd === passedTo;
    await log.rewriter.setCompacted({
      passedTo: offset(before),
      cleanEnd: offset(Math.min(before, left.uncleanFrom, wasClean ? before : cleanEnd)),
      lastPassMs: Math.floor(clock.now()),
      ...{ lastDeletion: left.lastDeletion, horizonMs: left.horizonMs },
    });
    this.replica.compaction.cleanEnd = log.rewriter.compacted.cleanEnd;
    return true;
  }

  private get isUndisturbed(): boolean {
    return this.replica.compaction.setbacks === this.setbacks && this.modules.goesOn();
  }

  /** Returns where the map ends: behind all, or where it was full. Undefined if the pass is to end. */
  private async findNewest(
    newest: NewestOffsets,
    from: number,
    to: number,
  ): Promise<number | undefined> {
    const { log } = this.replica;
    this.deletedBefore = log.logStartOffset;
    for (let at = offset(from); at < to;) {
      const { cleanEnd } = this.replica.compaction;
      const batches = await log.readBatches(at, offset(to), READ_BYTES);
      // A gap up to the end.
      if (batches.length === 0) break;
      const aborted = await abortedAmong(this.replica, batches, cleanEnd);
      for (const batch of batches) {
        const baseOffset = baseOffsetAt(batch);
        this.deletedBefore = Math.min(this.deletedBefore, baseOffset);
        if (this.aborted.size >= ABORTED_BATCHES_MAX) return baseOffset;
        if (aborted.has(batch)) this.aborted.add(baseOffset);
        else if (!isTransactionMarker(batch)) {
          const fullAt = findKey(batch, (plain, { keyStart, keyEnd, offsetDelta }) => {
            const place = baseOffset + offsetDelta;
            return place < from || newest.set(plain, keyStart, keyEnd, place);
          });
          if (fullAt !== undefined) return baseOffset + fullAt;
        }
        at = endOffsetOf(batch);
        if (!(await this.pause(batch.length))) return undefined;
      }
    }
    return Math.max(from, to);
  }

  private async copy(end: Position, rules: CompactionRules): Promise<Left | undefined> {
    const { rewriter } = this.replica.log;
    const left: Left = { uncleanFrom: Infinity, lastDeletion: -1, horizonMs: 0 };
    const keptOf = (batch: Uint8Array): Uint8Array | undefined => {
      const { bytes, horizonMs, isUnclean } = leftOfBatch(batch, rules);
      if (isUnclean) left.uncleanFrom = Math.min(left.uncleanFrom, baseOffsetAt(batch));
      if (horizonMs !== undefined) {
        left.lastDeletion = endOffsetOf(batch) - 1;
        left.horizonMs = Math.max(left.horizonMs, horizonMs);
      }
      return bytes;
    };
    for (let from = ORIGIN; ;) {
      if (from.nextOffset >= rules.before || !isBefore(from, end)) return left;
      const stretch = rewriter.next(from, end);
      if (stretch === undefined) return undefined;
      const isDone = await rewriter.rewrite(stretch, keptOf, (bytes) => this.pause(2 * bytes));
      if (!isDone || !this.isUndisturbed) return undefined;
      from = stretch.to;
      if (isBefore(from, end)) {
        await this.modules.rate.rest(this.options.swapIntervalMs, () => this.isUndisturbed);
      }
    }
  }

  private async pause(bytes: number): Promise<boolean> {
    await this.modules.rate.spent(bytes, () => this.isUndisturbed);
    return this.isUndisturbed;
  }
}

/** What the copies still have. */
interface Left {
  /** Of the first batch that has older records. */
  uncleanFrom: number;
  lastDeletion: number;
  horizonMs: number;
}
