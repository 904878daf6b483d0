/**
 * Finds out where the other brokers are, and tells them what it has found out. The metadata says it too, but a broker may
 * be unable to reach the one that leads it, and an address that was registered may be wrong.
 *
 * When a connection opens, each side says where it is itself, and where it has reached the others. Only an address at
 * which a broker has answered is passed on. If nobody has called a broker at its registered address, this one tries it:
 * connections may hold for months that could not be made again.
 */
import { isAnyAddress, isLoopback } from '../../config/hosts.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Address } from '../../platform/network.ts';
import type { Random } from '../../platform/random.ts';
import { AddressBook, isSameAddress } from './address-book.ts';

export interface BrokerPlace {
  readonly nodeId: NodeId;
  readonly address: Address;
}

export interface AddressDiscoveryModules {
  readonly clock: Clock;
  readonly random: Random;
  /** The brokers with an open connection, and from which host they are connected. */
  readonly connected: () => ReadonlyMap<NodeId, string>;
  readonly send: (to: NodeId, places: readonly BrokerPlace[]) => void;
  /** Whether this broker answers there. */
  readonly ask: (peer: NodeId, address: Address) => Promise<boolean>;
}

const CHECK_MS = 30_000;
/** One failure may be a moment of the network. */
const FAILURES_SHOWN = 2;
/** The others need the time of two checks to call this broker and to say so. */
const UNCALLED_SHOWN = 5;
const HOSTS_OF_NEW_MAX = 100;

export class AddressDiscovery {
  private readonly self: NodeId;
  private readonly modules: AddressDiscoveryModules;
  private readonly book = new AddressBook();
  private readonly registered = new Map<NodeId, Address>();
  /** Where somebody has reached a broker since it is connected. */
  private readonly reached = new Map<NodeId, Address>();
  /** What brokers say of themselves. Older versions say nothing. */
  private readonly said = new Map<NodeId, readonly Address[]>();
  /** How often nobody answered at the registered address. */
  private readonly failures = new Map<NodeId, number>();
  private own: readonly Address[] = [];
  /** The hosts of brokers that this one does not know yet, but others do. */
  private readonly hostsOfNew = new Set<string>();
  private timer: Timer | undefined;
  private stopped = false;

  constructor(self: NodeId, modules: AddressDiscoveryModules) {
    this.self = self;
    this.modules = modules;
    this.checkLater();
  }

  /** The next one to try comes first. */
  addressesOf(peer: NodeId): readonly Address[] {
    return this.book.of(peer);
  }

  /** All hosts at which there are brokers of this cluster, as far as this one has heard. */
  hosts(): ReadonlySet<string> {
    const addresses = [...this.own, ...this.registered.values(), ...this.book.all];
    return new Set([...addresses.map(({ host }) => host), ...this.hostsOfNew]);
  }

  /** Registered addresses at which their brokers do not answer, although they are connected. This one may be among them. */
  get unanswered(): ReadonlyMap<NodeId, Address> {
    const shown = [...this.failures].filter(
      ([peer, count]) => count >= (peer === this.self ? UNCALLED_SHOWN : FAILURES_SHOWN),
    );
    return new Map(shown.map(([peer]) => [peer, this.registered.get(peer)!]));
  }

  /** The cluster says that the broker is there. */
  register(peer: NodeId, address: Address): void {
    if (isSameAddress(this.registered.get(peer), address)) return;
    this.registered.set(peer, address);
    this.failures.delete(peer);
    this.book.prefer(peer, address);
  }

  /** Forgets a broker that left the cluster. */
  forget(peer: NodeId): void {
    this.registered.delete(peer);
    this.book.forget(peer);
    this.closed(peer);
  }

  /** Somebody else says so. */
  suggest(peer: NodeId, address: Address): void {
    this.book.prefer(peer, address);
  }

  /** This broker has called another one. */
  called(peer: NodeId, address: Address, isReached: boolean): void {
    if (isReached) this.found(peer, address);
    else this.book.failed(peer, address);
  }

  /** This broker is at these addresses, as far as it knows. */
  announce(own: readonly Address[]): void {
    if (own.length === this.own.length && own.every((one, at) => isSameAddress(one, this.own[at])))
      return;
    this.own = own;
    this.registered.set(this.self, own[0]!);
    for (const peer of this.modules.connected().keys()) this.tell(peer, this.ownPlaces());
  }

  opened(peer: NodeId): void {
    const others = [...this.modules.connected().keys()].filter((other) => other !== peer);
    const known = others.flatMap((nodeId) => {
      const address = this.reached.get(nodeId);
      return address === undefined ? [] : [{ nodeId, address }];
    });
    this.tell(peer, [...this.ownPlaces(), ...known]);
  }

  closed(peer: NodeId): void {
    this.reached.delete(peer);
    this.said.delete(peer);
    this.failures.delete(peer);
  }

  heard(from: NodeId, places: readonly BrokerPlace[]): void {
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
    const said = own.map(({ address }) => seenFrom(host, address));
    this.said.set(from, said);
    // The others may look for this broker. What the metadata says, they know already.
    if (!isSameAddress(said[0], this.registered.get(from))) void this.lookFor(from, said);
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
  }

  private ownPlaces(): BrokerPlace[] {
    return this.own.map((address) => ({ nodeId: this.self, address }));
  }

  /** What means this machine here means another one there. */
  private tell(to: NodeId, places: readonly BrokerPlace[]): void {
    const isNear = isLoopback(this.modules.connected().get(to) ?? '');
    const useful = places.filter(
      ({ nodeId, address }) => isNear || nodeId === this.self || !isLoopback(address.host),
    );
    if (useful.length > 0) this.modules.send(to, useful);
  }

  private found(peer: NodeId, address: Address): void {
    this.book.prefer(peer, address);
    if (!this.note(peer, address)) return;
    for (const other of this.modules.connected().keys()) {
      this.tell(other, [{ nodeId: peer, address }]);
    }
  }

  /** False if nothing new is known by it. */
  private note(peer: NodeId, address: Address): boolean {
    const registered = this.registered.get(peer);
    if (isSameAddress(registered, address)) this.failures.delete(peer);
    const known = this.reached.get(peer);
    if (known !== undefined && [registered, address].some((one) => isSameAddress(known, one)))
      return false;
    this.reached.set(peer, address);
    return true;
  }

  private async lookFor(peer: NodeId, addresses: readonly Address[]): Promise<void> {
    for (const address of addresses) {
      if (isSameAddress(this.reached.get(peer), address)) return;
      if (!(await this.modules.ask(peer, address))) continue;
      if (this.modules.connected().has(peer)) this.found(peer, address);
      return;
    }
  }

  /** Not at once and not together: most addresses are proved by the connections that the others make. */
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
    else if (this.said.size > 0) this.countFailure(this.self);
    for (const peer of this.modules.connected().keys()) {
      const address = this.registered.get(peer);
      const said = this.said.get(peer);
      if (address === undefined || said === undefined) continue;
      if (isSameAddress(this.reached.get(peer), address)) this.failures.delete(peer);
      else if (await this.modules.ask(peer, address)) this.found(peer, address);
      else if (this.said.get(peer) === said) {
        this.countFailure(peer);
        if (!this.reached.has(peer)) await this.lookFor(peer, said);
      }
    }
  }

  private countFailure(peer: NodeId): void {
    this.failures.set(peer, (this.failures.get(peer) ?? 0) + 1);
  }
}

/** A broker that listens on every address, or on its own machine only, may not know how others call that machine. */
function seenFrom(host: string, { host: said, port }: Address): Address {
  const isMeaningless = isAnyAddress(said) || (isLoopback(said) && !isLoopback(host));
  return isMeaningless ? { host, port } : { host: said, port };
}
