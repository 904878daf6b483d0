/**
 * Finds the records of one stream in a partition that many streams share, without an index.
 *
 * A stream's records are grouped into spans. A span is a range of offsets in which those records
 * lie close together. The first record of each span links to the previous span. A read follows
 * these links backward until it reaches the requested offset, and then scans the spans forward.
 *
 * Every 256th span also links to the span 256 places before it, as in a skip list. A read near the
 * start of a long stream can therefore skip most of the later spans.
 */
import { BrokerError } from '../../model/errors.ts';
import { baseOffsetAt, maxTimestampAt } from '../../record/batch-header.ts';
import type { RecordCursor } from '../../record/record-cursor.ts';
import { DECOMPRESSED_BYTES_MAX, openRecords } from '../../record/batch-cursor.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { decodeStreamRecord, type StreamChange } from '../../record/stream-record.ts';
import { notFound } from './client-input-validation.ts';
import type { StreamRow } from './stream-state-transitions.ts';
import { isContinuation, TAIL_BYTES } from './text.ts';
import { copyIfSmallView } from '../../base/bytes.ts';

/**
 * Fetches record batches from the partition, starting at `offset`. The result always includes the
 * batch that contains `offset`.
 */
export type FetchBatches = (offset: number, bytesMax: number) => Promise<readonly Uint8Array[]>;

export interface FoundData {
  readonly values: Uint8Array[];
  /** The offset after the last record in `values`. */
  nextOffset: number;
}

/** The end of a stream's data before some offset. */
export interface Tail {
  /** The last bytes: at most `TAIL_BYTES`, but enough to find an incomplete UTF-8 character. */
  readonly bytes: Uint8Array;
  /** The time of the last record with data, or undefined if there is none. */
  readonly timestampMs: number | undefined;
}

/** A range of offsets in which a stream's records lie close together. The end is exclusive. */
type Span = readonly [number, number];
type Links = Pick<StreamChange, 'previousSpan' | 'previousSkip'>;

const CACHED_LINKS_MAX = 4096;
const CACHED_TAILS_MAX = 1024;
const FETCH_BYTES_MAX = 1024 * 1024;
/**
 * The assumed size of a record. It is used to estimate how many bytes to fetch for a range of
 * offsets, because the actual size of the range is not stored.
 */
const TYPICAL_RECORD_BYTES = 512;
/**
 * A read stops after scanning this many bytes and returns the data found so far, which bounds its
 * duration.
 */
const SCANNED_BYTES_MAX = 8 * 1024 * 1024;

export class SpanReader {
  private readonly fetch: FetchBatches;
  /**
   * A cache of the links that lead from a span to earlier spans, keyed by the span's start offset.
   * Links never change, so an entry cannot become stale.
   */
  private readonly links = new Map<number, Links>();
  /** Lets the readers that wait at the same position share one look at the log. */
  private readonly tails = new Map<string, Promise<Tail>>();

  constructor(fetch: FetchBatches) {
    this.fetch = fetch;
  }

  /**
   * Returns the stream's data starting at offset `from`. The result has at least one record unless
   * the stream has no more data.
   */
  async read(key: Uint8Array, row: StreamRow, from: number, bytesMax: number): Promise<FoundData> {
    const found: FoundData = { values: [], nextOffset: from };
    if (from >= row.endOffset) return found;
    let [foundBytes, scannedBytes] = [0, 0];
    // After a retriable error, return the data found so far, so that the next read continues from
    // there. If the error were thrown, each retry would start over. A read of archived data that
    // does not fit in the download cache would then never finish.
    const endPageOrThrow = (error: unknown): undefined => {
      if (foundBytes > 0 && error instanceof BrokerError && error.retriable) return undefined;
      throw error;
    };
    for (const [start, end] of await this.spansFrom(row, from)) {
      for (let next = Math.max(start, from); next < end;) {
        const wanted = Math.min((end - next - 1) * TYPICAL_RECORD_BYTES + 1, FETCH_BYTES_MAX);
        const batches = await this.fetchSome(next, wanted).catch(endPageOrThrow);
        if (batches === undefined) return found;
        // A span ends with a record of its stream. Only an ended stream can have lost that one.
        if (baseOffsetAt(batches[0]!) >= end) throw notFound();
        for (const batch of batches) {
          const baseOffset = baseOffsetAt(batch);
          if (baseOffset >= end) break;
          // This loop also visits the records of all other streams in the batch, so it uses a
          // cursor instead of allocating an object per record.
          const cursor = openRecords(batch, DECOMPRESSED_BYTES_MAX);
          while (cursor.next()) {
            const offset = baseOffset + cursor.offsetDelta;
            if (offset < next || offset >= end || cursor.valueLength <= 0) continue;
            if (!hasKey(cursor, key)) continue;
            found.values.push(copyIfSmallView(cursor.value()!));
            found.nextOffset = offset + 1;
            foundBytes += cursor.valueLength;
            if (foundBytes >= bytesMax) return found;
          }
          next = endOffsetOf(batch);
          scannedBytes += batch.length;
        }
        if (scannedBytes >= SCANNED_BYTES_MAX && foundBytes > 0) return found;
      }
    }
    return found;
  }

  tailBefore(key: Uint8Array, row: StreamRow, offset: number): Promise<Tail> {
    const id = `${row.createOffset} ${offset}`;
    let tail = this.tails.get(id);
    if (tail === undefined) {
      if (this.tails.size >= CACHED_TAILS_MAX) this.tails.clear();
      tail = this.readTail(key, row, offset);
      this.tails.set(id, tail);
      tail.catch(() => this.tails.delete(id));
    }
    return tail;
  }

  /** Reads backward batch by batch. The first batch is enough unless its append was tiny. */
  private async readTail(key: Uint8Array, row: StreamRow, offset: number): Promise<Tail> {
    let bytes: number[] = [];
    let timestampMs: number | undefined;
    let span = offset > row.createOffset ? (await this.spansFrom(row, offset - 1))[0] : undefined;
    let end = offset;
    while (span !== undefined && bytes.length < TAIL_BYTES && bytes.every(isContinuation)) {
      end = Math.min(end, span[1]);
      if (end <= span[0]) {
        span = (await this.linksAt(span[0])).previousSpan;
        continue;
      }
      const [batch] = await this.fetchSome(end - 1, 1);
      const baseOffset = baseOffsetAt(batch!);
      const cursor = openRecords(batch!, DECOMPRESSED_BYTES_MAX);
      let earlier: number[] = [];
      while (cursor.next() && baseOffset + cursor.offsetDelta < end) {
        const isInSpan = baseOffset + cursor.offsetDelta >= span[0];
        if (!isInSpan || cursor.valueLength <= 0 || !hasKey(cursor, key)) continue;
        earlier = [...earlier, ...cursor.value()!.subarray(-TAIL_BYTES)].slice(-TAIL_BYTES);
      }
      // All records of a batch have the same time.
      if (earlier.length > 0) timestampMs ??= maxTimestampAt(batch!);
      bytes = [...earlier, ...bytes].slice(-TAIL_BYTES);
      end = Math.max(Math.min(baseOffset, end - 1), span[0]);
    }
    return { bytes: Uint8Array.from(bytes), timestampMs };
  }

  /**
   * Returns the spans (offset ranges) that contain the stream's records from offset `from` onward,
   * in log order. For a long stream, the result is incomplete: it has at most about 256 spans,
   * which is the distance between two skip links.
   */
  private async spansFrom(row: StreamRow, from: number): Promise<readonly Span[]> {
    let span: Span | undefined = [row.spanStart, row.endOffset];
    for (let skip = row.skipOffset; skip > from;) {
      const { previousSpan, previousSkip = 0 } = await this.linksAt(skip);
      if (previousSpan === undefined || previousSpan[1] <= from) break;
      span = previousSpan;
      skip = previousSkip;
    }
    const spans: Span[] = [];
    while (span !== undefined && span[1] > from) {
      spans.push(span);
      span = span[0] > from ? (await this.linksAt(span[0])).previousSpan : undefined;
    }
    return spans.toReversed();
  }

  private async linksAt(offset: number): Promise<Links> {
    let links = this.links.get(offset);
    if (links !== undefined) return links;
    const [batch] = await this.fetchSome(offset, 1);
    for (const record of iterateRecords(batch!)) {
      if (record.offset === offset) links = decodeStreamRecord(record)?.change;
    }
    links = { previousSpan: links?.previousSpan, previousSkip: links?.previousSkip };
    if (this.links.size >= CACHED_LINKS_MAX) this.links.clear();
    this.links.set(offset, links);
    return links;
  }

  private async fetchSome(offset: number, bytesMax: number): Promise<readonly Uint8Array[]> {
    const batches = await this.fetch(offset, bytesMax);
    if (batches.length > 0) return batches;
    // The fetch returned nothing. This broker has already applied the record at this offset, so the
    // record is committed. The fetch must therefore have reached a stale leader.
    throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
  }
}

function hasKey({ bytes, keyStart, keyLength }: RecordCursor, key: Uint8Array): boolean {
  if (keyLength !== key.length) return false;
  // The keys are stream names, which tend to share a prefix. Comparing from the end finds a
  // difference sooner.
  for (let at = keyLength - 1; at >= 0; at -= 1) if (bytes[keyStart + at] !== key[at]) return false;
  return true;
}
