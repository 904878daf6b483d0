/**
 * The key cache's blocks for one partition, as readers of one isolation level see it.
 *
 * Committed records change in two ways. Compaction removes some, which only causes a needless read.
 * A recovery may truncate the log. A search therefore stays within one leader epoch, and the reader
 * sends that epoch with its next fetch, which the leader rejects if its log differs.
 */
import type { FetchRequest } from '../../api/broker-api.ts';
import { term, type Term, type Uuid } from '../../model/ids.ts';
import { leaderEpochAt } from '../../record/batch-header.ts';
import { PLAIN_BYTES_MAX, type KeyPattern } from '../../record/key-filter.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { cutOf, type Cut } from './fingerprints.ts';
import {
  BLOCK_OFFSETS_MAX,
  CUTS_MAX,
  firstWhere,
  KeyBlock,
  type BlockLimits,
} from './key-block.ts';

/** What the cache knows about the offsets from that of a fetch up to `end`. */
export interface KeySearch {
  readonly epoch: Term;
  readonly end: number;
  /** True if the cache knows nothing about the offset `end`. */
  readonly isExhausted: boolean;
  /** The offset ranges that may hold a wanted key, in order. */
  readonly matches: readonly { readonly start: number; readonly end: number }[];
  /** How much to read at the first match, or at `end` if there is none. */
  readonly bytesMax: number;
}

/** What all logs of a cache share. */
export interface CacheMemory {
  bytes: number;
  readonly limits: BlockLimits;
  /** The sealed blocks that may hold more than the cuts in use need, oldest first. */
  readonly reducible: Map<KeyBlock, CachedLog>;
}

/** One search compares at most about this many keys, so that it cannot block the broker. */
const SEARCH_WORK_MAX = 100_000;
/** Each new reader multiplies the weights by this. A cut is forgotten after about 460 readers. */
const WEIGHT_DECAY = 0.99;
const WEIGHT_MIN = 0.01;
/** A log remembers where this many readers have started. */
const STARTS_MAX = 16;
/** A full cache seals an open block early if it has this size, and this share of its log. */
const EARLY_SEAL = { bytes: 8192, share: 1 / 4 };
/** What V8 needs for a log without blocks, and for its place in the cache. */
const OVERHEAD_BYTES = 1280;

export class CachedLog {
  readonly topic: string;
  readonly topicId: Uuid | undefined;
  bytes = 0;
  usedAtMs = 0;
  /** Unlike `usedAtMs`, a tail does not advance this. */
  searchedAtMs = 0;
  private readonly memory: CacheMemory;
  /** Sorted by start offset. They may have gaps between them, and may overlap by a batch. */
  private readonly blocks: KeyBlock[] = [];
  /** The cuts of recent readers, the most common first. */
  private cuts: readonly Cut[] = [];
  private weights: readonly number[] = [];
  private starts: readonly number[] = [];

  constructor({ topic, topicId }: FetchRequest, memory: CacheMemory) {
    this.topic = topic;
    this.topicId = topicId;
    this.memory = memory;
    this.account(OVERHEAD_BYTES);
  }

  /** A reader counts once, or a single long search would outweigh all other readers. */
  countReader(offset: number, patterns: readonly KeyPattern[], isNew: boolean): void {
    if (isNew) this.starts = [offset, ...this.starts].slice(0, STARTS_MAX);
    const own = new Set(patterns.map(cutOf).filter((cut) => isNew || !this.cuts.includes(cut)));
    if (own.size === 0) return;
    const decay = isNew ? WEIGHT_DECAY : 1;
    const weights = new Map(this.cuts.map((cut, at) => [cut, this.weights[at]! * decay]));
    for (const cut of own) weights.set(cut, (weights.get(cut) ?? 0) + 1);
    const kept = [...weights]
      .filter(([, weight]) => weight >= WEIGHT_MIN)
      .toSorted((a, b) => b[1] - a[1])
      .slice(0, 2 * CUTS_MAX);
    this.cuts = kept.map(([cut]) => cut);
    this.weights = kept.map(([, weight]) => weight);
  }

  /** Adds the batches that a fetch at `offset` returned, unless blocks that serve `patterns` have them. */
  append(offset: number, batches: readonly Uint8Array[], patterns: readonly KeyPattern[]): void {
    let [at, plainBytes] = [0, 0];
    while (at < batches.length && plainBytes < PLAIN_BYTES_MAX) {
      const start = at === 0 ? offset : endOffsetOf(batches[at - 1]!);
      const index = this.blockFor(start, batches[at]!, patterns);
      if (index === undefined) return;
      const block = this.blocks[index]!;
      const nextStart = this.blocks[index + 1]?.start ?? Infinity;
      const before = block.memoryBytes;
      for (; at < batches.length && plainBytes < PLAIN_BYTES_MAX; at += 1) {
        const batch = batches[at]!;
        const end = endOffsetOf(batch);
        if (end <= block.end) continue;
        if (block.end >= nextStart || !takes(block, batch)) break;
        plainBytes += block.append(end, batch);
      }
      this.account(block.memoryBytes - before);
      const meetsNext = block.end >= nextStart && this.blocks[index + 1]!.serves(patterns);
      if (block.isFull || meetsNext) this.seal(block);
    }
  }

  /**
   * Looks for as many matches as one fetch should return, which ends at a gap of `gapBytesMax`.
   * Undefined if the offset is not cached.
   */
  search(
    request: Pick<FetchRequest, 'offset' | 'bytesMax'>,
    patterns: readonly KeyPattern[],
    gapBytesMax: number,
  ): KeySearch | undefined {
    let end = request.offset;
    let block = this.blockWith(end);
    if (block === undefined) return undefined;
    const { epoch } = block;
    const matches: { start: number; end: number }[] = [];
    // In bytes of the log: where the block starts, the first match starts, and the last match ends.
    let [base, first, last] = [0, 0, 1];
    const isTooFar = (at: number): boolean =>
      matches.length > 0 && (at - first >= request.bytesMax || at - last > gapBytesMax);
    const upTo = (offset: number, isExhausted = false): KeySearch => {
      const bytesMax = Math.min(isExhausted ? Infinity : last - first, request.bytesMax);
      return { epoch, end: offset, isExhausted, matches, bytesMax };
    };
    for (let work = 0; block !== undefined; block = this.blockWith(end)) {
      if (block.epoch !== epoch || work >= SEARCH_WORK_MAX) return upTo(end);
      const spans = this.find(block, patterns, end);
      if (spans === undefined) break;
      for (const span of spans) {
        const start = Math.max(block.offsetOf(span), end);
        if (isTooFar(base + block.logBytesBefore(span))) return upTo(start);
        if (matches.length === 0) first = base + block.logBytesBefore(span);
        matches.push({ start, end: block.offsetOf(span + 1) });
        last = base + block.logBytesBefore(span + 1);
      }
      end = block.end;
      work += block.work;
      base += block.logBytesBefore(block.spans);
      if (isTooFar(base)) return upTo(end);
    }
    return end > request.offset ? upTo(end, true) : undefined;
  }

  /** Frees what the block does not need for these cuts. */
  reduce(block: KeyBlock, cuts = this.cuts): void {
    const before = block.memoryBytes;
    block.keepOnly(cuts);
    this.account(block.memoryBytes - before);
    this.memory.reducible.delete(block);
  }

  /**
   * Frees some memory at the expense of rare cuts or of the lowest offsets. Evicting in the order
   * of arrival would make a long read evict what it needs next. False if nothing is left.
   */
  shrink(): boolean {
    const { blocks, cuts } = this;
    if (blocks.length === 0) return false;
    const bytesMin = Math.max(EARLY_SEAL.bytes, EARLY_SEAL.share * this.bytes);
    const open =
      cuts.length > 0 && blocks.find((one) => !one.isSealed && one.memoryBytes > bytesMin);
    const reducible = this.prefersOffsets && blocks.find((one) => one.servesManyCuts);
    if (open) this.seal(open);
    else if (reducible) this.reduce(reducible, cuts.slice(0, 1));
    else this.remove(0);
    return blocks.length > 0;
  }

  close(): void {
    for (const block of this.blocks) this.memory.reducible.delete(block);
    this.account(-this.bytes);
  }

  /** True if recent readers have needed the first block at least as often as the rarer cuts. */
  private get prefersOffsets(): boolean {
    const { blocks, starts, weights } = this;
    if (weights.length === 0) return false;
    const rareShare = 1 - weights[0]! / weights.reduce((sum, weight) => sum + weight);
    return starts.filter((start) => start < blocks[0]!.end).length >= rareShare * starts.length;
  }

  /** The index of the block that has or takes the batch, which is the first from `start` on. */
  private blockFor(
    start: number,
    batch: Uint8Array,
    patterns: readonly KeyPattern[],
  ): number | undefined {
    const end = endOffsetOf(batch);
    if (end <= start || end - start > BLOCK_OFFSETS_MAX) return undefined;
    while (this.blockWith(start)?.serves(patterns) === false) this.remove(this.indexOf(start));
    const index = this.indexOf(start);
    const last = this.blocks[index];
    if (last !== undefined && last.end >= start) {
      const isLast = last.end < (this.blocks[index + 1]?.start ?? Infinity);
      if (last.end >= end || (isLast && takes(last, batch))) return index;
      this.seal(last);
    }
    const block = new KeyBlock(start, term(leaderEpochAt(batch)), this.memory.limits);
    this.blocks.splice(index + 1, 0, block);
    this.account(block.memoryBytes);
    return index + 1;
  }

  private find(block: KeyBlock, patterns: readonly KeyPattern[], offset: number) {
    const before = block.memoryBytes;
    const spans = block.find(patterns, offset, this.cuts);
    const derivedBytes = block.memoryBytes - before;
    if (derivedBytes > 0) this.memory.reducible.set(block, this);
    this.account(derivedBytes);
    return spans;
  }

  private seal(block: KeyBlock): void {
    if (block.isSealed) return;
    const before = block.memoryBytes;
    block.seal();
    this.account(block.memoryBytes - before);
    this.memory.reducible.set(block, this);
  }

  private remove(index: number): void {
    const [block] = this.blocks.splice(index, 1);
    this.memory.reducible.delete(block!);
    this.account(-block!.memoryBytes);
  }

  private account(bytes: number): void {
    this.bytes += bytes;
    this.memory.bytes += bytes;
  }

  private blockWith(offset: number): KeyBlock | undefined {
    const block = this.blocks[this.indexOf(offset)];
    return block !== undefined && offset < block.end ? block : undefined;
  }

  /** The index of the last block that starts at or before `offset`, or -1. */
  private indexOf(offset: number): number {
    return firstWhere(this.blocks.length, (index) => this.blocks[index]!.start > offset) - 1;
  }
}

function takes(block: KeyBlock, batch: Uint8Array): boolean {
  if (block.isSealed || block.isFull || block.epoch !== leaderEpochAt(batch)) return false;
  return endOffsetOf(batch) - block.start <= BLOCK_OFFSETS_MAX;
}
