/**
 * An in-memory index of the scheduled records that one scheduler has not delivered yet. A hash
 * table finds a record by its key. A min-heap for each target partition finds the record that is
 * due next.
 *
 * Both are stored in typed arrays, and take about 50 bytes per record. Keys and contents stay in
 * the log, and the index holds only a 96-bit hash of each key. The hash uses a secret, so clients
 * cannot construct a collision.
 */
import type { KeyedHash } from '../../base/sip-hash.ts';

/**
 * Refers to one version of a scheduled record. It is stale once that version is replaced or
 * removed.
 */
export interface Entry {
  readonly slot: number;
  readonly offset: number;
}

/**
 * A heap of the scheduled records for one target partition, ordered by due time. Only the index may
 * modify it.
 */
export class DueHeap {
  id = NONE;
  slots = new Int32Array(4);
  size = 0;
  /** The total size of the records in the log. */
  bytes = 0;
}

const NONE = -1;
/**
 * Each scheduled record occupies one slot in the typed arrays. These are the indexes of a slot's
 * integer fields, and INTS is the number of those fields. NEXT links to the next slot in the same
 * hash bucket or in the free list.
 */
const [HASH, HASH_2, HASH_3, NEXT, HEAP, POSITION, BYTES, INTS] = [0, 1, 2, 3, 4, 5, 6, 7];
const [DUE_MS, OFFSET, FLOATS] = [0, 1, 2];
/**
 * Slots are allocated in fixed-size pages instead of one growing array, because the memory
 * allocator does not release the memory of arrays that were replaced by larger ones.
 */
const PAGE_BITS = 10;
const PAGE_SLOTS = 1 << PAGE_BITS;
const BUCKETS_MIN = 64;

export class DueIndex {
  size = 0;
  private readonly hasher: KeyedHash;
  /** The heaps that are not empty, by id. */
  private readonly heaps = new Map<number, DueHeap>();
  private nextHeapId = 0;
  private ints: Int32Array[] = [];
  private floats: Float64Array[] = [];
  /** By slot. Few records are rewritten, so the others have no field for this. */
  private readonly firstOffsets = new Map<number, number>();
  private buckets = new Int32Array(BUCKETS_MIN).fill(NONE);
  /** The number of slots that are in use or on the free list. */
  private allocated = 0;
  private free = NONE;

  constructor(hasher: KeyedHash) {
    this.hasher = hasher;
  }

  find(key: Uint8Array): Entry | undefined {
    const slot = this.slotOf(key);
    return slot === NONE ? undefined : this.entryAt(slot);
  }

  /** The key is a range of `bytes`. */
  has(bytes: Uint8Array, start: number, end: number): boolean {
    return this.slotOf(bytes, start, end) !== NONE;
  }

  isCurrent({ slot, offset }: Entry): boolean {
    return slot < this.allocated && this.float(slot, OFFSET) === offset;
  }

  /** Adds the record, or replaces the one with the same key. */
  set(
    key: Uint8Array,
    heap: DueHeap,
    dueMs: number,
    offset: number,
    bytes = 0,
    firstOffset = offset,
  ): void {
    let slot = this.slotOf(key);
    if (slot === NONE) slot = this.allocate();
    else this.leaveHeap(slot);
    this.setFloat(slot, DUE_MS, dueMs);
    this.setFloat(slot, OFFSET, offset);
    this.setInt(slot, BYTES, bytes);
    if (firstOffset === offset) this.firstOffsets.delete(slot);
    else this.firstOffsets.set(slot, firstOffset);
    this.enterHeap(heap, slot);
  }

  /**
   * Removes the record from the index. Does nothing if the record has been replaced or removed
   * since `entry` was looked up.
   */
  remove(entry: Entry): void {
    if (!this.isCurrent(entry)) return;
    const { slot } = entry;
    this.leaveHeap(slot);
    const bucket = this.bucketOf(this.int(slot, HASH));
    let before = this.buckets[bucket]!;
    if (before === slot) this.buckets[bucket] = this.int(slot, NEXT);
    else {
      while (this.int(before, NEXT) !== slot) before = this.int(before, NEXT);
      this.setInt(before, NEXT, this.int(slot, NEXT));
    }
    this.setFloat(slot, OFFSET, NONE);
    this.firstOffsets.delete(slot);
    this.setInt(slot, NEXT, this.free);
    this.free = slot;
    this.size -= 1;
    if (this.size > 0 || this.allocated <= PAGE_SLOTS) return;
    [this.ints, this.floats, this.allocated, this.free] = [[], [], 0, NONE];
    this.rehash(BUCKETS_MIN);
  }

  postpone({ slot }: Entry, dueMs: number): void {
    const heap = this.leaveHeap(slot);
    this.setFloat(slot, DUE_MS, dueMs);
    this.enterHeap(heap, slot);
  }

  bytesOf({ slot }: Entry): number {
    return this.int(slot, BYTES);
  }

  nextDueMs(heap: DueHeap): number {
    return heap.size === 0 ? Infinity : this.float(heap.slots[0]!, DUE_MS);
  }

  /** Up to `count` records of these heaps that are due by `untilMs`, the earliest first. They stay in the index. */
  earliest(heaps: readonly DueHeap[], count: number, untilMs = Infinity): Entry[] {
    const taken: [number, DueHeap][] = [];
    while (taken.length < count) {
      let first: DueHeap | undefined;
      for (const heap of heaps) {
        if (heap.size === 0) continue;
        if (first === undefined || this.isBefore(heap.slots[0]!, first.slots[0]!)) first = heap;
      }
      if (first === undefined || this.nextDueMs(first) > untilMs) break;
      const slot = first.slots[0]!;
      taken.push([slot, this.leaveHeap(slot)]);
    }
    for (const [slot, heap] of taken) this.enterHeap(heap, slot);
    return taken.map(([slot]) => this.entryAt(slot));
  }

  private entryAt(slot: number): Entry {
    return { slot, offset: this.float(slot, OFFSET) };
  }

  /**
   * Returns the slot that holds this key, or NONE. The key's hash stays in `hasher`, so that
   * `allocate` can reuse it.
   */
  private slotOf(key: Uint8Array, start = 0, end = key.length): number {
    this.hasher.of(key, start, end);
    const { hash } = this.hasher;
    let slot = this.buckets[this.bucketOf(hash[0]!)]!;
    for (; slot !== NONE; slot = this.int(slot, NEXT)) {
      if (this.int(slot, HASH) !== (hash[0]! | 0)) continue;
      if (this.int(slot, HASH_2) !== (hash[1]! | 0)) continue;
      if (this.int(slot, HASH_3) === (hash[2]! | 0)) break;
    }
    return slot;
  }

  private allocate(): number {
    let slot = this.free;
    if (slot !== NONE) this.free = this.int(slot, NEXT);
    else {
      if (this.allocated >= 2 * this.buckets.length) this.rehash(2 * this.buckets.length);
      if (this.allocated % PAGE_SLOTS === 0) {
        this.ints.push(new Int32Array(INTS * PAGE_SLOTS));
        this.floats.push(new Float64Array(FLOATS * PAGE_SLOTS));
      }
      slot = this.allocated;
      this.allocated += 1;
    }
    for (let word = HASH; word <= HASH_3; word += 1)
      this.setInt(slot, word, this.hasher.hash[word]!);
    this.link(slot);
    this.size += 1;
    return slot;
  }

  /**
   * Rebuilds the hash table with a new number of buckets. Call this only when there are no free
   * slots, because it treats every slot as being in use.
   */
  private rehash(bucketCount: number): void {
    this.buckets = new Int32Array(bucketCount).fill(NONE);
    for (let slot = 0; slot < this.allocated; slot += 1) this.link(slot);
  }

  private link(slot: number): void {
    const bucket = this.bucketOf(this.int(slot, HASH));
    this.setInt(slot, NEXT, this.buckets[bucket]!);
    this.buckets[bucket] = slot;
  }

  private bucketOf(hash: number): number {
    return hash & (this.buckets.length - 1);
  }

  private enterHeap(heap: DueHeap, slot: number): void {
    if (heap.id === NONE) heap.id = this.nextHeapId++;
    if (heap.size === 0) this.heaps.set(heap.id, heap);
    if (heap.size === heap.slots.length) {
      const grown = new Int32Array(2 * heap.size);
      grown.set(heap.slots);
      heap.slots = grown;
    }
    this.setInt(slot, HEAP, heap.id);
    heap.size += 1;
    heap.bytes += this.int(slot, BYTES);
    this.settle(heap, slot, heap.size - 1);
  }

  private leaveHeap(slot: number): DueHeap {
    const heap = this.heaps.get(this.int(slot, HEAP))!;
    const position = this.int(slot, POSITION);
    heap.size -= 1;
    heap.bytes -= this.int(slot, BYTES);
    if (heap.size === 0) this.heaps.delete(heap.id);
    if (position < heap.size) this.settle(heap, heap.slots[heap.size]!, position);
    return heap;
  }

  /** Sifts the slot up or down from `start` until the heap is in order. */
  private settle({ slots, size }: DueHeap, slot: number, start: number): void {
    let at = start;
    for (;;) {
      let to = (at - 1) >> 1;
      if (at === 0 || !this.isBefore(slot, slots[to]!)) {
        to = 2 * at + 1;
        if (to + 1 < size && this.isBefore(slots[to + 1]!, slots[to]!)) to += 1;
        if (to >= size || !this.isBefore(slots[to]!, slot)) break;
      }
      slots[at] = slots[to]!;
      this.setInt(slots[at]!, POSITION, at);
      at = to;
    }
    slots[at] = slot;
    this.setInt(slot, POSITION, at);
  }

  private isBefore(a: number, b: number): boolean {
    const difference = this.float(a, DUE_MS) - this.float(b, DUE_MS);
    return difference === 0 ? this.firstOffsetOf(a) < this.firstOffsetOf(b) : difference < 0;
  }

  private firstOffsetOf(slot: number): number {
    const rewritten = this.firstOffsets.size > 0 ? this.firstOffsets.get(slot) : undefined;
    return rewritten ?? this.float(slot, OFFSET);
  }

  private int(slot: number, field: number): number {
    return this.ints[slot >> PAGE_BITS]![INTS * (slot % PAGE_SLOTS) + field]!;
  }

  private setInt(slot: number, field: number, value: number): void {
    this.ints[slot >> PAGE_BITS]![INTS * (slot % PAGE_SLOTS) + field] = value;
  }

  private float(slot: number, field: number): number {
    return this.floats[slot >> PAGE_BITS]![FLOATS * (slot % PAGE_SLOTS) + field]!;
  }

  private setFloat(slot: number, field: number, value: number): void {
    this.floats[slot >> PAGE_BITS]![FLOATS * (slot % PAGE_SLOTS) + field] = value;
  }
}
