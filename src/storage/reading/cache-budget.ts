/**
 * Limits the memory that a broker's logs use to cache synced entries. When the limit is exceeded,
 * the least recently used log drops its cached entries, since its followers have probably read
 * them. Idle logs drop theirs too.
 *
 * Entries that have only been written to the journal (the write-ahead log that all partitions
 * share) cannot be dropped, so the total can stay above the limit. A log with only such entries is
 * skipped until it has written some of them to its own files. Otherwise every write would make all
 * logs try in vain to free memory.
 *
 * A second budget limits the indexes of closed segments (segments/segment-indexes.ts).
 */
import { invariant } from '../../base/invariant.ts';

export interface CacheMember {
  /**
   * Evicts as many cached entries as possible, and returns the number of bytes that are still
   * cached. If more entries become evictable later, the cache must report that by calling
   * `CacheBudget.loosened`.
   */
  release(): number;
}

/**
 * A node in a circular LRU list. A Map is not used for the LRU order, because deleting and
 * reinserting an entry on every write would constantly rehash it.
 */
class LruNode {
  before: LruNode = this;
  after: LruNode = this;
  bytes = 0;
  /** True if this cache has been used since the last call of `releaseIdle`. */
  isUsed = false;
  /**
   * True if this cache has released all the memory that it can, and has been taken out of the LRU
   * list.
   */
  isStuck = false;
  readonly member: CacheMember;

  constructor(member: CacheMember) {
    this.member = member;
  }

  leave(): void {
    this.before.after = this.after;
    this.after.before = this.before;
    this.before = this.after = this;
  }

  moveBefore(other: LruNode): void {
    this.leave();
    this.before = other.before;
    this.after = other;
    other.before.after = this;
    other.before = this;
  }
}

export class CacheBudget {
  private totalBytes = 0;
  private readonly nodes = new Map<CacheMember, LruNode>();
  /** The sentinel of the LRU list. The least recently used cache comes right after it. */
  private readonly ring = new LruNode({ release: () => 0 });

  readonly bytesMax: number;

  constructor(bytesMax: number) {
    invariant(bytesMax > 0, 'a budget is positive');
    this.bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.totalBytes;
  }

  /** Records that the cache `member` was just used and now holds `bytes`. */
  update(member: CacheMember, bytes: number): void {
    let place = this.nodes.get(member);
    if (place === undefined) this.nodes.set(member, (place = new LruNode(member)));
    place.isUsed = true;
    if (!place.isStuck) place.moveBefore(this.ring);
    this.resize(place, bytes);
    this.trim();
  }

  /**
   * Makes a cache eligible for eviction again. Call this after the log has written entries to its
   * own files, because the cache can then drop those entries.
   */
  loosened(member: CacheMember): void {
    const place = this.nodes.get(member);
    if (place?.isStuck !== true) return;
    place.isStuck = false;
    place.moveBefore(this.ring);
    this.trim();
  }

  /**
   * Called periodically. The caches that were not used since the last call release as much memory
   * as they can.
   */
  releaseIdle(): void {
    for (const place of this.nodes.values()) {
      if (!place.isUsed) this.release(place);
      place.isUsed = false;
    }
  }

  forget(member: CacheMember): void {
    const place = this.nodes.get(member);
    if (place === undefined) return;
    this.totalBytes -= place.bytes;
    place.leave();
    this.nodes.delete(member);
  }

  private trim(): void {
    const { ring } = this;
    while (this.totalBytes > this.bytesMax && ring.after !== ring) this.release(ring.after);
  }

  private release(place: LruNode): void {
    place.isStuck = true;
    place.leave();
    this.resize(place, place.member.release());
  }

  private resize(place: LruNode, bytes: number): void {
    if (bytes === 0) return this.forget(place.member);
    this.totalBytes += bytes - place.bytes;
    place.bytes = bytes;
  }
}
