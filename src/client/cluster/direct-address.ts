/** When and where a client may connect to a broker that the application has not listed. */
import type { ClusterDescription } from '../../api/broker-api.ts';
import type { NodeId } from '../../model/ids.ts';
import { brokerUrl, schemeOf } from '../connection/broker-url.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';

/**
 * True if `mainUrl` looks like a proxy or a tunnel, which records and credentials must not bypass: it
 * differs from its broker's advertised address in more than the host, or only one of them is on
 * loopback.
 */
export function isBehindProxy(cluster: ClusterDescription, mainUrl: string): boolean {
  const advertised = advertisedUrl(cluster, mainUrl, cluster.nodeId);
  return advertised === undefined || shapeOf(mainUrl) !== shapeOf(advertised);
}

/** Returns the address that the client would also try if its configured brokers were down. */
export function directUrl(cluster: ClusterDescription, mainUrl: string, nodeId: NodeId): string {
  if (isBehindProxy(cluster, mainUrl)) throw new Error('The client is behind a proxy.');
  const url = advertisedUrl(cluster, mainUrl, nodeId);
  if (url === undefined) throw new Error(`Broker ${nodeId} advertises no address.`);
  return url;
}

/** An advertised address may lead to another broker. The dialer has checked the cluster. */
export function isExpectedBroker(
  { hello }: FlotillaConnection,
  { hello: main }: FlotillaConnection,
  nodeId: NodeId,
): boolean {
  return hello.nodeId === nodeId && hello.user === main.user;
}

function advertisedUrl(cluster: ClusterDescription, mainUrl: string, id: NodeId) {
  const broker = cluster.brokers.find((one) => one.nodeId === id && one.httpPort > 0);
  return broker && brokerUrl(broker, cluster, schemeOf(mainUrl));
}

function shapeOf(url: string): string {
  const { host, port, path } = partsOf(url);
  return [/^127\.[\d.]+$/.test(host), port, path].join(' ');
}

/** The usual spellings of one address have the same parts. */
export function partsOf(url: string): { host: string; port: string; path: string } {
  const [, host = '', port = schemeOf(url) === 'wss' ? '443' : '80', path = ''] =
    /^(?:\w+:\/\/)?(\[.*?\]|[^:/?]*)(?::(\d+))?(.*?)\/?$/.exec(url) ?? [];
  return { host: host.toLowerCase().replace(/^(?:localhost|\[::1\])$/, '127.0.0.1'), port, path };
}
