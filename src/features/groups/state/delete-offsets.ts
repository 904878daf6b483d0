import { BrokerError, type ErrorName } from '../../../model/errors.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import type { Group } from './group.ts';
import type { DeleteOffsetsRequest } from '../../../api/group/requests.ts';
import { topicsOf } from './decode-member-metadata.ts';
import type { CoordinatorStep } from './coordinator-step.ts';

/**
 * Handles OffsetDelete (KIP-496): deletes the committed offsets of topics that no member subscribes
 * to.
 */
export function deleteOffsets(
  step: CoordinatorStep,
  request: DeleteOffsetsRequest,
  token: number,
): void {
  const { groupId } = request;
  const group = step.group(groupId);
  if (group === undefined) throw new BrokerError('GROUP_ID_NOT_FOUND');
  if (group.size > 0 && group.protocolType !== 'consumer') throw new BrokerError('NON_EMPTY_GROUP');
  const subscribed = subscribedTopics(group);
  const partitions = request.partitions.map(({ topic, partition }) => {
    const error = deleteOffset(step, { groupId, topic, partition }, subscribed);
    if (error === undefined) group.keyLimits?.delete(topic);
    return error === undefined ? { topic, partition } : { topic, partition, error };
  });
  step.answer(token, { kind: 'delete-offsets', partitions });
}

function deleteOffset(
  step: CoordinatorStep,
  key: TopicPartition & { readonly groupId: string },
  subscribed: ReadonlySet<string> | 'unknown',
): ErrorName | undefined {
  if (subscribed === 'unknown' || subscribed.has(key.topic)) return 'GROUP_SUBSCRIBED_TO_TOPIC';
  const { ahead } = step.state;
  const isCommitted = ahead.offset(key.groupId, key.topic, key.partition) !== undefined;
  if (!isCommitted && ahead.pending.at(key).length === 0) return undefined;
  if (step.isHalfFull) return 'POLICY_VIOLATION';
  step.removeOffset(key);
  return undefined;
}

/**
 * Returns every topic that any member subscribes to. The offsets of these topics might be in use,
 * so they must not be deleted. A classic member sends one subscription for each assignor that it
 * supports, and all of them count.
 */
function subscribedTopics(group: Group): ReadonlySet<string> | 'unknown' {
  const all = new Set<string>();
  const { consumers } = group;
  for (const member of consumers?.members.values() ?? []) {
    for (const topic of consumers!.topicsOf(member)) all.add(topic);
  }
  for (const { metadata } of group.members.flatMap((member) => member.protocols)) {
    const topics = topicsOf(metadata);
    if (topics === undefined) return 'unknown';
    for (const topic of topics) all.add(topic);
  }
  return all;
}
