/** Adds users, changes their passwords, and removes them. */
import { useMemo } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { countOf } from '../../base/format-units.ts';
import { USER_PREFIX } from '../../model/acl.ts';
import type { UserEntry } from '../../model/scram-user-credentials.ts';
import { FormDialog } from '../components/form-dialog.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { administer } from '../broker-client/call-admin-operation.ts';
import { href } from '../router.ts';
import { credentialsOf, suggestedPassword } from './derive-scram-credentials.ts';
import { faultOfNewName, nameOf, type Person } from './users.ts';

export function NewUser({
  users,
  onClose,
}: {
  /**
   * The existing users, against which the new name is checked. Undefined if the user list is
   * unavailable.
   */
  readonly users: readonly UserEntry[] | undefined;
  readonly onClose: () => void;
}) {
  const name = useSignal('');
  const fault = faultOfNewName(name.value, users);
  return (
    <FormDialog
      title="New user"
      action="Add the user"
      isIncomplete={fault !== undefined}
      onClose={onClose}
      submit={async (text) => {
        const user = text('name').trim();
        await setPassword(user, text('password'));
        return href`/access/${USER_PREFIX + user}`;
      }}
    >
      <label>
        Name
        <input
          name="name"
          required
          autofocus
          autocomplete="off"
          spellcheck={false}
          onInput={({ currentTarget }) => (name.value = currentTarget.value)}
        />
      </label>
      {fault !== undefined && (
        <p class="field-error" role="alert">
          {fault}
        </p>
      )}
      <PasswordField />
    </FormDialog>
  );
}

export function NewPassword({
  user,
  onClose,
}: {
  readonly user: string;
  readonly onClose: () => void;
}) {
  return (
    <FormDialog
      title={`New password for ${user}`}
      action="Change the password"
      kind="danger"
      onClose={onClose}
      submit={(text) => setPassword(user, text('password'))}
    >
      <p>
        Clients that log in as{' '}
        <strong>
          <UserText text={user} />
        </strong>{' '}
        with the old password can no longer connect. Existing connections stay open.
      </p>
      <PasswordField />
    </FormDialog>
  );
}

function PasswordField() {
  const suggested = useMemo(suggestedPassword, []);
  return (
    <label>
      Password
      <input
        name="password"
        required
        autocomplete="off"
        spellcheck={false}
        class="mono"
        defaultValue={suggested}
      />
      <span class="quiet">
        Save it now. It is never sent to the broker and cannot be shown again.
      </span>
    </label>
  );
}

async function setPassword(user: string, password: string): Promise<void> {
  const set = await credentialsOf(user, password);
  await administer({ changeUsers: { set } });
}

export function RemoveUser({
  person,
  onClose,
}: {
  readonly person: Person;
  readonly onClose: () => void;
}) {
  const { principal, mechanisms, acls } = person;
  const user = nameOf(principal);
  return (
    <FormDialog
      title={`Remove ${user}?`}
      action="Remove the user"
      kind="danger"
      onClose={onClose}
      submit={async (text) => {
        const removed = mechanisms.map((mechanism) => ({ user, mechanism }));
        await administer({ changeUsers: { removed } });
        if (text('acls') !== '') await administer({ deleteAcls: { acls: [...acls] } });
        return '/access';
      }}
    >
      <p>
        Clients can no longer log in with this user's password, and their connections are closed
        immediately.
      </p>
      {acls.length > 0 && (
        <label class="check">
          <input type="checkbox" name="acls" defaultChecked />
          Also remove its {countOf(acls.length, 'permission')}. Otherwise, a new user with this name
          inherits them.
        </label>
      )}
    </FormDialog>
  );
}
