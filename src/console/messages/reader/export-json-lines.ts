/** Exports all matches of a search as JSON Lines, up to the records that exist when it begins. */
import {
  awaitTransactions,
  openTransactionMessage,
  SHORT_TRANSACTION_WAIT_MS,
} from '../../../api/read-range.ts';
import { jsonLineOf } from '../../../record/json-line.ts';
import { forEach, type TopicSource } from './broker-fetch-interface.ts';
import { inTimeOrder } from './merged-reader.ts';
import type { ReadRecord } from './read-record.ts';
import { listOffsetOf, RecordQuery, type Search, type Tally } from './record-query.ts';

export interface ExportOptions {
  readonly source: TopicSource;
  readonly search: Search;
  readonly linesMax: number;
  readonly charactersMax: number;
  /** Ends the export with the lines that it has. */
  readonly signal: AbortSignal;
  readonly onProgress?: (tally: Tally) => void;
}

export interface Exported {
  readonly why: 'complete' | 'limit' | 'stopped';
  /** Oldest first, each with its line feed. */
  readonly lines: string[];
  readonly tally: Tally;
}

export async function exportLines(options: ExportOptions): Promise<Exported> {
  const { source, search, linesMax, charactersMax, signal, onProgress } = options;
  await awaitOpenTransactions(options);
  const query = await RecordQuery.open(source, search);
  const lines: { partition: number; timestampMs: number; text: string }[] = [];
  const full = new AbortController();
  let characters = 0;
  await query.scan({
    signal: AbortSignal.any([signal, full.signal]),
    mustBeWhole: true,
    onProgress: () => onProgress?.(query.tally),
    onBatch: (found) => {
      for (const record of found) {
        if (record.fault !== undefined) continue;
        if (lines.length >= linesMax || characters >= charactersMax) return full.abort();
        const { partition, timestampMs } = record;
        const text = `${jsonLineOf({ topic: source.topic, partition }, asSent(record))}\n`;
        characters += text.length;
        lines.push({ partition, timestampMs, text });
      }
    },
  });
  const { tally } = query;
  return {
    why: full.signal.aborted ? 'limit' : signal.aborted ? 'stopped' : 'complete',
    lines: inTimeOrder(lines).map(({ text }) => text),
    tally,
  };
}

/** An open transaction hides the committed records after its first one. */
async function awaitOpenTransactions({ source, search, signal }: ExportOptions): Promise<void> {
  const deadlineMs = performance.now() + SHORT_TRANSACTION_WAIT_MS;
  await forEach(search.partitions, async (partition) => {
    const list = listOffsetOf(source, partition);
    const { offset: end = 0 } = await list({ kind: 'latest' });
    await awaitTransactions(list, end, (offset, delayMs) => {
      if (signal.aborted || performance.now() >= deadlineMs)
        throw new Error(openTransactionMessage({ topic: source.topic, partition }, offset));
      return new Promise((resolve) => setTimeout(resolve, delayMs));
    });
  });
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
