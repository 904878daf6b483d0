import type { BrokerApi } from '../../api/broker-api.ts';
import { printNotice } from '../output/stdout.ts';
import type { ClusterClient } from './cluster-client.ts';
import { isBrokerError, mayReadAgain, retrying, retryingAtStart } from './retry-rules.ts';

/**
 * Runs the first request of a command that waits through an outage. No broker describes a topic
 * then, so this says why it waits, and keeps asking.
 */
export async function awaitMetadata<T>(
  client: ClusterClient,
  read: (broker: BrokerApi) => Promise<T>,
  signal: AbortSignal,
  giveUpAfterMs = Infinity,
): Promise<T> {
  const attempt = (): Promise<T> => client.use(read);
  try {
    return await retrying(attempt, { ...retryingAtStart(mayReadAgain), signal });
  } catch (error) {
    if (signal.aborted || !isBrokerError(error) || error.errorName !== 'LEADER_NOT_AVAILABLE')
      throw error;
    printNotice(`Waiting: ${error.message}`);
  }
  const mayRepeat = (error: unknown): boolean =>
    mayReadAgain(error) &&
    !(isBrokerError(error) && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION');
  return await retrying(attempt, { giveUpAfterMs, mayRepeat, signal });
}
