import type { ListOffsetsRequest } from '../../api/broker-api.ts';
import type { OffsetToCommit } from '../../api/group/requests.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { wholeNumber } from '../parse-numbers.ts';
import { retry } from '../retry.ts';
import type { Admin, FetchOffsetsPartition, SeekEntry } from '../types/admin.ts';
import { checkName, distinctNames } from './validate-arguments.ts';
import { EARLIEST, LATEST, partitionOf, startOf } from '../consumer/validate-offset-arguments.ts';
import { describeGroups } from './groups.ts';
import { itemError } from '../../api/group/item-error.ts';

export async function fetchTopicOffsets(
  cluster: Cluster,
  topic: string,
): Promise<(SeekEntry & { high: string; low: string })[]> {
  checkName('topic', topic);
  return Promise.all(
    (await partitionsOf(cluster, topic)).map(async (partition) => {
      const [low, high] = await Promise.all([
        listOffset(cluster, { topic, partition, at: { kind: 'earliest' } }),
        listOffset(cluster, { topic, partition, at: { kind: 'latest' } }),
      ]);
      return { partition, offset: high!, high: high!, low: low! };
    }),
  );
}

/**
 * Returns the first offset at or after the timestamp for each partition. If there is no such
 * record, or no timestamp is given, returns the partition's end offset. As in Kafka, the timestamp
 * -1 means latest and -2 means earliest.
 */
export async function fetchTopicOffsetsByTimestamp(
  cluster: Cluster,
  topic: string,
  timestamp?: number,
): Promise<SeekEntry[]> {
  checkName('topic', topic);
  const latest = { kind: 'latest' } as const;
  const at = timeOf(timestamp ?? LATEST);
  return Promise.all(
    (await partitionsOf(cluster, topic)).map(async (partition) => {
      const found = await listOffset(cluster, { topic, partition, at });
      const end = found ?? (await listOffset(cluster, { topic, partition, at: latest }));
      return { partition, offset: end! };
    }),
  );
}

/** The offset is '-1' for partitions in which the group has not committed. */
export async function fetchOffsets(
  cluster: Cluster,
  request: Parameters<Admin['fetchOffsets']>[0],
): Promise<{ topic: string; partitions: FetchOffsetsPartition[] }[]> {
  const { groupId, resolveOffsets = false } = request;
  checkName('groupId', groupId);
  const topics = distinctNames('topic', request.topics ?? []);
  const wanted = await Promise.all(
    topics.map(async (topic) =>
      (await partitionsOf(cluster, topic)).map((partition) => ({ topic, partition })),
    ),
  );
  const { offsets } = await cluster.request('OffsetFetch', (broker) =>
    broker.group<'fetch-offsets'>({
      kind: 'fetch-offsets',
      groupId,
      ...(topics.length > 0 && { partitions: wanted.flat() }),
    }),
  );
  const byTopic = new Map<string, FetchOffsetsPartition[]>();
  for (const { topic, partition, offset, metadata } of offsets) {
    const partitions = byTopic.get(topic) ?? [];
    byTopic.set(topic, partitions);
    partitions.push({ partition, offset: String(offset ?? LATEST), metadata: metadata || null });
  }
  const found = [...byTopic].map(([topic, partitions]) => ({ topic, partitions }));
  if (!resolveOffsets) return found;
  return Promise.all(found.map((one) => resolveCommitted(cluster, groupId, one)));
}

/**
 * Sets a group's committed offsets. This is allowed only while the group has no members, because
 * members would not notice the change.
 *
 * `fetchOffsets` returns '-1' for a partition without a commit, and writing that back must not skip
 * its records. So '-1' moves such a partition to its end only with `isReset`.
 */
export async function setOffsets(
  cluster: Cluster,
  { groupId, topic, partitions }: Parameters<Admin['setOffsets']>[0],
  isReset = false,
): Promise<void> {
  checkName('groupId', groupId);
  checkName('topic', topic);
  if (!Array.isArray(partitions) || partitions.length === 0) {
    throw new KafkaJSNonRetriableError('There are no partitions to set.');
  }
  let wanted = partitions.map(({ partition, offset }) => {
    return { tp: partitionOf({ topic, partition }), start: startOf(offset) };
  });
  const { groups } = await describeGroups(cluster, [groupId]);
  const state = groups[0]?.state ?? 'Dead';
  if (state !== 'Empty' && state !== 'Dead') {
    throw new KafkaJSNonRetriableError(
      `The offsets of group ${groupId} can be set only when it has no members; stop its consumers first. Its state is ${state}.`,
    );
  }
  if (!isReset && wanted.some(({ start }) => start === 'latest')) {
    const [current] = await fetchOffsets(cluster, { groupId, topics: [topic] });
    const unset = current?.partitions.filter(({ offset }) => Number(offset) === LATEST);
    const skipped = new Set(unset?.map(({ partition }) => partition));
    wanted = wanted.filter(({ tp, start }) => start !== 'latest' || !skipped.has(tp.partition));
    if (wanted.length === 0) return;
  }
  const offsets = await Promise.all(
    wanted.map(async ({ tp, start }): Promise<OffsetToCommit> => {
      return { ...tp, offset: await resolveOffset(cluster, tp, start), metadata: '' };
    }),
  );
  await commitWithoutMember(cluster, groupId, offsets);
}

export async function resetOffsets(
  cluster: Cluster,
  request: Parameters<Admin['resetOffsets']>[0],
): Promise<void> {
  await setOffsets(cluster, await endsOf(cluster, request), true);
}

/**
 * Returns the offsets to which a group is reset: the earliest or the latest offset of every
 * partition.
 */
export async function endsOf(
  cluster: Cluster,
  { groupId, topic, earliest = false }: Parameters<Admin['resetOffsets']>[0],
): Promise<Parameters<Admin['setOffsets']>[0]> {
  checkName('groupId', groupId);
  checkName('topic', topic);
  const offset = String(earliest ? EARLIEST : LATEST);
  const partitions = (await partitionsOf(cluster, topic)).map((partition) => ({
    partition,
    offset,
  }));
  return { groupId, topic, partitions };
}

/** Commits the end offset of each partition that has no committed offset, as kafkajs does. */
async function resolveCommitted(
  cluster: Cluster,
  groupId: string,
  { topic, partitions }: { topic: string; partitions: FetchOffsetsPartition[] },
): Promise<{ topic: string; partitions: FetchOffsetsPartition[] }> {
  const resolved = await Promise.all(
    partitions.map(async (one) => {
      const tp = { topic, partition: one.partition };
      const offset = await resolveOffset(cluster, tp, startOf(one.offset));
      return { ...one, offset: String(offset) };
    }),
  );
  await setOffsets(cluster, { groupId, topic, partitions: resolved });
  return { topic, partitions: resolved };
}

async function commitWithoutMember(
  cluster: Cluster,
  groupId: string,
  offsets: readonly OffsetToCommit[],
): Promise<void> {
  await cluster.request('OffsetCommit', async (broker) => {
    const { partitions } = await broker.group<'commit-offsets'>({
      kind: 'commit-offsets',
      groupId,
      generationId: -1,
      memberId: '',
      offsets,
    });
    const failed = partitions.find(({ error }) => error !== undefined);
    if (failed?.error) throw itemError(failed.error, 'read', failed.topic);
  });
}

export async function resolveOffset(
  cluster: Cluster,
  tp: TopicPartition,
  start: ReturnType<typeof startOf>,
): Promise<number> {
  if (typeof start === 'object') return start.offset;
  return Number(await listOffset(cluster, { ...tp, at: { kind: start } }));
}

function timeOf(given: unknown): ListOffsetsRequest['at'] {
  const timestampMs = wholeNumber('timestamp', given, EARLIEST);
  if (timestampMs === LATEST) return { kind: 'latest' };
  return timestampMs === EARLIEST ? { kind: 'earliest' } : { kind: 'timestamp', timestampMs };
}

/**
 * Looks up an offset. As with kafkajs, the end of a partition is its last stable offset, where its
 * first open transaction begins.
 */
async function listOffset(
  cluster: Cluster,
  request: ListOffsetsRequest,
): Promise<string | undefined> {
  const { offset } = await cluster.request('ListOffsets', (broker) =>
    broker.listOffsets({ ...request, readCommitted: true }),
  );
  return offset === undefined ? undefined : String(offset);
}

async function partitionsOf(cluster: Cluster, topic: string): Promise<number[]> {
  const { platform, retry: options } = cluster.options;
  const partitions = await retry(platform, options, () => cluster.topics.partitionsOf(topic));
  return partitions.map(({ partitionId }) => partitionId);
}
