/**
 * Serves reads of the streams in one partition, using the log and this broker's in-memory table of
 * stream states.
 */
import { RESTORED_OFFSET_MIN } from '../../metadata/durable-stream-topics.ts';
import { BrokerError } from '../../model/errors.ts';
import { withTimeout } from '../../platform/timers.ts';
import { baseOffsetAt, recordsCountAt } from '../../record/batch-header.ts';
import { SpanReader, type FoundData } from './span-reader.ts';
import { invalid, joinData, notFound, resolvePosition } from './client-input-validation.ts';
import type { StreamPartition } from './stream-partition.ts';
import { NO_DATA } from '../../record/stream-record.ts';
import { positionAt, type StreamRow } from './stream-state-transitions.ts';
import { StreamError, type StreamPage } from './durable-streams-interface.ts';
import { sendWrite } from './write-forwarding.ts';
import { isTouchDue } from './write-rules.ts';
import { incompleteBytes, isText, isUtf8Text } from './text.ts';

/**
 * A read can trigger a write that extends the stream's TTL or deletes the expired stream. This is
 * the longest that the read waits for that write, so that reads still work while writes are
 * unavailable.
 */
const REFRESH_MS_MAX = 2000;
const CARRIAGE_RETURN = 0x0d;
const encoder = new TextEncoder();

export class PartitionReads {
  readonly partition: StreamPartition;
  private spans: SpanReader | undefined;
  private spansResets = 0;
  /**
   * The in-flight writes that reads have triggered, either to extend a stream's TTL or to delete an
   * expired stream. Concurrent reads of one stream wait for the same write.
   */
  private readonly refreshes = new Map<string, Promise<boolean>>();

  constructor(partition: StreamPartition) {
    this.partition = partition;
  }

  /** Returns the stream's state, which reflects every write that was committed before the call. */
  async find(name: string, extendsTtl: boolean): Promise<StreamRow> {
    await this.partition.catchUp();
    await this.refresh(name, extendsTtl);
    const row = this.partition.table.get(name);
    if (row === undefined) throw notFound();
    return row;
  }

  /**
   * Asks the leader to extend the stream's TTL if an extension is due, or to delete the stream if
   * it appears to have expired. The leader decides, so all brokers agree on
   * whether the stream exists.
   */
  async refresh(name: string, extendsTtl: boolean): Promise<void> {
    const { partition } = this;
    const { clusterTime } = partition.modules;
    await clusterTime.ready();
    const row = partition.table.get(name);
    if (row === undefined) return;
    const isDue = extendsTtl && isTouchDue(row, clusterTime.latestDate());
    if (!isDue && !partition.isExpired(row)) return;
    const op = extendsTtl ? 'touch' : 'expire';
    const key = `${op} ${name}`;
    let refresh = this.refreshes.get(key);
    if (refresh === undefined) {
      const sent = sendWrite(partition, { name, change: { op }, data: NO_DATA }, 0);
      refresh = sent.then(
        ({ stream }) => stream === undefined,
        () => false,
      );
      this.refreshes.set(key, refresh);
      void refresh.then(() => this.refreshes.delete(key));
    }
    const isDeleted = await withTimeout(
      partition.modules.clock,
      REFRESH_MS_MAX,
      refresh,
      () => false,
    );
    if (isDeleted) throw notFound();
  }

  /** Converts a client's position to the log offset at which its read begins. */
  async resolve(row: StreamRow, position: string | undefined): Promise<number> {
    const offset = resolvePosition(row, position);
    if (offset === row.createOffset || offset === row.endOffset) return offset;
    if (await this.isLost(offset - 1)) {
      const message = 'The data before this offset was lost when the cluster was restored.';
      throw new StreamError({ reason: 'gone' }, message);
    }
    if (offset > row.endOffset) throw invalid('The offset is beyond the end of the stream.');
    return offset;
  }

  /** True if the offset lies in a gap. Only a restore leaves gaps in the streams topic. */
  private async isLost(offset: number): Promise<boolean> {
    const { nextOffset } = this.partition.table;
    if (nextOffset < RESTORED_OFFSET_MIN || offset >= nextOffset) return false;
    const [batch] = (await this.partition.fetch(offset, 1).catch(rethrowAsGone)).batches;
    if (batch === undefined) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
    return recordsCountAt(batch) === 0 || baseOffsetAt(batch) > offset;
  }

  async readPage(
    name: string,
    row: StreamRow,
    from: number,
    bytesMax: number,
  ): Promise<StreamPage> {
    const tail = await this.textBefore(name, row, from);
    const found = this.spanReader().read(encoder.encode(name), row, from, bytesMax);
    return pageOf(row, from, tail, await found.catch(rethrowAsGone));
  }

  /** The last bytes before `offset` if the stream holds text, and otherwise nothing. */
  async textBefore(name: string, row: StreamRow, offset: number): Promise<Uint8Array> {
    if (!isText(row.contentType)) return NO_DATA;
    const tail = this.spanReader().tailBefore(encoder.encode(name), row, offset);
    return (await tail.catch(rethrowAsGone)).bytes;
  }

  /** The time of an open stream's last write, or undefined if the log cannot be read right now. */
  async writtenMs(name: string, row: StreamRow): Promise<number | undefined> {
    if (row.spanCount === 0) return row.createdMs;
    if (row.lastOffset === row.endOffset - 1) return row.usedMs;
    const tail = this.spanReader().tailBefore(encoder.encode(name), row, row.endOffset);
    const found = tail.then(({ timestampMs }) => timestampMs).catch(() => undefined);
    return withTimeout(this.partition.modules.clock, REFRESH_MS_MAX, found, () => undefined);
  }

  private spanReader(): SpanReader {
    const { partition } = this;
    // Create a new `SpanReader` if the table of stream states has been reset. After a reset, the
    // log may have different records at the same offsets, so what the old reader has cached by
    // offset could be wrong.
    if (this.spans === undefined || this.spansResets !== partition.table.resets) {
      this.spans = new SpanReader(async (at, bytes) => (await partition.fetch(at, bytes)).batches);
      this.spansResets = partition.table.resets;
    }
    return this.spans;
  }
}

function rethrowAsGone(error: unknown): never {
  if (!(error instanceof BrokerError) || error.errorName !== 'OFFSET_OUT_OF_RANGE') throw error;
  throw new StreamError({ reason: 'gone' }, 'Retention has deleted the data at this offset.');
}

/** `tail` is the result of `textBefore` for the offset `from`. */
export function pageOf(
  row: StreamRow,
  from: number,
  tail: Uint8Array,
  { values, nextOffset }: FoundData,
): StreamPage {
  const { contentType } = row;
  const isUpToDate = nextOffset >= row.endOffset;
  const isClosed = isUpToDate && row.closed !== '';
  const isUtf8 = isUtf8Text(contentType);
  const carried = isUtf8 ? incompleteBytes(tail) : 0;
  const joined = joinData(contentType, carried > 0 ? [tail.subarray(-carried), ...values] : values);
  const heldBack = isUtf8 && !isClosed ? incompleteBytes(joined) : 0;
  const body = heldBack > 0 ? joined.subarray(0, -heldBack) : joined;
  return {
    contentType,
    body,
    followsCarriageReturn: tail.at(-1) === CARRIAGE_RETURN,
    isEmpty: isUtf8 ? body.length === 0 : values.length === 0,
    start: positionAt(row, from),
    next: positionAt(row, nextOffset),
    isUpToDate,
    isClosed,
  };
}
