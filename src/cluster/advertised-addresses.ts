/**
 * Computes this broker's advertised addresses from its settings and the ports that its listeners
 * are bound to.
 */
import type { BrokerConfig } from '../config/resolved-config.ts';
import { isAnyAddress, isLoopback } from '../config/classify-listener-addresses.ts';
import { listenersOf } from '../config/listeners.ts';
import type {
  AdvertisedListener,
  BrokerAddresses,
  ListenerKind,
} from '../model/advertised-listeners.ts';
import type { MetaProperties } from '../storage/meta-properties.ts';

/**
 * The addresses that the broker registers with the cluster. `host` is the host of the peer
 * listener.
 */
export type Endpoint = BrokerAddresses;

/**
 * The bound ports of each kind of listener, in the order of the settings. For a listener configured
 * with port 0, this is the port that it was assigned.
 */
export type BoundPorts = Readonly<Record<ListenerKind, readonly number[]>>;

/**
 * Returns the host that was recorded for this broker when its data directory was formatted, or else
 * the host that its peer listener binds to.
 */
export function voterHostOf(config: BrokerConfig, meta: MetaProperties): string {
  const own = [...meta.voters, ...(meta.others ?? [])].find(({ nodeId }) => nodeId === meta.nodeId);
  return own?.host ?? config.peerHost;
}

/**
 * Returns the addresses that this broker advertises. `voterHost` is this broker's host name in the
 * voter list, which the other brokers used for their first connection to it.
 */
export function endpointOf(config: BrokerConfig, ports: BoundPorts, voterHost: string): Endpoint {
  const advertised = config.advertisedHost?.replaceAll(/[[\]]/g, '');
  const hostOf = (boundTo: string): string =>
    advertised ?? (isAnyAddress(boundTo) ? hostForAll(config, voterHost) : boundTo);
  const isNamed = !isAnyAddress(voterHost) && !isLoopback(voterHost);
  const listeners = (['http', 'kafka'] as const).flatMap((door) =>
    listenersOf(config, door).map(({ name, host, advertised }, at): AdvertisedListener => {
      return {
        door,
        name,
        host: advertised?.host ?? hostOf(host),
        port: advertised?.port ?? ports[door][at]!,
      };
    }),
  );
  const [kafkaPort] = ports.kafka;
  return {
    // The host at which other brokers connect to this broker. If the inter-broker listener is bound
    // to all interfaces and `advertised.host` is not set, use this broker's host name from the
    // voter list. The other brokers already connect to that name, whereas an address meant for
    // clients might be unreachable for them.
    host:
      isNamed && isAnyAddress(config.peerHost)
        ? (advertised ?? voterHost)
        : hostOf(config.peerHost),
    httpPort: ports.http[0]!,
    ...(kafkaPort === undefined ? {} : { kafkaPort }),
    listeners,
  };
}

/** The addresses that a broker with this configuration registers. */
export function addressesOf(
  config: BrokerConfig,
  voterHost = config.peerHost,
): Endpoint & { readonly peerPort: number } {
  const ports = {
    http: listenersOf(config, 'http').map(({ port }) => port),
    kafka: listenersOf(config, 'kafka').map(({ port }) => port),
  };
  const peerPort = config.advertisedPeerPort ?? config.peerPort;
  return { ...endpointOf(config, ports, voterHost), peerPort };
}

/** The host to advertise if a listener is bound to all interfaces. */
function hostForAll({ httpHost }: BrokerConfig, voterHost: string): string {
  if (!isAnyAddress(httpHost) && !isLoopback(httpHost)) return httpHost;
  return isAnyAddress(voterHost) ? 'localhost' : voterHost;
}
