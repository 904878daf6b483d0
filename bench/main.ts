/** `npm run bench`: Flotilla beside other systems, row by row (bench/rows/). docs/benchmarks.md says how to use it. */
import { Command } from 'commander';
import { renderError } from '../src/cli/render-error.ts';
import { CliError } from '../src/cli/cli-error.ts';
import { interruption } from '../src/cli/interrupt.ts';
import { parseAmount } from '../src/cli/bench/arguments.ts';
import { parseInteger } from '../src/cli/arguments.ts';
import { installPeers } from './peers/install.ts';
import { publish } from './published/publish.ts';
import { renderMarkdown } from './published/table.ts';
import { CHAPTERS } from './rows/index.ts';
import { chooseRows, withoutMissing } from './run/choose.ts';
import { latestPath, load, newDocument, newPath, type BenchDocument } from './run/document.ts';
import { estimateSeconds, planSessions } from './run/plan.ts';
import type { Pace } from './run/row.ts';
import { runSuite } from './run/suite.ts';

interface Flags {
  readonly rows?: readonly string[];
  readonly rounds: number;
  readonly seconds: number;
  readonly minutes: number;
  readonly list?: true;
  readonly install?: true;
  readonly continue?: string | true;
  readonly report?: string | true;
  readonly write?: true;
}

const WARMUP_MS_MAX = 4000;

const tell = (line: string): void => console.error(line);

const command = new Command('npm run bench --')
  .description('Measures Flotilla beside other systems on this machine, one system at a time.')
  .option('--rows <names>', 'only these, with commas between them; * ends a prefix', (text) =>
    text.split(','),
  )
  .option('--seconds <s>', 'of each run, after its warm-up', parseAmount(1, 600), 10)
  .option('--rounds <n>', 'of all rows', parseInteger(1, 100), 3)
  .option('--minutes <n>', 'then no further system is started', parseAmount(1, 6000), 75)
  .option('--list', 'show the rows and what is missing for them')
  .option('--install', 'bring the systems that Flotilla is compared with')
  .option('--continue [file]', 'go on with an interrupted run; default: the latest')
  .option('--report [file]', 'only show the table of a run; default: the latest')
  .option('--write', 'put the table into docs/benchmarks.md and the picture into the README')
  .configureOutput({ outputError: () => undefined })
  .exitOverride()
  .action(act);

try {
  await command.parseAsync();
} catch (error) {
  const { text, exitCode } = renderError(error, { helpCommand: 'npm run bench -- --help' });
  if (text !== '') tell(text);
  process.exitCode = exitCode;
}
process.exit();

async function act(flags: Flags): Promise<void> {
  if (flags.install) return await installPeers(tell);
  if (flags.list) return list();
  if (flags.write && flags.rows !== undefined) {
    throw new CliError(
      '--write needs all rows: its table replaces the whole one.',
      'leave out --rows.',
    );
  }
  const document = flags.report === undefined ? await measure(flags) : load(pathOf(flags.report));
  const rows = CHAPTERS.flat().filter(({ name }) => document.rows.includes(name));
  console.log(`\n${renderMarkdown(rows, document)}`);
  if (document.failures.length > 0) process.exitCode = 1;
  if (flags.write) await publish(rows, document);
}

function list(): void {
  const rows = CHAPTERS.flat();
  const width = Math.max(...rows.map(({ name }) => name.length));
  for (const { name, title, ours, theirs, peer = theirs.system.name } of rows) {
    const missing = [ours, theirs].flatMap(({ system }) => system.missing() ?? []);
    const systems = `${ours.system.name} / ${peer}`;
    console.log(`${[name.padEnd(width), title].join('  ')} (${[systems, ...missing].join('; ')})`);
  }
}

async function measure(flags: Flags): Promise<BenchDocument> {
  const signal = interruption();
  const { path, begun } = flags.continue === undefined ? begin(flags) : goOn(flags.continue);
  const { rounds, secondsPerRun, rows } = begun;
  const pace = paceOf(secondsPerRun);
  const sessions = planSessions({
    chapters: chooseRows(CHAPTERS, rows),
    rounds,
    isDone: (round, name) =>
      begun.runs.some((run) => run.round === round && run.contender === name),
  });
  const minutes = Math.ceil(estimateSeconds(sessions, pace) / 60);
  for (const why of Object.values(begun.skipped)) tell(`skipped: ${why}`);
  tell(`${rows.length} rows, ${rounds} rounds: about ${minutes} min. Results: ${path}`);
  try {
    return await runSuite(sessions, begun, {
      ...{ path, pace, signal, tell },
      minutesMax: flags.minutes,
    });
  } catch (error) {
    if (!signal.aborted) throw error;
    throw new CliError(
      'It was interrupted.',
      `go on with: npm run bench -- --continue ${path}`,
      130,
    );
  }
}

interface Begun {
  readonly path: string;
  readonly begun: BenchDocument;
}

function begin({ rows: names, rounds, seconds }: Flags): Begun {
  const { chapters, skipped } = withoutMissing(chooseRows(CHAPTERS, names));
  const rows = chapters.flat().map(({ name }) => name);
  return {
    path: newPath(),
    begun: newDocument({ rows, rounds, secondsPerRun: seconds, skipped }),
  };
}

/** What had failed is tried again. */
function goOn(file: string | true): Begun {
  const path = pathOf(file);
  return { path, begun: { ...load(path), failures: [] } };
}

function pathOf(file: string | true): string {
  return file === true ? latestPath() : file;
}

function paceOf(seconds: number): Pace {
  return { warmupMs: Math.min(WARMUP_MS_MAX, seconds * 400), measureMs: seconds * 1000 };
}
