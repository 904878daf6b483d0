/**
 * Share group bugs that mutation testing injects into the source. Most of them are modeled on real
 * Kafka bugs.
 */
import type { Finder, Mutants } from './mutant.ts';

const tests = (file: string, title: string): Finder => ({ kind: 'tests', file, title });
const traps = (title: string): Finder => tests('sim/share/edge-cases.test.ts', title);
const delivery = (title: string): Finder => tests('sim/share/delivery.test.ts', title);
/**
 * Tries to detect the injected bug with randomized simulation runs. 50,004 is the first seed whose
 * run includes a share group.
 */
const SWARM: Finder = { kind: 'swarm', firstSeed: 50_004, seedsMax: 100 };

export const SHARE_MUTANTS: Mutants = {
  'poison-takes-others': {
    what: 'a record that crashes its consumer is delivered with others until their attempts are used up',
    faults: ['innocent-dead-letter'],
    edits: [
      {
        file: 'features/share/state/fetch-budget.ts',
        search: 'if (attempts + 1 >= attemptsMax) return 1;',
        replace: '',
      },
    ],
    finders: [traps('even if it is fetched together with records from')],
  },
  'closing-lowers-attempts': {
    what: 'an attempt does not count if the connection of its member ends',
    faults: ['endless-job'],
    edits: [
      {
        file: 'features/share/state/delivery-tracker.ts',
        search: "entry.silence = detachedBy ?? 'lock';",
        replace: "if (detachedBy) entry.attempts -= 1; else entry.silence = 'lock';",
      },
    ],
    finders: [delivery('are redelivered after the member releases them')],
  },
  'retry-before-stored': {
    what: 'a released record is redelivered before its attempt is stored',
    faults: ['endless-job'],
    edits: [
      {
        file: 'features/share/state/delivery-tracker.ts',
        search: 'this.available) if (pair[1].changedIn <= this.storedVersion) yield',
        replace: 'this.available) yield',
      },
    ],
    finders: [traps('or redelivers a released record only after')],
  },
  'compacted-job-stays': {
    what: 'a record that compaction has removed stays unfinished',
    faults: ['stuck-job'],
    edits: [
      {
        file: 'features/share/acquire-records.ts',
        search: '!== offset) delivery.remove(offset);',
        replace: '!== offset) continue;',
      },
    ],
    finders: [traps('compaction has removed')],
  },
  'stored-ranges-overlap': {
    what: 'the stored share group state merges ranges of unfinished records across the finished records between them',
    faults: ['job-returns'],
    edits: [
      {
        file: 'features/share/state/delivery-tracker.ts',
        search: 'last?.lastOffset === offset - 1 &&',
        replace: 'last !== undefined &&',
      },
    ],
    finders: [
      tests(
        'unit/features/share/state/delivery-tracker.test.ts',
        'the delivery tracker agrees with a simple',
      ),
      SWARM,
    ],
  },
  'deleted-job-refused': {
    what: 'acknowledgements below the start of the log are not ignored',
    faults: ['stuck-job'],
    edits: [
      {
        file: 'features/share/state/delivery-tracker.ts',
        search: 'Math.max(one.firstOffset, this.logStart)',
        replace: 'one.firstOffset',
      },
    ],
    finders: [traps('deleted records')],
  },
  'added-partition-at-end': {
    what: 'a share group starts an added partition at its end',
    faults: ['lost-job'],
    edits: [
      {
        file: 'features/groups/state/share/delivery-state.ts',
        search: "id.partition >= topic.oldPartitions ? 'start' : wished",
        replace: 'wished',
      },
    ],
    finders: [delivery('at the first record of any partition')],
  },
  'latest-found-twice': {
    what: 'the leader does not store the start offset of the group',
    faults: ['lost-job'],
    edits: [
      {
        file: 'features/share/share-partition.ts',
        search: 'if (begun.isNew) delivery.version += 1;',
        replace: '',
      },
    ],
    finders: [traps('a share group that started at the')],
  },
  'reset-undone': {
    what: 'the coordinator accepts a write of share group state without checking its fencing token',
    faults: ['job-returns'],
    edits: [
      {
        file: 'features/groups/state/share/delivery-state.ts',
        search: "token === '' || stored?.token !== token",
        replace: 'stored === undefined',
      },
    ],
    finders: [traps('a delayed write of share group state from the')],
  },
  'early-acknowledgement': {
    what: 'the leader confirms an acknowledgement before it is stored',
    faults: ['job-returns'],
    edits: [
      {
        file: 'features/share/share-partition.ts',
        search: 'if (version === before) return;',
        replace: 'if (version >= before) return;',
      },
    ],
    finders: [traps('or redelivers a released record only after'), SWARM],
  },
  'lost-broker-holds': {
    what: 'a leader keeps the locks of members whose broker is lost',
    faults: ['stuck-job'],
    edits: [
      {
        file: 'features/share/create-shares.ts',
        search: 'one !== self && !host.peers.isConnected(one)',
        replace: 'one < 0',
      },
    ],
    finders: [traps('acquired records when the broker that')],
  },
  'letter-not-awaited': {
    what: 'a record is marked as finished although writing it to the dead-letter topic failed',
    faults: ['lost-job'],
    edits: [
      {
        file: 'features/share/dead-letter-writer.ts',
        search: 'await source.post(destination.topic, batch);',
        replace: 'await source.post(destination.topic, batch).catch(() => undefined);',
      },
    ],
    finders: [delivery('cannot be written')],
  },
  'share-write-dropped': {
    what: 'a failed write of share group state is not retried',
    faults: ['stuck-job'],
    edits: [
      { file: 'features/share/state-persister.ts', search: 'writers.add(writer);', replace: '' },
    ],
    finders: [tests('sim/share/state-failures.test.ts', 'is reported, and retried')],
  },
  'share-write-silent': {
    what: 'a failed write of share group state is not reported',
    faults: ['stuck-job'],
    edits: [
      { file: 'features/share/state-persister.ts', search: 'one.failed(error);', replace: '' },
    ],
    finders: [tests('sim/share/state-failures.test.ts', 'is reported, and retried')],
  },
  'last-attempt-withheld': {
    what: 'a member that holds any record gets no last attempt of an abandoned one',
    faults: ['stuck-job'],
    edits: [
      {
        file: 'features/share/leader-partitions.ts',
        search: 'isDelivered && budget.isLast',
        replace: 'isDelivered',
      },
    ],
    finders: [tests('sim/share/crashes.test.ts', 'a member that holds other jobs')],
  },
  'retries-starve-new': {
    what: 'due retries always go before new records',
    faults: ['stuck-job'],
    edits: [
      {
        file: 'features/share/acquire-records.ts',
        search: 'delivery.retriesAhead <= 0 || !hasNew()',
        replace: 'true',
      },
    ],
    finders: [tests('sim/share/fairness.test.ts', 'under any mix of outcomes')],
  },
};
