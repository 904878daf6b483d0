/**
 * Updates a partition's manifest (its head), which lists the partition's objects in the archive.
 * Several brokers might update it at once, and their requests might arrive late. Three rules make
 * that safe without a clock:
 *
 * 1. The manifest is replaced only if it has not changed since it was read.
 * 2. An object is uploaded for one manifest version, and only that version may add it.
 * 3. An object is deleted only after a manifest that omits it is known to be stored.
 *
 * Because of rule 2, a failed update is never reused. Its write might still have succeeded, so its
 * objects are left for the periodic cleanup (delete-orphaned-objects.ts).
 */
import type { Random } from '../platform/random.ts';
import {
  bytesOf,
  encodePage,
  pageRefOf,
  type Head,
  type HeadEntry,
  type ObjectRef,
} from './partition-manifest.ts';
import { newObjectName } from './object-key-layout.ts';
import type { ObjectBuilder } from './object-format.ts';
import type { StoredHead, StoredPartition } from './partition-object-io.ts';

export interface HeadUpdateModules {
  readonly stored: StoredPartition;
  readonly random: Pick<Random, 'bytes'>;
  /**
   * The number of archived objects per page. A page is a separate object that holds part of the
   * archive's object list.
   */
  readonly pageObjects: number;
}

type Fields = { -readonly [Name in keyof Omit<Head, 'version' | 'entries'>]: Head[Name] };

export class HeadUpdate {
  readonly next: Fields;
  /**
   * The archived objects and pages (parts of the object list) that the archive no longer references
   * after this update. Delete them after the commit.
   */
  readonly obsolete: string[] = [];
  entries: HeadEntry[];
  private readonly base: StoredHead;
  private readonly version: number;
  private readonly modules: HeadUpdateModules;

  constructor(base: StoredHead, modules: HeadUpdateModules) {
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
    return hasNewValue || this.obsolete.length > 0;
  }

  async upload(builder: ObjectBuilder): Promise<void> {
    const { ref, chunks } = builder.finish(newObjectName(this.version, this.modules.random));
    await this.modules.stored.writeObject(ref.name, chunks);
    this.entries.push(ref);
  }

  /** Removes all objects, so that the log can be uploaded again from `start`. */
  clear(start: number): void {
    // An entry can be a page, which is a file that lists further objects. Pages are not read here,
    // because one might be damaged. The objects that they list are left for
    // delete-orphaned-objects.ts to remove.
    for (const { name } of this.entries) this.obsolete.push(name);
    this.entries = [];
    Object.assign(this.next, { start, end: start, term: 0 });
  }

  /** Deletes the records before `offset`, which may be beyond the end of the archive. */
  async advanceStart(offset: number): Promise<void> {
    if (offset <= this.next.start) return;
    if (offset > this.next.end) return this.clear(offset);
    await this.dropWhile(({ to }) => to <= offset);
    this.next.start = Math.max(this.next.start, offset);
  }

  /**
   * Drops the oldest objects as long as `isExpired` returns true. `bytesLeft` is the size that the
   * archive would have without that object.
   */
  async dropWhile(isExpired: (object: ObjectRef, bytesLeft: number) => boolean): Promise<void> {
    let bytes = bytesOf(this.entries);
    for (let [first] = this.entries; first !== undefined; [first] = this.entries) {
      if (first.kind === 'page') {
        this.entries.splice(0, 1, ...(await this.modules.stored.readPage(first)));
      } else {
        bytes -= first.bytes;
        if (!isExpired(first, bytes)) return;
        this.entries.shift();
        this.next.start = Math.max(this.next.start, first.to);
      }
      this.obsolete.push(first.name);
    }
  }

  /**
   * Stores the new head (the list of the partition's archived objects). Returns undefined if
   * another writer has changed the head in the meantime.
   */
  async commit(): Promise<StoredHead | undefined> {
    await this.writePages();
    const head = { version: this.version, ...this.next, entries: this.entries };
    return this.modules.stored.writeHead(head, this.base.etag);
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
      await stored.writeObject(page.name, [encodePage(objects)]);
      this.entries.splice(at, pageObjects, page);
    }
  }
}
