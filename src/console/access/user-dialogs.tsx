/** Adds users, changes their passwords, and removes them. */
import { useMemo } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { countOf } from '../../base/format-units.ts';
import { quotaToWire } from '../../api/wire/quota-codec.ts';
import { QUOTA_LIMITS } from '../../model/quotas.ts';
import { connection } from '../broker-client/broker-connection.ts';
import { untilListed, useUsers } from './use-access.ts';
import { USER_PREFIX, WILDCARD } from '../../model/acl.ts';
import type { UserEntry } from '../../model/scram-user-credentials.ts';
import { CheckBox, FormDialog } from '../components/form-dialog.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { administer } from '../broker-client/call-admin-operation.ts';
import { href } from '../router.ts';
import { credentialsOf, suggestedPassword } from './derive-scram-credentials.ts';
import { faultOfNewName, type Person } from './users.ts';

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
  const listed = useUsers();
  const fault = faultOfNewName(name.value, users);
  return (
    <FormDialog
      title="New user"
      action="Add the user"
      refusal={fault}
      onClose={onClose}
      submit={async (text) => {
        const user = text('name').trim();
        await setPassword(user, text('password'), false);
        await untilListed(listed, user, true);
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
      submit={(text) => setPassword(user, text('password'), true)}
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

async function setPassword(user: string, password: string, exist: boolean): Promise<void> {
  const set = await credentialsOf(user, password);
  await administer({ changeUsers: { set, exist } });
}

export function RemoveUser({
  person,
  onClose,
}: {
  readonly person: Person;
  readonly onClose: () => void;
}) {
  const { principal, mechanisms, quotas } = person;
  const user = principal.slice(USER_PREFIX.length);
  const isOwn = user === connection.value?.hello.user;
  // The rules for `User:*` are everyone's. And the removal of one's own login ends the connection.
  const acls = user === WILDCARD || isOwn ? [] : [...person.acls];
  const listed = useUsers();
  return (
    <FormDialog
      title={`Remove ${user}?`}
      action="Remove the user"
      kind="danger"
      onClose={onClose}
      submit={async (text) => {
        // This needs another permission than the other steps, so its refusal must come first.
        if (text('quotas') !== '') {
          const limits = Object.fromEntries(QUOTA_LIMITS.map((name) => [name, null]));
          const cleared = quotas.map((quota) => quotaToWire({ ...quota, limits }));
          await administer({ changeQuotas: { quotas: cleared } });
        }
        const removed = mechanisms.map((mechanism) => ({ user, mechanism }));
        await administer({ changeUsers: { removed } });
        if (text('acls') !== '') await administer({ deleteAcls: { acls } });
        await untilListed(listed, user, false);
        return '/access';
      }}
    >
      <p>
        Clients can no longer log in with this user's password, and their connections are closed
        immediately.
      </p>
      {isOwn && (
        <p>
          <strong>You are logged in as this user, and will be locked out.</strong> Its permissions
          stay.
        </p>
      )}
      <CheckBox
        name="acls"
        isChecked
        label={
          acls.length > 0 &&
          `Also remove its ${countOf(acls.length, 'permission')}. Otherwise, a new user with this name inherits them.`
        }
      />
      <CheckBox
        name="quotas"
        isChecked
        label={quotas.length > 0 && `Also remove its ${countOf(quotas.length, 'quota')}.`}
      />
    </FormDialog>
  );
}
