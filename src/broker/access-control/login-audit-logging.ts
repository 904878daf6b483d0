import { BrokerError } from '../../model/errors.ts';
import type { Authentication, SaslExchange } from '../../model/sasl-authentication-interfaces.ts';
import type { Audit } from './audit.ts';

const NOTHING = (): void => undefined;

/** Wraps authentication so that logins are recorded in the audit log. */
export function audited(
  authentication: Authentication,
  audit: Pick<Audit, 'tell'> | undefined,
): Authentication {
  if (audit === undefined) return authentication;
  return {
    mechanisms: (client) => authentication.mechanisms(client),
    begin: (mechanism, client): SaslExchange | undefined => {
      const exchange = authentication.begin(mechanism, client);
      const failed = (reason: string): void =>
        audit.tell('authentication-failed', client, { mechanism, ...exchange?.claim, reason });
      if (exchange === undefined) {
        failed('This mechanism is not offered here.');
        return undefined;
      }
      const answer: SaslExchange['answer'] = async (message) => {
        try {
          const answered = await exchange.answer(message);
          if (answered.principal) audit.tell('authenticated', answered.principal, { mechanism });
          return answered;
        } catch (error) {
          // Log the error text only for a BrokerError, which is safe to show. Any other error might
          // quote the client's SASL message, which can contain credentials.
          failed(error instanceof BrokerError ? error.message : 'The login could not be checked.');
          throw error;
        }
      };
      return { answer };
    },
    onUserGone: (principal, gone) => authentication.onUserGone?.(principal, gone) ?? NOTHING,
  };
}
