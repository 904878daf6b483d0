/**
 * Console pages send every change to the broker through the `write` function:
 *
 *     await write((broker) => broker.deleteTopic(name))
 *
 * `canWrite` is true if the broker's `console.writes` setting allows such changes. The current
 * user's permissions are checked separately, in permission-denied-reasons.ts.
 */
import { computed } from '@preact/signals';
import type { FlotillaConnection } from '../../client/connection/open-connection.ts';
import { BrokerError } from '../../model/errors.ts';
import { connection } from './broker-connection.ts';

export const canWrite = computed(
  () => connection.value?.hello.features.includes('console-writes') === true,
);

/** After these errors, the outcome of the change is unknown. */
const LEFT_OPEN: ReadonlySet<string> = new Set(['NETWORK_EXCEPTION', 'REQUEST_TIMED_OUT']);

/** Rejects with a BrokerError, whose message is a sentence for the user. */
export async function write<Result>(
  change: (broker: FlotillaConnection) => Promise<Result>,
): Promise<Result> {
  const broker = connection.peek();
  if (broker === undefined) {
    throw new BrokerError('NETWORK_EXCEPTION', 'The console is not connected to a broker.');
  }
  try {
    return await change(broker);
  } catch (error) {
    if (!(error instanceof BrokerError) || !LEFT_OPEN.has(error.errorName)) throw error;
    throw new BrokerError(
      error.errorName,
      `${error.message} The change may still have been applied, so check before you retry.`,
    );
  }
}
