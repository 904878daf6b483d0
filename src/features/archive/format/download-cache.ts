/**
 * Caches downloads within a memory limit, without ever making a caller wait. On a miss, the cache
 * queues the download and later notifies the caller to try again.
 *
 * An entry is pinned until its reader has finished with it, for ten seconds at most. If pinned
 * entries fill the cache, further downloads stay queued. Without pinning, a reader of many
 * partitions would evict entries that it has not read yet.
 */
import { backoffMs } from '../../../platform/timers.ts';
import type { Clock, Timer } from '../../../platform/clock.ts';
import type { Random } from '../../../platform/random.ts';
import { ObjectStoreError } from '../../../platform/object-store.ts';
import type { ConcurrencyLimiter } from '../../../base/concurrency-limiter.ts';

export interface Download<Value> {
  readonly key: string;
  readonly bytes: number;
  /**
   * Performs the download. An ObjectStoreError is treated as temporary. Any other error is passed
   * on to the readers.
   */
  readonly load: () => Promise<Value>;
}

export interface DownloadCacheModules {
  readonly clock: Clock;
  readonly random: Pick<Random, 'integer'>;
  readonly pool: ConcurrencyLimiter;
  readonly failed: (error: unknown) => void;
}

interface Entry<Value> {
  readonly download: Download<Value>;
  outcome?: { readonly value: Value } | { readonly error: unknown };
  pinnedUntilMs: number;
  notify: (() => void) | undefined;
}

const PINNED_MS = 10_000;
/** How long a failed download's error is returned to readers before the download is tried again. */
const ERROR_MS = 5000;
const QUEUED_MAX = 10_000;
const RETRY = { initialMs: 100, maxMs: 5000 };

export class DownloadCache<Value> {
  /** The total size of the cached entries, including the downloads in progress. */
  bytes = 0;
  private readonly bytesMax: number;
  private readonly modules: DownloadCacheModules;
  /** The cached entries by key, least recently used first. */
  private readonly entries = new Map<string, Entry<Value>>();
  private readonly queued = new Map<string, Entry<Value>>();
  private readonly timers = new Set<Timer>();
  private isAdmissionScheduled = false;
  private failuresInRow = 0;
  private isClosed = false;

  constructor(bytesMax: number, modules: DownloadCacheModules) {
    this.bytesMax = bytesMax;
    this.modules = modules;
  }

  /** Returns undefined on a miss. Throws the error of a download that has failed permanently. */
  get(download: Download<Value>, notify: () => void): Value | undefined {
    const { key } = download;
    const entry = this.entries.get(key) ?? this.queued.get(key);
    if (entry === undefined) {
      if (this.queued.size >= QUEUED_MAX) return undefined;
      this.queued.set(key, { download, notify, pinnedUntilMs: Infinity });
      this.admit();
    } else if (entry.outcome === undefined) {
      entry.notify = notify;
    } else {
      if ('error' in entry.outcome) throw entry.outcome.error;
      this.entries.delete(key);
      this.entries.set(key, entry);
      return entry.outcome.value;
    }
    return undefined;
  }

  /**
   * Starts a download ahead of need. Does nothing if other downloads are queued for cache space, or
   * if making space would evict a pinned entry.
   */
  prefetch(download: Download<Value>): void {
    if (this.entries.has(download.key) || this.queued.size > 0) return;
    // Prefetches must leave half of the cache available for cache misses, because a prefetched
    // entry may never be read.
    if (this.pinnedBytes() + download.bytes > this.bytesMax / 2) return;
    if (!this.makeRoom(download.bytes)) return;
    this.start({ download, notify: undefined, pinnedUntilMs: Infinity });
  }

  unpin(key: string): void {
    const entry = this.entries.get(key);
    if (entry?.outcome === undefined || entry.pinnedUntilMs === 0) return;
    entry.pinnedUntilMs = 0;
    this.admit();
  }

  close(): void {
    this.isClosed = true;
    for (const timer of this.timers) timer.cancel();
  }

  private admit(): void {
    for (const [key, entry] of this.queued) {
      if (!this.makeRoom(entry.download.bytes)) return this.admitLater();
      this.queued.delete(key);
      this.start(entry);
    }
  }

  /**
   * Checks the queued downloads again after a delay, because nothing signals when a cache entry's
   * pin expires.
   */
  private admitLater(): void {
    if (this.isAdmissionScheduled) return;
    this.isAdmissionScheduled = true;
    this.after(PINNED_MS / 10, () => {
      this.isAdmissionScheduled = false;
      this.admit();
    });
  }

  private pinnedBytes(): number {
    const nowMs = this.modules.clock.monotonic();
    let bytes = 0;
    for (const { pinnedUntilMs, download } of this.entries.values()) {
      if (pinnedUntilMs > nowMs) bytes += download.bytes;
    }
    return bytes;
  }

  /**
   * Evicts unpinned entries until `bytes` more fit, and returns whether they do. An entry that is
   * larger than the whole cache is admitted when the cache is empty.
   */
  private makeRoom(bytes: number): boolean {
    const nowMs = this.modules.clock.monotonic();
    for (const entry of this.entries.values()) {
      if (this.bytes + bytes <= this.bytesMax) break;
      if (entry.pinnedUntilMs <= nowMs) this.remove(entry);
    }
    return this.bytes + bytes <= this.bytesMax || this.bytes === 0;
  }

  private start(entry: Entry<Value>): void {
    if (this.isClosed) return;
    this.entries.set(entry.download.key, entry);
    this.bytes += entry.download.bytes;
    void this.load(entry);
  }

  private async load(entry: Entry<Value>): Promise<void> {
    const { clock, pool, random, failed } = this.modules;
    try {
      entry.outcome = { value: await pool.run(entry.download.load) };
      entry.pinnedUntilMs = clock.monotonic() + PINNED_MS;
      this.failuresInRow = 0;
    } catch (error) {
      failed(error);
      const isTemporary = error instanceof ObjectStoreError;
      const retryMs = isTemporary ? backoffMs(this.failuresInRow++, RETRY) : ERROR_MS;
      // Remove the entry after a delay instead of retrying the download here. Readers that still
      // want it will request it again, so an abandoned download is not retried forever.
      this.after(random.integer(retryMs / 2, retryMs), () => {
        this.remove(entry);
        this.admit();
        entry.notify?.();
      });
      if (isTemporary) return;
      entry.outcome = { error };
      entry.pinnedUntilMs = 0;
    }
    entry.notify?.();
  }

  private remove(entry: Entry<Value>): void {
    const { key, bytes } = entry.download;
    if (this.entries.get(key) !== entry) return;
    this.entries.delete(key);
    this.bytes -= bytes;
  }

  private after(delayMs: number, fire: () => void): void {
    if (this.isClosed) return;
    const timer = this.modules.clock.setTimer(delayMs, () => {
      this.timers.delete(timer);
      fire();
    });
    this.timers.add(timer);
  }
}
