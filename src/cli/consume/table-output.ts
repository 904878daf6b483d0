/**
 * `flotilla consume --table`: keeps the last record of each key, and prints those records once
 * everything has been read.
 */
import { keyText } from '../../client/topic-reader/key-text.ts';
import { LatestByKey, SPLIT_KEY_WARNING } from '../../client/topic-reader/latest-by-key.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { printNotice } from '../output/stdout.ts';
import type { ConsumedRecord } from './output-formats.ts';
import { RecordOutput } from './record-output.ts';

interface Last {
  readonly from: TopicPartition;
  readonly record: ConsumedRecord;
}

export class TableOutput extends RecordOutput {
  private hasSplitKey = false;
  private readonly last = new LatestByKey<Last>(() => (this.hasSplitKey = true));

  override add(from: TopicPartition, record: ConsumedRecord): boolean {
    const { key, value, offset, timestampMs } = record;
    if (key === null) return false;
    const { partition } = from;
    const kept = value === null ? undefined : { from, record: copyOf(record) };
    this.last.take(keyText(key), { partition, offset, timestampMs }, kept);
    return false;
  }

  override async finish(): Promise<void> {
    // Sort the rows by the key that is displayed, which is the decoded key if there is one.
    // Duplicate keys were already removed by comparing the raw bytes, as compaction does.
    const rows = [...this.last.keys()].map((key) => {
      const last = this.last.get(key)!;
      const decoded = last.record.decoded?.key;
      return { ...last, sortKey: decoded === undefined ? key : keyText(decoded) };
    });
    for (const { from, record } of rows.toSorted((a, b) => byText(a.sortKey, b.sortKey))) {
      if (this.isComplete) break;
      if (super.add(from, record)) await this.flush();
    }
    await super.finish();
    if (this.hasSplitKey) printNotice(`Warning: ${SPLIT_KEY_WARNING}.`);
  }
}

/** Copies the record, because a view would keep its whole batch in memory. */
function copyOf({ key, value, headers, ...others }: ConsumedRecord): ConsumedRecord {
  const copy = (bytes: Uint8Array | null) => bytes && new Uint8Array(bytes);
  const copies = headers.map((header) => ({ key: header.key, value: copy(header.value) }));
  return { ...others, key: copy(key), value: copy(value), headers: copies };
}

function byText(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
