/**
 * A fake partition that tests control, and fake broker connections to it. Like a real broker, a
 * connection pushes records to a subscriber only while the subscriber has flow control credit left.
 */
import type { FeedLink } from '../../../../src/client/consumer/partition-fetcher.ts';
import type {
  SubscribeOptions,
  Subscription,
} from '../../../../src/client/connection/partition-subscription.ts';
import { deferred } from '../../../../src/client/deferred.ts';
import type { Continuity } from '../../../../src/model/offset-gaps.ts';
import { BrokerError, type ErrorName } from '../../../../src/model/errors.ts';
import { offset, term, uuid } from '../../../../src/model/ids.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import {
  baseOffsetAt,
  lastOffsetDeltaAt,
  recordsCountAt,
  stampBatch,
} from '../../../../src/record/batch-header.ts';

/** All topics share this id. */
const TOPIC_ID = uuid('BBBBBBBBBBBBBBBBBBBBBA');

export class ScriptedPartition {
  readonly batches: Uint8Array[] = [];
  logStart = 0;
  end = 0;
  epoch = 0;

  append(count: number): Uint8Array {
    return this.appendKeys(Array.from({ length: count }, () => null));
  }

  /** Appends one record per key, with its offset as the value. */
  appendKeys(keys: readonly (string | null)[]): Uint8Array {
    const builder = new BatchBuilder();
    for (const [i, text] of keys.entries()) {
      const value = new TextEncoder().encode(String(this.end + i));
      const key = text === null ? null : new TextEncoder().encode(text);
      builder.append({ key, value, timestampMs: 1 });
    }
    return this.write(builder.finish());
  }

  /** Appends a batch as built by a producer. */
  write(batch: Uint8Array): Uint8Array {
    stampBatch(batch, this.end, this.epoch);
    this.batches.push(batch);
    this.end += recordsCountAt(batch);
    return batch;
  }

  /** Retention removes whole batches from the front. */
  retainFrom(start: number): void {
    while (this.batches.length > 0 && endOf(this.batches[0]!) <= start) this.batches.shift();
    this.logStart = this.batches[0] ? baseOffsetAt(this.batches[0]) : this.end;
  }

  link(): ScriptedLink {
    return new ScriptedLink(this);
  }
}

export function endOf(batch: Uint8Array): number {
  return baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
}

export class ScriptedLink implements FeedLink {
  readonly subscriptions: ScriptedSubscription[] = [];
  /** While set, new subscriptions are rejected with this error. */
  refusal: ErrorName | undefined;
  /**
   * Set this to simulate a log that was truncated at this offset. New subscriptions then start
   * there.
   */
  cutAt: number | undefined;
  private readonly partition: ScriptedPartition;
  private isDead = false;

  constructor(partition: ScriptedPartition) {
    this.partition = partition;
  }

  subscribe(options: SubscribeOptions): Subscription {
    const subscription = new ScriptedSubscription(this.partition, options, this.cutAt);
    this.subscriptions.push(subscription);
    if (this.isDead) subscription.end('NETWORK_EXCEPTION');
    else if (this.refusal !== undefined) subscription.end(this.refusal);
    return subscription;
  }

  get last(): ScriptedSubscription {
    return this.subscriptions.at(-1)!;
  }

  readInput(): void {
    for (const subscription of this.subscriptions) subscription.readInput();
  }

  die(): void {
    this.isDead = true;
    for (const subscription of this.subscriptions) subscription.end('NETWORK_EXCEPTION');
  }
}

export class ScriptedSubscription implements Subscription {
  readonly options: SubscribeOptions;
  readonly credit: { bytes: number; records: number };
  receivedBytes = 0;
  isOpen = true;
  private readonly partition: ScriptedPartition;
  private readonly start = deferred<Awaited<Subscription['started']>>();
  private readonly cutAt: number | undefined;
  private next: number | undefined;

  constructor(partition: ScriptedPartition, options: SubscribeOptions, cutAt?: number) {
    this.partition = partition;
    this.options = options;
    this.cutAt = cutAt;
    this.credit = { bytes: options.creditBytes, records: options.creditRecords };
  }

  get started(): Subscription['started'] {
    return this.start.promise;
  }

  addCredit(bytes: number, records: number): void {
    this.credit.bytes += bytes;
    this.credit.records += records;
  }

  async close(): Promise<void> {
    this.isOpen = false;
  }

  end(name: ErrorName): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    const error = new BrokerError(name);
    if (this.next === undefined) this.start.reject(error);
    else this.options.onEnded(error, offset(this.next));
  }

  /**
   * Starts the subscription if necessary, and delivers as many batches as the flow control credit
   * allows. They are all delivered synchronously, which can also happen with a real socket.
   */
  readInput(): void {
    if (this.isOpen && this.next === undefined) this.begin();
    while (this.isOpen && this.credit.bytes > 0 && this.credit.records > 0) {
      const gap = this.gap();
      const batch = this.partition.batches.find((one) => endOf(one) > this.next!);
      if (batch === undefined) return;
      this.credit.bytes -= batch.length;
      this.credit.records -= recordsCountAt(batch);
      this.receivedBytes += batch.length;
      this.next = endOf(batch);
      this.options.onRecords([batch], { ...this.info(), continuity: gap });
    }
  }

  /** Truncates the log at `from`, and appends `batches` instead. */
  truncate(from: number, batches: readonly Uint8Array[] = []): void {
    this.next = from;
    const continuity = { kind: 'truncated', from: offset(from) } as const;
    this.options.onRecords(batches, { ...this.info(), continuity });
  }

  private begin(): void {
    if (this.cutAt !== undefined) {
      const from = offset(this.cutAt);
      return this.beginAt(from, { kind: 'truncated', from });
    }
    const { start } = this.options;
    const { logStart, end } = this.partition;
    if (typeof start === 'object' && start.offset > end) return this.end('OFFSET_OUT_OF_RANGE');
    if (start === 'earliest') this.next = logStart;
    else this.next = start === 'latest' ? end : start.offset;
    const continuity = this.gap();
    this.beginAt(this.next, continuity);
  }

  private beginAt(next: number, continuity: Continuity): void {
    this.next = next;
    const startOffset = offset(next);
    this.start.resolve({ startOffset, topicId: TOPIC_ID, continuity, ...this.info() });
  }

  private gap(): Continuity {
    const { logStart } = this.partition;
    if (this.next! >= logStart) return { kind: 'contiguous' };
    const gap = { kind: 'gap', from: offset(this.next!), to: offset(logStart) } as const;
    this.next = logStart;
    return gap;
  }

  private info() {
    const { end, logStart, epoch } = this.partition;
    return {
      highWatermark: offset(end),
      logStartOffset: offset(logStart),
      leaderEpoch: term(epoch),
    };
  }
}
