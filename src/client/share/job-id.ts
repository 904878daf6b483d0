/** A job's id is its first position. The retry of a dead letter is a new record, so it has a header. */
import type { TopicPartition } from '../../model/topic-partition.ts';

export const JOB_ID_HEADER = '__dlq.job.id';

/**
 * A retry goes to the job's own partition. A header that names anything else was copied from another
 * job, and does not count.
 */
export function jobIdOf(
  { topic, partition }: TopicPartition,
  offset: number | string,
  header: string | undefined,
): string {
  const prefix = `${topic}/${partition}/`;
  if (!header?.startsWith(prefix)) return prefix + offset;
  const first = header.slice(prefix.length);
  return /^\d+$/.test(first) && Number(first) < Number(offset) ? header : prefix + offset;
}
