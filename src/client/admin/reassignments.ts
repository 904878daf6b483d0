/** The reassignment methods. This module is loaded on demand. */
import { flotilla } from '../../protocol/generated/metadata.js';
import type { Cluster } from '../cluster/cluster.ts';
import {
  KafkaJSAggregateError,
  KafkaJSAlterPartitionReassignmentsError,
  KafkaJSNonRetriableError,
  KafkaJSProtocolError,
} from '../errors.ts';
import type {
  ListPartitionReassignmentsResponse,
  OngoingPartitionReassignment,
  PartitionReassignment,
} from '../types/admin.ts';
import type { TopicPartitions } from '../types/consumer.ts';
import { send } from './cluster-request.ts';
import { isStillUnknown } from './topics.ts';
import { checkName, idOf } from './validate-arguments.ts';

const { MetadataRequest } = flotilla.metadata.v1;
const REASON = 'reassigned by an admin client';

/** As in Kafka, a rejected partition does not stop the others. */
export async function alterReassignments(
  cluster: Cluster,
  topics: PartitionReassignment[],
): Promise<void> {
  const moves = listOf('topics', topics).flatMap(({ topic, partitionAssignment }) => {
    checkName('topic', topic);
    return listOf('partitionAssignment', partitionAssignment).map(({ partition, replicas }) => ({
      topic,
      partition: idOf('partition', partition),
      target: { nodeIds: listOf('replicas', replicas).map((id) => idOf('replica', id)) },
    }));
  });
  const errors: KafkaJSAlterPartitionReassignmentsError[] = [];
  for (const move of moves) {
    const change = MetadataRequest.encode({
      movePartitions: { moves: [move], reason: REASON },
    }).finish();
    await send(cluster, 'AlterPartitionReassignments', { change }).catch((error: Error) => {
      const cause = isStillUnknown(error) ? error.cause : error;
      if (!(cause instanceof KafkaJSProtocolError)) throw error;
      if (cause.type === 'CLUSTER_AUTHORIZATION_FAILED')
        throw new KafkaJSAlterPartitionReassignmentsError(cause);
      errors.push(new KafkaJSAlterPartitionReassignmentsError(cause, move.topic, move.partition));
    });
  }
  if (errors.length === 0) return;
  throw new KafkaJSAggregateError(errors.map(({ message }) => message).join(' '), errors);
}

/** kafkajs returns `name` and `partition`, but its types say `topic` and `partitionIndex`. */
export async function listReassignments(
  cluster: Cluster,
  topics: TopicPartitions[] | null | undefined,
): Promise<ListPartitionReassignmentsResponse> {
  const wanted =
    topics &&
    new Set(
      listOf('topics', topics).flatMap(({ topic, partitions }) =>
        listOf('partitions', partitions).map((partition) => `${topic}/${partition}`),
      ),
    );
  const { moves } = await send(cluster, 'ListPartitionReassignments', { listMoves: {} });
  const found = new Map<string, (OngoingPartitionReassignment & { partition: number })[]>();
  for (const move of moves?.moves ?? []) {
    const [topic, partition] = [move.topic ?? '', move.partition ?? 0];
    if (wanted?.has(`${topic}/${partition}`) === false) continue;
    const [replicas, target] = [move.replicas ?? [], move.target ?? []];
    if (!found.has(topic)) found.set(topic, []);
    found.get(topic)!.push({
      partition,
      partitionIndex: partition,
      replicas,
      addingReplicas: target.filter((id) => !move.before?.includes(id)),
      removingReplicas: replicas.filter((id) => !target.includes(id)),
    });
  }
  return {
    topics: Array.from(found, ([topic, partitions]) => ({ name: topic, topic, partitions })),
  };
}

function listOf<Entry>(name: string, list: Entry[]): Entry[] {
  if (Array.isArray(list)) return list;
  throw new KafkaJSNonRetriableError(`${name} must be an array.`);
}
