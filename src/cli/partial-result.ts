/**
 * A command that cannot read some partitions prints what the others hold, and then fails with the
 * names of the missing ones. A script therefore never takes a part for the whole.
 */
import type { BrokerApi } from '../api/broker-api.ts';
import { CliError } from './cli-error.ts';
import { withCluster, type BrokerOption } from './connect/broker-urls.ts';
import type { ClusterClient } from './connect/cluster-client.ts';
import { mayReadAgain, retrying, retryingAtStart } from './connect/retry-rules.ts';

/** Says what a result lacks. Undefined if it is complete. */
type MissingIn<T> = (result: T) => string | undefined;

export class PartialResult extends CliError {
  constructor(missing: string) {
    super(missing, 'see which brokers are running: npx flotilla cluster health');
  }
}

/** Retries for longer than an election takes, and then returns the result even if it is partial. */
export async function readAvailable<T>(
  client: Pick<ClusterClient, 'use'>,
  read: (broker: BrokerApi) => Promise<T>,
  missingIn: MissingIn<T>,
): Promise<T> {
  let result: T;
  const attempt = async (): Promise<void> => {
    result = await client.use(read);
    const missing = missingIn(result);
    if (missing !== undefined) throw new PartialResult(missing);
  };
  try {
    await retrying(
      attempt,
      retryingAtStart((error) => error instanceof PartialResult || mayReadAgain(error)),
    );
  } catch (error) {
    if (!(error instanceof PartialResult)) throw error;
  }
  return result!;
}

export async function printAvailable<T>(
  option: BrokerOption,
  {
    read,
    missingIn,
    print,
  }: {
    readonly read: (broker: BrokerApi) => Promise<T>;
    readonly missingIn: MissingIn<T>;
    readonly print: (result: T) => Promise<void>;
  },
): Promise<void> {
  const result = await withCluster(option, (client) => readAvailable(client, read, missingIn));
  await print(result);
  const missing = missingIn(result);
  if (missing !== undefined) throw new PartialResult(missing);
}
