import { shellWord } from '../../../base/shell-quoting.ts';
import { showUser, WILDCARD } from '../../../model/acl.ts';
import { BrokerError, type ErrorName } from '../../../model/errors.ts';
import type { Principal } from '../../../model/principal.ts';
import type { Operation, Resource } from '../authorizer-types.ts';
import { withNext } from '../../../model/problem.ts';

export interface Refused {
  readonly operation: Operation;
  readonly resource: Resource;
  /** True if an ACL explicitly denies the operation, so adding a permission would not help. */
  readonly isDenied: boolean;
  /** True if nobody can log in yet, and this client may change that. */
  readonly needsFirstUser?: boolean;
}

const ERROR_NAMES: Readonly<Record<Resource['kind'], ErrorName>> = {
  topic: 'TOPIC_AUTHORIZATION_FAILED',
  'any-topic': 'TOPIC_AUTHORIZATION_FAILED',
  group: 'GROUP_AUTHORIZATION_FAILED',
  'transactional-id': 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  cluster: 'CLUSTER_AUTHORIZATION_FAILED',
};

/**
 * The maximum length of the `acl` command that an error suggests. A longer command would be
 * truncated on its way to the client, and the truncated command could mean something else.
 */
const LINE_LENGTH_MAX = 400;

/** Builds the authorization error. It does not reveal whether the resource exists. */
export function refusal(principal: Principal, rejected: Refused): BrokerError {
  const { operation, resource, isDenied } = rejected;
  const errorName = ERROR_NAMES[resource.kind];
  const user = shellWord(showUser(principal.name));
  const target = resource.kind === 'cluster' ? 'the cluster' : targetOf(resource);
  const line = `${user} ${operation} ${targetOf(resource)}`;
  if (rejected.needsFirstUser === true) {
    const next = 'list a name in super.users, and log in after: npx flotilla user add NAME';
    return new BrokerError(errorName, withNext(`${user} may only add the first super user`, next));
  }
  if (line.length > LINE_LENGTH_MAX || hasWildcardName(principal, resource)) {
    return new BrokerError(errorName);
  }
  if (operation === 'idempotent-write') {
    // Write permission on any topic is enough, and a producer needs that anyway.
    const next = `to allow it, replace TOPIC in: npx flotilla acl add ${user} write topic TOPIC`;
    return new BrokerError(errorName, {
      ...withNext(`${user} may not write any topic`, next),
      reason: 'no-acl',
      subject: `${user} write topic TOPIC`,
    });
  }
  // Clients describe a topic before they use it, and both permissions include that.
  const isLookup = operation === 'describe' && resource.kind === 'topic';
  const instead = isLookup
    ? ' (instead of describe, use write for a producer, or read for a consumer)'
    : '';
  const logIn = principal.shownBy === 'none' ? 'log in on another listener, or ' : '';
  const next = isDenied
    ? `this names the rule that denies it: npx flotilla acl why ${line}`
    : `${logIn}to allow it${instead}: npx flotilla acl add ${line}`;
  return new BrokerError(errorName, {
    ...withNext(`${user} may not ${operation} ${target}`, next),
    ...(!isDenied && { reason: 'no-acl', subject: line }),
  });
}

/**
 * True if the principal or the resource is literally named `*`. An ACL suggested for that name
 * would be a wildcard that matches every name.
 */
function hasWildcardName({ name }: Principal, resource: Resource): boolean {
  return name === WILDCARD || ('name' in resource && resource.name === WILDCARD);
}

/**
 * The error for an operation that the client's login token does not grant. The user's ACLs may
 * still allow the operation.
 */
export function notGranted(operation: Operation, resource: Resource): BrokerError {
  const errorName = ERROR_NAMES[resource.kind];
  const target = resource.kind === 'cluster' ? 'the cluster' : targetOf(resource);
  if (target.length > LINE_LENGTH_MAX) return new BrokerError(errorName);
  const next = 'get one whose flotilla_grants claim includes it';
  const right =
    operation === 'idempotent-write' ? 'write on any topic' : `${operation} on ${target}`;
  return new BrokerError(errorName, `This token does not grant ${right}; ${next}.`);
}

/** Formats a resource as command-line arguments. */
export function targetOf(resource: Resource): string {
  if (resource.kind === 'cluster') return 'cluster';
  return resource.kind === 'any-topic'
    ? "topic '*'"
    : `${resource.kind} ${shellWord(resource.name)}`;
}
