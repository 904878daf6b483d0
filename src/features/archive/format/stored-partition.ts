/**
 * Reads and writes one partition's archived data in object storage. Everything that is read is
 * verified.
 */
import { MalformedBytes } from '../../../base/byte-reader.ts';
import type { PartitionId } from '../../../model/topic-partition.ts';
import { listAll, type ByteRange, type ObjectStore } from '../../../platform/object-store.ts';
import {
  decodeHead,
  decodePage,
  EMPTY_HEAD,
  encodeHead,
  pageRefOf,
  type Head,
  type HeadEntry,
  type ObjectRef,
  type PageRef,
} from './partition-manifest.ts';
import {
  HEAD,
  HISTORY,
  parseRetainedName,
  partitionMarkerKey,
  partitionPrefix,
  retainedName,
  versionOfObject,
  type RetainedRef,
} from './object-key-layout.ts';
import { decodeBlock, decodeIndex, type Block } from './object-format.ts';

const MARKER = new TextEncoder().encode('flotilla-archive-partition 1\n');

/** An object is missing or corrupt, or the archive does not match the log. Retrying does not help. */
export class ArchiveDamage extends Error {
  override readonly name = 'ArchiveDamage';
}

export interface StoredHead {
  readonly head: Head;
  /**
   * The ETag of the partition's head (its manifest in the archive). Undefined if no head has been
   * stored yet.
   */
  readonly etag: string | undefined;
}

export class StoredPartition {
  private readonly store: ObjectStore;
  private readonly prefix: string;
  private readonly markerKey: string;

  constructor(store: ObjectStore, clusterId: string, id: PartitionId) {
    this.store = store;
    this.prefix = partitionPrefix(clusterId, id);
    this.markerKey = partitionMarkerKey(clusterId, id.topicId, id.partition);
  }

  async readHead(): Promise<StoredHead> {
    let found = await this.store.get(this.prefix + HEAD);
    if (found === undefined) {
      const hasObjects = (await this.store.list(this.prefix)).length > 0;
      if (!hasObjects && (await this.store.get(this.markerKey)) === undefined) {
        return { head: EMPTY_HEAD, etag: undefined };
      }
      // The partition has objects but no manifest (head), which looks like corruption. However,
      // another broker may have written both just after our first read, so read the manifest again.
      found = await this.store.get(this.prefix + HEAD);
    }
    if (found === undefined) throw this.damage(HEAD, 'is missing');
    const { bytes, etag } = found;
    return { head: this.decode(HEAD, () => decodeHead(bytes)), etag };
  }

  /** Unlike `readHead`, this does not take objects without a head for damage. */
  async findHead(): Promise<Head | undefined> {
    const found = await this.store.get(this.prefix + HEAD);
    return found && this.decode(HEAD, () => decodeHead(found.bytes));
  }

  /**
   * Returns the earliest head that has every record that the archive had at `timeMs`: the first one
   * that was retained since then, or else the current one. It can also have later records.
   */
  async readHeadAt(timeMs: number): Promise<Head> {
    // Read the current head first. An update that drops records after this read is then either in
    // the listing, or does not affect the result.
    const [current] = await Promise.allSettled([this.readHead()]);
    const first = (await this.listRetained()).find((ref) => ref.timeMs >= timeMs);
    if (first !== undefined) return this.readRetained(first);
    if (current.status === 'rejected') throw current.reason;
    return current.value.head;
  }

  /** Ordered by version, because the times come from the clocks of different brokers. */
  async listRetained(): Promise<RetainedRef[]> {
    const refs: RetainedRef[] = [];
    for await (const key of listAll(this.store, this.prefix + HISTORY)) {
      const ref = parseRetainedName(key.slice(this.prefix.length));
      if (ref !== undefined) refs.push(ref);
    }
    return refs.toSorted((a, b) => a.version - b.version);
  }

  async readRetained(ref: RetainedRef): Promise<Head> {
    const name = retainedName(ref);
    const bytes = await this.get(name);
    return this.decode(name, () => decodeHead(bytes));
  }

  /**
   * Copies the head to the history. Returns false if it no longer has this ETag: an outdated head
   * would hide the records that were archived after it.
   */
  async retainHead({ head, etag }: StoredHead, timeMs: number): Promise<boolean> {
    const found = await this.store.get(this.prefix + HEAD);
    if (found === undefined || found.etag !== etag) return false;
    await this.writeObject(retainedName({ version: head.version, timeMs }), [found.bytes]);
    return true;
  }

  /**
   * Writes a marker object to record that this partition has been archived. If all of the
   * partition's other objects are lost later, the marker shows that data is missing. Without it,
   * the partition would look as if it had never been archived.
   */
  async writeMarker(): Promise<void> {
    await this.store.put(this.markerKey, [MARKER]);
  }

  /**
   * Writes the head (the partition's manifest) conditionally. Returns undefined if the stored head
   * no longer has this ETag.
   */
  async writeHead(head: Head, etag: string | undefined): Promise<StoredHead | undefined> {
    const condition = etag === undefined ? 'if-absent' : { ifMatch: etag };
    const written = await this.store.put(this.prefix + HEAD, [encodeHead(head)], condition);
    return written === undefined ? undefined : { head, etag: written };
  }

  /**
   * Replaces the partition's manifest (the "head") with an empty one, even if the current manifest
   * is missing or corrupt. The outgoing one is retained as it is, so that its objects are kept.
   *
   * The new manifest gets a higher version than any archived object of the partition. This lets a
   * later sweep delete all of those objects, because a sweep skips objects that are newer than the
   * manifest.
   */
  async resetHead(versionMin: number, timeMs: number): Promise<StoredHead | undefined> {
    const found = await this.store.get(this.prefix + HEAD);
    let version = versionMin;
    try {
      if (found !== undefined) version = Math.max(version, decodeHead(found.bytes).version);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
    }
    for await (const object of this.listObjects()) version = Math.max(version, object.version);
    version = Math.max(version, (await this.listRetained()).at(-1)?.version ?? 0);
    await this.writeObject(retainedName({ version, timeMs }), [found?.bytes ?? new Uint8Array()]);
    return this.writeHead({ ...EMPTY_HEAD, version: version + 1 }, found?.etag);
  }

  async readPage(ref: PageRef): Promise<readonly ObjectRef[]> {
    const bytes = await this.get(ref.name);
    const objects = this.decode(ref.name, () => decodePage(bytes));
    const found = pageRefOf(ref.name, objects);
    if (found.from === ref.from && found.to === ref.to && found.bytes === ref.bytes) return objects;
    throw this.damage(ref.name, 'does not match the head');
  }

  /**
   * Yields the objects that end after offset `from`, including those that are referenced indirectly
   * through a page (a stored list of older objects).
   */
  async *objectsOf(entries: readonly HeadEntry[], from = 0): AsyncGenerator<ObjectRef> {
    for (const entry of entries) {
      if (entry.to <= from) continue;
      if (entry.kind === 'object') yield entry;
      else yield* this.objectsOf(await this.readPage(entry), from);
    }
  }

  /** True if the head lists the entry, directly or through a page. */
  async isListed({ entries }: Head, { name, from }: HeadEntry): Promise<boolean> {
    const entry = entries.find(({ to }) => to > from);
    if (entry?.kind !== 'page' || entry.name === name) return entry?.name === name;
    return (await this.readPage(entry)).some((one) => one.name === name);
  }

  async readIndex(ref: ObjectRef): Promise<readonly Block[]> {
    const bytes = await this.get(ref.name, { start: ref.bytes, length: ref.indexBytes });
    return this.decode(ref.name, () => decodeIndex(ref, bytes));
  }

  async readBlock({ name }: ObjectRef, block: Block): Promise<readonly Uint8Array[]> {
    const bytes = await this.get(name, { start: block.position, length: block.bytes });
    return this.decode(name, () => decodeBlock(block, bytes));
  }

  /** Returns all batches of the object, using one request. */
  async readObject(ref: ObjectRef): Promise<readonly Uint8Array[]> {
    const bytes = await this.get(ref.name);
    return this.decode(ref.name, () =>
      decodeIndex(ref, bytes.subarray(ref.bytes)).flatMap((block) =>
        decodeBlock(block, bytes.subarray(block.position, block.position + block.bytes)),
      ),
    );
  }

  async writeObject(name: string, chunks: readonly Uint8Array[]): Promise<void> {
    await this.store.put(this.prefix + name, chunks);
  }

  async copyObject(name: string, target: StoredPartition): Promise<void> {
    await target.writeObject(name, [await this.get(name)]);
  }

  deleteObject(name: string): Promise<void> {
    return this.store.delete(this.prefix + name);
  }

  /**
   * Lists all of this partition's data objects and manifest pages in the bucket, including those
   * that the manifest does not reference.
   */
  async *listObjects(): AsyncGenerator<{ readonly name: string; readonly version: number }> {
    for await (const key of listAll(this.store, this.prefix)) {
      const name = key.slice(this.prefix.length);
      const version = versionOfObject(name);
      if (version !== undefined) yield { name, version };
    }
  }

  private async get(name: string, range?: ByteRange): Promise<Uint8Array> {
    const found = await this.store.get(this.prefix + name, range);
    if (found === undefined) throw this.damage(name, 'is missing');
    return found.bytes;
  }

  private decode<T>(name: string, decode: () => T): T {
    try {
      return decode();
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      throw this.damage(name, `is corrupt: ${error.message}`);
    }
  }

  private damage(name: string, problem: string): ArchiveDamage {
    return new ArchiveDamage(`${this.store.url}/${this.prefix}${name} ${problem}`);
  }
}
