/** In a browser, this module and the cluster.proto messages are loaded only on demand. */
import { uuidToBytes } from '../../base/kafka-uuid-base64url.ts';
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import type { Cluster } from '../cluster/cluster.ts';
import { partitionOf, startOf } from '../consumer/validate-offset-arguments.ts';
import {
  KafkaJSDeleteTopicRecordsError,
  KafkaJSError,
  KafkaJSNonRetriableError,
} from '../errors.ts';
import type { Admin } from '../types/admin.ts';
import { resolveOffset } from './offsets.ts';
import { checkName } from './validate-arguments.ts';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;

/** Each partition succeeds or fails on its own. The offset -1 stands for the partition's end. */
export async function deleteTopicRecords(
  cluster: Cluster,
  { topic, partitions }: Parameters<Admin['deleteTopicRecords']>[0],
): Promise<void> {
  checkName('topic', topic);
  if (!Array.isArray(partitions) || partitions.length === 0) {
    throw new KafkaJSNonRetriableError('There are no partitions to delete records from.');
  }
  const wanted = partitions.map(({ partition, offset }) => {
    return { tp: partitionOf({ topic, partition }), start: startOf(offset) };
  });
  // The id is looked up first, so that the offsets cannot apply to a recreated topic.
  const topicId = await cluster.request('Metadata', async (broker) => {
    const [found] = await broker.describeTopics([topic]);
    if (found?.topicId !== undefined) return uuidToBytes(found.topicId);
    const name = (found?.error?.name ?? 'UNKNOWN_TOPIC_OR_PARTITION') as ErrorName;
    throw new BrokerError(name, found?.error?.message);
  });
  const ends = await Promise.all(
    wanted.map(async ({ tp, start }) => {
      return { partition: tp.partition, beforeOffset: await resolveOffset(cluster, tp, start) };
    }),
  );
  const deleteRecords = { topic, topicId, partitions: ends };
  const request = ClusterRequest.encode({ deleteRecords }).finish();
  const response = await cluster.request('DeleteRecords', (broker) => broker.administer(request));
  const kept = ClusterResponse.decode(response).recordsDeleted?.kept ?? [];
  const reasons = new Map(kept.map(({ partition, reason }) => [partition ?? 0, reason ?? '']));
  const failed = ends.flatMap(({ partition, beforeOffset }) => {
    const reason = reasons.get(partition);
    if (reason === undefined) return [];
    const error = new KafkaJSError(reason, { retriable: false });
    return { partition, offset: String(beforeOffset), error };
  });
  if (failed.length > 0) throw new KafkaJSDeleteTopicRecordsError({ partitions: failed });
}
