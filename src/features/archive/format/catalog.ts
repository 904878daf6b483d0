/**
 * The format of the periodic backup of the cluster metadata and group offsets, which the code calls
 * a "catalog". It holds everything that a restore needs apart from the records themselves.
 */
import { z } from 'zod';
import { MalformedBytes } from '../../../base/byte-reader.ts';
import { MetadataImage } from '../../../metadata/metadata-image.ts';
import { listAll, type ObjectStore } from '../../../platform/object-store.ts';
import { decodeDocument, encodeDocument } from './metadata-file-format.ts';
import { catalogPrefix, timeOfCatalog, markerPrefix, parseMarkerKey } from './object-key-layout.ts';
import { ENDS, TRANSACTION_CUT } from './transaction-cut.ts';
import type { Uuid } from '../../../model/ids.ts';

const count = z.int().min(0);

const GROUP = z.object({
  groupId: z.string(),
  isShareGroup: z.boolean(),
  /** For a share group, the offset is that of the first unfinished record. */
  offsets: z.array(
    z.object({
      topicId: z.string(),
      partition: count,
      offset: count,
      metadata: z.string(),
      keyLimit: z.string().optional(),
      /** A share group's `FinishedRanges`. Absent if an older version wrote the catalog. */
      finished: z.array(count).readonly().optional(),
    }),
  ),
});

/** A topic with archived partitions that the metadata lacks, although nobody deleted them. */
const FORGOTTEN_TOPIC = z.object({
  topicId: z.string(),
  partitionCount: count,
  /** The name and the time of the last catalog that lists the topic, if there is one. */
  name: z.string().optional(),
  catalogMs: count.optional(),
});

const CONTENT = z.object({
  groups: z.array(GROUP),
  /**
   * The high watermark of each archived partition, or null if the partition had no leader.
   *
   * These are read after the group offsets, so no group offset in this snapshot is higher. If the
   * archive contains all records up to these high watermarks, the group offsets cannot point past
   * the restored records. A restore prefers such a snapshot.
   */
  ends: ENDS,
  /**
   * The cut at which the group offsets were read. Null if none could be recorded, and absent if an
   * older version wrote the catalog.
   */
  transactions: TRANSACTION_CUT.nullable().optional(),
  /**
   * The brokers' defaults for the topic configs of retention and compaction. Absent if an older
   * version wrote the catalog, or if too few brokers responded.
   */
  defaults: z.record(z.string(), z.string()).optional(),
  /** How long the archive keeps what it drops. Absent if an older version wrote the catalog. */
  deleteDelayMs: count.optional(),
  /** The controller's `remote.upload.interval.ms`. Absent if an older version wrote the catalog. */
  uploadIntervalMs: count.optional(),
  /** The metadata includes its log up to here at least. Absent if an older version wrote the catalog. */
  metadataEnd: z.object({ term: count, offset: count }).optional(),
  forgotten: z.array(FORGOTTEN_TOPIC).readonly().optional(),
});

const STORED = CONTENT.extend({ metadata: z.string() });

export type ForgottenTopic = z.infer<typeof FORGOTTEN_TOPIC>;
export type GroupOffsets = z.infer<typeof GROUP>;
export type Catalog = z.infer<typeof CONTENT> & { readonly image: MetadataImage };

export interface CatalogRef {
  readonly key: string;
  readonly timeMs: number;
}

export function encodeCatalog({ image, ...content }: Catalog): Uint8Array {
  return encodeDocument('catalog', { metadata: image.snapshot().toHex(), ...content });
}

/** Throws MalformedBytes, NewerFormat or MetadataTooNew. */
export function decodeCatalog(bytes: Uint8Array): Catalog {
  const { metadata, ...content } = decodeDocument('catalog', STORED, bytes);
  if (metadata.length % 2 !== 0 || /[^\da-f]/.test(metadata)) {
    throw new MalformedBytes('its metadata is not hexadecimal');
  }
  return { image: MetadataImage.fromSnapshot(Uint8Array.fromHex(metadata)), ...content };
}

/** Lists the archive's catalogs (snapshots of the metadata and group offsets), oldest first. */
export async function listCatalogs(store: ObjectStore, clusterId: string): Promise<CatalogRef[]> {
  const catalogs: CatalogRef[] = [];
  for await (const key of listAll(store, catalogPrefix(clusterId))) {
    const timeMs = timeOfCatalog(key);
    if (timeMs !== undefined) catalogs.push({ key, timeMs });
  }
  return catalogs;
}

/**
 * How many of `refs`, which start with that of `newest`, are less than `intervals` upload intervals
 * old. There is one catalog per interval, and others that were written before deletions.
 */
export function countRecentCatalogs(
  refs: readonly CatalogRef[],
  { uploadIntervalMs = 0 }: Catalog,
  intervals: number,
): number {
  // The regular catalogs are not exactly an interval apart.
  const sinceMs = refs[0]!.timeMs - (intervals - 0.5) * uploadIntervalMs;
  return Math.max(intervals, refs.filter(({ timeMs }) => timeMs > sinceMs).length);
}

export async function findNewestCatalog(store: ObjectStore, clusterId: string) {
  const newest = (await listCatalogs(store, clusterId)).at(-1);
  return newest && findCatalog(store, newest);
}

/** Undefined if the catalog is corrupt, or was deleted after it was listed. */
export async function findCatalog(store: ObjectStore, { key }: CatalogRef) {
  const found = await store.get(key);
  try {
    return found && decodeCatalog(found.bytes);
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}

/** Returns the number of partitions by topic ID, up to the last one that was ever archived. */
export async function listArchivedTopics(store: ObjectStore, clusterId: string) {
  const counts = new Map<Uuid, number>();
  for await (const key of listAll(store, markerPrefix(clusterId))) {
    const id = parseMarkerKey(key);
    if (id) counts.set(id.topicId, Math.max(counts.get(id.topicId) ?? 0, id.partition + 1));
  }
  return counts;
}
