/**
 * The aborted transactions of a partition. The list is bounded because it is kept in memory and in
 * checkpoints. When it is full, old transactions are evicted, starting with those that span the
 * fewest offsets.
 *
 * To learn that an evicted transaction was aborted, a reader has to scan the log for its abort
 * marker (find-aborted-batches.ts). The list remembers the length of the longest evicted
 * transaction, which limits how far the reader has to scan.
 */

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
  readonly markerOffset: number;
}

/**
 * Bounds on the transactions that were evicted from the list of aborted transactions. Every evicted
 * transaction has its abort marker below the offset `before`, and spans at most `spanMax` offsets.
 */
export interface ForgottenAborts {
  readonly before: number;
  readonly spanMax: number;
}

export const NOTHING_FORGOTTEN: ForgottenAborts = { before: 0, spanMax: 0 };

export class AbortedTransactions {
  forgotten: ForgottenAborts;
  private readonly countMax: number;
  /** The aborted transactions, sorted by the offset of their abort markers. */
  private list: AbortedTransaction[] = [];
  /**
   * The same transactions by producer id, each list sorted by the offset of the abort markers. The
   * transactions of one producer never overlap.
   */
  private readonly byProducer = new Map<number, AbortedTransaction[]>();

  constructor(countMax: number, forgotten = NOTHING_FORGOTTEN) {
    this.countMax = countMax;
    this.forgotten = forgotten;
  }

  get all(): readonly AbortedTransaction[] {
    return this.list;
  }

  add(aborted: AbortedTransaction): void {
    this.enter(aborted);
    if (this.list.length > this.countMax) this.forgetShortest();
  }

  /** Whether the batch of this producer at this offset belongs to a transaction in the list. */
  has(producerId: number, offset: number): boolean {
    const own = this.byProducer.get(producerId);
    if (own === undefined) return false;
    let [low, high] = [0, own.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (own[middle]!.markerOffset < offset) low = middle + 1;
      else high = middle;
    }
    return low < own.length && own[low]!.firstOffset <= offset;
  }

  /**
   * Marks the list as incomplete below `offset`: a transaction that was aborted before that offset
   * might be missing. Returns false if the list was already marked that way.
   */
  distrustBefore(offset: number): boolean {
    const { before, spanMax } = this.forgotten;
    if (before >= offset && spanMax >= offset) return false;
    this.forgotten = { before: Math.max(before, offset), spanMax: Math.max(spanMax, offset) };
    return true;
  }

  /**
   * Drops the transactions that ended before the log start offset (`offset`). Their records have
   * been deleted from the log.
   */
  dropBefore(offset: number): void {
    if (this.forgotten.before <= offset) this.forgotten = NOTHING_FORGOTTEN;
    if (this.list.length === 0 || this.list[0]!.markerOffset >= offset) return;
    this.keep(this.list.filter(({ markerOffset }) => markerOffset >= offset));
  }

  /**
   * Evicts the transactions that span the fewest offsets. The newest quarter of the list is never
   * evicted, because most readers are near the end of the log.
   */
  private forgetShortest(): void {
    const quarter = Math.ceil(this.list.length / 4);
    const older = this.list.slice(0, -quarter).toSorted((a, b) => spanOf(a) - spanOf(b));
    const gone = new Set(older.slice(0, quarter));
    let { before, spanMax } = this.forgotten;
    for (const aborted of gone) {
      before = Math.max(before, aborted.markerOffset + 1);
      spanMax = Math.max(spanMax, spanOf(aborted));
    }
    this.forgotten = { before, spanMax };
    this.keep(this.list.filter((aborted) => !gone.has(aborted)));
  }

  private keep(kept: readonly AbortedTransaction[]): void {
    this.list = [];
    this.byProducer.clear();
    for (const aborted of kept) this.enter(aborted);
  }

  private enter(aborted: AbortedTransaction): void {
    this.list.push(aborted);
    const own = this.byProducer.get(aborted.producerId);
    if (own === undefined) this.byProducer.set(aborted.producerId, [aborted]);
    else own.push(aborted);
  }
}

function spanOf({ firstOffset, markerOffset }: AbortedTransaction): number {
  return markerOffset - firstOffset;
}
