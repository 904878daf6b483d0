/**
 * Finds the spans that may hold a key, among consecutive batches of one leader epoch.
 *
 * An open block has the keys, and each batch is a span. Sealing merges small spans. A sealed block
 * derives sorted fingerprints from its keys, and can then do without the keys.
 */
import type { Term } from '../../model/ids.ts';
import {
  matchesKey,
  PLAIN_BYTES_MAX,
  visitKeys,
  type KeyPattern,
  type KeyVisitor,
} from '../../record/key-filter.ts';
import { cutOf, fingerprint, fingerprintOf, type Cut } from './fingerprints.ts';
import { KEY_BYTES_MAX } from './patterns.ts';

export interface BlockLimits {
  /** A block is sealed at this number of keys. */
  readonly keys: number;
  /** At most 256, because a span's number is stored in the low byte of a fingerprint. */
  readonly spans: number;
  /** At most 24. */
  readonly fingerprintBits: number;
}

export const BLOCK_LIMITS: BlockLimits = { keys: 8192, spans: 256, fingerprintBits: 24 };
/** Offsets are stored in 32 bits, relative to the block's start. */
export const BLOCK_OFFSETS_MAX = 2 ** 32 - 1;
/** With more cuts in use, blocks keep their keys, which serve every cut. */
export const CUTS_MAX = 8;

/** A match costs a read of its span, so spans are merged only up to about this size. */
const SPAN_BYTES = 8192;
const FULL_LOG_BYTES = 2 ** 30;
const FULL_KEY_BYTES = 512 * 1024;
/** A batch whose keys exceed this is stored without them, to bound one step of a search. */
const BATCH_KEY_BYTES_MAX = 1024 * 1024;
/** Another pattern's cut will do if it leaves at most this share of the spans to read. */
const OTHER_CUT_SHARE = 1 / 32;
/** What V8 needs for a block's objects and its place in the cache, and for each typed array. */
const BLOCK_OVERHEAD_BYTES = 768;
const ARRAY_OVERHEAD_BYTES = 384;
/** The work of one lookup and of deriving one fingerprint, in comparisons of keys. */
const LOOKUP_WORK = 32;
const DERIVE_WORK = 8;
const [OFFSET, LOG_BYTES, KEY_BYTES, COLUMNS] = [0, 1, 2, 3];

export class KeyBlock implements KeyVisitor {
  readonly start: number;
  readonly epoch: Term;
  end: number;
  isSealed = false;
  spans = 0;
  /** The number of key comparisons, or their equivalent, that the last `find` took. */
  work = 0;
  private readonly limits: BlockLimits;
  /** One row for the start of each span, and one for the end of the last. */
  private table = new Uint32Array(4 * COLUMNS);
  /** Each key follows its length, which takes one byte. Null keys match nothing and are left out. */
  private keys: Uint8Array | undefined = new Uint8Array();
  private keyBytes = 0;
  private keyCount = 0;
  private readonly fingerprints = new Map<Cut, Uint32Array>();
  /** True if the keys of the last batch are not known, so that it matches every pattern. */
  private endsUnknown = false;

  constructor(start: number, epoch: Term, limits: BlockLimits) {
    this.start = this.end = start;
    this.epoch = epoch;
    this.limits = limits;
  }

  get memoryBytes(): number {
    let bytes = BLOCK_OVERHEAD_BYTES + memoryOf(this.table) + memoryOf(this.keys);
    for (const sorted of this.fingerprints.values()) bytes += memoryOf(sorted);
    return bytes;
  }

  get isFull(): boolean {
    const { limits, spans } = this;
    if (this.endsUnknown || this.keyCount >= limits.keys) return true;
    const logBytesMax = spans < limits.spans ? FULL_LOG_BYTES : limits.spans * SPAN_BYTES;
    return this.keyBytes >= FULL_KEY_BYTES || this.logBytesBefore(spans) >= logBytesMax;
  }

  /** True if `keepOnly` would free memory when it is given a single cut. */
  get servesManyCuts(): boolean {
    return this.keys ? this.hasRoomFor(1) : this.fingerprints.size > 1;
  }

  offsetOf(span: number): number {
    return this.start + this.table[span * COLUMNS + OFFSET]!;
  }

  logBytesBefore(span: number): number {
    return this.table[span * COLUMNS + LOG_BYTES]!;
  }

  /** Returns the number of bytes that it decoded. */
  append(end: number, batch: Uint8Array): number {
    const { keyBytes, keyCount } = this;
    const plainBytes = visitKeys(batch, this);
    if (plainBytes === undefined) Object.assign(this, { keyBytes, keyCount, endsUnknown: true });
    const row = (this.spans + 1) * COLUMNS;
    if (row + COLUMNS > this.table.length) this.table = grown(this.table, row, Uint32Array);
    this.table[row + OFFSET] = end - this.start;
    this.table[row + LOG_BYTES] = this.logBytesBefore(this.spans) + batch.length;
    this.table[row + KEY_BYTES] = this.keyBytes;
    this.spans += 1;
    this.end = end;
    return plainBytes ?? PLAIN_BYTES_MAX;
  }

  visitKey(bytes: Uint8Array, start: number, fullLength: number): boolean {
    const length = Math.min(fullLength, KEY_BYTES_MAX);
    let at = this.keyBytes;
    if (at + length >= this.keys!.length) {
      if (at - this.keyBytesBefore(this.spans) > BATCH_KEY_BYTES_MAX) return false;
      this.keys = grown(this.keys!, at + length, Uint8Array);
    }
    const keys = this.keys!;
    keys[at++] = length;
    for (let i = 0; i < length; i += 1) keys[at++] = bytes[start + i]!;
    this.keyBytes = at;
    this.keyCount += 1;
    return true;
  }

  seal(): void {
    const { table, spans, limits } = this;
    const bytesMin = spans > limits.spans ? this.logBytesBefore(spans - 1) / (limits.spans - 1) : 0;
    let merged = 0;
    for (let row = 1; row <= spans; row += 1) {
      const isShort = this.logBytesBefore(row) - this.logBytesBefore(merged) < bytesMin;
      if (isShort && row < spans) continue;
      merged += 1;
      table.copyWithin(merged * COLUMNS, row * COLUMNS, (row + 1) * COLUMNS);
    }
    this.table = table.slice(0, (merged + 1) * COLUMNS);
    this.keys = this.keys!.slice(0, this.keyBytes);
    this.spans = merged;
    this.isSealed = true;
  }

  /** Keeps the fingerprints at these cuts, or the keys if they are smaller. */
  keepOnly(cuts: readonly Cut[]): void {
    const { fingerprints } = this;
    if (this.keys && !this.hasRoomFor(cuts.length)) return fingerprints.clear();
    for (const cut of fingerprints.keys()) if (!cuts.includes(cut)) fingerprints.delete(cut);
    if (this.keys) for (const cut of cuts) this.derive(cut);
    this.keys = undefined;
  }

  /** False if the batches must be read again to find these patterns. */
  serves(patterns: readonly KeyPattern[]): boolean {
    return this.keys !== undefined || this.find(patterns, this.start, []) !== undefined;
  }

  /**
   * The spans that end after `offset` and may match, in order. Undefined if the block cannot tell.
   * It derives missing fingerprints if they are among `cuts`, and all of those are worth keeping.
   */
  find(
    patterns: readonly KeyPattern[],
    offset: number,
    cuts: readonly Cut[],
  ): number[] | undefined {
    const isWhole = offset <= this.start;
    const first = isWhole ? 0 : firstWhere(this.spans, (span) => this.offsetOf(span + 1) > offset);
    const found = this.endsUnknown ? [this.spans - 1] : [];
    this.work = LOOKUP_WORK * (patterns.length || 1);
    for (const pattern of patterns) {
      const cut = cutOf(pattern);
      if (this.keys && this.hasRoomFor(cuts.length) && cuts.includes(cut)) this.derive(cut);
      const spans = this.lookUp(pattern, cut) ?? this.scan(pattern, first) ?? this.narrow(pattern);
      if (spans === undefined) return undefined;
      for (const span of spans) if (span >= first) found.push(span);
    }
    return found.length > 1 ? [...new Set(found)].toSorted((a, b) => a - b) : found;
  }

  /** True if the fingerprints at this many cuts are smaller than the keys. */
  private hasRoomFor(cuts: number): boolean {
    const isSmaller = cuts * this.keyCount * Uint32Array.BYTES_PER_ELEMENT < this.keyBytes;
    return this.isSealed && cuts > 0 && cuts <= CUTS_MAX && isSmaller;
  }

  private keyBytesBefore(span: number): number {
    return this.table[span * COLUMNS + KEY_BYTES]!;
  }

  private get mask(): number {
    return -1 << (32 - this.limits.fingerprintBits);
  }

  private derive(cut: Cut): void {
    if (this.fingerprints.has(cut)) return;
    const [keys, mask] = [this.keys!, this.mask];
    const all = new Uint32Array(this.keyCount);
    for (let span = 0, at = 0, key = 0; span < this.spans; span += 1) {
      for (const end = this.keyBytesBefore(span + 1); at < end; at += 1 + keys[at]!) {
        all[key++] = (fingerprint(keys, at + 1, at + 1 + keys[at]!, cut) & mask) | span;
      }
    }
    all.sort();
    let count = 1;
    for (let at = 1; at < all.length; at += 1) if (all[at] !== all[at - 1]) all[count++] = all[at]!;
    this.fingerprints.set(cut, count < all.length ? all.slice(0, count) : all);
    this.work += DERIVE_WORK * this.keyCount;
  }

  private lookUp(pattern: KeyPattern, cut: Cut): number[] | undefined {
    const sorted = this.fingerprints.get(cut);
    const hash = sorted && fingerprintOf(pattern, cut);
    if (sorted === undefined || hash === undefined) return undefined;
    const lowest = (hash & this.mask) >>> 0;
    const spans: number[] = [];
    let at = firstWhere(sorted.length, (index) => sorted[index]! >= lowest);
    for (; at < sorted.length && sorted[at]! - lowest < 256; at += 1) spans.push(sorted[at]! & 255);
    return spans;
  }

  private scan(pattern: KeyPattern, first: number): number[] | undefined {
    const { keys } = this;
    if (keys === undefined) return undefined;
    const spans: number[] = [];
    for (let span = first; span < this.spans; span += 1) {
      const end = this.keyBytesBefore(span + 1);
      let at = this.keyBytesBefore(span);
      while (at < end && !matchesKey(keys, at + 1, keys[at]!, pattern)) at += 1 + keys[at]!;
      if (at < end) spans.push(span);
    }
    this.work += this.keyCount + this.spans;
    return spans;
  }

  /** Finds `customer-7/order-1` by the fingerprint of `customer-7/`. */
  private narrow(pattern: KeyPattern): number[] | undefined {
    for (const cut of this.fingerprints.keys()) {
      const spans = this.lookUp(pattern, cut);
      if (spans && spans.length <= this.spans * OTHER_CUT_SHARE) return spans;
    }
    return undefined;
  }
}

function memoryOf(array: ArrayBufferView | undefined): number {
  return array ? array.byteLength + ARRAY_OVERHEAD_BYTES : 0;
}

function grown<T extends Uint8Array | Uint32Array>(
  array: T,
  length: number,
  Type: new (length: number) => T,
): T {
  const larger = new Type(length + (length >> 2) + 64);
  larger.set(array);
  return larger;
}

/** The first index from which `holds` is true, or `length`. */
export function firstWhere(length: number, holds: (index: number) => boolean): number {
  let low = 0;
  for (let high = length; low < high;) {
    const middle = (low + high) >> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
