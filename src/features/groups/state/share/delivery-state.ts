/**
 * Handles the requests that change a share group's position (its delivery progress) in a partition.
 * The group coordinator stores these positions. Partition leaders send updates as records are
 * consumed, and operators can alter a position.
 */
import { BrokerError } from '../../../../model/errors.ts';
import { uuid } from '../../../../model/ids.ts';
import {
  partitionKey,
  showTopicPartition,
  type PartitionId,
} from '../../../../model/topic-partition.ts';
import type { Opened, StateWrite, Written } from './coordinator-rpc-codec.ts';
import {
  RECORD_RANGES_SHOWN_MAX,
  type PartitionOutcome,
  type PartitionProgress,
  type Problem,
  type RecordState,
  type ShareRequestOf,
  type ShareResponseOf,
} from '../../../../api/share/requests.ts';
import {
  decodeDelivery,
  decodePages,
  deliveryFrom,
  encodeDelivery,
  finishedIn,
  progressOf,
  reasonFor,
  unfinishedIn,
  type EncodedPage,
  type StoredRange,
} from './persisted-delivery-state.ts';
import { backlogOf, pagesByPartition } from './backlog.ts';
import { utf8Length } from '../records.ts';
import type { ShareStep } from './share-step.ts';

/**
 * The maximum size of the record that stores a share group's position in one partition, excluding
 * the group id and the list of unfinished records.
 */
const POSITION_BYTES_MAX = 120;
/**
 * The maximum size of the log record that stores one topic of a share group. It includes the topic
 * name but not the group id.
 */
const TOPIC_BYTES_MAX = 400;
/** The maximum size of the tombstone of a page, excluding the group id. */
const PAGE_TOMBSTONE_BYTES_MAX = 55;
/** The maximum size of a restored range of unfinished records. */
const RANGE_BYTES_MAX = 25;
/** The part of the coordinator's state that the delayed records of one group may fill. */
const PAGES_SHARE_MAX = 0.5;

export function openPartition(share: ShareStep, id: PartitionId): Opened {
  const topic = share.all('topic').get(id.topicId);
  if (topic === undefined) {
    throw new BrokerError(
      'UNKNOWN_TOPIC_OR_PARTITION',
      `No member of share group "${share.groupId}" has subscribed to this topic.`,
    );
  }
  const stored = share.all('partition').get(partitionKey(id));
  if (stored === undefined) share.requireCapacity();
  const token = share.step.state.randomId();
  share.write('partition', partitionKey(id), { token, version: 0, state: stored?.state });
  const wished = topic.fromBeginning ? 'wished-start' : undefined;
  const begins = id.partition >= topic.oldPartitions ? 'start' : wished;
  const pages = pagesOf(share).get(partitionKey(id));
  return { kind: 'open', token, state: stored?.state, begins, pages };
}

function pagesOf(share: ShareStep): Map<string, EncodedPage[]> {
  return pagesByPartition(share.all('page'));
}

function writePages(share: ShareStep, id: PartitionId, pages: readonly EncodedPage[]): void {
  for (const { id: pageId, state } of pages) {
    share.write('page', `${partitionKey(id)}/${pageId}`, state === undefined ? null : { state });
  }
}

/**
 * Stores the delivery progress that partition leaders send. The size limit on the coordinator's
 * state does not apply here, because the group must always be able to record which records it has
 * finished.
 */
export function writeStates(share: ShareStep, writes: readonly StateWrite[]): Written {
  const isTaken = writes.map(({ token, version, state, pages = [], ...id }) => {
    const stored = share.all('partition').get(partitionKey(id));
    if (token === '' || stored?.token !== token) return false;
    if (state !== undefined && version > stored.version) {
      share.write('partition', partitionKey(id), { token, version, state });
      writePages(share, id, pages);
    }
    return true;
  });
  const { step, groupId } = share;
  const pageBytes = step.state.ahead.shares.pageBytesOf(groupId);
  const isFull =
    step.isStateFull ||
    pageBytes >= PAGES_SHARE_MAX * step.settings.stateBytesMax ||
    (pageBytes > 0 && !step.mayGrow('share-groups'));
  return { kind: 'write', isTaken, isFull };
}

export function showOffsets(
  share: ShareStep,
  { withRecords = false, withFinished = false }: ShareRequestOf<'offsets'>,
): ShareResponseOf<'offsets'> {
  share.requireGroup();
  const partitions: PartitionProgress[] = [];
  const pages = pagesOf(share);
  const date = (): number => share.clusterContext.date?.() ?? share.step.dateMs;
  for (const [id, { name, partitionCount }] of share.all('topic')) {
    for (let partition = 0; partition < partitionCount; partition += 1) {
      const place = { topic: name, topicId: uuid(id), partition };
      const state = share.all('partition').get(partitionKey(place))?.state;
      const own = pages.get(partitionKey(place)) ?? [];
      const progress = state && progressIn(state, withRecords ? own : undefined);
      const delayed = state && backlogOf(state, own, date).delayed;
      const finished =
        withFinished && state && finishedIn({ ...decodeDelivery(state), pages: decodePages(own) });
      partitions.push({
        ...place,
        unfinished: 0,
        ...progress,
        ...(delayed && { delayed }),
        ...(finished && { finished }),
      });
    }
  }
  return { kind: 'offsets', partitions };
}

/** Lists the unfinished records only if `pages` is given. */
function progressIn(
  state: Uint8Array,
  pages: readonly EncodedPage[] | undefined,
): Partial<PartitionProgress> {
  const stored = decodeDelivery(state);
  const progress = { ...progressOf(stored), removed: stored.removed };
  if (pages === undefined) return progress;
  const unfinished = unfinishedIn({ ...stored, pages: decodePages(pages) });
  const records = unfinished.slice(0, RECORD_RANGES_SHOWN_MAX).map((range) => ({
    firstOffset: range.firstOffset,
    lastOffset: range.lastOffset,
    attempts: range.attempts,
    state: stateOf(range),
    reason: reasonFor(range),
  }));
  return { ...progress, records };
}

/**
 * Returns the state of a range of records, based on what the coordinator has stored. The partition
 * leader might know a more recent state.
 */
function stateOf({ isArchiving, dueInMs }: StoredRange): RecordState {
  if (isArchiving) return 'archiving';
  return dueInMs === undefined ? 'available' : 'delayed';
}

export function setOffsets(
  share: ShareStep,
  request: ShareRequestOf<'set-offsets'>,
): ShareResponseOf<'set-offsets'> {
  // No member can hold records of a topic that is being restored.
  const isRestore =
    request.partitions.length > 0 &&
    request.partitions.every(({ topic }) => share.clusterContext.isRestoring?.(topic));
  if (!isRestore) share.requireEmpty();
  // If the group already tracks all of these topics, allow the reset even when the coordinator has
  // reached its state size limit. A reset discards the partition's list of unfinished records, so
  // it can free space.
  const isKnown = share.exists && request.partitions.every(({ topic }) => hasTopic(share, topic));
  if (!isKnown) share.requireCapacity();
  const topicCount = new Set(request.partitions.map(({ topic }) => topic)).size;
  // If a partition is listed more than once, its last offset wins.
  const lastAt = new Map(request.partitions.map((tp, at) => [showTopicPartition(tp), at]));
  const pages = pagesOf(share);
  const pageCount = request.partitions.reduce((sum, { topic, partition }) => {
    const topicId = share.clusterContext.topic(topic)?.topicId;
    return sum + ((topicId && pages.get(partitionKey({ topicId, partition }))?.length) || 0);
  }, 0);
  const bounds = request.partitions.reduce((sum, { finished = [] }) => sum + finished.length, 0);
  requireOneBatch(share, lastAt.size, topicCount, pageCount, bounds / 2);
  const partitions = request.partitions.map((wanted, at): PartitionOutcome => {
    const { topic, partition, offset } = wanted;
    const { topicId, partitionCount = 0 } = share.clusterContext.topic(topic) ?? {};
    const isOtherTopic = wanted.topicId !== undefined && wanted.topicId !== topicId;
    if (topicId === undefined || isOtherTopic || partition < 0 || partition >= partitionCount) {
      return {
        topic,
        partition,
        error: unknown(`There is no partition ${partition} of ${topic}.`),
      };
    }
    if (lastAt.get(showTopicPartition(wanted)) !== at) return { topic, partition };
    const known = share.all('topic').get(topicId);
    if (known === undefined || known.partitionCount < partitionCount) {
      const begun = known ?? { name: topic, oldPartitions: partitionCount, fromBeginning: false };
      share.write('topic', topicId, { ...begun, partitionCount });
    }
    const state = encodeDelivery(
      deliveryFrom(Math.max(offset, 0), isRestore ? wanted.finished : []),
    );
    share.write('partition', partitionKey({ topicId, partition }), {
      token: '',
      version: 0,
      state,
    });
    const discarded = pages.get(partitionKey({ topicId, partition })) ?? [];
    writePages(
      share,
      { topicId, partition },
      discarded.map(({ id }) => ({ id, state: undefined })),
    );
    return { topic, partition };
  });
  return { kind: 'set-offsets', partitions };
}

function hasTopic(share: ShareStep, name: string): boolean {
  return share.all('topic').has(share.clusterContext.topic(name)?.topicId ?? '');
}

export function deleteShareOffsets(
  share: ShareStep,
  request: ShareRequestOf<'delete-offsets'>,
): ShareResponseOf<'delete-offsets'> {
  share.requireGroup();
  share.requireEmpty();
  const wanted = new Set(request.topics);
  const toDelete = [...share.all('topic')].filter(([, { name }]) => wanted.has(name));
  const positions = toDelete.reduce((sum, [, { partitionCount }]) => sum + partitionCount, 0);
  const ids = new Set(toDelete.map(([id]) => id));
  const pages = namesIn(share, 'page', ids);
  requireOneBatch(share, positions, toDelete.length, pages.length);
  for (const name of pages) share.write('page', name, null);
  for (const name of namesIn(share, 'partition', ids)) share.write('partition', name, null);
  for (const id of ids) share.write('topic', id, null);
  const found = new Set(toDelete.map(([, { name }]) => name));
  const topics = request.topics.map((topic) =>
    found.has(topic)
      ? { topic }
      : { topic, error: unknown(`The group has no offsets of ${topic}.`) },
  );
  return { kind: 'delete-offsets', topics };
}

/**
 * Removes the share group's state for a deleted topic. If a new topic has been created with the
 * same name, the new topic's state is kept.
 *
 * Returns false if it had to stop early, because the coordinator limits how many records it writes
 * at a time. The caller must then call it again later.
 */
export function dropDeletedTopic(share: ShareStep, name: string): boolean {
  const present = share.clusterContext.topic(name)?.topicId;
  for (const [id, topic] of share.all('topic')) {
    if (topic.name !== name || id === present) continue;
    for (const kind of ['partition', 'page'] as const) {
      for (const key of namesIn(share, kind, new Set([id]))) {
        if (share.step.isLong) return false;
        share.write(kind, key, null);
      }
    }
    share.write('topic', id, null);
  }
  return true;
}

export function removeShareGroup(share: ShareStep): void {
  share.requireEmpty();
  requireOneBatch(
    share,
    share.all('partition').size,
    share.all('topic').size,
    share.all('page').size,
  );
  for (const kind of ['page', 'partition', 'topic', 'group'] as const) {
    for (const name of share.all(kind).keys()) share.write(kind, name, null);
  }
  share.step.note({ kind: 'group-removed', groupId: share.groupId });
}

function namesIn(
  share: ShareStep,
  kind: 'partition' | 'page',
  topicIds: ReadonlySet<string>,
): string[] {
  const names = [...share.all(kind).keys()];
  return names.filter((name) => topicIds.has(name.slice(0, name.lastIndexOf(':'))));
}

/**
 * Throws if the records for changing this many partitions and topics might not fit in one batch.
 * The change must be atomic, so it cannot be split across batches.
 */
function requireOneBatch(
  { step, groupId }: ShareStep,
  positions: number,
  topics: number,
  pages: number,
  ranges = 0,
): void {
  const idBytes = utf8Length(groupId);
  const bytes =
    positions * (POSITION_BYTES_MAX + idBytes) +
    (topics + 1) * (TOPIC_BYTES_MAX + idBytes) +
    pages * (PAGE_TOMBSTONE_BYTES_MAX + idBytes) +
    ranges * RANGE_BYTES_MAX;
  if (bytes <= step.bytesLeft) return;
  throw new BrokerError(
    'POLICY_VIOLATION',
    `${positions} partitions are too many for one change; change fewer topics at a time.`,
  );
}

function unknown(message: string): Problem {
  return { name: 'UNKNOWN_TOPIC_OR_PARTITION', message };
}
