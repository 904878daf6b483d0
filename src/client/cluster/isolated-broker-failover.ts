/** Finds the successor of a broker that seems to be cut off (isolated-broker-detector.ts). */
import type { BrokerDescription } from '../../api/broker-api.ts';
import type { Clock } from '../../platform/clock.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import type { BrokerList } from './broker-list.ts';
import type { Dialer } from './dialer.ts';
import { keepUnlessCutOff } from './preferred-broker.ts';

/** A listed address may be a load balancer, which picks another broker the next time. */
const LISTED_ATTEMPTS = 3;
/** One of the fallbacks may be the advertised address of the broker that is cut off. */
const FALLBACK_ATTEMPTS = 2;

interface Failover {
  readonly dialer: Dialer;
  readonly brokers: BrokerList;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/**
 * If the broker that the client is leaving reaches a majority, a running broker that it does not
 * reach is at the other end of a dead link, and lacks leaders too. The client then tries the rest
 * first. Only the handshake tells which broker an address leads to.
 */
export async function openSuccessor(
  failover: Failover,
  isolatedUrl: string,
  isolated: FlotillaConnection | undefined,
): Promise<FlotillaConnection> {
  let brokers: readonly BrokerDescription[] = [];
  isolated?.describeCluster().then(
    (cluster) => (brokers = cluster.brokers),
    () => undefined,
  );
  const connection = await open(failover);
  const unlinked = brokers.filter((one) => !one.isConnected).map((one) => one.nodeId);
  if (2 * unlinked.length >= brokers.length || !unlinked.includes(connection.hello.nodeId))
    return connection;
  void connection.close();
  for (const url of [connection.url, isolatedUrl])
    failover.brokers.left(url, failover.clock.monotonic());
  return open(failover);
}

/** Listed addresses that keep leading to a broker without a controller count as unreachable. */
async function open({ dialer, brokers, clock, signal }: Failover): Promise<FlotillaConnection> {
  if (!brokers.hasFallbacks()) return dialer.open(signal);
  for (let attempt = 0; attempt < LISTED_ATTEMPTS; attempt += 1) {
    const connection = await dialer.open(signal);
    if (await keepUnlessCutOff(connection, signal)) return connection;
  }
  for (let attempt = 0; attempt < FALLBACK_ATTEMPTS; attempt += 1) {
    const urls = (await brokers.urls(clock.monotonic())).filter((url) => brokers.isFallback(url));
    const connection = await dialer.open(signal, { urls }).catch(() => undefined);
    if (connection === undefined) break;
    if (await keepUnlessCutOff(connection, signal)) return connection;
    brokers.left(connection.url, clock.monotonic());
  }
  return dialer.open(signal);
}
