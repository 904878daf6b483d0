/**
 * Caches a partition's manifest (called the "head" in the code). The manifest is kept in the object
 * store and lists the partition's archived objects. A replica uses the same cached copy for
 * uploads, reads and local retention.
 */
import { ManifestUpdate } from './format/manifest-update.ts';
import {
  bytesOf,
  type BatchChecksum,
  type Head,
  type HeadEntry,
} from './format/partition-manifest.ts';
import { ArchiveDamage, StoredPartition, type StoredHead } from './format/stored-partition.ts';
import { position } from '../../model/log-position.ts';
import type { Replica } from '../../partition/replica.ts';
import { ObjectStoreError, StoreMisconfigured } from '../../platform/object-store.ts';
import { sleep } from '../../platform/timers.ts';
import { hasOtherBatch } from './batch-checksum.ts';
import type { BucketCheck } from './bucket-check.ts';
import type { ArchiveContext } from './context.ts';
import { retryDelayMs } from './periodic-task.ts';

const SUSPECTS_MAX = 1000;
const WRITE_RETRIES_MAX = 6;

export class HeadConflict extends ObjectStoreError {
  constructor() {
    super('another broker has changed the head of the partition');
  }
}

export class ManifestCache {
  readonly stored: StoredPartition;
  /**
   * Set when the bucket may hold objects that the partition's manifest (head) does not list. The
   * background cleanup of such objects (the sweep) clears this flag.
   */
  mayHaveOrphans = false;
  /** Set when a head was retained, until the sweep that will delete it has been scheduled. */
  hasNewHistory = false;
  /** The entries that were missing or unreadable, by name. The leader checks and repairs them. */
  readonly suspects = new Map<string, HeadEntry>();
  private readonly replica: Replica;
  private readonly bucket: BucketCheck;
  private readonly context: ArchiveContext;
  private known: StoredHead | undefined;
  /**
   * The term in which this replica, as the leader, last read the partition's archive manifest
   * (head).
   */
  private loadedInTerm: number | undefined;
  /**
   * True if the cached manifest may be stale, for example because a write of the manifest failed or
   * has an unknown outcome.
   */
  private isInDoubt = false;
  private loadedInGeneration = 0;
  /** The latest batch that was compared with the log. Committed batches do not change. */
  private matchedBatch: BatchChecksum | undefined;
  private hasWrittenMarker = false;

  constructor(replica: Replica, bucket: BucketCheck, context: ArchiveContext) {
    this.replica = replica;
    this.bucket = bucket;
    this.context = context;
    this.stored = new StoredPartition(context.store, context.clusterId, replica.options.id);
  }

  /**
   * The partition's archive manifest (head). Undefined unless this replica is the leader and has
   * read the manifest since its election.
   *
   * A copy from before the election could be stale: the previous leader might since have archived
   * more records and deleted them locally.
   */
  get current(): Head | undefined {
    const { isLeader, raft } = this.replica;
    return isLeader && this.loadedInTerm === raft.currentTerm ? this.known?.head : undefined;
  }

  /**
   * The end offset of the archived records, according to the cached manifest, or 0 if none is
   * cached. Unlike `current`, this is available on followers too, so it can be stale.
   */
  get lastKnownEnd(): number {
    return this.known?.head.end ?? 0;
  }

  /** True if the bucket may have been replaced since the manifest was read. */
  get isFromEarlierBucket(): boolean {
    return this.loadedInGeneration !== this.bucket.generation;
  }

  async load(): Promise<StoredHead> {
    const { replica, known: before } = this;
    const { generation } = this.bucket;
    if (!this.bucket.isVerified) throw new ObjectStoreError('the bucket has not been verified yet');
    const term = replica.isLeader ? replica.raft.currentTerm : undefined;
    const found = await this.stored.readHead();
    if (found.etag === undefined) {
      await this.bucket.requireOwner();
      this.hasWrittenMarker = false;
    }
    this.observe(found, before);
    if (term === replica.raft.currentTerm) this.loadedInTerm = term;
    this.loadedInGeneration = generation;
    this.isInDoubt = false;
    return found;
  }

  /**
   * Returns the archive manifest (head) on which to base an update. It is read from the object
   * store only if the cached copy may be stale.
   */
  async forUpdate(): Promise<StoredHead> {
    const isStale = this.current === undefined || this.isInDoubt || this.isFromEarlierBucket;
    return isStale ? this.load() : this.known!;
  }

  /** Makes the next update read the archive manifest (head) from the object store again. */
  doubt(): void {
    this.isInDoubt = true;
  }

  update(base: StoredHead): ManifestUpdate {
    const { random, limits, deleteDelay } = this.context;
    const { pageObjects } = limits;
    return new ManifestUpdate(base, {
      stored: this.stored,
      random,
      pageObjects,
      now: () => deleteDelay.now(),
      retry: (put) => this.retry(put),
    });
  }

  /**
   * Writes a marker object to record that this partition has been archived. If the manifest and the
   * data objects are later lost, the marker shows that they once existed. Call this after the
   * manifest is created and before the first data object is uploaded.
   */
  async ensureMarker(): Promise<void> {
    if (!this.hasWrittenMarker) await this.stored.writeMarker();
    this.hasWrittenMarker = true;
  }

  async commit(update: ManifestUpdate): Promise<StoredHead> {
    const written = await this.write(() => this.store(update));
    const { causes, retainedAtMs, base } = update;
    const gap = written.head.gaps?.at(-1);
    if (gap !== undefined && gap.from >= base.head.end) {
      const offsets = `${gap.from} to ${gap.to - 1}`;
      this.context.logger.warn('archive-gap', { partition: this.replica.options.name, offsets });
    }
    if (retainedAtMs === undefined) return written;
    this.hasNewHistory = true;
    const dropCauses = [...causes].filter((cause) => cause !== 'merge');
    if (dropCauses.length > 0)
      this.logDrop(dropCauses.join(), base.head, written.head, retainedAtMs);
    return written;
  }

  async reset(): Promise<void> {
    await this.bucket.requireOwner();
    const before = this.known?.head;
    const timeMs = await this.context.deleteDelay.now();
    const { head } = await this.write(() => this.stored.resetHead(before?.version ?? 0, timeMs));
    this.hasNewHistory = true;
    this.logDrop('reset', before, head, timeMs);
  }

  /**
   * Runs `work`, which reads objects that are listed in the manifest `head`.
   *
   * If `work` throws ArchiveDamage, the cause might just be that `head` is outdated and lists an
   * object that has since been deleted. So this method reloads the manifest. It throws HeadConflict
   * if the manifest has changed, and the original error otherwise.
   */
  async unlessOutdated<T>(head: Head, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof ArchiveDamage)) throw error;
      throw (await this.load()).head.version === head.version ? error : new HeadConflict();
    }
  }

  /** Like `unlessOutdated`, for reading one entry, which becomes a suspect if that fails. */
  async download<T>(head: Head, entry: HeadEntry, work: () => Promise<T>): Promise<T> {
    try {
      return await this.unlessOutdated(head, work);
    } catch (error) {
      this.suspect(entry);
      throw error;
    }
  }

  suspect(entry: HeadEntry): void {
    const { suspects } = this;
    suspects.set(entry.name, entry);
    if (suspects.size > SUSPECTS_MAX) suspects.delete(suspects.keys().next().value!);
  }

  /**
   * True if the archive is consistent with this replica's log. The archive must end at or below the
   * high watermark, and its last term and last batch must match the log's.
   */
  async matchesLog({ end, term, lastBatch, hasDiverged }: Head): Promise<boolean> {
    const { replica, matchedBatch } = this;
    if (hasDiverged || end > replica.highWatermark) return false;
    if (term !== 0 && (replica.termAt(position(end, 0)) ?? term) !== term) return false;
    if (lastBatch === undefined) return true;
    if (lastBatch.offset === matchedBatch?.offset && lastBatch.crc === matchedBatch.crc)
      return true;
    if (await hasOtherBatch(replica, lastBatch)) return false;
    this.matchedBatch = lastBatch;
    return true;
  }

  /** Returns undefined only if the head has really changed, so that a faulty store is reported. */
  private async store(update: ManifestUpdate): Promise<StoredHead | undefined> {
    const written = await update.commit();
    if (written !== undefined || (await this.stored.readHead()).etag !== update.base.etag)
      return written;
    throw new ObjectStoreError(
      'the server rejected a conditional write, although the head has not changed',
    );
  }

  private logDrop(cause: string, before: Head | undefined, after: Head, timeMs: number): void {
    const show = ({ start, end, entries }: Head) =>
      `offsets [${start}, ${end}), ${bytesOf(entries)} bytes`;
    this.context.logger.info('archive-records-dropped', {
      partition: this.replica.options.name,
      cause,
      before: before && show(before),
      after: show(after),
      restoreAt: new Date(timeMs).toISOString(),
    });
  }

  private async retry<T>(put: () => Promise<T>): Promise<T> {
    const { replica, context } = this;
    for (let failures = 0; ; failures += 1) {
      try {
        return await put();
      } catch (error) {
        const isTransient =
          error instanceof ObjectStoreError && !(error instanceof StoreMisconfigured);
        if (!isTransient || failures === WRITE_RETRIES_MAX || !replica.isServing) throw error;
        context.failed('archive-upload-failed', error, replica.options.name);
      }
      await sleep(context.clock, retryDelayMs(failures, context));
    }
  }

  private async write(put: () => Promise<StoredHead | undefined>): Promise<StoredHead> {
    const before = this.known;
    try {
      const written = await put();
      if (written === undefined) throw new HeadConflict();
      this.observe(written, before);
      return written;
    } catch (error) {
      this.isInDoubt = true;
      this.mayHaveOrphans = true;
      throw error;
    }
  }

  /**
   * Caches a manifest that was just read or written. Responses can arrive out of order, so the
   * manifest is ignored if a newer one was cached while the request was in flight. `before` is the
   * manifest that was cached when the request was sent.
   */
  private observe(found: StoredHead, before: StoredHead | undefined): void {
    const { known } = this;
    if (known !== before && found.head.version < known!.head.version) return;
    this.known = found;
    if (found.head.start !== known?.head.start) this.replica.waiters.wakeReaders();
  }
}
