/**
 * A search in a topic: which offsets it covers, which records match, and how many it has found. The
 * list, the live tail and the export get all their records from `select`, which also counts them.
 * So the count is complete exactly when every offset has passed through it.
 */
import type { ListOffset } from '../../../api/read-range.ts';
import { BrokerError } from '../../../model/errors.ts';
import { matcherOf, type Matches } from '../filter/match-filter.ts';
import type { Filter } from '../filter/parsed-filter-types.ts';
import { lowerBoundOf } from '../filter/time-terms.ts';
import type { Position } from '../parse-start-position.ts';
import {
  endOf,
  forEach,
  isOutOfRange,
  type Range,
  type TopicSource,
} from './broker-fetch-interface.ts';
import { noCounts, PartitionTally, type Counts } from './partition-tally.ts';
import { recordsIn, type ReadRecord, type Row } from './read-record.ts';

export interface Search {
  readonly filter: Filter;
  readonly partitions: readonly number[];
  /** Names the partitions that the search leaves out, because they have no leader. */
  readonly missing?: string | undefined;
}

export interface Tally extends Readonly<Counts> {
  /** The number of offsets that have not been scanned. */
  readonly left: number;
}

interface Selection {
  /** The matches, and one record with a `fault` for a damaged batch. */
  readonly found: readonly ReadRecord[];
  /** All records, including those that do not match. */
  readonly records: readonly ReadRecord[];
}

export interface ReadOptions {
  readonly signal?: AbortSignal;
  /** Called after each step of the search. */
  readonly onProgress?: () => void;
}

interface ScanOptions extends ReadOptions {
  /** Receives what `select` found in each batch, and the size of that batch. */
  readonly onBatch: (found: readonly ReadRecord[], bytes: number) => void;
  /** If true, the scan throws when records are deleted before it has read them. */
  readonly mustBeWhole?: boolean;
}

const FETCH_BYTES = 512 * 1024;

export class RecordQuery {
  readonly source: TopicSource;
  readonly search: Search;
  /** Undefined if every record matches. */
  readonly matches: Matches | undefined;
  /** The committed offsets that can hold a match. */
  private readonly ranges = new Map<number, Range>();
  private readonly tallies = new Map<number, PartitionTally>();

  private constructor(source: TopicSource, search: Search) {
    this.source = source;
    this.search = search;
    this.matches = matcherOf(search.filter);
  }

  static async open(source: TopicSource, search: Search): Promise<RecordQuery> {
    const query = new RecordQuery(source, search);
    const [timestampMs, offset] = (['time', 'offset'] as const).map((kind) =>
      Math.min(...search.filter.map((terms) => lowerBoundOf(terms, kind))),
    ) as [number, number];
    await forEach(search.partitions, async (partition) => {
      const { start, end } = await query.lookUpRange(partition);
      const first = timestampMs > 0 ? await query.offsetAt(partition, timestampMs) : start;
      query.ranges.set(partition, { start: Math.min(Math.max(start, first, offset), end), end });
      query.tallies.set(partition, new PartitionTally());
    });
    return query;
  }

  get tally(): Tally {
    const sum = { ...noCounts(), left: 0 };
    for (const [partition, tally] of this.tallies) {
      for (const [name, count] of Object.entries(tally.counts)) sum[name as keyof Counts] += count;
      for (const { start, end } of tally.gapsIn(this.rangeOf(partition))) sum.left += end - start;
    }
    return sum;
  }

  rangeOf(partition: number): Range {
    return this.ranges.get(partition)!;
  }

  /** False if the row's record is known to be deleted. */
  holds({ partition, offset }: Row): boolean {
    return offset >= this.rangeOf(partition).start;
  }

  /** Resolves a position to an offset within the range of each partition. */
  async offsetsAt(position: Position): Promise<Map<number, number>> {
    const entries = await forEach(this.search.partitions, async (partition) => {
      const { start, end } = this.rangeOf(partition);
      let at = position.kind === 'start' ? start : end;
      if (position.kind === 'offset') at = position.offset;
      if (position.kind === 'time') at = await this.offsetAt(partition, position.timestampMs);
      return [partition, Math.min(Math.max(at, start), end)] as const;
    });
    return new Map(entries);
  }

  /** Includes the records that have been committed since the query was opened. */
  async extend(partitions = this.search.partitions): Promise<void> {
    await forEach(partitions, async (partition) => {
      const { start, end } = await this.lookUpRange(partition);
      const known = this.rangeOf(partition);
      // Only a log that was replaced becomes shorter.
      if (end < known.end) this.tallies.set(partition, new PartitionTally());
      this.ranges.set(partition, { start: Math.min(known.start, end), end });
      this.deleteBefore(partition, start);
    });
  }

  /** Follows a log start offset. If a match was deleted, the partition must be counted again. */
  deleteBefore(partition: number, start: number): void {
    const range = this.rangeOf(partition);
    if (start <= range.start) return;
    this.ranges.set(partition, { start, end: Math.max(start, range.end) });
    if (start >= range.end || start > this.tallies.get(partition)!.firstFound)
      this.tallies.set(partition, new PartitionTally());
  }

  /**
   * Fetches from an offset within the partition's range. Returns no batch only if the log no longer
   * has that offset. The range then excludes it.
   */
  async fetch(
    partition: number,
    offset: number,
    bytesMax = FETCH_BYTES,
  ): Promise<readonly Uint8Array[]> {
    const { topic, use } = this.source;
    const request = { topic, partition, offset, bytesMax, bytesMin: 0, waitMsMax: 0 };
    try {
      return await use(async (broker) => {
        const { batches } = await broker.fetch(request);
        // A newly elected leader does not know yet that the records are committed.
        if (batches.length === 0) throw new BrokerError('LEADER_NOT_AVAILABLE');
        return batches;
      });
    } catch (error) {
      if (!isOutOfRange(error)) throw error;
      await this.extend([partition]);
      const { start, end } = this.rangeOf(partition);
      if (offset >= start && offset < end) throw error;
      return [];
    }
  }

  /**
   * Searches the records of `batch` that are within `wanted`. There must be no record between
   * `wanted.start` and the batch.
   */
  async select(partition: number, batch: Uint8Array, wanted: Range): Promise<Selection> {
    const all = await recordsIn(batch, { topic: this.source.topic, partition });
    const range = this.rangeOf(partition);
    const [start, end] = [Math.max(wanted.start, range.start), Math.min(wanted.end, endOf(batch))];
    const records = all
      // A damaged batch stands at its first offset that has not been deleted.
      .map((one) => (one.fault && one.offset < range.start ? { ...one, offset: range.start } : one))
      .filter(({ offset }) => offset >= start && offset < end);
    const tally = this.tallies.get(partition)!;
    const found = records.filter((record) => {
      const kind = this.kindOf(record);
      tally.count(record.offset, kind);
      return kind === 'matches' || kind === 'damaged';
    });
    tally.cover({ start, end });
    // A live tail reads beyond the end.
    if (end > range.end) this.ranges.set(partition, { start: range.start, end });
    return { found, records };
  }

  /** Reads the offsets that have not been scanned yet, each of them once. */
  async scan({ signal, onBatch, onProgress, mustBeWhole }: ScanOptions): Promise<void> {
    await forEach(this.search.partitions, async (partition) => {
      const nextGap = () => this.tallies.get(partition)!.gapsIn(this.rangeOf(partition))[0];
      for (let gap = nextGap(); gap !== undefined; gap = nextGap()) {
        if (signal?.aborted) return;
        const batches = await this.fetch(partition, gap.start);
        if (batches.length === 0 && mustBeWhole) {
          const sentence = `Records of partition ${partition} were deleted before they were read.`;
          throw new BrokerError('OFFSET_OUT_OF_RANGE', sentence);
        }
        let { start } = gap;
        for (const batch of batches) {
          if (start >= gap.end || signal?.aborted) break;
          const { found } = await this.select(partition, batch, { start, end: gap.end });
          onBatch(found, batch.length);
          start = endOf(batch);
        }
        onProgress?.();
      }
    });
  }

  private kindOf(record: ReadRecord): Parameters<PartitionTally['count']>[1] {
    if (record.fault !== undefined) return 'damaged';
    if (this.matches?.(record) ?? true) return 'matches';
    const isSearched = (part: string): boolean =>
      this.search.filter.flat().some(({ field }) => field.kind === part || field.kind === 'any');
    return record.undecoded?.some(isSearched) ? 'undecoded' : undefined;
  }

  /** The end is the last stable offset, so it excludes open transactions. */
  private async lookUpRange(partition: number): Promise<Range> {
    const list = listOffsetOf(this.source, partition);
    const [{ offset: start = 0 }, { offset: end = 0 }] = await Promise.all([
      list({ kind: 'earliest' }),
      list({ kind: 'latest' }, true),
    ]);
    return { start, end: Math.max(start, end) };
  }

  /** The offset of the first record at or after a time. */
  private async offsetAt(partition: number, timestampMs: number): Promise<number> {
    const list = listOffsetOf(this.source, partition);
    return (await list({ kind: 'timestamp', timestampMs })).offset ?? Infinity;
  }
}

export function listOffsetOf({ topic, use }: TopicSource, partition: number): ListOffset {
  return (at, readCommitted) =>
    use((broker) => broker.listOffsets({ topic, partition, at, readCommitted }));
}
