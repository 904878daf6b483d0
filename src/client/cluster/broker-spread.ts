/**
 * Spreads clients over the brokers of the machines that they list, as `--brokers` needs. Each client
 * ranks those brokers at random, and moves its main connection to the first one that is up. So it
 * returns to a broker after a restart, and a new broker takes only its share of the clients.
 *
 * A client never moves to a host that it does not list. The operator may have chosen a load balancer,
 * or the brokers of one zone.
 */
import type { ClusterDescription } from '../../api/broker-api.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Random } from '../../platform/random.ts';
import { brokerUrl } from '../connection/broker-url.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { unlessAborted } from '../retry.ts';
import type { BrokerList } from './broker-list.ts';
import { directUrl, isBehindProxy, isExpectedBroker, partsOf } from './direct-address.ts';

/** After this many unusable brokers in a row, the client assumes a firewall and stops trying. */
const FAILURES_MAX = 3;
const RANK_MAX = 2 ** 30;
const NEVER = Infinity;

export interface SpreadHost {
  readonly random: Random;
  readonly brokers: Pick<BrokerList, 'listed' | 'isFallback'>;
  readonly open: (url: string, signal: AbortSignal) => Promise<FlotillaConnection>;
}

export class BrokerSpread {
  private readonly host: SpreadHost;
  private readonly ranks = new Map<NodeId, number>();
  private failures = 0;

  constructor(host: SpreadHost) {
    this.host = host;
  }

  /** The client never moves to this broker again. */
  exclude(broker: NodeId): void {
    this.ranks.set(broker, NEVER);
  }

  /** Undefined if the client should stay where it is. */
  targetIn(cluster: ClusterDescription, main: FlotillaConnection): NodeId | undefined {
    const { brokers } = this.host;
    if (this.failures >= FAILURES_MAX) return undefined;
    if (isBehindProxy(cluster, main.url) || brokers.isFallback(main.url)) return undefined;
    const listed = brokers.listed.map(partsOf);
    const candidates = cluster.brokers
      .filter(({ httpPort }) => httpPort > 0)
      .map((broker) => ({ ...broker, ...partsOf(brokerUrl(broker, cluster)) }))
      .filter(({ host }) => listed.some((one) => one.host === host));
    // A client that lists them all has already picked one at random.
    if (
      candidates.every((at) => listed.some((one) => one.host === at.host && one.port === at.port))
    )
      return undefined;
    const [first] = candidates
      .filter(({ isConnected, isDraining }) => isConnected && !isDraining)
      .map(({ nodeId }) => ({ nodeId, rank: this.rankOf(nodeId) }))
      .filter(({ rank }) => rank !== NEVER)
      .sort((a, b) => a.rank - b.rank);
    return first?.nodeId === cluster.nodeId ? undefined : first?.nodeId;
  }

  private rankOf(broker: NodeId): number {
    const rank = this.ranks.get(broker) ?? this.host.random.integer(0, RANK_MAX);
    this.ranks.set(broker, rank);
    return rank;
  }

  /** Connects to the broker that ranks first. Undefined if the client should stay. */
  async open(
    main: FlotillaConnection,
    signal: AbortSignal,
  ): Promise<FlotillaConnection | undefined> {
    const cluster = await unlessAborted(main.describeCluster(), signal);
    const target = this.targetIn(cluster, main);
    if (target === undefined) return undefined;
    let next: FlotillaConnection | undefined;
    try {
      next = await this.host.open(directUrl(cluster, main.url, target), signal);
      if (!isExpectedBroker(next, main, target)) throw new Error(`${next.url} is another broker.`);
      this.failures = 0;
      return next;
    } catch (error) {
      void next?.close();
      if (signal.aborted) throw error;
      this.failures += 1;
      this.exclude(target);
      throw error;
    }
  }
}
