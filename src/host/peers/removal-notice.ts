/**
 * Tells a broker that was removed while it was away. It may know none of the brokers that are there now, and they have no
 * link to it any more. At its last address another broker can be by now, so it is told only if it says who it is.
 */
import type { Address } from '../../platform/network.ts';
import { removedFrom } from './handshake.ts';
import { encodeHello, type Hello } from './peer-hello.ts';
import { askAt, type IdentityCheckModules } from './identity-check.ts';

export interface Leaver {
  readonly nodeId: Hello['nodeId'];
  readonly directoryId: Hello['directoryId'];
  readonly address: Address;
}

export async function sendRemovalNotice(
  { nodeId, directoryId, address }: Leaver,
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
  connection.close('it was only a question');
}
