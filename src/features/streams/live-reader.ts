/**
 * Follows one stream for a long poll or an SSE response. While the reader waits at the end of the
 * stream, it receives new data directly from the partition's in-memory table of streams
 * (stream-table.ts). When the reader has fallen behind, it reads from the log.
 */
import { pageOf, type PartitionReads } from './partition-reads.ts';
import { unavailable, withRetries } from './retry-stream-operation.ts';
import { notFound, offsetOfPosition } from './client-input-validation.ts';
import type { StreamRow } from './stream-state-transitions.ts';
import type { StreamPage, StreamReader } from './durable-streams-interface.ts';
import type { NewData } from './stream-table.ts';
import { NO_DATA } from '../../record/stream-record.ts';
import { isText, TAIL_BYTES } from './text.ts';

/**
 * A waiting reader keeps the stream from expiring by refreshing its TTL twice per TTL period. If
 * the TTL is very short, the reader still waits this long between refreshes.
 */
const REFRESH_MS_MIN = 100;

export interface LiveReaderOptions {
  readonly name: string;
  readonly row: StreamRow;
  readonly from: number;
  readonly bytesMax: number;
}

export class LiveReader implements StreamReader {
  readonly contentType: string;
  private readonly reads: PartitionReads;
  private readonly name: string;
  private readonly createOffset: number;
  private readonly bytesMax: number;
  private offset: number;
  /** The result of `textBefore` for `offset`, or undefined if it has to be read from the log. */
  private tail: Uint8Array | undefined;
  private isClosed = false;
  private wake: (() => void) | undefined;

  constructor(reads: PartitionReads, { name, row, from, bytesMax }: LiveReaderOptions) {
    this.reads = reads;
    this.name = name;
    this.contentType = row.contentType;
    this.createOffset = row.createOffset;
    this.offset = from;
    this.bytesMax = bytesMax;
    if (!isText(row.contentType)) this.tail = NO_DATA;
  }

  async next(waitMs: number): Promise<StreamPage> {
    const page = await this.nextPage(waitMs);
    this.offset = offsetOfPosition(page.next);
    return page;
  }

  close(): void {
    this.isClosed = true;
    this.wake?.();
  }

  private async nextPage(waitMs: number): Promise<StreamPage> {
    const { reads, name, offset } = this;
    const { partition } = reads;
    const { clock } = partition.modules;
    const deadlineMs = clock.monotonic() + waitMs;
    const isStopped = (): boolean => partition.isStopped || this.isClosed;
    for (;;) {
      await reads.refresh(name, true);
      const row = this.currentRow();
      const leftMs = deadlineMs - clock.monotonic();
      if (row.endOffset > offset || row.closed !== '' || leftMs <= 0 || this.isClosed) {
        if (row.endOffset > offset && isText(row.contentType)) this.tail = undefined;
        return withRetries(clock, isStopped, () =>
          reads.readPage(name, row, offset, this.bytesMax),
        );
      }
      // Fail the read if this broker is isolated. Otherwise its readers would keep waiting while
      // new data is appended on other brokers.
      if (partition.isStale) throw unavailable(`This broker cannot reach ${partition.name}.`);
      if (this.tail === undefined) {
        this.tail = await withRetries(clock, isStopped, () => reads.textBefore(name, row, offset));
        // The stream may have changed in the meantime.
        continue;
      }
      const refreshMs = Math.max((row.ttlSeconds ?? Infinity) * 500, REFRESH_MS_MIN);
      const page = await this.waitForData(Math.min(leftMs, refreshMs), this.tail);
      if (page !== undefined) return page;
    }
  }

  private currentRow(): StreamRow {
    const { table, isStopped, id, modules } = this.reads.partition;
    const row = table.get(this.name);
    if (row?.createOffset !== this.createOffset) throw notFound();
    if (!isStopped) return row;
    const isDeleted = modules.metadata.image.topicById(id.topicId) === undefined;
    throw isDeleted ? notFound() : unavailable('The broker is shutting down.');
  }

  /**
   * Waits for new data. Resolves with undefined on a timeout, or if the stream has changed in
   * another way that the caller must check.
   */
  private waitForData(timeoutMs: number, tail: Uint8Array): Promise<StreamPage | undefined> {
    const { partition } = this.reads;
    return new Promise((resolve) => {
      const wake = (added?: NewData): void => {
        timer.cancel();
        unwatch();
        this.wake = undefined;
        resolve(added && this.pageFrom(added, tail));
      };
      const timer = partition.modules.clock.setTimer(timeoutMs, () => wake());
      const unwatch = partition.watch(this.name, wake);
      this.wake = wake;
    });
  }

  private pageFrom(added: NewData, tail: Uint8Array): StreamPage | undefined {
    const { fromOffset, values } = added;
    if (fromOffset !== this.offset || values.length === 0) return undefined;
    if (added.page === undefined) {
      const row = this.reads.partition.table.get(this.name);
      if (row?.createOffset !== this.createOffset) return undefined;
      added.page = pageOf(row, fromOffset, tail, { values, nextOffset: row.endOffset });
    }
    if (values.length > 1 && added.page.body.length > this.bytesMax) return undefined;
    if (isText(this.contentType)) this.tail = tailOf([tail, ...values.slice(-TAIL_BYTES)]);
    return added.page;
  }
}

function tailOf(values: readonly Uint8Array[]): Uint8Array {
  const bytes = values.flatMap((value) => [...value.subarray(-TAIL_BYTES)]);
  return Uint8Array.from(bytes.slice(-TAIL_BYTES));
}
