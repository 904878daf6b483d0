/** What reading a topic needs of a cluster. */
import type { FlotillaConnection } from '../../../client/connection/open-connection.ts';
import { BrokerError } from '../../../model/errors.ts';

export type Source = Pick<FlotillaConnection, 'fetch' | 'listOffsets' | 'subscribe'>;

/** Runs a call that reads, again if need be: through lost connections and elections. */
export type UseSource = <T>(call: (source: Source) => Promise<T>) => Promise<T>;

export interface TopicSource {
  readonly topic: string;
  readonly use: UseSource;
}

/** Exclusive at the end, as everywhere. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

export function isOutOfRange(error: unknown): boolean {
  return error instanceof BrokerError && error.errorName === 'OFFSET_OUT_OF_RANGE';
}

const CALLS_MAX = 16;

/** Does `work` for many partitions, some at a time, and returns the results in order. */
export async function forEach<In, Out>(
  all: readonly In[],
  call: (one: In) => Promise<Out>,
): Promise<Out[]> {
  const results: Out[] = [];
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < all.length) {
      const index = next;
      next += 1;
      results[index] = await call(all[index]!);
    }
  };
  await Promise.all(Array.from({ length: Math.min(CALLS_MAX, all.length) }, work));
  return results;
}
