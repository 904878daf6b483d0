/**
 * Measures whether compaction keeps up with a producer, and how much it increases produce latency.
 * Usage: `npm run bench -- compaction [SECONDS] [BROKERS]`.
 *
 * One producer writes 20 MB/s to one partition, which has 1 MiB segments and a replica on every
 * broker. The brokers use their default settings. The latency during compaction passes is compared
 * with the latency between passes.
 */
import { randomBytes, randomInt } from 'node:crypto';
import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FlotillaConnection } from '../../src/client/connection/node-connection.ts';
import { BatchBuilder } from '../../src/record/batch-builder.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { quantile } from '../support/statistics.ts';

const PARTITION = { topic: 'table', partition: 0 };
const CONFIGS = { 'cleanup.policy': 'compact', 'segment.bytes': String(1 << 20) };
const BYTES_PER_SECOND = 20e6;
const VALUE_BYTES = 1024;
const RECORDS_PER_BATCH = 64;
const KEYS = 20_000;
/**
 * The number of batches to build in advance. The producer sends them repeatedly, so that it takes
 * little CPU time away from the brokers.
 */
const BATCHES = 1000;
/**
 * The initial period that is excluded from the results, because V8 is still compiling hot code and
 * the first compaction pass is running.
 */
const WARM_UP_MS = 25_000;
const P99_RATIO_MAX = 1.5;
const ATTEMPTS = 50;

let retries = 0;

/**
 * A time interval in wall-clock time, so that it can be compared with the timestamps in the
 * brokers' log output.
 */
interface Interval {
  readonly fromMs: number;
  readonly toMs: number;
}

interface Pass extends Interval {
  readonly bytesBefore: number;
  readonly bytesAfter: number;
}

function now(): number {
  return performance.timeOrigin + performance.now();
}

function buildBatch(): Uint8Array {
  const builder = new BatchBuilder();
  for (let n = 0; n < RECORDS_PER_BATCH; n += 1) {
    const key = Buffer.from(`key-${randomInt(KEYS)}`);
    builder.append({ key, value: randomBytes(VALUE_BYTES), timestampMs: Date.now() });
  }
  return builder.finish();
}

/**
 * Sends a batch, and retries on failure as a real producer would. A send can fail, for example,
 * while a leader with a slow disk is transferring leadership.
 */
async function send(client: FlotillaConnection, records: Uint8Array): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await client.produce({ ...PARTITION, acks: -1, timeoutMs: 30_000, records });
      return;
    } catch (error) {
      if (attempt === ATTEMPTS) throw error;
      retries += 1;
      await sleep(100);
    }
  }
}

/**
 * Produces batches at a fixed rate. Returns one interval per batch, from its scheduled send time to
 * its acknowledgment.
 */
async function produce(client: FlotillaConnection, durationMs: number): Promise<Interval[]> {
  const batches = Array.from({ length: BATCHES }, buildBatch);
  const everyMs = (1000 * RECORDS_PER_BATCH * VALUE_BYTES) / BYTES_PER_SECOND;
  const sent: Promise<Interval>[] = [];
  const startMs = now();
  for (let n = 0; n * everyMs < durationMs; n += 1) {
    const fromMs = startMs + n * everyMs;
    while (now() < fromMs) await sleep(Math.max(1, fromMs - now()));
    sent.push(send(client, batches[n % BATCHES]!).then(() => ({ fromMs, toMs: now() })));
  }
  return Promise.all(sent);
}

function passesIn(log: string): Pass[] {
  const lines = log.split('\n').filter((line) => line.includes('"log-compacted"'));
  return lines.map((line) => {
    const { time, ms, bytesBefore, bytes } = JSON.parse(line) as {
      time: string | number;
      ms: number;
      bytesBefore: number;
      bytes: number;
    };
    const toMs = new Date(time).getTime();
    return { fromMs: toMs - ms, toMs, bytesBefore, bytesAfter: bytes };
  });
}

function megabytes(bytes: number): string {
  return (bytes / 1e6).toFixed(0);
}

/**
 * Prints one broker's compaction passes. Returns true if compaction keeps up with the producer,
 * meaning that the log has stopped growing from one pass to the next.
 */
function reportPasses(nodeId: number, passes: readonly Pass[], measured: Interval): boolean {
  const sizes = passes.map(({ bytesBefore }) => bytesBefore);
  const busyMs = passes.reduce(
    (sum, { fromMs, toMs }) =>
      sum + Math.min(toMs, measured.toMs) - Math.max(fromMs, measured.fromMs),
    0,
  );
  const share = busyMs / (measured.toMs - measured.fromMs);
  console.log(
    `broker ${nodeId}: ${passes.length} passes in ${(100 * share).toFixed(0)} % of the time; ` +
      `MB before each: ${sizes.map(megabytes).join(', ')}; ` +
      `after each: ${passes.map(({ bytesAfter }) => megabytes(bytesAfter)).join(', ')}`,
  );
  return passes.length >= 3 && sizes.at(-1)! <= 1.15 * Math.max(...sizes.slice(0, -1));
}

function reportLatency(name: string, batches: readonly Interval[]): number {
  const latencies = batches.map(({ fromMs, toMs }) => toMs - fromMs);
  const [p50, p99] = [quantile(latencies, 0.5), quantile(latencies, 0.99)];
  console.log(
    `${name}: p50 ${p50.toFixed(2)} ms, p99 ${p99.toFixed(2)} ms (${batches.length} batches)`,
  );
  return p99;
}

async function measure(seconds: number, brokers: number): Promise<boolean> {
  await using cluster = await ClusterProcesses.start({
    brokers,
    settings: { 'log.level': 'info' },
  });
  await cluster.createTopic(PARTITION.topic, 1, CONFIGS);
  await cluster.waitHealthy();
  const client = await cluster.client(await cluster.leaderOf(PARTITION));
  const all = await produce(client, WARM_UP_MS + 1000 * seconds);
  const measured = { fromMs: all[0]!.fromMs + WARM_UP_MS, toMs: now() };
  // Wait for any compaction pass that is still running, because a broker logs a pass only when the
  // pass ends.
  await sleep(15_000);
  const overlap = (a: Interval, b: Interval): boolean => a.fromMs < b.toMs && b.fromMs < a.toMs;
  const passes = cluster.nodeIds.map((nodeId) =>
    passesIn(cluster.logOf(nodeId)).filter((pass) => overlap(pass, measured)),
  );
  const batches = all.filter(({ fromMs }) => fromMs >= measured.fromMs);
  const bytes = batches.length * RECORDS_PER_BATCH * VALUE_BYTES;
  const rate = (1000 * bytes) / (measured.toMs - measured.fromMs);
  console.log(
    `${(rate / 1e6).toFixed(1)} MB/s for ${seconds} s, ${retries} retries, load average ${loadavg()[0]!.toFixed(1)}`,
  );
  const verdicts = cluster.nodeIds.map((nodeId, i) => reportPasses(nodeId, passes[i]!, measured));
  const keepsUp = verdicts.every(Boolean) && rate >= 0.99 * BYTES_PER_SECOND;
  const anyPasses = passes.flat();
  const isDuringPass = (batch: Interval): boolean => anyPasses.some((pass) => overlap(pass, batch));
  const usual = reportLatency(
    'between passes',
    batches.filter((batch) => !isDuringPass(batch)),
  );
  const ratio = reportLatency('during a pass on any broker', batches.filter(isDuringPass)) / usual;
  console.log(`compaction keeps up: ${keepsUp ? 'yes' : 'no'}`);
  console.log(
    `p99 during a pass: ${ratio.toFixed(2)} times the usual (goal: at most ${P99_RATIO_MAX})`,
  );
  return keepsUp && ratio <= P99_RATIO_MAX;
}

// Default to a single broker on machines with three cores or fewer. Otherwise the benchmark would
// measure contention for the CPU.
const defaultBrokers = availableParallelism() > 3 ? 3 : 1;
const [seconds, brokers] = benchCommand('compaction')
  .argument('[seconds]', 'duration after the warm-up', parseCount, 100)
  .argument('[brokers]', 'number of brokers', parseCount, defaultBrokers)
  .parse().processedArgs as [number, number];
if (!(await measure(seconds, brokers))) process.exitCode = 1;
