/**
 * Exports the records that match a filter as JSON Lines. The export runs from a given position up
 * to the end offsets that the partitions had when it began.
 */
import { jsonLineOf } from '../../../record/json-line.ts';
import type { Matches } from '../filter/match-filter.ts';
import { MergedReader, type Progress, type ReadOptions } from './merged-reader.ts';
import { PartitionCursor, type Kept } from './partition-cursor.ts';
import type { PartitionPosition } from './resolve-start-offsets.ts';
import type { ReadRecord } from './read-record.ts';
import type { TopicSource } from './broker-fetch-interface.ts';

export interface ExportOptions extends ReadOptions {
  readonly source: TopicSource;
  readonly matches: Matches | undefined;
  readonly positions: readonly PartitionPosition[];
  readonly linesMax: number;
  readonly bytesMax: number;
  /** Writes the next part of the file. The export waits for it before continuing. */
  readonly write: (text: string) => Promise<void> | void;
}

export interface ExportEnd {
  readonly why: 'complete' | 'lines' | 'bytes' | 'stopped';
  readonly lines: number;
  readonly bytes: number;
  /** The number of unreadable records that were skipped. */
  readonly unreadable: number;
  readonly progress: Progress;
}

interface Line extends Kept {
  /** The record as a line of JSON. Undefined if the record is unreadable. */
  readonly text: string | undefined;
}

const LINES_AT_ONCE = 200;
/**
 * How many lines are read ahead per partition. The number is small, because each line holds a whole
 * record.
 */
const LINES_AHEAD = 16;

export async function exportLines(options: ExportOptions): Promise<ExportEnd> {
  const { linesMax, bytesMax, write, signal } = options;
  const reader = readerOf(options);
  let [lines, bytes, unreadable] = [0, 0, 0];
  const endWith = (why: ExportEnd['why']): ExportEnd => {
    return { why, lines, bytes, unreadable, progress: reader.progress };
  };
  for (;;) {
    const some = await reader.next(Math.min(LINES_AT_ONCE, linesMax - lines), options);
    const texts = some.flatMap(({ text }) => text ?? []);
    unreadable += some.length - texts.length;
    if (texts.length > 0) await write(texts.join(''));
    lines += texts.length;
    bytes += texts.reduce((sum, text) => sum + text.length, 0);
    if (signal?.aborted === true) return endWith('stopped');
    if (some.length === 0) return endWith('complete');
    if (lines >= linesMax) return endWith(reader.isAtEnd ? 'complete' : 'lines');
    if (bytes >= bytesMax) return endWith(reader.isAtEnd ? 'complete' : 'bytes');
  }
}

function readerOf({ source, matches, positions }: ExportOptions): MergedReader<Line> {
  const { topic } = source;
  const cursors = positions.map(({ partition, at, start, end }) => {
    const lineOf = (record: ReadRecord): Line | undefined => {
      const { offset, timestampMs, fault } = record;
      // The last batch may extend past `end`.
      if (offset >= end) return undefined;
      const kept = { partition, offset, timestampMs };
      if (fault !== undefined) return { ...kept, text: undefined };
      if (matches !== undefined && !matches(record)) return undefined;
      return { ...kept, text: `${jsonLineOf({ topic, partition }, asSent(record))}\n` };
    };
    return new PartitionCursor<Line>({
      source,
      partition,
      direction: 'newer',
      at,
      itemsMax: LINES_AHEAD,
      logStart: start,
      logEnd: end,
      stopAt: end,
      take: lineOf,
    });
  });
  return new MergedReader(cursors, 'newer');
}

/**
 * Returns the record with its original key and value bytes, so that the export can be imported
 * again. Text that was decoded with a schema goes into separate fields.
 */
function asSent(record: ReadRecord): Parameters<typeof jsonLineOf>[1] {
  const { key, value, sent } = record;
  if (sent === undefined) return record;
  const decoded = {
    ...(key !== sent.key && { key: key! }),
    ...(value !== sent.value && { value: value! }),
  };
  return { ...record, ...sent, decoded };
}
