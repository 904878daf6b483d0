/**
 * Tells a broker that it was removed from the cluster while it was down. Without this notice it
 * might never find out: the current brokers no longer connect to it, and it might not know any of
 * them.
 *
 * Another broker might have taken over its address, so the notice is sent only after the
 * recipient's identity is confirmed.
 */
import type { Address } from '../../platform/network.ts';
import { removedFrom } from './handshake.ts';
import { encodeHello, type Hello } from './handshake-frame-codec.ts';
import { askAt, type IdentityCheckModules } from './detect-stale-or-duplicate-broker.ts';

export interface RemovedBroker {
  readonly nodeId: Hello['nodeId'];
  readonly directoryId: Hello['directoryId'];
  readonly address: Address;
}

export async function sendRemovalNotice(
  { nodeId, directoryId, address }: RemovedBroker,
  self: Hello,
  modules: Pick<IdentityCheckModules, 'clock' | 'network'>,
): Promise<void> {
  const answer = await askAt(address, self, modules);
  if (answer === undefined) return;
  const { connection, opening } = answer;
  const hello = opening?.kind === 'hello' ? opening.hello : undefined;
  if (
    hello?.clusterId === self.clusterId &&
    hello.nodeId === nodeId &&
    hello.directoryId === directoryId
  ) {
    connection.send([encodeHello({ kind: 'refusal', ...removedFrom(self.clusterId, nodeId) })]);
  }
  connection.close('the connection was only for a single query');
}
