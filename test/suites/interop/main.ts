/**
 * Tests unmodified third-party Kafka clients against three broker processes: `npm run suite --
 * interop [--only a,b]`. It lists what it skipped, and exits with code 1 if anything failed.
 *
 * With `--install`, it only installs the clients that `npm ci` does not provide.
 */
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { commandLine } from '../../support/command-line.ts';
import { runCases } from './cases.ts';
import type { InteropClient } from './client.ts';
import { COMPACTS_OFTEN, makeCompactedTopics, runCompactedCases } from './compacted-cases.ts';
import { CLIENTS, startClients } from './clients.ts';
import { installClients } from './install.ts';
import { flotillaClient, kafkajsClient } from './kafkajs-shaped.ts';
import { runKcatCases } from './kcat-cases.ts';
import { runLoginCases } from './login-cases.ts';
import { runMatrix } from './matrix.ts';
import { runModernGroupCases } from './modern-group-cases.ts';
import { Results } from './results.ts';
import { runTransactionCases } from './transaction-cases.ts';

const WAIT_MS_MAX = 90_000;

/**
 * Long election timeouts keep a busy test machine from causing a leader change. After a leader
 * change, a non-idempotent producer could write its batch twice.
 */
const KEEPS_LEADERS = {
  'raft.election.timeout.min.ms': 4000,
  'raft.election.timeout.max.ms': 6000,
};

const tell = (line: string): void => console.log(line);

async function main(): Promise<number> {
  const { values } = commandLine({
    usage: `npm run suite -- interop [--only NAME,... | --install]\n\nClients: ${Object.keys(CLIENTS).join(', ')}`,
    takesNames: false,
    options: { only: { type: 'string' }, install: { type: 'boolean' } },
  });
  if (values.install === true) return installClients(tell);
  const only = values.only?.split(',') ?? Object.keys(CLIENTS);
  const unknown = only.find((name) => CLIENTS[name] === undefined);
  if (unknown !== undefined) {
    console.error(
      `There is no client "${unknown}". Choose from: ${Object.keys(CLIENTS).join(', ')}.`,
    );
    return 2;
  }
  const results = new Results(tell);
  await using cluster = await ClusterProcesses.start({
    settings: { ...COMPACTS_OFTEN, ...KEEPS_LEADERS },
    waitMsMax: WAIT_MS_MAX,
  });
  const clients = await startClients(only, cluster, results);
  try {
    await runAll(cluster, clients, results);
  } finally {
    await Promise.all(clients.map((client) => client.close()));
  }
  for (const line of results.summary()) tell(line);
  return results.hasFailed ? 1 : 0;
}

async function runAll(
  cluster: ClusterProcesses,
  clients: readonly InteropClient[],
  results: Results,
): Promise<void> {
  for (const { name, version } of clients) tell(`${name} ${version}`);
  const reference = flotillaClient(cluster.urls);
  tell('\nrecords');
  await runMatrix({ cluster, clients, reference, results, tell });
  const compacted = await makeCompactedTopics(cluster, reference);
  const writer = kafkajsClient(cluster.kafkaAddresses);
  for (const client of clients) {
    tell(`\n${client.name}`);
    await runCases(client, cluster, results);
    await runCompactedCases(client, compacted, { cluster, results });
    await runTransactionCases(client, { cluster, writer, results });
    await runModernGroupCases(client, cluster, results);
  }
  // These come last, because one kills a broker, and leaders keep moving for a while after that.
  if (clients.some(({ name }) => name === 'kcat')) {
    tell('\nkcat-specific cases');
    await runKcatCases(cluster, reference, results);
  }
  tell('\nlogins over TLS');
  await runLoginCases(clients, results);
}

const beganMs = performance.now();
const exitCode = await main();
tell(`in ${((performance.now() - beganMs) / 1000).toFixed(1)} s`);
process.exit(exitCode);
