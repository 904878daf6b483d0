/**
 * Deliberate bugs (mutants) in the code that decides whether a broker with an empty disk creates a
 * new cluster or joins an existing one.
 */
import type { Finder, Mutants } from './mutant.ts';

const RANDOM_RUNS: Finder = { kind: 'tests', file: 'sim/cluster/formation-seeds.test.ts' };
const scenario = (title: string): Finder => ({
  kind: 'tests',
  file: 'sim/cluster/formation.test.ts',
  title,
});

export const FORMATION_MUTANTS: Mutants = {
  'silent-seed-ignored': {
    what: 'a cluster is bootstrapped without the seed brokers that do not respond',
    faults: ['second-cluster'],
    edits: [
      {
        file: 'broker/cluster-formation/format-from-seeds.ts',
        search: 'return Promise.all(requested);',
        replace:
          "return Promise.all(requested).then((all) => all.filter((one, at) => at === 0 || one.response.kind !== 'rejected'));",
      },
      {
        file: 'broker/cluster-formation/founding-rules.ts',
        search: 'const before = first[at]!.response;',
        replace: 'const before = (first[at] ?? first[0]!).response;',
      },
    ],
    finders: [scenario('while the third one is down')],
  },
  'every-seed-founds': {
    what: 'any seed broker bootstraps a cluster once all seed brokers are empty',
    faults: ['second-cluster'],
    edits: [
      {
        file: 'broker/cluster-formation/founding-rules.ts',
        search: 'if (empty[0]!.response.directoryId !== self.directoryId) {',
        replace: 'if (empty.length === 0) {',
      },
    ],
    finders: [RANDOM_RUNS],
  },
  'derived-directory-id': {
    what: 'a wiped disk gets its old directory ID, and is mistaken for one of the initial voters',
    faults: ['second-cluster'],
    edits: [
      {
        file: 'broker/cluster-formation/format-from-seeds.ts',
        search: 'const directoryId = await pendingDirectoryId(dataDir, modules);',
        replace:
          "const directoryId = config.advertisedHost === undefined ? await pendingDirectoryId(dataDir, modules) : uuid(config.advertisedHost.padEnd(22, 'A'));",
      },
    ],
    finders: [scenario('assigns a new id to one of')],
  },
  'stale-cluster-adopted': {
    what: 'a seed broker that was counted as empty still acts on a response from before it was counted',
    faults: ['second-cluster'],
    edits: [
      {
        file: 'broker/cluster-formation/format-from-seeds.ts',
        search: "if (request.kind === 'prepare') this.isFenced = true;",
        replace: '',
      },
    ],
    finders: [scenario('disk is wiped after it creates')],
  },
};
