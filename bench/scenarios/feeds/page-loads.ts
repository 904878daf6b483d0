/** Measures page loads on a topic that grows in three steps, and what they do to other clients. */
import { get } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterProcesses } from '../../../test/support/cluster-processes.ts';
import { metricsOf, totalOf } from '../../support/broker-metrics.ts';
import { median } from '../../support/statistics.ts';
import { assignUsers, fillFlotilla, namesOf, type Backlog, type Visitors } from './backlog.ts';
import { PARTITIONS, TOPIC } from './clients.ts';
import { PAGE_RECORDS } from './load.ts';
import { cpuMsOf, startLoad, type Servers } from './measure.ts';

export const CONNECTIONS = 200;
export const SEARCHES = 6;
const CONNECTION_ROUNDS = 5;
const LATER_LOADS = 48;
/** These two keep the run short for a build that reads the whole topic for each page. */
const LATER_LOADS_MS_MAX = 30_000;
const RETURN_MS_MAX = 120_000;
const LOAD_MS_MAX = 600_000;
/** The timeout is that of the Helm chart's liveness probe. */
const PROBE = { intervalMs: 250, timeoutMs: 5000 };
const SINGLES_TOPIC = 'single-orders';

export interface LoadSizes {
  readonly records: number;
  readonly returning: number;
}

export interface LoadServers extends Servers {
  /** Undefined for NATS. */
  readonly cluster?: ClusterProcesses;
  readonly probeUrls: readonly string[];
  append(backlog: Backlog): Promise<void>;
  /** Restarts all servers, and resolves when the topic can be read. */
  restart(): Promise<void>;
}

type Log = (line: string) => void;
type Pages = Awaited<ReturnType<typeof startLoad>>;
export type LoadFigures = Awaited<ReturnType<typeof measurePageLoads>>;

export function visitorsOf({ records, returning }: LoadSizes) {
  const count = SEARCHES + LATER_LOADS;
  return {
    small: { name: 'early', count, records: Math.round(records / 50) },
    returning: { name: 'returning', count: returning, records: Math.round(0.3 * records) },
    large: { name: 'late', count, records },
    singles: { name: 'single', count: 3, records: Math.round(records / 125) },
  } satisfies Record<string, Visitors>;
}

export async function measurePageLoads(servers: LoadServers, sizes: LoadSizes, log: Log) {
  const { small, returning, large, singles } = visitorsOf(sizes);
  const { cluster } = servers;
  const userOf = assignUsers([small, returning, large]);
  const fill = async (start: number, end: number): Promise<void> => {
    const cpuMs = await cpuMsFor(servers, () => servers.append({ start, end, userOf }));
    log(`the topic has ${end} records; filling took ${Math.round(cpuMs)} ms of CPU`);
  };
  using pages = await startLoad(servers);
  await fill(0, small.records);
  const smallMs = await laterLoadMs(servers, pages, small, log);
  const firstLoad = cluster && (await compareFirstLoad(servers, cluster, pages, singles));
  await fill(small.records, returning.records);
  await servers.restart();
  const restart = await returnAtOnce(servers, returning);
  log(`after the restart: ${JSON.stringify(restart)}`);
  await fill(returning.records, large.records);
  // The next step needs an empty cache, and the later loads of both sizes need equally warm code.
  if (cluster) await servers.restart();
  const connections = cluster && (await connectBesideSearches(servers, pages, large, log));
  const largeMs = await laterLoadMs(servers, pages, large, log);
  return { smallMs, largeMs, firstLoad, restart, connections };
}

/** Loads the pages of `users` at once from one server. A page without a user reads everything. */
async function load(
  pages: Pages,
  url: string,
  users: readonly (string | undefined)[],
  { topic = TOPIC, records = PAGE_RECORDS } = {},
): Promise<void> {
  const requests = users.map((user) => ({ url, topic, user, records }));
  const { finished } = await pages.call('loadPages', requests, LOAD_MS_MAX);
  if (finished < users.length) throw new Error('A page is incomplete.');
}

async function cpuMsFor(servers: Servers, work: () => Promise<void>): Promise<number> {
  const beforeMs = cpuMsOf(servers);
  await work();
  return cpuMsOf(servers) - beforeMs;
}

async function laterLoadMs(servers: Servers, pages: Pages, visitors: Visitors, log: Log) {
  const { urls } = servers;
  const users = namesOf(visitors);
  for (const [n, url] of urls.entries()) await load(pages, url, [users[n]]);
  const loadsMs: number[] = [];
  const endMs = performance.now() + LATER_LOADS_MS_MAX;
  for (const [n, user] of users.slice(SEARCHES).entries()) {
    if (n >= urls.length && performance.now() > endMs) break;
    loadsMs.push(await cpuMsFor(servers, () => load(pages, urls[n % urls.length]!, [user])));
  }
  log(`later page loads: ${loadsMs.map(Math.round).join(', ')} ms`);
  // The first half warms up the code.
  return median(loadsMs.slice(Math.floor(loadsMs.length / 2)));
}

/** Batches of one record are the worst case for a search. */
async function compareFirstLoad(
  servers: Servers,
  cluster: ClusterProcesses,
  pages: Pages,
  visitors: Visitors,
) {
  const [topic, { records }, users] = [SINGLES_TOPIC, visitors, namesOf(visitors)];
  await cluster.createTopic(topic, PARTITIONS);
  await fillFlotilla(
    cluster,
    topic,
    { start: 0, end: records, userOf: assignUsers([visitors]) },
    1,
  );
  const readAll = (url: string) => load(pages, url, [undefined], { topic, records });
  // This warms up the code, and leaves the key cache empty.
  for (const url of servers.urls) await readAll(url);
  const [searchesMs, readsMs]: [number[], number[]] = [[], []];
  for (const [n, url] of servers.urls.entries()) {
    readsMs.push(await cpuMsFor(servers, () => readAll(url)));
    searchesMs.push(await cpuMsFor(servers, () => load(pages, url, [users[n]], { topic })));
  }
  return { ms: median(searchesMs), baseMs: median(readsMs) };
}

async function returnAtOnce(servers: LoadServers, visitors: Visitors) {
  const { urls, cluster } = servers;
  // The pages that do not finish end with this process.
  using pages = await startLoad(servers);
  const requests = namesOf(visitors).map((user, n) => ({
    url: urls[n % urls.length]!,
    topic: TOPIC,
    user,
    records: PAGE_RECORDS,
  }));
  const probes: Promise<boolean>[] = [];
  const timer = setInterval(() => probes.push(...servers.probeUrls.map(probe)), PROBE.intervalMs);
  const [startMs, beforeMs] = [performance.now(), cpuMsOf(servers)];
  const counts = await pages
    .call('loadPages', requests, RETURN_MS_MAX)
    .finally(() => clearInterval(timer));
  return {
    ...counts,
    ms: performance.now() - startMs,
    cpuMs: cpuMsOf(servers) - beforeMs,
    passes: cluster && (await passesOf(cluster, visitors.records)),
    probes: probes.length,
    failedProbes: (await Promise.all(probes)).filter((isOk) => !isOk).length,
  };
}

/** Counts since the brokers started. `searched` is NaN for a build without that metric. */
async function passesOf(cluster: ClusterProcesses, records: number) {
  const metrics = await Promise.all(cluster.nodeIds.map((id) => metricsOf(cluster, id)));
  const searched = metrics.map((metric) => metric('flotilla_key_search_records_total', NaN));
  const fetched = await totalOf(cluster, 'flotilla_log_fetched_records_total');
  return { searched: Math.max(...searched) / records, fetched: fetched / metrics.length / records };
}

/** A round counts only if the searches outlast it. `ms` is NaN if none does. */
async function connectBesideSearches(
  servers: LoadServers,
  pages: Pages,
  visitors: Visitors,
  log: Log,
) {
  let failed = 0;
  const measureRounds = async (isValid = () => true): Promise<number[]> => {
    const roundsMs: number[] = [];
    while (roundsMs.length < CONNECTION_ROUNDS && isValid()) {
      await sleep(PROBE.intervalMs);
      const startMs = performance.now();
      const probes = Array.from({ length: CONNECTIONS }, () => probe(servers.probeUrls[0]!));
      const outcomes = await Promise.all(probes);
      failed += outcomes.filter((isOk) => !isOk).length;
      if (isValid()) roundsMs.push(Math.round(performance.now() - startMs));
    }
    return roundsMs;
  };
  await measureRounds();
  const idleMs = await measureRounds();
  let isSearching = true;
  const users = namesOf(visitors).slice(0, SEARCHES);
  const [busyMs] = await Promise.all([
    measureRounds(() => isSearching),
    load(pages, servers.urls[0]!, users).finally(() => (isSearching = false)),
  ]);
  log(`connections: ${idleMs.join(', ')} ms idle; ${busyMs.join(', ')} ms beside searches`);
  return { ms: busyMs.length > 0 ? median(busyMs) : NaN, baseMs: median(idleMs), failed };
}

/** Sends a request on a new connection, and resolves with true if it succeeds in time. */
export function probe(url: string): Promise<boolean> {
  return new Promise((resolve) => {
    get(url, { agent: false, signal: AbortSignal.timeout(PROBE.timeoutMs) }, (response) => {
      resolve(response.resume().statusCode === 200);
    }).on('error', () => resolve(false));
  });
}
