/**
 * Safety checks for `--brokers N`, which runs several brokers on one machine. The checks decide
 * whether it is safe for the additional brokers to join the cluster, and for replicas to move to
 * them. Each check returns a message that explains why it is not safe yet, or undefined if it is
 * safe.
 */
import type { BrokerEntry } from '../../api/views/brokers.ts';
import type { BrokerList } from '../../broker/admin-operations/list-brokers.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { racksBy } from '../../metadata/rack-aware-placement.ts';
import { showForming } from '../../metadata/forming.ts';
import type { NodeId, Uuid } from '../../model/ids.ts';

/**
 * Returns why this machine's additional brokers cannot join the cluster yet, or undefined if they
 * can. `self` is the machine's first broker.
 */
export function joinBlocker(
  { level, brokers, forming }: BrokerList,
  self: NodeId,
  config: Pick<BrokerConfig, 'brokerRack' | 'defaultReplicationFactor'>,
): string | undefined {
  if (forming !== undefined) return `${showForming(forming)}.`;
  if (level === 0) {
    return 'The cluster does not accept new brokers yet. Start all of its first voters, or finish its upgrade with: npx flotilla cluster upgrade --finalize';
  }
  const members = membersOf(brokers);
  const own = members.find(({ nodeId }) => nodeId === self);
  // Wait until this machine's first broker has registered its rack. Until then, that broker would
  // seem to be in a different rack than the additional brokers, so two replicas of one partition
  // could be placed on this machine.
  if (own === undefined || own.rack !== config.brokerRack) {
    return `Broker ${self} has not registered its rack yet.`;
  }
  const rackOf = racksBy((id) => members.find(({ nodeId }) => nodeId === id)?.rack);
  const racks = new Set(members.map(({ nodeId }) => rackOf(nodeId))).size;
  const remote = members.find(({ rack, host }) => rack === own.rack && host !== own.host);
  if (remote === undefined || racks >= config.defaultReplicationFactor) return undefined;
  return `Broker ${remote.nodeId} at ${remote.host} is also in rack ${own.rack}, and there are fewer racks than replicas, so one machine could get two replicas of a partition. Give each machine its own broker.rack.`;
}

/**
 * Blocks a join if a broker with a different data directory is registered at the same address. A
 * lost or unmounted data directory must not be replaced silently, because the cluster still relies
 * on its replicas. The brokers in `replaceable` are exempt.
 */
export function addressBlocker(
  { brokers }: BrokerList,
  joining: { host: string; peerPort: number; dataDir: string; directoryId: Uuid | undefined },
  replaceable: readonly NodeId[] = [],
): string | undefined {
  const { host, peerPort, dataDir, directoryId } = joining;
  const owner = membersOf(brokers).find((one) => one.host === host && one.peerPort === peerPort);
  if (owner === undefined || owner.directoryId === directoryId) return undefined;
  if (replaceable.includes(owner.nodeId)) return undefined;
  return `Broker ${owner.nodeId} is registered at ${host}:${peerPort}, but its data is not in ${dataDir}. Restore that directory, or run: npx flotilla broker remove ${owner.nodeId}`;
}

export function balancingBlocker(
  brokers: readonly BrokerEntry[],
  connected: readonly NodeId[],
  moves: number,
): string | undefined {
  for (const { nodeId, state } of membersOf(brokers)) {
    if (state === 'draining') return `Broker ${nodeId} is draining.`;
    if (!connected.includes(nodeId)) return `Broker ${nodeId} is not connected.`;
  }
  return moves > 0 ? 'Other partitions are still moving.' : undefined;
}

function membersOf(brokers: readonly BrokerEntry[]): BrokerEntry[] {
  return brokers.filter(({ state }) => state !== 'removed');
}
