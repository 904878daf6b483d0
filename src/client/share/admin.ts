/**
 * Admin operations that are specific to share groups. Share groups are listed and deleted like any
 * other group, with `listGroups` and `deleteGroups`.
 */
import { BrokerError } from '../../model/errors.ts';
import { dueLagOf, type PartitionProgress, type Problem } from '../../api/share/requests.ts';
import { checkName, checkNames } from '../admin/validate-arguments.ts';
import { endsOf, resolveOffset } from '../admin/offsets.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { partitionOf, startOf } from '../consumer/validate-offset-arguments.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { Admin } from '../types/admin.ts';
import type { ShareGroupDescription, SharePartitionOffsets } from '../types/share.ts';
import { askShare } from './send-request.ts';

type Requested<Method extends keyof Admin> = Admin[Method] extends (
  request: infer Request,
) => unknown
  ? Request
  : never;

export async function describeShareGroup(
  cluster: Cluster,
  groupId: string,
): Promise<ShareGroupDescription> {
  checkName('groupId', groupId);
  const { state, groupEpoch, members } = await cluster.request('ShareGroupDescribe', (broker) =>
    askShare<'describe'>(broker, { kind: 'describe', groupId }),
  );
  return {
    groupId,
    state,
    groupEpoch,
    members: members.map(({ memberId, memberEpoch, clientId, clientHost, topics, assignment }) => ({
      memberId,
      memberEpoch,
      clientId,
      clientHost,
      topics: [...topics],
      assignment: assignment.map(({ topic, partitions }) => ({
        topic,
        partitions: [...partitions],
      })),
    })),
  };
}

export async function fetchShareGroupOffsets(
  cluster: Cluster,
  { groupId, withRecords }: Requested<'fetchShareGroupOffsets'>,
): ReturnType<Admin['fetchShareGroupOffsets']> {
  checkName('groupId', groupId);
  const response = await cluster.request('DescribeShareGroupOffsets', (broker) =>
    askShare<'offsets'>(broker, { kind: 'offsets', groupId, withRecords: Boolean(withRecords) }),
  );
  const byTopic = new Map<string, SharePartitionOffsets[]>();
  for (const progress of response.partitions) {
    const partitions = byTopic.get(progress.topic) ?? [];
    byTopic.set(progress.topic, partitions);
    partitions.push(offsetsOf(progress));
  }
  return [...byTopic].map(([topic, partitions]) => ({
    topic,
    partitions: partitions.sort((a, b) => a.partition - b.partition),
  }));
}

export async function setShareGroupOffsets(
  cluster: Cluster,
  { groupId, topic, partitions: given }: Requested<'setShareGroupOffsets'>,
): Promise<void> {
  checkName('groupId', groupId);
  checkName('topic', topic);
  if (!Array.isArray(given) || given.length === 0) {
    throw new KafkaJSNonRetriableError('There are no partitions to set.');
  }
  const wanted = given.map(({ partition, offset }) => {
    return { tp: partitionOf({ topic, partition }), start: startOf(offset) };
  });
  const partitions = await Promise.all(
    wanted.map(async ({ tp, start }) => {
      return { ...tp, offset: await resolveOffset(cluster, tp, start) };
    }),
  );
  await cluster.request('AlterShareGroupOffsets', async (broker) => {
    const request = { kind: 'set-offsets', groupId, partitions } as const;
    throwFirst((await askShare<'set-offsets'>(broker, request)).partitions);
  });
}

export async function resetShareGroupOffsets(
  cluster: Cluster,
  request: Requested<'resetShareGroupOffsets'>,
): Promise<void> {
  await setShareGroupOffsets(cluster, await endsOf(cluster, request));
}

export async function deleteShareGroupOffsets(
  cluster: Cluster,
  { groupId, topics }: Requested<'deleteShareGroupOffsets'>,
): Promise<void> {
  checkName('groupId', groupId);
  checkNames('topic', topics);
  await cluster.request('DeleteShareGroupOffsets', async (broker) => {
    const request = { kind: 'delete-offsets', groupId, topics } as const;
    throwFirst((await askShare<'delete-offsets'>(broker, request)).topics);
  });
}

function throwFirst(outcomes: readonly { readonly error?: Problem | undefined }[]): void {
  const problem = outcomes.find(({ error }) => error !== undefined)?.error;
  if (problem) throw new BrokerError(problem.name, problem);
}

function offsetsOf(progress: PartitionProgress): SharePartitionOffsets {
  const { partition, startOffset, nextOffset, unfinished, delayed = 0, obstacle = null } = progress;
  return {
    partition,
    unfinished,
    delayed,
    lag: dueLagOf(progress) ?? null,
    obstacle,
    startOffset: startOffset?.toString() ?? null,
    nextOffset: nextOffset?.toString() ?? null,
    records: (progress.records ?? []).map((range) => {
      const { state, attempts, memberId = null, leftMs = null, reason = null } = range;
      const [firstOffset, lastOffset] = [String(range.firstOffset), String(range.lastOffset)];
      return { firstOffset, lastOffset, state, attempts, memberId, leftMs, reason };
    }),
  };
}
