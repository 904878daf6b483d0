/** Where the brokers are: the configured ones first, then those that a broker told of. */
import type { ClusterDescription } from '../../broker/api.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { brokerUrl, schemeOf } from '../connection/broker-url.ts';
import { KafkaJSConnectionError, KafkaJSNonRetriableError } from '../errors.ts';
import type { BrokersFunction } from '../types/config.ts';

/** How many announced brokers are remembered. A client needs only one that answers. */
const LEARNED_MAX = 32;

/** Two brokers that are cut off from each other would send a client to and fro, past the one that hears both. */
const LEFT_MS = 60_000;

const LEARN_MS = 300_000;
const LEARN_AGAIN_MS = 5000;

type Teller = Pick<FlotillaConnection, 'describeCluster' | 'url' | 'closed'>;

const SCHEMES = new Set(['ws', 'wss', 'http', 'https']);

export class BrokerList {
  private readonly configured: readonly string[] | BrokersFunction;
  private readonly isSecure: boolean;
  private learned: readonly string[] = [];
  private rotation = 0;
  /** When the client left each broker, in this order. */
  private readonly leftAtMs = new Map<string, number>();

  constructor(configured: readonly string[] | BrokersFunction, options: { isSecure: boolean }) {
    this.configured = configured;
    this.isSecure = options.isSecure;
  }

  /** Moves a broker to the end of the list for a while. */
  left(url: string, nowMs: number): void {
    this.leftAtMs.delete(url);
    this.leftAtMs.set(url, nowMs);
  }

  /** Another one stands first each time; those that were left stand last, the one that was left last behind the others. */
  async urls(nowMs: number): Promise<string[]> {
    const given = await this.given();
    if (!Array.isArray(given)) {
      throw new KafkaJSNonRetriableError(
        'No brokers are configured; set `brokers` to one or more URLs, such as ws://127.0.0.1:8081.',
      );
    }
    const start = this.rotation % given.length;
    this.rotation += 1;
    const rotated = [...given.slice(start), ...given.slice(0, start)].map((url) =>
      this.secured(url),
    );
    const all = [...new Set([...rotated, ...this.learned])];
    for (const [url, atMs] of this.leftAtMs) {
      if (nowMs - atMs >= LEFT_MS) this.leftAtMs.delete(url);
    }
    const left = [...this.leftAtMs.keys()].filter((url) => all.includes(url));
    return [...all.filter((url) => !left.includes(url)), ...left];
  }

  /** The function may ask what is down for a while. Then there are the brokers that were told of, or the next try. */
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
    throw new KafkaJSConnectionError(`The function \`brokers\` gave no broker: ${why}.`);
  }

  /**
   * Asks it for all brokers, now and again while it is open. So the client survives when those that are configured are gone
   * but others live.
   */
  follow(connection: Teller, clock: Clock): void {
    let timer: Timer | undefined;
    const learn = async (): Promise<void> => {
      const cluster = await connection.describeCluster().catch(() => undefined);
      // One that has just started does not know its cluster yet.
      const isTold = cluster === undefined || this.learn(cluster, connection.url);
      timer = clock.setTimer(isTold ? LEARN_MS : LEARN_AGAIN_MS, () => void learn());
      if (isClosed) timer.cancel();
    };
    let isClosed = false;
    void learn();
    void connection.closed.then(() => {
      isClosed = true;
      timer?.cancel();
    });
  }

  /** With the scheme of the connection over which they were told. False if there are none: then the old ones stay. */
  learn(cluster: Pick<ClusterDescription, 'brokers' | 'pathPrefix'>, from: string): boolean {
    const scheme = schemeOf(from);
    // Port 0: the broker has no listener of the kind through which this client came.
    const reachable = cluster.brokers.filter(({ httpPort }) => httpPort > 0);
    if (reachable.length === 0) return false;
    this.learned = reachable
      .slice(0, LEARNED_MAX)
      .map((broker) => brokerUrl(broker, cluster, scheme));
    return true;
  }

  private secured(url: string): string {
    const scheme = /^(\w+):\/\//.exec(url)?.[1]?.toLowerCase();
    // Also an environment variable that is not set: ws://undefined would be looked up for a while.
    if (!url || (scheme !== undefined && !SCHEMES.has(scheme))) {
      throw new KafkaJSNonRetriableError(
        `"${url}" is not a broker address; use one such as ws://127.0.0.1:8081.`,
      );
    }
    return this.isSecure && scheme === undefined ? `wss://${url}` : url;
  }
}
