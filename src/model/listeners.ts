/**
 * The addresses at which clients reach a broker. A broker may have several listeners, for instance one inside a network
 * of containers and one for the machine around it; a client is told those of the listener through which it came.
 */

/** `kafka`: Kafka's protocol over TCP. `http`: HTTP and WebSocket. */
export type ListenerKind = 'kafka' | 'http';

/** The longest name of a host that DNS allows. */
export const HOST_LENGTH_MAX = 255;

/** The name of the only listener of a broker whose settings name none. */
export const UNNAMED_LISTENER: Readonly<Record<ListenerKind, string>> = {
  kafka: 'PLAINTEXT',
  http: 'HTTP',
};

export interface AdvertisedListener {
  readonly door: ListenerKind;
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

/** The known addresses of a broker. */
export interface BrokerAddresses {
  readonly host: string;
  readonly httpPort: number;
  readonly kafkaPort?: number;
  /** Undefined if the broker has an older version, with one listener for each door at the ports above. */
  readonly listeners?: readonly AdvertisedListener[];
}

/**
 * Where a client that came through the listener `name` of one broker reaches another. Undefined: nowhere, because that
 * one has no such listener. A broker with no named listeners has one address for everybody, so that a cluster serves
 * all its clients while its brokers get named ones, one after the other.
 */
export function addressThrough(
  broker: BrokerAddresses,
  door: ListenerKind,
  name: string,
): AdvertisedListener | undefined {
  const listeners = listenersOf(broker, door);
  const [first] = listeners;
  const unnamed = UNNAMED_LISTENER[door];
  const hasOneForAll = listeners.length === 1 && first!.name === unnamed;
  return (
    listeners.find((listener) => listener.name === name) ??
    (hasOneForAll || name === unnamed ? first : undefined)
  );
}

/** Whatever version the broker has. */
export function listenersOf(
  broker: BrokerAddresses,
  door: ListenerKind,
): readonly AdvertisedListener[] {
  const { host, httpPort, kafkaPort, listeners } = broker;
  if (listeners !== undefined) return listeners.filter((listener) => listener.door === door);
  const port = door === 'http' ? httpPort : kafkaPort;
  return port === undefined ? [] : [{ door, name: UNNAMED_LISTENER[door], host, port }];
}
