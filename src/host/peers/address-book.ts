/**
 * Where each of the other brokers may be. No source is always right: a registered address may be one that only clients can
 * use, and that of `meta.properties` an old one. So each is tried in turn, and what works is kept.
 */
import type { NodeId } from '../../model/ids.ts';
import type { Address } from '../../platform/network.ts';

/** For one broker. Beyond that, the one that failed last is forgotten. */
const ADDRESSES_MAX = 8;

export class AddressBook {
  private readonly places = new Map<NodeId, readonly Address[]>();

  /** The next one to try comes first. */
  of(peer: NodeId): readonly Address[] {
    return this.places.get(peer) ?? [];
  }

  get all(): readonly Address[] {
    return [...this.places.values()].flat();
  }

  /** There is news of this address, or it works: it is the next one to try. */
  prefer(peer: NodeId, address: Address): void {
    const others = this.of(peer).filter((other) => !isSameAddress(other, address));
    this.places.set(peer, [address, ...others].slice(0, ADDRESSES_MAX));
  }

  forget(peer: NodeId): void {
    this.places.delete(peer);
  }

  /** The others come first now. */
  failed(peer: NodeId, address: Address): void {
    const [first, ...others] = this.of(peer);
    if (first !== undefined && isSameAddress(first, address)) {
      this.places.set(peer, [...others, first]);
    }
  }
}

export function isSameAddress(a: Address | undefined, b: Address | undefined): boolean {
  return a?.host === b?.host && a?.port === b?.port;
}
