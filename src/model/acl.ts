/** Kafka's access control entries (ACLs), with Kafka's names and numeric codes. */

/** `all` includes every other operation. */
export const ACL_OPERATIONS = {
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  'cluster-action': 9,
  'describe-configs': 10,
  'alter-configs': 11,
  'idempotent-write': 12,
  'create-tokens': 13,
  'describe-tokens': 14,
  'two-phase-commit': 15,
} as const;

export const ACL_RESOURCES = {
  topic: 2,
  group: 3,
  cluster: 4,
  'transactional-id': 5,
  'delegation-token': 6,
  user: 7,
} as const;

export const ACL_PATTERNS = { literal: 3, prefixed: 4 } as const;
export const ACL_PERMISSIONS = { deny: 2, allow: 3 } as const;

export type AclOperation = keyof typeof ACL_OPERATIONS;
export type AclResource = keyof typeof ACL_RESOURCES;
export type AclPattern = keyof typeof ACL_PATTERNS;
export type AclPermission = keyof typeof ACL_PERMISSIONS;

/** The operations that apply to each kind of resource. */
export const OPERATIONS_ON = {
  topic: [
    'read',
    'write',
    'create',
    'delete',
    'alter',
    'describe',
    'describe-configs',
    'alter-configs',
  ],
  group: ['read', 'delete', 'describe', 'describe-configs', 'alter-configs'],
  'transactional-id': ['write', 'describe'],
  cluster: [
    'create',
    'alter',
    'describe',
    'cluster-action',
    'describe-configs',
    'alter-configs',
    'idempotent-write',
  ],
} as const satisfies Partial<Record<AclResource, readonly AclOperation[]>>;

export interface Acl {
  readonly resource: AclResource;
  /** The resource name. `*` with the pattern `literal` matches every resource of this kind. */
  readonly name: string;
  readonly pattern: AclPattern;
  /** `User:alice`, or `User:*` for everyone. */
  readonly principal: string;
  /** The address of the client, or `*`. */
  readonly host: string;
  readonly operation: AclOperation;
  readonly permission: AclPermission;
}

/** An omitted field matches any value. */
export type AclFilter = Partial<Omit<Acl, 'pattern'>> & {
  /**
   * The value `'match'` selects every ACL that applies to the resource `name`, whether by exact
   * name, by prefix or by wildcard.
   */
  readonly pattern?: AclPattern | 'match';
};

export const WILDCARD = '*';
/** The name of the one resource of the kind `cluster`. */
export const CLUSTER_NAME = 'kafka-cluster';
export const USER_PREFIX = 'User:';

/** Formats a user name as a Kafka principal. */
export function showUser(name: string): string {
  return `${USER_PREFIX}${name}`;
}
