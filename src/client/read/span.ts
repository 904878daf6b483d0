import type { ListOffsetsRequest } from '../../broker/api.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { FeedStart } from '../consumer/partition-feed.ts';
import type { WantedRecords } from './wanted-records.ts';

/** What is to be read of a partition. */
export interface Span {
  readonly start: FeedStart;
  /** Exclusive: where the partition ends now, or its first open transaction begins. 0 if nobody needs to know. */
  readonly end: number;
}

export async function spanOf(
  cluster: Cluster,
  tp: TopicPartition,
  { since, marksNow }: WantedRecords,
  signal: AbortSignal,
): Promise<Span> {
  const list = async (at: ListOffsetsRequest['at']): Promise<number | undefined> => {
    const ask = () =>
      cluster.request(
        'ListOffsets',
        (broker) => broker.listOffsets({ ...tp, at, readCommitted: true }),
        { signal },
      );
    return (await ask()).offset;
  };
  const isTime = since.kind === 'time';
  // Before the time: a record that comes between the two questions is then read.
  const end = marksNow || isTime ? ((await list({ kind: 'latest' })) ?? 0) : 0;
  if (!isTime) return { start: since.of(tp.partition), end };
  const found = await list({ kind: 'timestamp', timestampMs: since.timestampMs });
  return { start: { offset: found ?? end }, end };
}
