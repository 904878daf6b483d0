/** `npm run bench -- availability`. See bench/README.md for the method. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeMachine } from '../../src/cli/bench/machine-info.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { interruption } from '../../src/cli/shutdown-signals.ts';
import { BrokerNetwork, NETWORK_PROGRAMS } from '../../test/support/broker-network.ts';
import { inNamespaces, missingPrograms } from '../../test/support/namespaces.ts';
import { kafkaVersion, missingKafka } from '../peers/install.ts';
import { JavaClient, javaCommand } from '../compare/java-client.ts';
import { NODE_IDS, startFlotillaBrokers, startKafkaBrokers } from './availability/brokers.ts';
import { FAULTS, type Fault } from './availability/faults.ts';
import { PROBE } from './availability/history.ts';
import { measure, type MeasureOptions, type SystemResult } from './availability/measure.ts';
import { flotillaProbeCommand } from './availability/probe.ts';
import { renderTable } from './availability/table.ts';
import { benchCommand } from '../support/arguments.ts';

const NAMES = FAULTS.map(({ name }) => name);

interface Flags {
  readonly faults: readonly Fault[];
  readonly scale: number;
}

await benchCommand('availability')
  .description('Measures how long writes and reads stall during faults.')
  .option('--faults <names>', `some of ${NAMES.join(',')}`, parseFaults)
  .option('--scale <factor>', 'multiplies the durations', parseAmount(0.01, 10), 1)
  .action((flags: Omit<Flags, 'faults'>) => run({ faults: FAULTS, ...flags }))
  .parseAsync();

async function run(flags: Flags): Promise<void> {
  const missing = process.platform === 'linux' ? missingKafka() : 'The benchmark requires Linux.';
  if (missing !== undefined) throw new CliError(missing);
  const lacking = missingPrograms(...NETWORK_PROGRAMS);
  if (lacking.length > 0) throw new CliError(`The benchmark needs ${lacking.join(', ')}.`);
  // `inNamespaces` repeats the command line, from which bench/main.ts has taken the name.
  process.argv.splice(2, 0, 'availability');
  process.exitCode = await inNamespaces((directory) =>
    compare(flags, new BrokerNetwork(directory, NODE_IDS)),
  );
}

/** Returns the exit code. */
async function compare(flags: Flags, network: BrokerNetwork): Promise<number> {
  const machine = await describeMachine();
  const signal = interruption();
  const startMs = performance.now();
  const measureAs = async (name: string, system: typeof measureKafka) => {
    const directory = mkdtempSync(join(tmpdir(), 'flotilla-availability-'));
    const log = (line: string): void =>
      console.error(`${((performance.now() - startMs) / 1000).toFixed(0)} s: ${name}: ${line}`);
    try {
      using java = await JavaClient.start(directory, []);
      return { name, ...(await system(java, { ...flags, directory, network, signal, log })) };
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  };
  const ours = await measureAs('Flotilla', measureFlotilla);
  const theirs = await measureAs(`Kafka ${kafkaVersion()}`, measureKafka);
  const table = renderTable({ machine, scale: flags.scale, ours, theirs });
  console.log(`\n${table}`);
  if (ours.faults.some(({ name, delayedSyncs }) => name.startsWith('slow') && delayedSyncs === 0))
    throw new CliError('The slow disks delayed no sync of Flotilla, so their rows are invalid.');
  return ours.lost > 0 ? 1 : 0;
}

async function measureFlotilla(java: JavaClient, options: MeasureOptions): Promise<SystemResult> {
  await using brokers = await startFlotillaBrokers(options.directory, { network: options.network });
  const probeCommand = flotillaProbeCommand(brokers.cluster.urls);
  return await measure(brokers, { probeCommand, warmUpSeconds: 40 }, java, options);
}

async function measureKafka(java: JavaClient, options: MeasureOptions): Promise<SystemResult> {
  await using brokers = await startKafkaBrokers(options.directory, options.network);
  const words = Object.entries({ ...PROBE, servers: brokers.servers }).map((pair) =>
    pair.join('='),
  );
  const probeCommand = [...javaCommand(options.directory, ['-Xmx512M']), 'Probe', ...words];
  // The JVM takes longer than V8 to compile a broker.
  return await measure(brokers, { probeCommand, warmUpSeconds: 80 }, java, options);
}

function parseFaults(text: string): Fault[] {
  const names = text.split(',');
  const unknown = names.find((name) => !NAMES.includes(name));
  if (unknown === undefined) return FAULTS.filter(({ name }) => names.includes(name));
  throw new CliError(`There is no fault "${unknown}".`, `choose from ${NAMES.join(', ')}.`);
}
