// Goal: every mutant (a deliberate bug) still applies to the current source code, and has a stored
// result showing that a test detects it.
// Method: each mutant's edits are applied to the source text, but the mutated code is not run here.
// mutants-found.test.ts runs the fastest mutation tests, and `npm run suite -- mutants` runs all of
// them.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { isAffected } from '../../suites/mutants/changed.ts';
import { MUTANTS } from '../../suites/mutants/mutants.ts';
import { applyEdits } from '../../suites/mutants/planted-tree.ts';
import { notFound } from '../../suites/mutants/results.ts';
import { KNOWN_FAULTS } from '../../support/known-faults.ts';

/**
 * True if `pattern` matches the source of the test file, or of a `.cases.ts` file that it imports.
 * This is used to check that a test title still exists.
 */
function hasTitle(file: string, pattern = ''): boolean {
  // Golden file tests and seeded tests build their titles at run time, so those titles do not
  // appear in the source. Assume that they exist.
  if (file.startsWith('golden/') || /seed \d/.test(pattern)) return true;
  const url = new URL(`../../${file}`, import.meta.url);
  const source = readFileSync(url, 'utf8');
  const cases = [...source.matchAll(/from '(.+\.cases\.ts)'/g)].map(([, path]) =>
    readFileSync(new URL(path!, url), 'utf8'),
  );
  return [source, ...cases].some((text) => new RegExp(pattern).test(text));
}

describe('the mutants (deliberate bugs for mutation testing)', () => {
  it.each(Object.entries(MUTANTS))(
    'can each be applied to the current source code (%s)',
    (_, { edits, finders }) => {
      const changed = applyEdits(edits);
      expect(changed.size).toBeGreaterThan(0);
      expect(finders.length).toBeGreaterThan(0);
    },
  );

  it('select their tests by titles that still exist', () => {
    const stale = Object.entries(MUTANTS).filter(([, { finders }]) =>
      finders.some((finder) => finder.kind === 'tests' && !hasTitle(finder.file, finder.title)),
    );
    expect(stale.map(([name]) => name)).toEqual([]);
  });

  it('run again in a release if their source file or a finder has changed', () => {
    const mutant = {
      what: 'a made-up bug',
      faults: [],
      edits: [{ file: 'raft/raft-node.ts', search: '', replace: '' }],
      finders: [
        { kind: 'tests', file: 'sim/groups/swarm.test.ts' },
        { kind: 'swarm', seedsMax: 1 },
      ],
    } as const;
    const own = [
      'src/raft/raft-node.ts',
      'test/sim/groups/swarm.test.ts',
      'test/support/group-swarm.ts',
      'src/sim/link.ts',
    ];
    const others = [
      'src/raft/log.ts',
      'test/unit/raft/log.test.ts',
      'test/suites/model-check/a.ts',
    ];
    expect([...own, ...others].filter((path) => isAffected(mutant, [path]))).toEqual(own);
  });

  it('include a mutant for every known bug', () => {
    const planted = new Set<string>(Object.values(MUTANTS).flatMap(({ faults }) => faults));
    expect(Object.keys(KNOWN_FAULTS).filter((fault) => !planted.has(fault))).toEqual([]);
  });

  it('each have a stored result showing that their tests catch them (to record one, run `npm run suite -- mutants --write NAME`)', () => {
    expect(notFound(MUTANTS)).toEqual([]);
  });
});
