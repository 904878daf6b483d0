/**
 * `npm run suite -- split-network` cuts links between three brokers, each in a network namespace,
 * while clients still reach all three, and the metadata changes.
 * It reports each client's longest gap during the cut.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ClusterClient, mayReadAgain, retrying } from '../../../src/cli/connect/cluster-client.ts';
import { weightOf } from '../../../src/gateway/kafka/kafkajs-workaround.ts';
import { nodeId } from '../../../src/model/ids.ts';
import {
  bothWays,
  BrokerNetwork,
  NETWORK_PROGRAMS,
  reversed,
  type Route,
} from '../../support/broker-network.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { inNamespaces, missingPrograms } from '../../support/namespaces.ts';
import { LIBRARIES, PARTITIONS, Probe, type Library } from './probe.ts';

const NODE_IDS = [1, 2, 3];
const GAP_MS_MAX = 15_000;
const CUT_MS = 25_000;
/** By this time the brokers have noticed the cut, and the new clients start. */
const NOTICED_MS = 4000;
const PROGRESS_MS_MAX = 120_000;

/** The brokers, with the controller first. */
type Brokers = readonly [controller: number, second: number, third: number];

const FAULTS: Readonly<Record<string, (network: BrokerNetwork, brokers: Brokers) => Route[]>> = {
  isolated: (network, [, second]) => bothWays(network.routesFrom(second)),
  'isolated-controller': (network, [controller]) => bothWays(network.routesFrom(controller)),
  'cannot-send': (network, [controller]) => network.routesFrom(controller),
  'cannot-receive': (network, [, second]) => reversed(network.routesFrom(second)),
  link: (_, [, second, third]) => bothWays([[second, third]]),
  'controller-link': (_, [controller, second]) => bothWays([[controller, second]]),
};
const SHORT_FAULTS = ['isolated-controller', 'controller-link'];
const SHORT_LIBRARIES = ['flotilla', 'kafkajs', 'librdkafka', 'java'];

const USAGE = `npm run suite -- split-network [--short] [--faults NAMES] [--only NAMES]

Fails if a client has a gap of more than ${GAP_MS_MAX / 1000} s during a cut of ${CUT_MS / 1000} s.

  --short   runs two faults and four libraries, and only requires that every client works again
  --faults  some of ${Object.keys(FAULTS).join(',')}
  --only    some of ${LIBRARIES.map(({ name }) => name).join(',')}

To install Java's client and the latest librdkafka, run: npm run suite -- interop --install`;

interface Client {
  /** The row of the report. Each has three clients, which start at different brokers. */
  readonly row: string;
  readonly clientId: string;
  readonly probe: Probe;
  readonly startMs: number;
}

interface Setup {
  readonly cluster: ClusterProcesses;
  readonly network: BrokerNetwork;
  readonly libraries: readonly Library[];
  readonly isShort: boolean;
}

/** Returns the longest gap of each row. Throws if a client does not work again during the cut. */
async function measure(fault: string, setup: Setup): Promise<Map<string, number>> {
  const { cluster, network, libraries, isShort } = setup;
  await cluster.waitHealthy();
  for (const { name } of libraries)
    await cluster.createTopic(`${name}-${fault}`, PARTITIONS.length);
  const probes = libraries.map(({ command }) => new Probe(command!));
  const startClients = (age: string): Client[] =>
    libraries.flatMap((library, at) => clientsOf(library, probes[at]!, { cluster, fault, age }));
  try {
    const running = startClients('running');
    await waitForProgress(running, 0, `before ${fault}`);
    const controller = await cluster.until('a controller', () =>
      cluster.ask(async (client) => (await client.describeCluster()).controller),
    );
    const [second, third] = NODE_IDS.filter((id) => id !== controller);
    const cutMs = Date.now();
    const routes = FAULTS[fault]!(network, [controller, second!, third!]);
    network.drop(routes);
    console.log(`${fault}: dropping ${routes.map((route) => route.join(' to ')).join(', ')}`);
    await sleep(NOTICED_MS);
    await changeMetadata(cluster.urls[third! - 1]!, `${libraries[0]!.name}-${fault}`);
    const noticedMs = Date.now();
    const clients = [...running, ...startClients('new')];
    if (!isShort) await sleep(CUT_MS - NOTICED_MS);
    await waitForProgress(clients, isShort ? noticedMs : Date.now(), `during ${fault}`);
    const endMs = Date.now();
    const gaps = new Map<string, number>();
    for (const { row, clientId, probe, startMs } of clients) {
      const gapMs = probe.longestGapMs(clientId, Math.max(startMs, cutMs), endMs);
      if (gapMs > GAP_MS_MAX) console.log(`${clientId}: ${gapMs} ms\n${probe.errorsOf(clientId)}`);
      gaps.set(row, Math.max(gaps.get(row) ?? 0, gapMs));
    }
    return gaps;
  } finally {
    for (const probe of probes) probe[Symbol.dispose]();
    network.drop([]);
  }
}

/** The broker that cannot reach the controller misses this change. */
async function changeMetadata(url: string, topic: string): Promise<void> {
  const client = new ClusterClient([url]);
  const change = () =>
    client.use((broker) => broker.alterTopicConfig(topic, { 'retention.ms': '-1' }));
  await retrying(change, { giveUpAfterMs: PROGRESS_MS_MAX, mayRepeat: mayReadAgain });
  await client.close();
}

function clientsOf(
  library: Library,
  probe: Probe,
  { cluster, fault, age }: { cluster: ClusterProcesses; fault: string; age: string },
): Client[] {
  const all = library.usesWebSocket ? cluster.urls : cluster.kafkaAddresses;
  const topic = `${library.name}-${fault}`;
  return ['produce', 'consume'].flatMap((role) =>
    NODE_IDS.map((first) => {
      const clientId = clientIdAt(first, `${topic}-${age}-${role}-${first}`);
      probe.start(role, clientId, topic, [...all.slice(first - 1), ...all.slice(0, first - 1)]);
      return { row: `${library.name}, ${age} ${role}r`, clientId, probe, startMs: Date.now() };
    }),
  );
}

/** Returns a client id for which kafkajs is told that `broker` leads every partition. */
function clientIdAt(broker: number, prefix: string): string {
  for (let count = 0; ; count += 1) {
    const weight = (id: number): number => weightOf(`${prefix}-${count}`, nodeId(id));
    if (NODE_IDS.every((id) => weight(id) <= weight(broker))) return `${prefix}-${count}`;
  }
}

async function waitForProgress(clients: Client[], sinceMs: number, when: string): Promise<void> {
  const deadlineMs = Date.now() + PROGRESS_MS_MAX;
  for (; ; await sleep(200)) {
    const stalled = clients.filter(
      ({ probe, clientId }) => !probe.hasProgressed(clientId, sinceMs),
    );
    if (stalled.length === 0) return;
    if (Date.now() < deadlineMs) continue;
    const details = stalled.map(
      ({ probe, clientId }) => `${clientId}\n${probe.errorsOf(clientId)}`,
    );
    const names = stalled.map(({ clientId }) => clientId).join(', ');
    throw new Error(`These clients stalled ${when}: ${names}\n${details.join('\n')}`);
  }
}

function tableOf(results: ReadonlyMap<string, ReadonlyMap<string, number>>): string {
  const columns = [...results.values()];
  const rows = [...columns[0]!.keys()]
    .toSorted()
    .map((row) => [row, ...columns.map((gaps) => (gaps.get(row)! / 1000).toFixed(1))]);
  const head = ['Longest gap in seconds', ...results.keys()];
  return [head, head.map((_, at) => (at === 0 ? '---' : '--:')), ...rows]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

async function run(directory: string, faults: string[], wanted: Library[], isShort: boolean) {
  const network = new BrokerNetwork(directory, NODE_IDS);
  await using cluster = await ClusterProcesses.start({
    settings: { 'allow.unauthenticated': true },
    environmentOf: (id) => ({ host: network.hostOf(id), wrapper: network.wrapperOf(id) }),
  });
  const libraries = wanted.filter(({ command }) => command !== undefined);
  const results = new Map<string, Map<string, number>>();
  const longestOf = (gaps: Map<string, number>): number => Math.max(...gaps.values());
  for (const fault of faults) {
    const gaps = await measure(fault, { cluster, network, libraries, isShort });
    results.set(fault, gaps);
    console.log(`${fault}: the longest gap is ${longestOf(gaps)} ms`);
  }
  console.log(`\n${tableOf(results)}\n`);
  const missing = wanted.filter(({ command }) => command === undefined).map(({ name }) => name);
  const skipped = missing.length === 0 ? '' : `; SKIPPED, not installed: ${missing.join(', ')}`;
  const isSlow = !isShort && [...results.values()].some((gaps) => longestOf(gaps) > GAP_MS_MAX);
  const verdict = isSlow ? `A gap exceeds ${GAP_MS_MAX / 1000} s` : 'Every client worked again';
  console.log(verdict + skipped);
  return isSlow ? 1 : 0;
}

async function main(): Promise<number> {
  const [flag, text] = [{ type: 'boolean' }, { type: 'string' }] as const;
  const { values } = parseArgs({ options: { help: flag, short: flag, faults: text, only: text } });
  const { help, short = false } = values;
  const faults = values.faults?.split(',') ?? (short ? SHORT_FAULTS : Object.keys(FAULTS));
  const all = LIBRARIES.map(({ name }) => name);
  const names = values.only?.split(',') ?? (short ? SHORT_LIBRARIES : all);
  const wanted = LIBRARIES.filter(({ name }) => names.includes(name));
  if (help || wanted.length < names.length || !faults.every((one) => Object.hasOwn(FAULTS, one))) {
    console.log(USAGE);
    return help ? 0 : 2;
  }
  const missing = process.getuid?.() === 0 ? missingPrograms(...NETWORK_PROGRAMS) : ['root'];
  if (wanted.every(({ command }) => command === undefined)) missing.push(...names);
  if (missing.length === 0)
    return inNamespaces((directory) => run(directory, faults, wanted, short));
  console.log(`SKIPPED: split-network, which needs ${missing.join(', ')}`);
  return 0;
}

process.exitCode = await main();
