import type { NodeId } from '../model/ids.ts';
import type { BrokerRegistration } from './entities.ts';
import type { MetadataImage } from './metadata-image.ts';

/** The newest broker that has joined at this one's peer address. */
export function findSuccessor(image: MetadataImage, id: NodeId): BrokerRegistration | undefined {
  const old = image.broker(id);
  return image
    .brokersAfter(id)
    .findLast(({ host, peerPort }) => host === old?.host && peerPort === old.peerPort);
}
