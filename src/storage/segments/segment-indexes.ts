/**
 * Loads the indexes of a log's closed segments when a read needs them, and drops them when the
 * broker's index cache is full or they are idle. Memory therefore depends on what is being read,
 * and not on how much is stored.
 *
 * An index that is missing or damaged is rebuilt from its segment.
 */
import type { Term } from '../../model/ids.ts';
import { isBefore, isSamePosition, type Position } from '../../model/log-position.ts';
import { DiskFault, type Disk, type DiskFile } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { LogDamage } from '../log.ts';
import type { CacheBudget, CacheMember } from '../reading/cache-budget.ts';
import { findSeals, isUntimed, maxTimestampOf } from '../recovery/scan-segment.ts';
import { readIndexFiles, type IndexLocation } from './index-files.ts';
import { openRun, walkRuns, type RunSource } from './read-segment-blocks.ts';
import type { Segment } from './segment.ts';
import { SparseIndex } from './sparse-index.ts';

export interface SegmentIndexesModules {
  readonly disk: Disk;
  readonly logger: Logger;
  readonly indexCache: CacheBudget;
}

/** The part of `SegmentFiles` that loading needs. */
export interface IndexedFiles {
  /** False once the segment is deleted or replaced, or the log is closed. */
  has(segment: Segment): boolean;
  termAt(position: Position): Term | undefined;
  read<T>(segment: Segment, task: (file: DiskFile) => Promise<T>): Promise<T>;
  storeIndexSoon(segment: Segment): void;
}

export class SegmentIndexes {
  private readonly cached = new Map<Segment, CacheMember>();
  private readonly loading = new Map<Segment, Promise<SparseIndex>>();

  private readonly files: IndexedFiles;
  private readonly location: IndexLocation;
  private readonly modules: SegmentIndexesModules;

  constructor(files: IndexedFiles, location: IndexLocation, modules: SegmentIndexesModules) {
    this.files = files;
    this.location = location;
    this.modules = modules;
  }

  /** Returns the segment's index if it is in memory, and marks it as used. */
  peek(segment: Segment): SparseIndex | undefined {
    const { index } = segment;
    if (this.cached.has(segment)) this.cache(segment);
    return index;
  }

  /**
   * Returns the segment's index, and loads it if necessary. Use the result and not `segment.index`,
   * which can be evicted at any time. Rejects with LogDamage of kind `gone` if the segment leaves
   * the log first.
   *
   * The caller must keep compaction from replacing the segment's file, by holding the read gate or
   * the layout lock.
   */
  async of(segment: Segment): Promise<SparseIndex> {
    const index = this.peek(segment);
    if (index !== undefined) return index;
    let loading = this.loading.get(segment);
    if (loading === undefined) {
      loading = this.load(segment).finally(() => this.loading.delete(segment));
      this.loading.set(segment, loading);
    }
    return loading;
  }

  /** Allows the eviction of an index whose files are up to date. */
  cache(segment: Segment): void {
    const { index } = segment;
    if (index === undefined) return;
    let member = this.cached.get(segment);
    if (member === undefined) {
      member = {
        release: () => {
          this.cached.delete(segment);
          segment.index = undefined;
          return 0;
        },
      };
      this.cached.set(segment, member);
    }
    const { indexCache } = this.modules;
    // An index that is larger than the whole cache must not evict itself before it is used.
    indexCache.update(member, Math.min(index.heapBytes, indexCache.bytesMax));
  }

  /** Takes the index out of the cache's control, because its segment is changed or deleted. */
  forget(segment: Segment): void {
    const member = this.cached.get(segment);
    if (member !== undefined) this.modules.indexCache.forget(member);
    this.cached.delete(segment);
  }

  forgetAll(): void {
    for (const segment of this.cached.keys()) this.forget(segment);
  }

  private async load(segment: Segment): Promise<SparseIndex> {
    const stored = await this.readStored(segment);
    this.requirePresent(segment);
    // A truncation has made it the active segment in the meantime.
    if (segment.index !== undefined) return segment.index;
    if (typeof stored !== 'string') {
      segment.index = stored;
      this.cache(segment);
      return stored;
    }
    const { directory } = this.location;
    this.modules.logger.warn('log-index-rebuilt', {
      directory,
      segment: segment.name,
      reason: stored,
    });
    const index = await this.rebuild(segment);
    this.requirePresent(segment);
    segment.index ??= index;
    segment.isIndexed = false;
    this.files.storeIndexSoon(segment);
    return index;
  }

  /** Resolves with the index from the segment's index files, or with why they are unusable. */
  private async readStored(segment: Segment): Promise<SparseIndex | string> {
    try {
      const stored = await readIndexFiles(this.modules.disk, this.location, segment.name);
      const { start, end, bytes } = stored.segment;
      const isSame =
        isSamePosition(start, segment.start) &&
        isSamePosition(end, segment.end) &&
        bytes === segment.bytes;
      return isSame ? stored.index : 'it belongs to another segment';
    } catch (error) {
      if (error instanceof LogDamage || isLost(error)) return error.message;
      throw error;
    }
  }

  /**
   * Indexes the segment's intact runs. If the segment is damaged too, the index continues after the
   * damage. Reads of the damaged range then fail as they would with the original index, which
   * starts a repair, and the rest stays readable.
   */
  private async rebuild(segment: Segment): Promise<SparseIndex> {
    const index = new SparseIndex(this.location.indexIntervalBytes);
    const source = this.sourceOf(segment);
    let end = segment.start;
    /** Undefined after damage, because the timestamps of the lost records are unknown. */
    let maxTimestampMs: number | undefined = -1;
    for (let from: number | undefined = 0; from !== undefined;) {
      const walk = await walkRuns(source, from, (run) => {
        const entries = openRun(run);
        const last = entries.at(-1);
        const { prev } = run.seal;
        const isOurs = last !== undefined && this.files.termAt(last.end) === last.term;
        if (!isOurs || isBefore(prev, end) || isBefore(segment.end, last.end)) {
          throw new LogDamage('has entries of an earlier log');
        }
        index.add(prev, run.filePosition, maxTimestampMs ?? -1);
        if (maxTimestampMs !== undefined) {
          // The seals of a segment that an older version rewrote lack the time of the write.
          const untimedMs = entries.some(isUntimed) ? segment.maxTimestampMs : -1;
          maxTimestampMs = Math.max(maxTimestampMs, maxTimestampOf(entries), untimedMs);
        }
        end = last.end;
        return true;
      });
      if (walk.fault === undefined) break;
      maxTimestampMs = undefined;
      from = await nextSeal(source, walk.filePosition + 1);
    }
    return index;
  }

  /**
   * Each read borrows the file separately, so that a long rebuild does not delay the deletion of
   * the segment. Bytes that the disk cannot read become zeros.
   */
  private sourceOf(segment: Segment): RunSource {
    const read = async (position: number, length: number): Promise<Uint8Array> => {
      this.requirePresent(segment);
      try {
        return await this.files.read(segment, (file) => file.read(position, length));
      } catch (error) {
        if (isLost(error)) return new Uint8Array(length);
        throw error;
      }
    };
    return { file: { read }, fileBytes: segment.bytes, identity: this.location.identity };
  }

  private requirePresent(segment: Segment): void {
    if (!this.files.has(segment)) {
      throw new LogDamage(`segment ${segment.name} is no longer in the log`, 'gone');
    }
  }
}

async function nextSeal(source: RunSource, from: number): Promise<number | undefined> {
  let found: number | undefined;
  await findSeals(source, from, (_seal, filePosition) => {
    found = filePosition;
    return false;
  });
  return found;
}

function isLost(error: unknown): error is DiskFault {
  return error instanceof DiskFault && error.kind !== 'too-many-files';
}
