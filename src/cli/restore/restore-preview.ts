/** What `restore --dry-run` reports. It lists the archive's objects, but does not verify them. */
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { ArchiveDamage } from '../../features/archive/format/stored-partition.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { orDamage } from './partition-reader.ts';
import type { ArchivedTopic, RestoreJob } from './restore-context.ts';
import { planGroups, type GroupPlan } from '../../features/archive/format/safe-offsets.ts';
import { warnOfRewinds } from './restore-group-offsets.ts';
import {
  beginRequests,
  gapsOf,
  planRestore,
  type RestoreRequest,
  withResumedTime,
} from './restore-plan.ts';
import { isNameTaken, withFreeName } from './taken-name.ts';
import { gapOf } from './undo.ts';
import { countOmitted, findRestorePoint, warnOfRestorePoint } from './restore-point.ts';
import { beginRestore } from '../../broker/admin-operations/restore.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import { needsAccess, NO_ACCESS, previewAccess, type AddedAccess } from './restore-entries.ts';

export interface PartitionPreview {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  /** Exclusive. */
  readonly endOffset: number;
  /** The size of the objects that the restore reads. */
  readonly bytes: number;
  readonly damage: readonly string[];
}

export interface RestorePreview extends AddedAccess {
  readonly catalogMs: number;
  /** The time of the catalog that supplies the group offsets and the transaction cut. */
  readonly pointMs: number;
  readonly isBeforeUncut?: boolean;
  readonly topics: number;
  /** The records that the restore would leave out, because their transactions are after the cut. */
  readonly omittedRecords: number;
  readonly partitions: readonly PartitionPreview[];
  readonly groups: readonly GroupPlan[];
}

const REQUESTS_AT_ONCE = 16;
/** The errors that would stop the restore of a topic, and that a dry run reports instead. */
const OBSTACLES: ReadonlySet<string> = new Set(['TOPIC_ALREADY_EXISTS', 'INVALID_CONFIG']);

export async function previewRestore(
  job: RestoreJob,
  asked: RestoreRequest,
): Promise<RestorePreview> {
  const request = await withResumedTime(job, asked);
  const plan = await withFreeName(job, await planRestore(job, request), request, {
    isDryRun: true,
  });
  const gap = plan.lastUpload && gapOf(plan.lastUpload);
  if (gap !== undefined) job.warn(gap);
  const { requests } = await beginRequests(job, plan, request);
  const earlier = await mapConcurrently(requests, REQUESTS_AT_ONCE, async (one) => {
    try {
      const { isComplete } = await job.use((broker) => broker.ask(beginRestore, one));
      if (isComplete) job.warn(`${one.name} would be skipped, because it is already restored.`);
      return { isComplete };
    } catch (error) {
      if (!isBrokerError(error) || !OBSTACLES.has(error.errorName)) throw error;
      if (!(isNameTaken(error) && plan.replacesTopic))
        job.warn(`The restore would fail. ${error.message}`);
      return { isComplete: false };
    }
  });
  const point = await findRestorePoint(job, plan, request.usesNewestOffsets === true);
  const groups = planGroups(plan.topics, plan.newest, point.catalog);
  warnOfRestorePoint(job, plan, point);
  if (point.isRewound) warnOfRewinds(job, groups);
  const all = [...plan.topics, ...(plan.schedule === undefined ? [] : [plan.schedule])].flatMap(
    (topic) => topic.archived.partitions.map((_, partition) => ({ topic, partition })),
  );
  const partitions = await mapConcurrently(all, REQUESTS_AT_ONCE, ({ topic, partition }) =>
    previewPartition(job, topic, partition),
  );
  let omittedRecords = 0;
  for (const topic of plan.topics)
    omittedRecords += await countOmitted(job, topic, plan.isUncut ? undefined : point);
  const { image } = plan.newest;
  const addsAccess = await needsAccess(job, request, image, earlier);
  return {
    ...(addsAccess ? await previewAccess(job, image) : NO_ACCESS),
    omittedRecords,
    catalogMs: plan.catalogs[0]!.timeMs,
    pointMs: point.timeMs,
    ...(point.isBeforeUncut === true && { isBeforeUncut: true }),
    topics: plan.topics.length,
    partitions: partitions.filter(
      (one) => one.topic !== plan.schedule?.name || one.endOffset > 0 || one.damage.length > 0,
    ),
    groups,
  };
}

async function previewPartition(
  { source, warn }: RestoreJob,
  { archived: { topicId }, name: topic, heads, headDamage }: ArchivedTopic,
  partition: number,
): Promise<PartitionPreview> {
  const { start = 0, end = 0, entries = [] } = heads[partition] ?? {};
  const stored = source.partition({ topicId, partition });
  const damage: string[] = [];
  const report = (offsets: string, reason: string): void => {
    damage.push(offsets);
    warn(
      `Cannot restore offsets ${offsets} of ${showTopicPartition({ topic, partition })}: ${reason}.`,
    );
  };
  const rangeOf = ({ from, to }: { from: number; to: number }): string =>
    `${Math.max(from, start)} to ${Math.min(to, end) - 1}`;
  for (const gap of gapsOf(heads[partition])) report(rangeOf(gap), 'they were never uploaded');
  if (headDamage.has(partition)) report('0 to the end', headDamage.get(partition)!);
  const names = new Set<string>();
  if (entries.length > 0) for await (const { name } of stored.listObjects()) names.add(name);
  let bytes = 0;
  for (const entry of entries) {
    const objects = entry.kind === 'page' ? await orDamage(stored.readPage(entry)) : [entry];
    if (objects instanceof ArchiveDamage) {
      report(rangeOf(entry), objects.message);
      continue;
    }
    for (const object of objects.filter(({ from, to }) => from < end && to > start)) {
      if (names.has(object.name)) bytes += object.bytes;
      else report(rangeOf(object), `the object ${object.name} is missing`);
    }
  }
  return { topic, partition, startOffset: start, endOffset: end, bytes, damage };
}
