/**
 * Checks that the replicas of a partition are identical, byte for byte, once they have caught up.
 * It compares the synced entries in the range that all replicas have, from the highest log start to
 * the lowest commit position.
 *
 * The check runs on every remaining partition when the cluster is healthy again. It skips replicas
 * that had disk corruption.
 */
import { isAtOrBefore, isBefore, showPosition, type Position } from '../../model/log-position.ts';
import { Checker, type Tally } from './checker-base-class.ts';
import type { SyncedDisks, WatchedPartition } from './synced-disks.ts';
import type { SyncedEntry } from './synced-entry.ts';

/**
 * The range to compare: from the highest log start to the lowest commit position among the
 * replicas.
 */
interface Span {
  readonly from: Position;
  readonly to: Position;
}

export class ByteEqualLogs extends Checker {
  private readonly disks: SyncedDisks;

  constructor(tally: Tally, disks: SyncedDisks) {
    super(tally);
    this.disks = disks;
  }

  /**
   * Returns a message about the first broker that has not synced all entries of `span` yet, or
   * undefined if all brokers have. The leader is checked too, because a majority of followers can
   * commit an entry before the leader has synced it.
   */
  missing(partition: WatchedPartition, brokers: readonly number[], span: Span): string | undefined {
    for (const id of this.undamagedBrokers(partition, brokers)) {
      const reach = this.syncedOf(id, partition, span).at(-1)?.end ?? span.from;
      if (!isBefore(reach, span.to)) continue;
      const name = `${partition.topic}/${partition.id.partition}`;
      return `${name} of ${id} is synced up to ${showPosition(reach)} of ${showPosition(span.to)}`;
    }
    return undefined;
  }

  compare(partition: WatchedPartition, brokers: readonly number[], span: Span): void {
    const missing = this.missing(partition, brokers, span);
    if (missing !== undefined) this.broken(missing);
    const undamaged = this.undamagedBrokers(partition, brokers);
    const logs = undamaged.map((id) => this.syncedOf(id, partition, span));
    const [first = []] = logs;
    this.countCheck(first.length);
    for (const [at, log] of logs.entries()) {
      const other = first.findIndex((entry, i) => !areEqual(entry, log[i]));
      if (other < 0 && log.length === first.length) continue;
      const where = showPosition((first[other] ?? log[first.length])!.end);
      this.broken(
        `${partition.topic}/${partition.id.partition} at ${where} differs on ${undamaged[0]} and ${undamaged[at]}`,
      );
    }
  }

  private undamagedBrokers(
    partition: WatchedPartition,
    brokers: readonly number[],
  ): readonly number[] {
    return brokers.filter((id) => !this.disks.isCorrupted(id, partition));
  }

  private syncedOf(broker: number, partition: WatchedPartition, { from, to }: Span): SyncedEntry[] {
    return this.disks
      .logOf(broker, partition)
      .entries()
      .filter(({ prev, end }) => !isBefore(prev, from) && isAtOrBefore(end, to));
  }
}

function areEqual(a: SyncedEntry, b: SyncedEntry | undefined): boolean {
  if (b === undefined || a.term !== b.term || a.content !== b.content) return false;
  if (a.batch === undefined || b.batch === undefined) return a.batch === b.batch;
  return a.batch.length === b.batch.length && a.batch.every((byte, i) => byte === b.batch![i]);
}
