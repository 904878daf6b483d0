/**
 * Metadata entries about the cluster's archive in object storage. They record who owns the bucket,
 * which deleted topics still have archived data, and which topics have been or are being restored.
 * The archived objects themselves are listed elsewhere (see features/archive/format/partition-manifest.ts).
 */
import type { Uuid } from '../model/ids.ts';
import { isOwnTopic, SCHEDULE_TOPIC } from '../model/topic-partition.ts';
import type { Topic } from './entities.ts';
import type { Entry, EntryId } from './entries.ts';
import type { MetadataImage } from './metadata-image.ts';

type Entries = Pick<MetadataImage, 'entries'>;

export const OWNERSHIP: EntryId = { kind: 'archive', key: 'owner' };
/**
 * The kind of metadata entry that records a deleted topic, keyed by topic id. A topic's archived
 * objects may be deleted only if it has such an entry.
 */
export const DELETED_TOPICS = 'archive-deleted';
/**
 * The kinds of metadata entries that record a restore in progress and a completed restore. Both are
 * keyed by topic name.
 */
export const RESTORING = 'restoring';
export const RESTORED = 'restored';
/** How far an archive's users, ACLs and quotas have been restored, keyed by its cluster id. */
export const RESTORED_ACCESS = 'restored-access';
export const ACCESS_STAGES = { none: 0, started: 1, complete: 2 } as const;

/**
 * The internal topics that are archived. The other internal topics do not need to be. Each is
 * either rebuilt after a restore, or covered by the archive's snapshot of the metadata and group
 * offsets.
 */
const ARCHIVED_INTERNAL_TOPICS: ReadonlySet<string> = new Set([SCHEDULE_TOPIC]);

export function isArchivedTopic(name: string): boolean {
  return !isOwnTopic(name) || ARCHIVED_INTERNAL_TOPICS.has(name);
}

export interface Ownership {
  /**
   * A random token that is also written to the bucket's owner object, which records the cluster
   * that the bucket belongs to. It distinguishes clusters that have the same cluster id.
   */
  readonly token: string;
  /** True once the cluster's ownership token has been written to the bucket. */
  readonly isStored: boolean;
}

export const ARCHIVED_PARTS = ['records', 'scheduled records', 'group offsets'] as const;

export type ArchivedPart = (typeof ARCHIVED_PARTS)[number];

/** The result of the upload that precedes a topic's deletion. */
export interface LastUpload {
  readonly name: string;
  /** A time after the upload, by the archive's clock. */
  readonly deletedMs: number;
  /** The parts whose upload failed, so that the archive may lack the newest of them. */
  readonly missing: readonly ArchivedPart[];
  /** True if a leader could not close its partition, and may have acknowledged later records. */
  readonly hadOlderLeader?: boolean;
  /** True if the topic never had a record, and none was scheduled. */
  readonly isEmpty?: boolean;
  /** Where `__flotilla_scheduled` ended before the deletion removed the topic's records from it. */
  readonly schedule?: { readonly topicId: Uuid; readonly ends: readonly number[] };
}

export interface DeletedTopic {
  readonly partitionCount: number;
  /** Undefined once the objects are deleted, or if an older version has handled the deletion. */
  readonly upload?: LastUpload;
  /** The IDs of the topics that an undo has replaced, and whose records it appends in this order. */
  readonly successors?: readonly string[];
  /** True once a later topic of the same name was deleted too. */
  readonly wasNameReused?: boolean;
  /**
   * When the controller first noticed that the topic was deleted. The topic's archived objects are
   * kept for a grace period from this time.
   */
  readonly sinceMs?: number;
  /** When the controller found that the bucket had no objects left under the topic's key prefix. */
  readonly emptyAtMs?: number;
}

export interface RestoreMark {
  readonly topicId: Uuid;
  /** Identifies the archived topic from which the records are restored. */
  readonly source: string;
  /** The time of the catalog whose transaction cut the restore uses. */
  readonly cutMs?: number | undefined;
  /** True once the offsets of the groups are set. The records come after them. */
  readonly hasOffsets?: boolean;
  /** How many records after that cut a complete restore has left out. */
  readonly omittedRecords?: number;
}

interface AccessMark {
  readonly stage: number;
}

export function jsonEntry(id: EntryId, value: object | string): Entry {
  return { ...id, value: new TextEncoder().encode(JSON.stringify(value)) };
}

export function readJson(image: Entries, { kind, key }: EntryId): unknown {
  const bytes = image.entries(kind).get(key);
  return bytes && JSON.parse(new TextDecoder().decode(bytes));
}

/** True once a controller has claimed an object storage bucket for this cluster's archive. */
export function hasArchive(image: Entries): boolean {
  return image.entries(OWNERSHIP.kind).size > 0;
}

export function ownershipOf(image: Entries): Ownership | undefined {
  return readJson(image, OWNERSHIP) as Ownership | undefined;
}

export function deletedTopicOf(image: Entries, topicId: string): DeletedTopic | undefined {
  return readJson(image, { kind: DELETED_TOPICS, key: topicId }) as DeletedTopic | undefined;
}

export function restoreMarkOf(
  image: Entries,
  kind: typeof RESTORING | typeof RESTORED,
  name: string,
): RestoreMark | undefined {
  return readJson(image, { kind, key: name }) as RestoreMark | undefined;
}

export function accessStageOf(image: Entries, source: string): number {
  const mark = readJson(image, { kind: RESTORED_ACCESS, key: source }) as AccessMark | undefined;
  return mark?.stage ?? ACCESS_STAGES.none;
}

/** The sources of the topics that were restored completely. */
export function restoredSources(image: Entries): Set<string> {
  const names = [...image.entries(RESTORED).keys()];
  return new Set(names.map((name) => restoreMarkOf(image, RESTORED, name)!.source));
}

export function isRestoring(image: Entries, { name, topicId }: Topic): boolean {
  if (image.entries(RESTORING).size === 0) return false;
  return restoreMarkOf(image, RESTORING, name)?.topicId === topicId;
}

/** The ID of the topic that `topic` is being restored from, if that is in the archive of `clusterId`. */
export function restoreSourceOf(
  image: Entries,
  topic: Topic,
  clusterId: string,
): string | undefined {
  if (!isRestoring(image, topic)) return undefined;
  const [cluster, topicId] = restoreMarkOf(image, RESTORING, topic.name)!.source.split('/');
  return cluster === clusterId ? topicId : undefined;
}
