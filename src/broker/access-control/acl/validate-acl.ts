import { CLUSTER_NAME, type Acl } from '../../../model/acl.ts';
import { KEY_LENGTH_MAX } from '../../../metadata/change-entries.ts';
import { BrokerError } from '../../../model/errors.ts';
import { aclFault, faultText } from '../../../model/acl-checks.ts';
import { aclEntry } from './acl-entries.ts';

export interface NewAcl extends Acl {
  /** A deny rule for the group `temp-*` is probably a mistake, but it does deny that one name. */
  readonly isRestored?: true;
}

/**
 * Throws a BrokerError for an ACL that Kafka would also reject, and for one that would not do what
 * it says. The topic or user does not need to exist.
 */
export function checkAcl(acl: NewAcl): void {
  const { resource, name, principal, host } = acl;
  if (resource === 'cluster' && name !== CLUSTER_NAME) {
    throw rejected(`The resource "cluster" has the name ${CLUSTER_NAME}, not "${name}".`);
  }
  if (!/^[^:]+:./.test(principal)) {
    throw rejected(`"${principal}" is not a valid principal; it must look like User:alice.`);
  }
  if (name === '' || host === '') {
    throw rejected('The request is malformed: a permission is not complete.');
  }
  if (aclEntry(acl).key.length > KEY_LENGTH_MAX) {
    throw rejected('The names in the permission are too long.');
  }
  const fault = acl.isRestored ? undefined : aclFault(acl);
  if (fault !== undefined) throw rejected(faultText(fault));
}

function rejected(sentence: string): BrokerError {
  return new BrokerError('INVALID_REQUEST', sentence);
}
