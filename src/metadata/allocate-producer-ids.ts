import { BrokerError } from '../model/errors.ts';
import type { MetadataContext, MetadataDecision } from './controller-handler-types.ts';
import type { MetadataImage } from './metadata-image.ts';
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
  { brokerId, count: skipped }: MetadataRequestOf<'allocate-producer-ids'>,
  { isRecovering = false }: MetadataContext,
): MetadataDecision {
  // The lost end of the metadata log may have assigned the next ids. The recovery skips them first.
  if (isRecovering && skipped === undefined) {
    throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS', 'A cluster recovery has not finished.');
  }
  const count = skipped ?? BLOCK_SIZE;
  const first = image.nextProducerId;
  if (!Number.isSafeInteger(first + count)) {
    throw new BrokerError('UNKNOWN_SERVER_ERROR', 'This cluster has no producer ids left.');
  }
  const ids = { brokerId, first, count };
  return {
    response: { kind: 'producer-ids-allocated', ids },
    records: [{ kind: 'producer-ids-allocated', ids }],
  };
}
