/**
 * Groups a partition's delayed records into pages, which the coordinator stores separately from the
 * rest of the delivery state. A write contains only the pages that have changed, so its size does
 * not depend on the number of delayed records.
 *
 * A record joins any page that has room. Pages by offset would be almost empty if only a few
 * records in many are delayed.
 */
const PAGE_RECORDS_MAX = 64;

export interface Page {
  readonly id: number;
  readonly offsets: Set<number>;
}

export class DelayPages {
  private readonly byOffset = new Map<number, Page>();
  private readonly withRoom = new Set<Page>();
  /** The pages that may not be stored yet, with the state version that includes their change. */
  private readonly changedIn = new Map<Page, number>();
  private nextId = 0;

  get recordCount(): number {
    return this.byOffset.size;
  }

  restore(id: number, offsets: readonly number[]): void {
    const page = { id, offsets: new Set(offsets) };
    for (const offset of offsets) this.byOffset.set(offset, page);
    if (offsets.length < PAGE_RECORDS_MAX) this.withRoom.add(page);
    this.nextId = Math.max(this.nextId, id + 1);
  }

  has(offset: number): boolean {
    return this.byOffset.has(offset);
  }

  add(offset: number, version: number): void {
    const [page = { id: this.nextId++, offsets: new Set<number>() }] = this.withRoom;
    page.offsets.add(offset);
    if (page.offsets.size < PAGE_RECORDS_MAX) this.withRoom.add(page);
    else this.withRoom.delete(page);
    this.byOffset.set(offset, page);
    this.changedIn.set(page, version);
  }

  /** Does nothing if the record is in no page. */
  remove(offset: number, version: number): void {
    const page = this.byOffset.get(offset);
    if (page === undefined) return;
    page.offsets.delete(offset);
    this.byOffset.delete(offset);
    this.withRoom.add(page);
    this.changedIn.set(page, version);
  }

  changedAfter(storedVersion: number): Page[] {
    for (const [page, version] of this.changedIn) {
      if (version <= storedVersion) this.changedIn.delete(page);
    }
    return [...this.changedIn.keys()];
  }
}
