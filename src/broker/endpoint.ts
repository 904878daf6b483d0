/** Where this broker is reached, from its settings and from the ports that its listeners got. */
import type { BrokerConfig } from '../config/values.ts';
import { isAnyAddress, isLoopback } from '../config/hosts.ts';
import { listenersOf } from '../config/listeners.ts';
import type { AdvertisedListener, BrokerAddresses, ListenerKind } from '../model/listeners.ts';
import type { MetaProperties } from '../storage/meta-properties.ts';

/** What the cluster is told; `host` is that of the listener for the other brokers. */
export type Endpoint = BrokerAddresses;

/** The ports of each kind of listener, in the order of the settings. A listener on port 0 got a free one. */
export type BoundPorts = Readonly<Record<ListenerKind, readonly number[]>>;

/** The host under which this broker was formatted, or else the one that its peer listener binds to. */
export function voterHostOf(config: BrokerConfig, meta: MetaProperties): string {
  const own = [...meta.voters, ...(meta.others ?? [])].find(({ nodeId }) => nodeId === meta.nodeId);
  return own?.host ?? config.peerHost;
}

/** `voterHost`: this broker's own among the voters, with which the others found it first. */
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
    // The others have found this broker by that name, and may not reach an address for clients.
    host:
      isNamed && isAnyAddress(config.peerHost)
        ? (advertised ?? voterHost)
        : hostOf(config.peerHost),
    httpPort: ports.http[0]!,
    ...(kafkaPort === undefined ? {} : { kafkaPort }),
    listeners,
  };
}

/** The host to announce if a listener is bound to every address of the machine. */
function hostForAll({ httpHost }: BrokerConfig, voterHost: string): string {
  if (!isAnyAddress(httpHost) && !isLoopback(httpHost)) return httpHost;
  return isAnyAddress(voterHost) ? 'localhost' : voterHost;
}
