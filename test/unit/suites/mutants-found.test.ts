// A mutant is a deliberately planted bug, and each mutant lists the tests that should detect it.
// This file plants a few mutants and checks that a listed test really detects each one. It uses
// only the quickest of those tests.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { find } from '../../suites/mutants/finders.ts';
import { MUTANTS } from '../../suites/mutants/mutants.ts';
import { PlantedTree } from '../../suites/mutants/planted-tree.ts';

describe('mutation testing', () => {
  let tree: PlantedTree;
  beforeAll(() => {
    tree = new PlantedTree();
  });
  afterAll(() => tree.remove());

  it.each([
    ['name-not-synced', 'storage-crashes'],
    ['log-not-synced', 'storage-crashes'],
    ['damage-taken-for-torn', 'storage-crashes'],
    ['votes-not-synced', 'storage-crashes'],
    ['vote-without-markers', 'model-check'],
    ['beats-per-partition', 'tests'],
  ] as const)(
    'a deliberately planted bug (%s) is detected by the test that is listed for it (%s)',
    async (name, kind) => {
      const { edits, finders } = MUTANTS[name]!;
      const finder = finders.find((one) => one.kind === kind)!;
      const isInCopy = kind !== 'model-check';
      const finding = await tree.withEdits(isInCopy ? edits : [], () =>
        find(name, finder, tree.directory),
      );
      expect(finding).toMatchObject({ isFound: true });
    },
  );
});
