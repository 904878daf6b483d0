/**
 * Fetches for one subscription that wants only some keys, and avoids the batches that have none of
 * them. At the log end, its long poll waits in the partition's tail, without a time limit. Behind
 * the log end, it skips what the key cache rules out, and shares the scan of the rest. Its results
 * still have to be filtered.
 */
import type { FetchRequest, FetchResult } from '../../api/broker-api.ts';
import { refusalOf, topicOf, type Access } from '../../broker/access-control/authorizer-types.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Term } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { isCutShort, sizeOf } from '../../partition/reader.ts';
import { baseOffsetAt, leaderEpochAt } from '../../record/batch-header.ts';
import { emptyBatchBefore } from '../../record/empty-batches.ts';
import type { KeyPattern } from '../../record/key-filter.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import type { FetchReceiver, FetchSource } from '../reading/shared-fetches.ts';
import type { KeySearch } from './cached-log.ts';
import {
  PartitionTail,
  tailName,
  type FilterModules,
  type WaitingReader,
} from './partition-tail.ts';
import { areSamePatterns, wantedPatterns } from './patterns.ts';
import type { Scan, ScanningReader } from './shared-scans.ts';

export interface ReaderOptions {
  readonly tp: TopicPartition;
  /** The keys that the client asked for. Its token may allow fewer. */
  readonly filter: KeyPattern | undefined;
  /** True if the client may be a group's member, whose position shows as lag. */
  readonly mayCommit: boolean;
}

export class FilteredReader implements FetchSource, ScanningReader, WaitingReader {
  readonly options: ReaderOptions;
  request!: FetchRequest;
  patterns: readonly KeyPattern[] = [];
  logStartOffset = 0;
  private readonly modules: FilterModules;
  private readonly access: Access;
  private accessVersion: unknown;
  /** False if a new token has lifted the only restriction. `patterns` then has no meaning. */
  private isFiltered = true;
  private receiver: FetchReceiver | undefined;
  private tail: PartitionTail | undefined;
  /** The epoch of the leader that has accepted the reader's position. */
  private leaderEpoch: Term | undefined;
  /** How far a tail has looked beyond the offset of `request` without a match. */
  private scanned: FetchRequest | undefined;
  /** The client may be waiting to reach this offset. */
  private awaitedOffset = 0;
  /** Of the last fetch that returned batches. */
  private offsetsPerByte = 0;
  /** The error for the next fetch, if the last one reported progress in its place. */
  private failure: { readonly error: unknown; readonly dueMs: number } | undefined;

  constructor(modules: FilterModules, access: Access, options: ReaderOptions) {
    this.modules = modules;
    this.access = access;
    this.options = options;
    this.updatePatterns();
  }

  get needsProgress(): boolean {
    return this.request.offset < this.awaitedOffset;
  }

  fetch(request: FetchRequest, receiver: FetchReceiver): void {
    if (this.scanned && request.offset !== this.request.offset) this.scanned = undefined;
    this.request = request;
    this.receiver = receiver;
    if (this.failure) return this.fail(this.failure.error, this.failure.dueMs);
    if (this.accessVersion !== this.access.version) this.updatePatterns();
    this.tail = this.findTail();
    if (this.tail) this.tail.add(this);
    else this.read();
  }

  /** Reports all further progress at once, until the reader has reached `offset`. */
  awaitOffset(offset: number): void {
    this.awaitedOffset = Math.max(this.awaitedOffset, offset);
  }

  reportProgress(): void {
    this.tail?.reportProgress(this);
  }

  /** Must be called as soon as the client's token changes, or the tail would skip its new keys. */
  updatePatterns(): void {
    const { access, options, tail } = this;
    this.accessVersion = access.version;
    const patterns = wantedPatterns(options.filter, access.allowedKeys('read', options.tp.topic));
    this.isFiltered = patterns !== undefined;
    if (patterns && areSamePatterns(patterns, this.patterns)) return;
    tail?.remove(this);
    this.patterns = patterns ?? [];
    if (tail) this.modules.deliveries.add('tokens', [this], () => this.read());
  }

  /** Fails a waiting poll if the client may no longer read the topic. */
  checkAccess(): void {
    const refusal = this.tail && refusalOf(this.access, 'read', topicOf(this.options.tp));
    if (refusal) this.fail(refusal, this.modules.clock.monotonic());
  }

  /** Drops the fetch in flight, whose receiver then gets no call. */
  close(): void {
    this.takeReceiver();
  }

  removed(scanned: FetchRequest): void {
    this.tail = undefined;
    if (scanned.offset > this.request.offset) this.scanned = scanned;
  }

  complete(result: FetchResult): void {
    // A client that has just started, or has waited for a leader, may want to reach the log end.
    if (result.leaderEpoch !== this.leaderEpoch) this.awaitOffset(result.highWatermark);
    this.leaderEpoch = result.leaderEpoch;
    this.logStartOffset = result.logStartOffset;
    this.takeReceiver()?.fetched(result);
  }

  tailFailed(error: unknown, dueMs: number, progress: FetchResult | undefined): void {
    if (isAboutPosition(error)) return void this.read();
    if (!progress || refusalOf(this.access, 'read', topicOf(this.options.tp))) {
      return this.fail(error, dueMs);
    }
    // The error may make the client resume on another broker, so it needs its position first.
    this.failure = { error, dueMs };
    this.complete(progress);
  }

  read(mayWait = true): Scan | undefined {
    if (this.receiver === undefined) return undefined;
    const { request, scanned } = this;
    const { cache, scans } = this.modules;
    const from = scanned ? skipTo(request, scanned.offset, scanned.lastFetchedEpoch!) : request;
    const search = this.isFiltered ? cache.search(from, this.patterns) : undefined;
    const next = search && continues(from, search) ? nextFetch(from, search) : from;
    const cachedEnd = search?.isExhausted === false ? Infinity : (search?.end ?? from.offset);
    // The response to a subscribe request waits for the first read, so that read takes no turn.
    const isSearch = this.isFiltered && request.waitMsMax === 0 && this.leaderEpoch !== undefined;
    if (next.offset < cachedEnd || !isSearch || !mayWait || !cache.isEnabled) {
      this.send(from, next, cachedEnd);
      return undefined;
    }
    const running = scans.find(next);
    const scan = running ?? scans.start(next, next.bytesMax * this.offsetsPerByte);
    if (running) running.waiting.add(this);
    else this.send(from, next, cachedEnd, scan);
    return scan;
  }

  private findTail(): PartitionTail | undefined {
    const { modules, request, leaderEpoch } = this;
    if (request.waitMsMax === 0 || leaderEpoch === undefined || this.scanned) return undefined;
    const tail = modules.tails.get(tailName(request, leaderEpoch));
    if (tail === undefined) return new PartitionTail(modules, request, leaderEpoch);
    if (tail.accepts(request)) return tail;
    const search = this.needsProgress ? undefined : modules.cache.search(request, this.patterns);
    return search && tail.acceptsAfter(request, search) ? tail : undefined;
  }

  /** Fetches `sent`, which starts after `from` if the cache has ruled out the offsets between. */
  private send(from: FetchRequest, sent: FetchRequest, cachedEnd = 0, scan?: Scan): void {
    const { source, cache, clock, scans } = this.modules;
    const { request } = this;
    const dueMs = clock.monotonic() + sent.waitMsMax;
    const usesCache = sent.offset > from.offset;
    const skips = sent.offset > request.offset;
    source.fetch(sent, {
      decodesBatches: true,
      fetched: (result, listedOffset = 0) => {
        const search = this.isFiltered ? this.remember(sent, result, cachedEnd) : undefined;
        if (scan) scans.end(scan, result.batches.length > 0 && isCutShort(result, sent));
        if (this.receiver === undefined) return;
        if (this.leaderEpoch === undefined) this.awaitOffset(listedOffset);
        // The reader must learn of deleted records, as it would without the cache.
        if (usesCache && from.offset < result.logStartOffset) return this.send(from, from);
        let batches = search ? withoutMisses(result.batches, search) : result.batches;
        if (skips && batches.length === 0) {
          batches = [emptyBatchBefore(sent.offset, sent.lastFetchedEpoch!)];
        }
        this.complete({ ...result, batches });
      },
      failed: (error) => {
        if (scan) scans.end(scan, false);
        if (!skips || !isAboutPosition(error)) return this.fail(error, dueMs);
        if (!usesCache) this.scanned = undefined;
        else if (sent.offset >= (error.logRange?.startOffset ?? 0)) cache.forget(sent);
        const earlier = usesCache ? from : request;
        this.send(earlier, earlier);
      },
    });
  }

  private remember(sent: FetchRequest, { batches }: FetchResult, cachedEnd: number) {
    const { modules, patterns } = this;
    const last = batches.at(-1);
    if (last) this.offsetsPerByte = (endOffsetOf(last) - sent.offset) / sizeOf(batches);
    modules.cache.countSearched(batches, cachedEnd);
    return modules.cache.add(sent, batches, { patterns, isNew: this.leaderEpoch === undefined });
  }

  private fail(error: unknown, dueMs: number): void {
    this.leaderEpoch = this.failure = undefined;
    this.takeReceiver()?.failed(error, dueMs);
  }

  private takeReceiver(): FetchReceiver | undefined {
    const { receiver } = this;
    this.receiver = undefined;
    this.tail?.remove(this);
    return receiver;
  }
}

function nextFetch(from: FetchRequest, { matches, end, epoch, bytesMax }: KeySearch): FetchRequest {
  const start = matches[0]?.start ?? end;
  return { ...(start > from.offset ? skipTo(from, start, epoch) : from), bytesMax };
}

/** The fetch does not wait, because the skipped offsets are already progress to report. */
function skipTo(request: FetchRequest, offset: number, lastFetchedEpoch: Term): FetchRequest {
  return { ...request, offset, lastFetchedEpoch, bytesMin: 0, waitMsMax: 0 };
}

/** True if the leader's check of the cached epoch also covers the reader's own position. */
function continues({ lastFetchedEpoch }: FetchRequest, { epoch }: KeySearch): boolean {
  return (lastFetchedEpoch ?? epoch) === epoch;
}

function isAboutPosition(error: unknown): error is BrokerError {
  if (!(error instanceof BrokerError)) return false;
  return error.errorName === 'OFFSET_OUT_OF_RANGE' || error.errorName === 'UNKNOWN_LEADER_EPOCH';
}

/** Drops the batches that the search has ruled out. The last stays, to show how far the read got. */
function withoutMisses(batches: readonly Uint8Array[], search: KeySearch): Uint8Array[] {
  const { matches } = search;
  let next = 0;
  return batches.filter((batch) => {
    const end = endOffsetOf(batch);
    const isKnown = end <= search.end && leaderEpochAt(batch) === search.epoch;
    if (!isKnown || batch === batches.at(-1)) return true;
    while (next < matches.length && matches[next]!.end <= baseOffsetAt(batch)) next += 1;
    return next < matches.length && matches[next]!.start < end;
  });
}
