/**
 * A timeout that restarts whenever there is progress, so a large cluster can take as long as it
 * needs.
 */
export class ProgressTimeout {
  private readonly ms: number;
  private most = 0;
  private endsMs: number;

  constructor(ms: number, nowMs: number) {
    this.ms = ms;
    this.endsMs = nowMs + ms;
  }

  /**
   * `amount` is the total progress so far. If it is higher than in all earlier calls, this restarts
   * the timeout and returns true.
   */
  recordProgress(amount: number, nowMs: number): boolean {
    if (amount <= this.most) return false;
    this.most = amount;
    this.endsMs = nowMs + this.ms;
    return true;
  }

  hasExpired(nowMs: number): boolean {
    return nowMs > this.endsMs;
  }
}
