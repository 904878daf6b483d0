import { BrokerError } from '../../model/errors.ts';
import type { ErrorDetail } from '../../model/problem.ts';

/**
 * The client's side of a SASL exchange. The generator yields its messages and receives the broker's
 * responses.
 */
export type Messages = AsyncGenerator<Uint8Array, void, Uint8Array>;

export interface Mechanism {
  readonly name: string;
  /** Set for token-based mechanisms, whose token can be sent in the handshake request. */
  readonly token?: string;
  begin(): Messages;
}

export function refused(detail: string | ErrorDetail): BrokerError {
  return new BrokerError('SASL_AUTHENTICATION_FAILED', detail);
}

/** A failed login that is not retried. */
export class SessionEnded extends BrokerError {
  constructor(message: string) {
    super('SASL_AUTHENTICATION_FAILED', message);
  }
}

/** The application's answer to a request for a token. Undefined if it has given none. */
export type Session = string | SessionEnded | undefined;
