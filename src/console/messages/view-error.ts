import { BrokerError } from '../../model/errors.ts';
import type { ViewError } from '../broker-client/use-api-subscription.ts';

/** Converts an error to the form that pages display. */
export function viewErrorOf(error: Error): ViewError {
  const name = error instanceof BrokerError ? error.errorName : 'UNKNOWN_SERVER_ERROR';
  return { name, message: error.message };
}
