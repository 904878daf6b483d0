/**
 * Copies an archive into a running cluster through the admin API. Every step can be repeated, and a
 * topic accepts producers only after its records, offsets and scheduled records are all in place.
 */
import type { Catalog, CatalogRef } from '../../archive/metadata-and-offsets-backup-format.ts';
import { bytesOf, EMPTY_HEAD } from '../../archive/partition-manifest.ts';
import { ArchiveDamage } from '../../archive/read-and-write-archived-partitions.ts';
import { mapConcurrently } from '../../archive/concurrency-limiter.ts';
import { beginRestore, finishRestore } from '../../broker/admin-operation-registry.ts';
import {
  DELETED_TOPICS,
  isRestoring,
  restoreSourceOf,
} from '../../metadata/archive-owner-and-restore-status.ts';
import type { Topic } from '../../metadata/broker-and-topic-types.ts';
import { targetOf } from '../../metadata/apply-reassignment-records.ts';
import { isOwnTopic, showTopicPartition } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { readTargetDefaults, topicConfigsOf, warnOfDefaults } from './topic-configs.ts';
import { DamageReport } from './damage-report.ts';
import { orDamage } from './partition-reader.ts';
import { restoreAccess, restoreGroupConfigs } from './restore-users-acls-and-quotas.ts';
import { findSafeCatalog, restoreGroups } from './restore-group-offsets.ts';
import type { RestoredTopic, RestoreJob } from './restore-context.ts';
import { restoreRecords } from './restore-partition-records.ts';
import { restoreScheduled } from './restore-scheduled-records.ts';

export interface RestoreRequest {
  /**
   * The topic to restore. If undefined, all topics are restored, along with users, ACLs, quotas and
   * group configs.
   */
  readonly topic?: string | undefined;
  readonly as?: string | undefined;
  /**
   * Ignores the archive's catalogs (snapshots of the metadata and group offsets) that were written
   * after this time.
   */
  readonly catalogMs?: number | undefined;
  /** Overrides the archived configs of the restored topics. */
  readonly configs?: Readonly<Record<string, string>> | undefined;
  /** Leaves out the damaged ranges, instead of leaving their topics incomplete. */
  readonly skipsDamaged?: boolean | undefined;
}

export interface RestoreSummary {
  readonly catalogMs: number;
  readonly topics: number;
  /** The number of topics that an earlier restore attempt had already completed. */
  readonly skippedTopics: number;
  readonly bytes: number;
  readonly groups: number;
  readonly scheduledRecords: number;
  readonly skippedRanges: number;
}

const PARTITIONS_AT_ONCE = 8;
const REQUESTS_AT_ONCE = 16;

/**
 * Runs the restore, and retries it if an object is missing and has left its head. That happens
 * because a source cluster that is still running deletes objects after retention or
 * compaction. Each retry rereads every partition's list of archived objects and resumes. The
 * restore fails if the same error occurs twice in a row.
 */
export async function restore(job: RestoreJob, request: RestoreRequest): Promise<RestoreSummary> {
  const damage = new DamageReport(request.skipsDamaged === true, job.warn);
  for (let previous = ''; ;) {
    try {
      return await attempt(job, request, damage);
    } catch (error) {
      if (!(error instanceof ArchiveDamage) || error.message === previous) throw error;
      previous = error.message;
    }
  }
}

async function attempt(
  job: RestoreJob,
  request: RestoreRequest,
  damage: DamageReport,
): Promise<RestoreSummary> {
  const { newest, catalogs, archived } = await selectTopics(job, request);
  if (request.topic !== undefined) await warnOfEarlierTopics(job, { newest, catalogs, archived });
  // Read the archive's object lists and validate every topic before creating any topic, so that a
  // problem is found before the cluster is changed.
  const heads = await mapConcurrently(archived, 1, (topic) =>
    readHeads(job, topic, { newest, catalogs }),
  );
  const { brokers } = await job.use((broker) => broker.describeCluster());
  const target = await readTargetDefaults(job, brokers);
  const defaults = { source: newest.defaults, target };
  const begin = (topic: Topic, validateOnly: boolean) =>
    job.use((broker) =>
      broker.ask(beginRestore, {
        name: request.as ?? topic.name,
        source: `${job.source.clusterId}/${topic.topicId}`,
        partitionCount: topic.partitions.length,
        replicationFactor: Math.min(targetOf(topic, 0).length, brokers.length),
        configs: topicConfigsOf(topic, request.configs, defaults),
        validateOnly,
      }),
    );
  await mapConcurrently(archived, REQUESTS_AT_ONCE, (topic) => begin(topic, true));
  const states = await mapConcurrently(archived, 1, (topic) => begin(topic, false));
  const all = archived.map((topic, at) => {
    return { archived: topic, name: request.as ?? topic.name, ...heads[at]!, ...states[at]! };
  });
  const topics = all.filter(({ isComplete }) => !isComplete);
  for (const topic of topics) warnOfDifferences(job, topic, newest, brokers.length);
  warnOfDefaults(job, topics, request.configs, defaults);

  const { bytes, intact } = await restoreAllRecords(job, topics, damage);
  if (request.topic === undefined) await restoreGroupConfigs(job, newest.image);
  const safe = intact.length === 0 ? newest : await findSafeCatalog(job, all, { newest, catalogs });
  const groups = await restoreGroups(job, intact, { newest, safe });
  const scheduledRecords = await restoreScheduled(job, intact, newest.image, damage);
  const finished = new Set(scheduledRecords === undefined ? [] : intact);
  for (const { name, topicId } of finished) {
    await job.use((broker) => broker.ask(finishRestore, { name, topicId }));
  }
  if (request.topic === undefined) await restoreAccess(job, newest.image);
  if (scheduledRecords === undefined || finished.size < topics.length) {
    throw damage.incomplete(topics.filter((one) => !finished.has(one)).map(({ name }) => name));
  }
  const counts = {
    skippedRanges: damage.rangeCount,
    topics: topics.length,
    skippedTopics: all.length - topics.length,
  };
  return { ...counts, catalogMs: catalogs[0]!.timeMs, bytes, groups, scheduledRecords };
}

interface Selection {
  readonly newest: Catalog;
  /**
   * References to the archive's catalogs (snapshots of the metadata and group offsets). The list
   * starts with the catalog in the `newest` field, followed by progressively older ones.
   */
  readonly catalogs: readonly CatalogRef[];
  readonly archived: readonly Topic[];
}

/**
 * Selects the topics to restore. If the requested topic has been deleted, it is taken from the
 * newest catalog (metadata snapshot in the archive) that still lists it. An unfinished restore of
 * that topic under the same name is passed over, so that it can be resumed.
 */
async function selectTopics(
  { source, warn }: RestoreJob,
  request: RestoreRequest,
): Promise<Selection> {
  const catalogs = await source.catalogs(request.catalogMs);
  let unfinished: { readonly selection: Selection; readonly sourceId: string } | undefined;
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
    const archived = topics.filter(({ name }) => name === (request.topic ?? name));
    const selection = { newest, catalogs: catalogs.slice(at), archived };
    if (request.topic === undefined) return selection;
    const [topic] = archived;
    if (topic === undefined) continue;
    if (unfinished !== undefined) {
      if (topic.topicId === unfinished.sourceId) return selection;
      continue;
    }
    const sourceId = restoreSourceOf(newest.image, topic, source.clusterId);
    if (sourceId === undefined) return selection;
    unfinished = { selection, sourceId };
  }
  if (unfinished !== undefined) return unfinished.selection;
  throw new CliError(
    `The archive has no topic ${request.topic}.`,
    'check the name; a deleted topic is kept for a day.',
  );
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
        `An earlier topic named ${name} was deleted. To restore that one, add --catalog ${new Date(ref.timeMs).toISOString()}.`,
      );
    }
  }
}

/**
 * Reads the head (the list of archived objects) of each partition. Returns an empty list for a
 * topic that is excluded from the backup.
 */
async function readHeads(
  { source }: RestoreJob,
  { topicId, configs, partitions }: Topic,
  { newest, catalogs }: Omit<Selection, 'archived'>,
): Promise<Pick<RestoredTopic, 'heads' | 'headDamage'>> {
  const headDamage = new Map<number, string>();
  if (/true/i.test(configs.get('remote.log.copy.disable') ?? '')) return { heads: [], headDamage };
  const heads = await mapConcurrently(
    [...partitions.keys()],
    REQUESTS_AT_ONCE,
    async (partition) => {
      const found = await orDamage(source.partition({ topicId, partition }).readHead());
      if (!(found instanceof ArchiveDamage)) return found.head;
      headDamage.set(partition, found.message);
      // New records continue at the last known end, so that they do not reuse the lost offsets.
      const end = newest.ends.find((one) => one.topicId === topicId)?.offsets[partition] ?? 0;
      return { ...EMPTY_HEAD, end, completeAtMs: catalogs[0]!.timeMs };
    },
  );
  return { heads, headDamage };
}

function warnOfDifferences(
  { warn }: RestoreJob,
  { archived, name, heads }: RestoredTopic,
  { image }: Catalog,
  brokerCount: number,
): void {
  const replicas = targetOf(archived, 0).length;
  if (replicas > brokerCount) {
    warn(
      `${name} gets a replication factor of ${brokerCount} instead of ${replicas}, because there are no more brokers.`,
    );
  }
  if (heads.length === 0) warn(`${name} is empty, because it has remote.log.copy.disable=true.`);
  if (isRestoring(image, archived))
    warn(`${name} may be incomplete, because it was itself being restored.`);
  if (heads.some(({ hasDiverged }) => hasDiverged)) {
    warn(`The archive of ${name} had stopped, because it no longer matched the log.`);
  }
}

/** `intact` has the topics that no damage has stopped. */
async function restoreAllRecords(
  job: RestoreJob,
  topics: readonly RestoredTopic[],
  damage: DamageReport,
): Promise<{ readonly bytes: number; readonly intact: readonly RestoredTopic[] }> {
  const partitions = topics.flatMap((topic) =>
    topic.heads.map(({ end }, partition) => ({ topic, partition, end })),
  );
  const totalBytes = bytesOf(
    topics.flatMap(({ heads }) => heads.flatMap(({ entries }) => entries)),
  );
  let doneBytes = 0;
  const advanced = (bytes: number): void => job.progress((doneBytes += bytes), totalBytes);
  const intact = new Set(topics);
  await mapConcurrently(partitions, PARTITIONS_AT_ONCE, async ({ topic, partition, end }) => {
    const name = showTopicPartition({ topic: topic.name, partition });
    const isComplete = await damage.tolerate(name, async (onDamage) => {
      const reason = topic.headDamage.get(partition);
      if (reason !== undefined) onDamage({ from: 0, to: undefined, reason });
      if (end > 0) await restoreRecords(job, topic, partition, { advanced, onDamage });
    });
    if (!isComplete) intact.delete(topic);
  });
  return { bytes: totalBytes, intact: [...intact] };
}
