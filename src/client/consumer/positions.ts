/** Tracks the processed offset and the committed offset of each partition. */
import type { OffsetToCommit } from '../../api/group/requests.ts';
import type { Uuid } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { OffsetTracker } from './offset-tracker.ts';
import { TopicPartitionMap } from './topic-partition-map.ts';

interface Entry {
  readonly tp: TopicPartition;
  /** The topic that all offsets here belong to. A recreated topic has the same name, but a new id. */
  topicId: Uuid | undefined;
  /**
   * The offset of the next record to process. Undefined until the first record has been marked as
   * processed (resolved).
   */
  resolved: number | undefined;
  leaderEpoch: number | undefined;
  committed: number | undefined;
  /** The offset of the latest commit request, which may still be in flight. */
  sent: number;
  /**
   * The last committed offset, or the first delivered offset if nothing has been committed. The
   * number of processed but uncommitted records is `resolved - countedFrom`.
   */
  countedFrom: number | undefined;
  /**
   * Set if the records of this partition are processed concurrently, and can therefore finish out
   * of order. It tracks which records have finished, and the offset to commit then comes from here
   * instead of from `resolved`.
   */
  records: OffsetTracker | undefined;
  /**
   * These two fields describe the last offset commit:
   *
   * - `note` is the commit's metadata string. It lists the records that had finished out of order.
   * - `noted` is the total number of records that had finished (`records.count`).
   */
  note: string;
  noted: number;
  /**
   * The value of `records.count` (the number of finished records) when the latest offset commit was
   * prepared. It is kept here until that commit succeeds.
   */
  noting: number;
  /**
   * Set while an open transaction includes an offset commit for this partition. During that time
   * the consumer commits no offsets for the partition itself, because they would overwrite the
   * transaction's offset.
   */
  transaction: object | undefined;
  /**
   * The offset that a transaction or the application has committed. Automatic commits never go
   * below it.
   */
  floor: number;
  /**
   * True from a seek until the new position is committed. While it is true, commits are allowed to
   * move the group's offset backward.
   *
   * Comparing the new position with `committed` would not be enough. Suppose that `committed` is
   * 10, another client commits 50, and this consumer then seeks to 20. The seek looks like a move
   * forward, but it must lower the group's offset.
   */
  didSeek: boolean;
  /** True from a seek until `resolved` has moved there. */
  isSeekPending: boolean;
}

/** The start of the commit metadata that `OffsetTracker` writes. */
const FINISHED_LIST = /^finished \d+\/\d+:/;

export class Positions {
  private readonly entries = new TopicPartitionMap<Entry>();

  add(tp: TopicPartition, committed: number | undefined, note = '', topicId?: Uuid): void {
    this.entries.set(tp, newEntry(tp, topicId, committed, note));
  }

  topicIdOf(tp: TopicPartition): Uuid | undefined {
    return this.entries.get(tp)?.topicId;
  }

  /**
   * Notes which topic is being read. Returns true if it has replaced another one. That topic's
   * offsets are then forgotten, and the caller must seek, so that its running handlers resolve none.
   */
  identify(tp: TopicPartition, topicId: Uuid): boolean {
    const entry = this.entries.get(tp);
    if (entry === undefined || (entry.topicId ??= topicId) === topicId) return false;
    Object.assign(entry, newEntry(tp, topicId, undefined, ''));
    return true;
  }

  /** Forgets the group's offset, and the topic that it belonged to. The caller must seek. */
  forget(tp: TopicPartition): void {
    Object.assign(this.entries.get(tp)!, newEntry(tp, undefined, undefined, ''));
  }

  /** Called when the partition is revoked. */
  remove(tp: TopicPartition): void {
    this.entries.delete(tp);
  }

  /**
   * Returns a view that contains only this partition's entry, for the worker that processes the
   * partition. A partition that is revoked and then reassigned gets a new entry. A handler that is
   * still running from before sees only the old entry, so it cannot change the new offsets.
   */
  only(tp: TopicPartition): Positions {
    const view = new Positions();
    view.entries.set(tp, this.entries.get(tp)!);
    return view;
  }

  committedOf(tp: TopicPartition): number | undefined {
    return this.entries.get(tp)?.committed;
  }

  hasCommitted(tp: TopicPartition): boolean {
    return this.committedOf(tp) !== undefined;
  }

  /** True if the partition's processed offset (`resolved`) differs from its committed offset. */
  isUncommitted(tp: TopicPartition): boolean {
    const entry = this.entries.get(tp);
    return entry?.resolved !== undefined && entry.resolved !== entry.committed;
  }

  /**
   * Attaches a tracker (`records`) to a partition whose records can finish out of order. The
   * tracker knows which records the application has finished. From then on, the offset to commit
   * comes from the tracker.
   */
  follow(tp: TopicPartition, records: OffsetTracker): void {
    const entry = this.entries.get(tp);
    if (entry) Object.assign(entry, { records, noted: records.count, noting: records.count });
  }

  /**
   * True if `records` is still the tracker of finished records for this partition. The tracker is
   * discarded when the consumer resets to the earliest or latest offset.
   */
  isFollowing(tp: TopicPartition, records: OffsetTracker | undefined): boolean {
    return this.entries.get(tp)?.records === records;
  }

  /**
   * Records that the consumer starts reading at offset `at`, which the broker returned for
   * "earliest" or "latest". This offset is included in the next commit, so that a restarted
   * consumer starts at the same place.
   *
   * Returns false if there is nothing to commit. With `isOptional`, that includes a partition that
   * has no position yet, which would start at "earliest" again after a restart anyway.
   */
  startAt(tp: TopicPartition, at: number, isOptional: boolean): boolean {
    const entry = this.entries.get(tp);
    if (entry === undefined) return false;
    const { resolved, committed, records } = entry;
    if (isOptional && (resolved ?? committed ?? records) === undefined) return false;
    entry.records = undefined;
    entry.floor = 0;
    this.resolve(tp, at);
    return true;
  }

  /**
   * Remembers the first offset that was delivered to the application. Until the partition has a
   * committed offset, `uncommittedCount` counts records from there. Later calls have no effect.
   */
  begin(tp: TopicPartition, offset: number): void {
    const entry = this.entries.get(tp);
    if (entry) entry.countedFrom ??= offset;
  }

  /**
   * Marks all records before offset `next` as processed. If the application passes a lower offset
   * than before, the processed offset moves backward.
   */
  resolve(tp: TopicPartition, next: number, leaderEpoch?: number): void {
    const entry = this.entries.get(tp);
    if (entry === undefined) return;
    entry.resolved = next;
    entry.leaderEpoch = leaderEpoch;
    entry.isSeekPending = false;
  }

  /**
   * True if committing this offset would skip a record that the application has not finished
   * processing. This is only detected if records can finish out of order.
   */
  isAhead({ offset, ...tp }: TopicPartition & { readonly offset: number }): boolean {
    const records = this.entries.get(tp)?.records;
    return records !== undefined && offset > records.position();
  }

  committed(offsets: readonly OffsetToCommit[]): void {
    for (const committed of offsets) {
      const entry = this.entries.get(committed);
      if (entry === undefined || entry.topicId !== (committed.topicId ?? entry.topicId)) continue;
      entry.committed = committed.offset;
      entry.countedFrom = committed.offset;
      entry.note = committed.metadata;
      entry.noted = entry.noting;
      if (!committed.onlyForward) entry.didSeek = false;
    }
  }

  /**
   * Records a commit by the application. It may be ahead of the processed offset, for example in the
   * middle of a batch. The next automatic commit must not move the group's offset back.
   */
  committedExplicitly(offsets: readonly OffsetToCommit[]): void {
    for (const { offset, onlyForward, ...tp } of offsets) {
      const entry = this.entries.get(tp);
      if (entry === undefined) continue;
      const { resolved, committed, didSeek, isSeekPending } = entry;
      // A seek to the group's offset needs no commit, so `didSeek` is still set after it. A commit
      // with `onlyForward` was requested before the seek.
      const mayRewind = didSeek && (onlyForward || isSeekPending || resolved !== committed);
      const isAhead = offset > (resolved ?? -1) && !mayRewind;
      entry.floor = isAhead ? offset : Math.min(entry.floor, offset);
    }
    this.committed(offsets);
  }

  /**
   * Called when the partition's offset is added to a transaction. Until the transaction ends, the
   * consumer does not commit offsets for this partition itself.
   */
  lend(tp: TopicPartition, transaction: object): void {
    const entry = this.entries.get(tp);
    if (entry) entry.transaction = transaction;
  }

  /**
   * Called when the transaction that includes this partition's offset has ended, so that the
   * consumer may commit offsets again. `committed` is undefined if the transaction aborted.
   */
  takeBack(tp: TopicPartition, transaction: object, committed: number | undefined): void {
    const entry = this.entries.get(tp);
    if (entry?.transaction !== transaction) return;
    entry.transaction = undefined;
    if (committed === undefined) return;
    entry.committed = committed;
    entry.countedFrom = committed;
    entry.floor = committed;
    entry.didSeek = false;
  }

  /**
   * Called on a seek, to allow the committed offset to move backward. Without a seek, the consumer
   * never commits an offset lower than one that a transaction has committed.
   */
  mayRewind(tp: TopicPartition): void {
    const entry = this.entries.get(tp);
    if (entry) Object.assign(entry, { floor: 0, didSeek: true, isSeekPending: true });
  }

  /**
   * Returns the offsets for an automatic commit. They are normally marked `onlyForward`, so that
   * the coordinator never lowers the group's committed offset. The mark is omitted if the
   * application has moved backward or called `seek`.
   */
  toCommit(): OffsetToCommit[] {
    return this.uncommitted().flatMap((one): OffsetToCommit[] => {
      const entry = this.entries.get(one)!;
      const { transaction, committed = 0, didSeek } = entry;
      if (transaction !== undefined) return [];
      entry.sent = one.offset;
      return [marked(one, entry, one.offset >= committed && !didSeek)];
    });
  }

  /**
   * Marks a commit by the application `onlyForward`, unless it is meant to rewind. A request that
   * the client has retried on another broker can still arrive over the old connection, after later
   * commits.
   */
  toCommitExplicitly(one: OffsetToCommit): OffsetToCommit {
    const entry = this.entries.get(one);
    if (entry === undefined) return one;
    const { committed = 0, sent, didSeek, transaction } = entry;
    entry.sent = one.offset;
    const isForward = one.offset >= Math.max(committed, sent) && !didSeek && !transaction;
    return marked(one, entry, isForward);
  }

  uncommitted(): OffsetToCommit[] {
    return this.entries.values().flatMap((entry) => {
      const { tp, resolved, leaderEpoch, committed, records, note, floor } = entry;
      if (records !== undefined) {
        entry.noting = records.count;
        const progress = records.progress();
        const isKnown = progress.offset === committed && progress.metadata === note;
        return isKnown ? [] : [{ ...tp, ...progress }];
      }
      if (resolved === undefined || resolved === committed || resolved < floor) {
        // This consumer handles the finished records again, and may stop among them. If the list
        // stayed, the next consumer would skip the rest, and leave a key at an earlier record.
        return FINISHED_LIST.test(note) ? [{ ...tp, offset: committed!, metadata: '' }] : [];
      }
      const epoch = leaderEpoch === undefined ? {} : { leaderEpoch };
      return [{ ...tp, offset: resolved, ...epoch, metadata: '' }];
    });
  }

  /** The number of records that were processed (resolved) since the last commit. */
  uncommittedCount(): number {
    return this.entries.values().reduce((sum, { resolved, countedFrom, records, noted }) => {
      if (records !== undefined) return sum + records.count - noted;
      if (resolved === undefined) return sum;
      return sum + Math.max(resolved - (countedFrom ?? resolved), 0);
    }, 0);
  }
}

function newEntry(
  tp: TopicPartition,
  topicId: Uuid | undefined,
  committed: number | undefined,
  note: string,
): Entry {
  return {
    tp,
    topicId,
    resolved: undefined,
    leaderEpoch: undefined,
    committed,
    sent: 0,
    countedFrom: committed,
    records: undefined,
    note,
    noted: 0,
    noting: 0,
    transaction: undefined,
    floor: 0,
    didSeek: false,
    isSeekPending: false,
  };
}

function marked(one: OffsetToCommit, { topicId }: Entry, isForward: boolean): OffsetToCommit {
  return { ...one, ...(topicId && { topicId }), ...(isForward && { onlyForward: true }) };
}
