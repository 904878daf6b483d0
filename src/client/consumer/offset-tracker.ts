/**
 * Tracks which records of a partition have been processed when handlers finish out of order.
 *
 * The consumer commits the offset of the first unfinished record. The commit's metadata lists the
 * later records that are already finished, so that the next consumer can skip them.
 *
 * Suppose that records 101, 102 and 104 are finished, but 100 and 103 are not. The consumer commits
 * offset 100 with this metadata:
 *
 *   finished 100/7: 1+2 1+1
 *
 * Here `1+2` means one unfinished record followed by two finished ones. The list is valid only if
 * the committed offset is 100, and only for records whose leader epoch is 7 or lower.
 */
interface Range {
  readonly start: number;
  /** The offset after the last record of the range. */
  readonly end: number;
}

/**
 * The maximum length of the note, which lists the finished records in an offset commit's metadata.
 * By default, brokers accept up to 4,096 bytes of metadata. Records that do not fit into the note
 * are processed again after a crash.
 */
const NOTE_LENGTH_MAX = 4000;
const NOTE = /^finished (\d+)\/(\d+):((?: \d+\+\d+)*)$/;

export class OffsetTracker {
  /** Records that were read but not finished, in log order. */
  private readonly unfinished = new Set<number>();
  /** All offsets below this one have been read. */
  private end: number;
  /**
   * The highest leader epoch seen so far, either in a batch or in the commit metadata.
   *
   * The list of finished records from that metadata (`ahead`) is valid only up to the metadata's
   * epoch. So a batch with a higher epoch clears the list.
   */
  private epoch = -1;
  /**
   * The start offset of each leader epoch that was read, used to find the epoch of the offset to
   * commit. Older epochs are dropped as that offset advances.
   */
  private epochs: { readonly start: number; readonly epoch: number }[] = [];
  /**
   * The offset ranges that a previous consumer finished, according to the commit metadata, and that
   * this consumer has not reached yet. Their records are skipped.
   */
  private ahead: Range[] = [];
  /** The total number of finished records. */
  count = 0;

  /**
   * `start.offset` is the offset at which reading starts, and `start.lastEpoch` is the leader epoch
   * of the record just before it. `note` is the metadata that was committed with that offset.
   */
  constructor(start: { readonly offset: number; readonly lastEpoch?: number }, note = '') {
    const { offset, lastEpoch } = start;
    this.end = offset;
    if (lastEpoch !== undefined) this.epochs.push({ start: -1, epoch: lastEpoch });
    const [, from, epoch, runs] = NOTE.exec(note) ?? [];
    if (Number(from) !== offset || runs === undefined) return;
    this.epoch = Number(epoch);
    let next = offset;
    for (const run of runs.split(' ').slice(1)) {
      const [gap, finished] = run.split('+').map(Number) as [number, number];
      this.ahead.push({ start: next + gap, end: next + gap + finished });
      next += gap + finished;
    }
  }

  /** The first offset that has not been read yet. */
  get readTo(): number {
    return this.end;
  }

  /**
   * Call this before reading the records of a batch. `from` is the offset at which reading starts,
   * and `epoch` is the batch's leader epoch.
   */
  enter(from: number, epoch: number): void {
    if (epoch > this.epoch) this.ahead = [];
    if (epoch !== this.epochs.at(-1)?.epoch) this.epochs.push({ start: from, epoch });
    this.epoch = Math.max(epoch, this.epoch);
  }

  /**
   * Returns false if a previous consumer has already finished this record. Otherwise, marks the
   * record as unfinished and returns true.
   */
  read(offset: number): boolean {
    this.end = offset + 1;
    if (this.ahead.some(({ start, end }) => start <= offset && offset < end)) return false;
    this.unfinished.add(offset);
    return true;
  }

  /**
   * Call this after reading the records of a batch. `end` is the next offset to read. It is not
   * always the last record's offset plus one, because offsets can have gaps.
   */
  leave(end: number): void {
    this.end = end;
    this.ahead = this.ahead.filter((range) => range.end > end);
  }

  finish(offset: number): void {
    this.unfinished.delete(offset);
    this.count += 1;
  }

  /** Returns the offset and metadata to commit. */
  progress(): {
    readonly offset: number;
    readonly leaderEpoch?: number;
    readonly metadata: string;
  } {
    const offset = this.unfinished.values().next().value ?? this.end;
    while (this.epochs.length > 1 && this.epochs[1]!.start < offset) this.epochs.shift();
    const [before] = this.epochs;
    const epoch = before && before.start < offset ? { leaderEpoch: before.epoch } : {};
    return { offset, ...epoch, metadata: this.note(offset) };
  }

  private note(position: number): string {
    let text = `finished ${position}/${this.epoch}:`;
    const bare = text;
    let next = position;
    for (const { start, end } of this.ranges(position)) {
      const run = ` ${start - next}+${end - start}`;
      if (text.length + run.length > NOTE_LENGTH_MAX) break;
      text += run;
      next = end;
    }
    return text === bare ? '' : text;
  }

  private *ranges(position: number): Generator<Range, void, undefined> {
    let start = position;
    for (const offset of this.unfinished) {
      if (offset > start) yield { start, end: offset };
      start = offset + 1;
    }
    if (this.end > start) yield { start, end: this.end };
    for (const range of this.ahead) {
      if (range.end > this.end) yield { start: Math.max(range.start, this.end), end: range.end };
    }
  }
}
