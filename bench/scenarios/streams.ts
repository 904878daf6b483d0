/**
 * Durable streams over HTTP: `npm run bench -- streams PART [SCALE]`. A scale below 1 shrinks the load.
 *
 *   latency     latency at a fixed rate of appends, and the time to read a stream that was written meanwhile
 *   throughput  appends/s, compared with the protocol's reference server
 *   readers     the memory of an idle broker, and of 5,000 SSE readers
 *   many        the memory of 500,000 streams, and the time until a restarted broker serves them
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { showCount, showMegabytes, showSeconds } from '../../test/suites/scale/figures.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { freePorts } from '../../test/support/free-ports.ts';
import { cpuSecondsOf, metricsOf } from '../support/broker-metrics.ts';
import { durableStreamsServerUrl } from '../peers/install.ts';
import { HttpPool } from './streams/http-pool.ts';
import { ServerProcess } from '../systems/server-process.ts';
import { Argument } from 'commander';
import { benchCommand } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { quantile, showSpread } from '../support/statistics.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';

const PARTS = { latency, throughput, readers, many };
const [PART, SCALE] = benchCommand('streams')
  .addArgument(new Argument('<part>').choices(Object.keys(PARTS)))
  .argument('[scale]', 'multiplies the load', parseAmount(0.001, 100), 1)
  .parse().processedArgs as [keyof typeof PARTS, number];
const scaled = (count: number): number => Math.max(1, Math.round(count * SCALE));
const BODY = 'x'.repeat(200);
const STREAMS = scaled(1000);
/**
 * The number of streams in the comparison with the reference server. It is small because that
 * server, with file storage, responds with 404 when many more streams are appended to concurrently.
 */
const COMPARED_STREAMS = 100;
const IN_FLIGHT = 200;
/**
 * The warm-up time grows with the number of brokers, because their JIT compilers compete for the
 * same CPU cores.
 */
const WARM_UP_MS_PER_BROKER = 12_000;
/**
 * How long to warm up at the fixed rate, after the warm-up at full load. A fixed rate produces
 * smaller batches, which take code paths that the first warm-up does not reach.
 */
const FIXED_RATE_WARM_UP_SECONDS = 5;
/**
 * An environment variable that makes a broker run a garbage collection on SIGUSR2. The benchmark
 * sends that signal before it measures the broker's memory.
 */
const GC_ON_SIGNAL =
  "NODE_OPTIONS=--expose-gc --import=data:text/javascript,process.on('SIGUSR2',()=>gc())";

function startCluster(brokers: number): Promise<ClusterProcesses> {
  return ClusterProcesses.start({
    brokers,
    settings: { 'default.replication.factor': brokers },
    environmentOf: () => ({ wrapper: ['env', GC_ON_SIGNAL] }),
  });
}

function urlOf(cluster: ClusterProcesses, nodeId: number, path: string): string {
  return `http://127.0.0.1:${cluster.place(nodeId).httpPort}${path}`;
}

/** Spreads requests over all ports, as a load balancer would. */
function balancedOver(ports: readonly number[]): Pick<HttpPool, 'send'> & Disposable {
  const pools = ports.map((port) => new HttpPool(port));
  let count = 0;
  return {
    send: (...request) => pools[(count += 1) % pools.length]!.send(...request),
    [Symbol.dispose]: () => pools.forEach((pool) => pool[Symbol.dispose]()),
  };
}

const portsOf = ({ places }: ClusterProcesses): number[] => places.map(({ httpPort }) => httpPort);

/** Calls `step` with 0, 1, 2 and so on while `goesOn` is true. Returns the number of calls. */
async function repeat(
  goesOn: (count: number) => boolean,
  step: (at: number) => Promise<unknown>,
): Promise<number> {
  let count = 0;
  const work = async (): Promise<void> => {
    while (goesOn(count)) await step((count += 1) - 1);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, work));
  return count;
}

const times = (count: number, step: (at: number) => Promise<unknown>): Promise<number> =>
  repeat((done) => done < count, step);

async function memoryOf(cluster: ClusterProcesses, nodeId: number) {
  cluster.signal(nodeId, 'SIGUSR2');
  await sleep(1000);
  const metric = await metricsOf(cluster, nodeId);
  const live = metric('nodejs_heap_size_used_bytes') + metric('nodejs_external_memory_bytes');
  return { live, resident: metric('process_resident_memory_bytes') };
}

/**
 * Sends requests at a fixed rate, and returns their latencies. Each latency is measured from the
 * time that the request was scheduled to be sent. So if a stall delays several requests, it shows
 * up in all of their latencies.
 */
async function atRate(rate: number, seconds: number, send: (at: number) => Promise<void>) {
  const startedMs = performance.now();
  const latencies: Promise<number>[] = [];
  for (let at = 0; at < rate * seconds; at += 1) {
    const dueMs = startedMs + (at * 1000) / rate;
    if (dueMs > performance.now()) await sleep(dueMs - performance.now());
    latencies.push(send(at).then(() => performance.now() - dueMs));
  }
  return Promise.all(latencies);
}

async function latency(): Promise<void> {
  await latencyOf(1, scaled(2000));
  await latencyOf(3, scaled(1000));
  await latencyOf(3, scaled(2000));
}

async function latencyOf(brokers: number, rate: number): Promise<void> {
  await using cluster = await startCluster(brokers);
  using client = balancedOver(portsOf(cluster));
  await times(STREAMS, (at) => client.send('PUT', `load/${at}`));
  const append = (at: number) => client.send('POST', `load/${at % STREAMS}`, BODY);
  // The first request for metrics loads code in the client and the brokers, so it is part of the warm-up.
  await cpuSecondsOf(cluster);
  const warmUntilMs = performance.now() + brokers * WARM_UP_MS_PER_BROKER;
  await repeat(() => performance.now() < warmUntilMs, append);
  await atRate(rate, FIXED_RATE_WARM_UP_SECONDS, append);
  await client.send('PUT', 'response');
  const [seconds, records] = [20, scaled(1000)];
  const cpuBefore = await cpuSecondsOf(cluster);
  const [latencies] = await Promise.all([
    atRate(rate, seconds, append),
    atRate(records / seconds, seconds, () => client.send('POST', 'response', BODY)),
  ]);
  const cpuMicros =
    (((await cpuSecondsOf(cluster)) - cpuBefore) * 1e6) / (rate * seconds + records);
  const [p50, p99] = [0.5, 0.99].map((share) => quantile(latencies, share).toFixed(1));
  console.log(
    `Brokers: ${brokers}; ${showCount(rate)} appends/s of 200 bytes to ${showCount(STREAMS)} streams:`,
  );
  console.log(`  p50 ${p50} ms, p99 ${p99} ms; ${Math.round(cpuMicros)} µs of broker CPU each`);

  const load = atRate(rate, 3, append);
  const readMs: string[] = [];
  for (const nodeId of cluster.nodeIds) {
    const startedMs = performance.now();
    const text = await (await fetch(urlOf(cluster, nodeId, '/v1/stream/response'))).text();
    readMs.push((performance.now() - startedMs).toFixed(0));
    if (text.length !== records * BODY.length) throw new Error(`Read ${text.length} bytes.`);
  }
  await load;
  console.log(`The first read of ${showCount(records)} records on each broker, under that load:`);
  console.log(`  ${readMs.join(', ')} ms`);
}

async function startReferenceServer(url: string, isDurable: boolean) {
  const directory = mkdtempSync(join(tmpdir(), 'durable-streams-'));
  const [port] = (await freePorts(1)) as [number];
  const options = { port, host: '127.0.0.1', dataDir: isDurable ? directory : undefined };
  const script = `const { DurableStreamTestServer } = await import(${JSON.stringify(url)});
    await new DurableStreamTestServer(${JSON.stringify(options)}).start();`;
  const command = [process.execPath, '--input-type=module', '--eval', script];
  const server = new ServerProcess('The reference server', command, join(directory, 'server.log'));
  while (!(await fetch(`http://127.0.0.1:${port}/`).catch(() => undefined))) {
    server.assertRuns();
    await sleep(100);
  }
  return {
    port,
    [Symbol.asyncDispose]: () => server.kill().then(() => rmSync(directory, { recursive: true })),
  };
}

/**
 * Measures appends per second. Each round measures every system in turn, so that a change in the
 * machine's speed affects all of them. The first round is only a warm-up.
 */
async function throughput(): Promise<void> {
  const url = durableStreamsServerUrl();
  if (url === undefined)
    throw new Error('The reference server is missing: npm run bench -- --install');
  await using three = await startCluster(3);
  await using one = await startCluster(1);
  await using files = await startReferenceServer(url, true);
  await using memory = await startReferenceServer(url, false);
  const systems = [
    { name: 'Flotilla, 3 brokers (synced and replicated)', ports: portsOf(three) },
    { name: 'Flotilla, 1 broker (synced)', ports: portsOf(one) },
    { name: 'Reference server, files (synced)', ports: [files.port] },
    { name: 'Reference server, memory only', ports: [memory.port] },
  ];
  const rates = await takeTurns(systems, { rounds: 3, warmUps: 1 }, async ({ ports }, round) => {
    using client = balancedOver(ports);
    if (round === 0) await times(COMPARED_STREAMS, (at) => client.send('PUT', `load/${at}`));
    const startedMs = performance.now();
    const endMs = startedMs + scaled(round === 0 ? ports.length * WARM_UP_MS_PER_BROKER : 4000);
    const count = await repeat(
      () => performance.now() < endMs,
      (at) => client.send('POST', `load/${at % COMPARED_STREAMS}`, BODY),
    );
    return (count * 1000) / (performance.now() - startedMs);
  });
  console.log(
    `Appends/s to ${COMPARED_STREAMS} streams, ${IN_FLIGHT} in flight; median (min to max):`,
  );
  for (const [at, { name }] of systems.entries())
    console.log(`  ${name}: ${showSpread(rates[at]!)}`);
}

async function readers(): Promise<void> {
  await using cluster = await startCluster(1);
  using client = new HttpPool(cluster.place(1).httpPort);
  const showIdle = async (when: string): Promise<void> => {
    const { live } = await memoryOf(cluster, 1);
    const topics = await cluster.ask((connection) => connection.describeTopics());
    console.log(`${when}: ${topics.length} topics, ${showMegabytes(live)} of live memory`);
  };
  await showIdle('Before any request');
  await fetch(urlOf(cluster, 1, '/v1/stream/missing'));
  await showIdle('After reading a stream that does not exist');
  const count = scaled(5000);
  await times(count, (at) => client.send('PUT', `chat/${at}`));
  const before = await memoryOf(cluster, 1);
  let delivered = 0;
  const onData = (text: string): void => void (delivered += text.includes(BODY) ? 1 : 0);
  await times(count, (at) => client.follow(`chat/${at}`, onData));
  await times(count, (at) => client.send('POST', `chat/${at}`, BODY));
  await cluster.until('every reader has its message', async () => delivered === count);
  const after = await memoryOf(cluster, 1);
  const [live, resident] = (['live', 'resident'] as const).map((kind) =>
    ((after[kind] - before[kind]) / count / 1000).toFixed(1),
  );
  console.log(`${showCount(count)} SSE readers, each: ${live} KB live, ${resident} KB resident`);
}

/**
 * Measures the memory use and restart time with 500,000 streams. One broker is enough, because
 * every broker in a cluster keeps the state of all streams in memory.
 */
async function many(): Promise<void> {
  await using cluster = await startCluster(1);
  const nameOf = (at: number): string => `runs/${String(at).padStart(26, '0')}`;
  const count = scaled(500_000);
  using client = new HttpPool(cluster.place(1).httpPort);
  await client.send('PUT', nameOf(0));
  const before = await memoryOf(cluster, 1);
  const showMemory = async (when: string): Promise<void> => {
    const { live, resident } = await memoryOf(cluster, 1);
    const grown = [live - before.live, resident - before.resident].map(showMegabytes);
    console.log(`  ${when}: ${grown[0]} live, ${grown[1]} resident`);
  };
  await times(count, (at) => client.send('PUT', nameOf(at), 'hello'));
  await sleep(11_000);
  console.log(`The additional memory of ${showCount(count)} streams:`);
  await showMemory('after creating them');
  await cluster.stopBroker(1);
  const startedMs = performance.now();
  cluster.startBroker(1);
  // Read the last 100 streams, which is enough to reach every partition of the streams topic.
  for (let at = Math.max(count - 100, 0); at < count; at += 1) {
    const url = urlOf(cluster, 1, `/v1/stream/${nameOf(at)}`);
    await cluster.until(
      'the stream is available',
      async () => (await (await fetch(url)).text()) === 'hello',
    );
  }
  const servedMs = performance.now() - startedMs;
  await showMemory('after a restart');
  console.log(`The streams are available ${showSeconds(servedMs)} after the broker starts.`);
}

await PARTS[PART]();
