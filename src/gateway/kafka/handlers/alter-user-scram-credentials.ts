/** AlterUserScramCredentials v0: each user has its own result. */
import { changeUsers } from '../../../broker/admin-operation-registry.ts';
import { BrokerError } from '../../../model/errors.ts';
import {
  SCRAM_KEY_BYTES,
  SCRAM_MECHANISMS,
  type ScramMechanism,
  type UserCredential,
  type UserId,
} from '../../../model/scram-user-credentials.ts';
import type { RequestBody } from '../../../protocol/kafka/api-registry.ts';
import { scramKeysOf } from '../../../protocol/scram-keys.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR, type Rejection } from '../error-codes.ts';

type Body = RequestBody<'AlterUserScramCredentials'>;
type Deletion = Body['deletions'][number];
type Upsertion = Body['upsertions'][number];

/**
 * All users are changed in one metadata write. With a separate write for each of 500 users, the
 * client would time out.
 */
export const alterUserScramCredentials: Handler<'AlterUserScramCredentials'> = async (
  { body: { deletions, upsertions } },
  { broker },
) => {
  const rejections = new Map<string, Rejection>();
  const taken = async <Wanted extends { readonly name: string }, Result>(
    wanted: readonly Wanted[],
    read: (one: Wanted) => Promise<Result>,
  ): Promise<Result[]> => {
    const results = wanted.map(async (one) => {
      try {
        return [await read(one)];
      } catch (error) {
        rejections.set(one.name, kafkaError(error));
        return [];
      }
    });
    return (await Promise.all(results)).flat();
  };
  const removed = await taken(deletions, async (one) => idOf(one));
  const set = await taken(upsertions, credentialOf);
  const isTaken = ({ user }: UserId): boolean => !rejections.has(user);
  const change = { set: set.filter(isTaken), removed: removed.filter(isTaken) };
  try {
    for (const { user, error } of await broker.ask(changeUsers, { ...change, each: true })) {
      rejections.set(user, kafkaError(error));
    }
  } catch (error) {
    const rejection = kafkaError(error);
    for (const { user } of [...change.removed, ...change.set]) rejections.set(user, rejection);
  }
  const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
  return {
    results: Array.from(users, (user) => ({
      user,
      ...(rejections.get(user) ?? { errorCode: NO_ERROR }),
    })),
  };
};

function idOf({ name: user, mechanism }: Deletion): UserId {
  return { user, mechanism: mechanismOf(mechanism) };
}

async function credentialOf(wanted: Upsertion): Promise<UserCredential> {
  const { iterations, salt, saltedPassword } = wanted;
  const id = idOf(wanted);
  const bytes = SCRAM_KEY_BYTES[id.mechanism];
  if (saltedPassword.length !== bytes) {
    const what = `A salted password for ${id.mechanism} has ${bytes} bytes, not ${saltedPassword.length}.`;
    throw new BrokerError('UNACCEPTABLE_CREDENTIAL', what);
  }
  const keys = await scramKeysOf(id.mechanism, new Uint8Array(saltedPassword));
  return { ...id, credential: { salt, iterations, ...keys } };
}

function mechanismOf(code: number): ScramMechanism {
  const mechanism = SCRAM_MECHANISMS[code - 1];
  if (mechanism !== undefined) return mechanism;
  const known = SCRAM_MECHANISMS.join(' and ');
  throw new BrokerError('UNSUPPORTED_SASL_MECHANISM', `Passwords are only supported for ${known}.`);
}
