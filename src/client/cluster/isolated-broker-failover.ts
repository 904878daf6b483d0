/** Finds the successor of a broker that seems to be cut off (isolated-broker-detector.ts). */
import type { ClusterDescription } from '../../api/broker-api.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Clock } from '../../platform/clock.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { reachesController } from '../../api/broker-choice.ts';
import { unlessAborted } from '../retry.ts';
import type { BrokerList } from './broker-list.ts';
import type { Dialer } from './dialer.ts';

/** A listed address may be a load balancer, which picks another broker the next time. */
const LISTED_ATTEMPTS = 3;
/** Two of the fallbacks may be the advertised addresses of the ends of a dead link. */
const FALLBACK_ATTEMPTS = 3;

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
  isolated: FlotillaConnection,
): Promise<FlotillaConnection> {
  const { dialer, brokers, clock, signal } = failover;
  let otherEnds: readonly NodeId[] = [];
  isolated.describeCluster().then(
    (cluster) => {
      const unlinked = disconnectedIn(cluster);
      if (2 * unlinked.length < cluster.brokers.length) otherEnds = unlinked;
    },
    () => undefined,
  );
  if (brokers.hasFallbacks()) {
    return openListedFirst(
      failover,
      (cluster) =>
        [isolated.hello.nodeId, ...otherEnds].includes(cluster.nodeId) &&
        disconnectedIn(cluster).length > 0,
    );
  }
  const connection = await dialer.open(signal);
  if (!otherEnds.includes(connection.hello.nodeId)) return connection;
  void connection.close();
  for (const { url } of [connection, isolated]) brokers.left(url, clock.monotonic());
  return dialer.open(signal);
}

/**
 * True if the broker that describes `cluster` lacks a link that the broker of `current` has. Neither
 * reaches a broker that is down, so that does not count.
 */
export async function lacksLinkOf(
  current: FlotillaConnection,
  cluster: ClusterDescription,
): Promise<boolean> {
  const unlinked = disconnectedIn(cluster);
  if (unlinked.length === 0) return false;
  const { brokers } = await current.describeCluster();
  return brokers.some(({ nodeId, isConnected }) => isConnected && unlinked.includes(nodeId));
}

function disconnectedIn({ brokers }: ClusterDescription): NodeId[] {
  return brokers.filter((one) => !one.isConnected).map((one) => one.nodeId);
}

/** Listed addresses that keep leading to a broker that is cut off count as unreachable. */
async function openListedFirst(
  { dialer, brokers, clock, signal }: Failover,
  lacksLink: LinkCheck,
): Promise<FlotillaConnection> {
  const keep = async (connection: FlotillaConnection): Promise<boolean> => {
    if (await keepUnlessCutOff(connection, signal, lacksLink)) return true;
    brokers.left(connection.url, clock.monotonic());
    return false;
  };
  for (let attempt = 0; attempt < LISTED_ATTEMPTS; attempt += 1) {
    const connection = await dialer.open(signal, { reusesToken: attempt > 0 });
    if (await keep(connection)) return connection;
  }
  for (let attempt = 0; attempt < FALLBACK_ATTEMPTS; attempt += 1) {
    const urls = (await brokers.urls(clock.monotonic())).filter((url) => brokers.isFallback(url));
    const connection = await dialer
      .open(signal, { urls, reusesToken: true })
      .catch(() => undefined);
    if (connection === undefined) break;
    if (await keep(connection)) return connection;
  }
  return dialer.open(signal);
}

/** True if the broker that gave this description has a dead link that rules it out. */
export type LinkCheck = (cluster: ClusterDescription) => boolean | Promise<boolean>;

/** Closes the connection and returns false if its broker lacks the controller or a link. */
export async function keepUnlessCutOff(
  connection: FlotillaConnection,
  signal: AbortSignal,
  lacksLink?: LinkCheck,
): Promise<boolean> {
  const isUsable = connection
    .describeCluster()
    .then(async (cluster) => reachesController(cluster) && !(await lacksLink?.(cluster)));
  if (await unlessAborted(isUsable, signal).catch(() => false)) return true;
  void connection.close();
  return false;
}
