/**
 * `npm run suite -- mutants` inserts known bugs into a copy of the sources, one at a time. For each
 * bug, it runs the test suites that are expected to catch it, and prints one line per suite. It
 * exits with code 1 if any suite misses its bug.
 */
import { commandLine } from '../../support/command-line.ts';
import { git } from '../../support/git.ts';
import { isAffected } from './changed.ts';
import { find } from './finders.ts';
import { MUTANTS } from './mutants.ts';
import { PlantedTree } from './planted-tree.ts';
import { resultText, writeResults, type Result } from './results.ts';

const { values, positionals } = commandLine({
  usage: `npm run suite -- mutants [NAME... | --since COMMIT] [--write] [--sound] [--without KIND]

  --since COMMIT  runs the mutants whose source file or finder has changed since then
  --write         keeps the results in test/suites/mutants/found.txt
  --sound         runs the finders on the sources as they are: then none may find anything
  --without KIND  leaves out finders: model-check, swarm, storage-crashes or tests

Mutants: ${Object.keys(MUTANTS).join(', ')}`,
  takesNames: true,
  options: {
    write: { type: 'boolean', default: false },
    sound: { type: 'boolean', default: false },
    since: { type: 'string' },
    without: { type: 'string' },
  },
});

async function tryOne(tree: PlantedTree, name: string): Promise<Result[]> {
  const mutant = MUTANTS[name]!;
  const results: Result[] = [];
  for (const finder of mutant.finders) {
    if (finder.kind === values.without) continue;
    // `--sound` runs the checks on unmodified sources. Skip the model checker in that mode, because
    // it always injects the bug itself.
    if (values.sound && finder.kind === 'model-check') continue;
    const edits = values.sound || finder.kind === 'model-check' ? [] : mutant.edits;
    const finding = await tree.withEdits(edits, () => find(name, finder, tree.directory));
    const result = { name, finder, finding };
    console.log(resultText(result));
    results.push(result);
  }
  return results;
}

function namesSince(commit: string | undefined): string[] {
  const all = Object.keys(MUTANTS);
  if (commit === undefined) return all;
  const changed = git(['diff', '--name-only', commit, '--']).split('\n');
  return all.filter((name) => isAffected(MUTANTS[name]!, changed));
}

async function main(): Promise<number> {
  const names = positionals.length > 0 ? positionals : namesSince(values.since);
  const unknown = names.find((name) => MUTANTS[name] === undefined);
  if (unknown !== undefined) {
    console.error(`There is no "${unknown}". Choose from: ${Object.keys(MUTANTS).join(', ')}.`);
    return 1;
  }
  const tree = new PlantedTree();
  const results: Result[] = [];
  try {
    for (const name of names) {
      results.push(...(await tryOne(tree, name)));
      // Save after each mutant, so that an interrupted run keeps its results.
      if (values.write && !values.sound) writeResults(results, MUTANTS);
    }
  } finally {
    tree.remove();
  }
  const wrong = results.filter(({ finding }) => finding.isFound === values.sound);
  const seconds = results.reduce((total, { finding }) => total + finding.seconds, 0);
  const found = new Set(names.filter((name) => wrong.every((result) => result.name !== name))).size;
  console.log(
    values.sound
      ? `${results.length} finders on sound sources, ${wrong.length} found something; ${seconds.toFixed(0)} s`
      : `${found} of ${names.length} mutants found by each of their finders; ${seconds.toFixed(0)} s`,
  );
  return wrong.length === 0 ? 0 : 1;
}

process.exit(await main());
