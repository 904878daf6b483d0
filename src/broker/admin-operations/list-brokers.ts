/** Lists the brokers of the cluster, including removed ones. */
import type { BrokerEntry, Departure } from '../../api/views/brokers.ts';
import { uuidToBytes } from '../../base/kafka-uuid-base64url.ts';
import { formingOf, type Forming } from '../../metadata/forming.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { idFromWire } from '../../metadata/protobuf-field-conversions.ts';
import type { BrokerState } from '../../model/broker-decommission-status.ts';
import { nodeId, type NodeId } from '../../model/ids.ts';
import { latestImage } from './latest-image.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, emptyIn } from './codecs.ts';
import type { OperationContext } from './operation-context.ts';
import { METADATA_PARTITION } from '../../cluster/metadata/metadata-partition.ts';
import { hasLeft } from '../../cluster/metadata/quorum-reconciler.ts';
import { isFenced } from '../../metadata/fenced-brokers.ts';
import { partitionKey } from '../../model/topic-partition.ts';

export interface BrokerList {
  /**
   * The cluster's metadata level, which is similar to Kafka's `metadata.version`. All brokers
   * support this level, so the record types that it introduces may be written.
   */
  readonly level: number;
  readonly brokers: readonly BrokerEntry[];
  /** Set while a new cluster waits for its founders. */
  readonly forming?: Forming;
}

const NO_ID = new Uint8Array(16);

export const listBrokers = operation({
  name: 'list-brokers',
  needs: 'describe',
  request: emptyIn('listBrokers'),
  answer: responseIn(
    'brokers',
    ({ level, brokers, forming }): BrokerList => ({
      level: level ?? 0,
      ...(forming && { forming: { missing: (forming.missing ?? []).map((id) => nodeId(id)) } }),
      brokers: (brokers ?? []).map((wire) => ({
        nodeId: nodeId(wire.nodeId ?? 0),
        state: (wire.state ?? 'active') as BrokerState,
        level: wire.level ?? 0,
        replicas: wire.replicas ?? 0,
        directoryId: idFromWire(wire.directoryId ?? NO_ID),
        host: wire.host ?? '',
        peerPort: wire.peerPort ?? 0,
        ...(wire.rack ? { rack: wire.rack } : {}),
        ...(wire.departure ? { departure: wire.departure as Departure } : {}),
      })),
    }),
    ({ level, brokers, forming }) => ({
      level,
      ...(forming && { forming: { missing: [...forming.missing] } }),
      brokers: brokers.map((one) => ({ ...one, directoryId: uuidToBytes(one.directoryId) })),
    }),
  ),
  execute: async (broker) => brokersOf(await latestImage(broker), broker),
});

function brokersOf(image: MetadataImage, context: OperationContext): BrokerList {
  const counts = new Map<NodeId, number>();
  for (const replicas of image.allReplicas()) {
    for (const replica of replicas) {
      counts.set(replica.nodeId, (counts.get(replica.nodeId) ?? 0) + 1);
    }
  }
  const brokers = [...image.brokers, ...image.removedBrokers].map((broker) => ({
    nodeId: broker.nodeId,
    state: image.brokerState(broker.nodeId),
    level: broker.level ?? 0,
    replicas: counts.get(broker.nodeId) ?? 0,
    directoryId: broker.directoryId,
    host: broker.host,
    peerPort: broker.peerPort,
    ...(broker.rack === undefined ? {} : { rack: broker.rack }),
    ...departureOf(broker.nodeId, image, context),
  }));
  const forming = formingOf(image);
  return { level: image.level, brokers, ...(forming && { forming }) };
}

function departureOf(
  id: NodeId,
  image: MetadataImage,
  { host }: OperationContext,
): Pick<BrokerEntry, 'departure'> {
  if (isFenced(image, id)) return { departure: 'fenced' };
  // A recovery rejects a broker before the metadata records the fence.
  if (image.brokerState(id) !== 'removed') {
    return host.peers.isRemoved(id) ? { departure: 'fenced' } : {};
  }
  const replica = host.replica(partitionKey(METADATA_PARTITION));
  return { departure: replica !== undefined && hasLeft(replica, id) ? 'left' : 'leaving' };
}
