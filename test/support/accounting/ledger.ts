/** What the applications of the accounting test were told, and what they did. */

export interface Order {
  readonly id: number;
  /** The schema rejects an `invalid` order, and handlers throw on a `poison` one, until the fix. */
  readonly flaw?: 'invalid' | 'poison' | undefined;
}

interface Acknowledged {
  readonly key: string;
  readonly partition: number;
  readonly offset: number;
}

/** Accounts for the records of one topic. The ids of a key increase. */
export class Ledger {
  readonly acknowledged = new Map<number, Acknowledged>();
  /** The ids in the order in which their handlers succeeded. */
  readonly effects: { readonly id: number; readonly key: string }[] = [];
  readonly listed = new Set<number>();
  readonly deleted = new Set<number>();
  /** Records that went to a retry topic or a dead-letter topic, which takes them out of order. */
  readonly moved = new Set<number>();
  /** Records that a seek has passed. A later seek may deliver them after newer ones. */
  readonly skipped = new Set<number>();
  readonly overlaps: string[] = [];
  /** The partition and offset of each dead letter, and the reason why it first became one. */
  readonly parked = new Map<string, string>();
  private gaps: { partition: number; from: number; to: number }[] = [];

  reportGap(partition: number, from: number, to: number): void {
    this.gaps.push({ partition, from, to });
  }

  sought(partition: number, from: number, to: number): void {
    this.reportGap(partition, from, to);
    for (const id of this.acknowledged.keys()) {
      if (this.isLost(id) && !this.deleted.has(id)) this.skipped.add(id);
    }
  }

  topicDeleted(): void {
    for (const id of this.acknowledged.keys()) this.deleted.add(id);
    this.gaps = [];
  }

  /** The most records of one partition that became dead letters for this reason. */
  mostParked(reason: string): number {
    const partitions = [...this.parked].flatMap(([at, why]) =>
      why === reason ? parseInt(at) : [],
    );
    return Math.max(0, ...partitions.map((one) => partitions.filter((p) => p === one).length));
  }

  /** The acknowledged records that are neither handled, listed, deleted nor reported as lost. */
  missing(): number[] {
    const handled = new Set(this.effects.map(({ id }) => id));
    return [...this.acknowledged.keys()].filter(
      (id) => !handled.has(id) && !this.listed.has(id) && !this.deleted.has(id) && !this.isLost(id),
    );
  }

  /**
   * A member may repeat a key's records from an earlier one. But no record may take effect before
   * its predecessors, and the newest one must take effect last.
   */
  disorder(): string[] {
    const inOrder = this.effects.filter(({ id }) => !this.moved.has(id) && !this.skipped.has(id));
    const problems = [...this.overlaps];
    const newest = new Map<string, number>();
    const last = new Map<string, number>();
    const seen = new Set<number>();
    for (const { id, key } of inOrder) {
      const before = newest.get(key) ?? -1;
      if (id < before && !seen.has(id)) problems.push(`${key}: ${id} came after ${before}`);
      seen.add(id);
      newest.set(key, Math.max(before, id));
      last.set(key, id);
    }
    for (const [key, id] of newest) {
      if (last.get(key) === id || this.isLost(id) || this.deleted.has(id)) continue;
      problems.push(`${key}: ends with ${last.get(key)} instead of ${id}`);
    }
    return problems;
  }

  private isLost(id: number): boolean {
    const record = this.acknowledged.get(id);
    return this.gaps.some(
      ({ partition, from, to }) =>
        partition === record?.partition && from <= record.offset && record.offset < to,
    );
  }
}
