/** Groups users, ACLs and quotas by principal. */
import { USER_PREFIX, WILDCARD, type Acl } from '../../model/acl.ts';
import type { Quota } from '../../model/quotas.ts';
import { userNameFault, type UserEntry } from '../../model/scram-user-credentials.ts';
import { ruleText, rulesOf } from './rules.ts';

export interface Person {
  /** Such as `User:alice`; `User:*` is everybody. */
  readonly principal: string;
  /** The SCRAM mechanisms for which the user has a password. */
  readonly mechanisms: readonly string[];
  readonly acls: readonly Acl[];
  readonly quotas: readonly Quota[];
}

export interface Known {
  readonly users: readonly UserEntry[];
  readonly acls: readonly Acl[];
  readonly quotas: readonly Quota[];
}

/**
 * Lists every user that has a password, an ACL or a quota. Other users are not listed, although
 * they can still log in with a certificate or token.
 */
export function usersOf({ users, acls, quotas }: Known): readonly Person[] {
  const people = new Map<string, { mechanisms: string[]; acls: Acl[]; quotas: Quota[] }>();
  const find = (principal: string) => {
    const known = people.get(principal) ?? { mechanisms: [], acls: [], quotas: [] };
    people.set(principal, known);
    return known;
  };
  for (const { user, mechanism } of users) find(USER_PREFIX + user).mechanisms.push(mechanism);
  for (const acl of acls) find(acl.principal).acls.push(acl);
  for (const quota of quotas) {
    if (typeof quota.user === 'string') find(USER_PREFIX + quota.user).quotas.push(quota);
  }
  return Array.from(people, ([principal, rest]) => ({ principal, ...rest }));
}

export function personOf(principal: string, known: Known): Person {
  const found = usersOf(known).find((one) => one.principal === principal);
  return found ?? { principal, mechanisms: [], acls: [], quotas: [] };
}

/**
 * Returns `alice` for `User:alice`, and `everybody` for `User:*`. Other principal types, which
 * Kafka's tools can create, are returned unchanged.
 */
export function nameOf(principal: string): string {
  if (principal === USER_PREFIX + WILDCARD) return 'everybody';
  return principal.startsWith(USER_PREFIX) ? principal.slice(USER_PREFIX.length) : principal;
}

/**
 * The user name of a principal. Undefined for the wildcard and for other principal types, which
 * have no password or quota.
 */
export function userOf(principal: string): string | undefined {
  const isOne = principal.startsWith(USER_PREFIX) && principal !== USER_PREFIX + WILDCARD;
  return isOne ? principal.slice(USER_PREFIX.length) : undefined;
}

/**
 * Returns an error if the name is taken, because adding the user would overwrite the existing
 * password. `users` is undefined if the list is unavailable.
 */
export function faultOfNewName(
  name: string,
  users: readonly UserEntry[] | undefined,
): string | undefined {
  if (users === undefined) return 'The list of users is currently unavailable.';
  if (name === '') return undefined;
  if (!users.some(({ user }) => user === name.trim())) return userNameFault(name.trim());
  return "A user with this name already exists. You can change the password on that user's page.";
}

export function summaryOf({ acls }: Pick<Person, 'acls'>): string {
  return rulesOf(acls).map(ruleText).join('; ');
}
