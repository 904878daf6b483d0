/**
 * Kafka's DeleteRecords: advances the log start offset on every reachable replica, leader first. An
 * offline replica learns of the deletion when it comes back (deletion-propagation.ts). As in
 * Kafka, the request does not wait for offline replicas.
 */
import { BrokerError } from '../../model/errors.ts';
import { offset, type NodeId, type Offset } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import type { DeleteRecordsRequest } from '../local-broker.ts';
import { readableStart } from '../../partition/remote-log.ts';

/**
 * How long a replica waits for its high watermark to reach the requested offset. The leader may
 * still be committing records that it has just acknowledged, and a follower learns of the commit
 * only with the next heartbeat.
 */
const COMMIT_MS_MAX = 2000;

/**
 * Deletes the records below offset `before` from one replica, which may be the leader or a
 * follower. Returns the replica's new log start offset.
 */
export async function deleteRecordsOf(replica: Replica, before: Offset): Promise<Offset> {
  if (before > replica.highWatermark) {
    await replica.waiters.wait(offset(before - 1), COMMIT_MS_MAX);
  }
  const { remoteLog } = replica;
  const committed = offset(Math.min(before, replica.highWatermark));
  // Delete from the archive first, or readers would still find the records there.
  await remoteLog?.deleteBefore(committed);
  await replica.producers?.deleteBefore(remoteLog ? committed : before, replica.commitIndex);
  replica.waiters.wakeReaders();
  const { logStartOffset } = replica.log;
  if (remoteLog === undefined) return logStartOffset;
  return offset(Math.max(readableStart(replica), Math.min(committed, logStartOffset)));
}

export interface DeletionContext {
  readonly leader: NodeId;
  /** Brokers that have a replica and are reachable. */
  readonly others: readonly NodeId[];
  /**
   * The partition's latest offset, as returned by ListOffsets. If the request names no offset, all
   * records before this one are deleted.
   */
  readonly end: Offset;
  /**
   * Returns the leader's log end offset, which is the highest offset that a request may ask to
   * delete up to. The high watermark cannot be that limit, because records acknowledged with acks=1
   * may not be committed yet.
   */
  readonly logEnd: () => Promise<Offset>;
  readonly deleteOn: (nodeId: NodeId, before: Offset) => Promise<Offset>;
}

/**
 * Deletes the records on all reachable replicas, and returns the lowest of their log start offsets.
 */
export async function deleteRecords(
  request: DeleteRecordsRequest,
  { leader, others, end, logEnd, deleteOn }: DeletionContext,
): Promise<Offset> {
  const before = request.beforeOffset ?? end;
  if (before < 0 || (before > end && before > (await logEnd()))) {
    throw new BrokerError(
      'OFFSET_OUT_OF_RANGE',
      `${showTopicPartition(request)} can be deleted up to ${end}, not ${before}.`,
    );
  }
  const wanted = offset(before);
  let lowest = await deleteOn(leader, wanted);
  if (lowest >= wanted) {
    const starts = await Promise.all(others.map((nodeId) => deleteOn(nodeId, wanted)));
    lowest = starts.reduce((least, start) => (start < least ? start : least), lowest);
  }
  if (lowest >= wanted) return lowest;
  throw new BrokerError(
    'REQUEST_TIMED_OUT',
    `Not every replica of ${showTopicPartition(request)} has deleted its records yet; try again.`,
  );
}
