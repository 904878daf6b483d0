/**
 * Reads the client's own token. It is not verified, so its claims serve only to notice a change, and
 * never to allow anything.
 */
import { type Grant, GRANTS_CLAIM } from '../../model/principal.ts';

export interface TokenClaims {
  readonly subject: unknown;
  /** Undefined if the token has all permissions of its user. */
  readonly grants: readonly Grant[] | undefined;
}

/** Returns undefined for a token that is malformed, which the broker will reject. */
export function claimsOf(token = ''): TokenClaims | undefined {
  try {
    const bytes = Uint8Array.fromBase64(token.split('.')[1]!, { alphabet: 'base64url' });
    const claims = JSON.parse(new TextDecoder().decode(bytes)) as Record<string, unknown>;
    const name = Object.keys(claims).find((one) => one.endsWith(GRANTS_CLAIM));
    const grants = name ? ((parsed(claims[name]) as unknown[]).map(parsed) as Grant[]) : undefined;
    return grants?.every(isGrant) === false ? undefined : { subject: claims['sub'], grants };
  } catch {
    return undefined;
  }
}

/** Some issuers allow only strings in a custom claim. */
function parsed(value: unknown): unknown {
  return typeof value === 'string' ? JSON.parse(value) : value;
}

function isGrant({ operations, topic = '', key = '', keyPrefix = '' }: Grant): boolean {
  return (
    Array.isArray(operations) && [topic, key, keyPrefix].every((one) => typeof one === 'string')
  );
}
