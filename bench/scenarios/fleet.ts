/** `npm run bench -- fleet`. See bench/README.md for the method. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Option } from 'commander';
import { describeMachine } from '../../src/cli/bench/machine-info.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { parseInteger } from '../../src/cli/option-value-parsers.ts';
import { interruption, unlessInterrupted } from '../../src/cli/shutdown-signals.ts';
import { builtCommand } from '../../test/support/built-command.ts';
import { ROUNDS_MIN } from '../compare/node/plan.ts';
import { describeRun } from '../compare/table.ts';
import { installedVersion, kafkaVersion, missingKafka } from '../peers/install.ts';
import { benchCommand } from '../support/arguments.ts';
import { measureAll, type Plan, type Row } from './fleet/rounds.ts';
import { Systems } from './fleet/systems.ts';
import { describeDisturbance, renderTable, renderWins } from './fleet/table.ts';

const SYSTEMS = ['flotilla', 'kafka', 'nats'] as const;

interface Flags extends Plan {
  readonly only?: (typeof SYSTEMS)[number];
  readonly warm: number;
  readonly warmKafka: number;
}

await benchCommand('fleet')
  .description('Measures many small producers and a few groups, beside Kafka and NATS.')
  .argument('[builds...]', 'compare these builds (dist/command/main.js) with the first one instead')
  .option('--rates <list>', 'events per second', parseRates, [200, 2000, 6000])
  .option('--rounds <n>', 'rounds at each rate', parseInteger(1, 1000), ROUNDS_MIN)
  .option('--seconds <s>', 'the length of a round', parseAmount(0.5, 60), 2)
  .option('--warm <s>', "the length of Flotilla's warm-up", parseInteger(0, 3600), 30)
  .option('--warm-kafka <s>', "the limit of Kafka's warm-up", parseInteger(0, 3600), 240)
  .addOption(new Option('--only <system>', 'measure one system').choices(SYSTEMS))
  .action(run)
  .parseAsync();

function parseRates(text: string): number[] {
  const parseRate = parseInteger(20, 1_000_000);
  return [...new Set(text.split(',').map((one) => parseRate(one)))].toSorted((a, b) => a - b);
}

async function run(builds: string[], flags: Flags): Promise<void> {
  if (process.platform !== 'linux') throw new CliError('The benchmark requires Linux.');
  const missing = builds.find((main) => !existsSync(main));
  if (missing !== undefined) throw new CliError(`${missing} does not exist.`);
  const has = (name: Flags['only']): boolean =>
    builds.length === 0 && (flags.only ?? name) === name;
  const peers = [
    ...(has('kafka') ? kafkaVersions() : []),
    ...(has('nats') ? [versionOf('nats')] : []),
  ];
  const ours = has('flotilla') ? await builtCommand() : undefined;
  const machine = await describeMachine();
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-fleet-'));
  try {
    const warmUps = { warmSeconds: flags.warm, kafkaWarmSecondsMax: flags.warmKafka };
    await using systems = new Systems({ directory, log, ...warmUps });
    const measure = async (): Promise<Row[]> => {
      if (has('kafka')) await systems.addKafka();
      if (has('nats')) await systems.addNats();
      // V8 discards compiled code during a long pause, so Flotilla warms up last.
      if (ours !== undefined) await systems.addFlotilla([{ name: 'Flotilla', main: ours }]);
      await systems.addFlotilla(builds.map((main) => ({ name: `\`${main}\``, main })));
      return measureAll(systems.all, flags, log);
    };
    const rows = await unlessInterrupted(measure(), interruption());
    const notes = [...systems.notes, describeDisturbance(rows)];
    if (peers.length > 0) notes.unshift(`Compared with ${peers.join(', ')}.`);
    const parts = [describeRun({ machine, settings: flags }), renderTable(rows), notes.join(' ')];
    if (builds.length > 1) parts.push(renderWins(rows));
    console.log(`\n${parts.join('\n\n')}`);
    if (rows.some(({ failure }) => failure !== undefined)) process.exitCode = 1;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function kafkaVersions(): string[] {
  const problem = missingKafka();
  if (problem !== undefined) throw new CliError(problem);
  return [`Kafka ${kafkaVersion()} with ${versionOf('platformatic')}`];
}

function versionOf(library: 'platformatic' | 'nats'): string {
  const version = installedVersion(library);
  if (version !== undefined) return version;
  throw new CliError(`${library} is not installed.`, 'install it with: npm run bench -- --install');
}

function log(line: string): void {
  console.error(`${process.uptime().toFixed(0)} s: ${line}`);
}
