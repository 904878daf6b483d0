/**
 * Stores ACLs as metadata entries. An ACL is identified by all of its fields, so they form the key,
 * and the value is empty.
 */
import {
  ACL_OPERATIONS,
  ACL_PATTERNS,
  ACL_PERMISSIONS,
  ACL_RESOURCES,
  type Acl,
} from '../../../model/acl.ts';
import type { Entry } from '../../../metadata/entries.ts';

export const ACL_KIND = 'acl';

const NOTHING = new Uint8Array(0);

export function aclEntry(acl: Acl): Entry {
  const { resource, name, pattern, principal, host, operation, permission } = acl;
  const key = JSON.stringify([resource, name, pattern, principal, host, operation, permission]);
  return { kind: ACL_KIND, key, value: NOTHING };
}

/**
 * Decodes an ACL from its metadata key. Returns undefined if a newer version wrote it with values
 * that this version does not know.
 */
export function aclOfKey(key: string): Acl | undefined {
  const fields = JSON.parse(key) as string[];
  const [resource, name, pattern, principal, host, operation, permission] = fields;
  const isKnown =
    Object.hasOwn(ACL_RESOURCES, resource!) &&
    Object.hasOwn(ACL_PATTERNS, pattern!) &&
    Object.hasOwn(ACL_OPERATIONS, operation!) &&
    Object.hasOwn(ACL_PERMISSIONS, permission!);
  if (!isKnown) return undefined;
  return { resource, name, pattern, principal, host, operation, permission } as Acl;
}
