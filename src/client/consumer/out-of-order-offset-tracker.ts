/**
 * Tracks which records of a partition are finished when they can finish out of order. A group
 * commits one offset: the first unfinished record. Finished records after it are listed in a note
 * in the offset's metadata, so that the next consumer skips them:
 *
 *   offsets   100 101 102 103 104 105       finished: 101, 102, 104
 *   committed 100, note `finished 100/7: 1+2 1+1`   (1 unfinished, 2 finished, 1 unfinished, 1 finished)
 *
 * The note is valid only with its own offset, and for records up to its epoch (7 in this example).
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

export class FinishedRecords {
  /** Records that were read but not finished, in log order. */
  private readonly unfinished = new Set<number>();
  /** All offsets below this one have been read. */
  private end: number;
  /**
   * The highest leader epoch seen so far. It starts as the epoch in the commit metadata, if that
   * metadata lists finished records.
   *
   * The list (`ahead`) does not apply to records of later epochs. So `enter` clears it when a batch
   * has a higher epoch than this one.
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

  /** `lastEpoch` is the epoch of the record before `offset`. */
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

  /** Returns true if the record still has to be handled, and marks it as unfinished. */
  read(offset: number): boolean {
    if (this.ahead.some(({ start, end }) => start <= offset && offset < end)) return false;
    this.unfinished.add(offset);
    return true;
  }

  /**
   * Called after the records of a batch are read. `end` may lie beyond the last record, because
   * some offsets have no record.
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
