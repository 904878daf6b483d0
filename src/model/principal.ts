/** A client's identity, on any listener. */
import type { ListenerKind } from './advertised-listeners.ts';

export interface Principal {
  /** The user's name without Kafka's prefix `User:`. */
  readonly name: string;
  /**
   * How the client authenticated. `none` means that the listener requires no authentication.
   * `silence` means that the listener requested a certificate and the client presented none.
   */
  readonly shownBy: 'none' | 'silence' | 'certificate' | 'password' | 'token' | 'broker';
  /** The address of the client. */
  readonly host: string;
  readonly door: ListenerKind;
  /** The name of the listener that the client connected to. */
  readonly listener: string;
  /** When the login expires, in epoch milliseconds. Undefined if it does not expire. */
  readonly expiresAtMs?: number;
  /**
   * If set, these grants further restrict the principal. An operation then needs both a matching
   * grant and the principal's own permission.
   */
  readonly grants?: readonly Grant[];
}

/**
 * One permission that a token carries. A token's grants can only narrow the permissions of its
 * user, never extend them.
 */
export interface Grant {
  readonly operations: readonly string[];
  /** The topic that the grant covers: either a name, or a prefix that ends with `*`. */
  readonly topic?: string;
  readonly group?: string;
  readonly transactionalId?: string;
  /**
   * Limits the grant to records whose key starts with this prefix. Other records are omitted from
   * reads and rejected in writes.
   */
  readonly keyPrefix?: string;
  /** Like `keyPrefix`, but the whole key must match. A grant has at most one of the two. */
  readonly key?: string;
  /**
   * A rate limit for reads and for writes. It is shared by all of the user's connections that have
   * the same grants.
   */
  readonly bytesPerSecond?: number;
}

/** The user name that Kafka gives to an unauthenticated client. */
export const ANONYMOUS = 'ANONYMOUS';

export function anonymous(client: Pick<Principal, 'host' | 'door' | 'listener'>): Principal {
  return { name: ANONYMOUS, shownBy: 'none', ...client };
}

/**
 * Returns the principal of a newly connected client. `certifiedName` is the user name in the
 * client's certificate. It is undefined if the listener requested no certificate, and `ANONYMOUS`
 * if the listener requested one but the client sent none.
 */
export function initialPrincipal(
  client: Pick<Principal, 'host' | 'door' | 'listener'>,
  certifiedName?: string,
): Principal {
  if (certifiedName === undefined) return anonymous(client);
  const shownBy = certifiedName === ANONYMOUS ? 'silence' : 'certificate';
  return { name: certifiedName, shownBy, ...client };
}

/** The claim of a token that lists its grants. */
export const GRANTS_CLAIM = 'flotilla_grants';
