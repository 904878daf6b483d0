/**
 * The broker addresses: the configured (listed) ones first, then those discovered from the cluster.
 *
 * Behind a proxy, or with `connectToLeaders: false`, every unlisted address is a fallback. The client
 * uses it only while no listed one can be reached.
 */
import type { ClusterDescription } from '../../api/broker-api.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Random } from '../../platform/random.ts';
import { absoluteUrl, type FlotillaConnection } from '../connection/open-connection.ts';
import { brokerUrl, schemeOf } from '../connection/broker-url.ts';
import { KafkaJSConnectionError, KafkaJSNonRetriableError } from '../errors.ts';
import type { BrokersFunction } from '../types/config.ts';
import { isBehindProxy } from './direct-address.ts';

/** How many discovered brokers are remembered. A client needs only one that responds. */
const LEARNED_MAX = 32;

/**
 * After the client switches away from a broker, that broker stays at the end of the list of
 * addresses to try for this long. Otherwise the client could alternate between two brokers that are
 * cut off from each other, and never try a third one that can reach both.
 */
const LEFT_MS = 60_000;

const LEARN_MS = 300_000;
const LEARN_AGAIN_MS = 5000;

type MetadataSource = Pick<FlotillaConnection, 'describeCluster' | 'url' | 'closed'>;

const SCHEMES = new Set(['ws', 'wss', 'http', 'https']);

/** What a client has learned from a cluster. The addresses are valid for that cluster only. */
export interface Discovery {
  readonly clusterId: Uuid;
  readonly urls: readonly string[];
  readonly isBehindProxy: boolean;
}

/** What any client of a `Kafka` object has discovered last. */
export interface LearnedBrokers {
  last?: Discovery;
}

export class BrokerList {
  /** The configured addresses, as of the last call of `urls`. */
  listed: readonly string[] = [];
  /** Undefined until the client knows its cluster. */
  discovery: Discovery | undefined;
  private readonly configured: readonly string[] | BrokersFunction;
  private readonly isSecure: boolean;
  private readonly random: Pick<Random, 'integer'>;
  private readonly shared: LearnedBrokers;
  private readonly keepsToListed: boolean;
  /**
   * Maps a broker's URL to the time until which that broker is tried last. The broker that the
   * client left first comes first.
   */
  private readonly avoidedUntilMs = new Map<string, number>();
  private lostUrl: string | undefined;
  private firstUrls: readonly string[];

  constructor(
    configured: readonly string[] | BrokersFunction,
    options: {
      isSecure: boolean;
      random: Pick<Random, 'integer'>;
      shared?: LearnedBrokers | undefined;
      keepsToListed?: boolean | undefined;
      /** The first attempt tries these addresses before the configured ones. */
      first?: Discovery | undefined;
    },
  ) {
    this.configured = configured;
    this.isSecure = options.isSecure;
    this.random = options.random;
    this.shared = options.shared ?? {};
    this.keepsToListed = options.keepsToListed ?? false;
    this.discovery = options.first;
    this.firstUrls = this.learned;
  }

  private get learned(): readonly string[] {
    return this.discovery?.urls ?? [];
  }

  isListed(url: string): boolean {
    return this.listed.includes(url);
  }

  isFallback(url: string): boolean {
    return (this.keepsToListed || this.discovery?.isBehindProxy === true) && !this.isListed(url);
  }

  hasFallbacks(): boolean {
    return this.learned.some((url) => this.isFallback(url));
  }

  /** Called for each new main connection. Forgets the addresses of any other cluster. */
  connected(clusterId: Uuid): void {
    if (clusterId === this.discovery?.clusterId) return;
    this.discovery = { isBehindProxy: false, ...this.discovery, clusterId, urls: [] };
  }

  /**
   * Adds the brokers that other clients have discovered, for a client that connects late, such as
   * the producer of dead letters. Call this only once the configured addresses have failed, because
   * they may be a slow proxy. A function is left alone, because it may have moved to another cluster.
   */
  widen(): void {
    if (typeof this.configured === 'function' || this.learned.length > 0) return;
    const { last } = this.shared;
    if (!this.discovery || this.discovery.clusterId === last?.clusterId) this.discovery = last;
  }

  /** Moves a broker to the end of the list of addresses to try, for a limited time. */
  left(url: string, nowMs: number, forMs = LEFT_MS): void {
    this.avoidedUntilMs.delete(url);
    this.avoidedUntilMs.set(url, nowMs + forMs);
  }

  isAvoided(url: string): boolean {
    return this.avoidedUntilMs.has(url);
  }

  /**
   * Moves an address whose connection has failed behind the other configured ones. It stays ahead
   * of the discovered ones, because it may be a load balancer and the only way to the brokers.
   */
  lost(url: string): void {
    this.lostUrl = url;
  }

  /**
   * Returns the addresses in the order to try them. The order is random, so that clients spread
   * over the brokers. Brokers that the client has switched away from come last, with the most
   * recent one at the very end. Fallbacks come after all the others, in the same order.
   */
  async urls(nowMs: number): Promise<string[]> {
    const given = await this.given();
    if (!Array.isArray(given)) {
      throw new KafkaJSNonRetriableError(
        "brokers must be an array of URLs, such as ['ws://127.0.0.1:8081'] or list.split(',').",
      );
    }
    const configured = given.map((url: string) => this.secured(absoluteUrl(url)));
    this.listed = configured;
    const all = [
      ...new Set([...this.firstUrls, ...this.shuffled(configured), ...this.shuffled(this.learned)]),
    ];
    this.firstUrls = [];
    for (const [url, untilMs] of this.avoidedUntilMs) {
      if (nowMs >= untilMs) this.avoidedUntilMs.delete(url);
    }
    const left = [...this.avoidedUntilMs.keys()].filter((url) => all.includes(url));
    return [...all.filter((url) => !left.includes(url)), ...left].sort(
      (a, b) => Number(this.isFallback(a)) - Number(this.isFallback(b)),
    );
  }

  /**
   * Returns the broker addresses from the `brokers` option.
   *
   * The option can be a function, which might fail temporarily or return no addresses. In that
   * case, the result is an empty list, and the client uses the brokers that it discovered earlier.
   * If it has discovered none, this method throws a retriable error.
   */
  private async given(): Promise<readonly string[]> {
    const { configured } = this;
    if (typeof configured !== 'function') return configured;
    let why = 'an empty list';
    try {
      const urls = await configured();
      if (urls.length > 0) return urls;
    } catch (error) {
      why = String(error);
    }
    if (this.learned.length > 0) return [];
    throw new KafkaJSConnectionError(`The function \`brokers\` returned no brokers: ${why}.`);
  }

  /**
   * Periodically fetches the broker list while the connection is open, so the client keeps working
   * if the configured brokers are gone but others are up.
   */
  follow(
    connection: MetadataSource,
    clock: Clock,
    described?: (cluster: ClusterDescription) => unknown,
  ): void {
    let timer: Timer | undefined;
    const learn = async (): Promise<void> => {
      const cluster = await connection.describeCluster().catch(() => undefined);
      // A broker that has just started may not know the other brokers yet. In that case, ask again
      // sooner.
      const hasLearned = cluster === undefined || this.learn(cluster, connection.url);
      if (cluster) described?.(cluster);
      timer = clock.setTimer(hasLearned ? LEARN_MS : LEARN_AGAIN_MS, () => void learn());
      if (isClosed) timer.cancel();
    };
    let isClosed = false;
    void learn();
    void connection.closed.then(() => {
      isClosed = true;
      timer?.cancel();
    });
  }

  /**
   * Stores the URLs of the brokers in a cluster description. They get the same URL scheme as
   * `from`, the URL that the description came from. If the description has no broker that this
   * client can connect to, or is that of a cluster that the client has left, keeps the old list.
   * Returns false unless the description was complete enough to tell whether `from` is a proxy.
   */
  learn(cluster: ClusterDescription, from: string): boolean {
    const { discovery } = this;
    const scheme = schemeOf(from);
    // Port 0 means that the broker has no listener of the kind that this client uses.
    const reachable = cluster.brokers.filter(({ httpPort }) => httpPort > 0);
    if (reachable.length === 0 || cluster.clusterId !== discovery?.clusterId) return false;
    const hasOwnAddress = reachable.some(({ nodeId }) => nodeId === cluster.nodeId);
    this.shared.last = this.discovery = {
      clusterId: cluster.clusterId,
      urls: reachable.slice(0, LEARNED_MAX).map((broker) => brokerUrl(broker, cluster, scheme)),
      isBehindProxy:
        hasOwnAddress && this.isListed(from)
          ? isBehindProxy(cluster, from)
          : discovery.isBehindProxy,
    };
    return hasOwnAddress;
  }

  private shuffled(urls: readonly string[]): string[] {
    const shuffled = urls.slice(0, 1);
    for (const url of urls.slice(1))
      shuffled.splice(this.random.integer(0, shuffled.length), 0, url);
    return shuffled.sort((a, b) => Number(a === this.lostUrl) - Number(b === this.lostUrl));
  }

  private secured(url: string): string {
    const scheme = /^(\w+):\/\//.exec(url)?.[1]?.toLowerCase();
    // `url` is undefined if the application took it from an unset environment variable. Reject it
    // here, to avoid a slow DNS lookup for ws://undefined.
    if (!url || /^\/(?!\/)/.test(url) || (scheme !== undefined && !SCHEMES.has(scheme))) {
      throw new KafkaJSNonRetriableError(
        `"${url}" is not a broker address; use one such as ws://127.0.0.1:8081.`,
      );
    }
    return this.isSecure && scheme === undefined ? `wss://${url}` : url;
  }
}
