/**
 * The latency breakdown of one batch. Times are milliseconds since the request reached the leader,
 * on the leader's monotonic clock, so the brokers' clocks need not agree. A missing time means that
 * the step has not happened.
 */
import type { NodeId } from './ids.ts';

export interface ProduceTrace {
  readonly leader: NodeId;
  /**
   * The time at which the batch was queued for writing, after it was validated and assigned its
   * offsets.
   */
  readonly queuedMs?: number;
  /** When the batch had been written to the leader's log file, before the fsync. */
  readonly appendedMs?: number;
  readonly syncedMs?: number;
  readonly committedMs?: number;
  /** When the leader responded. */
  readonly answeredMs: number;
  /** All voters of the partition, including the leader, sorted by id. */
  readonly replicas: readonly TracedReplica[];
  /**
   * The replica that was the last to acknowledge the batch, or one that has not acknowledged it
   * yet.
   */
  readonly slowest?: NodeId;
  /**
   * True if an earlier attempt had already written the batch. The times cover only this attempt.
   */
  readonly isRepeated?: boolean;
  /**
   * Set if another broker forwarded the request to the leader. `by` is that broker, and `tookMs` is
   * how long it waited for the leader's response.
   */
  readonly forwarded?: { readonly by: NodeId; readonly tookMs: number };
}

export interface TracedReplica {
  readonly nodeId: NodeId;
  /** When the replica had the batch on its disk. */
  readonly acknowledgedMs?: number;
}

/** Describes in one sentence how far an uncommitted batch got. */
export function describeProgress({ leader, queuedMs, replicas }: ProduceTrace): string {
  if (queuedMs === undefined) return `Broker ${leader} has not written it.`;
  const synced = replicas.filter(({ acknowledgedMs }) => acknowledgedMs !== undefined);
  const others = replicas.filter(({ acknowledgedMs }) => acknowledgedMs === undefined);
  const has = `${synced.length} of ${replicas.length} replicas have it on their disk`;
  return `${has}${others.length === 0 ? '' : `; missing: ${brokers(others)}`}.`;
}

function brokers(replicas: readonly TracedReplica[]): string {
  return `broker ${replicas.map(({ nodeId }) => nodeId).join(', ')}`;
}
