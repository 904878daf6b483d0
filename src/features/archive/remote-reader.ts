/** Serves the archived records of a tiered partition from the broker's download caches. */
import type { Download, DownloadCache } from './format/download-cache.ts';
import type { Head, HeadEntry, ObjectRef, PageRef } from './format/partition-manifest.ts';
import { hasOneBlock, type Block } from './format/object-format.ts';
import { messageOf } from '../../base/error-message.ts';
import { BrokerError } from '../../model/errors.ts';
import { offset, type Offset } from '../../model/ids.ts';
import { position } from '../../model/log-position.ts';
import { batchesWithin } from '../../partition/reader.ts';
import { archiveTooSlow, REMOTE_WAIT_MS, type RemoteLog } from '../../partition/remote-log.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock } from '../../platform/clock.ts';
import { leaderEpochAt } from '../../record/batch-header.ts';
import { emptyBatchBefore, hasRecordsFrom } from '../../record/empty-batches.ts';
import {
  endOffsetOf,
  findTimestampIn,
  type FoundTimestamp,
} from '../../storage/reading/find-timestamp.ts';
import { HeadConflict, type ManifestCache } from './manifest-cache.ts';

export interface ReadCaches {
  readonly blocks: DownloadCache<readonly Uint8Array[]>;
  /**
   * Caches archive metadata: the pages of the object list, and the index of each object. It is
   * separate from `blocks`, so that these downloads never wait behind downloads of record data.
   */
  readonly indexes: DownloadCache<unknown>;
}

/**
 * Describes a search for the first records at or after the offset `from` and, if `timestampMs` is
 * set, at or after that time.
 */
interface Search {
  readonly from: number;
  readonly timestampMs?: number;
}

interface Located {
  readonly object: ObjectRef;
  /** Undefined for an object with one block, which is downloaded together with its index. */
  readonly block: Block | undefined;
}

const PENDING = Symbol('pending');
type Pending = typeof PENDING;

/**
 * The estimated memory use of the two kinds of cached archive metadata: one page of the list of
 * archived objects, and the index of one object.
 */
const PAGE_BYTES = 64 * 1024;
const INDEX_BYTES = 2048;
/** Small blocks are read ahead in parallel, up to either limit. */
const READ_AHEAD_BLOCKS = 8;
const READ_AHEAD_BYTES = 1024 * 1024;
const DELETE_ATTEMPTS = 5;
const NEVER = offset(Number.MAX_SAFE_INTEGER);

export class RemoteReader implements RemoteLog {
  private readonly replica: Replica;
  private readonly head: ManifestCache;
  private readonly caches: ReadCaches;
  private readonly clock: Clock;
  private readonly wakeReaders = (): void => this.replica.waiters.wakeReaders();

  constructor(replica: Replica, head: ManifestCache, caches: ReadCaches, clock: Clock) {
    this.replica = replica;
    this.head = head;
    this.caches = caches;
    this.clock = clock;
  }

  get startOffset(): number {
    const { current } = this.head;
    if (current === undefined) return 0;
    return current.isTiered ? current.start : Infinity;
  }

  get deletedTimestampMs(): number | undefined {
    return this.head.current?.deletedTimestampMs;
  }

  get endOffset(): number {
    return this.head.current?.end ?? 0;
  }

  async loaded(): Promise<void> {
    await this.waitFor(() => this.currentHead());
  }

  isPending(from: number): boolean {
    try {
      return this.replica.isServing && from >= this.startOffset && this.find({ from }) === PENDING;
    } catch {
      // Ignore the error here. The caller's next `read` reports it.
      return false;
    }
  }

  read(from: number, bytesMax: number): readonly Uint8Array[] {
    const found = this.withStorageErrors(() => this.find({ from }));
    if (found === PENDING) return [];
    if (found === undefined) return [this.endOfArchive()];
    const { batches } = found;
    const block = found.block ?? found.object;
    const first = batches.findIndex((one) => endOffsetOf(one) > from && hasRecordsFrom(one, from));
    const result =
      first === -1
        ? [emptyBatchBefore(block.to, leaderEpochAt(batches.at(-1)!))]
        : batchesWithin(batches.slice(first), bytesMax);
    if (endOffsetOf(result.at(-1)!) === block.to) this.caches.blocks.unpin(keyOf(found));
    this.prefetch(block.to);
    return result;
  }

  async findTimestamp(timestampMs: number, before: Offset): Promise<FoundTimestamp | undefined> {
    await this.loaded();
    if (this.startOffset >= before) return undefined;
    const readBatches = async (from: number): Promise<readonly Uint8Array[]> => {
      const found = await this.waitFor(() => this.find({ from, timestampMs }));
      if (found === undefined) return [];
      this.caches.blocks.unpin(keyOf(found));
      return found.batches;
    };
    return findTimestampIn(
      { readBatches },
      { timestampMs, from: offset(this.startOffset), before },
    );
  }

  async deleteBefore(before: Offset): Promise<void> {
    const { head, replica } = this;
    for (let attempt = 1; ; attempt += 1) {
      try {
        const base = await head.load();
        // Write the new start offset to the archive's manifest (`head`), even if reads are not
        // served from the archive yet. That can change as soon as a running upload completes, and
        // the old start offset would then expose the deleted records again.
        if (base.head.start >= before) return;
        const update = head.update(base);
        await head.unlessOutdated(base.head, () => update.advanceStart(before, 'delete-records'));
        await head.commit(update);
        return;
      } catch (error) {
        if (error instanceof HeadConflict && attempt < DELETE_ATTEMPTS) continue;
        throw storageError(replica, error);
      }
    }
  }

  /**
   * Looks up the archived records that match `search`. Returns PENDING while a download is in
   * progress, and undefined if the archive has no such records.
   */
  private find(
    search: Search,
  ): (Located & { readonly batches: readonly Uint8Array[] }) | Pending | undefined {
    const head = this.currentHead();
    if (head === PENDING) return PENDING;
    const located = this.locate(head, head.entries, search);
    if (located === PENDING) return PENDING;
    if (located === undefined) {
      const { logStartOffset } = this.replica.log;
      if (head.end >= logStartOffset) return undefined;
      throw new Error(`it lacks the offsets from ${head.end} to ${logStartOffset - 1}`);
    }
    const batches = this.caches.blocks.get(this.blockDownload(head, located), this.wakeReaders);
    return batches === undefined ? PENDING : { ...located, batches };
  }

  private locate(
    head: Head,
    entries: readonly HeadEntry[],
    search: Search,
  ): Located | Pending | undefined {
    const { from, timestampMs = -Infinity } = search;
    const matches = (range: Pick<Block, 'to' | 'maxTimestampMs'>): boolean =>
      range.to > from && range.maxTimestampMs >= timestampMs;
    for (const entry of entries) {
      if (!matches(entry)) continue;
      if (entry.kind === 'page') {
        const objects = this.objectsOf(head, entry);
        const located = objects === PENDING ? PENDING : this.locate(head, objects, search);
        if (located !== undefined) return located;
      } else if (hasOneBlock(entry)) {
        return { object: entry, block: undefined };
      } else {
        const blocks = this.blocksOf(head, entry);
        if (blocks === PENDING) return PENDING;
        const block = blocks.find(matches);
        if (block !== undefined) return { object: entry, block };
      }
    }
    return undefined;
  }

  private prefetch(from: number): void {
    const head = this.head.current;
    if (head === undefined) return;
    try {
      for (let [next, blocks, bytes] = [from, 0, 0]; blocks < READ_AHEAD_BLOCKS; blocks += 1) {
        if (next >= this.replica.log.logStartOffset || bytes >= READ_AHEAD_BYTES) return;
        const located = this.locate(head, head.entries, { from: next });
        if (typeof located !== 'object') return;
        const download = this.blockDownload(head, located);
        this.caches.blocks.prefetch(download);
        bytes += download.bytes;
        next = (located.block ?? located.object).to;
      }
    } catch {
      // Ignore a failed prefetch. A consumer gets the error when it actually fetches that offset.
    }
  }

  /**
   * Returns an empty batch that advances a consumer to the start of the local log. It is used when
   * the rest of the archived range holds only transaction markers and aborted records.
   */
  private endOfArchive(): Uint8Array {
    const { replica } = this;
    const { logStartOffset } = replica.log;
    const epoch = replica.termAt(position(logStartOffset, 0)) ?? replica.base.term;
    return emptyBatchBefore(logStartOffset, epoch);
  }

  private currentHead(): Head | Pending {
    const { head, replica } = this;
    replica.refuseUnlessReadable();
    if (head.current === undefined) {
      const key = `${replica.key} ${replica.raft.currentTerm}`;
      // Start downloading the manifest through the download cache, which handles retries.
      // `head.load()` saves the manifest in `head.current`, so the cache entry needs only a dummy
      // value (`true`).
      this.cached({ key, bytes: INDEX_BYTES, load: () => head.load().then(() => true) });
    }
    return head.current ?? PENDING;
  }

  private objectsOf(head: Head, page: PageRef): readonly ObjectRef[] | Pending {
    const load = () => this.head.download(head, page, () => this.head.stored.readPage(page));
    return this.cached({ key: page.name, bytes: PAGE_BYTES, load });
  }

  private blocksOf(head: Head, object: ObjectRef): readonly Block[] | Pending {
    const load = () => this.head.download(head, object, () => this.head.stored.readIndex(object));
    return this.cached({ key: object.name, bytes: INDEX_BYTES, load });
  }

  private blockDownload(head: Head, located: Located): Download<readonly Uint8Array[]> {
    const { object, block } = located;
    const { stored } = this.head;
    const read = () => (block ? stored.readBlock(object, block) : stored.readObject(object));
    const load = () => this.head.download(head, object, read);
    return { key: keyOf(located), bytes: (block ?? object).bytes, load };
  }

  private cached<Value>(download: Download<Value>): Value | Pending {
    const { indexes } = this.caches;
    const value = indexes.get(download, this.wakeReaders) as Value | undefined;
    indexes.unpin(download.key);
    return value ?? PENDING;
  }

  private async waitFor<Value>(attempt: () => Value | Pending): Promise<Value> {
    const deadlineMs = this.clock.monotonic() + REMOTE_WAIT_MS;
    for (;;) {
      const value = this.withStorageErrors(attempt);
      if (value !== PENDING) return value;
      const leftMs = deadlineMs - this.clock.monotonic();
      if (leftMs <= 0) throw archiveTooSlow(this.replica);
      await this.replica.waiters.wait(NEVER, leftMs, { isReader: true });
    }
  }

  private withStorageErrors<Value>(attempt: () => Value): Value {
    try {
      return attempt();
    } catch (error) {
      throw error instanceof BrokerError ? error : storageError(this.replica, error);
    }
  }
}

function keyOf({ object, block }: Located): string {
  return `${object.name} ${block?.position ?? 0}`;
}

export function storageError(replica: Replica, error: unknown): BrokerError {
  return new BrokerError(
    'KAFKA_STORAGE_ERROR',
    `The archive of ${replica.options.name} is not usable: ${messageOf(error)}.`,
  );
}
