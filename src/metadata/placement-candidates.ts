/**
 * Selects the brokers on which new replicas can be placed. A removed broker is never selected. A
 * draining broker is selected only if there are too few active brokers.
 */
import type { BrokerConfig } from '../config/resolved-config.ts';
import { BrokerError } from '../model/errors.ts';
import type { MetadataContext } from './controller-handler-types.ts';
import { isFenced } from './fenced-brokers.ts';
import type { MetadataImage } from './metadata-image.ts';
import type { PartitionReplicas, PlacementOptions } from './replica-placement.ts';

export function candidatesFor(
  replicationFactor: number,
  image: MetadataImage,
  context: MetadataContext,
): Pick<PlacementOptions, 'brokers' | 'unreachable' | 'rackOf' | 'cluster'> {
  const { brokers } = image;
  const active = brokers.filter(({ nodeId }) => image.brokerState(nodeId) === 'active');
  const chosen =
    active.length >= replicationFactor ? active : withFewestFenced(replicationFactor, image);
  const draining = brokers.filter((broker) => !active.includes(broker));
  return {
    brokers: chosen.map(({ nodeId, directoryId }) => ({ nodeId, directoryId })),
    unreachable: new Set([...context.unreachable, ...draining.map(({ nodeId }) => nodeId)]),
    rackOf: (id) => image.broker(id)?.rack,
    cluster: image.allTargets(),
  };
}

/** Fenced brokers never vote, so a new partition needs a majority without them to elect a leader. */
function withFewestFenced(
  replicationFactor: number,
  image: MetadataImage,
): MetadataImage['brokers'] {
  const fenced = image.brokers.filter(({ nodeId }) => isFenced(image, nodeId));
  const others = image.brokers.filter((broker) => !fenced.includes(broker));
  if (fenced.length > 0 && others.length <= replicationFactor / 2) {
    throw new BrokerError(
      'INVALID_REPLICATION_FACTOR',
      `A new partition with ${replicationFactor} replicas would have no majority; first replace the lost brokers (${fenced.map(({ nodeId }) => nodeId).join(', ')}).`,
    );
  }
  return [...others, ...fenced].slice(0, Math.max(replicationFactor, others.length));
}

/**
 * Returns the default replication factor for a new topic. If the cluster has too few brokers only
 * because some were removed, the factor is lowered, since removed brokers never return.
 */
export function defaultReplicationFactor(image: MetadataImage, config: BrokerConfig): number {
  const wanted = config.defaultReplicationFactor;
  const { brokers, removedBrokers } = image;
  const isEnoughWithRemoved = brokers.length + removedBrokers.length >= wanted;
  return brokers.length > 0 && isEnoughWithRemoved ? Math.min(wanted, brokers.length) : wanted;
}

export function placementWarnings(
  image: MetadataImage,
  partitions: readonly PartitionReplicas[],
): string[] {
  const used = new Set(partitions.flat().map(({ nodeId }) => nodeId));
  const draining = [...used].filter((nodeId) => image.brokerState(nodeId) === 'draining');
  return draining.map(
    (nodeId) =>
      `Broker ${nodeId} is draining, but got replicas because there are too few other brokers.`,
  );
}
