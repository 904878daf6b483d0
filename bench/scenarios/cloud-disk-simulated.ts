/**
 * Compares the performance of three simulated brokers on cloud disks for different sizes of libuv's
 * thread pool. Each pool size uses its default `flush.concurrency`. Usage: `npm run bench --
 * cloud-disk-simulated`.
 *
 * The brokers run in virtual time, so the CPU is never the bottleneck and every run prints the same
 * figures.
 */
import { parseInteger } from '../../src/cli/option-value-parsers.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';
import { buildBatches } from '../../src/cli/bench/prebuilt-batches.ts';
import { runLoad } from '../../src/cli/bench/load-generator.ts';
import { installNatives } from '../../src/nodejs/natives.ts';
import { defaultFlushConcurrency } from '../../src/nodejs/thread-pool.ts';
import { hostOf, SimCluster } from '../../src/sim/sim-cluster.ts';
import { fastTurns } from '../../src/sim/seed-runner/run-pending-microtasks.ts';
import { Simulation } from '../../src/sim/simulation.ts';
import { LOADS, RECORD_BYTES, type DiskLoad } from './cloud-disk/loads.ts';
import { pooledDisk } from './cloud-disk/pooled-disk.ts';
import { benchCommand } from '../support/arguments.ts';

const TOPIC = 'load';
const BROKERS = 3;
const ONE_WAY_MS = 0.5;
/** 10 Gbit/s. */
const LINK_BYTES_PER_MICROSECOND = 1250;
const WARMUP_MS = 200;

const parseList = (text: string) => text.split(',').map(parseInteger(1, 1024));
const options = benchCommand('cloud-disk-simulated')
  .option('--threads <n,...>', 'pool sizes; ratios are relative to the first', parseList, [4, 32])
  .option('--sync-ms <ms>', 'duration of a sync', parseAmount(0, 1000), 3)
  .option('--megabytes <n>', 'throughput of a volume per second', parseAmount(1, 10_000), 500)
  .option('--seconds <s>', 'virtual time of each run', parseAmount(0.1, 10), 1)
  .parse()
  .opts<{ threads: number[]; syncMs: number; megabytes: number; seconds: number }>();

installNatives();
console.log('| load | threads | MB/s | ratio | p50 ms | p99 ms |');
console.log(`| --- |${' --: |'.repeat(5)}`);
for (const load of Object.values(LOADS)) {
  let firstRate: number | undefined;
  for (const threads of options.threads) {
    const { rate, p50Ms, p99Ms } = await measure(load, threads);
    firstRate ??= rate;
    const figures = [rate.toFixed(1), (rate / firstRate).toFixed(2)];
    const latencies = [p50Ms.toFixed(1), p99Ms.toFixed(1)];
    console.log(`| ${[load.name, threads, ...figures, ...latencies].join(' | ')} |`);
  }
}

async function measure(load: DiskLoad, threads: number) {
  const simulation = new Simulation({ seed: 1, settle: fastTurns() });
  const cluster = await startCluster(simulation, threads);
  const topic = { name: TOPIC, partitionCount: load.partitions, replicationFactor: BROKERS };
  await simulation.run(cluster.broker(1).createTopic(topic));
  await simulation.runFor(5000);
  const [described] = await simulation.run(cluster.broker(1).describeTopics([TOPIC]));
  const leaders = described!.partitions.map(({ leader }) => cluster.broker(leader!));
  const shape = { recordBytes: RECORD_BYTES, batchBytes: load.batchBytes };
  const clock = simulation.clock('client');
  const { batches, recordsPerBatch } = buildBatches(shape, clock.now());
  const travel = () => new Promise<void>((resolve) => simulation.after(ONE_WAY_MS, resolve));
  const produce = async (n: number): Promise<void> => {
    const partition = n % load.partitions;
    const records = batches[n % batches.length]!.slice();
    const request = { topic: TOPIC, partition, records, timeoutMs: 30_000 };
    await travel();
    await leaders[partition]!.produce({ ...request, acks: -1 });
    await travel();
  };
  const run = (durationMs: number) =>
    simulation.run(
      runLoad({ inFlight: load.inFlight, durationMs }, clock, (n, done) => {
        produce(n).then(() => done(), done);
      }),
    );
  await run(WARMUP_MS);
  const result = await run(options.seconds * 1000);
  if (result.failures > 0) throw result.firstFailure;
  return {
    rate: (result.batches * recordsPerBatch * RECORD_BYTES) / result.elapsedMs / 1000,
    p50Ms: result.latency.getValueAtPercentile(50) / 1000,
    p99Ms: result.latency.getValueAtPercentile(99) / 1000,
  };
}

async function startCluster(simulation: Simulation, threads: number): Promise<SimCluster> {
  const volume = { threads, syncMs: options.syncMs, megabytesPerSecond: options.megabytes };
  const concurrency = defaultFlushConcurrency({ UV_THREADPOOL_SIZE: String(threads) });
  const cluster = new SimCluster(simulation, {
    brokers: BROKERS,
    settings: { 'flush.concurrency': concurrency },
    // Clone the simulated disk to keep its formatted data directory but drop its built-in
    // latencies. `pooledDisk` then adds the latencies of a cloud disk.
    diskOf: (id) => pooledDisk(simulation.disk(hostOf(id)).clone('process'), simulation, volume),
  });
  for (const from of cluster.ids) {
    for (const to of cluster.ids) {
      const link = simulation.network.link(hostOf(from), hostOf(to));
      link.latencyUs = [ONE_WAY_MS * 1000, ONE_WAY_MS * 1000];
      link.bytesPerUs = LINK_BYTES_PER_MICROSECOND;
    }
  }
  await simulation.run(cluster.start());
  await simulation.runFor(2000);
  return cluster;
}
