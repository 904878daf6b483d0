import type { BrokerDescription, ClusterDescription } from '../../broker/api.ts';

/** The scheme of the other brokers' URLs is that of the broker which named them. */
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
