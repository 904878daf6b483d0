/** `npm run bench`: compares Flotilla with Apache Kafka and NATS, or with another build. See bench/README.md. */
import { InvalidArgumentError } from 'commander';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseInteger } from '../../src/cli/option-value-parsers.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';
import { describeMachine } from '../../src/cli/bench/machine-info.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { interruption } from '../../src/cli/shutdown-signals.ts';
import { ROOT } from '../../test/support/built-command.ts';
import {
  BASELINE,
  FLOTILLA,
  NODE_LOADS,
  NODE_ROWS,
  PEERS,
  type NodeLoad,
  type NodeResults,
} from './node/plan.ts';
import { NodeProcesses } from './node/testbed.ts';
import { installedVersion, installPeers, kafkaVersion, missingKafka } from '../peers/install.ts';
import { renderNodeMarkdown } from './node-table.ts';
import { assertPublishableSetup, publish } from './publish.ts';
import { renderMarkdown } from './table.ts';
import {
  FORMAT,
  latestResultsPath,
  newResultsPath,
  readResults,
  saveResults,
  type Results,
} from './results.ts';
import { matches, ROWS, selectRows, type Row } from './rows.ts';
import { isFinished, loadsToMeasure, Suite } from './suite.ts';
import { withTestbed } from './testbed.ts';
import { missingForCloud } from '../systems/cloud.ts';
import { benchCommand } from '../support/arguments.ts';

interface Flags {
  readonly rows?: readonly string[];
  readonly rounds: number;
  readonly seconds: number;
  readonly warmup: number;
  readonly minutes: number;
  readonly build?: string;
  readonly against?: string;
  readonly cpuProf?: string;
  readonly list?: true;
  readonly install?: true;
  readonly continue?: string | true;
  readonly report?: string | true;
  readonly write?: true;
  readonly force?: true;
}

const log = (line: string): void => console.error(line);

export const compareCommand = benchCommand()
  .description('Compares Flotilla with Apache Kafka and NATS on this machine.')
  .option('--rows <names>', 'comma-separated rows; a trailing * matches a prefix', (text) =>
    text.split(','),
  )
  .option('--seconds <s>', 'duration of each measurement', parseAmount(1, 600), 3)
  .option('--rounds <n>', 'measurements per row and system', parseInteger(1, 100), 10)
  .option('--warmup <s>', 'longest warm-up per system; 0 skips it', parseAmount(0, 7200), 900)
  .option('--minutes <n>', 'start no measurement after this time', parseAmount(1, 6000), 120)
  .option('--build <main.js>', 'measure this build instead of the checkout', parseBuild)
  .option('--against <main.js>', 'compare with this build instead of Kafka', parseBuild)
  .option('--cpu-prof <directory>', "write V8 CPU profiles of Flotilla's brokers", (path) =>
    resolve(path),
  )
  .option('--list', 'list the rows and their missing prerequisites')
  .option('--install', 'download the systems that Flotilla is compared with')
  .option('--continue [file]', 'resume an interrupted run (default: the latest)')
  .option('--report [file]', 'print the table of a run without measuring (default: the latest)')
  .option('--write', 'write the Node rows into docs/reference/benchmarks.md and the README')
  .option('--force', 'with --write, accept a short, incomplete or disturbed run')
  .action(act);

async function act(flags: Flags): Promise<void> {
  if (flags.install) {
    process.exitCode = await installPeers(log);
    return;
  }
  if (flags.list) return list();
  const results =
    flags.report === undefined ? await measure(flags) : readResults(pathOf(flags.report));
  if (results.node) console.log(`\n${renderNodeMarkdown(results, results.node)}`);
  if (results.settings.rows.length > 0) console.log(`\n${renderMarkdown(results)}`);
  if (!isFinished(results)) process.exitCode = 1;
  if (flags.write) publish(results, ROOT, flags.force);
}

function list(): void {
  const skipped = skippedOf(ROWS);
  const width = Math.max(...ROWS.map(({ name }) => name.length));
  for (const { load, title } of NODE_ROWS)
    console.log(`${`node-${load}`.padEnd(width)}  From Node: ${title}`);
  for (const { name, group, title } of ROWS) {
    const note = skipped[name] === undefined ? '' : ` (skipped: ${skipped[name]})`;
    console.log(`${name.padEnd(width)}  ${group}: ${title}${note}`);
  }
  const missing = missingPrerequisite();
  if (missing !== undefined) console.log(`\n${missing}`);
}

async function measure(flags: Flags): Promise<Results> {
  const missing = missingPrerequisite();
  if (missing !== undefined) throw new CliError(missing);
  const path = flags.continue === undefined ? newResultsPath() : pathOf(flags.continue);
  const results = await (flags.continue === undefined ? newResults(flags) : resume(path));
  if (flags.write) assertPublishableSetup(results, flags.force);
  for (const [row, reason] of Object.entries(results.skipped)) log(`Skipping ${row}: ${reason}`);
  if (isFinished(results)) return results;
  saveResults(path, results);
  log(`Starting the brokers. Results are saved in ${path}`);
  const signal = interruption();
  const needsCloud = loadsToMeasure(results).some(({ isCloud }) => isCloud);
  const startMs = performance.now();
  try {
    return await withTestbed(
      { settings: results.settings, needsCloud, signal },
      async (testbed) => {
        const cloud = needsCloud && { cloudRoundTripMs: await testbed.measureCloudRoundTripMs() };
        const suite = new Suite(
          { ...results, ...cloud },
          {
            testbed,
            nodeTestbed: new NodeProcesses(testbed),
            signal,
            warmUpSecondsMax: flags.warmup,
            minutesMax: flags.minutes,
            nowMs: () => performance.now(),
            save: (latest) => saveResults(path, latest),
            log: (line) => log(`${((performance.now() - startMs) / 1000).toFixed(0)} s: ${line}`),
          },
        );
        return await suite.run();
      },
    );
  } catch (error) {
    if (!signal.aborted) throw error;
    const hint = `resume it with: npm run bench -- --continue ${path}`;
    throw new CliError('The run was interrupted.', hint, 130);
  }
}

async function newResults(flags: Flags): Promise<Results> {
  const { rounds, seconds, build, against, cpuProf: profileDirectory } = flags;
  const nodeLoadsOf = (name: string): NodeLoad[] =>
    NODE_LOADS.filter((load) => matches({ name: `node-${load}` }, name));
  const selected = selectRows(
    flags.rows?.filter((name) => name === '*' || nodeLoadsOf(name).length === 0),
  );
  const skipped = skippedOf(selected);
  const node = planNode([...new Set((flags.rows ?? ['*']).flatMap(nodeLoadsOf))], flags, skipped);
  const rows = selected.map(({ name }) => name);
  return {
    format: FORMAT,
    settings: { rows, rounds, seconds, build, against, profileDirectory },
    machine: await describeMachine(),
    names: {
      ours: 'Flotilla',
      theirs: against === undefined ? `Kafka ${kafkaVersion()}` : 'Baseline',
    },
    skipped,
    ...(node && { node }),
    warmUps: [],
    measurements: [],
    failures: [],
  };
}

/** Adds what cannot run to `skipped`. */
function planNode(
  loads: NodeLoad[],
  { against }: Flags,
  skipped: Record<string, string>,
): NodeResults | undefined {
  if (loads.length === 0) return undefined;
  const versions = new Set<string>();
  const peers = (against === undefined ? PEERS : [BASELINE]).filter(({ library }) => {
    if (library === 'flotilla') return true;
    const version = installedVersion(library);
    if (version === undefined) skipped[library] = 'It is not installed.';
    else versions.add(version);
    return version !== undefined;
  });
  return { loads, stacks: [FLOTILLA, ...peers], versions: [...versions], measurements: [] };
}

async function resume(path: string): Promise<Results> {
  const results = readResults(path);
  const { commit } = await describeMachine();
  if (commit === results.machine.commit) return results;
  throw new CliError(
    `That run measured commit ${results.machine.commit}, but the checkout is at ${commit}.`,
    'check out that commit, or start a new run.',
  );
}

function missingPrerequisite(): string | undefined {
  return process.platform === 'linux' ? missingKafka() : 'The benchmark requires Linux.';
}

function skippedOf(rows: readonly Row[]): Record<string, string> {
  const cloudRows = rows.filter(({ load }) => load.isCloud);
  const reason = cloudRows.length === 0 ? undefined : missingForCloud();
  return reason === undefined
    ? {}
    : Object.fromEntries(cloudRows.map(({ name }) => [name, reason]));
}

function pathOf(file: string | true): string {
  return file === true ? latestResultsPath() : file;
}

function parseBuild(path: string): string {
  if (path.endsWith('.js') && existsSync(path)) return resolve(path);
  throw new InvalidArgumentError("It must be the path of a build's dist/command/main.js.");
}
