/**
 * Moves a client from a working broker to a better one, in the background. In this order, those are:
 *
 * 1. a listed address, if the client is on a fallback;
 * 2. the broker that it ranks first on a listed host (broker-spread.ts);
 * 3. the address that it chose at random when it started. Otherwise a broker would have no clients
 *    after its restart, and a rolling restart would leave the load uneven.
 */
import type { ClusterDescription } from '../../api/broker-api.ts';
import type { NodeId } from '../../model/ids.ts';
import { retryInBackground } from '../../platform/background-retry.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import type { BrokerList } from './broker-list.ts';
import type { BrokerSpread } from './broker-spread.ts';
import type { Dialer, DialOptions } from './dialer.ts';
import { keepUnlessCutOff, lacksLinkOf } from './isolated-broker-failover.ts';

/**
 * Each attempt comes after one to two times a delay, so that clients move one by one. The delay
 * doubles from `msMin` to `msMax`.
 */
const FOR_BALANCE = { msMin: 30_000, msMax: 300_000 };
const FROM_FALLBACK = { msMin: 250, msMax: 5000 };

interface MoverHost extends Pick<DialOptions, 'platform' | 'logger'> {
  readonly brokers: BrokerList;
  readonly dialer: Dialer;
  /** False for a second connection, which stays with the broker of the first. */
  readonly spreads: boolean;
  /** Replaces the main connection. */
  readonly switchTo: (main: FlotillaConnection, next: FlotillaConnection) => void;
}

export class BrokerMover {
  private readonly host: MoverHost;
  private readonly spread: BrokerSpread | undefined;
  /** Always a listed address. Only the cluster knows whether another one is still a broker's. */
  private preferred: string | undefined;
  /** The main connection for which the loop runs. */
  private leaving: FlotillaConnection | undefined;

  constructor(host: MoverHost) {
    this.host = host;
    const { platform, brokers, dialer } = host;
    if (!platform.BrokerSpread || !host.spreads) return;
    this.spread = new platform.BrokerSpread({
      random: platform.random,
      brokers,
      open: (url, signal) => dialer.open(signal, { urls: [url] }),
    });
  }

  /** Called with the first address of each round of connection attempts. */
  dialing(url: string | undefined): void {
    if (this.preferred === undefined) this.prefer(url);
  }

  /** The client does not move back to a broker that it has found cut off. */
  exclude(url: string, broker: NodeId): void {
    if (url === this.preferred) this.preferred = undefined;
    this.spread?.exclude(broker);
  }

  /** Called for a new main connection, and again with each description of its cluster. */
  check(main: FlotillaConnection, cluster?: ClusterDescription): void {
    const isElsewhere = this.preferred !== undefined && this.preferred !== main.url;
    const hasBetter =
      isElsewhere ||
      this.host.brokers.isFallback(main.url) ||
      (cluster && this.spread?.targetIn(cluster, main)) !== undefined;
    if (hasBetter && this.leaving !== main) void this.move(main);
  }

  private async move(main: FlotillaConnection): Promise<void> {
    const { platform, brokers, logger, switchTo } = this.host;
    const { clock, random, onBug } = platform;
    const closed = new AbortController();
    const { signal } = closed;
    void main.closed.then(() => closed.abort());
    const delayOf = ({ msMin, msMax }: typeof FOR_BALANCE, attempt: number): number => {
      const ms = Math.min(msMin * 2 ** attempt, msMax);
      return random.integer(ms, 2 * ms);
    };
    const delayMs = (attempt: number): number =>
      delayOf(brokers.isFallback(main.url) ? FROM_FALLBACK : FOR_BALANCE, attempt);
    const warn = (error: unknown): void =>
      logger.warn(
        brokers.isFallback(main.url)
          ? 'Using an address that is not listed, because the listed ones fail'
          : 'Cannot move to the preferred broker; staying with this one',
        { broker: main.url, error: String(error) },
      );
    // The operator may have pointed a listed address at a new cluster, where the clients that missed
    // the outage already are. Few attempts may follow it, so that a brief mistake moves few clients.
    let [rareAttempts, mayMoveMs] = [0, clock.monotonic() + delayOf(FOR_BALANCE, 0)];
    this.leaving = main;
    await retryInBackground({ clock, signal, delayMs, warn, onBug }, async () => {
      const mayMove = clock.monotonic() >= mayMoveMs;
      if (mayMove) mayMoveMs = clock.monotonic() + delayOf(FOR_BALANCE, (rareAttempts += 1));
      const next = await this.openBest(main, signal, mayMove);
      if (next === undefined) return true;
      const lacksLink = (cluster: ClusterDescription) =>
        brokers.isFallback(main.url) &&
        cluster.clusterId === main.hello.clusterId &&
        lacksLinkOf(main, cluster);
      if (!(await keepUnlessCutOff(next, signal, lacksLink)))
        throw new Error(`${next.url} is cut off from other brokers.`);
      if (!brokers.isFallback(main.url)) this.prefer(next.url);
      switchTo(main, next);
      return true;
    });
    if (this.leaving === main) this.leaving = undefined;
  }

  /** Resolves with undefined if the client is already at the best address. */
  private async openBest(
    main: FlotillaConnection,
    signal: AbortSignal,
    mayMove: boolean,
  ): Promise<FlotillaConnection | undefined> {
    const { brokers, dialer, platform } = this.host;
    // A `brokers` function may list other addresses by now.
    const all = await brokers.urls(platform.clock.monotonic());
    if (brokers.isFallback(main.url)) {
      const urls = all.filter((url) => brokers.isListed(url));
      return dialer.open(signal, { urls, mayMove, reusesToken: true });
    }
    const ranked = await this.spread?.open(main, signal);
    if (ranked) return ranked;
    this.preferred = all.find((url) => url === this.preferred);
    if (this.preferred === undefined || this.preferred === main.url) return undefined;
    return dialer.open(signal, { urls: [this.preferred] });
  }

  private prefer(url: string | undefined): void {
    this.preferred = url !== undefined && this.host.brokers.isListed(url) ? url : undefined;
  }
}
