/** `npm run bench -- links`. See bench/README.md for the method. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { builtCommand } from '../../test/support/built-command.ts';
import { inNamespaces, missingPrograms } from '../../test/support/namespaces.ts';
import { kafkaVersion, missingKafka } from '../peers/install.ts';
import { benchCommand } from '../support/arguments.ts';
import { ShapedNetwork } from '../systems/shaped-network.ts';
import {
  type Brokers,
  NODE_IDS,
  startFlotillaBrokers,
  startKafkaBrokers,
} from './availability/brokers.ts';
import { kafkaClients, kafkaOf, nodeClients, type Clients } from './links/clients.ts';
import { ROWS, type Row } from './links/rows.ts';

const COLUMNS = ['client', 'kcat', 'kafka'];
const START_MS_MAX = 120_000;

interface Flags {
  readonly rows: readonly string[];
  readonly columns: readonly string[];
  readonly scale: number;
  readonly build?: string;
}

/** The figures of each column, by the row's title and the figure's name. */
type Table = Map<string, Map<string, string>>;

const NAMES = ROWS.map(({ name }) => name);
await benchCommand('links')
  .description('Measures members and small writes on long, thin and lossy links.')
  .option('--rows <names>', `some of ${NAMES.join(',')}`, someOf(NAMES), NAMES)
  .option('--columns <names>', `some of ${COLUMNS.join(',')}`, someOf(COLUMNS), COLUMNS)
  .option('--scale <factor>', 'multiplies the amounts of data', parseAmount(0.01, 10), 1)
  .option('--build <main.js>', "another build's command, to measure its brokers and client")
  .action(run)
  .parseAsync();

function someOf(known: readonly string[]): (text: string) => string[] {
  return (text) =>
    text.split(',').map((name) => {
      if (known.includes(name)) return name;
      throw new CliError(`"${name}" is not one of ${known.join(', ')}.`);
    });
}

async function run(flags: Flags): Promise<void> {
  const lacking = missingPrograms('nsenter', 'cc', 'kcat');
  if (lacking.length > 0) throw new CliError(`The benchmark needs ${lacking.join(', ')}.`);
  const missing = flags.columns.includes('kafka') ? missingKafka() : undefined;
  if (missing !== undefined) throw new CliError(missing);
  // `inNamespaces` repeats the command line, from which bench/main.ts has taken the name.
  process.argv.splice(2, 0, 'links');
  process.exitCode = await inNamespaces(async (directory) => {
    console.log(render(await measureAll(directory, flags)));
    return 0;
  });
}

async function measureAll(directory: string, flags: Flags): Promise<Table> {
  using network = await ShapedNetwork.start(directory, NODE_IDS.length);
  const table: Table = new Map();
  const main = flags.build ?? (await builtCommand());
  const rows = ROWS.filter(({ name }) => flags.rows.includes(name));
  for (const column of flags.columns) {
    const home = mkdtempSync(join(directory, `${column}-`));
    if (column === 'kafka') {
      await using brokers = await startKafkaBrokers(home, network);
      const clients = kafkaClients(`Kafka ${kafkaVersion()}, kcat`, brokers.servers);
      table.set(clients.name, await measure(rows, clients, brokers, network, flags.scale));
    } else {
      await using brokers = await startFlotillaBrokers(home, { network, commandOf: () => main });
      const clients =
        column === 'client'
          ? nodeClients('Flotilla, its client', main, brokers.cluster.urls)
          : kafkaClients('Flotilla, kcat', brokers.servers);
      table.set(clients.name, await measure(rows, clients, brokers, network, flags.scale));
    }
  }
  return table;
}

async function measure(
  rows: readonly Row[],
  clients: Clients,
  brokers: Brokers,
  network: ShapedNetwork,
  scale: number,
): Promise<Map<string, string>> {
  const admin = kafkaOf(brokers.servers).admin();
  let topics = 0;
  const topic = async (numPartitions: number): Promise<string> => {
    const name = `links-${topics++}`;
    const wanted = { topic: name, numPartitions, replicationFactor: NODE_IDS.length };
    await whenReady(async () => {
      await admin.connect();
      await admin.createTopics({ topics: [wanted], waitForLeaders: false });
      await admin.fetchTopicOffsets(name);
    });
    return name;
  };
  const count = async (name: string, records: number): Promise<void> => {
    const ends = await admin.fetchTopicOffsets(name);
    const stored = ends.reduce((sum, { high }) => sum + Number(high), 0);
    if (stored !== records)
      console.error(`${clients.name} stored ${stored} of ${records} records.`);
  };
  // The JIT compilers warm up on perfect links.
  await clients.burst(await topic(12), Math.ceil(200_000 * scale));
  const cells = new Map<string, string>();
  for (const row of rows) {
    const shape = network.shape.bind(network);
    const figures = await row.measure({ clients, brokers, scale, shape, topic, count });
    network.shape({});
    for (const [name, value] of Object.entries(figures)) {
      console.error(`${clients.name}: ${row.name}: ${name}: ${value}`);
      cells.set(`${row.title} | ${name}`, value);
    }
  }
  await admin.disconnect();
  return cells;
}

async function whenReady(attempt: () => Promise<void>): Promise<void> {
  for (const startMs = performance.now(); ; await sleep(500)) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() - startMs > START_MS_MAX) throw error;
    }
  }
}

function render(table: Table): string {
  const columns = [...table.values()];
  const labels = new Set(columns.flatMap((cells) => [...cells.keys()]));
  return [
    ['Load', 'Figure', ...table.keys()],
    ['---', '---', ...columns.map(() => '--:')],
    ...[...labels].map((label) => [label, ...columns.map((cells) => cells.get(label) ?? '')]),
  ]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}
