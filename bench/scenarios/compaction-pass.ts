/**
 * Measures compaction on one broker with records of 100 bytes and 20,000 keys, which kcat writes.
 * Usage: `npm run bench -- compaction-pass [--backlog SECONDS] [--kafka] [--build MAIN_JS]`.
 *
 * By default it times passes over 3,000,000 records on an idle broker, from the config change that
 * makes the pass due until the log has shrunk. `--backlog` writes 160,000 records per second
 * instead, and prints the largest size of the log in each half minute. Both look only at the files,
 * so they treat all systems alike.
 */
import kafkajs, { type Admin } from 'kafkajs';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { formatKafka } from '../systems/kafka.ts';

interface System extends AsyncDisposable {
  readonly server: string;
  readonly data: string;
}

const KEYS = 20_000;
const RECORDS = 3_000_000;
const RECORDS_PER_SECOND = 160_000;
const PASSES = 2;
const PERIOD_MS = 30_000;
const MIB = 1024 * 1024;
const TOPIC_RESOURCE = 2;
/** One record of each key. The producer repeats it, so that it takes little CPU time. */
const LINES = Buffer.from(
  Array.from({ length: KEYS }, (_, n) => `key-${n}:${`${n}`.padEnd(100, '.')}\n`).join(''),
);

const options = benchCommand('compaction-pass')
  .option('--backlog <seconds>', 'write for this long, instead of timing passes', parseCount)
  .option('--kafka', 'measure Apache Kafka too')
  .option('--build <main.js>', 'measure another build of Flotilla too')
  .parse()
  .opts<{ backlog?: number; kafka?: true; build?: string }>();
/** A pass is timed from the moment when it is due, so the brokers must look for it often. */
const SETTINGS: Record<string, number> = options.backlog ? {} : { 'log.cleaner.backoff.ms': 100 };

async function startFlotilla(main?: string): Promise<System> {
  const cluster = await ClusterProcesses.start({
    brokers: 1,
    settings: SETTINGS,
    ...(main !== undefined && { commandOf: () => main }),
  });
  return {
    server: cluster.kafkaAddresses[0]!,
    data: cluster.place(1).dataPath,
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}

async function startKafka(): Promise<System> {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-bench-'));
  const config = { ...SETTINGS, 'log.segment.delete.delay.ms': 100 };
  const [node] = await formatKafka(directory, { config, heap: '1G', nodeIds: [1] });
  const broker = node!.start([]);
  return {
    server: node!.listener,
    data: node!.data,
    async [Symbol.asyncDispose]() {
      await broker.kill();
      rmSync(directory, { recursive: true });
    },
  };
}

function segmentSizes({ data }: System, topic: string): number[] {
  const directory = join(data, `${topic}-0`);
  return readdirSync(directory)
    .filter((name) => name.endsWith('.log'))
    .sort()
    .map((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0);
}

const sum = (sizes: readonly number[]): number => sizes.reduce((a, b) => a + b, 0);

function configsOf(segmentBytes: number, dirtyRatio: number) {
  return Object.entries({
    'cleanup.policy': 'compact',
    'segment.bytes': segmentBytes,
    'min.cleanable.dirty.ratio': dirtyRatio,
  }).map(([name, value]) => ({ name, value: String(value) }));
}

async function produce({ server }: System, topic: string, count: number, perSecond = Infinity) {
  const kcat = spawn('kcat', ['-P', '-b', server, '-t', topic, '-K:'], {
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  const startedMs = performance.now();
  for (let sent = 0; sent < count; sent += KEYS) {
    await sleep(Math.max(0, startedMs + (1000 * sent) / perSecond - performance.now()));
    if (!kcat.stdin.write(LINES)) await once(kcat.stdin, 'drain');
  }
  kcat.stdin.end();
  const [code] = (await once(kcat, 'exit')) as [number];
  if (code !== 0) throw new Error(`kcat exited with code ${code}.`);
  return (1000 * count) / (performance.now() - startedMs);
}

async function timePasses(system: System, admin: Admin): Promise<string> {
  const seconds: string[] = [];
  for (let pass = 0; pass < PASSES; pass += 1) {
    const topic = `table-${pass}`;
    // No dirty ratio exceeds 1, so nothing is compacted yet.
    await admin.createTopics({
      topics: [{ topic, replicationFactor: 1, configEntries: configsOf(32 * MIB, 1) }],
    });
    await produce(system, topic, RECORDS);
    await sleep(2000);
    const resource = { type: TOPIC_RESOURCE, name: topic, configEntries: configsOf(32 * MIB, 0.5) };
    const startedMs = performance.now();
    await admin.alterConfigs({ validateOnly: false, resources: [resource] });
    while (sum(segmentSizes(system, topic).slice(0, -1)) > 8 * MIB) await sleep(20);
    seconds.push(((performance.now() - startedMs) / 1000).toFixed(2));
  }
  return `${seconds.join(', ')} s per pass`;
}

async function watchBacklog(system: System, admin: Admin, seconds: number): Promise<string> {
  const topic = 'table';
  await admin.createTopics({
    topics: [{ topic, replicationFactor: 1, configEntries: configsOf(16 * MIB, 0.5) }],
  });
  const largest: number[] = [];
  const startedMs = performance.now();
  const timer = setInterval(() => {
    const period = Math.floor((performance.now() - startedMs) / PERIOD_MS);
    largest[period] = Math.max(largest[period] ?? 0, sum(segmentSizes(system, topic)));
  }, 250);
  const rate = await produce(system, topic, seconds * RECORDS_PER_SECOND, RECORDS_PER_SECOND);
  clearInterval(timer);
  const sizes = largest.map((bytes) => (bytes / 1e6).toFixed(0)).join(', ');
  return `${rate.toFixed(0)} records/s; largest size in each half minute: ${sizes} MB`;
}

async function measure(name: string, start: () => Promise<System>): Promise<void> {
  await using system = await start();
  const retry = { retries: 30, maxRetryTime: 1000 };
  const admin = new kafkajs.Kafka({
    brokers: [system.server],
    logLevel: kafkajs.logLevel.NOTHING,
    retry,
  }).admin();
  await admin.connect();
  const result = await (options.backlog
    ? watchBacklog(system, admin, options.backlog)
    : timePasses(system, admin));
  await admin.disconnect();
  console.log(`${name}: ${result} (load average ${loadavg()[0]!.toFixed(1)})`);
}

await measure('Flotilla', () => startFlotilla());
if (options.build !== undefined) await measure(options.build, () => startFlotilla(options.build));
if (options.kafka) await measure('Apache Kafka', startKafka);
