import { BrokerError } from '../model/errors.ts';
import type { NodeId } from '../model/ids.ts';
import { showTopicPartition } from '../model/topic-partition.ts';
import type { MetadataDecision } from './controller-handler-types.ts';
import { isFenced } from './fenced-brokers.ts';
import type { MetadataImage } from './metadata-image.ts';
import { requireFormed } from './forming.ts';
import { DONE, type MetadataRequestOf } from './controller-requests.ts';

const SHOWN_PARTITIONS_MAX = 3;

export function setBrokerState(
  image: MetadataImage,
  { nodeId, state }: MetadataRequestOf<'set-broker-state'>,
): MetadataDecision {
  requireFormed(image, 'Brokers can be drained and removed');
  if (image.broker(nodeId) === undefined) {
    throw new BrokerError('BROKER_ID_NOT_REGISTERED', `There is no broker ${nodeId}.`);
  }
  const before = image.brokerState(nodeId);
  if (before === state) return { response: DONE, records: [] };
  if (before === 'removed') {
    throw new BrokerError(
      'INVALID_REQUEST',
      `Broker ${nodeId} was permanently removed; let it join again under a new node id.`,
    );
  }
  if (state === 'active' && isFenced(image, nodeId)) {
    throw new BrokerError(
      'INVALID_REQUEST',
      `Broker ${nodeId} was declared lost in a recovery; let it join again under a new node id.`,
    );
  }
  if (state === 'removed') requireEmpty(image, nodeId);
  return { response: DONE, records: [{ kind: 'broker-state-changed', nodeId, state }] };
}

/**
 * Throws if the broker still has replicas. A replica of the metadata partition does not block the
 * broker's removal, because that partition drops the replica automatically once the removal is
 * committed.
 */
function requireEmpty(image: MetadataImage, id: NodeId): void {
  const held: string[] = [];
  for (const { name, partitions } of image.topics) {
    for (const [partition, replicas] of partitions.entries()) {
      if (!replicas.some(({ nodeId }) => nodeId === id)) continue;
      held.push(showTopicPartition({ topic: name, partition }));
    }
  }
  if (held.length === 0) return;
  const shown = held.slice(0, SHOWN_PARTITIONS_MAX).join(', ');
  const more = held.length > SHOWN_PARTITIONS_MAX ? ', ...' : '';
  const count = held.length === 1 ? '1 partition' : `${held.length} partitions`;
  throw new BrokerError(
    'POLICY_VIOLATION',
    `Broker ${id} cannot be removed while it has a replica of ${count} (${shown}${more}); move them to other brokers first.`,
  );
}
