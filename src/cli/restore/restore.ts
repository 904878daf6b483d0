/**
 * Copies an archive into a running cluster through the admin API. Every step can be repeated, and a
 * topic can be written and read only after its records, offsets and scheduled records are all in place.
 */
import type { Catalog } from '../../features/archive/format/catalog.ts';
import { bytesOf } from '../../features/archive/format/partition-manifest.ts';
import { ArchiveDamage } from '../../features/archive/format/stored-partition.ts';
import { messageOf } from '../../base/error-message.ts';
import { isUuidText } from '../../base/kafka-uuid-base64url.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { beginRestore, finishRestore } from '../../broker/admin-operations/restore.ts';
import { isRestoring } from '../../metadata/archive-entries.ts';
import { targetOf } from '../../metadata/apply-reassignment-records.ts';
import { DELETE_ENABLE } from '../../model/protection.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { warnOfDefaults } from './topic-configs.ts';
import { DamageReport } from './damage-report.ts';
import {
  markAccess,
  needsAccess,
  NO_ACCESS,
  restoreAccess,
  restoreGroupConfigs,
  showAccess,
  type AddedAccess,
} from './restore-entries.ts';
import { planGroups } from '../../features/archive/format/safe-offsets.ts';
import { removeStaleMembers } from './stale-members.ts';
import { successorsOf, withSuccessorOffsets } from './successors.ts';
import { isNameTaken, withFreeName } from './taken-name.ts';
import { gapOf, olderVersionGap } from './undo.ts';
import { restoreGroups, warnOfRewinds } from './restore-group-offsets.ts';
import type { RestoredTopic, RestoreJob } from './restore-context.ts';
import { restoreRecords } from './restore-partition-records.ts';
import {
  beginRequests,
  gapsOf,
  planRestore,
  type RestorePlan,
  type RestoreRequest,
  withResumedTime,
} from './restore-plan.ts';
import {
  countOmitted,
  cutOf,
  findRestorePoint,
  readRestorePoint,
  usesTransactions,
  warnOfRestorePoint,
  type RestorePoint,
} from './restore-point.ts';
import { restoreSchedules } from './restore-scheduled-records.ts';

export interface RestoreSummary extends AddedAccess {
  readonly catalogMs: number;
  /** The time of the catalog that supplied the group offsets and the transaction cut. */
  readonly pointMs: number;
  /** True if that catalog was chosen because the newer ones have no transaction cut. */
  readonly isBeforeUncut?: boolean;
  /** The records that this run or an earlier one left out, because their transactions committed after the cut. */
  readonly omittedRecords: number;
  readonly topics: number;
  /** The number of topics that an earlier restore attempt had already completed. */
  readonly skippedTopics: number;
  readonly bytes: number;
  readonly groups: number;
  readonly scheduledRecords: number;
  readonly skippedRanges: number;
  /** The name that a deleted topic got, because another topic has its own. */
  readonly as?: string;
  /** Says why records of a deleted topic may be missing. */
  readonly mayLack?: string;
}

const PARTITIONS_AT_ONCE = 8;
const REQUESTS_AT_ONCE = 16;

/**
 * Runs the restore, and retries it if an object is missing and has left its head. That happens
 * because a source cluster that is still running deletes objects after retention or
 * compaction. Each retry rereads every partition's list of archived objects and resumes. The
 * restore fails if the same error occurs twice in a row.
 */
export async function restore(job: RestoreJob, asked: RestoreRequest): Promise<RestoreSummary> {
  const request = await withResumedTime(job, asked);
  const damage = new DamageReport(request.skipsDamaged === true, job.warn);
  let replaced: string | undefined;
  for (let previous = ''; ;) {
    try {
      return await attempt(job, request, damage, (name) => void (replaced = name));
    } catch (error) {
      // An application can take the name between its check and the topic's creation.
      const isTaken = isNameTaken(error) && isUuidText(asked.topic ?? '');
      if ((isTaken || error instanceof ArchiveDamage) && messageOf(error) !== previous) {
        previous = messageOf(error);
        continue;
      }
      if (replaced !== undefined)
        job.warn(`${replaced} is unavailable until this command succeeds; run it again.`);
      // The broker would advise the command that has just failed.
      if (!isTaken || asked.as !== undefined) throw error;
      throw new CliError(
        'Another topic has the name, and cannot be replaced.',
        'restore the deleted one under another name with --as.',
      );
    }
  }
}

async function attempt(
  job: RestoreJob,
  request: RestoreRequest,
  damage: DamageReport,
  onReplaced: (name: string) => void,
): Promise<RestoreSummary> {
  // Read the heads and validate every topic before creating any, so that a problem is found before
  // the cluster is changed.
  const planned = await planRestore(job, request);
  const plan = await withFreeName(job, planned, request, { onReplaced });
  const { newest, catalogs } = plan;
  const { requests, defaults, brokerCount } = await beginRequests(job, plan, request);
  const earlier = await mapConcurrently(requests, REQUESTS_AT_ONCE, (one) =>
    job.use((broker) => broker.ask(beginRestore, one)),
  );
  const point = await choosePoint(job, plan, request, earlier);
  const addsAccess = await needsAccess(job, request, newest.image, earlier);
  if (addsAccess) await markAccess(job, 'started');
  // Without a stage, topics restored one by one would look like an older version's full restore.
  if (request.topic !== undefined) await markAccess(job, 'started', { onlyIfFirst: true });
  const cut = point.hasCut && usesTransactions(newest) ? { cutMs: point.timeMs } : {};
  const states = await mapConcurrently(requests, 1, (one) =>
    job.use((broker) => broker.ask(beginRestore, { ...one, ...cut, validateOnly: false })),
  );
  const all = plan.topics.map((topic, at) => ({ ...topic, ...states[at]! }));
  const topics = all.filter(({ isComplete }) => !isComplete);
  for (const topic of topics) warnOfDifferences(job, topic, newest, brokerCount);
  warnOfDefaults(job, topics, request.configs, defaults);

  // The offsets come first, because running consumers wait for them, also with their other topics.
  if (request.topic === undefined) await restoreGroupConfigs(job, newest.image);
  const successors = successorsOf(plan, topics[0]);
  const groupPlans = await withSuccessorOffsets(
    job,
    topics[0],
    planGroups(topics, newest, point.catalog),
    successors,
  );
  const mayBeStale = plan.wasNameReused && topics.length > 0;
  const rejoined = mayBeStale
    ? await removeStaleMembers(job, groupPlans, topics[0]!.name)
    : undefined;
  const groups = await restoreGroups(job, groupPlans, topics);
  const unfinished = requests.filter((_, at) => !states[at]!.isComplete);
  await mapConcurrently(unfinished, 1, (one) =>
    job.use((broker) =>
      broker.ask(beginRestore, { ...one, validateOnly: false, hasOffsets: true }),
    ),
  );
  const cutAt = plan.isUncut ? undefined : point;
  let { bytes, intact } = await restoreAllRecords(job, topics, cutAt, damage);
  for (const later of successors) {
    if (intact.length === 0) break;
    const copied = await restoreAllRecords(job, [later.topic], undefined, damage);
    bytes += copied.bytes;
    if (copied.intact.length === 0) intact = [];
  }
  const appended = intact.length === 0 ? [] : successors;
  const scheduledRecords = await restoreSchedules(
    job,
    [
      { topics: intact, store: plan.schedule },
      ...appended.map((later) => ({ topics: [later.topic], store: later.plan.schedule })),
    ],
    damage,
  );
  await rejoined?.();
  const finished = new Set(scheduledRecords === undefined ? [] : intact);
  let omittedRecords = all.reduce((sum, one) => sum + (one.omittedRecords ?? 0), 0);
  for (const topic of finished) {
    const omitted = await countOmitted(job, topic, cutAt);
    const { name, topicId } = topic;
    await job.use((broker) =>
      broker.ask(finishRestore, { name, topicId, omittedRecords: omitted }),
    );
    omittedRecords += omitted;
  }
  const access = addsAccess ? await restoreAccess(job, newest.image) : NO_ACCESS;
  if (scheduledRecords === undefined || finished.size < topics.length) {
    const added = showAccess(access);
    if (added !== undefined) job.warn(`The restore is incomplete, but has added ${added}.`);
    throw damage.incomplete(topics.filter((one) => !finished.has(one)).map(({ name }) => name));
  }
  const [name, plannedName] = [plan, planned].map((one) => one.topics[0]?.name);
  const counts = {
    ...(name !== plannedName && { as: name! }),
    ...reportGap(job, plan),
    ...access,
    pointMs: point.timeMs,
    ...(point.isBeforeUncut === true && { isBeforeUncut: true }),
    omittedRecords,
    skippedRanges: damage.rangeCount,
    topics: topics.length,
    skippedTopics: all.length - topics.length,
  };
  return { ...counts, catalogMs: catalogs[0]!.timeMs, bytes, groups, scheduledRecords };
}

/** Offsets that are too old only repeat work, and with an older leader there may be no loss at all. */
function reportGap(
  { warn }: RestoreJob,
  { lastUpload, isDeletionUnchecked, topics }: RestorePlan,
): Pick<RestoreSummary, 'mayLack'> {
  if (isDeletionUnchecked && topics[0]!.heads.length > 0)
    warn(olderVersionGap(topics[0]!.archived.name));
  const gap = lastUpload && gapOf(lastUpload);
  if (gap === undefined) return {};
  if (lastUpload!.missing.some((part) => part !== 'group offsets')) return { mayLack: gap };
  warn(gap);
  return {};
}

/** A resumed restore keeps its cut, because a live archive has a newer one by now. */
async function choosePoint(
  job: RestoreJob,
  plan: RestorePlan,
  request: RestoreRequest,
  earlier: readonly { readonly isComplete: boolean; readonly cutMs?: number }[],
): Promise<RestorePoint> {
  const isFinished = earlier.every(({ isComplete }) => isComplete);
  // An unfinished topic decides, because the complete ones may be from a restore with --topic.
  const { cutMs } = earlier.find((one) => !one.isComplete && one.cutMs !== undefined) ?? {};
  const resumed = cutMs === undefined ? undefined : await readRestorePoint(job, plan, cutMs);
  if (cutMs !== undefined && resumed === undefined) {
    job.warn(
      'Transactions may be partial, because the catalog that the interrupted restore used is gone.',
    );
  }
  const point = resumed ?? (await findRestorePoint(job, plan, request.usesNewestOffsets === true));
  if (isFinished) return point;
  warnOfRestorePoint(job, plan, point);
  if (point.isRewound) {
    warnOfRewinds(job, planGroups(plan.topics, plan.newest, point.catalog));
  }
  return point;
}

function warnOfDifferences(
  { warn }: RestoreJob,
  { archived, name, heads }: RestoredTopic,
  newest: Catalog,
  brokerCount: number,
): void {
  const replicas = targetOf(archived, 0).length;
  if (replicas > brokerCount) {
    warn(
      `${name} gets a replication factor of ${brokerCount} instead of ${replicas}, because there are no more brokers.`,
    );
  }
  if (heads.length === 0) warn(`${name} is empty, because it has remote.log.copy.disable=true.`);
  if (archived.configs.get(DELETE_ENABLE)?.trim().toLowerCase() === 'true')
    warn(`${name} is not protected from deletion, because it has ${DELETE_ENABLE}=true.`);
  if (isRestoring(newest.image, archived))
    warn(`${name} may be incomplete, because it was itself being restored.`);
  for (const [partition, head] of heads.entries()) {
    for (const { from, to } of gapsOf(head))
      warn(`Offsets ${from} to ${to - 1} of ${name}/${partition} were never uploaded.`);
  }
  if (heads.some(({ hasDiverged }) => hasDiverged)) {
    const parts = usesTransactions(newest) ? ' Its last transactions may be partial.' : '';
    warn(`The archive of ${name} had stopped, because it no longer matched the log.${parts}`);
  }
}

/** Without a `point`, all transactions are kept. `intact` has the topics that no damage has stopped. */
async function restoreAllRecords(
  job: RestoreJob,
  topics: readonly RestoredTopic[],
  point: RestorePoint | undefined,
  damage: DamageReport,
): Promise<Pick<RestoreSummary, 'bytes'> & { readonly intact: readonly RestoredTopic[] }> {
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
      if (end === 0) return;
      const cut = cutOf(point, topic, partition);
      await restoreRecords(job, topic, partition, { cut, advanced, onDamage });
    });
    if (!isComplete) intact.delete(topic);
  });
  return { bytes: totalBytes, intact: [...intact] };
}
