/** A listener for Kafka clients over TCP. Sockets, sizes and pieces of frames are the network's affair, so this runs in the simulator as well. */
import { UNNAMED_LISTENER } from '../../model/listeners.ts';
import type { Address, Network } from '../../platform/network.ts';
import { byAddress } from './brokers.ts';
import type { KafkaClientWay } from './session.ts';
import type { KafkaSessions } from './sessions.ts';

export interface KafkaGateway {
  readonly address: Address;
  /** Accepts no new clients. The sessions take care of the connected ones. */
  close(): Promise<void>;
}

export interface KafkaListener
  extends Address, Pick<KafkaClientWay, 'authentication' | 'isEncrypted'> {
  /** Its clients are told the addresses of the listeners with this name. */
  readonly name?: string;
}

/** Rejects with a NetworkFault. */
export async function startKafkaGateway(
  { name = UNNAMED_LISTENER.kafka, authentication, isEncrypted, ...listen }: KafkaListener,
  { network, sessions }: { readonly network: Pick<Network, 'listen'>; sessions: KafkaSessions },
): Promise<KafkaGateway> {
  const nodeOf = byAddress(name);
  const way = { nodeOf, listener: name, authentication, isEncrypted };
  const listener = await network.listen(listen, (connection) => sessions.admit(connection, way));
  return { address: listener.address, close: () => listener.close() };
}
