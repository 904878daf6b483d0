/** Opens this broker's replica of the metadata, and tells its links where the other brokers are. */
import { METADATA_TOPIC } from '../model/topic-partition.ts';
import { MultiRaftHost } from '../host/multi-raft-host.ts';
import type { Logger } from '../platform/logger.ts';
import type { MetaProperties } from '../storage/meta-properties.ts';
import { imageOfLog } from '../cluster/metadata/brokers-in-log.ts';
import {
  bootstrapConfiguration,
  peerAddressOf,
  voterAddress,
} from '../cluster/metadata/initial-brokers.ts';
import {
  METADATA_LOG,
  METADATA_PARTITION,
  MetadataPartition,
} from '../cluster/metadata/metadata-partition.ts';
import type { Replica } from '../partition/replica.ts';
import { describeSuccessor } from './removal.ts';

interface Parts {
  readonly host: MultiRaftHost;
  readonly metadata: MetadataPartition;
  readonly meta: MetaProperties;
  readonly logger: Logger;
}

export async function joinMetadataQuorum(
  parts: Parts,
  metadataSegmentBytes: number,
): Promise<void> {
  const { host, metadata, meta } = parts;
  host.peers.removal.successorOf = (peer) => describeSuccessor(metadata.storedImage, peer);
  host.peers.removal.isComplete = () => {
    const { brokers } = metadata.storedImage;
    return brokers.length > 0 && !brokers.some(({ nodeId }) => host.peers.isRemoved(nodeId));
  };
  host.peers.set(meta.voters.map(voterAddress));
  const replica = await host.addReplica({
    id: METADATA_PARTITION,
    topic: METADATA_TOPIC,
    configuration: bootstrapConfiguration(meta),
    settings: { ...METADATA_LOG, segmentBytes: metadataSegmentBytes },
    stateMachine: metadata,
    opened: (opened) => metadata.attach(opened),
  });
  if (replica !== undefined) await discoverBrokersOf(replica, parts);
  // Also try the broker addresses from `meta.properties`, which may be newer than the ones in the
  // metadata log.
  for (const { nodeId, host: name, port } of meta.others ?? [])
    host.peers.suggest(nodeId, { host: name, port });
}

/**
 * Reads broker addresses from the metadata log, including entries that are not applied yet. They
 * help to find a leader, but a failure to read them must not prevent startup.
 */
async function discoverBrokersOf(
  replica: Replica,
  { host, metadata, logger }: Parts,
): Promise<void> {
  try {
    const image = await imageOfLog(replica);
    metadata.setStoredImage(image);
    // Removed brokers may still be members of the metadata partition's Raft group, and their
    // votes may be needed to remove them from that group.
    host.peers.set([...image.brokers, ...image.removedBrokers].map(peerAddressOf));
  } catch (error) {
    logger.warn('brokers-not-read', { reason: String(error) });
  }
}
