/**
 * Measures the cost of pushing records to many WebSocket subscribers of one partition. Requires
 * Linux.
 *
 *   npm run bench -- fan-out [--subscribers 1000] [--connections N] [--rate 10] [--seconds 5] [--rounds 3] [CHECKOUT...]
 *
 * To compare builds, pass the path of each built Flotilla checkout. The default is this checkout.
 *
 * The cluster has three brokers, and the producer and all subscribers connect to the partition
 * leader. The producer sends `--rate` records per second with acks=all, each of 100 bytes. A
 * subscriber that is behind gets several records in one push.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FlotillaConnection } from '../../src/client/connection/node-connection.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import {
  percentiles,
  stampedBatch,
  TP,
  type Deliveries,
  type SubscriberCommand,
} from './fan-out/messages.ts';
import { parseTimes } from '../compare/processes.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { showSpread } from '../support/statistics.ts';

const WARM_UP_SECONDS = 3;

const program = benchCommand('fan-out')
  .argument('[checkouts...]', 'built checkouts to compare', ['.'])
  .option('--subscribers <n>', 'number of subscribers', parseCount, 1000)
  .option('--connections <n>', 'number of connections (default: one per subscriber)', parseCount)
  .option('--rate <n>', 'records per second', parseCount, 10)
  .option('--seconds <s>', 'duration of each run', parseCount, 5)
  .option('--rounds <n>', 'number of rounds', parseCount, 3)
  .parse();
const flags = program.opts<
  Record<'subscribers' | 'rate' | 'seconds' | 'rounds', number> & { connections?: number }
>();
const { subscribers, connections = subscribers, rate, seconds, rounds } = flags;

/** Sends at a fixed rate, however long the responses take. Returns the latency of each. */
async function produce(client: FlotillaConnection, count: number): Promise<number[]> {
  const startMs = performance.now();
  const writes = Array.from({ length: count }, async (_, n) => {
    await sleep(startMs + (1000 * n) / rate - performance.now());
    const sentMs = performance.now();
    await client.produce({ ...TP, acks: -1, timeoutMs: 30_000, records: stampedBatch() });
    return performance.now() - sentMs;
  });
  const outcomes = await Promise.allSettled(writes);
  return outcomes.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
}

async function measure(checkout: string): Promise<Record<string, number>> {
  await using cluster = await ClusterProcesses.start({
    commandOf: () => join(checkout, 'dist/command/main.js'),
    // Disable the Kafka listener, so that the WebSocket listener can accept more subscribers. The
    // broker divides its budget of file descriptors evenly among its listeners.
    settingsOf: () => ({
      'kafka.port': null,
      'kafka.host': null,
      'connections.max': connections + 100,
    }),
    waitMsMax: 60_000,
  });
  await cluster.createTopic(TP.topic);
  const leader = await cluster.leaderOf(TP);
  const producer = await cluster.client(leader);
  const epoch = async (): Promise<number> =>
    (await cluster.waitLed(TP.topic))[0]!.partitions[0]!.leaderEpoch;
  const cpuMs = (): number =>
    parseTimes(readFileSync(`/proc/${cluster.pidOf(leader)}/stat`, 'utf8')).cpuMs;
  const child = fork(new URL('fan-out/subscribers.ts', import.meta.url));
  const exited = once(child, 'exit').then(() =>
    Promise.reject(new Error('The subscribers failed.')),
  );
  const ask = async (order: SubscriberCommand): Promise<Deliveries> => {
    child.send(order);
    return (await Promise.race([once(child, 'message'), exited]))[0] as Deliveries;
  };
  const run = async (count: number) => {
    const acks = await produce(producer, count);
    const { offset } = await producer.listOffsets({ ...TP, at: { kind: 'latest' } });
    return { acks, deliveries: await ask({ kind: 'await', offset: offset! }) };
  };
  try {
    const epochBefore = await epoch();
    await ask({ kind: 'subscribe', url: cluster.place(leader).url, subscribers, connections });
    await run(WARM_UP_SECONDS * rate);
    const cpuBeforeMs = cpuMs();
    const { acks, deliveries } = await run(seconds * rate);
    const usedMs = cpuMs() - cpuBeforeMs;
    const ack = percentiles(acks);
    return {
      'CPU per push, µs': (1000 * usedMs) / deliveries.pushes,
      pushes: deliveries.pushes,
      'delivery p50, ms': deliveries.p50,
      'delivery p99, ms': deliveries.p99,
      'ack p50, ms': ack.p50,
      'ack p99, ms': ack.p99,
      'ack max, ms': Math.max(...acks),
      'failed writes': seconds * rate - acks.length,
      elections: (await epoch()) - epochBefore,
    };
  } finally {
    child.kill();
  }
}

const checkouts = (program.processedArgs[0] as string[]).map((path) => resolve(path));
const results = await takeTurns(checkouts, { rounds }, measure);

console.log(
  `${subscribers} subscribers on ${connections} connections, ${rate} records/s for ${seconds} s. Median (range) of ${rounds} rounds:\n`,
);
console.log(`| | ${checkouts.join(' | ')} |\n| --- |${' --: |'.repeat(checkouts.length)}`);
for (const name of Object.keys(results[0]![0]!)) {
  const cells = results.map((own) =>
    showSpread(
      own.map((figures) => figures[name]!),
      1,
    ),
  );
  console.log(`| ${name} | ${cells.join(' | ')} |`);
}
