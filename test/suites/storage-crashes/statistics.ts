/** The statistics of a storage-crashes run. */

export class Violation extends Error {
  override readonly name = 'Violation';
}

export class Figures {
  /**
   * The number of disk images that the simulated crashes produced. Identical images from the same
   * disk operation are counted once.
   */
  images = 0;
  /** The number of crashed disk images that were recovered and read to the end. */
  recoveries = 0;
  private readonly imagesMax: number;
  private readonly counts = new Map<string, Map<string, number>>();

  constructor(imagesMax: number) {
    this.imagesMax = imagesMax;
  }

  get isEnough(): boolean {
    return this.images >= this.imagesMax;
  }

  count(table: string, row: string, by = 1): void {
    const rows = this.counts.get(table) ?? new Map<string, number>();
    this.counts.set(table, rows);
    rows.set(row, (rows.get(row) ?? 0) + by);
  }

  image(kind: string): void {
    this.images += 1;
    this.count('images', kind);
  }

  /** One line per table, such as `images: process 12, synced 9`. */
  lines(): string[] {
    return [...this.counts].map(([table, rows]) => {
      const shown = [...rows].sort(([a], [b]) => (a < b ? -1 : 1)).map(([row, n]) => `${row} ${n}`);
      return `${table}: ${shown.join(', ')}`;
    });
  }
}

/**
 * A storage component under test. `live` is called with one seed after another, until enough
 * crashed disk images have been checked.
 */
export interface Subject {
  readonly what: string;
  /**
   * This component's relative weight in a run. For example, with a weight of 35 out of a total of
   * 100, it is tested on 35% of the crashed disk images.
   */
  readonly share: number;
  readonly live: (seed: number, figures: Figures) => Promise<void>;
}
