/** DescribeUserScramCredentials v0: lists the mechanisms for which each user has a password. */
import { listUsers } from '../../../broker/admin-operation-registry.ts';
import { BrokerError } from '../../../model/errors.ts';
import { SCRAM_MECHANISMS, type UserEntry } from '../../../model/scram-user-credentials.ts';
import type { ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import { isNamedTwice } from '../deduplicate-topic-names.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

type Described = ResponseDraft<'DescribeUserScramCredentials'>['results'][number];

export const describeUserScramCredentials: Handler<'DescribeUserScramCredentials'> = async (
  { body },
  { broker },
) => {
  try {
    const known = byUser(await broker.ask(listUsers, {}));
    const requested = (body.users ?? []).map(({ name }) => name);
    const names = requested.length === 0 ? [...known.keys()] : [...new Set(requested)];
    const isTwice = isNamedTwice(requested);
    const results = names.map((user) => ({
      user,
      ...describe(user, isTwice(user), known.get(user)),
    }));
    return { errorCode: NO_ERROR, results };
  } catch (error) {
    return { ...kafkaError(error), results: [] };
  }
};

function describe(
  user: string,
  isDuplicate: boolean,
  entries: readonly UserEntry[] = [],
): Omit<Described, 'user'> {
  const reject = (error: BrokerError) => ({ ...kafkaError(error), credentialInfos: [] });
  if (isDuplicate) return reject(new BrokerError('DUPLICATE_RESOURCE'));
  if (entries.length === 0) {
    return reject(new BrokerError('RESOURCE_NOT_FOUND', `There is no user "${user}".`));
  }
  const credentialInfos = entries.map(({ mechanism, iterations }) => {
    return { mechanism: SCRAM_MECHANISMS.indexOf(mechanism) + 1, iterations };
  });
  return { errorCode: NO_ERROR, credentialInfos };
}

function byUser(entries: readonly UserEntry[]): ReadonlyMap<string, readonly UserEntry[]> {
  const users = new Map<string, UserEntry[]>();
  for (const entry of entries) {
    const others = users.get(entry.user);
    if (others === undefined) users.set(entry.user, [entry]);
    else others.push(entry);
  }
  return users;
}
