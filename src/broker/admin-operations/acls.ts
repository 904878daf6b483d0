/**
 * Helpers shared by the ACL operations: conversion from cluster.proto, applying changes, and audit
 * entries.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { EntriesChange } from '../../metadata/entries.ts';
import {
  ACL_OPERATIONS,
  ACL_PATTERNS,
  ACL_PERMISSIONS,
  ACL_RESOURCES,
  type Acl,
  type AclFilter,
} from '../../model/acl.ts';
import type { flotilla } from '../../protocol/generated/cluster.js';
import { passes } from '../access-control/acl/acl-filter.ts';
import { showAcl } from '../access-control/acl/format-acl.ts';
import type { OperationContext } from './operation-context.ts';
import { learnOfChange } from './optimistic-retry.ts';
import type { AuditedChange } from './define-admin-operation.ts';

type WireAcl = flotilla.cluster.v1.Acl.$Properties;

const WORDS = {
  resource: ACL_RESOURCES,
  pattern: ACL_PATTERNS,
  operation: ACL_OPERATIONS,
  permission: ACL_PERMISSIONS,
};

export function aclOf(wire: WireAcl): Acl {
  const { resource, name, pattern, principal, host, operation, permission } = filterOf(wire);
  if (!resource || !name || !principal || !host || !operation || !permission) throw incomplete();
  if (pattern === undefined || pattern === 'match') throw incomplete();
  return { resource, name, pattern, principal, host, operation, permission };
}

/** Converts an ACL filter from its wire format. A missing or empty field matches anything. */
export function filterOf(wire: WireAcl): AclFilter {
  const filter: Record<string, string> = {};
  for (const [field, value] of Object.entries(wire) as [keyof WireAcl, string][]) {
    if (value === '' || field === 'isRestored') continue;
    const words = field in WORDS ? WORDS[field as keyof typeof WORDS] : undefined;
    const isKnown =
      words === undefined ||
      Object.hasOwn(words, value) ||
      (field === 'pattern' && value === 'match');
    if (!isKnown) throw new MalformedBytes(`a permission has the unknown ${field} "${value}"`);
    filter[field] = value;
  }
  return filter;
}

export function incomplete(): MalformedBytes {
  return new MalformedBytes('a permission is not complete');
}

/** Finds the matching ACLs in this broker's metadata. */
export function findAcls({ authorizer }: OperationContext, filter: AclFilter): Acl[] {
  return [...authorizer.acls].filter((acl) => passes(acl, filter));
}

/**
 * The maximum number of ACLs in one metadata change. This many ACLs stay within the size limit of a
 * change, however long their names are.
 */
const CHANGED_AT_ONCE = 200;

/**
 * Changes the given ACLs. Once the promise resolves, this broker enforces the change on every new
 * request, unless the metadata partition has lost its leader.
 */
export async function changeAcls(
  { changeEntries, caughtUp }: Pick<OperationContext, 'changeEntries' | 'caughtUp'>,
  acls: readonly Acl[],
  changeOf: (some: readonly Acl[]) => EntriesChange,
): Promise<void> {
  if (acls.length === 0) return;
  for (let at = 0; at < acls.length; at += CHANGED_AT_ONCE) {
    await changeEntries(changeOf(acls.slice(at, at + CHANGED_AT_ONCE)));
  }
  await learnOfChange(caughtUp);
}

/**
 * The maximum number of ACLs per request that the audit log lists individually. For the remaining
 * ones, it only records their count.
 */
const ACLS_AUDITED_MAX = 100;

export function permissionsChanged(
  what: 'added' | 'removed',
  acls: readonly Acl[],
): AuditedChange[] {
  const reported = acls.slice(0, ACLS_AUDITED_MAX).map((acl) => ({ [what]: showAcl(acl) }));
  const more = acls.length - reported.length;
  const all = more === 0 ? reported : [...reported, { [what]: `${more} more` }];
  return all.map((details) => ['permissions-changed', details]);
}
