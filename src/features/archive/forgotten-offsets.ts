/** Finds the work that groups finished while the survivor of a recovery was down. */
import { partitionForKey } from '../../cluster/coordinator/state-topic.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { offset as offsetOf } from '../../model/ids.ts';
import { GROUPS_TOPIC, partitionKey } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import { maxTimestampAt } from '../../record/batch-header.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { GroupImage } from '../groups/state/group-image.ts';
import { encodeOffsetKey, encodeOffsetValue, type GroupRecord } from '../groups/state/records.ts';
import {
  decodeDelivery,
  deliveryFrom,
  encodeDelivery,
  progressOf,
} from '../groups/state/share/persisted-delivery-state.ts';
import { shareRecord } from '../groups/state/share/records.ts';
import type { ArchiveContext } from './context.ts';
import { findCatalog, listCatalogs } from './format/catalog.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { EMPTY_HEAD } from './format/partition-manifest.ts';
import {
  planGroups,
  unarchivedPartitions,
  type GroupPlan,
  type Offset,
  type TopicHeads,
} from './format/safe-offsets.ts';
import { ArchiveDamage, StoredPartition } from './format/stored-partition.ts';

export interface SafeOffsets {
  /** The time of the catalog that they are from. */
  readonly timeMs: number;
  readonly groups: readonly GroupPlan[];
}

const READ_BYTES = 1 << 20;

/** The offsets that a restore would set, in the topics that `image` has. */
export async function readSafeOffsets(
  context: ArchiveContext,
  image: MetadataImage,
): Promise<SafeOffsets | undefined> {
  const { store, clusterId } = context;
  const refs = (await listCatalogs(store, clusterId)).toReversed();
  const newest = refs[0] && (await findCatalog(store, refs[0]));
  if (newest === undefined || newest.groups.length === 0) return undefined;
  const topics: TopicHeads[] = [];
  const copied = new Set(newest.ends.map(({ topicId }) => topicId));
  for (const archived of newest.image.topics)
    if (copied.has(archived.topicId)) topics.push(await headsOf(archived, context));
  const known = topics.filter(({ archived }) => image.topicById(archived.topicId));
  for (const ref of refs) {
    const catalog = ref === refs[0] ? newest : await findCatalog(store, ref);
    if (catalog !== undefined && unarchivedPartitions(catalog, topics).length === 0)
      return { timeMs: ref.timeMs, groups: planGroups(known, newest, catalog) };
  }
  return undefined;
}

/** A head that a recovery cannot import counts as empty, so that no offset relies on it. */
async function headsOf(
  archived: TopicHeads['archived'],
  { store, clusterId, limits }: ArchiveContext,
): Promise<TopicHeads> {
  const { topicId, name, partitions } = archived;
  const heads = await mapConcurrently(
    [...partitions.keys()],
    limits.downloadsMax,
    async (partition) => {
      try {
        const { head } = await new StoredPartition(store, clusterId, {
          topicId,
          partition,
        }).readHead();
        return head.hasDiverged ? EMPTY_HEAD : head;
      } catch (error) {
        if (error instanceof ArchiveDamage) return EMPTY_HEAD;
        throw error;
      }
    },
  );
  return { archived, name, heads, headDamage: new Map() };
}

/**
 * Returns the records that move the groups of a replica of `__consumer_offsets` forward to the
 * archived offsets. A log that was written after the catalog gets none: it has lost nothing that the
 * catalog has, and an operator may have rewound a group on purpose.
 */
export async function findForgottenOffsets(
  { log, options }: Replica,
  safe: SafeOffsets,
  { metadata, nowMs }: { readonly metadata: MetadataImage; readonly nowMs: number },
): Promise<GroupRecord[]> {
  const own = log.baseState.length > 0 ? GroupImage.fromSnapshot(log.baseState) : new GroupImage();
  const end = log.lastPosition.nextOffset;
  let writtenMs = 0;
  for (let next: number = log.base.position.nextOffset; next < end;) {
    const batches = await log.readBatches(offsetOf(next), end, READ_BYTES);
    if (batches.length === 0) break;
    for (const batch of batches) own.apply(batch);
    writtenMs = maxTimestampAt(batches.at(-1)!);
    next = endOffsetOf(batches.at(-1)!);
  }
  if (writtenMs > safe.timeMs) return [];
  const partitionCount = metadata.topic(GROUPS_TOPIC)!.partitions.length;
  return safe.groups
    .filter(({ groupId }) => partitionForKey(groupId, partitionCount) === options.id.partition)
    .map((group) => ({
      ...group,
      offsets: group.offsets.filter((tp) => metadata.replicas(tp) !== undefined),
    }))
    .flatMap((group) =>
      group.isShareGroup ? shareRecords(group, own, metadata) : offsetRecords(group, own, nowMs),
    );
}

function offsetRecords(
  { groupId, offsets }: GroupPlan,
  own: GroupImage,
  committedAtMs: number,
): GroupRecord[] {
  if (own.shares.has(groupId)) return [];
  return offsets
    .filter(
      ({ topic, partition, offset }) =>
        offset > (own.offset(groupId, topic, partition)?.offset ?? -1),
    )
    .map(({ topic, partition, offset, metadata, keyLimit }) => ({
      key: encodeOffsetKey({ groupId, topic, partition }),
      value: encodeOffsetValue({ offset, metadata, committedAtMs, keyLimit }),
    }));
}

function shareRecords(
  { groupId, offsets }: GroupPlan,
  own: GroupImage,
  metadata: MetadataImage,
): GroupRecord[] {
  if (own.has(groupId)) return [];
  const { shares } = own;
  const records: GroupRecord[] = [];
  const topics = new Map(shares.all('topic', groupId));
  for (const archived of offsets) {
    const { topic, partition } = archived;
    const { topicId, partitions } = metadata.topic(topic)!;
    const name = partitionKey({ topicId, partition });
    const before = shares.all('partition', groupId).get(name)?.state;
    const state = advanced(before, archived);
    if (state === undefined) continue;
    const partitionCount = partitions.length;
    const known = topics.get(topicId);
    if ((known?.partitionCount ?? 0) < partitionCount) {
      const begun = known ?? { name: topic, oldPartitions: partitionCount, fromBeginning: false };
      topics.set(topicId, { ...begun, partitionCount });
      records.push(
        shareRecord({ kind: 'group', groupId, name: '' }, { epoch: shares.epochOf(groupId) + 1 }),
        shareRecord({ kind: 'topic', groupId, name: topicId }, topics.get(topicId)!),
      );
    }
    for (const page of shares.all('page', groupId).keys()) {
      if (page.startsWith(`${name}/`))
        records.push(shareRecord({ kind: 'page', groupId, name: page }, null));
    }
    records.push(
      shareRecord({ kind: 'partition', groupId, name }, { token: '', version: 0, state }),
    );
  }
  return records;
}

/**
 * Returns a queue's state with the archived progress, or undefined to keep it. The records that it
 * has finished beyond that progress stay finished.
 */
function advanced(
  state: Uint8Array | undefined,
  { offset, finished }: Offset,
): Uint8Array | undefined {
  const stored = state && decodeDelivery(state);
  const archived = deliveryFrom(offset, finished);
  if (stored === undefined || stored.nextOffset < archived.nextOffset)
    return encodeDelivery(archived);
  const { startOffset } = progressOf(stored);
  // A dead letter was retried after this state was written.
  if (startOffset > offset && archived.unfinished.length > 0) return encodeDelivery(archived);
  if (startOffset >= offset) return undefined;
  if (stored.nextOffset === offset) return encodeDelivery(archived);
  // Some of the delayed records in the pages may still be due.
  if (stored.paged !== undefined) return undefined;
  const unfinished = stored.unfinished
    .filter(({ lastOffset }) => lastOffset >= offset)
    .map((range) => ({ ...range, firstOffset: Math.max(range.firstOffset, offset) }));
  return encodeDelivery({ ...stored, unfinished });
}
