/**
 * A TCP listener for Kafka clients. The network layer handles sockets and framing, so this also
 * runs in the simulator.
 */
import { UNNAMED_LISTENER } from '../../model/advertised-listeners.ts';
import type { Address, Network } from '../../platform/network.ts';
import { byAddress } from './advertised-brokers.ts';
import type { KafkaClientRoute } from './session.ts';
import type { KafkaSessions } from './kafka-sessions.ts';

export interface KafkaGateway {
  readonly address: Address;
  /** Stops accepting connections. Existing connections are closed by their sessions. */
  close(): Promise<void>;
}

export interface KafkaListener
  extends Address, Pick<KafkaClientRoute, 'authentication' | 'isEncrypted'> {
  /**
   * The listener name. As in Kafka, a client that connects here is given each broker's address for
   * the listener with this name.
   */
  readonly name?: string;
}

/** Starts listening for Kafka clients. Rejects with a NetworkFault if that fails. */
export async function startKafkaGateway(
  { name = UNNAMED_LISTENER.kafka, authentication, isEncrypted, ...listen }: KafkaListener,
  { network, sessions }: { readonly network: Pick<Network, 'listen'>; sessions: KafkaSessions },
): Promise<KafkaGateway> {
  const nodeOf = byAddress(name);
  const route = { nodeOf, listener: name, authentication, isEncrypted };
  const listener = await network.listen(listen, (connection) =>
    sessions.guardOf(connection).run(() => sessions.admit(connection, route)),
  );
  return { address: listener.address, close: () => listener.close() };
}
