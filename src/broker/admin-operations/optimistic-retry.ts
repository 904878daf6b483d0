import { BrokerError } from '../../model/errors.ts';

/**
 * The maximum number of attempts. An attempt is retried only if a concurrent change was applied
 * first.
 */
const TRIES_MAX = 50;

/**
 * Applies a change with optimistic concurrency control. A broker computes the change from its own
 * copy of the metadata. If two brokers did that at the same time, the later change would undo the
 * earlier one. So the controller accepts a change only if the state that it is based on is still
 * current.
 *
 * `attempt` computes and submits the change, and resolves with false if the controller rejects it.
 * `what` starts the error message that is thrown when the retries run out.
 */
export async function retryUntilAccepted(
  what: string,
  caughtUp: () => Promise<void>,
  attempt: () => Promise<boolean>,
): Promise<void> {
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    // First bring this broker's metadata up to date, because the client might have just changed the
    // metadata through another broker.
    await caughtUp();
    if (await attempt()) return learnOfChange(caughtUp);
  }
  throw new BrokerError('THROTTLING_QUOTA_EXCEEDED', `${what} concurrently; try again later.`);
}

/**
 * Waits until a committed change is visible locally. Errors are ignored: reporting one would
 * suggest that the change had failed, and would keep the change out of the audit log.
 */
export function learnOfChange(caughtUp: () => Promise<void>): Promise<void> {
  return caughtUp().catch(() => undefined);
}
