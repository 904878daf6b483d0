/**
 * Parses a token's `flotilla_grants` claim, which restricts its user's permissions
 * (model/token-permission-restrictions.ts). A token with an unrecognized grant is rejected, because the grant may be meant
 * to restrict something.
 */
import { isDeepStrictEqual } from 'node:util';
import { ACL_OPERATIONS } from '../model/acl.ts';
import { BrokerError } from '../model/errors.ts';
import { type Grant, GRANTS_CLAIM } from '../model/principal.ts';

const TEXTS: ReadonlySet<string> = new Set([
  'topic',
  'group',
  'transactionalId',
  'key',
  'keyPrefix',
]);

/**
 * Returns the grants of a token. Some issuers add a namespace to custom claims, as in
 * `https://example.org/flotilla_grants`, and ignoring such a claim would lift its restrictions.
 */
export function grantsOf(claims: Readonly<Record<string, unknown>>): readonly Grant[] | undefined {
  const names = Object.keys(claims).filter((name) => name.endsWith(GRANTS_CLAIM));
  const [grants, ...others] = names.map((name) => readGrants(claims[name]));
  if (others.every((other) => isDeepStrictEqual(other, grants))) return grants;
  throw rejected('appears under more than one name, with different grants');
}

/**
 * Parses the permissions in a token's claim. Returns undefined if the token has no such claim, and
 * throws a BrokerError if the claim is invalid.
 */
export function readGrants(claim: unknown): readonly Grant[] | undefined {
  if (claim === undefined) return undefined;
  const grants = parseIfString(claim);
  if (!Array.isArray(grants)) throw rejected('is not a list');
  return grants.map((grant) => readGrant(parseIfString(grant)));
}

/** Some issuers allow only strings and lists of strings in a custom claim. */
function parseIfString(value: unknown): unknown {
  try {
    return typeof value === 'string' ? JSON.parse(value) : value;
  } catch {
    throw rejected('has a string that is not JSON');
  }
}

function readGrant(grant: unknown): Grant {
  if (typeof grant !== 'object' || grant === null)
    throw rejected('has a grant that is not an object');
  for (const [name, value] of Object.entries(grant)) {
    if (name === 'operations') checkOperations(value);
    else if (name === 'bytesPerSecond') checkRate(value);
    else if (!TEXTS.has(name)) throw rejected(`has the field ${show(name)}, which is not known`);
    else if (typeof value !== 'string') throw rejected(`has a ${name} that is not a string`);
  }
  if (!('operations' in grant)) throw rejected('has a grant without operations');
  if ('key' in grant && 'keyPrefix' in grant)
    throw rejected('has a grant with both key and keyPrefix');
  if ('keyPrefix' in grant && grant.keyPrefix === '')
    throw rejected('has an empty keyPrefix; leave it out to allow all keys');
  return grant as Grant;
}

function checkOperations(value: unknown): void {
  if (!Array.isArray(value)) throw rejected('has operations that are not a list');
  const unknown = value.find((one) => !Object.hasOwn(ACL_OPERATIONS, String(one)));
  if (unknown !== undefined)
    throw rejected(`has the operation ${show(unknown)}, which is not known`);
}

function checkRate(value: unknown): void {
  if (typeof value === 'number' && value >= 1) return;
  throw rejected('has a bytesPerSecond that is not a number of at least 1');
}

function show(value: unknown): string {
  return JSON.stringify(value).slice(0, 40);
}

function rejected(why: string): BrokerError {
  return new BrokerError('SASL_AUTHENTICATION_FAILED', `The claim ${GRANTS_CLAIM} ${why}.`);
}
