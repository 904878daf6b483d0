/**
 * A shorthand for ACLs: `allow User:alice read topic orders*`. A trailing star means a prefix, and
 * a star alone is the wildcard.
 */
import { aclEntry } from '../../../../../src/broker/access-control/acl/acl-entries.ts';
import type { EntrySource } from '../../../../../src/broker/access-control/acl/acl-rules.ts';
import { WILDCARD, type Acl } from '../../../../../src/model/acl.ts';
import { newVersion } from '../../../../support/new-version.ts';

export function acl(line: string): Acl {
  const [permission, principal, operation, resource, text = 'kafka-cluster', host = '*'] =
    line.split(' ');
  const isPrefix = text.endsWith('*') && text !== WILDCARD;
  const name = isPrefix ? text.slice(0, -1) : text;
  const pattern = isPrefix ? 'prefixed' : 'literal';
  return { permission, principal, operation, resource, name, pattern, host } as Acl;
}

/** Converts ACLs to metadata entries. */
export function entriesOf(acls: readonly Acl[]): EntrySource {
  const entries = new Map(acls.map(aclEntry).map(({ key, value }) => [key, value]));
  return {
    entriesVersion: newVersion(),
    entries: (kind) => (kind === 'acl' ? entries : new Map()),
  };
}
