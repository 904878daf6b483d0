/** The ACL methods. Like the cluster.proto messages, this module is loaded on demand. */
import {
  ACL_OPERATIONS,
  ACL_PATTERNS,
  ACL_PERMISSIONS,
  ACL_RESOURCES,
  type Acl,
} from '../../model/acl.ts';
import type { flotilla } from '../../protocol/generated/cluster.js';
import type { Cluster } from '../cluster/cluster.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type {
  AclEntry,
  AclFilter,
  DeleteAclResponse,
  DescribeAclResponse,
} from '../types/admin.ts';
import { send } from './cluster-request.ts';
import { checkName } from './validate-arguments.ts';

type WireAcl = flotilla.cluster.v1.Acl.$Properties;

const ANY = 1;
const FILTER_PATTERNS = { ...ACL_PATTERNS, match: 2 };
/** kafkajs returns null, although its types say otherwise. */
const NO_ERROR = { errorCode: 0, errorMessage: null as never };

export async function createAcls(cluster: Cluster, entries: AclEntry[]): Promise<boolean> {
  const acls = nonEmpty('acl', entries).map((entry) => toWire(entry, false));
  await send(cluster, 'CreateAcls', { createAcls: { acls } });
  return true;
}

export async function describeAcls(
  cluster: Cluster,
  filter: AclFilter,
): Promise<DescribeAclResponse> {
  const { acls: found } = await send(cluster, 'DescribeAcls', { listAcls: toWire(filter, true) });
  const resources = new Map<string, DescribeAclResponse['resources'][number]>();
  for (const wire of found?.acls ?? []) {
    const { resourceType, resourceName, resourcePatternType, ...acl } = toEntry(wire);
    const key = `${resourceType} ${resourcePatternType} ${resourceName}`;
    if (!resources.has(key))
      resources.set(key, { resourceType, resourceName, resourcePatternType, acls: [] });
    resources.get(key)!.acls.push(acl);
  }
  return { throttleTime: 0, errorCode: 0, resources: [...resources.values()] };
}

export async function deleteAcls(
  cluster: Cluster,
  filters: AclFilter[],
): Promise<DeleteAclResponse> {
  const acls = nonEmpty('filters', filters).map((filter) => toWire(filter, true));
  const { deletedAcls } = await send(cluster, 'DeleteAcls', { deleteAcls: { acls } });
  const filterResponses = (deletedAcls?.byFilter ?? []).map((deleted) => ({
    ...NO_ERROR,
    matchingAcls: (deleted.acls ?? []).map((wire) => ({ ...NO_ERROR, ...toEntry(wire) })),
  }));
  return { throttleTime: 0, filterResponses };
}

function nonEmpty<Entry>(name: string, list: Entry[]): Entry[] {
  if (Array.isArray(list) && list.length > 0) return list;
  throw new KafkaJSNonRetriableError(`${name} must be a non-empty array.`);
}

/** On the wire, an empty field matches everything. So an empty name or an unknown code is an error. */
function toWire(given: AclFilter, isFilter: boolean): WireAcl {
  const text = (field: keyof AclFilter): string => {
    const value = given?.[field];
    if (isFilter && value === undefined) return '';
    checkName(field, value);
    return value;
  };
  const word = (field: keyof AclFilter, codes: Readonly<Record<string, number>>): string => {
    const code = given?.[field];
    const found =
      isFilter && code === ANY ? '' : Object.keys(codes).find((key) => codes[key] === code);
    if (found !== undefined) return found;
    throw new KafkaJSNonRetriableError(`${String(code)} is not a valid ${field}.`);
  };
  return {
    resource: word('resourceType', ACL_RESOURCES),
    name: text('resourceName'),
    pattern: word('resourcePatternType', isFilter ? FILTER_PATTERNS : ACL_PATTERNS),
    principal: text('principal'),
    host: text('host'),
    operation: word('operation', ACL_OPERATIONS),
    permission: word('permissionType', ACL_PERMISSIONS),
  };
}

function toEntry(wire: WireAcl): AclEntry {
  const { resource, name, pattern, principal, host, operation, permission } = wire as Acl;
  return {
    resourceType: ACL_RESOURCES[resource],
    resourceName: name,
    resourcePatternType: ACL_PATTERNS[pattern],
    principal,
    host,
    operation: ACL_OPERATIONS[operation],
    permissionType: ACL_PERMISSIONS[permission],
  } as AclEntry;
}
