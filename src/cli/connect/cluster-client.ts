/**
 * A connection to any one broker of a cluster, which reconnects when needed.
 *
 * `use` runs one operation and never retries it. If the broker may be cut off (api/broker-choice.ts),
 * the next call goes to another one. For operations that are safe to repeat, see retry-rules.ts.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { systemClock } from '../../client/system-clock.ts';
import { withTimeout } from '../../platform/timers.ts';
import { CliError } from '../cli-error.ts';
import type { ClusterAt } from './connect-to-cluster.ts';
import { isLoginRejected } from '../../client/login/password-logins.ts';
import { ISOLATION_ERRORS, reachesController } from '../../api/broker-choice.ts';
import { NoBrokerReachable } from './no-broker-reachable.ts';
import { isBrokerError } from './retry-rules.ts';

/** The part of a connection that this file needs. */
export interface Connection extends BrokerApi {
  readonly url: string;
  readonly hello?: { readonly clusterId: string; readonly user?: string };
  /** One second of the producer quota, or Infinity. */
  readonly writes?: { readonly windowBytes: number };
  readonly closed: Promise<string>;
  close(): Promise<void>;
}

export type Connect<C extends Connection = Connection> = (
  urls: readonly string[],
  clusterAt?: ClusterAt,
) => Promise<C>;

/** Runs one call on whichever broker is connected. */
export type UseBroker = <T>(call: (broker: BrokerApi) => Promise<T>) => Promise<T>;

interface Link<C extends Connection = Connection> {
  readonly opening: Promise<C>;
  /** Undefined until it is open. */
  url?: string;
  callsInFlight: number;
  isLeft: boolean;
}

const SILENCE_MS_MAX = 5000;
/** The other brokers get several times what the first one took to respond, within these bounds. */
const SEARCH_MS_MIN = 1000;
const SEARCH_MS_MAX = 2000;
const SEARCH_FACTOR = 4;
/** If no broker reaches a controller, a search for each retry would only slow the command down. */
const SEARCH_PAUSE_MS = 3000;

export class ClusterClient<C extends Connection = Connection> {
  readonly urls: readonly string[];
  private readonly connectAny: Connect<C>;
  private link: Link<C> | undefined;
  /** The URLs in the order in which they are tried. */
  private order: readonly string[];
  private searchAtMs = 0;
  /** The cluster that an address of the user led to last. */
  private clusterId: string | undefined;

  constructor(urls: readonly string[], connect: Connect<C>) {
    this.urls = urls;
    this.order = urls;
    this.connectAny = connect;
  }

  /** Adds brokers for when those that the user named fail. */
  addFallbacks(urls: Iterable<string>): void {
    this.order = [...new Set([...this.order, ...urls])];
  }

  /**
   * Opens a connection to the first of `urls` that responds. It skips an advertised address that
   * leads to another cluster, as `localhost` may at the near end of a tunnel.
   */
  async connect(urls: readonly string[]): Promise<C> {
    const isNamed = (url: string): boolean => this.urls.includes(url);
    const connection = await this.connectAny(urls, (url) =>
      isNamed(url) ? undefined : this.clusterId,
    );
    if (isNamed(connection.url)) this.clusterId = connection.hello?.clusterId;
    return connection;
  }

  /**
   * Runs `call` on the connected broker, and connects first if necessary. Rejects with the error
   * from `call`, or with NoBrokerReachable if no connection can be opened. In that case, the next
   * `use` tries to connect again.
   */
  async use<T>(call: (broker: C) => Promise<T>): Promise<T> {
    const link = (this.link ??= this.open());
    link.callsInFlight += 1;
    try {
      return await call(await link.opening);
    } catch (error) {
      if (isBrokerError(error) && ISOLATION_ERRORS.includes(error.errorName)) this.leave(link);
      throw error;
    } finally {
      link.callsInFlight -= 1;
      closeIfUnused(link);
    }
  }

  /** Like `use`, for a read that repeats. It also leaves a broker that has become silent or cut off. */
  async poll<T>(read: (broker: C) => Promise<T>): Promise<T> {
    const { link } = this;
    if (link !== undefined && this.urls.length > 1 && performance.now() >= this.searchAtMs) {
      await this.useUnlessSilent(async (broker) => {
        if (!reachesController(await broker.describeCluster())) this.leave(link);
      });
    }
    return await this.useUnlessSilent(read);
  }

  async close(): Promise<void> {
    const open = await this.link?.opening.catch(() => undefined);
    await open?.close();
  }

  private useUnlessSilent<T>(read: (broker: C) => Promise<T>): Promise<T> {
    const link = (this.link ??= this.open());
    return this.use((broker) =>
      withTimeout(systemClock, SILENCE_MS_MAX, read(broker), () => {
        this.leave(link);
        throw new NoBrokerReachable([broker.url]);
      }),
    );
  }

  private open(): Link<C> {
    const link: Link<C> = { opening: this.connectToBest(), callsInFlight: 0, isLeft: false };
    const forget = () => {
      if (this.link === link) this.link = undefined;
    };
    link.opening
      .then(({ url, closed }) => {
        link.url = url;
        return closed;
      })
      .then(forget, forget);
    return link;
  }

  /** Keeps the first broker that responds, unless it is cut off and another one is not. */
  private async connectToBest(): Promise<C> {
    const startedMs = performance.now();
    const first = await this.connect(this.order).catch((error: unknown) => {
      if (error instanceof CliError || isLoginRejected(error)) throw error;
      throw new NoBrokerReachable(this.urls, error);
    });
    if (this.order.length < 2 || startedMs < this.searchAtMs) return first;
    const scaledMs = SEARCH_FACTOR * (performance.now() - startedMs);
    const waitMs = Math.min(Math.max(SEARCH_MS_MIN, scaledMs), SEARCH_MS_MAX);
    if (await firstInCluster([Promise.resolve(first)], waitMs)) return first;
    const others = this.order.filter((url) => url !== first.url).map((url) => this.connect([url]));
    const best = (await firstInCluster(others, waitMs)) ?? first;
    if (best === first) this.searchAtMs = performance.now() + SEARCH_PAUSE_MS;
    for (const opening of [Promise.resolve(first), ...others])
      opening.then((one) => (one === best ? undefined : one.close())).catch(() => undefined);
    return best;
  }

  /**
   * Makes the next call go to another broker. Calls in flight on the current connection can still
   * complete.
   */
  private leave(link: Link<C>): void {
    const { order } = this;
    if (this.link !== link || order.length < 2) return;
    this.link = undefined;
    const next = order.indexOf(link.url ?? order[0]!) + 1;
    this.order = [...order.slice(next), ...order.slice(0, next)];
    link.isLeft = true;
  }
}

/** The first of these brokers to say that it reaches the controller. */
function firstInCluster<C extends Connection>(
  openings: readonly Promise<C>[],
  waitMs: number,
): Promise<C | undefined> {
  const checks = openings.map(async (opening) => {
    const connection = await opening;
    if (reachesController(await connection.describeCluster())) return connection;
    throw new Error('The broker does not reach the controller.');
  });
  return withTimeout(systemClock, waitMs, Promise.any(checks), () => undefined).catch(
    () => undefined,
  );
}

function closeIfUnused(link: Link): void {
  if (!link.isLeft || link.callsInFlight > 0) return;
  link.opening.then((connection) => connection.close()).catch(() => undefined);
}
