import { findRetainedTime, type ListOffset } from '../../api/read-range.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { FeedStart } from '../consumer/partition-fetcher.ts';
import { protocolError } from '../error-mapping.ts';
import { KafkaJSOffsetOutOfRange } from '../errors.ts';
import { BrokerError } from '../../model/errors.ts';
import { failsOnGaps, type WantedRecords } from './read-options.ts';

/** The range of offsets to read from one partition. */
export interface Span {
  readonly start: FeedStart;
  /**
   * The partition's high watermark when the read began, if the reader must signal when it has caught
   * up. Otherwise this field is 0.
   */
  readonly end: number;
}

export function listerOf(cluster: Cluster, tp: TopicPartition, signal: AbortSignal): ListOffset {
  return (at, readCommitted) =>
    cluster.request('ListOffsets', (broker) => broker.listOffsets({ ...tp, at, readCommitted }), {
      signal,
    });
}

export async function spanOf(
  list: ListOffset,
  tp: TopicPartition,
  wanted: WantedRecords,
): Promise<Span> {
  const { since, marksNow } = wanted;
  if (since.kind !== 'time') {
    const start = since.of(tp.partition);
    // A read from now has no records to wait for.
    if (!marksNow || start === 'latest') return { start, end: 0 };
    const { offset: end = 0 } = await list({ kind: 'latest' });
    // A reader that has nothing to read does not wait for the broker to check its offset.
    if (end === 0 && start !== 'earliest' && start.offset > 0) {
      throw outOfRange(tp, `Offset ${start.offset} is beyond the end of the log.`);
    }
    return { start, end };
  }
  const { timestampMs } = since;
  // Get the end offset before looking up the timestamp. If the lookup finds no record, reading
  // starts at that end offset, so a record written between the two requests is not skipped.
  const { offset: end = 0 } = await list({ kind: 'latest' }, !marksNow);
  const lookUp: ListOffset = (at) => list(at, !marksNow);
  const found = failsOnGaps(wanted)
    ? await findRetainedTime(lookUp, tp, timestampMs).catch((error: unknown) => {
        throw error instanceof BrokerError ? outOfRange(tp, error.message + GAP_ADVICE) : error;
      })
    : (await lookUp({ kind: 'timestamp', timestampMs })).offset;
  return { start: { offset: found ?? end }, end: marksNow ? end : 0 };
}

export const GAP_ADVICE = " To read what is left, set gapPolicy: 'continue'.";

export function outOfRange(tp: TopicPartition, message: string): Error {
  return new KafkaJSOffsetOutOfRange(protocolError('OFFSET_OUT_OF_RANGE', message), tp);
}
