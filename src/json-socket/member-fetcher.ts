/**
 * Reads for the subscriptions of one member, which get slices instead of whole batches. Their
 * credit is therefore a true bound on memory, however large or compressed a batch is.
 *
 * A member fetches each batch from the log once, and takes the rest of it from the shared cache. If
 * the broker is short of memory or time, a read returns no records, and its subscription backs off.
 */
import type { FetchRequest, FetchResult } from '../api/broker-api.ts';
import { MalformedBytes } from '../base/byte-reader.ts';
import { ResponseMemory } from '../gateway/memory/response-memory.ts';
import type { FetchReceiver, FetchSource } from '../gateway/reading/shared-fetches.ts';
import type { Fetcher } from '../gateway/reading/fan-out.ts';
import { BrokerError } from '../model/errors.ts';
import { baseOffsetAt, crcAt, lastOffsetDeltaAt, leaderEpochAt } from '../record/batch-header.ts';
import { CodecMissing } from '../record/compression.ts';
import { needsSlicing } from '../record/slice-batch.ts';
import type { RoleHost } from './role.ts';

/** What remains of a partition's last fetch. It holds no records. */
interface Cursor {
  readonly empty: FetchResult;
  /** The cache key and the stored size of the last batch that needed slicing. */
  batch?: { readonly key: string; readonly bytes: number };
  /** The size of the slice that waits for memory. */
  wantedBytes: number;
}

/** An expensive read starts only while the pause that members owe is shorter than this. */
const START_MS_MAX = 40;
/** It is finished unless the pause has grown to this, so that few fetches are in vain. */
const FINISH_MS_MAX = 120;
/** A larger record blocks the event loop noticeably while it is copied and encoded. */
const CHEAP_BYTES_MAX = 1024 * 1024;
const ENCODED_BYTES_PER_MS = 100_000;
const FETCHED_BYTES_PER_MS = 1_000_000;

export class MemberFetcher implements Fetcher {
  readonly frames: Fetcher['frames'];
  readonly filters: Fetcher['filters'];
  readonly timers: Fetcher['timers'];
  readonly starts: Fetcher['starts'];
  readonly searches: Fetcher['searches'];
  /** Members wait for `SharedMemory` instead, so they do not use the broker's budget too. */
  readonly memory: Fetcher['memory'];
  private readonly host: RoleHost;
  private readonly cursors = new Map<string, Cursor>();

  constructor(host: RoleHost, starts: Fetcher['starts']) {
    this.host = host;
    const { fanOut } = host.modules;
    this.frames = fanOut.frames;
    this.filters = fanOut.filters;
    this.timers = fanOut.timers;
    this.starts = starts;
    this.searches = fanOut.searches;
    this.memory = new ResponseMemory(fanOut.memory.clock);
  }

  fetch(request: FetchRequest, receiver: FetchReceiver, filtered?: FetchSource): void {
    const { cache, memory, fanOut } = this.host.modules;
    const { topicId, partition, offset } = request;
    const name = `${topicId}/${partition}`;
    const answer = (cursor: Cursor, batches: readonly Uint8Array[], pauseMsMax = 0): void => {
      const taken: Uint8Array[] = [];
      try {
        for (const slice of this.take(request, cursor, batches, cache.pauseMs <= pauseMsMax)) {
          taken.push(slice);
        }
      } catch (error) {
        if (taken.length === 0) return receiver.failed(error);
      }
      receiver.fetched({ ...cursor.empty, batches: taken });
    };
    const cursor = this.cursors.get(name);
    if (cursor && request.waitMsMax === 0) {
      const { batch, wantedBytes } = cursor;
      const cached = batch && cache.get(batch.key);
      if (cached && baseOffsetAt(cached[0]!) <= offset && offset < endOf(cached.at(-1)!)) {
        return answer(cursor, cached, START_MS_MAX);
      }
      if (wantedBytes > 0 && !memory.hasRoom(this.host, wantedBytes)) return answer(cursor, []);
      if (batch && cache.pauseMs > START_MS_MAX) return answer(cursor, []);
      if (batch) cache.charge(batch.bytes / FETCHED_BYTES_PER_MS);
    }
    this.cursors.delete(name);
    // The key cache would decode a backlog outside of the time limits above.
    const source = filtered && request.waitMsMax > 0 ? filtered : fanOut;
    source.fetch(request, {
      failed: (error, dueMs) => receiver.failed(error, dueMs),
      fetched: (result) => {
        const fresh = { empty: { ...result, batches: [] }, wantedBytes: 0 };
        this.cursors.set(name, fresh);
        answer(fresh, result.batches, FINISH_MS_MAX);
      },
    });
  }

  private *take(
    request: FetchRequest,
    cursor: Cursor,
    batches: readonly Uint8Array[],
    hasTime: boolean,
  ): Iterable<Uint8Array> {
    const { memory, cache } = this.host.modules;
    let leftBytes = request.bytesMax;
    for (const batch of batches) {
      const slices = needsSlicing(batch) ? this.slice(request, cursor, batch, hasTime) : [batch];
      if (slices === undefined) return;
      for (const slice of slices) {
        if (endOf(slice) <= request.offset) continue;
        const { length } = slice;
        const isExpensive = length > CHEAP_BYTES_MAX;
        cursor.wantedBytes = length;
        if (!memory.hasRoom(this.host, length) || (isExpensive && !hasTime)) return;
        if (isExpensive) cache.charge(length / ENCODED_BYTES_PER_MS);
        cursor.wantedBytes = 0;
        memory.take(this.host, length);
        yield slice;
        if ((leftBytes -= length) <= 0) return;
      }
    }
  }

  private slice(
    { topic, topicId, partition }: FetchRequest,
    cursor: Cursor,
    batch: Uint8Array,
    hasTime: boolean,
  ): readonly Uint8Array[] | undefined {
    const { cache } = this.host.modules;
    const key = [
      topicId,
      partition,
      baseOffsetAt(batch),
      leaderEpochAt(batch),
      crcAt(batch),
    ].join();
    cursor.batch = { key, bytes: batch.length };
    try {
      return cache.get(key) ?? (hasTime ? cache.add(key, batch) : undefined);
    } catch (error) {
      if (!(error instanceof MalformedBytes || error instanceof CodecMissing)) throw error;
      const reason = `The broker cannot decode the batch before offset ${endOf(batch)} of ${topic}/${partition}: ${error.message}. Consume it with another client, or skip it with flotilla group seek.`;
      throw new BrokerError('INVALID_RECORD', reason);
    }
  }
}

function endOf(batch: Uint8Array): number {
  return baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
}
