/**
 * Samples the high watermark over time, to measure how long records have been waiting to be
 * archived. Record timestamps cannot be used for that, because producers can set them to anything.
 */

const MARKS_MAX = 64;

export class BacklogAge {
  private marks: { readonly offset: number; readonly atMs: number }[] = [];

  observe(highWatermark: number, atMs: number): void {
    if (highWatermark <= (this.marks.at(-1)?.offset ?? 0)) return;
    if (this.marks.length >= MARKS_MAX) this.marks = this.marks.filter((_, at) => at % 2 === 0);
    this.marks.push({ offset: highWatermark, atMs });
  }

  /**
   * Returns the time at which the high watermark was first seen beyond `offset`, or undefined if it
   * has not passed that offset.
   */
  waitingSince(offset: number): number | undefined {
    return this.marks.find((mark) => mark.offset > offset)?.atMs;
  }

  /**
   * Returns the time up to which the archive is known to be complete, given that it holds all
   * records below `offset`. For example, if the latest sample at or below `offset` was taken at
   * 10:00, every record committed by 10:00 is archived.
   */
  completeAt(offset: number): number | undefined {
    return this.marks.findLast((mark) => mark.offset <= offset)?.atMs;
  }

  forgetBefore(offset: number): void {
    this.marks = this.marks.filter((mark) => mark.offset > offset);
  }
}
