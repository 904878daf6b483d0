import { listUsers as usersIn } from '../guard/users/user-entries.ts';
import { idFromWire, idToWire } from '../guard/users/user-wire.ts';
import { operation } from './operation.ts';
import { answerIn, emptyIn } from './wire-form.ts';

/** Tells nothing of their passwords. */
export const listUsers = operation({
  name: 'list-users',
  needs: 'describe',
  request: emptyIn('listUsers'),
  answer: answerIn(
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
    // Whoever has just changed something through another broker finds it.
    await caughtUp();
    return usersIn(image());
  },
});
