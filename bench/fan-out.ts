/**
 * Measures the cost of pushing records to many WebSocket subscribers of one partition. Requires
 * Linux.
 *
 *   npx tsx bench/fan-out.ts [--subscribers 1000] [--connections N] [--rate 10] [--seconds 5] [--rounds 3] [CHECKOUT...]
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
import { parseArgs } from 'node:util';
import { median } from '../src/cli/bench/throughput-latency-summary.ts';
import type { FlotillaConnection } from '../src/client/connection/connect-from-nodejs.ts';
import { ClusterProcesses } from '../test/support/cluster-processes.ts';
import {
  percentiles,
  stampedBatch,
  TP,
  type Deliveries,
  type SubscriberCommand,
} from './fan-out/messages.ts';
import { parseTimes } from './run/processes.ts';

const WARM_UP_SECONDS = 3;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    subscribers: { type: 'string', default: '1000' },
    connections: { type: 'string' },
    rate: { type: 'string', default: '10' },
    seconds: { type: 'string', default: '5' },
    rounds: { type: 'string', default: '3' },
  },
});

function countOf(name: keyof typeof values): number {
  const count = Number(values[name] ?? values.subscribers);
  if (Number.isInteger(count) && count > 0) return count;
  throw new RangeError(`--${name} must be a positive integer.`);
}

const [subscribers, connections] = [countOf('subscribers'), countOf('connections')];
const [rate, seconds, rounds] = [countOf('rate'), countOf('seconds'), countOf('rounds')];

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

const checkouts = (positionals.length > 0 ? positionals : ['.']).map((path) => resolve(path));
const results = checkouts.map((): Record<string, number>[] => []);
for (let round = 0; round < rounds; round += 1) {
  const order = [...checkouts.keys()];
  for (const at of round % 2 === 0 ? order : order.toReversed()) {
    results[at]!.push(await measure(checkouts[at]!));
  }
}

const show = (value: number): string => String(Number(value.toFixed(value < 100 ? 1 : 0)));
console.log(
  `${subscribers} subscribers on ${connections} connections, ${rate} records/s for ${seconds} s. Median (range) of ${rounds} rounds:\n`,
);
console.log(`| | ${checkouts.join(' | ')} |\n| --- |${' --: |'.repeat(checkouts.length)}`);
for (const name of Object.keys(results[0]![0]!)) {
  const cells = results.map((ofCheckout) => {
    const all = ofCheckout.map((figures) => figures[name]!);
    return `${show(median(all))} (${show(Math.min(...all))} to ${show(Math.max(...all))})`;
  });
  console.log(`| ${name} | ${cells.join(' | ')} |`);
}
