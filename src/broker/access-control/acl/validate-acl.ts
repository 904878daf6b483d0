import { CLUSTER_NAME, showUser, WILDCARD, type Acl } from '../../../model/acl.ts';
import { KEY_LENGTH_MAX } from '../../../metadata/change-entries.ts';
import { BrokerError } from '../../../model/errors.ts';
import { topicNameFault } from '../../../model/topic-partition.ts';
import { aclEntry } from './acl-entries.ts';

/**
 * Throws a BrokerError for an ACL that Kafka would also reject, and for a deny rule that would deny
 * nothing. The topic or user does not need to exist.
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
  const fault = denialFault(acl);
  if (fault !== undefined) throw rejected(`The deny rule would have no effect, because ${fault}.`);
}

const IP_ADDRESS = /^(?:\d{1,3}(?:\.\d{1,3}){3}|[\da-f]*:[\da-f:.]+(?:%.+)?)$/i;

/** A deny rule that matches nothing would leave open what the operator believes to be closed. */
export function denialFault(acl: Acl): string | undefined {
  const { permission, principal, host } = acl;
  if (permission !== 'deny') return undefined;
  if (hasLiteralStar(acl)) return 'the * in its name matches only a *; use a prefixed rule';
  // The subject of a wildcard certificate, such as CN=*.example.org, does contain a *.
  if (hasStarInUser(acl) && !principal.includes('=*.'))
    return "the * in its user matches only a *; name one user, or all with 'User:*'";
  if (!principal.startsWith(showUser(''))) return 'its principal does not begin with User:';
  if (host !== WILDCARD && !IP_ADDRESS.test(host)) return 'its host is not one IP address';
  const fault = topicFault(acl);
  return fault && `its topic name ${fault}`;
}

/** Says why no topic can match the rule. */
export function topicFault({ resource, pattern, name }: Acl): string | undefined {
  // Dots alone are no topic name, but can begin one.
  const isSpecial = pattern === 'literal' ? name === WILDCARD : /^\.\.?$/.test(name);
  return resource !== 'topic' || isSpecial ? undefined : topicNameFault(name);
}

export function hasStarInUser({ principal }: Acl): boolean {
  return principal.includes(WILDCARD) && principal !== showUser(WILDCARD);
}

export function hasLiteralStar({ name, pattern }: Acl): boolean {
  return name.includes(WILDCARD) && (name !== WILDCARD || pattern !== 'literal');
}

function rejected(sentence: string): BrokerError {
  return new BrokerError('INVALID_REQUEST', sentence);
}
