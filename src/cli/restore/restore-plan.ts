/** Decides which topics and offset ranges a restore brings back. It only reads. */
import { mapConcurrently } from '../../base/map-concurrently.ts';
import type { Catalog, CatalogRef } from '../../features/archive/format/catalog.ts';
import { EMPTY_HEAD, type Head } from '../../features/archive/format/partition-manifest.ts';
import { ArchiveDamage } from '../../features/archive/format/stored-partition.ts';
import { targetOf } from '../../metadata/apply-reassignment-records.ts';
import {
  DELETED_TOPICS,
  isRestoring,
  restoreSourceOf,
  deletedTopicOf,
  type DeletedTopic,
  type LastUpload,
} from '../../metadata/archive-entries.ts';
import type { Topic } from '../../metadata/entities.ts';
import { isOwnTopic, SCHEDULE_TOPIC } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { orDamage } from './partition-reader.ts';
import type { ArchivedTopic, RestoreJob } from './restore-context.ts';
import { headAt, requireRestorableTime } from './restore-time.ts';
import { readTargetDefaults, topicConfigsOf } from './topic-configs.ts';
import { unlessRefused } from '../connect/retry-rules.ts';
import {
  describeDeletedTopic,
  type DeletionDescription,
} from '../../broker/admin-operations/deleted-topics.ts';
import { beginRestore } from '../../broker/admin-operations/restore.ts';
import { uuid } from '../../model/ids.ts';

export interface RestoreRequest {
  /**
   * The name or ID of the topic to restore. If undefined, all topics are restored, along with users, ACLs, quotas and
   * group configs.
   */
  readonly topic?: string | undefined;
  readonly as?: string | undefined;
  /**
   * Ignores the archive's catalogs (snapshots of the metadata and group offsets) that were written
   * after this time.
   */
  readonly catalogMs?: number | undefined;
  /** Restores the last archived state before this time, including what was deleted since. */
  readonly atMs?: number | undefined;
  /** True if `atMs` was given as an age, so that the same command means another time in each run. */
  readonly isRelative?: boolean | undefined;
  /** Also restores the transactions after the cut, of which the archive may have only parts. */
  readonly keepsPartialTransactions?: boolean | undefined;
  /** Does not let a partition whose archive is far behind rewind the groups and transactions. */
  readonly usesNewestOffsets?: boolean | undefined;
  /** Adds the missing users, ACLs and quotas although an earlier run has restored them. */
  readonly repeatsAccess?: boolean | undefined;
  /** Overrides the archived configs of the restored topics. */
  readonly configs?: Readonly<Record<string, string>> | undefined;
  /** Leaves out the damaged ranges, instead of leaving their topics incomplete. */
  readonly skipsDamaged?: boolean | undefined;
}

export interface RestorePlan extends Omit<Selection, 'archived' | 'deletion'> {
  readonly topics: readonly ArchivedTopic[];
  /** The internal topic that holds the scheduled records, if the cluster had any. */
  readonly schedule: ArchivedTopic | undefined;
  /** Set if the plan restores one deleted topic as it was at its deletion, and that is known. */
  readonly lastUpload: LastUpload | undefined;
  /** True if the topic was deleted, but no version that closes topics has recorded how. */
  readonly isDeletionUnchecked: boolean;
  readonly wasNameReused: boolean;
  /** The plans of the topics whose records follow those of the deleted one (successors.ts). */
  readonly successors: readonly RestorePlan[];
  /** In a dry run, true if the restore would replace a topic that has the name. */
  readonly replacesTopic?: boolean;
}

const REQUESTS_AT_ONCE = 16;
const REPLICAS = 3;

export async function planRestore(job: RestoreJob, request: RestoreRequest): Promise<RestorePlan> {
  const { atMs } = request;
  if (atMs !== undefined) await requireRestorableTime(job, atMs, request.as ?? request.topic);
  const isLatest = atMs === undefined && request.catalogMs === undefined;
  const named = isLatest ? await findLastDeletion(job, request.topic) : undefined;
  const selection = await selectTopics(
    job,
    { ...request, topic: named?.topicId ?? request.topic },
    named,
  );
  const { newest, catalogs, archived } = selection;
  const only = request.topic === undefined ? undefined : archived[0]!;
  if (only !== undefined && only.name === request.topic) await warnOfEarlierTopics(job, selection);
  const deletion =
    isLatest && only !== undefined
      ? (named ?? (await findDeletion(job, only.topicId)) ?? selection.deletion)
      : undefined;
  const lastUpload = deletion?.upload;
  const isWhole =
    lastUpload !== undefined &&
    !lastUpload.missing.includes('records') &&
    !lastUpload.hadOlderLeader;
  const read = async (topic: Topic, name: string): Promise<ArchivedTopic> => ({
    archived: topic,
    name,
    atMs,
    ...(await readHeads(job, topic, selection, atMs)),
  });
  const topics = await mapConcurrently(archived, 1, async (one) => ({
    ...(await read(one, request.as ?? one.name)),
    isWhole,
  }));
  if (only !== undefined && (atMs !== undefined || isWhole)) requireRecords(newest, topics[0]!);
  const store = newest.image.topic(SCHEDULE_TOPIC);
  const schedule =
    (lastUpload && (await readScheduleBefore(job, lastUpload))) ??
    (store && (await read(store, store.name)));
  // Every transaction of a whole topic had ended, and none can be partly archived.
  const isUncut = selection.isUncut || isWhole || request.keepsPartialTransactions === true;
  const successors = await mapConcurrently(deletion?.successors ?? [], 1, (topic) =>
    planRestore(job, { topic }),
  );
  return {
    newest,
    catalogs,
    topics,
    isUncut,
    schedule,
    lastUpload,
    successors,
    isDeletionUnchecked: deletion !== undefined && lastUpload === undefined,
    wasNameReused: deletion?.wasNameReused === true,
  };
}

/** The cluster knows of a deletion at once, but its archive only from the next catalog on. */
async function findDeletion(
  { source, use }: RestoreJob,
  topic: string | undefined,
): Promise<DeletionDescription | undefined> {
  if (topic === undefined || source.generation !== undefined) return undefined;
  const { clusterId } = await use((broker) => broker.describeCluster());
  if (clusterId !== source.clusterId) return undefined;
  return (
    (await unlessRefused(use((broker) => broker.ask(describeDeletedTopic, { topic })))) ?? undefined
  );
}

/** If an older controller has deleted a later topic, the name still stands for the earlier one. */
async function findLastDeletion(
  job: RestoreJob,
  topic: string | undefined,
): Promise<DeletionDescription | undefined> {
  const named = await findDeletion(job, topic);
  if (named?.upload === undefined || named.topicId === topic) return named;
  const { name, deletedMs } = named.upload;
  for (const ref of await job.source.catalogs()) {
    if (ref.timeMs <= deletedMs) break;
    const catalog = await orDamage(job.source.readCatalog(ref));
    if (catalog instanceof ArchiveDamage) continue;
    const later = catalog.image.topic(name);
    if (later === undefined || isRestoring(catalog.image, later)) continue;
    const deletion = await findDeletion(job, later.topicId);
    if (deletion !== undefined && deletion.upload === undefined) return deletion;
  }
  return named;
}

/** Reads the scheduled records up to a deletion, which then removed those of its topic. */
async function readScheduleBefore(
  { source }: RestoreJob,
  { schedule, deletedMs: atMs }: LastUpload,
): Promise<ArchivedTopic | undefined> {
  if (schedule === undefined) return undefined;
  const { topicId, ends } = schedule;
  const headDamage = new Map<number, string>();
  const heads = await mapConcurrently(
    [...ends.entries()],
    REQUESTS_AT_ONCE,
    async ([partition, end]) => {
      const head = await orDamage(source.partition({ topicId, partition }).readHeadAt(atMs));
      if (head instanceof ArchiveDamage) {
        headDamage.set(partition, head.message);
        return EMPTY_HEAD;
      }
      const entries = head.entries.filter(({ from }) => from < end);
      return { ...head, end: Math.min(head.end, end), entries };
    },
  );
  const archived = {
    topicId,
    name: SCHEDULE_TOPIC,
    partitions: ends.map(() => []),
    configs: new Map(),
  };
  return { archived, name: SCHEDULE_TOPIC, atMs, heads, headDamage };
}

/** A restore to a relative time continues an interrupted one with the time of its first run. */
export async function withResumedTime(job: RestoreJob, request: RestoreRequest) {
  if (request.isRelative !== true) return request;
  const quiet = { ...job, warn: () => undefined };
  const { requests } = await beginRequests(quiet, await planRestore(quiet, request), request);
  const states = await mapConcurrently(requests, REQUESTS_AT_ONCE, (one) =>
    job.use((broker) => broker.ask(beginRestore, { ...one, acceptsAnyTime: true })),
  );
  const { atMs } = states.find((one) => !one.isComplete && one.atMs !== undefined) ?? {};
  if (atMs === undefined) return request;
  job.warn(
    `Continuing the interrupted restore, which goes back to ${new Date(atMs).toISOString()}.`,
  );
  return { ...request, atMs };
}

/** The restored ranges that retention deleted from the log before they were uploaded. */
export function gapsOf(head: Head | undefined): NonNullable<Head['gaps']> {
  return head?.gaps?.filter(({ from, to }) => to > head.start && from < head.end) ?? [];
}

/** Catalogs still list a topic whose records have been purged. */
function requireRecords({ ends }: Catalog, { archived, heads, headDamage }: ArchivedTopic): void {
  const offsets = ends.find(({ topicId }) => topicId === archived.topicId)?.offsets ?? [];
  const isEmpty = headDamage.size === 0 && heads.every(({ version }) => version === 0);
  if (!isEmpty || offsets.every((end) => !end)) return;
  throw new CliError(
    `The archive has no records of ${archived.name} from that time; they were purged or never uploaded.`,
  );
}

/** Returns a request for each topic that validates its restore in the target cluster. */
export async function beginRequests(
  job: RestoreJob,
  { newest, topics }: RestorePlan,
  { configs, atMs }: RestoreRequest,
) {
  const { brokers } = await job.use((broker) => broker.describeCluster());
  const defaults = { source: newest.defaults, target: await readTargetDefaults(job, brokers) };
  const requests = topics.map(({ archived, name, heads }) => ({
    name,
    // With the time in the source, a restore to another time cannot pass for a resumed one.
    source: [originOf(job, heads), archived.topicId, ...(atMs === undefined ? [] : [atMs])].join(
      '/',
    ),
    partitionCount: archived.partitions.length,
    replicationFactor: Math.min(targetOf(archived, 0).length, brokers.length),
    configs: topicConfigsOf(archived, configs, defaults),
    validateOnly: true,
  }));
  return { requests, defaults, brokerCount: brokers.length };
}

/**
 * A generation has other records than the archive under the same cluster and topic IDs, and a later
 * repair can add partitions to it. A restore of one such state must not pass for that of another.
 */
function originOf({ source }: RestoreJob, heads: readonly Head[]): string {
  const { clusterId, generation } = source;
  if (generation === undefined) return clusterId;
  return `${clusterId}.${generation}.${heads.filter(({ version }) => version > 0).length}`;
}

interface Selection {
  readonly newest: Catalog;
  /**
   * References to the archive's catalogs (snapshots of the metadata and group offsets). The list
   * starts with the catalog in the `newest` field, followed by progressively older ones.
   */
  readonly catalogs: readonly CatalogRef[];
  readonly archived: readonly Topic[];
  /** True if every archived transaction is restored, because no catalog has a cut for the last ones. */
  readonly isUncut: boolean;
  /** The selected topic's deletion, if the archive's newest catalog has it. */
  readonly deletion?: DeletedTopic | undefined;
}

/**
 * Selects the topics to restore. If the requested topic has been deleted, it is taken from the
 * newest catalog (metadata snapshot in the archive) that still lists it. An unfinished restore of
 * that topic under the same name is passed over, so that it can be resumed.
 */
async function selectTopics(
  { source, warn }: RestoreJob,
  request: RestoreRequest,
  deletion: DeletionDescription | undefined,
): Promise<Selection> {
  const catalogs = await source.catalogs(request.atMs ?? request.catalogMs);
  let unfinished: { readonly selection: Selection; readonly sourceId: string } | undefined;
  let first: Selection | undefined;
  const partitionCount = Math.max(
    await source.partitionCountOf(request.topic),
    deletion?.partitionCount ?? 0,
  );
  for (const [at, ref] of catalogs.entries()) {
    const newest = await orDamage(source.readCatalog(ref));
    if (newest instanceof ArchiveDamage) {
      const problem = `The catalog ${newest.message}.`;
      if (request.skipsDamaged !== true || at === catalogs.length - 1) {
        throw new CliError(problem, 'add --skip-damaged to use an earlier one, if there is any.');
      }
      warn(`${problem} Trying an earlier one.`);
      continue;
    }
    const topics = newest.image.topics.filter(({ name }) => !isOwnTopic(name));
    const archived = topics.filter(({ name, topicId }) =>
      [name, topicId].includes(request.topic ?? name),
    );
    const deleted =
      archived[0] && deletedTopicOf((first?.newest ?? newest).image, archived[0].topicId);
    const selection: Selection = {
      newest,
      catalogs: catalogs.slice(at),
      archived,
      isUncut: false,
      deletion: deleted,
    };
    first ??= selection;
    if (request.topic === undefined) return selection;
    const [topic] = archived;
    if (topic === undefined) continue;
    const isListed = first.newest.image.topicById(topic.topicId) !== undefined;
    if ((!isListed && deleted === undefined) || partitionCount > topic.partitions.length) {
      return { ...selection, archived: [withPartitions(topic, partitionCount)], isUncut: true };
    }
    if (unfinished !== undefined) {
      if (topic.topicId === unfinished.sourceId) return selection;
      continue;
    }
    const sourceId = restoreSourceOf(newest.image, topic, source.clusterId);
    if (sourceId === undefined) return selection;
    unfinished = { selection, sourceId };
  }
  if (unfinished !== undefined) return unfinished.selection;
  if (first !== undefined && partitionCount > 0) {
    // No catalog has listed the topic, so its configs are unknown, and maybe its name.
    const [topicId, partitions] = [
      uuid(request.topic!),
      [first.newest.image.brokers.slice(0, REPLICAS)],
    ];
    const name = deletion?.upload?.name ?? topicId;
    warn(
      `No catalog has the configs of ${name}, so it gets the defaults; change them with --config.`,
    );
    const topic = { topicId, name, partitions, configs: new Map() };
    return { ...first, archived: [withPartitions(topic, partitionCount)], isUncut: true };
  }
  throw new CliError(
    `The archive has no topic ${request.topic}${request.atMs === undefined ? '' : ' before that time'}.`,
    'check the name, and --cluster-id if the URL holds several archives; a deleted topic is kept for remote.delete.delay.ms.',
  );
}

/** Adds the archived partitions that no catalog lists. */
function withPartitions(topic: Topic, count: number): Topic {
  const length = Math.max(count, topic.partitions.length);
  const partitions = Array.from(
    { length },
    (_, at) => topic.partitions[at] ?? topic.partitions[0]!,
  );
  return { ...topic, partitions };
}

/** Lists the deleted topics that had the name of the selected one, and can still be restored. */
async function warnOfEarlierTopics(
  { source, warn }: RestoreJob,
  { newest, catalogs, archived }: Selection,
): Promise<void> {
  const { name } = archived[0]!;
  const deleted = new Set(newest.image.entries(DELETED_TOPICS).keys());
  for (const ref of catalogs.slice(1)) {
    if (deleted.size === 0) return;
    const catalog = await orDamage(source.readCatalog(ref));
    if (catalog instanceof ArchiveDamage) continue;
    for (const topic of catalog.image.topics) {
      if (!deleted.delete(topic.topicId) || topic.name !== name) continue;
      warn(
        `An earlier topic named ${name} was deleted. To restore that one, use --topic=${topic.topicId}.`,
      );
    }
  }
}

/** Returns no heads for a topic that is excluded from the backup. */
async function readHeads(
  { source }: RestoreJob,
  { topicId, configs, partitions }: Topic,
  { newest, catalogs }: Selection,
  atMs: number | undefined,
): Promise<Pick<ArchivedTopic, 'heads' | 'headDamage'>> {
  const headDamage = new Map<number, string>();
  if (/true/i.test(configs.get('remote.log.copy.disable') ?? '')) return { heads: [], headDamage };
  const ends = newest.ends.find((one) => one.topicId === topicId)?.offsets;
  const catalogMs = catalogs[0]!.timeMs;
  const readHead = async (partition: number): Promise<Head> => {
    const stored = source.partition({ topicId, partition });
    if (atMs === undefined) return (await stored.readHead()).head;
    return headAt(stored, { atMs, catalogMs, catalogEnd: ends?.[partition] ?? undefined });
  };
  const heads = await mapConcurrently(
    [...partitions.keys()],
    REQUESTS_AT_ONCE,
    async (partition) => {
      const found = await orDamage(readHead(partition));
      if (!(found instanceof ArchiveDamage)) return found;
      headDamage.set(partition, found.message);
      // New records continue at the last known end, so that they do not reuse the lost offsets.
      return { ...EMPTY_HEAD, end: ends?.[partition] ?? 0, completeAtMs: catalogMs };
    },
  );
  return { heads, headDamage };
}
