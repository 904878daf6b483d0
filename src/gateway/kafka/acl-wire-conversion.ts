/**
 * Converts ACLs to and from Kafka's wire format, which uses numeric codes. Filters also have a code
 * that matches any value.
 */
import {
  ACL_OPERATIONS,
  ACL_PATTERNS,
  ACL_PERMISSIONS,
  ACL_RESOURCES,
  type Acl,
  type AclFilter,
} from '../../model/acl.ts';
import { BrokerError } from '../../model/errors.ts';
import type { RequestBody } from '../../protocol/kafka/api-registry.ts';

type Creation = RequestBody<'CreateAcls'>['creations'][number];

const ANY = 1;
/**
 * The pattern type MATCH. A filter of this type selects every ACL that applies to the given
 * resource name.
 */
const MATCH = 2;

/** Throws a BrokerError for an unknown code. */
export function aclOf(wire: Creation): Acl {
  const { resourceName: name, principal, host } = wire;
  if (name === '') throw rejected('a resource without a name');
  return {
    resource: nameOf(ACL_RESOURCES, wire.resourceType, 'resource type'),
    name,
    pattern: nameOf(ACL_PATTERNS, wire.resourcePatternType, 'pattern type'),
    principal,
    host,
    operation: nameOf(ACL_OPERATIONS, wire.operation, 'operation'),
    permission: nameOf(ACL_PERMISSIONS, wire.permissionType, 'permission type'),
  };
}

/** Reads the filter of a request. Throws for values that Kafka does not know. */
export function aclFilterOf(wire: RequestBody<'DescribeAcls'>): AclFilter {
  const { patternTypeFilter } = wire;
  const filter = {
    resource: anyOr(ACL_RESOURCES, wire.resourceTypeFilter, 'resource type'),
    name: wire.resourceNameFilter ?? undefined,
    pattern:
      patternTypeFilter === MATCH
        ? 'match'
        : anyOr(ACL_PATTERNS, patternTypeFilter, 'pattern type'),
    principal: wire.principalFilter ?? undefined,
    host: wire.hostFilter ?? undefined,
    operation: anyOr(ACL_OPERATIONS, wire.operation, 'operation'),
    permission: anyOr(ACL_PERMISSIONS, wire.permissionType, 'permission type'),
  };
  // Drop empty fields, because an empty name matches any name, just like a null one.
  return Object.fromEntries(Object.entries(filter).filter(([, value]) => value));
}

export function aclToWire(acl: Acl): {
  resourceType: number;
  resourceName: string;
  patternType: number;
  principal: string;
  host: string;
  operation: number;
  permissionType: number;
} {
  return {
    resourceType: ACL_RESOURCES[acl.resource],
    resourceName: acl.name,
    patternType: ACL_PATTERNS[acl.pattern],
    principal: acl.principal,
    host: acl.host,
    operation: ACL_OPERATIONS[acl.operation],
    permissionType: ACL_PERMISSIONS[acl.permission],
  };
}

function anyOr<Name extends string>(
  names: Readonly<Record<Name, number>>,
  number: number,
  what: string,
): Name | undefined {
  return number === ANY ? undefined : nameOf(names, number, what);
}

function nameOf<Name extends string>(
  names: Readonly<Record<Name, number>>,
  number: number,
  what: string,
): Name {
  for (const word in names) if (names[word] === number) return word;
  throw rejected(`the ${what} ${number}`);
}

function rejected(what: string): BrokerError {
  return new BrokerError('INVALID_REQUEST', `A permission cannot have ${what}.`);
}
