import { showUser } from '../../model/acl.ts';
import type { UserId, UserRefusal, UsersChange } from '../../model/scram-user-credentials.ts';
import { byUser, entriesOfChange, entriesOfEach } from '../access-control/users/user-entries.ts';
import {
  credentialFromWire,
  idFromWire,
  idToWire,
} from '../access-control/users/scram-credential-codec.ts';
import { errorResponseFromWire } from '../../api/wire/responses.ts';
import type { OperationContext } from './operation-context.ts';
import { changeEntries } from './change-entries.ts';
import { operation, type AuditedChange } from './define-admin-operation.ts';
import { responseIn, requestIn } from './codecs.ts';

interface ChangeUsersRequest extends UsersChange {
  /**
   * If true, an invalid change for one user does not block the others. By default, all changes are
   * applied or none.
   */
  readonly each?: boolean;
}

/** The number of user changes that is guaranteed to fit into one metadata record. */
const USERS_AT_ONCE = 500;

/**
 * Creates, updates and removes users. If the request sets `each`, the changes are applied
 * independently, and the result lists the users that could not be changed.
 */
export const changeUsers = operation({
  name: 'change-users',
  needs: 'alter',
  request: requestIn(
    'changeUsers',
    ({ set, removed, each, exist }): ChangeUsersRequest => ({
      set: (set ?? []).map(({ id, credential }) => ({
        ...idFromWire(id),
        credential: credentialFromWire(credential),
      })),
      removed: (removed ?? []).map(idFromWire),
      ...(each ? { each } : {}),
      ...(typeof exist === 'boolean' && { exist }),
    }),
    ({ set, removed, each, exist = null }) => ({
      exist,
      set: set.map(({ credential, ...id }) => ({ id: idToWire(id), credential })),
      removed: removed.map(idToWire),
      ...(each ? { each } : {}),
    }),
  ),
  answer: responseIn(
    'changed',
    ({ refused }): readonly UserRefusal[] =>
      (refused ?? []).map(({ user, error, message }) => ({
        user: user ?? '',
        error: errorResponseFromWire({ name: error ?? '', message: message ?? '' }),
      })),
    (rejections) => ({
      refused: rejections.map(({ user, error }) => {
        return { user, error: error.errorName, message: error.message };
      }),
    }),
  ),
  changesIn: ({ set, removed }, rejections) => {
    const refused = new Set(rejections.map(({ user }) => user));
    const isDone = ({ user }: UserId): boolean => !refused.has(user);
    return [
      ...set.filter(isDone).map((one) => changed('set', one)),
      ...removed.filter(isDone).map((one) => changed('remove', one)),
    ];
  },
  execute: async (broker, request) => {
    if (request.each === true) return changeEach(broker, request);
    await changeEntries(broker, (image) => entriesOfChange(image, request, broker.randomBytes));
    return [];
  },
});

async function changeEach(
  broker: OperationContext,
  change: UsersChange,
): Promise<readonly UserRefusal[]> {
  const users = [...byUser(change).values()];
  const refused: UserRefusal[] = [];
  for (let first = 0; first < users.length; first += USERS_AT_ONCE) {
    const some = users.slice(first, first + USERS_AT_ONCE);
    let latest: readonly UserRefusal[] = [];
    await changeEntries(broker, (image) => {
      const decided = entriesOfEach(image, some, broker.randomBytes);
      latest = decided.refusals;
      return decided.change;
    });
    refused.push(...latest);
  }
  return refused;
}

/** The audit entry contains nothing about the password. */
function changed(what: 'set' | 'remove', { user, mechanism }: UserId): AuditedChange {
  return ['user-changed', { operation: what, resource: showUser(user), mechanism }];
}
