import type { ListOffsetsRequest } from '../../api/broker-api.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { FeedStart } from '../consumer/partition-fetcher.ts';
import type { WantedRecords } from './read-options.ts';

/** The range of offsets to read from one partition. */
export interface Span {
  readonly start: FeedStart;
  /**
   * The partition's last stable offset when the read began. It is looked up only if the read starts
   * at a timestamp, or if the reader must signal when it has caught up. Otherwise this field is 0.
   */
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
  // Get the end offset before looking up the timestamp. If the lookup finds no record, reading
  // starts at that end offset, so a record written between the two requests is not skipped.
  const end = marksNow || isTime ? ((await list({ kind: 'latest' })) ?? 0) : 0;
  if (!isTime) return { start: since.of(tp.partition), end };
  const found = await list({ kind: 'timestamp', timestampMs: since.timestampMs });
  return { start: { offset: found ?? end }, end };
}
