/** How the CLI and the console choose a SASL mechanism, so that their users need not name one. */
import type { BrokerError } from '../../model/errors.ts';
import type { ErrorReason } from '../../model/problem.ts';
import type { LoginOptions } from '../types/authentication-options.ts';

/** A listener may offer only one SCRAM mechanism, and a user may be registered for only one. */
export function passwordLogins(username: string, password: string): LoginOptions[] {
  const mechanisms = ['scram-sha-512', 'scram-sha-256'] as const;
  return mechanisms.map((mechanism) => ({ sasl: { mechanism, username, password } }));
}

/**
 * Tries the logins in order. Resolves with the connection, and with the logins from the accepted
 * one on, which are those to try next time.
 */
export async function tryLogins<Connection>(
  logins: readonly LoginOptions[],
  connect: (login: LoginOptions) => Promise<Connection>,
): Promise<{ connection: Connection; logins: readonly LoginOptions[] }> {
  const refusals: unknown[] = [];
  for (const [at, login] of logins.entries()) {
    try {
      return { connection: await connect(login), logins: logins.slice(at) };
    } catch (error) {
      if (!isLoginRejected(error) && !hasReason(error, 'stale-password')) throw error;
      refusals.push(error);
    }
  }
  // A login that a stale broker refused may still be the right one. A mechanism that is not offered
  // says nothing about the password.
  throw (
    refusals.find((error) => hasReason(error, 'stale-password')) ??
    refusals.findLast((error) => !hasReason(error, 'mechanism-not-offered')) ??
    refusals[0]
  );
}

/**
 * True if the error is a SASL failure. This checks `errorName` rather than using `instanceof`,
 * because the CLI loads the client's error classes lazily.
 */
export function isLoginRejected(error: unknown): boolean {
  const { errorName = '' } = error as { readonly errorName?: string };
  return errorName.includes('SASL');
}

function hasReason(error: unknown, reason: ErrorReason): boolean {
  const failures = ((error as BrokerError).failures ?? [error]) as (BrokerError | undefined)[];
  return failures.some((one) => one?.reason === reason);
}
