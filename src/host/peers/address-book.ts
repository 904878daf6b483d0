/**
 * Holds the candidate addresses of each peer. No source is always right: a registered address may
 * be reachable only by clients, and the one in `meta.properties` may be outdated. So the addresses
 * are tried one after another, and the one that works is kept.
 */
import type { NodeId } from '../../model/ids.ts';
import type { Address } from '../../platform/network.ts';

/**
 * The maximum number of addresses that are kept per broker. When the list is full, adding an
 * address drops the one that would be tried last.
 */
const ADDRESSES_MAX = 8;

export class AddressBook {
  private readonly addressesByNode = new Map<NodeId, readonly Address[]>();

  /** The peer's addresses, in the order to try them. */
  of(peer: NodeId): readonly Address[] {
    return this.addressesByNode.get(peer) ?? [];
  }

  get all(): readonly Address[] {
    return [...this.addressesByNode.values()].flat();
  }

  /**
   * Moves `address` to the front of the peer's list, so that it is tried first. Called for an
   * address that was just reported or that is known to work.
   */
  prefer(peer: NodeId, address: Address): void {
    const others = this.of(peer).filter((other) => !isSameAddress(other, address));
    this.addressesByNode.set(peer, [address, ...others].slice(0, ADDRESSES_MAX));
  }

  forget(peer: NodeId): void {
    this.addressesByNode.delete(peer);
  }

  /**
   * Called when a connection to `address` fails. If it is the peer's first address, it moves to the
   * end of the list, so that the next attempt uses another address.
   */
  failed(peer: NodeId, address: Address): void {
    const [first, ...others] = this.of(peer);
    if (first !== undefined && isSameAddress(first, address)) {
      this.addressesByNode.set(peer, [...others, first]);
    }
  }
}

export function isSameAddress(a: Address | undefined, b: Address | undefined): boolean {
  return a?.host === b?.host && a?.port === b?.port;
}
