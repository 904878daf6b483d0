/**
 * Deletes records from the start of partitions, for example to empty a topic. The partitions may be
 * led by any broker.
 */
import { idFromWire, idToWire } from '../../metadata/protobuf-field-conversions.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { topicOf } from '../access-control/authorizer-types.ts';
import { targetOf } from '../access-control/acl/authorization-error.ts';
import type { AuditedChange } from './define-admin-operation.ts';
import type { OperationContext } from './operation-context.ts';
import { flushBeforeDrop } from './flush-archive.ts';
import { rejectProtected } from './reject-protected.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, requestIn } from './codecs.ts';

export interface PartitionEnd {
  readonly partition: number;
  /** Records before this offset are deleted. */
  readonly beforeOffset: number;
}

export interface DeleteRecordsRequest {
  readonly topic: string;
  /**
   * The expected id of the topic. If the topic has a different id, the request is rejected with
   * UNKNOWN_TOPIC_ID.
   */
  readonly topicId: Uuid;
  readonly partitions: readonly PartitionEnd[];
}

/** Why some or all of a partition's records were not deleted. */
export interface KeptRecords {
  readonly partition: number;
  readonly reason: string;
}

const DELETED_AT_ONCE = 32;
/** If a request has more partitions than this, the audit log records only their count. */
const AUDITED_MAX = 20;

/** Each partition succeeds or fails independently. Returns the partitions that failed. */
export const deleteRecords = operation({
  name: 'delete-records',
  needs: 'delete',
  subjectOf: topicOf,
  request: requestIn(
    'deleteRecords',
    ({ topic, topicId, partitions }): DeleteRecordsRequest => ({
      topic: topic ?? '',
      topicId: idFromWire(topicId),
      partitions: (partitions ?? []).map(({ partition, beforeOffset }) => ({
        partition: partition ?? 0,
        beforeOffset: beforeOffset ?? 0,
      })),
    }),
    ({ topic, topicId, partitions }) => ({
      topic,
      topicId: idToWire(topicId),
      partitions: [...partitions],
    }),
  ),
  answer: responseIn(
    'recordsDeleted',
    ({ kept }): readonly KeptRecords[] =>
      (kept ?? []).map(({ partition, reason }) => ({
        partition: partition ?? 0,
        reason: reason ?? '',
      })),
    (kept) => ({ kept: [...kept] }),
  ),
  changesIn: (request, kept) => deletionsIn(request, new Set(kept.map((one) => one.partition))),
  execute: async (broker, request) => {
    const { partitions } = request;
    await broker.caughtUp();
    rejectAnother(broker, request);
    await rejectProtected(broker, request.topic, 'trim');
    await flushBeforeDrop(
      broker,
      request.topic,
      partitions.map(({ partition }) => partition),
    );
    const kept: KeptRecords[] = [];
    for (let first = 0; first < partitions.length; first += DELETED_AT_ONCE) {
      const some = partitions.slice(first, first + DELETED_AT_ONCE);
      const outcomes = await Promise.all(some.map((one) => deleteFrom(broker, request, one)));
      kept.push(...outcomes.flatMap((one) => one ?? []));
    }
    return kept;
  },
});

function rejectAnother(
  { image }: Pick<OperationContext, 'image'>,
  { topic, topicId }: DeleteRecordsRequest,
): void {
  if (image().topic(topic)?.topicId === topicId) return;
  throw new BrokerError(
    'UNKNOWN_TOPIC_ID',
    `The topic ${topic} was deleted or recreated in the meantime.`,
  );
}

async function deleteFrom(
  broker: Pick<OperationContext, 'image' | 'deleteRecords'>,
  request: DeleteRecordsRequest,
  { partition, beforeOffset }: PartitionEnd,
): Promise<KeptRecords | undefined> {
  try {
    // Check again: the topic may have been recreated while earlier partitions were being processed.
    rejectAnother(broker, request);
    await broker.deleteRecords({ topic: request.topic, partition, beforeOffset });
    return undefined;
  } catch (error) {
    if (error instanceof BrokerError) return { partition, reason: error.message };
    throw error;
  }
}

function deletionsIn(
  { topic, partitions }: DeleteRecordsRequest,
  kept: ReadonlySet<number>,
): AuditedChange[] {
  const deleted = partitions.filter(({ partition }) => !kept.has(partition));
  if (deleted.length === 0) return [];
  const places = deleted.map(({ partition, beforeOffset }) => {
    return `${showTopicPartition({ topic, partition })} before ${beforeOffset}`;
  });
  const resource = targetOf({ kind: 'topic', name: topic });
  const records =
    places.length > AUDITED_MAX ? `of ${places.length} partitions` : places.join(', ');
  return [['topic-changed', { operation: 'delete', resource, records }]];
}
