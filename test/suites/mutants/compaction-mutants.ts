/**
 * Bugs that mutation testing deliberately adds to log compaction, and the tests that must catch
 * each one.
 */
import type { Finder, Mutants } from './mutant.ts';

const tests = (file: string, title: string): Finder => ({ kind: 'tests', file, title });

export const COMPACTION_MUTANTS: Mutants = {
  'absent-replica-forgotten': {
    what: 'tombstones are removed while an offline replica has not seen them',
    faults: ['deleted-records-return'],
    edits: [
      {
        file: 'host/compaction-poller.ts',
        search:
          'return [...raft.possibleMembers, ...this.modules.placement().replicasOf(options.id)];',
        replace:
          'return [...raft.possibleMembers, ...this.modules.placement().replicasOf(options.id)].filter((one) => this.modules.isConnected(one.nodeId));',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'sim/storage/tombstones.test.ts',
        title: 'a follower that was down during the deletion',
      },
      { kind: 'swarm', firstSeed: 30_195, seedsMax: 200 },
    ],
  },
  'stale-clean-end': {
    what: 'the compaction progress of a replica still counts after it gets old records back',
    faults: ['deleted-records-return'],
    edits: [
      {
        file: 'host/compaction-poller.ts',
        search: 'if (first === undefined || first.life !== second?.life) return 0;',
        replace: 'if (first === undefined || second === undefined) return 0;',
      },
      {
        file: 'host/compaction-poller.ts',
        search: 'return Math.min(first.cleanEnd, second.cleanEnd);',
        replace: 'return first.cleanEnd;',
      },
    ],
    finders: [{ kind: 'tests', file: 'unit/host/compaction-poller.test.ts' }],
  },
  'restored-counts-as-compacted': {
    what: 'a log counts as compacted after a restore from backups changed its records',
    faults: ['deleted-records-return'],
    edits: [
      {
        file: 'host/files/from-backup.ts',
        search: 'await forgetCompaction(disk, directory);',
        replace: '',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'sim/storage/tombstones.test.ts',
        title: 'after two of three brokers are restored',
      },
    ],
  },
  'repaired-counts-as-compacted': {
    what: 'a log counts as compacted where it was repaired from another replica',
    faults: ['deleted-records-return'],
    edits: [
      {
        file: 'partition/replica.ts',
        search: 'restoring: (from) => this.compaction.setBack(this.log.rewriter, from.nextOffset),',
        replace: 'restoring: () => Promise.resolve(),',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'sim/storage/tombstones.test.ts',
        title: 'a deleted key does not reappear when',
      },
    ],
  },
  'deletion-gone-early': {
    what: 'an expired tombstone is removed although another replica has an older record for the key',
    faults: ['deleted-records-return'],
    edits: [
      {
        file: 'record/compact-batch.ts',
        search: 'if (isOver && offset < rules.cleanEverywhere) return false;',
        replace: 'if (isOver) return false;',
      },
      {
        file: 'record/compact-batch.ts',
        search:
          'return lastOffset < rules.cleanEverywhere ? { horizonMs } : { awaitsHorizon: true };',
        replace: 'return { horizonMs };',
      },
    ],
    finders: [
      tests('sim/storage/tombstones.test.ts', 'a follower that was down during the deletion'),
    ],
  },
  'clean-in-spite-of-setback': {
    what: 'a compaction pass marks a log as clean although it was repaired with old records in the meantime',
    faults: ['deleted-records-return'],
    edits: [
      {
        file: 'partition/compaction/compaction-pass.ts',
        search:
          'return this.replica.compaction.resets === this.resets && this.modules.shouldContinue();',
        replace: 'return this.resets >= 0 && this.modules.shouldContinue();',
      },
    ],
    finders: [tests('sim/storage/compaction.test.ts', 'a log is not marked as compacted')],
  },
  'deletion-waits-for-writes': {
    what: 'tombstones are removed only when the topic is written to again',
    faults: ['old-values'],
    edits: [
      {
        file: 'partition/compaction/compaction-priority.ts',
        search: 'lastDeletion >= 0 &&',
        replace: 'dirtyBytes > 0 &&',
      },
    ],
    finders: [
      tests('sim/storage/compaction.test.ts', 'a tombstone is removed after its retention'),
    ],
  },
  'full-map-unnoticed': {
    what: 'keys that did not fit in memory count as compacted',
    faults: ['old-values'],
    edits: [
      {
        file: 'partition/compaction/compaction-pass.ts',
        search: 'if (fullAt !== undefined) return baseOffset + fullAt;',
        replace: 'if (fullAt === -1) return baseOffset;',
      },
    ],
    finders: [tests('sim/storage/compaction.test.ts', 'more keys than fit')],
  },
  'header-compacted': {
    what: 'the last batches of an idempotent producer are removed along with their records',
    faults: ['lost-sequence'],
    edits: [
      {
        file: 'record/compact-batch.ts',
        search: 'if (!this.rules.isRemembered(baseOffset)) return { bytes: undefined };',
        replace: 'if (baseOffset >= 0) return { bytes: undefined };',
      },
    ],
    finders: [tests('sim/storage/compaction.test.ts', 'a retry')],
  },
  'full-disk-same-segment': {
    what: 'on a full disk, compaction retries one segment instead of freeing the later ones',
    faults: ['full-disk'],
    edits: [
      {
        file: 'partition/compaction/compaction-pass.ts',
        search: 'from = rewriter.closed.find(({ to }) => isBefore(range.from, to))?.to;',
        replace: '',
      },
    ],
    finders: [{ kind: 'tests', file: 'sim/storage/compaction.test.ts', title: 'never fits' }],
  },
};
