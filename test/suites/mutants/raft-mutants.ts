/**
 * Bugs that are deliberately injected into the Raft core to verify that the tests catch them. The
 * model checker must find some of them, and other tests must find the rest.
 */
import { PLANTED_BUGS } from '../model-check/planted.ts';
import type { Finder, Mutant, Mutants } from './mutant.ts';

/**
 * The mutants that the randomized simulation must catch, in addition to the model checker. These
 * bugs have effects that clients can observe.
 */
const ALSO_FOUND_BY: Readonly<Record<string, readonly Finder[]>> = {
  'vote-not-durable': [{ kind: 'swarm', firstSeed: 17, seedsMax: 30 }],
  'unsynced-leader': [{ kind: 'swarm', seedsMax: 40 }],
  'unsynced-follower': [{ kind: 'swarm', seedsMax: 40 }],
};

const MODEL_CHECKED: Mutants = Object.fromEntries(
  Object.entries(PLANTED_BUGS).map(
    ([name, { what, faults, file, search, replace }]): [string, Mutant] => [
      name,
      {
        what,
        faults,
        edits: [{ file: `raft/${file}`, search, replace }],
        finders: [{ kind: 'model-check' }, ...(ALSO_FOUND_BY[name] ?? [])],
      },
    ],
  ),
);

const golden = (title: string): readonly Finder[] => [
  { kind: 'tests', file: 'golden/raft.test.ts', title },
];

export const RAFT_MUTANTS: Mutants = {
  ...MODEL_CHECKED,
  'persisted-of-another-term': {
    what: 'a completed disk write marks the entries that have since replaced its own as durable (append ABA)',
    faults: ['late-completion'],
    edits: [
      {
        file: 'raft/advance-commit-index.ts',
        search: 'raft.log.termAt(position) === term;',
        replace: 'raft.log.termAt(position) !== undefined;',
      },
    ],
    finders: golden('append-aba'),
  },
  'single-voter-unsynced': {
    what: 'a single-voter Raft group commits an entry before it is synced to disk',
    faults: ['unsynced-acknowledgement'],
    edits: [
      {
        file: 'raft/advance-commit-index.ts',
        search: '? raft.durable',
        replace: '? (log.configuration.voters.length === 1 ? log.lastPosition : raft.durable)',
      },
    ],
    finders: golden('single-voter'),
  },
  'unrounded-hint': {
    what: "the leader backtracks to the follower's hint, which is not a boundary in its own log",
    faults: ['stuck-replication'],
    edits: [
      {
        file: 'raft/raft-log.ts',
        search: 'later(run.from, this.boundaryAtOrBefore(at.position))',
        replace: 'later(run.from, at.position)',
      },
    ],
    finders: golden('unrounded-hint'),
  },
  'no-catch-up': {
    what: 'a follower that needs entries deleted by retention is probed forever',
    faults: ['retention'],
    edits: [
      {
        file: 'raft/handle-append-entries-response.ts',
        search: 'becomeCatchUp(raft, peer);',
        replace: '',
      },
    ],
    finders: golden('catch-up'),
  },
  'no-pre-vote': {
    what: 'a server that was partitioned starts an election without a pre-vote when it reconnects (9.6)',
    faults: ['disruptive-server'],
    edits: [
      {
        file: 'raft/request-vote.ts',
        search: 'becomePreCandidate(raft, reason);',
        replace: 'becomeCandidate(raft, reason, false);',
      },
    ],
    finders: golden('pre-vote'),
  },
  'no-check-quorum': {
    what: 'a leader that has lost contact with its followers does not step down (6.2)',
    faults: ['cut-off'],
    edits: [
      {
        file: 'raft/tick.ts',
        search: "return hasQuorumContact ? undefined : 'quorum-lost';",
        replace: 'return undefined;',
      },
    ],
    finders: golden('check-quorum'),
  },
  'stalled-disk-leads': {
    what: 'a leader whose disk hangs keeps its leadership by sending heartbeats',
    faults: ['slow-peer'],
    edits: [
      {
        file: 'raft/state.ts',
        search: 'raft.ticksSinceDiskProgress >= raft.settings.electionTicksMax;',
        replace: 'raft.ticksSinceDiskProgress === Infinity;',
      },
    ],
    finders: golden('disk-stalled'),
  },
  'removed-leader-mute': {
    what: 'only voters in the latest configuration start elections, so no leader is elected if only the removed leader has that configuration (4.2.2)',
    faults: ['blocked-change'],
    edits: [
      {
        file: 'raft/configuration-history.ts',
        search: 'this.items.some((item) => isVoter(item.configuration, replica))',
        replace: 'isVoter(this.latest, replica)',
      },
    ],
    finders: golden('removed-leader'),
  },
  'empty-voter': {
    what: 'a new server becomes a voter before it has caught up, and blocks every commit (6)',
    faults: ['blocked-change'],
    edits: [
      {
        file: 'raft/membership.ts',
        search: 'return joining.every(isReady) &&',
        replace: 'return joining.length >= 0 ||',
      },
    ],
    finders: golden('membership-new-voter'),
  },
  'beats-per-partition': {
    what: 'every idle partition sends heartbeats of its own',
    faults: ['heartbeat-storm'],
    edits: [
      {
        file: 'raft/idle-heartbeat.ts',
        search: 'raft.settings.usesIdleHeartbeats &&',
        replace: 'false &&',
      },
    ],
    finders: [{ kind: 'tests', file: 'unit/raft/idle-heartbeat.test.ts' }],
  },
};
