/** The checks of a new ACL, for the brokers, the CLI and the console. */
import { showUser, USER_PREFIX, WILDCARD, type Acl } from './acl.ts';
import { topicNameFault } from './topic-partition.ts';

/** Accepts `alice` and `User:alice`. Returns undefined for no name, or another type of principal. */
export function principalOf(text: string): string | undefined {
  if (text.startsWith(USER_PREFIX)) return text === USER_PREFIX ? undefined : text;
  return text === '' || text.includes(':') ? undefined : showUser(text);
}

export const PRINCIPAL_HINT = 'Only users have permissions; a user is written User:NAME.';

const IP_ADDRESS = /^(?:\d{1,3}(?:\.\d{1,3}){3}|[\da-f]*:[\da-f:.]+(?:%.+)?)$/i;

/**
 * Says why the rule would not do what it says. A deny rule gets the stricter check, because it would
 * leave open what the operator believes to be closed.
 */
export function aclFault(acl: Acl): string | undefined {
  const { permission, principal, host } = acl;
  const isDenial = permission === 'deny';
  const fault = topicFault(acl);
  if (hasLiteralStar(acl) && (isDenial || fault !== undefined))
    return 'the * in its name matches only a *; use a prefixed rule';
  if (fault !== undefined) return `its topic name ${fault}`;
  if (host !== WILDCARD && !IP_ADDRESS.test(host)) return 'its host is not one IP address';
  if (!isDenial) return undefined;
  // The subject of a wildcard certificate, such as CN=*.example.org, does contain a *.
  if (hasStarInUser(acl) && !principal.includes('=*.'))
    return "the * in its user matches only a *; name one user, or all with 'User:*'";
  return principal.startsWith(USER_PREFIX) ? undefined : 'its principal does not begin with User:';
}

/** Says why no topic can match the rule. */
function topicFault({ resource, pattern, name }: Acl): string | undefined {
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

export function faultText(fault: string): string {
  return `The rule was not added, because ${fault}.`;
}
