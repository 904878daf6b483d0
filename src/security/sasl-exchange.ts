/** The server side of a SASL mechanism, independent of listeners and principals. */
import type { LoginClaim } from '../model/sasl-authentication-interfaces.ts';
import { BrokerError } from '../model/errors.ts';
import type { Grant, Principal } from '../model/principal.ts';

/** The identity that a client has proved. */
export interface Identity {
  readonly name: string;
  readonly shownBy: Principal['shownBy'];
  readonly expiresAtMs?: number;
  readonly grants?: readonly Grant[];
}

export interface Step {
  /** The reply to the client, which may be empty. */
  readonly reply: Uint8Array;
  readonly identity?: Identity;
}

export interface MechanismExchange {
  /**
   * Processes the client's next SASL message. If authentication fails, the promise rejects with a
   * BrokerError.
   */
  answer(message: Uint8Array): Promise<Step>;
  readonly claim: LoginClaim;
}

/** The error for a failed login. Its message is sent to the client. */
export function refused(why: string): BrokerError {
  return new BrokerError('SASL_AUTHENTICATION_FAILED', why);
}

/** Unknown users and wrong passwords get the same error, which prevents user enumeration. */
export function wrongPassword(): BrokerError {
  return refused('The user name or the password is wrong.');
}

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function textOf(message: Uint8Array): string {
  try {
    return UTF8.decode(message);
  } catch {
    throw refused('The message of the login is not UTF-8.');
  }
}
