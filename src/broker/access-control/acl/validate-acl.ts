import { CLUSTER_NAME, type Acl } from '../../../model/acl.ts';
import { KEY_LENGTH_MAX } from '../../../metadata/change-entries.ts';
import { BrokerError } from '../../../model/errors.ts';
import { aclEntry } from './acl-entries.ts';

/**
 * Throws a BrokerError for an ACL that Kafka would also reject. The topic or user does not need to
 * exist.
 */
export function checkAcl(acl: Acl): void {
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
}

function rejected(sentence: string): BrokerError {
  return new BrokerError('INVALID_REQUEST', sentence);
}
