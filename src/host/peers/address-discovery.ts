/**
 * Discovers the addresses of the other brokers and shares them. The addresses registered in the
 * metadata are not enough, because they might be wrong, or the metadata leader might be
 * unreachable.
 *
 * When two brokers connect, each sends its own addresses, and the addresses at which it has
 * successfully reached other brokers. In a large cluster, those reports would grow with the cube of
 * its size. A broker there declines the ones that repeat the metadata, and asks a few peers for them
 * only while it cannot get the metadata.
 *
 * This broker also probes a peer's registered address if no broker has reached the peer there.
 * Otherwise, a wrong address could go unnoticed for months while an existing connection stays up.
 */
import { isAnyAddress, isLoopback } from '../../config/classify-listener-addresses.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Address } from '../../platform/network.ts';
import type { Random } from '../../platform/random.ts';
import { AddressBook, isSameAddress } from './address-book.ts';

export interface BrokerPlace {
  readonly nodeId: NodeId;
  readonly address: Address;
  /** With the sender's own address: it needs no reports of registered addresses. */
  readonly usesMetadata?: true;
}

export interface AddressDiscoveryModules {
  readonly clock: Clock;
  readonly random: Random;
  /** The brokers with an open connection, and the host that each is connected from. */
  readonly connected: () => ReadonlyMap<NodeId, string>;
  readonly hasCurrentMetadata: () => boolean;
  readonly send: (to: NodeId, places: readonly BrokerPlace[]) => void;
  /** Resolves to true if the peer answers at this address. */
  readonly ask: (peer: NodeId, address: Address) => Promise<boolean>;
}

const CHECK_MS = 30_000;
/**
 * The number of failed probes after which a peer's address is reported as unreachable. A single
 * failure may be a transient network problem.
 */
const FAILURES_SHOWN = 2;
/**
 * This broker reports its own address as unreachable if no peer has confirmed it after this many
 * checks. The number must be above 2, because peers need two check intervals to probe the address
 * and report back.
 */
const UNCONFIRMED_CHECKS_MAX = 5;
const HOSTS_OF_NEW_MAX = 100;
/** A broker with more peers declines reports, and asks this many at a time if it needs them. */
const REPORTING_PEERS_MAX = 8;
const REQUEST_REPORTS_MS = 2000;

export class AddressDiscovery {
  private readonly self: NodeId;
  private readonly modules: AddressDiscoveryModules;
  private readonly book = new AddressBook();
  private readonly registered = new Map<NodeId, Address>();
  /**
   * For each peer, an address that is known to work: some broker has reached the peer at that
   * address since the peer last connected.
   */
  private readonly reached = new Map<NodeId, Address>();
  /** The addresses that brokers announce for themselves. */
  private readonly announced = new Map<NodeId, readonly Address[]>();
  /** The number of failed probes of each registered address. */
  private readonly failures = new Map<NodeId, number>();
  private own: readonly Address[] = [];
  /**
   * The hosts of brokers that this broker has only heard about from its peers, and that are not in
   * its metadata yet. The handshake checks a connecting broker's certificate against the known
   * hosts, so `hosts()` must include these too.
   */
  private readonly hostsOfNew = new Set<string>();
  /** The connected peers that want reports of registered addresses too. */
  private readonly subscribers = new Set<NodeId>();
  /** The peers that this broker has asked for such reports since they connected. */
  private readonly reporters = new Set<NodeId>();
  private timer: Timer | undefined;
  private requestTimer: Timer | undefined;
  private stopped = false;

  constructor(self: NodeId, modules: AddressDiscoveryModules) {
    this.self = self;
    this.modules = modules;
    this.checkLater();
  }

  /** The peer's addresses, in the order to try them. */
  addressesOf(peer: NodeId): readonly Address[] {
    return this.book.of(peer);
  }

  /** All hosts known to run a broker of this cluster. */
  hosts(): ReadonlySet<string> {
    const addresses = [...this.own, ...this.registered.values(), ...this.book.all];
    return new Set([...addresses.map(({ host }) => host), ...this.hostsOfNew]);
  }

  /**
   * The brokers that cannot be reached at their registered address, each with that address. They
   * still have an open connection, but new connections fail. The map can include this broker
   * itself.
   */
  get unanswered(): ReadonlyMap<NodeId, Address> {
    const shown = [...this.failures].filter(
      ([peer, count]) => count >= (peer === this.self ? UNCONFIRMED_CHECKS_MAX : FAILURES_SHOWN),
    );
    return new Map(shown.map(([peer]) => [peer, this.registered.get(peer)!]));
  }

  /** Records the address at which the broker is registered in the cluster. */
  register(peer: NodeId, address: Address): void {
    if (isSameAddress(this.registered.get(peer), address)) return;
    this.registered.set(peer, address);
    this.failures.delete(peer);
    this.book.prefer(peer, address);
    if (this.isLarge && this.requestTimer === undefined) this.requestReportsLater();
  }

  /** Forgets a broker that left the cluster. */
  forget(peer: NodeId): void {
    this.registered.delete(peer);
    this.book.forget(peer);
    this.closed(peer);
  }

  /** Adds a candidate address for a peer, such as one stored in `meta.properties`. */
  suggest(peer: NodeId, address: Address): void {
    this.book.prefer(peer, address);
  }

  /** Records the result of dialing a peer. */
  called(peer: NodeId, address: Address, isReached: boolean): void {
    if (isReached)
      this.found(peer, address, (other) => other === peer || this.wants(other, peer, address));
    else this.book.failed(peer, address);
  }

  /** Sets this broker's own addresses and announces them to its peers. */
  announce(own: readonly Address[]): void {
    if (own.length === this.own.length && own.every((one, at) => isSameAddress(one, this.own[at])))
      return;
    this.own = own;
    this.registered.set(this.self, own[0]!);
    const connected = this.modules.connected();
    for (const peer of connected.keys()) this.notify(peer, this.ownAddresses(peer), connected);
  }

  opened(peer: NodeId): void {
    this.notify(peer, [...this.ownAddresses(peer), ...this.reportsFor(peer)]);
  }

  closed(peer: NodeId): void {
    this.reached.delete(peer);
    this.announced.delete(peer);
    this.subscribers.delete(peer);
    this.reporters.delete(peer);
    this.failures.delete(peer);
  }

  received(from: NodeId, places: readonly BrokerPlace[]): void {
    const connected = this.modules.connected();
    for (const { nodeId, address } of places) {
      if (nodeId === from) continue;
      if (nodeId === this.self || connected.has(nodeId)) this.note(nodeId, address);
      else if (this.registered.has(nodeId)) this.book.prefer(nodeId, address);
      else if (this.hostsOfNew.size < HOSTS_OF_NEW_MAX) this.hostsOfNew.add(address.host);
    }
    const host = connected.get(from);
    const own = places.filter(({ nodeId }) => nodeId === from);
    if (host === undefined || own.length === 0) return;
    const announced = own.map(({ address }) => seenFrom(host, address));
    this.announced.set(from, announced);
    if (own[0]!.usesMetadata !== true && !this.subscribers.has(from)) {
      this.subscribers.add(from);
      if (this.isLarge) this.notify(from, this.reportsFor(from));
    }
    // If the peer announces an address that differs from the one in the metadata, other brokers
    // might be unable to find the peer. So try the announced addresses, and pass on the one that
    // works.
    if (!isSameAddress(announced[0], this.registered.get(from)))
      void this.discover(from, announced);
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
    this.requestTimer?.cancel();
  }

  private get isLarge(): boolean {
    return this.registered.size > REPORTING_PEERS_MAX + 1;
  }

  private ownAddresses(to: NodeId): BrokerPlace[] {
    const usesMetadata = this.isLarge && !this.reporters.has(to);
    return this.own.map((address) => ({
      nodeId: this.self,
      address,
      ...(usesMetadata && { usesMetadata }),
    }));
  }

  private reportsFor(peer: NodeId): BrokerPlace[] {
    return [...this.modules.connected().keys()].flatMap((nodeId) => {
      const address = nodeId === peer ? undefined : this.reached.get(nodeId);
      return address !== undefined && this.wants(peer, nodeId, address)
        ? [{ nodeId, address }]
        : [];
    });
  }

  private wants(peer: NodeId, about: NodeId, address: Address): boolean {
    const isRegistered = isSameAddress(this.registered.get(about), address);
    return !isRegistered || !this.isLarge || this.subscribers.has(peer);
  }

  /** Repeats this broker's own addresses to a few more peers, now without `usesMetadata`. */
  private requestReportsLater(): void {
    if (this.stopped) return;
    const { clock, connected, hasCurrentMetadata } = this.modules;
    this.requestTimer = clock.setTimer(REQUEST_REPORTS_MS, () => {
      this.requestReportsLater();
      if (hasCurrentMetadata()) return;
      const others = [...connected().keys()].filter((peer) => !this.reporters.has(peer));
      for (const peer of others.slice(0, REPORTING_PEERS_MAX)) {
        this.reporters.add(peer);
        this.notify(peer, this.ownAddresses(peer));
      }
    });
  }

  /**
   * Sends broker addresses to a peer. If the peer is remote, other brokers' loopback addresses are
   * omitted, because they would refer to the wrong machine.
   */
  private notify(
    to: NodeId,
    places: readonly BrokerPlace[],
    connected = this.modules.connected(),
  ): void {
    const isNear = isLoopback(connected.get(to) ?? '');
    const useful = places.filter(
      ({ nodeId, address }) => isNear || nodeId === this.self || !isLoopback(address.host),
    );
    if (useful.length > 0) this.modules.send(to, useful);
  }

  /** By default, all peers are told, so that they need not probe the address themselves. */
  private found(peer: NodeId, address: Address, isTold = (_other: NodeId) => true): void {
    this.book.prefer(peer, address);
    if (!this.note(peer, address)) return;
    const connected = this.modules.connected();
    for (const other of connected.keys())
      if (isTold(other)) this.notify(other, [{ nodeId: peer, address }], connected);
  }

  /**
   * Records that the peer was reached at this address. Returns false if that adds no new
   * information.
   */
  private note(peer: NodeId, address: Address): boolean {
    const registered = this.registered.get(peer);
    if (isSameAddress(registered, address)) this.failures.delete(peer);
    const known = this.reached.get(peer);
    if (known !== undefined && [registered, address].some((one) => isSameAddress(known, one)))
      return false;
    this.reached.set(peer, address);
    return true;
  }

  private async discover(peer: NodeId, addresses: readonly Address[]): Promise<void> {
    for (const address of addresses) {
      if (isSameAddress(this.reached.get(peer), address)) return;
      if (!(await this.modules.ask(peer, address))) continue;
      if (this.modules.connected().has(peer)) this.found(peer, address);
      return;
    }
  }

  /**
   * Schedules the next check of the peers' registered addresses. The delay is random, so that the
   * brokers check at different times. The first broker to reach an address tells the others, which
   * then do not have to probe it.
   */
  private checkLater(): void {
    if (this.stopped) return;
    const { clock, random } = this.modules;
    this.timer = clock.setTimer(random.integer(CHECK_MS / 2, CHECK_MS), () => {
      void this.check().finally(() => this.checkLater());
    });
  }

  private async check(): Promise<void> {
    const own = this.registered.get(this.self);
    if (isSameAddress(this.reached.get(this.self), own)) this.failures.delete(this.self);
    else if (this.announced.size > 0) this.countFailure(this.self);
    for (const peer of this.modules.connected().keys()) {
      const address = this.registered.get(peer);
      const announced = this.announced.get(peer);
      if (address === undefined || announced === undefined) continue;
      if (isSameAddress(this.reached.get(peer), address)) this.failures.delete(peer);
      else if (await this.modules.ask(peer, address)) this.found(peer, address);
      else if (this.announced.get(peer) === announced) {
        this.countFailure(peer);
        if (!this.reached.has(peer)) await this.discover(peer, announced);
      }
    }
  }

  private countFailure(peer: NodeId): void {
    this.failures.set(peer, (this.failures.get(peer) ?? 0) + 1);
  }
}

/**
 * Replaces a wildcard or loopback host that a peer announced with the host from which it connected.
 * A broker that listens on such an address may not know the address that others use for its
 * machine.
 */
function seenFrom(host: string, { host: announced, port }: Address): Address {
  const isMeaningless = isAnyAddress(announced) || (isLoopback(announced) && !isLoopback(host));
  return isMeaningless ? { host, port } : { host: announced, port };
}
