/**
 * DescribeShareGroupOffsets v0-1: the offset of the first unfinished record in each partition, and
 * from v1 the lag. Any broker can handle it. As in Kafka, an unknown group has no offsets and no
 * error.
 */
import { refusalOf } from '../../../broker/access-control/authorizer-types.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { PartitionProgress } from '../../../api/share/requests.ts';
import { byPartition, byTopic } from '../partitions-by-topic.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { forEachGroup } from '../group-describe-responses.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';
import { topicIdsOf } from '../topic-ids.ts';

type Requested = RequestBody<'DescribeShareGroupOffsets'>['groups'][number];
type TopicDraft = ResponseDraft<'DescribeShareGroupOffsets'>['groups'][number]['topics'][number];

export const describeShareGroupOffsets: Handler<'DescribeShareGroupOffsets'> = async (
  { body },
  at,
) => {
  const requested = new Map(body.groups.map((group) => [group.groupId, group]));
  const groups = await forEachGroup([...requested.keys()], async (groupId) => {
    try {
      return { groupId, errorCode: NO_ERROR, topics: await topicsOf(requested.get(groupId)!, at) };
    } catch (error) {
      return { groupId, ...kafkaError(error), topics: [] };
    }
  });
  return { groups };
};

async function topicsOf({ groupId, topics }: Requested, at: CallContext): Promise<TopicDraft[]> {
  const { partitions: progress } = await at.broker
    .share({ kind: 'offsets', groupId })
    .catch(orNone);
  if (topics === null) {
    return Array.from(byTopic(progress), ([topicName, partitions]) => ({
      topicName,
      topicId: partitions[0]!.topicId,
      partitions: partitions.map((one) => partitionOf(one.partition, one)),
    }));
  }
  const progressOf = byPartition(progress);
  const idOf = await topicIdsOf(topics, at.broker);
  return topics.map(({ topicName: name, partitions }) => {
    const rejection = refusalOf(at.access, 'describe', { kind: 'topic', name });
    return {
      topicName: name,
      topicId: idOf(name),
      partitions: partitions.map((partition) =>
        rejection === undefined
          ? partitionOf(partition, progressOf(name, partition))
          : { ...partitionOf(partition, undefined), ...kafkaError(rejection) },
      ),
    };
  });
}

function orNone(error: unknown): { readonly partitions: readonly PartitionProgress[] } {
  if (error instanceof BrokerError && error.errorName === 'GROUP_ID_NOT_FOUND') {
    return { partitions: [] };
  }
  throw error;
}

function partitionOf(
  partitionIndex: number,
  progress: PartitionProgress | undefined,
): TopicDraft['partitions'][number] {
  const { startOffset = -1, lag = -1 } = progress ?? {};
  const known = { startOffset, lag: startOffset < 0 ? -1 : lag };
  return { partitionIndex, ...known, leaderEpoch: -1, errorCode: NO_ERROR };
}
