/**
 * Keeps a reference count for each journal write. A partition references the write that contains
 * its oldest journaled entry. All entries before the oldest referenced write are either already in
 * the partitions' own files or obsolete.
 */
export class NeededWrites {
  private readonly counts = new Map<number, number>();
  private first: number | undefined;

  /**
   * The oldest journal write that some partition still needs for recovery. Undefined if there is
   * none.
   */
  get oldest(): number | undefined {
    return this.first;
  }

  hold(write: number): void {
    this.counts.set(write, (this.counts.get(write) ?? 0) + 1);
    this.first = Math.min(this.first ?? write, write);
  }

  release(write: number): void {
    const left = this.counts.get(write)! - 1;
    if (left > 0) {
      this.counts.set(write, left);
      return;
    }
    this.counts.delete(write);
    if (this.counts.size === 0) this.first = undefined;
    // Write sequence numbers only increase, so over all calls this loop runs at most once per
    // journal write.
    else while (!this.counts.has(this.first!)) this.first! += 1;
  }
}
