/** The keys that a reader asks for and that its token allows. */
import { allowedKeysOf } from '../../model/token-permission-restrictions.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { claimsOf } from '../login/token-claims.ts';
import { isWanted, type WantedKeys } from './read-options.ts';

export type VisibleKeys = readonly WantedKeys[];

/** Ends a read that cannot continue, because a new token allows other keys. */
export class FlotillaGrantsChanged extends KafkaJSNonRetriableError {
  override name = 'FlotillaGrantsChanged';
}

/** These bytes last as long as a table, so they must not be slices of Node's buffer pool. */
const encoder = new TextEncoder();
const ALL: WantedKeys = { prefix: new Uint8Array(), isWhole: false };

/** Returns undefined if the token is malformed, or has no grant for the topic. */
export function visibleKeys(
  token: string | undefined,
  topic: string,
  wanted = ALL,
): VisibleKeys | undefined {
  const claims = claimsOf(token);
  if (claims === undefined) return undefined;
  const allowed = allowedKeysOf(claims.grants, 'read', topic);
  if (allowed === undefined) return [wanted];
  const granted = [
    ...allowed.prefixes.map((text) => ({ prefix: encoder.encode(text), isWhole: false })),
    ...allowed.exact.map((text) => ({ prefix: encoder.encode(text), isWhole: true })),
  ];
  if (granted.length === 0) return undefined;
  return includes(granted, wanted) ? [wanted] : granted.filter((one) => includes([wanted], one));
}

export function areSameKeys(a: VisibleKeys, b: VisibleKeys): boolean {
  return a.every((one) => includes(b, one)) && b.every((one) => includes(a, one));
}

export function overlap(a: VisibleKeys, b: VisibleKeys): boolean {
  return a.some((one) => includes(b, one)) || b.some((one) => includes(a, one));
}

export function isVisible(keys: VisibleKeys, key: Uint8Array | null): boolean {
  return keys.some((one) => (!one.isWhole && one.prefix.length === 0) || isWanted(one, key));
}

export function includes(keys: VisibleKeys, { prefix, isWhole }: WantedKeys): boolean {
  return keys.some((one) => (isWhole || !one.isWhole) && isWanted(one, prefix));
}
