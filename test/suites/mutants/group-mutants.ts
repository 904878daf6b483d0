/** Deliberate bugs for mutation testing, in the group coordinator and its responses to clients. */
import type { Finder, Mutants } from './mutant.ts';

const tests = (file: string): Finder => ({ kind: 'tests', file });

export const GROUP_MUTANTS: Mutants = {
  'commit-answered-early': {
    what: 'an offset commit is acknowledged before its record is committed',
    faults: ['lost-commit'],
    edits: [
      {
        file: 'features/groups/active-group-coordinator.ts',
        search: 'if (last === undefined) return this.complete({ replies, events });',
        replace:
          'if (last === undefined || replies.length > 0) return this.complete({ replies, events });',
      },
    ],
    finders: [tests('sim/groups/swarm.test.ts')],
  },
  'commit-of-another-leader': {
    what: 'a deposed coordinator keeps its pending requests, and completes them when a new coordinator commits other records (KAFKA-20634)',
    faults: ['lost-commit'],
    edits: [
      {
        file: 'cluster/coordinator/pending-writes.ts',
        search:
          'if (baseOffsetAt(batch) !== next.baseOffset || leaderEpochAt(batch) !== this.term) {',
        replace: 'if (leaderEpochAt(batch) < 0) {',
      },
      {
        file: 'cluster/coordinator/coordinator-leadership.ts',
        search:
          'if (this.coordinator !== undefined && this.coordinator.term !== term) this.resign();',
        replace: '',
      },
    ],
    finders: [tests('sim/groups/failover.test.ts')],
  },
  'coordinator-not-loaded': {
    what: 'a new coordinator responds before it has loaded the committed offsets',
    faults: ['unloaded-coordinator'],
    edits: [
      {
        file: 'cluster/coordinator/coordinator-leadership.ts',
        search: 'await replica.appliedUpTo(replica.raft.lastPosition);',
        replace: 'await Promise.resolve();',
      },
      {
        file: 'cluster/coordinator/coordinator-leadership.ts',
        search: 'return replica?.isServing === true ? replica : undefined;',
        replace: 'return replica?.isLeader === true ? replica : undefined;',
      },
    ],
    finders: [tests('sim/groups/failover.test.ts')],
  },
  'offsets-of-the-living-expire': {
    what: 'the offsets of a group expire while it has members',
    faults: ['expired-offsets'],
    edits: [
      {
        file: 'features/groups/state/expire-offsets.ts',
        search: 'if (!group.isEmpty || group.pendingCount > 0) return true;',
        replace: '',
      },
    ],
    finders: [tests('unit/features/groups/state/offsets.test.ts')],
  },
  'sync-ends-consumers': {
    what: 'SyncGroup to a loading coordinator gets an error that is fatal to Java consumers',
    faults: ['stuck-consumer'],
    edits: [
      {
        file: 'gateway/kafka/retriable-codes.ts',
        search: "SyncGroup: ['NOT_COORDINATOR',",
        replace: "SyncGroup: ['NOT_COORDINATOR', 'COORDINATOR_LOAD_IN_PROGRESS',",
      },
    ],
    finders: [tests('unit/gateway/kafka/transient-errors.test.ts')],
  },
  'decided-without-room': {
    what: 'a coordinator keeps writing although its log accepts nothing, and fails on each write',
    faults: ['full-disk'],
    edits: [
      {
        file: 'features/groups/active-group-coordinator.ts',
        search:
          'return refusalOfAppend(this.replica, Math.min(batchBytesMax, uncommittedBytesMax / 2));',
        replace:
          'return batchBytesMax < 0 ? refusalOfAppend(this.replica, uncommittedBytesMax) : undefined;',
      },
    ],
    finders: [tests('sim/groups/full-disk.test.ts')],
  },
  'side-by-side-skips': {
    what: 'a consumer commits the last record that it has read while earlier ones are still being processed',
    faults: ['skipped-record'],
    edits: [
      {
        file: 'client/consumer/offset-tracker.ts',
        search: 'offset = Math.min(offset, queue.firstOffset);',
        replace: 'offset = Math.max(offset, queue.firstOffset);',
      },
    ],
    finders: [tests('unit/client/consumer/offset-tracker.test.ts')],
  },
};
