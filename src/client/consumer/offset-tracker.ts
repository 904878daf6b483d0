/**
 * Tracks the unfinished records of a partition, in one queue per key, when handlers finish out of
 * order. Every other record before `readTo` is finished.
 *
 * A key's records finish in order, so its queue can forget all but their first offset. The key is
 * then behind, and `CatchUpReader` reads its records again.
 *
 * The consumer commits the offset of the first unfinished record, with a note that describes the
 * queues (model/commit-note.ts). A tracker starts from such a note.
 */
import {
  type CommitNote,
  decodeCommitNote,
  encodeCommitNote,
  fitsInNote,
  keyHashOf,
  type Unfinished,
  type WaitingKeys,
  waitingKeysOf,
} from '../../model/commit-note.ts';
import type { Term } from '../../model/ids.ts';
import { type Job, keyBytesOf, type KeyId, KeyQueue, RECORD_OVERHEAD_BYTES } from './record-job.ts';

/** Up to this many records of a key take less room in the note than its hash. */
const LISTED_MAX = 4;

export class OffsetTracker {
  /** The offset at which this tracker began. */
  readonly start: number;
  /** The first offset that has not been read yet. */
  readTo: number;
  /** The total number of finished records. */
  count = 0;
  /** The size of each key's first record. */
  firstBytes = 0;
  /** The memory of the other records, for the keys that are not behind and for those that are. */
  queuedBytes = 0;
  behindBytes = 0;
  readonly behind = new Set<KeyQueue>();
  private readonly byId = new Map<KeyId, KeyQueue>();
  /** The queues that the note has named. */
  private readonly byHash = new Map<number, KeyQueue>();
  private readonly note: Omit<CommitNote, 'unfinished'> | undefined;
  /** The single records that the note lists, and that have not been read yet. The last is next. */
  private readonly listed: Unfinished[] = [];
  /** What the queues take in the next note. */
  private entries = 0;
  private hashes = 0;
  /** A recent result of `position`. */
  private floor: number;
  /** The leader epoch of the current batch, and of the record before `readTo`. */
  private epoch = -1;
  private lastEpoch = -1;
  /**
   * The start offset of each leader epoch that was read, used to find the epoch of the offset to
   * commit. It is undefined for offsets that were skipped.
   */
  private readonly epochs: { readonly start: number; readonly epoch: number | undefined }[] = [];

  /**
   * `start.offset` is the offset at which reading starts, and `start.lastEpoch` is the leader epoch
   * of the record just before it. `metadata` was committed with that offset.
   */
  constructor(start: { readonly offset: number; readonly lastEpoch?: number }, metadata = '') {
    const { offset, lastEpoch } = start;
    this.start = this.readTo = this.floor = offset;
    this.epochs.push({ start: -1, epoch: lastEpoch });
    const decoded = decodeCommitNote(offset, metadata);
    if (decoded === undefined) return;
    const { unfinished, ...note } = decoded;
    this.note = note;
    for (const entry of unfinished) {
      const { keyHash } = entry;
      if (entry.offset >= note.end) continue;
      if (keyHash === undefined) this.listed.push(entry);
      else if (!this.byHash.has(keyHash)) {
        const queue = new KeyQueue(undefined, entry.offset);
        queue.hash = keyHash;
        queue.unread = { from: entry.offset, last: note.end - 1 };
        queue.timestampMs = note.sinceMs;
        queue.isWaiting = queue.isFailing = entry.isWaiting;
        this.byHash.set(keyHash, queue);
        this.behind.add(queue);
        this.account(queue, 1);
      }
    }
    this.listed.reverse();
  }

  /** True until the note's single records have been read. Their keys are unknown before that. */
  get isRestoring(): boolean {
    return this.listed.length > 0;
  }

  *queues(): Generator<KeyQueue, void, undefined> {
    yield* this.byId.values();
    yield* this.byHash.values();
  }

  /** Call this before reading the records of a batch, from offset `from` on. */
  enter(from: number, epoch: number): void {
    if (epoch !== this.epochs.at(-1)!.epoch) this.epochs.push({ start: from, epoch });
    this.epoch = epoch;
  }

  /** True if the note describes a longer log, as it can after a restore. */
  isBeyond(highWatermark: number): boolean {
    return this.note !== undefined && this.note.end > highWatermark;
  }

  /** True if this record of the current batch is not the one that the note describes. */
  hasDiverged(offset: number): boolean {
    const { note } = this;
    return note !== undefined && offset < note.end && this.epoch > note.epoch;
  }

  /** True if the note still fits after one more record of a batch that ends at `end`. */
  hasRoom(end: number): boolean {
    // Reading what the old note covers only moves entries into the queues.
    if (this.readTo < (this.note?.end ?? 0)) return true;
    return fitsInNote(this.entries + 1, this.hashes + 1, end - this.floor);
  }

  /**
   * Returns the queue to which the caller must `add` the record. Returns undefined if the record is
   * finished, or if its key is behind.
   */
  read(offset: number, id: KeyId, key: Uint8Array | null): KeyQueue | undefined {
    this.leave(offset);
    this.readTo = offset + 1;
    const entry = this.listed.at(-1)?.offset === offset ? this.listed.pop() : undefined;
    if (entry === undefined && offset < (this.note?.end ?? 0)) return undefined;
    let queue = this.queueOf(offset, id, key);
    if (queue === undefined) {
      queue = new KeyQueue(id, offset);
      if (entry?.isWaiting) queue.isWaiting = queue.isFailing = true;
      this.byId.set(id, queue);
    }
    const { unread } = queue;
    if (unread === undefined) return queue;
    this.name(queue);
    unread.last = Math.max(unread.last, offset);
    return undefined;
  }

  /** Call this after reading the records of a batch. Offsets can have gaps, also before `end`. */
  leave(end: number): void {
    const { listed } = this;
    while (listed.length > 0 && listed.at(-1)!.offset < end) listed.pop();
    this.readTo = end;
    this.lastEpoch = this.epoch;
  }

  /**
   * Skips the records that the note calls finished, and returns where to read on. Returns undefined
   * if that is not beyond `fetchedTo`.
   */
  skip(fetchedTo: number): { offset: number; lastEpoch?: Term } | undefined {
    const { note, epochs } = this;
    if (note === undefined || note.isLegacy) return undefined;
    const offset = this.listed.at(-1)?.offset ?? note.end;
    if (offset <= fetchedTo) return undefined;
    epochs.push({ start: this.readTo, epoch: undefined });
    this.readTo = offset;
    if (offset < note.end) return { offset };
    // With this epoch, the broker checks that its log is the one that the note describes.
    this.lastEpoch = note.epoch;
    epochs.push({ start: offset - 1, epoch: note.epoch });
    return { offset, lastEpoch: note.epoch as Term };
  }

  queueOf(offset: number, id: KeyId, key: Uint8Array | null): KeyQueue | undefined {
    const known = this.byId.get(id);
    if (known !== undefined || key === null || this.byHash.size === 0) return known;
    const named = this.byHash.get(keyHashOf(key));
    return named !== undefined && offset >= named.start ? named : undefined;
  }

  add(queue: KeyQueue, job: Job): void {
    this.account(queue, -1);
    if (queue.jobs.push(job) > 1) queue.bytes += job.bytes + RECORD_OVERHEAD_BYTES;
    this.account(queue, 1);
    if (queue.jobs.length > (queue.isWaiting ? 1 : LISTED_MAX)) this.name(queue);
  }

  /** Finishes the queue's first record. */
  finish(queue: KeyQueue): void {
    const { jobs } = queue;
    this.count += 1;
    this.account(queue, -1);
    const { message } = jobs.shift()!;
    if (jobs.length > 0) queue.bytes -= jobs[0]!.bytes + RECORD_OVERHEAD_BYTES;
    queue.isFailing = false;
    if (queue.unread === undefined) queue.isWaiting = false;
    else queue.timestampMs = Number(message.timestamp);
    this.keepUnlessEmpty(queue);
  }

  /** Keeps the first `keep` jobs, and returns the others. Does nothing if the note has no room. */
  forget(queue: KeyQueue, keep: 0 | 1): Job[] {
    const { jobs, unread } = queue;
    if (jobs.length <= keep) return [];
    if (queue.hash === undefined && jobs.length > 1) {
      const entries = this.entries - jobs.length + 1;
      if (!fitsInNote(entries, this.hashes + 1, this.readTo - this.floor)) return [];
      this.name(queue);
    }
    this.account(queue, -1);
    queue.timestampMs = Number(jobs[0]!.message.timestamp);
    const dropped = jobs.splice(keep);
    queue.unread = { from: dropped[0]!.offset, last: unread?.last ?? dropped.at(-1)!.offset };
    queue.bytes = 0;
    queue.isWaiting = true;
    this.behind.add(queue);
    this.account(queue, 1);
    return dropped;
  }

  /** Notes that a queue that is behind has all its records before `offset`. */
  caughtUpTo(queue: KeyQueue, offset: number): void {
    const unread = queue.unread!;
    unread.from = Math.max(unread.from, offset);
    if (unread.from <= unread.last) return;
    this.account(queue, -1);
    queue.unread = undefined;
    this.behind.delete(queue);
    this.keepUnlessEmpty(queue);
  }

  /** The offset of the first unfinished record. */
  position(): number {
    let offset = this.readTo;
    for (const queue of this.queues()) offset = Math.min(offset, queue.firstOffset);
    return (this.floor = offset);
  }

  /** Returns the offset and metadata to commit. */
  progress(): {
    readonly offset: number;
    readonly leaderEpoch?: number;
    readonly metadata: string;
  } {
    const note = this.describe();
    const { offset, end, unfinished } = note;
    const { epochs } = this;
    while (epochs.length > 1 && epochs[1]!.start < offset) epochs.shift();
    const { epoch } = epochs[0]!;
    // Without finished records or waiting keys, the offset says it all.
    const isPlain =
      unfinished.length === end - offset &&
      unfinished.every(({ keyHash, isWaiting }) => keyHash === undefined && !isWaiting);
    const metadata = isPlain ? '' : encodeCommitNote(note);
    return { offset, ...(epoch !== undefined && { leaderEpoch: epoch }), metadata };
  }

  waitingKeys(): WaitingKeys | undefined {
    return waitingKeysOf(this.describe());
  }

  private describe(): CommitNote {
    const { note, readTo, listed } = this;
    const unfinished = listed.toReversed();
    let sinceMs = listed.some(({ isWaiting }) => isWaiting) ? note!.sinceMs : Infinity;
    for (const queue of this.queues()) {
      const { jobs, hash, isWaiting } = queue;
      unfinished.push({ offset: queue.firstOffset, keyHash: hash, isWaiting });
      if (hash === undefined) {
        for (const { offset } of jobs.slice(1)) unfinished.push({ offset, isWaiting: false });
      }
      const timestampMs = isWaiting && Number(jobs[0]?.message.timestamp ?? queue.timestampMs);
      if (timestampMs && timestampMs < sinceMs) sinceMs = timestampMs;
    }
    unfinished.sort((a, b) => a.offset - b.offset);
    const { end, epoch } =
      note !== undefined && readTo < note.end ? note : { end: readTo, epoch: this.lastEpoch };
    sinceMs = Number.isSafeInteger(sinceMs) ? Math.max(sinceMs, 0) : 0;
    return { offset: this.position(), end, epoch, sinceMs, unfinished };
  }

  private name(queue: KeyQueue): void {
    if (queue.hash !== undefined) return;
    this.account(queue, -1);
    queue.hash = keyHashOf(keyBytesOf(queue.id as string));
    this.account(queue, 1);
  }

  private keepUnlessEmpty(queue: KeyQueue): void {
    if (queue.jobs.length > 0 || queue.unread !== undefined) this.account(queue, 1);
    else if (queue.id === undefined) this.byHash.delete(queue.hash!);
    else this.byId.delete(queue.id);
  }

  /** Subtracts a queue from the totals before it changes, or adds it afterward. */
  private account({ jobs, bytes, hash, unread }: KeyQueue, sign: 1 | -1): void {
    if (jobs.length > 0) this.firstBytes += sign * jobs[0]!.bytes;
    if (unread === undefined) this.queuedBytes += sign * bytes;
    else this.behindBytes += sign * bytes;
    if (hash !== undefined) this.hashes += sign;
    // A key that is behind and has no hash has only one record.
    this.entries += sign * (hash === undefined && unread === undefined ? jobs.length : 1);
  }
}
