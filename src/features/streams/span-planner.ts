/**
 * Divides each stream's records into spans. A span is a range of offsets in which the records of
 * one stream are close together, so that a reader can scan it cheaply
 * (span-reader.ts).
 *
 * Span boundaries affect only read performance. A new leader can therefore simply start a new span
 * for every stream.
 */
import type { StreamTuning } from './context.ts';
import type { StreamChange } from '../../record/stream-record.ts';
import type { StreamRow } from './stream-state-transitions.ts';

type Tuning = Pick<StreamTuning, 'spanGapBytes' | 'spansPerSkip'>;

export class SpanPlanner {
  private readonly tuning: Tuning;
  private writtenBytes = 0;
  /**
   * Maps each stream to the value of `writtenBytes` just after its last data record. If more than
   * `spanGapBytes` have been written since then, the stream's next record starts a new span.
   *
   * The entries are kept in two maps so that old ones are cheap to drop. Periodically, `older` is
   * discarded and `recent` takes its place.
   */
  private recent = new Map<string, number>();
  private older = new Map<string, number>();
  private recentSinceBytes = 0;

  constructor(tuning: Tuning) {
    this.tuning = tuning;
  }

  /**
   * Returns the links to earlier spans that the stream's next data record must carry. A span is a
   * range of offsets in which the stream's records are close together. Only the first record of a
   * new span carries links, so this returns undefined if the record continues the current span.
   */
  linksFor(
    name: string,
    row: StreamRow,
  ): Pick<StreamChange, 'previousSpan' | 'previousSkip'> | undefined {
    const { spanGapBytes, spansPerSkip } = this.tuning;
    const last = this.recent.get(name) ?? this.older.get(name) ?? -Infinity;
    if (row.spanCount === 0 || this.writtenBytes - last <= spanGapBytes) return undefined;
    const previousSkip = row.spanCount % spansPerSkip === 0 ? row.skipOffset : undefined;
    return { previousSpan: [row.spanStart, row.endOffset], previousSkip };
  }

  /**
   * Call this for every record that is appended to the partition. `name` is the stream's name if
   * the record carries stream data, and undefined otherwise.
   */
  added(bytes: number, name: string | undefined): void {
    this.writtenBytes += bytes;
    if (this.writtenBytes - this.recentSinceBytes > this.tuning.spanGapBytes) {
      this.older = this.recent;
      this.recent = new Map();
      this.recentSinceBytes = this.writtenBytes;
    }
    if (name !== undefined) this.recent.set(name, this.writtenBytes);
  }
}
