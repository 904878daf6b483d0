/**
 * An in-memory topic for testing readers, with random batch sizes, a log start advanced by
 * retention, and scripted errors.
 */
import type { FetchRequest, ListOffsetsRequest } from '../../../../src/api/broker-api.ts';
import type {
  Source,
  TopicSource,
} from '../../../../src/console/messages/reader/broker-fetch-interface.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { offset, term } from '../../../../src/model/ids.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import {
  baseOffsetAt,
  lastOffsetDeltaAt,
  stampBatch,
} from '../../../../src/record/batch-header.ts';

export interface MemoryRecord {
  readonly value: string;
  readonly timestampMs: number;
}

interface Log {
  readonly batches: Uint8Array[];
  readonly times: number[];
  start: number;
}

export class MemoryTopic {
  readonly source: TopicSource = { topic: 'demo', use: (call) => call(this.api) };
  private readonly logs: Log[] = [];
  /** Limits fetches further, so that small topics need many. */
  fetchBytesMax = Infinity;
  readonly api: Source = {
    fetch: (request) => this.fetch(request),
    listOffsets: (request) => this.listOffsets(request),
    subscribe: () => {
      throw new Error('not here');
    },
  };

  get partitions(): number[] {
    return [...this.logs.keys()];
  }

  get offsets() {
    return this.logs.map(({ start, times }) => ({ startOffset: start, endOffset: times.length }));
  }

  append(partition: number, records: readonly MemoryRecord[]): void {
    const log = (this.logs[partition] ??= { batches: [], times: [], start: 0 });
    if (records.length === 0) return;
    const builder = new BatchBuilder();
    for (const { value, timestampMs } of records) {
      const bytes = new TextEncoder().encode(value);
      builder.append({ key: null, value: bytes, headers: [], timestampMs });
    }
    const batch = builder.finish();
    stampBatch(batch, log.times.length, 1);
    log.batches.push(batch);
    log.times.push(...records.map(({ timestampMs }) => timestampMs));
  }

  /** Advances the log start offset, as retention would. */
  deleteBefore(partition: number, start: number): void {
    this.logs[partition]!.start = start;
  }

  private async fetch(request: FetchRequest) {
    const { batches, times, start } = this.logs[request.partition]!;
    const from = request.offset;
    const bytesMax = Math.min(request.bytesMax, this.fetchBytesMax);
    if (from < start || from > times.length) throw new BrokerError('OFFSET_OUT_OF_RANGE');
    const behind = batches.filter(
      (batch) => baseOffsetAt(batch) + lastOffsetDeltaAt(batch) >= from,
    );
    let bytes = 0;
    const sent = behind.filter((batch, i) => (bytes += batch.length) <= bytesMax || i === 0);
    return {
      batches: sent,
      highWatermark: offset(times.length),
      logStartOffset: offset(start),
      leaderEpoch: term(1),
    };
  }

  private async listOffsets({ partition, at }: ListOffsetsRequest) {
    const { times, start } = this.logs[partition]!;
    const found =
      at.kind === 'timestamp'
        ? times.findIndex((ms, i) => i >= start && ms >= at.timestampMs)
        : at.kind === 'earliest'
          ? start
          : times.length;
    const isFound = found >= 0;
    return {
      offset: isFound ? offset(found) : undefined,
      timestampMs: isFound ? times[found] : undefined,
      isPartial:
        at.kind === 'timestamp' && times.slice(0, start).some((ms) => ms >= at.timestampMs),
      leaderEpoch: term(1),
    };
  }
}
