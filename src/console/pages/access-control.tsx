/** `#/access`: users, permissions and quotas. */
import { useSignal } from '@preact/signals';
import '../access/access.css';
import { Limits } from '../access/quotas-table.tsx';
import { nameOf, usersOf, summaryOf, type Known, type Person } from '../access/users.ts';
import { NewRule } from '../access/acl-rule-dialogs.tsx';
import { useAccess } from '../access/use-access.ts';
import { Trusted } from '../access/super-user-notice.tsx';
import { NewUser } from '../access/user-dialogs.tsx';
import { passwordBlocker } from '../access/derive-scram-credentials.ts';
import { Button } from '../components/button.tsx';
import { Failure, Loading } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import { Tabs } from '../components/tabs.tsx';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import { useRights } from '../broker-client/cluster-permissions.ts';
import { href } from '../router.ts';

// The two pages share most of their code, and compress better in one chunk.
export { User } from './user.tsx';

export function Access() {
  const { known, users, hasAcls, hasQuotas, errors } = useAccess();
  const rights = useRights()?.cluster;
  const open = useSignal<'user' | 'rule' | undefined>(undefined);
  const onClose = (): void => void (open.value = undefined);
  const mayNot = blockedReason('alter', 'cluster', rights);
  const [error] = errors;
  return (
    <>
      <header class="topic-head">
        <div>
          <h1>Access</h1>
          <p class="quiet">Users, their permissions, and client quotas.</p>
        </div>
        <div class="topic-actions">
          <Button whyNot={mayNot} onClick={() => (open.value = 'rule')}>
            New permission
          </Button>
          <Button whyNot={mayNot ?? passwordBlocker()} onClick={() => (open.value = 'user')}>
            New user
          </Button>
        </div>
      </header>
      {open.value === 'rule' && <NewRule onClose={onClose} />}
      {open.value === 'user' && <NewUser users={users} onClose={onClose} />}
      {error !== undefined && <Failure error={error} />}
      {known === undefined ? (
        <Loading />
      ) : (
        errors.length < 3 && (
          <AccessTabs {...{ known, rights, hasQuotas }} hasUsers={hasAcls && users !== undefined} />
        )
      )}
    </>
  );
}

const COLUMNS: readonly Column<Person>[] = [
  { title: 'User', value: ({ principal }) => nameOf(principal), weight: 1.6 },
  {
    title: 'Password',
    value: ({ mechanisms }) => (mechanisms.length > 0 ? 'yes' : 'no'),
    isExtra: true,
    weight: 0.8,
  },
  { title: 'Permissions', value: summaryOf, weight: 5 },
  {
    title: 'Quotas',
    value: ({ quotas }) => (quotas.length > 0 ? 'yes' : 'no'),
    isExtra: true,
    weight: 0.7,
  },
];

const BY_NAME = new Intl.Collator('en', { numeric: true });

function AccessTabs({
  known,
  rights,
  hasUsers,
  hasQuotas,
}: {
  readonly known: Known;
  readonly hasUsers: boolean;
  readonly hasQuotas: boolean;
  readonly rights: readonly string[] | undefined;
}) {
  const users = (): readonly Person[] =>
    usersOf(known).toSorted((a, b) => BY_NAME.compare(nameOf(a.principal), nameOf(b.principal)));
  return (
    <section>
      <Tabs
        label="Access sections"
        tabs={[
          {
            id: 'users',
            label: 'Users',
            content: () =>
              hasUsers && (
                <>
                  <Trusted principal="User:ANONYMOUS" />
                  <Table
                    label="Users"
                    noun="user"
                    rows={users()}
                    columns={hasQuotas ? COLUMNS : COLUMNS.slice(0, -1)}
                    keyOf={({ principal }) => principal}
                    hrefOf={({ principal }) => href`/access/${principal}`}
                    empty="There are no users with a password, and no permissions."
                  />
                </>
              ),
          },
          {
            id: 'limits',
            label: 'Quotas',
            content: () =>
              hasQuotas && (
                <Limits
                  quotas={known.quotas}
                  whyNot={blockedReason('alter-configs', 'cluster', rights)}
                />
              ),
          },
        ]}
      />
    </section>
  );
}
