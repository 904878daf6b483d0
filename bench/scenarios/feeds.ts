/** `npm run bench -- feeds`. See docs/reference/benchmarks.md for the method. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Option } from 'commander';
import { describeMachine } from '../../src/cli/bench/machine-info.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { parseInteger } from '../../src/cli/option-value-parsers.ts';
import { ROOT } from '../../test/support/built-command.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { assertOneCommit, refuse, replaceBetweenMarkers } from '../compare/publish.ts';
import { libraryRoot, NATS_SERVER } from '../peers/install.ts';
import { benchCommand } from '../support/arguments.ts';
import { startNats } from '../systems/nats.ts';
import { PARTITIONS, TOPIC } from './feeds/clients.ts';
import { measure, type Figures, type Sizes } from './feeds/measure.ts';
import { renderTable } from './feeds/table.ts';

const PAGE = join(ROOT, 'docs/reference/benchmarks.md');
const STANDARD: Sizes = { pages: 10_000, backlog: 200_000, scale: 1 };

interface Flags extends Sizes {
  readonly only?: 'flotilla' | 'nats';
  readonly natsServer: string;
  readonly write?: true;
}

await benchCommand('feeds')
  .description("Measures what pages cost that each follow one user's records.")
  .option('--pages <n>', 'the most pages', parseInteger(100, 1_000_000), STANDARD.pages)
  .option(
    '--backlog <n>',
    'the records that a page load searches',
    parseInteger(1000, 100_000_000),
    STANDARD.backlog,
  )
  .option('--scale <factor>', 'multiplies the durations', parseAmount(0.01, 10), STANDARD.scale)
  .addOption(new Option('--only <system>', 'measure one system').choices(['flotilla', 'nats']))
  .option('--nats-server <path>', 'another build of the NATS server', NATS_SERVER)
  .option('--write', 'write the table into docs/reference/benchmarks.md')
  .action(run)
  .parseAsync();

async function run(flags: Flags): Promise<void> {
  const { only, natsServer, pages, backlog, scale } = flags;
  if (process.platform !== 'linux') throw new CliError('The benchmark requires Linux.');
  if (only !== 'flotilla' && ![natsServer, libraryRoot('nats')].every(existsSync)) {
    throw new CliError('NATS is not installed.', 'install it with: npm run bench -- --install');
  }
  const machine = await describeMachine();
  if (flags.write) {
    if (
      only ||
      pages !== STANDARD.pages ||
      backlog !== STANDARD.backlog ||
      scale !== STANDARD.scale
    )
      refuse('the run is not the standard one', 'omit --only, --pages, --backlog and --scale.');
    assertOneCommit(machine);
    if (machine.isDisturbed) refuse('other programs are busy', 'measure when the machine is idle.');
  }
  const systems = new Map<string, Figures>();
  if (only !== 'nats') systems.set('Flotilla', await measureFlotilla(flags));
  if (only !== 'flotilla') {
    const version = /\d[\d.]+/.exec(
      execFileSync(natsServer, ['--version'], { encoding: 'utf8' }),
    )![0];
    systems.set(`NATS ${version}`, await measureNats(flags));
  }
  const table = renderTable(machine, flags, systems);
  console.log(`\n${table}`);
  if (flags.write)
    writeFileSync(PAGE, replaceBetweenMarkers(readFileSync(PAGE, 'utf8'), table, 'feeds'));
}

async function measureFlotilla(flags: Flags): Promise<Figures> {
  // Listeners divide the limit on open files among them, so leave out the Kafka listener.
  await using cluster = await ClusterProcesses.start({
    root: tmpdir(),
    settingsOf: () => ({ 'kafka.port': null, 'kafka.host': null }),
  });
  await cluster.createTopic(TOPIC, PARTITIONS);
  const pids = cluster.nodeIds.map((id) => cluster.pidOf(id)!);
  return await measure({ system: 'flotilla', urls: cluster.urls, pids }, flags, logAs('Flotilla'));
}

async function measureNats(flags: Flags): Promise<Figures> {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-feeds-'));
  try {
    await using cluster = await startNats({ directory, wrapper: [] }, 'nats', flags.natsServer);
    return await measure(
      { system: 'nats', urls: cluster.webSockets, pids: cluster.pids() },
      flags,
      logAs('NATS'),
    );
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function logAs(name: string): (line: string) => void {
  return (line) => console.error(`${process.uptime().toFixed(0)} s: ${name}: ${line}`);
}
