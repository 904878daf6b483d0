/** The errors that the group and transaction coordinators have in common. */
import { BrokerError, type ErrorName } from '../../model/errors.ts';

const COORDINATOR_ERRORS: Partial<Record<ErrorName, ErrorName>> = {
  NOT_LEADER_OR_FOLLOWER: 'NOT_COORDINATOR',
  KAFKA_STORAGE_ERROR: 'NOT_COORDINATOR',
  LEADER_NOT_AVAILABLE: 'COORDINATOR_NOT_AVAILABLE',
};

/**
 * Translates an error from the coordinator's internal topic partition into the coordinator error
 * that clients expect. For example, NOT_LEADER_OR_FOLLOWER becomes NOT_COORDINATOR.
 */
export function asCoordinatorError(error: unknown): unknown {
  if (!(error instanceof BrokerError)) return error;
  const name = COORDINATOR_ERRORS[error.errorName];
  return name === undefined ? error : new BrokerError(name, error);
}

export function commitTimedOut(): BrokerError {
  return new BrokerError(
    'REQUEST_TIMED_OUT',
    'The coordinator could not commit in time; the change may or may not be committed later.',
  );
}

export function tooManyWaiting(count: number): BrokerError {
  return new BrokerError(
    'THROTTLING_QUOTA_EXCEEDED',
    `${count} requests are already waiting for this coordinator; try again later.`,
  );
}
