/**
 * Adapts the client's topic reader for `flotilla consume`. The reader consumes the offset ranges
 * that the command has resolved, reports deleted records, and keeps track of unreadable partitions.
 */
import { deletedMessage } from '../../api/read-range.ts';
import type { KafkaBatch } from '../../client/consumer/kafka-batch.ts';
import type { FeedLink, FeedListener } from '../../client/consumer/partition-fetcher.ts';
import type { ClientContext } from '../../client/client-context.ts';
import type { Span } from '../../client/topic-reader/offset-range.ts';
import { TopicReader } from '../../client/topic-reader/topic-reader.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import { CliError } from '../cli-error.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import type { DecodeRecord } from './decode-record.ts';
import type { RecordOutput } from './record-output.ts';
import { deletedError, type ReadRange } from './resolve-offset-range.ts';
import type { GapPolicy } from './parse-offset-option.ts';
import {
  isWanted,
  isWithin,
  type TimeRange,
  type WantedKeys,
} from '../../client/topic-reader/read-options.ts';

export interface RangeReaderOptions {
  readonly topic: string;
  readonly ranges: ReadonlyMap<number, ReadRange>;
  /** Set by `-p`. Otherwise a reader without an end follows the partitions that are added. */
  readonly partition?: number | undefined;
  /** The partitions that had no leader at the start. The command adds them itself. */
  readonly unavailable?: readonly TopicPartition[];
  readonly keys?: WantedKeys | undefined;
  readonly times?: TimeRange | undefined;
  readonly gapPolicy?: GapPolicy | undefined;
  /** Stop at the end of the ranges instead of waiting for new records. */
  readonly exitAtEnd: boolean;
  readonly readUncommitted: boolean;
  readonly output: RecordOutput;
  readonly decode?: DecodeRecord | undefined;
  readonly printNotice: (line: string) => void;
}

export interface Outage {
  readonly tp: TopicPartition;
  /**
   * The most recent error from reading the partition. Undefined if the client cannot connect to any
   * broker.
   */
  readonly error: Error | undefined;
  /** When the outage began, on the monotonic clock. */
  readonly sinceMs: number;
  /** True if the command follows other partitions that it can read. */
  readonly isPartial?: boolean;
}

export class RangeReader extends TopicReader {
  private readonly options: RangeReaderOptions;
  /** The current outage of each unreadable partition, oldest first. */
  private readonly outages = new Map<number, Outage>();
  private disconnectedSinceMs: number | undefined;

  constructor(context: ClientContext, options: RangeReaderOptions) {
    super(context, options.topic, {
      since: { kind: 'offsets', of: () => 'earliest' },
      marksNow: options.exitAtEnd,
      isBounded: options.exitAtEnd,
      partition: options.partition,
      gapPolicy: options.gapPolicy,
      keys: options.keys,
    });
    this.options = options;
  }

  /**
   * Reads and prints records. Resolves when all offset ranges have been read, when the output needs
   * no more records, or when `signal` is aborted.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { output } = this.options;
    try {
      for await (const batch of this.batches(signal)) {
        if (batch === 'current') continue;
        await this.print(batch, signal);
        await output.flush();
        if (output.isComplete) return;
      }
    } catch (error) {
      if (signal.aborted) return;
      // Unwrap the broker's error from its kafkajs-style wrapper, because the CLI suggests a next
      // step only for the unwrapped error.
      const { cause } = error as Error;
      throw isBrokerError(cause) || cause instanceof CliError ? cause : error;
    }
  }

  /**
   * Returns the ongoing outage that began first, if there is one. If the connection to the cluster
   * is lost, the outage's start time is the time at which this method first noticed the loss.
   */
  outage(): Outage | undefined {
    const { topic, ranges } = this.options;
    if (this.cluster.isConnected()) {
      this.disconnectedSinceMs = undefined;
      const [first] = this.outages.values();
      const isPartial = !this.options.exitAtEnd && this.outages.size < ranges.size;
      return first && { ...first, isPartial };
    }
    this.disconnectedSinceMs ??= this.context.platform.clock.monotonic();
    const [partition] = ranges.keys();
    const tp = { topic, partition: partition! };
    return { tp, error: undefined, sinceMs: this.disconnectedSinceMs };
  }

  /**
   * Prints the records of a batch. It decodes them directly from the batch's bytes, because using
   * `KafkaBatch.records` would take a third more CPU time.
   */
  private async print(batch: KafkaBatch, signal: AbortSignal): Promise<void> {
    const { output, decode, keys, times } = this.options;
    const end = this.endOf(batch.partition);
    for (const { bytes, from } of batch.taken.batches) {
      for (const record of iterateRecords(bytes)) {
        if (record.offset >= end || output.isComplete || signal.aborted) return;
        if (record.offset < from || (keys && !isWanted(keys, record.key))) continue;
        if (times && !isWithin(times, record.timestampMs)) continue;
        const decoded = decode === undefined ? record : decode(record, batch.partition);
        const isFull = output.add(batch, decoded instanceof Promise ? await decoded : decoded);
        if (isFull) await output.flush();
      }
    }
  }

  protected override async spans(): Promise<[number, Span][]> {
    return Array.from(this.options.ranges, ([partition, { start, end }]) => [
      partition,
      { start: { offset: start }, end },
    ]);
  }

  protected override isNew(partition: number): boolean {
    const { unavailable = [] } = this.options;
    return super.isNew(partition) && !unavailable.some((tp) => tp.partition === partition);
  }

  /** The command does this itself, because it can look up the transactional id. */
  protected override async watchTransactions(): Promise<void> {}

  protected override deletedError(tp: TopicPartition, from: number, to: number): Error {
    return deletedError(deletedMessage(tp, from, to));
  }

  protected override skipped({ topic, partition }: TopicPartition, from: number, to: number): void {
    this.options.printNotice(
      `${topic}/${partition}: retention has deleted the offsets ${from} to ${to - 1}; reading continues at ${to}.`,
    );
  }

  protected override withOptions(plain: FeedLink | undefined): FeedLink | undefined {
    const link = super.withOptions(plain);
    if (link === undefined || !this.options.readUncommitted) return link;
    return { subscribe: (options) => link.subscribe({ ...options, readUncommitted: true }) };
  }

  protected override listenerFor(tp: TopicPartition): FeedListener {
    const listener = super.listenerFor(tp);
    const { partition } = tp;
    return {
      ...listener,
      started: (end, offset) => {
        this.outages.delete(partition);
        listener.started(end, offset);
      },
      received: (count, leaderEpoch, bytes) => {
        this.outages.delete(partition);
        listener.received(count, leaderEpoch, bytes);
      },
      refused: (error, startedMs) => {
        const sinceMs = this.outages.get(partition)?.sinceMs ?? startedMs;
        this.outages.set(partition, { tp, error, sinceMs });
        listener.refused(error, startedMs);
      },
    };
  }
}
