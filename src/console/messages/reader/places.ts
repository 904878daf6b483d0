import type { Place } from '../moment.ts';
import { forEach, type Range, type TopicSource } from './source.ts';

/** Where a partition is to be read, and what there is of it. */
export interface PartitionPlace extends Range {
  readonly partition: number;
  /** The first record behind the place. */
  readonly at: number;
  /** Where reading towards older records begins, if that is not the same. */
  readonly before?: number;
}

/** A time leads to the first record that is as young; an offset outside of the log to its nearest end. The log ends at an open transaction. */
export async function findPlace(
  { topic, use }: TopicSource,
  partitions: readonly number[],
  place: Place,
): Promise<PartitionPlace[]> {
  return forEach(partitions, (partition) =>
    use(async (broker) => {
      const tp = { topic, partition };
      const [earliest, latest, found] = await Promise.all([
        broker.listOffsets({ ...tp, at: { kind: 'earliest' } }),
        broker.listOffsets({ ...tp, at: { kind: 'latest' }, readCommitted: true }),
        place.kind === 'time'
          ? broker.listOffsets({ ...tp, at: { kind: 'timestamp', timestampMs: place.timestampMs } })
          : undefined,
      ]);
      const start = earliest.offset ?? 0;
      const end = Math.max(start, latest.offset ?? 0);
      const wanted = place.kind === 'offset' ? place.offset : (found?.offset ?? end);
      const at = place.kind === 'start' ? start : Math.min(Math.max(wanted, start), end);
      return { partition, start, end, at };
    }),
  );
}
