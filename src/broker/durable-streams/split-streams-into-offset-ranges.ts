/**
 * Divides each stream's records into spans. A span is a range of offsets in which the records of
 * one stream are close together, so that a reader can scan it cheaply
 * (find-stream-records-in-log.ts).
 *
 * Span boundaries affect only read performance. A new leader can therefore simply start a new span
 * for every stream.
 */
import type { StreamTuning } from './stream-dependencies-and-settings.ts';
import type { StreamChange } from './stream-record-format.ts';
import type { StreamRow } from './stream-state-transitions.ts';

type Tuning = Pick<StreamTuning, 'spanGapBytes' | 'spansPerSkip'>;

export class SpanPlanner {
  private readonly tuning: Tuning;
  private writtenBytes = 0;
  /**
   * For each stream, the value that `writtenBytes` had after the stream's last data record. If
   * `writtenBytes` has since grown by more than `spanGapBytes`, the stream's next record starts a
   * new span.
   *
   * To bound memory, `recent` periodically replaces `older`, which drops all old entries at once.
   */
  private recent = new Map<string, number>();
  private older = new Map<string, number>();
  private recentSinceBytes = 0;

  constructor(tuning: Tuning) {
    this.tuning = tuning;
  }

  /**
   * If the stream's next data record starts a new span (a range of offsets in which the stream's
   * records lie close together), returns the pointers to earlier spans that the record must carry.
   * Returns undefined if the record continues the current span.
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
