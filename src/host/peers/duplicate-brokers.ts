import { type NodeId } from '../../model/ids.ts';
import type { Address } from '../../platform/network.ts';
import { type Refusal } from './handshake.ts';
import { type Hello } from './handshake-frame-codec.ts';
import { PeerLink } from './peer-link.ts';
import { type StartHistory } from '../files/start-history.ts';
import { AddressDiscovery } from './address-discovery.ts';

interface Peers {
  readonly self: Hello;
  readonly starts: StartHistory;
  readonly links: ReadonlyMap<NodeId, PeerLink>;
  readonly discovery: AddressDiscovery;
  /** That of this broker's listener. */
  readonly address: () => Address;
}

/**
 * Suppose that a peer is connected, and a second process connects with the same identity. If the
 * first connection stays silent for this long, the peer is assumed to have restarted. Otherwise the
 * second process is rejected as a duplicate. Must be shorter than the handshake timeout.
 */
const SILENT_MS_MAX = 2000;

/**
 * Rejects a handshake from a second process that has the identity of a running broker. Otherwise
 * the two processes would keep replacing each other's connections.
 */
export async function checkDuplicateBroker(
  hello: Hello,
  peers: Peers,
): Promise<Refusal | undefined> {
  const { self } = peers;
  if (hello.nodeId === self.nodeId) {
    const { startId } = await peers.starts.now();
    if (hello.start?.startId !== startId) return duplicateBrokerRefusal(self, peers.address());
    return { reason: `broker ${self.nodeId} has connected to itself; check the addresses` };
  }
  const link = peers.links.get(hello.nodeId);
  const known = link?.openTo;
  if (link === undefined || known === undefined) return undefined;
  // A matching `startId` means that the same process is reconnecting, so it is not a duplicate.
  //
  // The exception is an identity check without a `startId`. It always comes from a process that
  // is just starting, even if the connected peer has no `startId` either.
  const isNew = hello.isIdentityCheck === true && hello.start === undefined;
  if (!isNew && known.start?.startId === hello.start?.startId) return undefined;
  const { connectionNumber } = link;
  if (await link.liveness.isAlive(SILENT_MS_MAX)) {
    return duplicateBrokerRefusal(known, peers.discovery.addressesOf(hello.nodeId)[0]!);
  }
  if (link.connectionNumber === connectionNumber) link.hangUp('the peer has restarted');
  return undefined;
}

function duplicateBrokerRefusal({ nodeId, sinceMs }: Hello, { host, port }: Address): Refusal {
  const place = host === '0.0.0.0' || host === '::' ? `on port ${port}` : `at ${host}:${port}`;
  const since = sinceMs === undefined ? '' : ` since ${new Date(sinceMs).toISOString()}`;
  const reason =
    `broker ${nodeId} is already running ${place}${since}, and only one process may run with its identity: ` +
    'a copy of a data directory is not a new broker; stop one of the two. To add a broker, give it a new directory: npx flotilla broker join';
  return { reason, cause: 'runs-already' };
}
