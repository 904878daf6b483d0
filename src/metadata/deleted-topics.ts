/**
 * What the metadata knows about the deletion of an archived topic: that the topic is closed for its
 * last upload, and afterward what a restore of it brings back (docs/internals/archive.md).
 */
import { BrokerError } from '../model/errors.ts';
import type { Uuid } from '../model/ids.ts';
import {
  ARCHIVED_PARTS,
  DELETED_TOPICS,
  deletedTopicOf,
  hasArchive,
  isRestoring,
  jsonEntry,
  readJson,
  RESTORED,
  RESTORING,
  type LastUpload,
} from './archive-entries.ts';
import type { Topic } from './entities.ts';
import type { EntriesChange, Entry } from './entries.ts';
import type { MetadataImage } from './metadata-image.ts';
import { idFromWire, idToWire, type Properties } from './protobuf-field-conversions.ts';
import { withNext } from '../model/problem.ts';

type Entries = Pick<MetadataImage, 'entries'>;

/** The kind of entry that closes a topic to writers, keyed by topic ID. */
export const CLOSED_TOPICS = 'closed-topic';
/** The kind of entry that has the ID of the last deleted topic with records, keyed by its name. */
export const DELETED_NAMES = 'archive-deleted-name';

/**
 * The maximum number of deleted topics that are waiting to be removed from the archive. The limit
 * is reached only if archiving is disabled or failing for a long time. The objects of any further
 * deleted topics stay in the bucket.
 */
const DELETED_TOPICS_MAX = 100_000;

export interface Closure {
  /** Stays the same for as long as the topic stays closed. */
  readonly token: string;
  /** Each deletion that joins the closure raises this, which postpones its expiry. */
  readonly deletions: number;
}

/** What the deleting broker tells the controller about an archived topic. */
export interface ArchivedDeletion {
  readonly topicId: Uuid;
  /** That of the closure under which the upload ran. Undefined if the topic could not be closed. */
  readonly token?: string | undefined;
  readonly upload: LastUpload;
  /** The deleted topic of which this one becomes a successor. */
  readonly appendsTo?: string | undefined;
}

export function deletionToWire({
  topicId,
  token = '',
  appendsTo = '',
  upload,
}: ArchivedDeletion): Properties<'ArchivedDeletion'> {
  const { deletedMs, missing, hadOlderLeader = false, isEmpty = false, schedule } = upload;
  return {
    topicId: idToWire(topicId),
    token,
    appendsTo,
    deletedMs,
    missing: [...missing],
    hadOlderLeader,
    isEmpty,
    schedule: schedule ? { topicId: idToWire(schedule.topicId), ends: [...schedule.ends] } : null,
  };
}

export function deletionFromWire(
  name: string,
  wire: Properties<'ArchivedDeletion'>,
): ArchivedDeletion {
  const { token, appendsTo, schedule } = wire;
  const upload = {
    name,
    deletedMs: wire.deletedMs ?? 0,
    missing: ARCHIVED_PARTS.filter((part) => wire.missing?.includes(part)),
    ...(wire.hadOlderLeader && { hadOlderLeader: true }),
    ...(wire.isEmpty && { isEmpty: true }),
    ...(schedule && {
      schedule: { topicId: idFromWire(schedule.topicId), ends: schedule.ends ?? [] },
    }),
  };
  return {
    topicId: idFromWire(wire.topicId),
    upload,
    ...(token && { token }),
    ...(appendsTo && { appendsTo }),
  };
}

export function closureOf(image: Entries, topicId: string): Closure | undefined {
  return readJson(image, { kind: CLOSED_TOPICS, key: topicId }) as Closure | undefined;
}

export function rejectWhileClosed(image: MetadataImage, topicId: Uuid): void {
  if (!image.entries(CLOSED_TOPICS).has(topicId)) return;
  throw new BrokerError('THROTTLING_QUOTA_EXCEEDED', {
    reason: 'topic-closed',
    message: `The topic ${image.topicById(topicId)?.name ?? topicId} accepts no records, because it is being deleted.`,
  });
}

export interface RestorableTopic {
  readonly topicId: string;
  readonly deletedMs: number;
  readonly partitionCount: number;
}

/** The last deleted topic of this name that had records, while the archive keeps it. */
export function restorableTopicOf(image: Entries, name: string): RestorableTopic | undefined {
  const topicId = readJson(image, { kind: DELETED_NAMES, key: name }) as string | undefined;
  const deleted = topicId === undefined ? undefined : deletedTopicOf(image, topicId);
  if (deleted?.upload === undefined) return undefined;
  const { upload, partitionCount } = deleted;
  return { topicId: topicId!, deletedMs: upload.deletedMs, partitionCount };
}

/** When an undo last deleted a topic that had taken this name, in order to restore the earlier one. */
export function replacedMsOf(image: Entries, { topicId }: RestorableTopic): number | undefined {
  const successor = deletedTopicOf(image, topicId)?.successors?.at(-1);
  return successor === undefined ? undefined : deletedTopicOf(image, successor)?.upload?.deletedMs;
}

/** The `=` keeps an ID that starts with a dash from being taken for an option. */
export function undoCommandOf(topicId: string): string {
  return `npx flotilla restore --topic=${topicId}`;
}

/** The error for a name that no topic has, if a deleted topic of that name can be restored. */
export function deletedTopicError(image: Entries, name: string): BrokerError | undefined {
  const deleted = restorableTopicOf(image, name);
  if (deleted === undefined) return undefined;
  const time = new Date(deleted.deletedMs).toISOString();
  return new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', {
    ...withNext(
      `The topic "${name}" was deleted at ${time}, so its reads and tables must be opened again once it is back.`,
      `Unless its restore is under way, create it to start over without its records, or restore it with: ${undoCommandOf(deleted.topicId)}`,
    ),
    reason: 'topic-deleted',
    subject: deleted.topicId,
  });
}

/**
 * Returns the metadata changes to make when a topic is deleted. They clear the topic's closure and
 * restore status. If the cluster has an archive, they also add the topic to the list of deleted
 * topics, unless that list is full.
 */
export function entriesAfterDeletion(
  image: Entries,
  topic: Topic,
  { upload, appendsTo }: Partial<ArchivedDeletion> = {},
): EntriesChange {
  const { name, topicId } = topic;
  const isListed = hasArchive(image) && image.entries(DELETED_TOPICS).size < DELETED_TOPICS_MAX;
  const deleted = { partitionCount: topic.partitions.length, ...(upload && { upload }) };
  const nameEntry = { kind: DELETED_NAMES, key: name };
  // These must not hide the earlier topic that people want back.
  const keepsName =
    upload?.isEmpty === true || appendsTo !== undefined || isRestoring(image, topic);
  const takesName = isListed && upload !== undefined && !keepsName;
  return {
    set: [
      ...(isListed ? [jsonEntry({ kind: DELETED_TOPICS, key: topicId }, deleted)] : []),
      ...earlierEntries(image, topic, appendsTo),
      ...(takesName ? [jsonEntry(nameEntry, topicId)] : []),
    ],
    removed: [
      { kind: RESTORING, key: name },
      { kind: RESTORED, key: name },
      { kind: CLOSED_TOPICS, key: topicId },
      ...(keepsName || takesName ? [] : [nameEntry]),
    ].filter(({ kind, key }) => image.entries(kind).has(key)),
  };
}

/** Updates the deleted topics that had the name of `topic` before it. */
function earlierEntries(image: Entries, topic: Topic, appendsTo: string | undefined): Entry[] {
  const mayAppend = image.entries(DELETED_TOPICS).size < DELETED_TOPICS_MAX;
  if (appendsTo !== undefined && !(mayAppend && deletedTopicOf(image, appendsTo)?.upload))
    throw new BrokerError('POLICY_VIOLATION', 'The archive cannot keep both topics for the undo.');
  return [...new Set([restorableTopicOf(image, topic.name)?.topicId, appendsTo])].flatMap((key) => {
    if (key === undefined) return [];
    const earlier = deletedTopicOf(image, key)!;
    const successors = [...(earlier.successors ?? []), topic.topicId];
    const changes = { wasNameReused: true, ...(key === appendsTo && { successors }) };
    return jsonEntry({ kind: DELETED_TOPICS, key }, { ...earlier, ...changes });
  });
}
