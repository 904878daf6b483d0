/**
 * Constants for the Kafka protocol over WebSocket, shared by the client and the broker
 * (docs/reference/websocket-protocol.md).
 *
 * Clients reach all brokers through one URL. Each broker therefore advertises a placeholder host
 * name, and a client selects the broker with a query parameter in that URL.
 */
export const KAFKA_SUBPROTOCOL = 'kafka';

/**
 * The query parameter that selects the target broker. Without it, any broker may serve the
 * connection.
 */
export const BROKER_PARAMETER = 'broker';

/**
 * The port that is advertised with a broker name. It is a placeholder, because clients require a
 * port.
 */
export const NAMED_BROKER_PORT = 9092;

/**
 * The maximum size of one WebSocket message. The Kafka byte stream may be split into messages
 * anywhere, so larger messages would gain nothing and would delay other messages.
 */
export const MESSAGE_BYTES_MAX = 1024 * 1024;

/**
 * The suffix of broker names. The `.invalid` domain never resolves (RFC 2606), so a client that
 * tries to use a broker name as a real host name cannot reach any machine.
 */
const DOMAIN = '.flotilla.invalid';

export function nameOfBroker(nodeId: number): string {
  return `broker-${nodeId}${DOMAIN}`;
}

/** Returns the node id in a name from `nameOfBroker`, or undefined for any other host name. */
export function brokerOfName(name: string): number | undefined {
  const digits = /^broker-(\d{1,10})\.flotilla\.invalid$/.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
