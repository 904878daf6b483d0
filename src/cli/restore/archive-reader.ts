/** One cluster's archive, as `restore` and `archive check` read it. Nothing here writes to it. */
import {
  decodeCatalog,
  listCatalogs,
  type Catalog,
  type CatalogRef,
  listArchivedTopics,
} from '../../features/archive/format/catalog.ts';
import { ownerKey } from '../../features/archive/format/object-key-layout.ts';
import { ArchiveDamage, StoredPartition } from '../../features/archive/format/stored-partition.ts';
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import type { ObjectStore } from '../../platform/object-store.ts';
import { CliError } from '../cli-error.ts';
import { uuid } from '../../model/ids.ts';
import { generationAt, listGenerations } from '../../features/archive/format/generation.ts';
import { isUuidText } from '../../base/kafka-uuid-base64url.ts';

export class ArchiveReader {
  readonly clusterId: string;
  private readonly store: ObjectStore;

  constructor(store: ObjectStore, clusterId: string) {
    this.store = store;
    this.clusterId = clusterId;
  }

  /**
   * Selects the cluster whose archive to read, because several clusters can archive to the same
   * object store URL.
   *
   * A cluster that is being restored often writes its own archive to the URL that it restores from.
   * Pass its id as `ignored` to skip that archive, unless it is the only one. A cluster that restores
   * one topic usually undoes its own mistake, and passes its id as `preferred`.
   */
  static async find(
    store: ObjectStore,
    wanted?: string,
    ignored?: string,
    preferred?: string,
  ): Promise<ArchiveReader> {
    const all = await clustersIn(store);
    if (wanted === undefined && preferred !== undefined && all.includes(preferred))
      return new ArchiveReader(store, preferred);
    const candidates = all.filter((id) =>
      wanted === undefined ? id !== ignored || all.length === 1 : id === wanted,
    );
    if (candidates.length === 1) return new ArchiveReader(store, candidates[0]!);
    if (all.length === 0) {
      throw new CliError(
        `There is no archive at ${store.url}.`,
        'use the remote.storage.url of its brokers.',
      );
    }
    throw new CliError(
      `${store.url} holds the archives of these clusters: ${all.join(', ')}.`,
      'choose one with --cluster-id.',
    );
  }

  /**
   * Returns the archive's catalogs (snapshots of the metadata and group offsets) that were written
   * at or before `untilMs`, newest first. Throws if there are none.
   */
  async catalogs(untilMs = Infinity): Promise<readonly CatalogRef[]> {
    const all = await listCatalogs(this.store, this.clusterId);
    const catalogs = all.filter(({ timeMs }) => timeMs <= untilMs).toReversed();
    if (catalogs.length > 0) return catalogs;
    if (all.length === 0)
      throw new CliError(`The archive at ${this.store.url} has no catalog yet.`);
    throw new CliError(`The oldest catalog is from ${new Date(all[0]!.timeMs).toISOString()}.`);
  }

  async readCatalog({ key }: CatalogRef): Promise<Catalog> {
    const found = await this.store.get(key);
    try {
      if (found === undefined) throw new MalformedBytes('it was deleted');
      return decodeCatalog(found.bytes);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      throw new ArchiveDamage(`${this.store.url}/${key} is not usable: ${error.message}`);
    }
  }

  /** The number of archived partitions of a topic ID. It is 0 for anything else, such as a name. */
  async partitionCountOf(topicId = ''): Promise<number> {
    if (!isUuidText(topicId)) return 0;
    return (await listArchivedTopics(this.store, this.clusterId)).get(uuid(topicId)) ?? 0;
  }

  /** Undefined unless this archive is itself one that `archive repair` has set aside. */
  get generation(): number | undefined {
    return generationAt(this.store.url, this.clusterId);
  }

  /** The earlier histories that `archive repair` has set aside. */
  generations(): Promise<ObjectStore[]> {
    return listGenerations(this.store, this.clusterId);
  }

  partition(id: PartitionId): StoredPartition {
    return new StoredPartition(this.store, this.clusterId, id);
  }
}

const FOLDERS_MAX = 1000;

async function clustersIn(store: ObjectStore): Promise<string[]> {
  const clusterIds: string[] = [];
  let after: string | undefined;
  for (let folders = 0; folders < FOLDERS_MAX; folders += 1) {
    const keys = await store.list('', after);
    if (keys.length === 0) break;
    const folder = keys.find((key) => key.includes('/'))?.split('/')[0];
    if (folder !== undefined && (await store.get(ownerKey(folder))) !== undefined) {
      clusterIds.push(folder);
    }
    // Skips the rest of the folder: "~" sorts after every character of the archive's keys.
    const next = folder === undefined ? keys.at(-1)! : `${folder}/~`;
    after = after !== undefined && next <= after ? keys.at(-1) : next;
  }
  return clusterIds;
}
