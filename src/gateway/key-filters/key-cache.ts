/**
 * Remembers the keys of the batches that filtered readers have read, so that the next reader
 * fetches and decodes only the batches that it wants. The oldest blocks are evicted first.
 *
 * Committed records change in two ways. Compaction removes some, which only causes a needless read.
 * A recovery may truncate the log. A search therefore stays within one leader epoch, and the reader
 * sends that epoch with its next fetch, which the leader rejects if its log differs.
 */
import type { BrokerApi, FetchRequest } from '../../api/broker-api.ts';
import { term, type Term, type Uuid } from '../../model/ids.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { leaderEpochAt } from '../../record/batch-header.ts';
import { keysIn, PLAIN_BYTES_MAX, type KeyPattern } from '../../record/key-filter.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { KeyBlock } from './key-block.ts';

/** What the cache knows about the offsets from that of a fetch up to `end`. */
export interface KeySearch {
  readonly epoch: Term;
  readonly end: number;
  /** The offset ranges that may hold a wanted key, in order. */
  readonly matches: readonly { readonly start: number; readonly end: number }[];
  /** How much to read at the first match, or at `end` if there is none. */
  readonly bytesMax: number;
}

/** One partition, as readers of one isolation level see it. */
interface CachedLog {
  readonly name: string;
  readonly topic: string;
  readonly topicId: Uuid | undefined;
  /** Sorted by start offset. They may have gaps between them, and may overlap by a batch. */
  readonly blocks: KeyBlock[];
  usedAtMs: number;
}

/** One search compares at most about this many bytes of keys, so that it cannot block the broker. */
const SEARCH_BYTES_MAX = 1024 * 1024;
const EXPIRY_CHECK_MS = 60_000;
const UNUSED_MS_MAX = 3_600_000;

export class KeyCache {
  bytes = 0;
  private readonly broker: Pick<BrokerApi, 'describeTopics'>;
  private readonly clock: Clock;
  private bytesMax: number;
  private readonly logs = new Map<string, CachedLog>();
  /** Oldest first. */
  private readonly blocks = new Map<KeyBlock, CachedLog>();
  private timer: Timer | undefined;

  constructor(broker: Pick<BrokerApi, 'describeTopics'>, clock: Clock, bytesMax: number) {
    this.broker = broker;
    this.clock = clock;
    this.bytesMax = bytesMax;
  }

  /** `batches` must be the unfiltered result of `request`, or its beginning. */
  add(request: FetchRequest, batches: readonly Uint8Array[]): void {
    if (this.bytesMax === 0 || batches.length === 0) return;
    const log = this.use(request) ?? this.open(request);
    let start = request.offset;
    let plainBytes = 0;
    for (const batch of batches) {
      if (plainBytes >= PLAIN_BYTES_MAX) break;
      plainBytes += this.append(log, start, batch);
      start = endOffsetOf(batch);
    }
    if (this.bytes > this.bytesMax) this.evict();
  }

  /** Looks for as many matches as one fetch can return. Undefined if the offset is not cached. */
  search(request: FetchRequest, patterns: readonly KeyPattern[]): KeySearch | undefined {
    const blocks = this.use(request)?.blocks ?? [];
    let end = request.offset;
    let block = blockWith(blocks, end);
    if (block === undefined) return undefined;
    const { epoch } = block;
    const matches: { start: number; end: number }[] = [];
    let [searchedBytes, readBytes, usefulBytes] = [0, 0, 1];
    for (; block?.epoch === epoch; block = blockWith(blocks, end)) {
      for (let entry = 0; entry < block.size; entry = block.entryAfter(entry)) {
        if (block.endOffsetAt(entry) <= end) continue;
        if (readBytes >= request.bytesMax || searchedBytes >= SEARCH_BYTES_MAX) {
          return { epoch, end, matches, bytesMax: Math.min(usefulBytes, request.bytesMax) };
        }
        const start = end;
        end = block.endOffsetAt(entry);
        searchedBytes += (block.entryAfter(entry) - entry) * Math.max(patterns.length, 1);
        const isMatch = block.matchesAt(entry, patterns);
        if (isMatch) matches.push({ start, end });
        if (matches.length > 0) readBytes += block.batchBytesAt(entry);
        if (isMatch) usefulBytes = readBytes;
      }
    }
    return { epoch, end, matches, bytesMax: request.bytesMax };
  }

  forget(request: FetchRequest): void {
    const log = this.use(request);
    if (log) this.drop(log);
  }

  stop(): void {
    this.bytesMax = 0;
    this.timer?.cancel();
    this.evict();
  }

  private use(request: FetchRequest): CachedLog | undefined {
    const log = this.logs.get(logName(request));
    if (log) log.usedAtMs = this.clock.monotonic();
    return log;
  }

  private open(request: FetchRequest): CachedLog {
    const { topic, topicId } = request;
    const name = logName(request);
    const log = { name, topic, topicId, blocks: [], usedAtMs: this.clock.monotonic() };
    this.logs.set(name, log);
    this.scheduleExpiry();
    return log;
  }

  /** Adds the first batch from offset `start` on. Returns the number of bytes that it decoded. */
  private append(log: CachedLog, start: number, batch: Uint8Array): number {
    const [end, epoch] = [endOffsetOf(batch), term(leaderEpochAt(batch))];
    const index = lastStartingBy(log.blocks, start);
    let block = log.blocks[index];
    if (block !== undefined && block.end >= end) return 0;
    if (block === undefined || block.end < start || block.epoch !== epoch || block.isFull) {
      block = new KeyBlock(start, epoch);
      log.blocks.splice(index + 1, 0, block);
      this.blocks.set(block, log);
    }
    const keys = keysIn(batch);
    this.bytes -= block.memoryBytes;
    block.append(end, batch.length, keys);
    this.bytes += block.memoryBytes;
    return keys?.bytes.length ?? PLAIN_BYTES_MAX;
  }

  private evict(): void {
    for (const [block, log] of this.blocks) {
      if (this.bytes <= this.bytesMax) return;
      this.release(block);
      log.blocks.splice(log.blocks.indexOf(block), 1);
      if (log.blocks.length === 0) this.logs.delete(log.name);
    }
  }

  private drop(log: CachedLog): void {
    for (const block of log.blocks) this.release(block);
    this.logs.delete(log.name);
  }

  private release(block: KeyBlock): void {
    this.blocks.delete(block);
    this.bytes -= block.memoryBytes;
  }

  private scheduleExpiry(): void {
    this.timer ??= this.clock.setTimer(EXPIRY_CHECK_MS, () => void this.expire());
  }

  /** Drops the partitions that nobody reads anymore, and those of deleted topics. */
  private async expire(): Promise<void> {
    const names = new Set(Array.from(this.logs.values(), ({ topic }) => topic));
    const topics = await this.broker.describeTopics([...names], { only: [] }).catch(() => []);
    const ids = new Map(topics.map(({ name, topicId }) => [name, topicId]));
    for (const log of this.logs.values()) {
      const isDeleted = ids.has(log.topic) && ids.get(log.topic) !== log.topicId;
      if (isDeleted || this.clock.monotonic() - log.usedAtMs >= UNUSED_MS_MAX) this.drop(log);
    }
    this.timer = undefined;
    if (this.logs.size > 0) this.scheduleExpiry();
  }
}

/** Fetches with the same name see the same records. */
export function logName({ topicId, partition, readUncommitted }: FetchRequest): string {
  return `${topicId} ${partition} ${readUncommitted === true}`;
}

function blockWith(blocks: readonly KeyBlock[], offset: number): KeyBlock | undefined {
  const block = blocks[lastStartingBy(blocks, offset)];
  return block !== undefined && offset < block.end ? block : undefined;
}

/** The index of the last block that starts at or before `offset`, or -1. */
function lastStartingBy(blocks: readonly KeyBlock[], offset: number): number {
  let [low, high] = [0, blocks.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (blocks[middle]!.start > offset) high = middle;
    else low = middle + 1;
  }
  return low - 1;
}
