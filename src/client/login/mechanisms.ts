/** Chooses the SASL mechanism that matches the credentials that the application provides. */
import type { LoginOptions } from '../types/authentication-options.ts';
import { refused, type Messages } from './sasl-exchange.ts';
import { scram } from './scram.ts';

export interface Mechanism {
  readonly name: string;
  /** Set for token-based mechanisms, whose token can be sent in the handshake request. */
  readonly token?: string;
  begin(): Messages;
}

const encoder = new TextEncoder();

/**
 * Returns the SASL mechanism for the configured credentials. For token authentication, each call
 * asks the application for its current token.
 */
export async function chooseMechanism({ sasl, getToken }: LoginOptions): Promise<Mechanism> {
  if (!sasl) return bearer(await getToken!());
  if (sasl.mechanism === 'oauthbearer') return bearer((await sasl.oauthBearerProvider()).value);
  const name = upperCase(sasl.mechanism);
  const { username, password } = sasl;
  if (name !== 'PLAIN' && name !== 'SCRAM-SHA-256' && name !== 'SCRAM-SHA-512') {
    throw refused(
      `sasl.mechanism must be plain, scram-sha-256, scram-sha-512 or oauthbearer, not "${name}".`,
    );
  }
  if (!username || !password) throw refused('sasl needs a username and a password.');
  if (name !== 'PLAIN') return { name, begin: () => scram(name.slice(6), username, password) };
  return { name, begin: () => once(`\u0000${username}\u0000${password}`) };
}

function bearer(token: string): Mechanism {
  if (typeof token !== 'string' || token === '')
    throw refused('The application returned no token.');
  const begin = () => once(`n,,\u0001auth=Bearer ${token}\u0001\u0001`);
  return { name: 'OAUTHBEARER', token, begin };
}

async function* once(message: string): Messages {
  yield encoder.encode(message);
}

/** Accepts any value, because plain JavaScript callers may pass something other than a string. */
function upperCase(mechanism: unknown): string {
  return String(mechanism).toUpperCase();
}
