/** The checks that a leader runs before it appends, or serves a topic that may be in a restore. */
import { isRestoring } from '../../metadata/archive-entries.ts';
import { rejectWhileClosed } from '../../metadata/deleted-topics.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { Uuid } from '../../model/ids.ts';
import { BrokerError } from '../../model/errors.ts';
import { refuseUnlessLeader, rejectIfOutOfSpace } from '../../partition/rejection-errors.ts';
import type { Replica } from '../../partition/replica.ts';

/**
 * Throws a BrokerError unless the broker's own writers may append to the replica. Produce requests
 * get the same checks, between the steps that validate their batch.
 */
export function requireWritable(replica: Replica, image: MetadataImage, replicasMin: number): void {
  rejectWhileRestoring(image, replica.options.id.topicId);
  rejectWhileClosed(image, replica.options.id.topicId);
  refuseUnlessLeader(replica);
  rejectIfOutOfSpace(replica);
  rejectWhenTooFewInSync(replica, replicasMin);
}

/**
 * Rejects writes to a topic that is being restored from the archive, because they would take
 * offsets that belong to restored records.
 */
export function rejectWhileRestoring(image: MetadataImage, topicId: Uuid): void {
  const topic = image.topicById(topicId);
  if (topic === undefined || !isRestoring(image, topic)) return;
  throw new BrokerError('THROTTLING_QUOTA_EXCEEDED', {
    reason: 'topic-closed',
    message: `The topic ${topic.name} accepts no records until its restore is complete; if the restore was interrupted, run it again.`,
  });
}

/**
 * A consumer must not read a topic before its group's offsets are back, nor take the end of the
 * restored records for the end of the log. Every client retries a fetch after this error.
 */
export function rejectReadWhileRestoring(image: MetadataImage, name: string): void {
  const topic = image.topic(name);
  if (topic === undefined || !isRestoring(image, topic)) return;
  throw new BrokerError(
    'KAFKA_STORAGE_ERROR',
    `The topic ${name} cannot be read until its restore is complete; if the restore was interrupted, run it again.`,
  );
}

/**
 * Enforces min.insync.replicas (`replicasMin`).
 *
 * A new leader undercounts the in-sync replicas until its followers have responded, so it could
 * reject a write by mistake. If `replicasMin` is at most a majority, the leader skips the check
 * until it has committed the first entry of its term. This is safe because nothing can be committed
 * without an in-sync majority.
 */
export function rejectWhenTooFewInSync(replica: Replica, replicasMin: number): void {
  if (replicasMin <= 1) return;
  const majority = Math.floor(replica.raft.configuration.voters.length / 2) + 1;
  if (!replica.isServing && replicasMin <= majority) return;
  const inSync = replica.inSyncCount;
  if (!replica.isLeader || inSync >= replicasMin) return;
  throw new BrokerError(
    'NOT_ENOUGH_REPLICAS',
    `${replica.options.name} has ${inSync} replicas in sync, but min.insync.replicas is ${replicasMin}; start more brokers or lower the setting.`,
  );
}
