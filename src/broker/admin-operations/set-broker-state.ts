/** Drains, undrains or removes a broker. */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { partitionKey } from '../../model/topic-partition.ts';
import { sleep } from '../../platform/timers.ts';
import { METADATA_PARTITION } from '../../cluster/metadata/metadata-partition.ts';
import { hasLeft } from '../../cluster/metadata/quorum-reconciler.ts';
import { byController } from './define-controller-operation.ts';
import type { OperationContext } from './operation-context.ts';

const REMOVAL_MS_MAX = 10_000;
const POLL_MS = 50;

export const setBrokerState = byController(
  'set-broker-state',
  ({ nodeId, state }) => ({ resource: `broker ${nodeId}`, state }),
  async (broker, { nodeId, state }) => {
    if (state === 'removed') await awaitRemoval(broker, nodeId);
  },
);

/**
 * Waits until the metadata partition has committed a membership without the broker. Until then the
 * quorum may depend on it, and deleting its data could leave the metadata without a leader forever.
 */
async function awaitRemoval(
  { self, clock, host, image }: OperationContext,
  id: NodeId,
): Promise<void> {
  const isDone = (): boolean => {
    // A follower is not sent the commit of its own removal. Its peers reject it after that commit.
    if (id === self && host.peers.isRemoved(self)) return true;
    const replica = host.replica(partitionKey(METADATA_PARTITION));
    // A replica that is behind could still have a membership from before the broker joined.
    return image().brokerState(id) === 'removed' && replica !== undefined && hasLeft(replica, id);
  };
  const deadlineMs = clock.monotonic() + REMOVAL_MS_MAX;
  while (!isDone()) {
    if (clock.monotonic() >= deadlineMs) {
      throw new BrokerError(
        'REQUEST_TIMED_OUT',
        `Broker ${id} has not left the metadata quorum yet; keep its data, start any brokers that are down, and try again.`,
      );
    }
    await sleep(clock, POLL_MS);
  }
}
