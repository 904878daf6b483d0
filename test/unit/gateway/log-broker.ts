/**
 * An in-memory broker with one partition. It models what a fetch sees of a log: epochs, retention,
 * truncation and leader changes. As on a real broker, fetches wait until something is appended,
 * unless the test says otherwise.
 */
import type { BrokerApi, FetchRequest, FetchResult } from '../../../src/api/broker-api.ts';
import { BrokerError, type ErrorName } from '../../../src/model/errors.ts';
import { nodeId, offset, term, uuid } from '../../../src/model/ids.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import {
  baseOffsetAt,
  lastOffsetDeltaAt,
  leaderEpochAt,
  stampBatch,
} from '../../../src/record/batch-header.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { brokerWith, TOPIC_ID } from './broker.ts';

export const DEMO = { topic: 'demo', partition: 0 };

export class LogBroker {
  epoch = 1;
  start = 0;
  topicId = TOPIC_ID;
  hasTopic = true;
  /** While set, all fetch and list requests fail with this error. */
  fault: ErrorName | undefined;
  readonly fetched: FetchRequest[] = [];
  readonly api: BrokerApi;
  private readonly clock: Clock;
  private batches: Uint8Array[] = [];
  private waiting = new Set<() => void>();

  constructor(clock: Clock) {
    this.clock = clock;
    this.api = brokerWith({
      fetch: (request) => this.fetch(request),
      listOffsets: async ({ at }) => {
        this.refuse();
        const found = at.kind === 'earliest' ? this.start : this.end;
        return { offset: offset(found), timestampMs: undefined, leaderEpoch: term(this.epoch) };
      },
      describeTopics: async () => {
        const { topicId } = this;
        const unknown = { name: 'UNKNOWN_TOPIC_OR_PARTITION', message: '' };
        if (!this.hasTopic) return [{ name: 'demo', error: unknown, partitions: [] }];
        const leadership = {
          partition: 0,
          leader: this.fault === undefined ? nodeId(1) : undefined,
          leaderEpoch: term(this.epoch),
          replicas: [],
          inSyncReplicas: [],
        };
        return [{ name: 'demo', topicId, partitions: [leadership] }];
      },
    });
  }

  get end(): number {
    const last = this.batches.at(-1);
    return last === undefined ? this.start : endOf(last);
  }

  /** True if a fetch is waiting for records. */
  get isWaitedFor(): boolean {
    return this.waiting.size > 0;
  }

  /** Appends one batch. */
  append(records = 1, valueBytes = 10, key?: string | ((offset: number) => string)): void {
    const builder = new BatchBuilder();
    const base = this.end;
    for (let i = 0; i < records; i += 1) {
      builder.append({
        key: key === undefined ? null : Buffer.from(typeof key === 'string' ? key : key(base + i)),
        value: new Uint8Array(valueBytes),
        timestampMs: 1000,
      });
    }
    const batch = builder.finish();
    stampBatch(batch, base, this.epoch);
    this.batches.push(batch);
    this.wake();
  }

  /**
   * Appends `count` copies of one batch, because building a batch costs much more than copying it.
   */
  appendCopies(count: number, valueBytes: number): void {
    this.append(1, valueBytes);
    const first = this.batches.at(-1)!;
    for (let i = 1; i < count; i += 1) {
      const copy = first.slice();
      stampBatch(copy, this.end, this.epoch);
      this.batches.push(copy);
    }
  }

  /** Simulates retention by deleting the batches below `before`. */
  dropBefore(before: number): void {
    this.start = Math.max(this.start, before);
    this.batches = this.batches.filter((batch) => endOf(batch) > before);
  }

  truncate(to: number): void {
    this.batches = this.batches.filter((batch) => endOf(batch) <= to);
  }

  /** Recreates the topic with a new id. */
  remake(id: string): void {
    this.batches = [];
    this.start = 0;
    this.epoch = 1;
    this.topicId = uuid(id);
  }

  /** Wakes all waiting fetches, as a leader change does. */
  wake(): void {
    for (const wake of this.waiting) wake();
  }

  private refuse(): void {
    if (!this.hasTopic) throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION');
    if (this.fault !== undefined) throw new BrokerError(this.fault);
  }

  private async fetch(request: FetchRequest): Promise<FetchResult> {
    this.fetched.push(request);
    const found = this.read(request);
    if (found.batches.length > 0 || request.waitMsMax === 0) return found;
    await new Promise<void>((resolve) => {
      const done = (): void => {
        timer.cancel();
        this.waiting.delete(done);
        resolve();
      };
      const timer = this.clock.setTimer(request.waitMsMax, done);
      this.waiting.add(done);
    });
    return this.read(request);
  }

  private read(request: FetchRequest): FetchResult {
    this.refuse();
    const { offset: from, bytesMax, lastFetchedEpoch: epoch, topicId = this.topicId } = request;
    if (topicId !== this.topicId) throw new BrokerError('UNKNOWN_TOPIC_ID');
    const range = { startOffset: offset(this.start), endOffset: offset(this.end) };
    if (epoch !== undefined && from > this.start) {
      if (epoch > this.epoch) throw new BrokerError('UNKNOWN_LEADER_EPOCH');
      const last = this.batches.find((batch) => endOf(batch) >= from);
      if (last === undefined || leaderEpochAt(last) !== epoch) {
        const known = this.batches.findLast((batch) => leaderEpochAt(batch) === epoch);
        const isCut = known !== undefined && endOf(known) < from;
        const truncatedTo = offset(isCut ? endOf(known) : this.start);
        throw new BrokerError('OFFSET_OUT_OF_RANGE', undefined, { ...range, truncatedTo });
      }
    }
    if (from < this.start || from > this.end) {
      throw new BrokerError('OFFSET_OUT_OF_RANGE', undefined, range);
    }
    const batches: Uint8Array[] = [];
    let bytes = 0;
    for (const batch of this.batches) {
      if (endOf(batch) <= from) continue;
      if (batches.length > 0 && bytes + batch.length > bytesMax) break;
      batches.push(batch);
      bytes += batch.length;
    }
    return {
      batches,
      highWatermark: offset(this.end),
      logStartOffset: offset(this.start),
      leaderEpoch: term(this.epoch),
    };
  }
}

export function endOf(batch: Uint8Array): number {
  return baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
}

/** The offsets of the records from `from` on. */
export function offsetsOf(batches: readonly Uint8Array[], from = 0): number[] {
  return batches
    .flatMap((batch) => [...iterateRecords(batch)].map((record) => record.offset))
    .filter((found) => found >= from);
}
