/**
 * `npm run suite -- --release` runs what a release needs. A pass of the gate holds until anything
 * outside `docs/` changes. A pass of another step holds until a folder that it watches changes, or
 * the release is made.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { git, keptPath } from '../support/git.ts';
import { ROOT } from '../tidy/sources.ts';
import { commandOf, LAST_RELEASE, releaseAt, type Release } from './scale/released.ts';
import { skipsIn } from './skips.ts';
import { doneInputsOf, runSteps, type Step } from './steps.ts';
import { SUITES } from './suites.ts';
import { testFiles } from './test-files.ts';

export interface ReleaseStep extends Omit<Step, 'inputs'> {
  /** Undefined for a step of the gate. */
  readonly watches?: readonly string[];
  /** Replaces the hash of the watched folders. */
  readonly inputs?: () => string;
}

const RESULTS = keptPath('release-results');
const SPEED_LOADS = 'node-single,node-batched-new,node-consume,large';
/** Losses that are within the noise from one release to the next add up against this one. */
const SPEED_BASELINE = releaseAt('0.7.0');

const npm = (script: string, ...args: string[]) =>
  ['npm', 'run', '--silent', script, '--', ...args] as const;

const committedTree = (): string => git(['rev-parse', 'HEAD^{tree}']);
const uncommittedChanges = (): string => git(['status', '--porcelain', '--', '.', ':!docs']);

function suiteStep(name: string, args: readonly string[]): ReleaseStep {
  return { name: [name, ...args].join(' '), command: () => npm('suite', name, ...args) };
}

/** `.ci/run` keeps the log of a pass, under the hash of the tree that it tested. */
function ciCommand(): ReturnType<Step['command']> {
  const log = join(RESULTS, `ci-${committedTree()}.log`);
  const hasPassed = existsSync(log) && skipsIn(readFileSync(log, 'utf8')).length === 0;
  return hasPassed ? ['cat', log] : [join(ROOT, '.ci/run')];
}

function gateSteps(): ReleaseStep[] {
  const suites = Object.entries(SUITES).flatMap(([name, { gate = [], runsAlone }]) =>
    gate.map((args) => ({ ...suiteStep(name, args), sharesMachine: !runsAlone })),
  );
  const upgrade: ReleaseStep = {
    name: `upgrade from ${LAST_RELEASE.version}`,
    command: () => npm('suite', 'scale', 'upgrade', 'mixed-versions'),
    sharesMachine: true,
  };
  return [
    { name: 'ci', command: ciCommand },
    ...suites.filter(({ sharesMachine }) => sharesMachine),
    upgrade,
    ...suites.filter(({ sharesMachine }) => !sharesMachine),
  ];
}

/** A change to a suite's own checks repeats it too. */
function ownFolder(name: string): string[] {
  return [`test/suites/${name}`].filter((path) => existsSync(ROOT + path));
}

function otherSteps(): ReleaseStep[] {
  const suites = Object.entries(SUITES).flatMap(([name, { release }]) =>
    release === undefined
      ? []
      : {
          ...suiteStep(name, release.args ?? []),
          watches: [...release.watches, ...ownFolder(name)],
        },
  );
  const builds = (old: Release): string[] => {
    execFileSync('npm', ['run', 'build'], { cwd: ROOT });
    return [commandOf(old, console.log), 'dist/command/main.js'];
  };
  // These files run the manual's examples, and a change to the manual does not reset the gate.
  const examples = testFiles('extended').filter((path) => path.startsWith('test/e2e/docs/'));
  return [
    ...suites,
    { name: 'examples', command: () => npm('test', ...examples), watches: ['docs'] },
    {
      // Each run covers only what has changed since the last one, so it can afford to watch all.
      name: 'mutants',
      command: (doneTree) => npm('suite', 'mutants', '--since', doneTree ?? LAST_RELEASE.commit),
      watches: ['src', 'test'],
      inputs: committedTree,
    },
    {
      name: `conditions against ${LAST_RELEASE.version}`,
      command: () => npm('bench', 'conditions', '--against', LAST_RELEASE.version),
      watches: ['bench/scenarios/conditions', 'src/client', 'src/gateway', 'src/host'],
    },
    ...[LAST_RELEASE, SPEED_BASELINE].map((old) => ({
      name: `speed against ${old.version}`,
      command: () => npm('bench', 'builds', ...builds(old), '--loads', SPEED_LOADS),
      watches: ['src/client/producer', 'src/gateway', 'src/host', 'src/partition', 'src/storage'],
      isTable: true,
    })),
  ];
}

export function releaseSteps(): ReleaseStep[] {
  return [...gateSteps(), ...otherSteps()];
}

/** A hash of the committed files that a step depends on. */
export function inputsOf({ watches }: Pick<ReleaseStep, 'watches'>, root = ROOT): string {
  const entries = git(['ls-tree', 'HEAD', ...(watches ?? [])], root).split('\n');
  const watched = entries.filter((entry) => watches !== undefined || !entry.endsWith('\tdocs'));
  return createHash('sha256').update(watched.join('\n')).digest('hex');
}

/** A word of `only` is `gate`, a step's name, or the start of several. Returns the exit code. */
export async function runRelease(only: readonly string[]): Promise<number> {
  const all = releaseSteps().map((step) => ({
    ...step,
    inputs: () => (uncommittedChanges() === '' ? (step.inputs?.() ?? inputsOf(step)) : undefined),
  }));
  const directory = join(RESULTS, `after-${LAST_RELEASE.version}`);
  const isNamed = ({ name, watches }: (typeof all)[number], word: string): boolean => {
    if (word === 'gate') return watches === undefined;
    return all.some((step) => step.name === word) ? name === word : name.startsWith(word);
  };
  const list = (): string[] =>
    all.map((step) => {
      const done = doneInputsOf(step, directory);
      const state = done !== undefined && done === step.inputs() ? 'done' : 'to do';
      const when = step.watches ? `watches ${step.watches.join(', ')}` : 'in the gate';
      return `${state.padEnd(7)}${step.name}: ${when}`;
    });
  if (only.some((word) => ['--list', '--help', '-h'].includes(word))) {
    console.log(list().join('\n'));
    return 0;
  }
  const unknown = only.find((word) => !all.some((step) => isNamed(step, word)));
  if (unknown !== undefined) {
    console.error(`No step begins with "${unknown}". The steps are:\n${list().join('\n')}`);
    return 2;
  }
  const changes = uncommittedChanges();
  if (changes !== '') {
    console.error(
      `${changes}\nCommit these changes outside docs/, so that the results describe a commit.`,
    );
    return 2;
  }
  const steps = all.filter((step) => only.length === 0 || only.some((word) => isNamed(step, word)));
  console.log('To repeat a step that has passed, delete its log. To repeat ci, run .ci/run.');
  return (await runSteps(steps, directory, console.log)) ? 0 : 1;
}
