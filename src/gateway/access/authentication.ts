/**
 * Authenticates clients whose credentials fit in a single message, such as a bearer token or a user
 * name and password. The credentials arrive in an `Authorization` header, a cookie, or the
 * handshake request of the WebSocket protocol.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Authentication, ClientOrigin } from '../../model/sasl-authentication-interfaces.ts';
import type { Principal } from '../../model/principal.ts';

export interface Credentials {
  readonly mechanism: string;
  readonly message: Uint8Array;
}

/**
 * The characters that RFC 6750 allows in a bearer token. The token is embedded in a SASL message,
 * so it must not contain that message's field separator (0x01).
 */
const TOKEN = /^[\w.~+/-]+=*$/;
const encoder = new TextEncoder();

/**
 * Builds the credentials for SASL OAUTHBEARER (RFC 7628). Throws a BrokerError if the token
 * contains invalid characters.
 */
export function bearer(token: string): Credentials {
  if (!TOKEN.test(token)) throw rejected('The token contains invalid characters.');
  const message = encoder.encode(`n,,\u0001auth=Bearer ${token}\u0001\u0001`);
  return { mechanism: 'OAUTHBEARER', message };
}

/** Builds the credentials for SASL PLAIN (RFC 4616), which needs only one message. */
export function plain(user: string, password: string): Credentials {
  return { mechanism: 'PLAIN', message: encoder.encode(`\u0000${user}\u0000${password}`) };
}

/**
 * Authenticates a client with a single SASL message. Rejects with a BrokerError if the login fails.
 */
export async function logInAtOnce(
  authentication: Authentication,
  client: ClientOrigin,
  { mechanism, message }: Credentials,
): Promise<Principal> {
  const exchange = authentication.begin(mechanism, client);
  if (exchange === undefined) throw notOffered(mechanism, authentication.mechanisms(client));
  const { principal } = await exchange.answer(message);
  if (principal === undefined) throw rejected(`The login by ${mechanism} failed.`);
  return principal;
}

export function notOffered(mechanism: string, offered: readonly string[]): BrokerError {
  return new BrokerError(
    'UNSUPPORTED_SASL_MECHANISM',
    `This listener does not offer the login "${mechanism.slice(0, 40)}"; it offers ${offered.join(', ')}.`,
  );
}

function rejected(sentence: string): BrokerError {
  return new BrokerError('SASL_AUTHENTICATION_FAILED', sentence);
}
