/**
 * The addresses at which clients reach a broker. A broker may have several listeners, for example
 * one inside a container network and one for the host machine. A client is given the addresses of
 * the listener that it connected to.
 */

/** `kafka`: Kafka's protocol over TCP. `http`: HTTP and WebSocket. */
export type ListenerKind = 'kafka' | 'http';

/** The longest host name that DNS allows. */
export const HOST_LENGTH_MAX = 255;

/** The default listener names, for a broker without named listeners. */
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
  /**
   * Undefined if the broker runs an older version. Such a broker has one listener of each kind, at
   * `httpPort` and `kafkaPort`.
   */
  readonly listeners?: readonly AdvertisedListener[];
}

/**
 * Returns the address of `broker` to advertise to a client that is connected through the listener
 * `name`. Returns undefined if `broker` has no such listener.
 *
 * A broker without named listeners advertises its one address to every client. This keeps it
 * reachable during a rolling restart that adds named listeners.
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

/**
 * Returns a broker's listeners of one kind. For a broker of an older version, which advertises no
 * list, the listener is derived from its host and port.
 */
export function listenersOf(
  broker: BrokerAddresses,
  door: ListenerKind,
): readonly AdvertisedListener[] {
  const { host, httpPort, kafkaPort, listeners } = broker;
  if (listeners !== undefined) return listeners.filter((listener) => listener.door === door);
  const port = door === 'http' ? httpPort : kafkaPort;
  return port === undefined ? [] : [{ door, name: UNNAMED_LISTENER[door], host, port }];
}
