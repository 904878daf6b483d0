/** Mutants of a topic's deletion and its undo. */
import type { Mutants } from './mutant.ts';

function mutant(
  what: string,
  edit: [file: string, search: string, replace: string],
  title: string,
): Mutants[string] {
  const [file, search, replace] = edit;
  return {
    what,
    faults: ['lossy-undo'],
    edits: [{ file, search, replace }],
    finders: [{ kind: 'tests', file: 'sim/archive/deletion.test.ts', title }],
  };
}

export const DELETION_MUTANTS: Mutants = {
  'closed-topic-written': mutant(
    'a leader acknowledges records between the last upload and the deletion',
    ['cluster/replicas/partition-service.ts', '      this.requireOpen(replica);\n', ''],
    'every record that a running producer',
  ),
  'closed-topic-disconnects': mutant(
    "a write with acks=0 to a closed topic closes the connection, and loses other topics' records",
    [
      'gateway/kafka/handlers/produce.ts',
      "acks === 0 && reasonOf(error) === 'topic-closed'",
      'false',
    ],
    'keeps the connection open',
  ),
  'restoring-topic-disconnects': mutant(
    "a write with acks=0 to a topic in a restore closes the connection, and loses other topics' records",
    ['cluster/replicas/write-checks.ts', "reason: 'topic-closed',", ''],
    'in a restore keeps the connection open',
  ),
  'reopened-topic-deleted': mutant(
    'the controller deletes a topic that was reopened after its last upload',
    ['metadata/delete-topic.ts', 'archived.token === undefined ||', 'true ||'],
    'reopened after its upload',
  ),
  'open-transaction-awaited': mutant(
    'an open transaction keeps the later records of a deleted topic out of the backup',
    ['broker/admin-operations/last-upload-query.ts', 'abortsTransactions === true', 'false'],
    'a longer one is aborted',
  ),
  'wide-topic-cut-short': mutant(
    'the deletion of a topic with many partitions runs out of time after it has aborted a transaction',
    [
      'broker/admin-operations/topic-deletion.ts',
      'ConcurrencyLimiter(PARTITIONS_AT_ONCE)',
      'ConcurrencyLimiter(32)',
    ],
    'each of 300 partitions',
  ),
  'marker-after-last-upload': mutant(
    'a marker takes an offset that the restored topic uses again',
    [
      'features/transactions/marker-sender.ts',
      'openOf(marker.producerId) === undefined',
      'openOf(marker.producerId) === null',
    ],
    'no marker takes an offset',
  ),
  'schedule-read-after-deletion': mutant(
    "the undo sees the tombstones with which the deletion dropped the topic's scheduled records",
    [
      'cli/restore/restore-plan.ts',
      'if (schedule === undefined) return undefined;',
      'if (true) return undefined;',
    ],
    'the offsets and the scheduled records',
  ),
  'unconfirmed-claim-repeated': mutant(
    'the undo delivers a scheduled record again, because its claim was unfinished',
    ['cli/restore/restore-scheduled-records.ts', '.some(isClaimed)', '.some(() => false)'],
    'not yet confirmed',
  ),
  'stale-member-kept': mutant(
    'a member keeps its position from a topic that had the name, and commits it over the restored offset',
    ['cli/restore/restore.ts', 'plan.wasNameReused &&', 'false &&'],
    'has read another topic',
  ),
  'last-upload-queued': mutant(
    'the last upload of a deleted topic waits behind those of other topics',
    [
      'features/archive/archiver.ts',
      'const slots = ',
      'if (this.due.includes(uploader)) return;\n    const slots = ',
    ],
    'does not wait behind',
  ),
  'successor-forgotten': mutant(
    'the undo deletes a topic that has taken the name, and does not append its records',
    ['cli/restore/restore-plan.ts', 'deletion?.successors ?? []', '[]'],
    'appends the records',
  ),
  'unread-partition-skipped': mutant(
    'a group without an offset in a partition of the deleted topic continues after its records',
    [
      'cli/restore/successors.ts',
      'const hasFinished = isNew ||',
      'const hasFinished = !offsets.has(partition) ||',
    ],
    'lags skips no partition',
  ),
  'outdated-name-trusted': mutant(
    'a restore by name brings back an earlier topic, because an older controller deleted the last one',
    [
      'cli/restore/restore-plan.ts',
      'if (ref.timeMs <= deletedMs) break;',
      'if (ref.timeMs > deletedMs) break;',
    ],
    'a name means the last deleted topic',
  ),
  'undo-replaces-records': mutant(
    'the undo deletes a topic that has taken the name, although it has just got a record',
    [
      'broker/admin-operations/topic-deletion.ts',
      'undo !== undefined && upload.isEmpty !== true && !isKept',
      'false',
    ],
    'a record after the first check',
  ),
};
