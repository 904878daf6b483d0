import { BrokerError } from '../model/errors.ts';
import type { MetadataDecision } from './controller-handler-types.ts';
import type { MetadataImage } from './image.ts';
import type { MetadataRequestOf } from './controller-requests.ts';

/**
 * The block size from KIP-730. A broker that stops wastes the rest of its block, but 2^53 ids are
 * plenty.
 */
const BLOCK_SIZE = 1000;

/**
 * Allocates a block of producer ids to a broker. The broker assigns these ids to new producers
 * without writing to the metadata log for each one.
 */
export function allocateProducerIds(
  image: MetadataImage,
  { brokerId }: MetadataRequestOf<'allocate-producer-ids'>,
): MetadataDecision {
  const first = image.nextProducerId;
  if (!Number.isSafeInteger(first + BLOCK_SIZE)) {
    throw new BrokerError('UNKNOWN_SERVER_ERROR', 'This cluster has no producer ids left.');
  }
  const ids = { brokerId, first, count: BLOCK_SIZE };
  return {
    response: { kind: 'producer-ids-allocated', ids },
    records: [{ kind: 'producer-ids-allocated', ids }],
  };
}
