/** How far the application has got in each partition, and how far the group knows it. */
import type { OffsetToCommit } from '../../group/requests.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { FinishedRecords } from './finished-records.ts';
import { PartitionMap } from './partition-map.ts';

interface Entry {
  readonly tp: TopicPartition;
  /** The offset of the next record to process. Undefined until the first record is resolved. */
  resolved: number | undefined;
  leaderEpoch: number | undefined;
  committed: number | undefined;
  /** The offset from which resolved but uncommitted records count. */
  countedFrom: number | undefined;
  /** Where records finish in any order. It then has the last word on what is resolved. */
  records: FinishedRecords | undefined;
  /** What the group knows of it: the note, and how many records were finished. */
  note: string;
  noted: number;
  /** How many were finished when the commit on its way was made. */
  noting: number;
  /** The open transaction that has an offset for the partition. A commit of the consumer would replace that offset. */
  transaction: object | undefined;
  /** What a transaction has committed. The consumer commits nothing below it. */
  floor: number;
  /** A seek is not committed yet. The group's offset may be higher than `committed`, if another client has sent it. */
  hasSought: boolean;
}

export class Positions {
  private readonly entries = new PartitionMap<Entry>();

  add(tp: TopicPartition, committed: number | undefined, note = ''): void {
    this.entries.set(tp, {
      tp,
      resolved: undefined,
      leaderEpoch: undefined,
      committed,
      countedFrom: committed,
      records: undefined,
      note,
      noted: 0,
      noting: 0,
      transaction: undefined,
      floor: 0,
      hasSought: false,
    });
  }

  /** The partition is given back. */
  remove(tp: TopicPartition): void {
    this.entries.delete(tp);
  }

  /** For the partition's worker. A handler that outlives the partition cannot move it when it is added again. */
  only(tp: TopicPartition): Positions {
    const view = new Positions();
    view.entries.set(tp, this.entries.get(tp)!);
    return view;
  }

  /** Whether the application has got further than the group knows. */
  isUncommitted(tp: TopicPartition): boolean {
    const entry = this.entries.get(tp);
    return entry?.resolved !== undefined && entry.resolved !== entry.committed;
  }

  /** From now on `records` says what is resolved. */
  follow(tp: TopicPartition, records: FinishedRecords): void {
    const entry = this.entries.get(tp);
    if (entry) Object.assign(entry, { records, noted: 0, noting: 0 });
  }

  /** False for records of before, when reading has begun anew at one end of the log. */
  isFollowing(tp: TopicPartition, records: FinishedRecords | undefined): boolean {
    return this.entries.get(tp)?.records === records;
  }

  /**
   * Reading begins at one end of the log. The next time that end may lie elsewhere, so the place is kept, unless nothing
   * else would be found then: true when there is something to commit.
   */
  startAt(tp: TopicPartition, end: 'earliest' | 'latest', at: number): boolean {
    const entry = this.entries.get(tp);
    if (entry === undefined) return false;
    const { resolved, committed, records } = entry;
    if (end === 'earliest' && (resolved ?? committed ?? records) === undefined) return false;
    entry.records = undefined;
    entry.floor = 0;
    this.resolve(tp, at);
    return true;
  }

  /** The application begins here, unless it has begun already. */
  begin(tp: TopicPartition, offset: number): void {
    const entry = this.entries.get(tp);
    if (entry) entry.countedFrom ??= offset;
  }

  /** Everything before `next` is processed. Goes back, too: the last word of the application counts. */
  resolve(tp: TopicPartition, next: number, leaderEpoch?: number): void {
    const entry = this.entries.get(tp);
    if (entry === undefined) return;
    entry.resolved = next;
    entry.leaderEpoch = leaderEpoch;
  }

  /** Whether a record before this offset is not finished, where the consumer knows that. */
  isAhead({ offset, ...tp }: TopicPartition & { readonly offset: number }): boolean {
    const records = this.entries.get(tp)?.records;
    return records !== undefined && offset > records.progress().offset;
  }

  committed(offsets: readonly OffsetToCommit[]): void {
    for (const committed of offsets) {
      const entry = this.entries.get(committed);
      if (entry === undefined) continue;
      entry.committed = committed.offset;
      entry.countedFrom = committed.offset;
      entry.note = committed.metadata;
      entry.noted = entry.noting;
      if (!committed.onlyForward) entry.hasSought = false;
    }
  }

  /** From now on the consumer leaves the partition's offset to this transaction. */
  lend(tp: TopicPartition, transaction: object): void {
    const entry = this.entries.get(tp);
    if (entry) entry.transaction = transaction;
  }

  /** The transaction has ended. `committed` is undefined if it aborted. */
  takeBack(tp: TopicPartition, transaction: object, committed: number | undefined): void {
    const entry = this.entries.get(tp);
    if (entry?.transaction !== transaction) return;
    entry.transaction = undefined;
    if (committed === undefined) return;
    entry.committed = committed;
    entry.countedFrom = committed;
    entry.floor = committed;
    entry.hasSought = false;
  }

  /** The application seeks, so its position may lie before what a transaction has committed. */
  mayGoBack(tp: TopicPartition): void {
    const entry = this.entries.get(tp);
    if (entry) Object.assign(entry, { floor: 0, hasSought: true });
  }

  /** What the consumer may commit by itself. Only a commit that is meant to go back, as after a seek, may lower the offset. */
  toCommit(): OffsetToCommit[] {
    return this.uncommitted().flatMap((one): OffsetToCommit[] => {
      const { transaction, committed = 0, hasSought } = this.entries.get(one)!;
      if (transaction !== undefined) return [];
      return [one.offset >= committed && !hasSought ? { ...one, onlyForward: true } : one];
    });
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
      if (resolved === undefined || resolved === committed || resolved < floor) return [];
      const epoch = leaderEpoch === undefined ? {} : { leaderEpoch };
      return [{ ...tp, offset: resolved, ...epoch, metadata: '' }];
    });
  }

  /** Records resolved since the last commit. */
  uncommittedCount(): number {
    return this.entries.values().reduce((sum, { resolved, countedFrom, records, noted }) => {
      if (records !== undefined) return sum + records.count - noted;
      if (resolved === undefined) return sum;
      return sum + Math.max(resolved - (countedFrom ?? resolved), 0);
    }, 0);
  }
}
