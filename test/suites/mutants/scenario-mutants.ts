/**
 * Mutants (deliberately injected bugs) that the simulation scenarios in
 * src/sim/randomized-runs/scenarios must detect.
 */
import type { Finder, Mutants } from './mutant.ts';

/**
 * Looks for the bug by running the simulator with 52 consecutive seeds, starting at `firstSeed`.
 * The seeds cycle through the four scenarios, with four seeds in a row for each. So 52 seeds give
 * 16 runs of the scenario that `firstSeed` selects.
 */
const scenarioFrom = (firstSeed: number): Finder => ({ kind: 'swarm', firstSeed, seedsMax: 52 });

export const SCENARIO_MUTANTS: Mutants = {
  'config-not-confirmed': {
    what: 'retention and compaction use the local topic config without confirming it with the controller',
    faults: ['stale-config'],
    edits: [
      {
        file: 'cluster/replicas/log-cleanup.ts',
        search: 'metadataCaughtUp: () => host.placement.caughtUp()',
        replace: 'metadataCaughtUp: () => Promise.resolve()',
      },
    ],
    finders: [scenarioFrom(900_000)],
  },
  'gate-stays-open': {
    what: 'a broker answers from its metadata although a peer has newer metadata',
    faults: ['stale-metadata'],
    edits: [
      {
        file: 'cluster/metadata/metadata-gate.ts',
        search: "doubt.applied < doubt.committed ? 'behind' : 'current'",
        replace: "'current'",
      },
    ],
    finders: [scenarioFrom(5_000_000)],
  },
  'controller-stays': {
    what: 'the controller stays although another voter reaches more brokers',
    faults: ['stale-metadata'],
    edits: [
      {
        file: 'cluster/metadata/quorum-reconciler.ts',
        search: 'const HANDOVER_CHECKS = 3;',
        replace: 'const HANDOVER_CHECKS = Infinity;',
      },
    ],
    finders: [scenarioFrom(5_000_000)],
  },
  'step-down-ignored': {
    what: 'a broker keeps naming a leader that has lost its majority',
    faults: ['stale-metadata'],
    edits: [
      {
        file: 'host/multi-raft-host.ts',
        search: 'this.leadership.steppedDown(from, row);',
        replace: 'continue;',
      },
    ],
    finders: [scenarioFrom(5_000_000)],
  },
  'down-rack-skipped': {
    what: 'placement prefers a second replica in one rack to a broker in a rack that is down',
    faults: ['shared-rack'],
    edits: [
      {
        file: 'metadata/replica-placement.ts',
        search: 'const minority = Math.floor((count - 1) / 2);',
        replace: 'const minority = 0;',
      },
    ],
    finders: [scenarioFrom(900_004)],
  },
  'voters-share-rack': {
    what: 'half of the metadata voters stay in one of three racks',
    faults: ['shared-rack'],
    edits: [
      {
        file: 'cluster/metadata/metadata-voters.ts',
        search: 'if (!spread()) demoteCrowded();',
        replace: 'spread();',
      },
    ],
    finders: [scenarioFrom(900_100)],
  },
  'repair-stops-at-second-fault': {
    what: 'a repair that rewrites a compacted segment fetches only the first damaged part',
    faults: ['bad-sector'],
    edits: [
      {
        file: 'storage/recovery/log-repairer.ts',
        search: 'return this.readOrFetch({ from, to }, fetch);',
        replace: 'return this.modules.reader.entries(from, to);',
      },
    ],
    finders: [scenarioFrom(900_008)],
  },
  'delayed-end-txn-accepted': {
    what: 'an EndTxn reaches the coordinator without the number of its transaction, so a delayed one ends the next',
    faults: ['torn-transaction'],
    edits: [
      {
        file: 'gateway/kafka/handlers/end-txn.ts',
        search: 'raisesEpoch ? undefined : at.transactions.numberOf(producer);',
        replace: 'undefined;',
      },
    ],
    finders: [scenarioFrom(900_012)],
  },
};
