/** Says who a client is, behind every door. */
import type { ListenerKind } from './listeners.ts';

export interface Principal {
  /** The user's name without Kafka's prefix `User:`. */
  readonly name: string;
  /**
   * How the client showed that it is this one. `none`: the listener asks nobody. `silence`: it asked for a certificate, and
   * the client has shown none.
   */
  readonly shownBy: 'none' | 'silence' | 'certificate' | 'password' | 'token' | 'broker';
  /** The address of the client. */
  readonly host: string;
  readonly door: ListenerKind;
  /** The name of the listener through which it came. */
  readonly listener: string;
  /** Wall clock, ms since 1970. Undefined if it does not expire. */
  readonly expiresAtMs?: number;
  /** Only what one of these grants is allowed, and only if the principal itself may do it. Undefined: no narrower. */
  readonly grants?: readonly Grant[];
}

/** Narrows what a token may do to less than its issuer may. */
export interface Grant {
  readonly operations: readonly string[];
  /** A name, or a prefix that ends with `*`. */
  readonly topic?: string;
  readonly group?: string;
  readonly transactionalId?: string;
  /** Records with other keys are left out of reads and refused in writes. */
  readonly keyPrefix?: string;
  /** For reads and for writes, shared by all connections of the user with the same grants. */
  readonly bytesPerSecond?: number;
}

/** Kafka's name for a client that did not authenticate. */
export const ANONYMOUS = 'ANONYMOUS';

export function anonymous(client: Pick<Principal, 'host' | 'door' | 'listener'>): Principal {
  return { name: ANONYMOUS, shownBy: 'none', ...client };
}

/**
 * Who a client is when it connects: the user that its certificate names, if the listener asked for one. `ANONYMOUS`: it
 * asked in vain.
 */
export function newcomer(
  client: Pick<Principal, 'host' | 'door' | 'listener'>,
  certifiedName?: string,
): Principal {
  if (certifiedName === undefined) return anonymous(client);
  const shownBy = certifiedName === ANONYMOUS ? 'silence' : 'certificate';
  return { name: certifiedName, shownBy, ...client };
}
