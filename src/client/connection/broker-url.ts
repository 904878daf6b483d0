import type { BrokerDescription, ClusterDescription } from '../../api/broker-api.ts';

/**
 * Returns the WebSocket scheme that matches `url`. The client uses the same scheme for the other
 * brokers that it discovers through that URL.
 */
export function schemeOf(url: string): 'ws' | 'wss' {
  return /^(wss|https):/i.test(url) ? 'wss' : 'ws';
}

/** Returns the URL at which a broker accepts WebSockets, from the description of the cluster. */
export function brokerUrl(
  { host, httpPort }: Pick<BrokerDescription, 'host' | 'httpPort'>,
  { pathPrefix = '' }: Pick<ClusterDescription, 'pathPrefix'>,
  scheme: 'ws' | 'wss' = 'ws',
): string {
  const name = host.includes(':') ? `[${host}]` : host;
  return `${scheme}://${name}:${httpPort}${pathPrefix}`;
}
