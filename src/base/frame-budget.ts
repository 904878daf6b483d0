/**
 * A memory budget for the large frames being received on all connections of a listener. Only bytes
 * that have arrived count, so a client cannot reserve memory by declaring a large frame. When the
 * budget is used up, only the oldest frame continues, beyond the limit if necessary. Frames are
 * then completed one at a time while the other connections are paused.
 */
export interface BudgetHolder {
  /** Called when memory is available again after `hold` returned false. */
  goOn(): void;
}

export class FrameBudget {
  private readonly bytesMax: number;
  private used = 0;
  /**
   * The number of bytes that each connection has buffered for its incomplete frame. The connection
   * with the oldest frame comes first.
   */
  private readonly held = new Map<BudgetHolder, number>();
  private readonly waiting = new Set<BudgetHolder>();

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  /**
   * Records that a connection (`holder`) has buffered `bytes` of an incoming frame so far. If this
   * returns false, the connection must stop reading until its `goOn` is called.
   */
  hold(holder: BudgetHolder, bytes: number): boolean {
    this.used += bytes - (this.held.get(holder) ?? 0);
    this.held.set(holder, bytes);
    if (this.mayProceed(holder)) return true;
    this.waiting.add(holder);
    return false;
  }

  /** Call this when the frame is complete or abandoned. */
  release(holder: BudgetHolder): void {
    const bytes = this.held.get(holder);
    if (bytes === undefined) return;
    this.used -= bytes;
    this.held.delete(holder);
    this.waiting.delete(holder);
    for (const other of [...this.waiting]) {
      if (!this.mayProceed(other)) continue;
      this.waiting.delete(other);
      other.goOn();
    }
  }

  private mayProceed(holder: BudgetHolder): boolean {
    if (this.used < this.bytesMax) return true;
    const [oldest] = this.held.keys();
    return holder === oldest;
  }
}
