import { listUsers as usersIn } from '../access-control/users/user-entries.ts';
import { idFromWire, idToWire } from '../access-control/users/scram-credential-codec.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, emptyIn } from './codecs.ts';

/** Lists the users without revealing anything about their passwords. */
export const listUsers = operation({
  name: 'list-users',
  needs: 'describe',
  request: emptyIn('listUsers'),
  answer: responseIn(
    'users',
    ({ users }) =>
      (users ?? []).map(({ id, iterations }) => ({
        ...idFromWire(id),
        iterations: iterations ?? 0,
      })),
    (users) => ({
      users: users.map(({ iterations, ...id }) => ({ id: idToWire(id), iterations })),
    }),
  ),
  execute: async ({ image, caughtUp }) => {
    // Catch up, so that a client sees a change that it has just made through another broker.
    await caughtUp();
    return usersIn(image());
  },
});
