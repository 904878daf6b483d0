/** `npm run bench -- feeds`. See bench/README.md for the method. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Option } from 'commander';
import { describeMachine } from '../../src/cli/bench/machine-info.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { parseInteger } from '../../src/cli/option-value-parsers.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { libraryRoot, NATS_SERVER } from '../peers/install.ts';
import { benchCommand } from '../support/arguments.ts';
import { startNats } from '../systems/nats.ts';
import { fillFlotilla, fillNats } from './feeds/backlog.ts';
import { openNatsStream, PARTITIONS, TOPIC } from './feeds/clients.ts';
import { measure, type Sizes } from './feeds/measure.ts';
import { measurePageLoads, probe, type LoadServers, type LoadSizes } from './feeds/page-loads.ts';
import { renderLiveTable, renderLoadsTable } from './feeds/table.ts';

const STANDARD: Sizes & LoadSizes = {
  pages: 10_000,
  backlog: 200_000,
  scale: 1,
  records: 10_000_000,
  returning: 400,
};
const BATCH_RECORDS = 10;
const NATS_START_SECONDS_MAX = 120;

type Measure<T> = (servers: LoadServers, flags: Flags, log: (line: string) => void) => Promise<T>;

interface Flags extends Sizes, LoadSizes {
  readonly part?: 'live' | 'loads';
  readonly build?: string;
  readonly only?: 'flotilla' | 'nats';
  readonly natsServer: string;
}

await benchCommand('feeds')
  .description("Measures what pages cost that each follow one user's records.")
  .addOption(new Option('--part <name>', 'measure one table').choices(['live', 'loads']))
  .option('--pages <n>', 'live: the most pages', parseInteger(100, 1_000_000), STANDARD.pages)
  .option(
    '--backlog <n>',
    'live: the records that a page load searches',
    parseInteger(1000, 100_000_000),
    STANDARD.backlog,
  )
  .option(
    '--scale <factor>',
    'live: multiplies the durations',
    parseAmount(0.01, 10),
    STANDARD.scale,
  )
  .option(
    '--records <n>',
    'loads: the final size of the topic',
    parseInteger(100_000, 100_000_000),
    STANDARD.records,
  )
  .option(
    '--returning <n>',
    'loads: the pages after the restart',
    parseInteger(1, 10_000),
    STANDARD.returning,
  )
  .option('--build <path>', "the dist/command/main.js of another build's brokers")
  .addOption(new Option('--only <system>', 'measure one system').choices(['flotilla', 'nats']))
  .option('--nats-server <path>', 'another build of the NATS server', NATS_SERVER)
  .action(run)
  .parseAsync();

async function run(flags: Flags): Promise<void> {
  const { only, natsServer, part } = flags;
  if (process.platform !== 'linux') throw new CliError('The benchmark requires Linux.');
  if (only !== 'flotilla' && ![natsServer, libraryRoot('nats')].every(existsSync)) {
    throw new CliError('NATS is not installed.', 'install it with: npm run bench -- --install');
  }
  const machine = await describeMachine();
  if (part !== 'loads')
    console.log(`\n${renderLiveTable(machine, flags, await onEach(flags, measure))}`);
  if (part !== 'live')
    console.log(`\n${renderLoadsTable(machine, flags, await onEach(flags, measurePageLoads))}`);
}

async function onEach<T>(flags: Flags, steps: Measure<T>): Promise<Map<string, T>> {
  const { only, natsServer, build = 'Flotilla' } = flags;
  const systems = new Map<string, T>();
  if (only !== 'nats') systems.set(build, await onFlotilla(flags, steps));
  if (only !== 'flotilla') {
    const version = /\d[\d.]+/.exec(
      execFileSync(natsServer, ['--version'], { encoding: 'utf8' }),
    )![0];
    systems.set(`NATS ${version}`, await onNats(flags, steps));
  }
  return systems;
}

async function onFlotilla<T>(flags: Flags, steps: Measure<T>): Promise<T> {
  const { build } = flags;
  await using cluster = await ClusterProcesses.start({
    root: tmpdir(),
    // Listeners divide the limit on open files among them, so leave out the Kafka listener.
    settingsOf: () => ({ 'kafka.port': null, 'kafka.host': null }),
    ...(build && { commandOf: () => resolve(build) }),
  });
  await cluster.createTopic(TOPIC, PARTITIONS);
  const servers: LoadServers = {
    system: 'flotilla',
    cluster,
    urls: cluster.urls,
    probeUrls: cluster.places.map(({ host, httpPort }) => `http://${host}:${httpPort}/livez`),
    get pids() {
      return cluster.nodeIds.map((id) => cluster.pidOf(id)!);
    },
    append: (backlog) => fillFlotilla(cluster, TOPIC, backlog, BATCH_RECORDS),
    async restart() {
      await Promise.all(cluster.nodeIds.map((id) => cluster.stopBroker(id)));
      cluster.startAll();
      await cluster.waitReady();
      await cluster.until('the preferred replicas lead', async () => {
        const [topic] = await cluster.waitLed(TOPIC);
        return topic!.partitions.every(({ leader, replicas }) => leader === replicas[0]);
      });
    },
  };
  return await steps(servers, flags, logAs('Flotilla'));
}

async function onNats<T>(flags: Flags, steps: Measure<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-feeds-'));
  try {
    await using cluster = await startNats({ directory, wrapper: [] }, 'nats', flags.natsServer);
    const { webSockets: urls, monitors } = cluster;
    const servers: LoadServers = {
      system: 'nats',
      urls,
      probeUrls: monitors.map((url) => `${url}/healthz?js-enabled-only=true`),
      get pids() {
        return cluster.pids();
      },
      append: (backlog) => fillNats(urls[0]!, backlog),
      async restart() {
        await cluster.restart();
        for (const url of monitors) await waitForNats(url);
        await (await openNatsStream(urls[0]!)).connection.close();
      },
    };
    return await steps(servers, flags, logAs('NATS'));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function waitForNats(monitor: string): Promise<void> {
  for (let seconds = 0; !(await probe(`${monitor}/healthz`)); seconds += 1) {
    if (seconds === NATS_START_SECONDS_MAX) throw new CliError('NATS has not restarted.');
    await sleep(1000);
  }
}

function logAs(name: string): (line: string) => void {
  return (line) => console.error(`${process.uptime().toFixed(0)} s: ${name}: ${line}`);
}
