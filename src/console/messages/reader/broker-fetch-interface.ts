/** The broker calls needed to read a topic. */
import type { FlotillaConnection } from '../../../client/connection/open-connection.ts';
import { BrokerError } from '../../../model/errors.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../../record/batch-header.ts';

export type Source = Pick<FlotillaConnection, 'fetch' | 'listOffsets' | 'subscribe'>;

/** Runs a read-only call, retrying through lost connections and elections. */
export type UseSource = <T>(call: (source: Source) => Promise<T>) => Promise<T>;

export interface TopicSource {
  readonly topic: string;
  readonly use: UseSource;
}

/** The offset range [start, end). */
export interface Range {
  readonly start: number;
  readonly end: number;
}

export function isOutOfRange(error: unknown): boolean {
  return error instanceof BrokerError && error.errorName === 'OFFSET_OUT_OF_RANGE';
}

/** The offset after a batch. */
export function endOf(batch: Uint8Array): number {
  return baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
}

const CALLS_MAX = 16;

/** Runs `call` for many partitions with limited concurrency, and returns the results in order. */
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
