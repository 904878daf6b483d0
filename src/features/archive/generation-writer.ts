/** Copies the end of a diverged partition to a generation (format/generation.ts). */
import { MetadataImage } from '../../metadata/metadata-image.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import type { ObjectStore } from '../../platform/object-store.ts';
import type { ArchiveContext } from './context.ts';
import { encodeCatalog, listCatalogs, findCatalog } from './format/catalog.ts';
import { generationOf } from './format/generation.ts';
import { catalogKey, ownerKey } from './format/object-key-layout.ts';
import type { Head, ObjectRef } from './format/partition-manifest.ts';
import { ArchiveDamage, StoredPartition } from './format/stored-partition.ts';
import { HeadConflict } from './manifest-cache.ts';

const OWNER = new TextEncoder().encode('flotilla-archive-generation 1\n');

export class GenerationWriter {
  private readonly store: ObjectStore;
  private readonly id: PartitionId;
  private readonly head: Head;
  private readonly context: ArchiveContext;

  private constructor(store: ObjectStore, id: PartitionId, head: Head, context: ArchiveContext) {
    this.store = store;
    this.id = id;
    this.head = head;
    this.context = context;
  }

  /** Chooses the first generation that has no other head of this partition. */
  static async find(id: PartitionId, head: Head, context: ArchiveContext) {
    const { store, clusterId } = context;
    for (let number = 1; ; number += 1) {
      const generation = generationOf(store, clusterId, number);
      const found = await new StoredPartition(generation, clusterId, id).findHead();
      const isSame =
        found?.version === head.version && found.entries.at(-1)?.name === head.entries.at(-1)?.name;
      if (found === undefined || isSame) return new GenerationWriter(generation, id, head, context);
    }
  }

  get url(): string {
    return this.store.url;
  }

  /** Copies the records from offset `from`. A second attempt skips the objects of the first. */
  async write(source: StoredPartition, from: number): Promise<void> {
    const { store, head, context } = this;
    const target = new StoredPartition(store, context.clusterId, this.id);
    const copied = new Set<string>();
    for await (const { name } of target.listObjects()) copied.add(name);
    const entries: ObjectRef[] = [];
    for await (const object of source.objectsOf(head.entries, from)) {
      entries.push(object);
      if (copied.has(object.name)) continue;
      await source.copyObject(object.name, target).catch((error: unknown) => {
        // A missing object stays in the list, so that a restore names its offsets.
        if (!(error instanceof ArchiveDamage)) throw error;
      });
    }
    await store.put(ownerKey(context.clusterId), [OWNER]);
    await this.ensureCatalog();
    // The head comes last, and marks the copy as complete.
    await target.writeHead({ ...head, start: from, hasDiverged: false, entries }, undefined);
    if ((await target.findHead())?.version !== head.version) throw new HeadConflict();
  }

  /** The catalog supplies the topic's name and configs. Offsets and cuts are of the other history. */
  private async ensureCatalog(): Promise<void> {
    const { store, id, context } = this;
    const newest = (await listCatalogs(store, context.clusterId)).at(-1);
    const topic = newest && (await findCatalog(store, newest))?.image.topicById(id.topicId);
    if (id.partition < (topic?.partitions.length ?? 0)) return;
    const image = MetadataImage.fromSnapshot(context.image().snapshot());
    const timeMs = Math.max(await context.deleteDelay.now(), (newest?.timeMs ?? 0) + 1);
    const defaults = context.cleanup.defaults();
    await store.put(catalogKey(context.clusterId, timeMs), [
      encodeCatalog({ image, groups: [], ends: [], transactions: null, defaults }),
    ]);
  }
}
