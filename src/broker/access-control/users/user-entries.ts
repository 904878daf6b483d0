/** Stores users as metadata entries, one per user and SCRAM mechanism. */
import type { EntriesChange, Entry, EntryId } from '../../../metadata/entries.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import { BrokerError } from '../../../model/errors.ts';
import {
  isScramMechanism,
  SCRAM_ITERATIONS,
  SCRAM_KEY_BYTES,
  SCRAM_MECHANISMS,
  userNameFault,
  type ScramCredential,
  type ScramMechanism,
  type UserCredential,
  type UserEntry,
  type UserId,
  type UserRefusal,
  type UsersChange,
} from '../../../model/scram-user-credentials.ts';
import { decodeCredential, encodeCredential } from './scram-credential-codec.ts';

type Entries = Pick<MetadataImage, 'entries'>;

export const USER_KIND = 'user';
const SECRET: EntryId = { kind: 'secret', key: 'users' };
export const SECRET_BYTES = 32;
const SALT_BYTES = { min: 8, max: 255 } as const;

/** The key is unambiguous, because a mechanism name contains no space. */
function keyOf({ user, mechanism }: UserId): string {
  return `${mechanism} ${user}`;
}

function idOf(key: string): UserId | undefined {
  const mechanism = key.slice(0, key.indexOf(' '));
  const user = key.slice(mechanism.length + 1);
  return isScramMechanism(mechanism) ? { user, mechanism } : undefined;
}

export function listUsers(image: Entries): UserEntry[] {
  return [...image.entries(USER_KIND)].flatMap(([key, value]) => {
    const id = idOf(key);
    return id === undefined ? [] : [{ ...id, iterations: decodeCredential(value).iterations }];
  });
}

export function findCredential(image: Entries, id: UserId): ScramCredential | undefined {
  const value = image.entries(USER_KIND).get(keyOf(id));
  return value && decodeCredential(value);
}

/**
 * Returns the credential of any one user for this SCRAM mechanism. When an unknown user tries to
 * log in, the broker makes up a credential with the same salt format and iteration count, so that
 * the user appears to exist.
 */
export function anyCredential(
  image: Entries,
  mechanism: ScramMechanism,
): ScramCredential | undefined {
  for (const [key, value] of image.entries(USER_KIND)) {
    if (idOf(key)?.mechanism === mechanism) return decodeCredential(value);
  }
  return undefined;
}

export function secretOf(image: Entries): Uint8Array | undefined {
  return image.entries(SECRET.kind).get(SECRET.key);
}

/** Splits a request into one change per user. */
export function byUser({ set, removed }: UsersChange): ReadonlyMap<string, UsersChange> {
  const users = new Map<string, { set: UserCredential[]; removed: UserId[] }>();
  const of = (user: string) => {
    const wanted = users.getOrInsertComputed(user, () => ({ set: [], removed: [] }));
    return wanted;
  };
  for (const one of removed) of(one.user).removed.push(one);
  for (const one of set) of(one.user).set.push(one);
  return users;
}

/**
 * Combines the credential changes of several users into one metadata change. An invalid change is
 * left out and reported in `refusals`, so it does not block the other users.
 */
export function entriesOfEach(
  image: Entries,
  changes: readonly UsersChange[],
  randomBytes: (length: number) => Uint8Array,
): { readonly change: EntriesChange; readonly refusals: readonly UserRefusal[] } {
  const done: { set: UserCredential[]; removed: UserId[] } = { set: [], removed: [] };
  const refusals: UserRefusal[] = [];
  for (const { set, removed } of changes) {
    try {
      checkChange(image, { set, removed });
      done.set.push(...set);
      done.removed.push(...removed);
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error;
      refusals.push({ user: [...set, ...removed][0]!.user, error });
    }
  }
  return { change: entriesOfChange(image, done, randomBytes), refusals };
}

/** Throws a BrokerError if the change is invalid. */
function checkChange(image: Entries, { set, removed, exist }: UsersChange): void {
  const ids = [...set, ...removed];
  if (new Set(ids.map(keyOf)).size < ids.length) {
    throw new BrokerError('DUPLICATE_RESOURCE', 'The request changes the same password twice.');
  }
  for (const one of set) check(one);
  const hasPassword = ({ user }: UserId): boolean =>
    SCRAM_MECHANISMS.some((mechanism) => image.entries(USER_KIND).has(keyOf({ user, mechanism })));
  const changed = exist === undefined ? undefined : set.find((one) => hasPassword(one) !== exist);
  if (changed !== undefined) {
    throw new BrokerError(
      exist ? 'RESOURCE_NOT_FOUND' : 'DUPLICATE_RESOURCE',
      `The user "${changed.user}" was ${exist ? 'removed' : 'added'} in the meantime, so the password was not set.`,
    );
  }
  const missing = removed.find((id) => !image.entries(USER_KIND).has(keyOf(id)));
  if (missing === undefined) return;
  const { user, mechanism } = missing;
  const what = `There is no user "${user}" with a password for ${mechanism}.`;
  throw new BrokerError('RESOURCE_NOT_FOUND', what);
}

/** Throws a BrokerError if the change is invalid. */
export function entriesOfChange(
  image: Entries,
  change: UsersChange,
  randomBytes: (length: number) => Uint8Array,
): EntriesChange {
  checkChange(image, change);
  const { set, removed } = change;
  const entries = set.map((one): Entry => {
    return { kind: USER_KIND, key: keyOf(one), value: encodeCredential(one.credential) };
  });
  // When the first user is added, also create the secret from which fake salts are derived. A login
  // as an unknown user gets a fake salt, so that it looks the same as a login with a wrong
  // password.
  const needsSecret = set.length > 0 && secretOf(image) === undefined;
  const secret = needsSecret ? [{ ...SECRET, value: randomBytes(SECRET_BYTES) }] : [];
  return {
    set: [...entries, ...secret],
    removed: removed.map((id) => ({ kind: USER_KIND, key: keyOf(id) })),
  };
}

function check({ user, mechanism, credential }: UserCredential): void {
  const reject = (why: string): never => {
    throw new BrokerError('UNACCEPTABLE_CREDENTIAL', why);
  };
  const fault = userNameFault(user);
  if (fault !== undefined) reject(fault);
  const { salt, iterations, storedKey, serverKey } = credential;
  const { min, max } = SCRAM_ITERATIONS;
  if (iterations < min || iterations > max) {
    reject(`A password needs ${min} to ${max} iterations, not ${iterations}.`);
  }
  if (salt.length < SALT_BYTES.min || salt.length > SALT_BYTES.max) {
    reject(`A salt has ${SALT_BYTES.min} to ${SALT_BYTES.max} bytes, not ${salt.length}.`);
  }
  const bytes = SCRAM_KEY_BYTES[mechanism];
  if (storedKey.length !== bytes || serverKey.length !== bytes) {
    reject(`The keys for ${mechanism} have ${bytes} bytes each.`);
  }
}
