/**
 * The aborted transactions of a partition. The list has a bound, because it lives in memory and in checkpoints. Beyond the
 * bound it forgets old transactions, the shortest first, and remembers how long the longest of those was. A reader that meets
 * such a transaction finds its marker within that many offsets (outcomes.ts).
 */

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
  readonly markerOffset: number;
}

/** Aborted transactions may be missing if their marker lies below `before`, and at most `spanMax` behind their first offset. */
export interface ForgottenAborts {
  readonly before: number;
  readonly spanMax: number;
}

export const NOTHING_FORGOTTEN: ForgottenAborts = { before: 0, spanMax: 0 };

export class AbortedTransactions {
  forgotten: ForgottenAborts;
  private readonly countMax: number;
  /** In the order of their markers. */
  private list: AbortedTransaction[] = [];
  /** In the same order. The transactions of one producer never overlap. */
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

  /** Any aborted transaction that ended before this offset may be missing. Returns false if that was known. */
  distrustBefore(offset: number): boolean {
    const { before, spanMax } = this.forgotten;
    if (before >= offset && spanMax >= offset) return false;
    this.forgotten = { before: Math.max(before, offset), spanMax: Math.max(spanMax, offset) };
    return true;
  }

  /** Nobody reads below this offset any more. */
  dropBefore(offset: number): void {
    if (this.forgotten.before <= offset) this.forgotten = NOTHING_FORGOTTEN;
    if (this.list.length === 0 || this.list[0]!.markerOffset >= offset) return;
    this.keep(this.list.filter(({ markerOffset }) => markerOffset >= offset));
  }

  /** The newest quarter stays whole: most readers are near the end of the log. */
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
