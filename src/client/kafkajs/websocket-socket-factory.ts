/**
 * A kafkajs socket factory that routes every connection through one WebSocket URL
 * (docs/guides/kafkajs-over-websocket.md).
 *
 * Brokers are advertised under placeholder host names, such as `broker-2.flotilla.invalid`. When
 * kafkajs connects to such a host, the factory adds that broker's id to the URL.
 */
import { BROKER_PARAMETER, brokerOfName } from '../../protocol/kafka/web-socket-constants.ts';
import type { StandardWebSocket } from '../browser/browser-socket.ts';
import { KafkaSocket, type KafkaSocketOptions } from './kafka-socket.ts';

/** The relevant fields of kafkajs's ISocketFactoryArgs. */
export interface SocketRequest {
  readonly host: string;
  readonly port: number;
  /**
   * The TLS options, such as certificates, which apply only in Node. The URL determines whether TLS
   * is used.
   */
  readonly ssl?: object;
  readonly onConnect: () => void;
}

/** Opens WebSockets, and converts their messages to Buffers. */
interface Platform {
  readonly open: (url: string, ssl: object | undefined) => StandardWebSocket;
  readonly toBuffer: KafkaSocketOptions['toBuffer'];
}

export function createSocketFactory(
  urls: string | readonly string[],
  { open, toBuffer }: Platform,
): (request: SocketRequest) => KafkaSocket {
  const all = (Array.isArray(urls) ? urls : [urls]).map(checkedUrl);
  if (all.length === 0)
    throw new TypeError('socketFactory needs a URL, such as ws://localhost:8081.');
  // The index of the URL that most recently accepted a connection. New connections try that URL
  // first, so that they do not wait for a broker that is down.
  let first = 0;
  return ({ host, onConnect, ssl }) => {
    const broker = brokerOfName(host);
    const socket = new KafkaSocket({
      urls: all.map((url) => urlFor(url, broker)),
      first,
      open: (url) => open(url, ssl),
      toBuffer,
      opened: (at) => (first = at),
    });
    return socket.once('connect', onConnect);
  };
}

/**
 * Parses a ws: or wss: URL, and throws for anything else. The parameter is `unknown` because a
 * JavaScript caller might pass `undefined`, for example from an unset environment variable.
 */
function checkedUrl(url: unknown): URL {
  const parsed = typeof url === 'string' && URL.canParse(url) ? new URL(url) : undefined;
  if (parsed?.protocol === 'ws:' || parsed?.protocol === 'wss:') return parsed;
  throw new TypeError(
    `socketFactory needs a URL such as ws://localhost:8081, not "${String(url)}".`,
  );
}

function urlFor(url: URL, broker: number | undefined): string {
  if (broker === undefined) return url.href;
  const named = new URL(url);
  named.searchParams.set(BROKER_PARAMETER, String(broker));
  return named.href;
}
