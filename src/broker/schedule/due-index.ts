/**
 * The pending records of one scheduler in typed arrays, about 50 bytes each: a hash table by key, and a min-heap by due time
 * for each target partition. Keys and contents stay in the log. A key is represented by 96 bits of a keyed hash, so clients
 * cannot construct a collision.
 */
import type { KeyedHash } from '../../base/sip-hash.ts';

/** Refers to one version of a record. It is stale once that version is replaced or removed. */
export interface Entry {
  readonly slot: number;
  readonly offset: number;
}

/** The records of one target partition. Only the index changes it. */
export class DueHeap {
  slots = new Int32Array(4);
  size = 0;
}

const NONE = -1;
const HASH_WORDS = 3;
const CAPACITY_MIN = 64;
const GROWTH = 1.5;

class Columns {
  readonly hashes: Uint32Array;
  readonly dueMs: Float64Array;
  readonly offsets: Float64Array;
  /** The next slot of the same bucket, or the next free slot. */
  readonly next: Int32Array;
  readonly positions: Int32Array;
  readonly heaps: (DueHeap | undefined)[];

  constructor(capacity: number, from?: Columns) {
    this.hashes = new Uint32Array(HASH_WORDS * capacity);
    this.dueMs = new Float64Array(capacity);
    this.offsets = new Float64Array(capacity).fill(NONE);
    this.next = new Int32Array(capacity);
    this.positions = new Int32Array(capacity);
    this.heaps = from?.heaps ?? [];
    if (from === undefined) return;
    this.hashes.set(from.hashes);
    this.dueMs.set(from.dueMs);
    this.offsets.set(from.offsets);
    this.positions.set(from.positions);
  }
}

export class DueIndex {
  size = 0;
  private readonly hasher: KeyedHash;
  private columns = new Columns(0);
  private buckets = new Int32Array(1).fill(NONE);
  private free = NONE;

  constructor(hasher: KeyedHash) {
    this.hasher = hasher;
  }

  find(key: Uint8Array): Entry | undefined {
    const slot = this.slotOf(key);
    return slot === NONE ? undefined : this.entryAt(slot);
  }

  isCurrent({ slot, offset }: Entry): boolean {
    return this.columns.offsets[slot] === offset;
  }

  /** Adds the record, or replaces the one with the same key. */
  set(key: Uint8Array, heap: DueHeap, dueMs: number, offset: number): void {
    let slot = this.slotOf(key);
    if (slot === NONE) slot = this.allocate();
    else this.leaveHeap(slot);
    this.columns.dueMs[slot] = dueMs;
    this.columns.offsets[slot] = offset;
    this.enterHeap(heap, slot);
  }

  /** Does nothing if the entry is stale. */
  remove(entry: Entry): void {
    if (!this.isCurrent(entry)) return;
    const { slot } = entry;
    const { next, offsets, heaps } = this.columns;
    this.leaveHeap(slot);
    const bucket = this.bucketOf(slot);
    let before = this.buckets[bucket]!;
    if (before === slot) this.buckets[bucket] = next[slot]!;
    else {
      while (next[before] !== slot) before = next[before]!;
      next[before] = next[slot]!;
    }
    offsets[slot] = NONE;
    heaps[slot] = undefined;
    next[slot] = this.free;
    this.free = slot;
    this.size -= 1;
    if (this.size === 0 && next.length > CAPACITY_MIN) this.rebuild(new Columns(CAPACITY_MIN));
  }

  postpone({ slot }: Entry, dueMs: number): void {
    const { heaps, positions } = this.columns;
    this.columns.dueMs[slot] = dueMs;
    this.settle(heaps[slot]!, slot, positions[slot]!);
  }

  nextDueMs(heap: DueHeap): number {
    return heap.size === 0 ? Infinity : this.columns.dueMs[heap.slots[0]!]!;
  }

  /** Up to `count` records of these heaps that are due by `untilMs`, the earliest first. They stay in the index. */
  earliest(heaps: readonly DueHeap[], count: number, untilMs = Infinity): Entry[] {
    const taken: number[] = [];
    while (taken.length < count) {
      let first: DueHeap | undefined;
      for (const heap of heaps) {
        if (first === undefined || this.nextDueMs(heap) < this.nextDueMs(first)) first = heap;
      }
      if (first === undefined || first.size === 0 || this.nextDueMs(first) > untilMs) break;
      taken.push(first.slots[0]!);
      this.leaveHeap(first.slots[0]!);
    }
    for (const slot of taken) this.enterHeap(this.columns.heaps[slot]!, slot);
    return taken.map((slot) => this.entryAt(slot));
  }

  private entryAt(slot: number): Entry {
    return { slot, offset: this.columns.offsets[slot]! };
  }

  /** Leaves the hash of the key in the hasher, for `allocate`. */
  private slotOf(key: Uint8Array): number {
    this.hasher.of(key, 0, key.length);
    const { hash } = this.hasher;
    const { hashes, next } = this.columns;
    let slot = this.buckets[hash[0]! & (this.buckets.length - 1)]!;
    for (; slot !== NONE; slot = next[slot]!) {
      const at = HASH_WORDS * slot;
      if (hashes[at] === hash[0] && hashes[at + 1] === hash[1] && hashes[at + 2] === hash[2]) break;
    }
    return slot;
  }

  private allocate(): number {
    if (this.free === NONE) {
      const capacity = Math.max(CAPACITY_MIN, Math.ceil(GROWTH * this.size));
      this.rebuild(new Columns(capacity, this.columns));
    }
    const slot = this.free;
    const { hashes, next } = this.columns;
    this.free = next[slot]!;
    for (let i = 0; i < HASH_WORDS; i += 1) hashes[HASH_WORDS * slot + i] = this.hasher.hash[i]!;
    this.link(slot);
    this.size += 1;
    return slot;
  }

  /** The first `size` slots are in use, because this runs only when the index is full or empty. */
  private rebuild(columns: Columns): void {
    const capacity = columns.next.length;
    this.columns = columns;
    this.buckets = new Int32Array(2 ** Math.floor(Math.log2(capacity))).fill(NONE);
    for (let slot = 0; slot < this.size; slot += 1) this.link(slot);
    for (let slot = this.size; slot < capacity; slot += 1) columns.next[slot] = slot + 1;
    columns.next[capacity - 1] = NONE;
    this.free = this.size;
  }

  private link(slot: number): void {
    const bucket = this.bucketOf(slot);
    this.columns.next[slot] = this.buckets[bucket]!;
    this.buckets[bucket] = slot;
  }

  private bucketOf(slot: number): number {
    return this.columns.hashes[HASH_WORDS * slot]! & (this.buckets.length - 1);
  }

  private enterHeap(heap: DueHeap, slot: number): void {
    if (heap.size === heap.slots.length) {
      const grown = new Int32Array(Math.ceil(GROWTH * heap.size));
      grown.set(heap.slots);
      heap.slots = grown;
    }
    this.columns.heaps[slot] = heap;
    heap.size += 1;
    this.settle(heap, slot, heap.size - 1);
  }

  private leaveHeap(slot: number): void {
    const heap = this.columns.heaps[slot]!;
    const position = this.columns.positions[slot]!;
    heap.size -= 1;
    if (position < heap.size) this.settle(heap, heap.slots[heap.size]!, position);
  }

  /** Sifts the slot up or down from `start` until the heap is in order. */
  private settle({ slots, size }: DueHeap, slot: number, start: number): void {
    const { positions } = this.columns;
    let at = start;
    for (;;) {
      let to = (at - 1) >> 1;
      if (at === 0 || !this.isBefore(slot, slots[to]!)) {
        to = 2 * at + 1;
        if (to + 1 < size && this.isBefore(slots[to + 1]!, slots[to]!)) to += 1;
        if (to >= size || !this.isBefore(slots[to]!, slot)) break;
      }
      slots[at] = slots[to]!;
      positions[slots[at]!] = at;
      at = to;
    }
    slots[at] = slot;
    positions[slot] = at;
  }

  private isBefore(a: number, b: number): boolean {
    const { dueMs, offsets } = this.columns;
    return dueMs[a] === dueMs[b] ? offsets[a]! < offsets[b]! : dueMs[a]! < dueMs[b]!;
  }
}
