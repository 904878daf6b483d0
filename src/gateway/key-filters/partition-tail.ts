/**
 * Polls the end of one partition for all filtered readers that have caught up. It decodes each
 * batch once, and completes only the polls of the readers that want one of its keys.
 *
 * For every waiting poll, no record between its offset and the tail's matches its patterns. A tail
 * serves one leader epoch, in which the leader has checked each reader's offset and epoch.
 */
import type { FetchRequest, FetchResult } from '../../api/broker-api.ts';
import { term, type Term } from '../../model/ids.ts';
import { batchesWithin, endFor, sizeOf } from '../../partition/reader.ts';
import type { Clock } from '../../platform/clock.ts';
import { leaderEpochAt } from '../../record/batch-header.ts';
import { emptyBatchBefore } from '../../record/empty-batches.ts';
import { keysIn, PLAIN_BYTES_MAX, type KeyPattern } from '../../record/key-filter.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import type { DeliveryQueue } from '../../platform/delivery-queue.ts';
import type { ListedOffsets } from '../reading/listed-offsets.ts';
import type { FetchReceiver, FetchSource } from '../reading/shared-fetches.ts';
import type { KeySearch } from './cached-log.ts';
import { logName, type KeyCache } from './key-cache.ts';
import { KeyIndex } from './key-index.ts';
import type { SharedScans } from './shared-scans.ts';

/** What all filtered readers of a gateway share. */
export interface FilterModules {
  readonly source: FetchSource;
  readonly clock: Clock;
  readonly deliveries: DeliveryQueue;
  readonly cache: KeyCache;
  readonly scans: SharedScans;
  readonly listed: ListedOffsets;
  /** By `tailName`. A tail adds and removes itself. */
  readonly tails: Map<string, PartitionTail>;
}

/** A reader in a long poll. Its request and its patterns do not change while it waits. */
export interface WaitingReader {
  readonly request: FetchRequest;
  readonly patterns: readonly KeyPattern[];
  /** True if its poll must complete as soon as the tail has passed its offset. */
  readonly needsProgress: boolean;
  /** As of its last result. Its poll completes if the log start moves, which a table must learn. */
  readonly logStartOffset: number;
  /** Called on removal. Nothing before the offset of `scanned` matches. */
  removed(scanned: FetchRequest): void;
  complete(result: FetchResult): void;
  /** Makes the reader fetch for itself. */
  read(): void;
  /** `progress` moves the reader to the tail, if it is behind. */
  tailFailed(error: unknown, dueMs: number, progress: FetchResult | undefined): void;
}

/** The sizes that unfiltered subscriptions use, so that a tail shares their long poll. */
const POLL_BYTES = 64 * 1024;
const CATCH_UP_BYTES = 512 * 1024;
const NO_BATCHES: readonly Uint8Array[] = [];

export function tailName(request: FetchRequest, leaderEpoch: Term): string {
  return `${logName(request)} ${leaderEpoch}`;
}

export class PartitionTail implements FetchReceiver {
  readonly decodesBatches = true;
  private readonly modules: FilterModules;
  private readonly name: string;
  private readonly leaderEpoch: Term;
  private readonly readers = new Set<WaitingReader>();
  private readonly needingProgress = new Set<WaitingReader>();
  private readonly index = new KeyIndex<WaitingReader>();
  /** The poll in flight. Its offset is the tail's position. */
  private request: FetchRequest;
  private dueMs = 0;
  /** The last result, without its batches. */
  private state: FetchResult | undefined;
  private isBehind = false;
  /** The lowest log start offset that a waiting reader may have. */
  private toldStart = -1;

  constructor(modules: FilterModules, request: FetchRequest, leaderEpoch: Term) {
    this.modules = modules;
    this.name = tailName(request, leaderEpoch);
    this.leaderEpoch = leaderEpoch;
    this.request = { ...request, bytesMax: POLL_BYTES };
    modules.tails.set(this.name, this);
    this.poll();
  }

  /** A reader that is ahead must not wait for a tail that has a backlog to read. */
  accepts({ offset }: FetchRequest): boolean {
    return this.isBehind ? offset === this.request.offset : offset >= this.request.offset;
  }

  /** True if a reader is behind, but the cache shows that it has missed nothing. */
  acceptsAfter({ offset }: FetchRequest, { matches, end, epoch }: KeySearch): boolean {
    const { request, state } = this;
    const isInLog = state !== undefined && state.logStartOffset <= offset;
    const reachesTail = offset < request.offset && request.offset <= end;
    return isInLog && reachesTail && matches.length === 0 && epoch === request.lastFetchedEpoch;
  }

  add(reader: WaitingReader): void {
    this.readers.add(reader);
    this.toldStart = Math.min(this.toldStart, reader.logStartOffset);
    this.index.add(reader, reader.patterns);
    if (reader.needsProgress) this.needingProgress.add(reader);
  }

  remove(reader: WaitingReader): void {
    this.readers.delete(reader);
    this.index.delete(reader, reader.patterns);
    this.needingProgress.delete(reader);
    reader.removed(this.request);
  }

  /** Completes the reader's poll with an empty batch, if the tail has passed its offset. */
  reportProgress(reader: WaitingReader): void {
    if (reader.request.offset < this.request.offset) {
      this.remove(reader);
      reader.complete(resultFor(reader.request, NO_BATCHES, this.request, this.state!));
    } else if (reader.needsProgress) this.needingProgress.add(reader);
  }

  fetched(result: FetchResult): void {
    const { cache, clock, deliveries } = this.modules;
    const isTrimmed = result.logStartOffset > this.toldStart;
    this.toldStart = result.logStartOffset;
    // Readers back off after a poll that returns early for no reason, so leave that case to them.
    const isEarly = this.dueMs - clock.monotonic() > this.request.waitMsMax / 2;
    const isFutile = isEarly && result.batches.length === 0 && !isTrimmed;
    if (this.readers.size === 0 || result.leaderEpoch !== this.leaderEpoch || isFutile) {
      return this.close((reader) => reader.read());
    }
    const { batches, woken } = this.match(result.batches);
    cache.extend(this.request, batches);
    // Remove them before the tail advances past their records.
    for (const reader of woken.keys()) this.remove(reader);
    const state = this.advance(result, batches.at(-1));
    const { request } = this;
    const unserved: WaitingReader[] = [];
    for (const reader of isTrimmed || this.isBehind ? this.readers : this.needingProgress) {
      const { offset } = reader.request;
      // A reader that reconnected with an offset below the log start would report a gap.
      const isUntold = Math.min(offset, reader.logStartOffset) < state.logStartOffset;
      const isDue = reader.needsProgress || isUntold;
      if (isDue && offset < request.offset) woken.set(reader, NO_BATCHES);
      else if (isUntold || (this.isBehind && offset > request.offset)) unserved.push(reader);
      else continue;
      this.remove(reader);
    }
    if (this.isBehind && this.readers.size === 0) this.modules.tails.delete(this.name);
    else this.poll();
    const complete = ([reader, own]: [WaitingReader, readonly Uint8Array[]]): void => {
      if (reader.request.offset >= request.offset) reader.read();
      else reader.complete(resultFor(reader.request, own, request, state));
    };
    deliveries.add(this.name, [...woken], complete, Math.min(sizeOf(batches), POLL_BYTES));
    deliveries.add(this.name, unserved, (reader) => reader.read());
  }

  failed(error: unknown): void {
    const { request, state } = this;
    this.close((reader) => {
      const isPassed = reader.request.offset < request.offset;
      const progress = isPassed
        ? resultFor(reader.request, NO_BATCHES, request, state!)
        : undefined;
      reader.tailFailed(error, this.dueMs, progress);
    });
  }

  private poll(): void {
    this.dueMs = this.modules.clock.monotonic() + this.request.waitMsMax;
    this.modules.source.fetch(this.request, this);
  }

  /** Returns the batches that it had time to decode, and those of them that each reader wants. */
  private match(fetched: readonly Uint8Array[]) {
    const batches: Uint8Array[] = [];
    const byPattern = new Map<ReadonlySet<WaitingReader>, Uint8Array[]>();
    let plainBytes = 0;
    for (const batch of fetched) {
      if (plainBytes >= PLAIN_BYTES_MAX) break;
      batches.push(batch);
      const found = (readers: ReadonlySet<WaitingReader>): void => {
        const own = byPattern.get(readers);
        if (own === undefined) byPattern.set(readers, [batch]);
        else if (own.at(-1) !== batch) own.push(batch);
      };
      const keys = keysIn(batch);
      if (keys === undefined) found(this.readers);
      else this.index.match(keys, found);
      plainBytes += keys?.bytes.length ?? PLAIN_BYTES_MAX;
    }
    const woken = new Map<WaitingReader, readonly Uint8Array[]>();
    for (const [readers, own] of byPattern) {
      // If several of a reader's patterns match, its own filter picks the batches.
      for (const reader of readers) woken.set(reader, woken.has(reader) ? batches : own);
    }
    return { batches, woken };
  }

  private advance(result: FetchResult, last: Uint8Array | undefined): FetchResult {
    const offset = last ? endOffsetOf(last) : this.request.offset;
    this.isBehind = offset < endFor(result, this.request);
    if (last) {
      const lastFetchedEpoch = term(leaderEpochAt(last));
      const bytesMax = this.isBehind ? CATCH_UP_BYTES : POLL_BYTES;
      this.request = { ...this.request, offset, lastFetchedEpoch, bytesMax };
    }
    this.state = { ...result, batches: NO_BATCHES };
    return this.state;
  }

  private close(resume: (reader: WaitingReader) => void): void {
    const readers = [...this.readers];
    for (const reader of readers) this.remove(reader);
    this.modules.tails.delete(this.name);
    this.modules.deliveries.add(this.name, readers, resume);
  }
}

/** Answers a reader's poll with its batches, and with an empty one that moves it to the tail. */
function resultFor(
  { offset, bytesMax }: FetchRequest,
  matches: readonly Uint8Array[],
  tail: FetchRequest,
  state: FetchResult,
): FetchResult {
  const unread = matches.filter((batch) => endOffsetOf(batch) > offset);
  const batches = batchesWithin(unread, bytesMax);
  const last = batches.at(-1);
  if (batches.length < unread.length || (last && endOffsetOf(last) === tail.offset)) {
    return { ...state, batches };
  }
  return { ...state, batches: [...batches, emptyBatchBefore(tail.offset, tail.lastFetchedEpoch!)] };
}
