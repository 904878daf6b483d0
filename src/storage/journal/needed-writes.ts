/**
 * Finds the oldest write in the shared journal that is still needed, by keeping a reference count
 * for each write. Each partition holds one reference, to the write that contains its oldest entry
 * in the journal. Writes before the oldest referenced one are not needed, because their entries are
 * obsolete or already in the partitions' own files.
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
    // Advance to the oldest write that is still referenced. This is cheap overall, because sequence
    // numbers only increase and so the loop passes each write only once.
    else while (!this.counts.has(this.first!)) this.first! += 1;
  }
}
