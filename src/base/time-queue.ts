interface Timed<T> {
  readonly at: number;
  readonly sequence: number;
  readonly item: T;
}

/** A binary heap ordered by time, then by insertion order, so the order is deterministic. */
export class TimeQueue<T> {
  private readonly heap: Timed<T>[] = [];
  private sequence = 0;

  get size(): number {
    return this.heap.length;
  }

  get next(): Timed<T> | undefined {
    return this.heap[0];
  }

  push(at: number, item: T): void {
    this.sequence += 1;
    const pushed = { at, sequence: this.sequence, item };
    let i = this.heap.push(pushed) - 1;
    while (i > 0) {
      const parent = (i - 1) >> 1;
      if (isSooner(this.heap[parent]!, pushed)) break;
      this.heap[i] = this.heap[parent]!;
      i = parent;
    }
    this.heap[i] = pushed;
  }

  pop(): Timed<T> | undefined {
    const first = this.heap[0];
    const last = this.heap.pop();
    if (last !== undefined && last !== first) this.sink(last);
    return first;
  }

  private sink(timed: Timed<T>): void {
    const size = this.heap.length;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= size) break;
      if (child + 1 < size && isSooner(this.heap[child + 1]!, this.heap[child]!)) child += 1;
      if (isSooner(timed, this.heap[child]!)) break;
      this.heap[i] = this.heap[child]!;
      i = child;
    }
    this.heap[i] = timed;
  }
}

function isSooner(a: Timed<unknown>, b: Timed<unknown>): boolean {
  return a.at === b.at ? a.sequence < b.sequence : a.at < b.at;
}
