/**
 * A job's id is its first position. A restore or a recreated topic gives that position to another job,
 * so the idempotency key has the first timestamp too. A dead letter that is appended to its source
 * topic is a new record, and carries both in headers.
 */
import type { TopicPartition } from '../../model/topic-partition.ts';

export const JOB_ID_HEADER = '__dlq.job.id';
export const JOB_TIMESTAMP_HEADER = '__dlq.job.timestamp';

/**
 * It is appended to the job's own partition. Headers that name anything else were copied from
 * another job, and do not count.
 */
export function jobOriginOf(
  { topic, partition }: TopicPartition,
  { offset, timestamp }: { readonly offset: number | string; readonly timestamp: string },
  header: (name: string) => string | undefined,
): { readonly id: string; readonly timestamp: string } {
  const prefix = `${topic}/${partition}/`;
  const [id = '', firstTimestamp = ''] = [header(JOB_ID_HEADER), header(JOB_TIMESTAMP_HEADER)];
  const first = id.slice(prefix.length);
  const isRetry = id.startsWith(prefix) && /^\d+$/.test(first) && Number(first) < Number(offset);
  if (!isRetry) return { id: prefix + offset, timestamp };
  return { id, timestamp: /^-?\d{1,19}$/.test(firstTimestamp) ? firstTimestamp : timestamp };
}
