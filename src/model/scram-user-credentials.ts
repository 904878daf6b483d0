/**
 * The users of a cluster. The stored credentials are sufficient to verify a password, but not to
 * log in.
 */
import { WILDCARD } from './acl.ts';
import type { BrokerError } from './errors.ts';
import { ANONYMOUS } from './principal.ts';

export const SCRAM_MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

export type ScramMechanism = (typeof SCRAM_MECHANISMS)[number];

/** The hash length of each mechanism. */
export const SCRAM_KEY_BYTES: Readonly<Record<ScramMechanism, number>> = {
  'SCRAM-SHA-256': 32,
  'SCRAM-SHA-512': 64,
};

/**
 * Kafka's minimum, default and maximum SCRAM iteration counts. The maximum limits the cost of a
 * PLAIN login, in which the broker has to hash the password itself.
 *
 * All users should have the same count. The broker sends the count to the client during a SCRAM
 * login, and fakes one for a user that does not exist. An unusual count would therefore reveal that
 * a user is real.
 */
export const SCRAM_ITERATIONS = { min: 4096, usual: 4096, max: 16_384 } as const;

/** A stored SCRAM credential, as defined in RFC 5802. */
export interface ScramCredential {
  readonly salt: Uint8Array;
  readonly iterations: number;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
}

/** Identifies one SCRAM credential. A user has a separate credential for each mechanism. */
export interface UserId {
  readonly user: string;
  readonly mechanism: ScramMechanism;
}

export interface UserCredential extends UserId {
  readonly credential: ScramCredential;
}

/** The non-secret part of a user's credential. */
export interface UserEntry extends UserId {
  readonly iterations: number;
}

export interface UsersChange {
  readonly set: readonly UserCredential[];
  /** The credentials to remove. Removing one that does not exist is an error. */
  readonly removed: readonly UserId[];
  /** Whether the users in `set` existed when the change was confirmed. It is refused otherwise. */
  readonly exist?: boolean;
}

/** The error for one user in a request that changes several users. */
export interface UserRefusal {
  readonly user: string;
  readonly error: BrokerError;
}

/** The read-only view of the user store that is used to authenticate clients. */
export interface Users {
  find(id: UserId): ScramCredential | undefined;
  /**
   * Returns the credential of an arbitrary user for this mechanism, if there is one. A login as an
   * unknown user is checked against a fake credential that imitates this one, so that clients
   * cannot tell which users exist.
   */
  sample(mechanism: ScramMechanism): ScramCredential | undefined;
  /**
   * A secret that all brokers share and no client knows. The fake credentials of unknown users are
   * derived from it.
   */
  readonly secret: Uint8Array;
  /**
   * Calls `removed` when the user no longer has any password. Returns a function that unsubscribes.
   */
  onRemoved(user: string, removed: () => void): () => void;
  /**
   * Resolves when all changes committed before the broker started have been applied. Rejects with a
   * BrokerError.
   */
  caughtUp(): Promise<void>;
  /** Says why a new user or password may be missing. Undefined if the users are current. */
  staleReason?(): string | undefined;
}

export function isScramMechanism(name: string): name is ScramMechanism {
  return (SCRAM_MECHANISMS as readonly string[]).includes(name);
}

const NAME_LENGTH_MAX = 255;

/** Says why a user cannot be added. Older versions accepted `*`, and such a user can still log in. */
export function userNameFault(name: string): string | undefined {
  if (name === WILDCARD) return 'A user cannot be named *, which stands for all users in ACLs.';
  if (isUserName(name) && name !== ANONYMOUS) return undefined;
  return 'A user needs a name of 1 to 255 printable characters, and it cannot be ANONYMOUS.';
}

/** No control characters: names are shown in logs and terminals. */
export function isUserName(name: string): boolean {
  return name.length <= NAME_LENGTH_MAX && /^[^\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]+$/u.test(name);
}
