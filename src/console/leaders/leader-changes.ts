import { nameOf, type MapRow } from './partition-leadership-rows.ts';

/** How long the map marks a partition after its leader has changed. */
export const RECENT_MS = 60_000;

export interface LeaderChange {
  readonly row: MapRow;
  /** The last broker that led the partition, even if there was no leader in between. */
  readonly from: number;
  /** Null while there is no leader. Equal to `from` if the broker was elected again. */
  readonly to: number | null;
  readonly atMs: number;
}

/** Changes by partition name, such as `orders/0`. */
export type Changes = ReadonlyMap<string, LeaderChange>;

/** Finds the latest leader change of each partition by comparing the updates of the view. */
export class LeaderChanges {
  private rows: ReadonlyMap<string, MapRow> = new Map();
  private changes: Changes = new Map();
  private lastRecent: Changes | undefined;

  update(rows: readonly MapRow[], nowMs: number): Changes {
    const next = new Map(rows.map((row) => [nameOf(row), row]));
    const changes = new Map<string, LeaderChange>();
    for (const [name, row] of next) {
      const before = this.rows.get(name);
      // The term falls only if the topic was recreated.
      if (before === undefined || (row.leader !== null && row.term < before.term)) continue;
      const earlier = this.changes.get(name);
      const from = before.leader ?? earlier?.from;
      const isSame =
        row.leader === before.leader && (row.leader === null || row.term === before.term);
      const change =
        isSame || from === undefined ? earlier : { row, from, to: row.leader, atMs: nowMs };
      if (change !== undefined) changes.set(name, change);
    }
    this.rows = next;
    this.changes = changes;
    this.lastRecent = undefined;
    return changes;
  }

  /** Returns the same map until an update or an expiry, so that the page can skip rendering. */
  recent(nowMs: number): Changes {
    const recent = [...this.changes].filter(([, { atMs }]) => nowMs - atMs < RECENT_MS);
    if (recent.length !== this.lastRecent?.size) this.lastRecent = new Map(recent);
    return this.lastRecent;
  }
}

/**
 * Groups the changes by old and new leader, with the latest group first. A group includes only the
 * changes within `RECENT_MS` of its latest one, so that separate incidents are not added up.
 */
export function groupChanges(changes: Changes): LeaderChange[][] {
  const latestFirst = [...changes.values()].toSorted((a, b) => b.atMs - a.atMs);
  const groups = Map.groupBy(latestFirst, ({ from, to }) => `${from} ${to}`);
  return Array.from(groups.values(), (group) =>
    group.filter(({ atMs }) => group[0]!.atMs - atMs < RECENT_MS),
  );
}
