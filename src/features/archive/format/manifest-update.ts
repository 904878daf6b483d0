/**
 * Updates a partition's manifest, which lists the partition's objects in the archive. The code
 * calls the manifest the "head".
 *
 * Several brokers might update the manifest at once, and their requests might be delayed. Three
 * rules make that safe:
 *
 * 1. The manifest is replaced only if it has not changed since it was read.
 * 2. An object can be added to the manifest only by the update that uploaded it.
 * 3. An object is deleted only after a manifest without it is known to be stored.
 *
 * An update deletes nothing. Before it drops records, it copies the outgoing head to the history, and
 * the sweep keeps that head's objects until the copy expires.
 *
 * After a failed update, the caller must start a new update and upload its objects again (rule 2).
 * The old objects are not deleted right away, because the manifest might have been stored despite
 * the error. The periodic cleanup handles them (delete-orphaned-objects.ts).
 */
import { invariant } from '../../../base/invariant.ts';
import type { Random } from '../../../platform/random.ts';
import { maxTimestampBefore } from '../../../storage/deleted-records.ts';
import {
  bytesOf,
  encodePage,
  pageRefOf,
  untimedIn,
  type Head,
  type HeadEntry,
  type ObjectRef,
} from './partition-manifest.ts';
import { newObjectName } from './object-key-layout.ts';
import type { ObjectBuilder } from './object-format.ts';
import type { StoredHead, StoredPartition } from './stored-partition.ts';

export interface ManifestUpdateModules {
  readonly stored: StoredPartition;
  readonly random: Pick<Random, 'bytes'>;
  /**
   * How many archived objects one page lists. When a manifest grows long, parts of its object list
   * are moved into separate files, which are called pages.
   */
  readonly pageObjects: number;
  /** The time to record in the history. */
  readonly now: () => Promise<number>;
  /** Repeats a write after transient errors. */
  readonly retry?: <T>(write: () => Promise<T>) => Promise<T>;
}

export type DropCause = 'retention' | 'delete-records' | 'compaction' | 'repair' | 'merge';

const GAPS_MAX = 16;

type Fields = { -readonly [Name in keyof Omit<Head, 'version' | 'entries'>]: Head[Name] };

export class ManifestUpdate {
  readonly next: Fields;
  readonly base: StoredHead;
  /** Why this update drops records or objects. Unless it is empty, the outgoing head is retained. */
  readonly causes = new Set<DropCause>();
  /** The time of the retained head, once `commit` has stored one. */
  retainedAtMs: number | undefined;
  entries: HeadEntry[];
  private readonly version: number;
  private readonly modules: ManifestUpdateModules;
  private uploads = 0;

  constructor(base: StoredHead, modules: ManifestUpdateModules) {
    const { version, entries, ...fields } = base.head;
    this.base = base;
    this.modules = modules;
    this.next = fields;
    this.entries = [...entries];
    this.version = version + 1;
  }

  get isChanged(): boolean {
    const names = Object.keys(this.next) as (keyof Fields)[];
    const hasNewValue = names.some((name) => this.next[name] !== this.base.head[name]);
    const { entries } = this.base.head;
    const hasSameEntries =
      entries.length === this.entries.length &&
      entries.every((one, at) => one === this.entries[at]);
    return hasNewValue || !hasSameEntries;
  }

  /**
   * Adds an object, whose offsets must not overlap those of an entry. None of its batches was
   * written to the log after `writtenMs`.
   */
  async upload(builder: ObjectBuilder, writtenMs = Infinity): Promise<void> {
    const { ref: built, chunks } = builder.finish(newObjectName(this.version, this.modules.random));
    const untimedMs = Math.min(writtenMs, await this.modules.now());
    const ref = { ...built, untimedMs };
    await this.write(() => this.modules.stored.writeObject(ref.name, chunks));
    this.uploads += 1;
    this.entries.splice(this.entries.findLastIndex(({ from }) => from < ref.from) + 1, 0, ref);
  }

  /** Adds an object with batches from `sources`, which keep their age. */
  uploadAgain(builder: ObjectBuilder, sources: readonly HeadEntry[]): Promise<void> {
    // An older broker's objects may have no write time, and then age from their timestamps.
    const { untimedMs = builder.hasUntimed ? Infinity : 0 } = untimedIn(sources);
    return this.upload(builder, untimedMs);
  }

  /**
   * Removes one object or page, so that its range can be uploaded again. That alone does not retain
   * the outgoing head, which is of no use if the entry is damaged.
   */
  async remove({ name, from }: HeadEntry): Promise<void> {
    const at = this.entries.findIndex(({ to }) => to > from);
    const entry = this.entries[at]!;
    const isInPage = entry.kind === 'page' && entry.name !== name;
    const listed = isInPage ? await this.modules.stored.readPage(entry) : [entry];
    invariant(
      listed.some((one) => one.name === name),
      'the head lists the entry',
    );
    this.entries.splice(at, 1, ...listed.filter((one) => one.name !== name));
  }

  /** Replaces adjacent objects with one that has the same batches. */
  async merge(objects: readonly ObjectRef[], builder: ObjectBuilder): Promise<void> {
    // Retained heads name the old objects, and a restore may be reading them.
    this.causes.add('merge');
    this.entries.splice(this.entries.indexOf(objects[0]!), objects.length);
    await this.uploadAgain(builder, objects);
  }

  /** Ends the archive at `end`, and drops the objects that reach beyond it. */
  async truncate(end: number, term: number): Promise<void> {
    this.causes.add('repair');
    const entries = this.entries.filter(({ from }) => from < end);
    const last = entries.at(-1);
    if (last?.kind === 'page' && last.to > end) {
      entries.splice(-1, 1, ...(await this.modules.stored.readPage(last)));
    }
    this.entries = entries.filter(({ to }) => to <= end);
    const gaps = this.next.gaps?.filter(({ to }) => to <= end);
    Object.assign(this.next, { end, term, lastBatch: undefined, hasDiverged: false, gaps });
    // The deletion may belong to the other history.
    this.next.deletedBefore = undefined;
  }

  /** Continues the archive at `offset`, and records the offsets before it as a gap. */
  skipTo(offset: number): void {
    const gaps = [...(this.next.gaps ?? []), { from: this.next.end, to: offset }].slice(-GAPS_MAX);
    Object.assign(this.next, { end: offset, term: 0, lastBatch: undefined, gaps });
  }

  /** Removes all objects from the manifest, so that the log can be uploaded again from `start`. */
  clear(start: number, cause: DropCause): void {
    this.causes.add(cause);
    this.dropBefore(start);
    this.entries = [];
    Object.assign(this.next, { start, end: start, term: 0, lastBatch: undefined });
  }

  /** Drops the records before `offset`, which may be beyond the end of the archive. */
  async advanceStart(offset: number, cause: DropCause): Promise<void> {
    if (offset <= this.next.start) return;
    if (cause === 'delete-records') this.next.deletedBefore = offset;
    if (offset > this.next.end) return this.clear(offset, cause);
    this.causes.add(cause);
    // A page that is dropped as a whole is not read, because it might be damaged.
    this.dropBefore(offset);
    await this.dropWhile(({ to }) => to <= offset, cause);
    this.next.start = offset;
    const [first] = this.entries;
    if (!this.next.isTiered || first?.kind !== 'object' || first.from >= offset) return;
    try {
      for (const batch of await this.modules.stored.readObject(first))
        this.noteDeleted(maxTimestampBefore(batch, offset));
    } catch {
      // A damaged object must be deletable too.
      this.noteDeleted(first.maxTimestampMs);
    }
  }

  /** Records that a record before `start` had this timestamp. */
  noteDeleted(timestampMs: number): void {
    if (timestampMs > (this.next.deletedTimestampMs ?? -1))
      this.next.deletedTimestampMs = timestampMs;
  }

  private dropBefore(offset: number): void {
    for (const { to, maxTimestampMs } of this.entries)
      if (to <= offset) this.noteDeleted(maxTimestampMs);
    this.entries = this.entries.filter(({ to }) => to > offset);
  }

  /**
   * Drops the oldest objects as long as `isExpired` returns true. `bytesLeft` is the size that the
   * archive would have without that object.
   */
  async dropWhile(
    isExpired: (object: ObjectRef, bytesLeft: number) => boolean,
    cause: DropCause,
  ): Promise<void> {
    let bytes = bytesOf(this.entries);
    for (let [first] = this.entries; first !== undefined; [first] = this.entries) {
      if (first.kind === 'page') {
        this.entries.splice(0, 1, ...(await this.modules.stored.readPage(first)));
      } else {
        bytes -= first.bytes;
        if (!isExpired(first, bytes)) return;
        this.entries.shift();
        this.noteDeleted(first.maxTimestampMs);
        this.next.start = Math.max(this.next.start, first.to);
        this.causes.add(cause);
      }
    }
  }

  /**
   * Stores the new head (the list of the partition's archived objects). Returns undefined if
   * another writer has changed the head in the meantime.
   */
  async commit(): Promise<StoredHead | undefined> {
    await this.writePages();
    if (this.causes.size > 0 && this.base.head.entries.length > 0) {
      const timeMs = await this.modules.now();
      if (!(await this.write(() => this.modules.stored.retainHead(this.base, timeMs))))
        return undefined;
      this.retainedAtMs = timeMs;
      // A record from a wrong clock must not fail the reads of years to come.
      if ((this.next.deletedTimestampMs ?? -1) > timeMs)
        this.next.deletedTimestampMs = Math.floor(timeMs);
    }
    const gaps = this.next.gaps?.filter(({ to }) => to > this.next.start);
    const fields = { ...this.next, gaps: gaps?.length ? gaps : undefined };
    const head = { version: this.version, ...fields, entries: this.entries };
    return this.write(() => this.modules.stored.writeHead(head, this.base.etag));
  }

  /**
   * Retries once the update has several objects, because a failure would discard all of them. A
   * smaller update fails at once, so that an outage is reported early. Every write is safe to
   * repeat: an object keeps its name and bytes, and a head that was already stored is a conflict.
   */
  private write<T>(put: () => Promise<T>): Promise<T> {
    const { retry } = this.modules;
    return retry !== undefined && this.uploads > 1 ? retry(put) : put();
  }

  /**
   * Keeps the partition's manifest (the head) small. When its list of archived objects grows long,
   * part of the list is written to a separate object, called a page, and the manifest refers to
   * that page.
   *
   * The oldest objects stay in the manifest itself, so that retention rarely has to read a page.
   */
  private async writePages(): Promise<void> {
    const { stored, random, pageObjects } = this.modules;
    const afterPages = this.entries.findLastIndex(({ kind }) => kind === 'page') + 1;
    let at = afterPages === 0 ? pageObjects : afterPages;
    for (; this.entries.length - at >= 2 * pageObjects; at += 1) {
      const objects = this.entries.slice(at, at + pageObjects) as ObjectRef[];
      const page = pageRefOf(newObjectName(this.version, random), objects);
      await this.write(() => stored.writeObject(page.name, [encodePage(objects)]));
      this.entries.splice(at, pageObjects, page);
    }
  }
}
