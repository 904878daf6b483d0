/**
 * Remembers where the keys are in the batches that filtered readers have read, so that the next
 * reader fetches and decodes only what it wants. This class decides what stays in memory.
 */
import type { BrokerApi, FetchRequest } from '../../api/broker-api.ts';
import { SETTINGS } from '../../config/settings.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Counter } from '../../platform/metrics.ts';
import { recordsCountAt } from '../../record/batch-header.ts';
import type { KeyPattern } from '../../record/key-filter.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { CachedLog, type CacheMemory, type KeySearch } from './cached-log.ts';
import { BLOCK_LIMITS, type BlockLimits } from './key-block.ts';

/** Reading more than this between two matches costs more than another fetch. */
const GAP_BYTES_MAX = 128 * 1024;
const EXPIRY_CHECK_MS = 60_000;
const UNUSED_MS_MAX = 3_600_000;

export interface KeyCacheOptions {
  readonly bytesMax?: number | undefined;
  readonly limits?: BlockLimits | undefined;
  /** Counts the records that readers had to fetch and search, because the cache lacked them. */
  readonly searched?: Counter | undefined;
}

export class KeyCache {
  private readonly broker: Pick<BrokerApi, 'describeTopics'>;
  private readonly clock: Clock;
  private bytesMax: number;
  private readonly memory: CacheMemory;
  /** By `logName`. */
  private readonly logs = new Map<string, CachedLog>();
  private readonly searched: Counter | undefined;
  private readonly counted = new WeakSet<readonly Uint8Array[]>();
  private timer: Timer | undefined;

  constructor(
    broker: Pick<BrokerApi, 'describeTopics'>,
    clock: Clock,
    {
      bytesMax = SETTINGS['key.cache.max.bytes'].default,
      limits = BLOCK_LIMITS,
      searched,
    }: KeyCacheOptions,
  ) {
    this.searched = searched;
    this.broker = broker;
    this.clock = clock;
    this.bytesMax = bytesMax;
    this.memory = { bytes: 0, limits, reducible: new Map() };
  }

  get bytes(): number {
    return this.memory.bytes;
  }

  get isEnabled(): boolean {
    return this.bytesMax > 0;
  }

  /** Adds the unfiltered result of a reader's `request`, and searches it. */
  add(
    request: FetchRequest,
    batches: readonly Uint8Array[],
    { patterns, isNew }: { readonly patterns: readonly KeyPattern[]; readonly isNew: boolean },
  ): KeySearch | undefined {
    if (!this.isEnabled) return undefined;
    const log = this.use(request) ?? this.open(request);
    log.countReader(request.offset, patterns, isNew);
    log.append(request.offset, batches, patterns);
    const search = batches.length > 1 ? log.search(request, patterns, Infinity) : undefined;
    this.evict();
    return search;
  }

  /** Adds the unfiltered result of a tail's `request`, or its beginning. */
  extend(request: FetchRequest, batches: readonly Uint8Array[]): void {
    if (!this.isEnabled || batches.length === 0) return;
    (this.use(request) ?? this.open(request)).append(request.offset, batches, []);
    this.evict();
  }

  /** Looks for as many matches as one fetch should return. Undefined if the offset is not cached. */
  search(request: FetchRequest, patterns: readonly KeyPattern[]): KeySearch | undefined {
    const log = this.use(request);
    if (log === undefined) return undefined;
    log.searchedAtMs = log.usedAtMs;
    const search = log.search(request, patterns, GAP_BYTES_MAX);
    this.evict();
    return search;
  }

  /** Counts the records from the offset `cachedEnd` on, once for all readers that shared the fetch. */
  countSearched(batches: readonly Uint8Array[], cachedEnd: number): void {
    if (this.counted.has(batches)) return;
    let records = 0;
    for (const batch of batches)
      if (endOffsetOf(batch) > cachedEnd) records += recordsCountAt(batch);
    if (records === 0) return;
    this.counted.add(batches);
    this.searched?.add(records);
  }

  forget(request: FetchRequest): void {
    this.drop(logName(request));
  }

  stop(): void {
    this.bytesMax = 0;
    this.timer?.cancel();
    for (const name of this.logs.keys()) this.drop(name);
  }

  private use(request: FetchRequest): CachedLog | undefined {
    const log = this.logs.get(logName(request));
    if (log) log.usedAtMs = this.clock.monotonic();
    return log;
  }

  private open(request: FetchRequest): CachedLog {
    const log = new CachedLog(request, this.memory);
    log.usedAtMs = log.searchedAtMs = this.clock.monotonic();
    this.logs.set(logName(request), log);
    this.scheduleExpiry();
    return log;
  }

  /** First frees what no recent reader would miss. */
  private evict(): void {
    while (this.bytes > this.bytesMax) {
      const [reducible] = this.memory.reducible;
      if (reducible) reducible[1].reduce(reducible[0]);
      else this.shrinkLeastUseful();
    }
  }

  /** That is the largest log, weighted by how long nobody has searched it. */
  private shrinkLeastUseful(): void {
    const soonMs = this.clock.monotonic() + EXPIRY_CHECK_MS;
    let [victim, highest] = ['', -1];
    for (const [name, { bytes, searchedAtMs }] of this.logs) {
      const weight = bytes * (soonMs - searchedAtMs);
      if (weight > highest) [victim, highest] = [name, weight];
    }
    if (!this.logs.get(victim)!.shrink()) this.drop(victim);
  }

  private drop(name: string): void {
    this.logs.get(name)?.close();
    this.logs.delete(name);
  }

  private scheduleExpiry(): void {
    this.timer ??= this.clock.setTimer(EXPIRY_CHECK_MS, () => void this.expire());
  }

  /** Drops the partitions that nobody reads anymore, and those of deleted topics. */
  private async expire(): Promise<void> {
    const names = new Set(Array.from(this.logs.values(), ({ topic }) => topic));
    const topics = await this.broker.describeTopics([...names], { only: [] }).catch(() => []);
    const ids = new Map(topics.map(({ name, topicId }) => [name, topicId]));
    for (const [name, log] of this.logs) {
      const isDeleted = ids.has(log.topic) && ids.get(log.topic) !== log.topicId;
      if (isDeleted || this.clock.monotonic() - log.usedAtMs >= UNUSED_MS_MAX) this.drop(name);
    }
    this.timer = undefined;
    if (this.logs.size > 0) this.scheduleExpiry();
  }
}

/** Fetches with the same name see the same records. */
export function logName({ topicId, partition, readUncommitted }: FetchRequest): string {
  return `${topicId} ${partition} ${readUncommitted === true}`;
}
