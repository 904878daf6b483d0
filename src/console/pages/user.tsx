/** `#/access/User:NAME`: one user's password, permissions and quotas. */
import { useSignal } from '@preact/signals';
import '../access/access.css';
import { passwordBlocker } from '../access/derive-scram-credentials.ts';
import { Limits } from '../access/quotas-table.tsx';
import { nameOf, personOf, userOf, type Person } from '../access/users.ts';
import { ChangeRule, NewRule } from '../access/acl-rule-dialogs.tsx';
import { keyOf, operationsText, rulesOf, targetText, type Rule } from '../access/rules.ts';
import { useAccess } from '../access/use-access.ts';
import { Trusted } from '../access/super-user-notice.tsx';
import { NewPassword, RemoveUser } from '../access/user-dialogs.tsx';
import { Button } from '../components/button.tsx';
import { Failure, Loading } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { blockedReason, type BlockedReason } from '../broker-client/permission-denied-reasons.ts';
import { useRights } from '../broker-client/cluster-permissions.ts';
import { WILDCARD } from '../../model/acl.ts';

export function User({ principal }: { readonly principal: string }) {
  const { known, users, hasAcls, hasQuotas, errors } = useAccess();
  const rights = useRights()?.cluster;
  const [error] = errors;
  return (
    <>
      <div>
        <a href="#/access">Access</a>
        <h1>
          <UserText text={nameOf(principal)} />
        </h1>
      </div>
      {error !== undefined && <Failure error={error} />}
      {known === undefined ? (
        <Loading />
      ) : (
        errors.length < 3 && (
          <Details
            person={personOf(principal, known)}
            hasUsers={users !== undefined}
            {...{ hasAcls, hasQuotas, rights }}
          />
        )
      )}
    </>
  );
}

function Details({
  person,
  hasUsers,
  hasAcls,
  hasQuotas,
  rights,
}: {
  readonly person: Person;
  /** False if the users could not be listed, so that the password is unknown. */
  readonly hasUsers: boolean;
  readonly hasAcls: boolean;
  readonly hasQuotas: boolean;
  readonly rights: readonly string[] | undefined;
}) {
  const { principal, quotas } = person;
  const user = userOf(principal);
  const mayNot = blockedReason('alter', 'cluster', rights);
  return (
    <>
      <Trusted principal={principal} />
      {hasUsers && <Password person={person} mayNot={mayNot} />}
      {hasAcls && <Permissions person={person} mayNot={mayNot} />}
      {hasQuotas && user !== undefined && (
        <section>
          <h2>Quotas</h2>
          <Limits
            quotas={quotas}
            user={user}
            whyNot={blockedReason('alter-configs', 'cluster', rights)}
          />
        </section>
      )}
    </>
  );
}

interface PartProps {
  readonly person: Person;
  readonly mayNot: BlockedReason | undefined;
}

function Password({ person, mayNot }: PartProps) {
  const open = useSignal<'password' | 'remove' | undefined>(undefined);
  const onClose = (): void => void (open.value = undefined);
  const user = userOf(person.principal);
  if (user === undefined && person.mechanisms.length === 0 && !open.value) return null;
  return (
    <section>
      <h2>Password</h2>
      {person.mechanisms.length === 0 ? (
        <p class="quiet">
          This user has no password. Clients can still log in with a certificate or a token.
        </p>
      ) : (
        <div class="topic-actions">
          {user === undefined ? (
            <p>A user named * has a password.</p>
          ) : (
            <Button whyNot={mayNot ?? passwordBlocker()} onClick={() => (open.value = 'password')}>
              New password
            </Button>
          )}
          <Button whyNot={mayNot} onClick={() => (open.value = 'remove')}>
            Remove the user
          </Button>
        </div>
      )}
      {open.value === 'password' && <NewPassword user={user!} onClose={onClose} />}
      {open.value === 'remove' && <RemoveUser person={person} onClose={onClose} />}
    </section>
  );
}

function Permissions({ person, mayNot }: PartProps) {
  const open = useSignal<Rule | 'new' | undefined>(undefined);
  const onClose = (): void => void (open.value = undefined);
  const columns: readonly Column<Rule>[] = [
    { title: 'Resource', value: targetText, weight: 3 },
    {
      title: 'Operations',
      value: (rule) => `${rule.permission === 'deny' ? 'not ' : ''}${operationsText(rule)}`,
      weight: 2.4,
    },
    {
      title: 'Host',
      value: ({ host }) => (host === WILDCARD ? 'everywhere' : host),
      isExtra: true,
    },
    {
      title: 'Change',
      value: () => undefined,
      cell: (rule) => (
        <Button
          kind="link"
          label={`Change what is allowed on ${targetText(rule)}`}
          whyNot={mayNot}
          onClick={() => (open.value = rule)}
        >
          Change
        </Button>
      ),
      weight: 1.5,
    },
  ];
  return (
    <section>
      <h2>Permissions</h2>
      <Table
        label="Permissions"
        rows={rulesOf(person.acls)}
        columns={columns}
        keyOf={keyOf}
        empty="This user has no permissions of its own. Permissions for all users still apply."
      />
      <div class="below-table">
        <Button whyNot={mayNot} onClick={() => (open.value = 'new')}>
          New permission
        </Button>
      </div>
      {open.value === 'new' && <NewRule principal={person.principal} onClose={onClose} />}
      {open.value !== undefined && open.value !== 'new' && (
        <ChangeRule rule={open.value} onClose={onClose} />
      )}
    </section>
  );
}
