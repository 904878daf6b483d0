/** Dialogs for adding a permission and for changing a rule's operations. */
import { useSignal } from '@preact/signals';
import {
  CLUSTER_NAME,
  OPERATIONS_ON,
  USER_PREFIX,
  WILDCARD,
  type Acl,
  type AclOperation,
  type AclPattern,
  type AclPermission,
} from '../../model/acl.ts';
import { aclFault, faultText, PRINCIPAL_HINT, principalOf } from '../../model/acl-checks.ts';
import { FormDialog } from '../components/form-dialog.tsx';
import { administer } from '../broker-client/call-admin-operation.ts';
import { connection } from '../broker-client/broker-connection.ts';
import { nameOf } from './users.ts';
import { aclsOf, targetText, type Rule } from './rules.ts';

type Resource = keyof typeof OPERATIONS_ON;

/** For each resource type, the operation whose checkbox is selected by default. */
const USUAL: Readonly<Record<Resource, AclOperation>> = {
  topic: 'read',
  group: 'read',
  'transactional-id': 'write',
  cluster: 'describe',
};

export function NewRule({
  principal,
  onClose,
}: {
  /**
   * The principal that the rule is for. If undefined, the form has a field in which to enter it.
   */
  readonly principal?: string;
  readonly onClose: () => void;
}) {
  const resource = useSignal<Resource>('topic');
  const operations = useSignal<readonly AclOperation[]>(['read']);
  const permission = useSignal<AclPermission>('allow');
  const isReader =
    resource.value === 'topic' && permission.value === 'allow' && operations.value.includes('read');
  return (
    <FormDialog
      title={principal === undefined ? 'New permission' : `New permission for ${nameOf(principal)}`}
      action={permission.value === 'allow' ? 'Allow' : 'Deny'}
      isIncomplete={operations.value.length === 0}
      onClose={onClose}
      submit={async (text) => {
        const user = principal ?? principalOf(text('user').trim());
        if (user === undefined) throw new Error(PRINCIPAL_HINT);
        const rule = {
          principal: user,
          permission: permission.value,
          host: text('host').trim().toLowerCase() || WILDCARD,
          ...targetFrom(resource.value, text),
        };
        const group = isReader ? text('group').trim() : '';
        const acls = aclsOf({ ...rule, operations: operations.value });
        if (group !== '') acls.push(readGroup(rule, group));
        const fault = acls.map(aclFault).find(Boolean);
        if (fault) throw new Error(faultText(fault));
        await administer({ createAcls: { acls } });
      }}
    >
      {principal === undefined && (
        <label>
          User
          <input
            name="user"
            required
            autofocus
            autocomplete="off"
            spellcheck={false}
            placeholder="alice, or * for everyone"
          />
        </label>
      )}
      <div class="side-by-side">
        <label>
          Rule
          <select
            value={permission.value}
            onChange={({ currentTarget }) =>
              (permission.value = currentTarget.value as AclPermission)
            }
          >
            <option value="allow">allow</option>
            <option value="deny">deny (overrides any allow rule)</option>
          </select>
        </label>
        <label>
          Resource type{' '}
          <select
            value={resource.value}
            onChange={({ currentTarget }) => {
              resource.value = currentTarget.value as Resource;
              operations.value = [USUAL[resource.value]];
            }}
          >
            <option value="topic">topics</option>
            <option value="group">consumer groups</option>
            <option value="transactional-id">transactional ids</option>
            <option value="cluster">the cluster</option>
          </select>
        </label>
        {resource.value !== 'cluster' && (
          <>
            <label>
              Name
              <input
                name="name"
                required
                autocomplete="off"
                spellcheck={false}
                placeholder={`orders, or * for every ${resource.value}`}
              />
            </label>
            <label>
              Applies to
              <select name="pattern">
                <option value="literal">this name</option>
                <option value="prefixed">all names with this prefix</option>
              </select>
            </label>
          </>
        )}
      </div>
      <Operations
        resource={resource.value}
        chosen={operations.value}
        onChange={(next) => (operations.value = next)}
      />
      {isReader && (
        <label>
          Consumer group
          <input name="group" autocomplete="off" spellcheck={false} placeholder="none" />
          <span class="quiet">A consumer also needs permission for its group.</span>
        </label>
      )}
      <details>
        <summary>Restrict to one address</summary>
        <label>
          IP address
          <input name="host" autocomplete="off" placeholder="any address" />
        </label>
      </details>
    </FormDialog>
  );
}

function targetFrom(
  resource: Resource,
  text: (field: string) => string,
): Pick<Acl, 'resource' | 'name' | 'pattern'> {
  if (resource === 'cluster') return { resource, name: CLUSTER_NAME, pattern: 'literal' };
  return { resource, name: text('name').trim(), pattern: text('pattern') as AclPattern };
}

function readGroup({ principal, host }: Pick<Acl, 'principal' | 'host'>, name: string): Acl {
  return {
    principal,
    host,
    permission: 'allow',
    operation: 'read',
    resource: 'group',
    name,
    pattern: 'literal',
  };
}

/** Operations that the user unchecks are removed from the rule. */
export function ChangeRule({
  rule,
  onClose,
}: {
  readonly rule: Rule;
  readonly onClose: () => void;
}) {
  const operations = useSignal(rule.operations);
  const added = operations.value.filter((one) => !rule.operations.includes(one));
  const removed = rule.operations.filter((one) => !operations.value.includes(one));
  const who = nameOf(rule.principal);
  const isDenial = rule.permission === 'deny';
  return (
    <FormDialog
      title={`What ${who} may ${isDenial ? 'not ' : ''}do with ${targetText(rule)}`}
      action={operations.value.length === 0 ? 'Remove the rule' : 'Change'}
      kind={removed.length > 0 ? 'danger' : 'main'}
      isIncomplete={added.length + removed.length === 0}
      onClose={onClose}
      submit={async () => {
        // Add before removing, so that the principal never temporarily loses a permission that it
        // is meant to keep.
        if (added.length > 0) {
          await administer({ createAcls: { acls: aclsOf({ ...rule, operations: added }) } });
        }
        if (removed.length > 0) {
          await administer({ deleteAcls: { acls: aclsOf({ ...rule, operations: removed }) } });
        }
      }}
    >
      <Operations
        resource={rule.resource as Resource}
        chosen={operations.value}
        onChange={(next) => (operations.value = next)}
      />
      {removed.length > 0 && (
        <p role="status">
          {isDenial
            ? `This rule no longer denies ${removed.join(', ')}.`
            : `Clients of ${who} will no longer be able to ${removed.join(', ')}, unless another rule allows it.`}
          {rule.principal === USER_PREFIX + connection.value?.hello.user &&
            ' This is your own user, so you may not be able to undo the change.'}
        </p>
      )}
    </FormDialog>
  );
}

function Operations({
  resource,
  chosen,
  onChange,
}: {
  readonly resource: Resource;
  readonly chosen: readonly AclOperation[];
  readonly onChange: (chosen: readonly AclOperation[]) => void;
}) {
  // A rule that was created with Kafka's tools may have operations that the console does not
  // normally offer. List those too, so that the user can see and uncheck them.
  const known: readonly AclOperation[] = ['all', ...(OPERATIONS_ON[resource] ?? [])];
  const all = [...known, ...chosen.filter((one) => !known.includes(one))];
  return (
    <fieldset class="choices">
      <legend>Operations</legend>
      {all.map((operation) => (
        <label key={operation} class="check">
          <input
            type="checkbox"
            checked={chosen.includes(operation)}
            onChange={({ currentTarget }) =>
              onChange(
                currentTarget.checked
                  ? [...chosen, operation]
                  : chosen.filter((one) => one !== operation),
              )
            }
          />
          {operation === 'all' ? 'everything' : operation}
        </label>
      ))}
    </fieldset>
  );
}
