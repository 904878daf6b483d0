// Goal: the produce and e2e benchmarks measure what they claim to, leave no topic behind, and
// report failures. Method: runs of a few batches against an in-memory broker. No performance figure
// is asserted.
import { expect, test } from 'vitest';
import type { Connection } from '../../../src/cli/connect/cluster-client.ts';
import { E2E_CONNECTIONS, openE2eSender } from '../../../src/cli/bench/end-to-end-latency.ts';
import { describeMachine } from '../../../src/cli/bench/machine-info.ts';
import { openProduceSender } from '../../../src/cli/bench/produce-benchmark.ts';
import { renderReport } from '../../../src/cli/bench/format-report.ts';
import {
  compare,
  runBench,
  type BenchModules,
  type BenchOptions,
} from '../../../src/cli/bench/run-benchmark.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { NodeClock } from '../../../src/nodejs/node-clock.ts';
import { recordsCountAt } from '../../../src/record/batch-header.ts';
import { AdvanceableClock } from '../../../src/testing/advanceable-clock.ts';
import { MemoryBroker, type Step } from '../cli/memory-broker.ts';
import { MACHINE } from './machine-report.ts';

class BenchBroker extends MemoryBroker {
  readonly topics = new Set<string>();
  readonly connectedTo: string[] = [];
  isProtected = false;

  createTopic({ name }: { name: string }): Promise<void> {
    this.topics.add(name);
    return Promise.resolve();
  }

  alterTopicConfig(_: string, changes: Record<string, string>): Promise<void> {
    this.isProtected = changes['delete.topic.enable'] !== 'true';
    return Promise.resolve();
  }

  deleteTopic(name: string): Promise<void> {
    if (this.isProtected) return Promise.reject(new BrokerError('TOPIC_DELETION_DISABLED'));
    this.topics.delete(name);
    return Promise.resolve();
  }

  describeCluster(): Promise<unknown> {
    return Promise.resolve({ brokers: [{ nodeId: 1, host: '::1', httpPort: 81 }] });
  }

  modules(): BenchModules {
    return {
      clock: new NodeClock(),
      describeMachine: () => Promise.resolve(MACHINE),
      progress: () => undefined,
      connect: (urls) => {
        this.connectedTo.push(...urls);
        const connection = Object.create(this.api()) as Connection;
        const closed = new Promise<string>(() => undefined);
        return Promise.resolve(
          Object.assign(connection, { closed, close: () => Promise.resolve() }),
        );
      },
    };
  }
}

const OPTIONS: BenchOptions = {
  urls: ['ws://entry:1'],
  partitionCount: 1,
  connections: 1,
  acks: -1,
  recordBytes: 100,
  warmupMs: 0,
  durability: 'fsync',
  ceilMs: 0,
};

function steps(count: number, step: Step): Step[] {
  return Array.from({ length: count }, () => step);
}

test('a benchmark deletes its own topic although the brokers protect topics', async () => {
  const broker = new BenchBroker({ partitionCount: 1 });
  broker.isProtected = true;
  const options = { ...OPTIONS, records: 10, batchBytes: 4096, inFlight: 1 };
  await runBench('produce', openProduceSender, options, broker.modules());
  expect(broker.topics.size).toBe(0);
});

test('the produce benchmark sends batches of the requested size to the leader, round-robin over all partitions', async () => {
  const broker = new BenchBroker({ partitionCount: 2 });
  const options = { ...OPTIONS, records: 1000, batchBytes: 4096, inFlight: 3 };
  const report = await runBench('produce', openProduceSender, options, broker.modules());
  expect(report.shape).toMatchObject({ recordsPerBatch: 37, inFlight: 3 });
  expect(report.shape.batchBytes).toBeLessThanOrEqual(4096);
  expect(report.shape.batchBytes).toBeGreaterThan(4096 - 120);
  expect(report).toMatchObject({ batches: 28, records: 1000, bytes: 1000 * 100 });
  expect(report.waitedFor).toEqual(['synced-on-majority']);
  expect(report.target).toMatchObject({ partitions: 2, isToLeader: true });
  // The fake broker has no /metrics endpoint, so the report omits the brokers' CPU usage.
  expect(report.brokers).toBeUndefined();
  expect(broker.connectedTo).toEqual(['ws://entry:1', 'ws://[::1]:81']);
  expect(broker.requests.map(({ partition }) => partition)).toEqual(
    Array.from({ length: 28 }, (_, i) => i % 2),
  );
  expect(broker.requests.map(({ records }) => recordsCountAt(records))).toEqual([
    ...Array.from({ length: 27 }, () => 37),
    1,
  ]);
  expect(broker.topics.size).toBe(0);
});

test('the open-loop produce benchmark sends one record per batch if no more fit, and reports how far the client fell behind schedule', async () => {
  const broker = new BenchBroker();
  const options = { ...OPTIONS, records: 20, batchBytes: 1, recordsPerSecond: 1000 };
  const report = await runBench('produce', openProduceSender, options, broker.modules());
  expect(report.shape).toMatchObject({ recordsPerBatch: 1, recordsPerSecond: 1000 });
  expect(report.clientLatenessMs).toBeDefined();
  expect(report.elapsedMs).toBeGreaterThanOrEqual(19);
});

test('the benchmark does not delete a topic that the user specified', async () => {
  const broker = new BenchBroker();
  broker.topics.add('orders');
  const options = { ...OPTIONS, topic: 'orders', records: 10 };
  const report = await runBench('produce', openProduceSender, options, broker.modules());
  expect(report.target.topic).toBe('orders');
  expect(broker.topics).toEqual(new Set(['orders']));
});

test('the benchmark counts and reports failed batches, and still deletes its temporary topic', async () => {
  const broker = new BenchBroker({
    steps: steps(2, { kind: 'refuse', error: 'INVALID_RECORD' }),
  });
  const options = { ...OPTIONS, batchBytes: 1, records: 10, inFlight: 1 };
  const report = await runBench('produce', openProduceSender, options, broker.modules());
  expect(report).toMatchObject({ batches: 8, failedBatches: 2 });
  expect(renderReport(report)).toMatch(/FAILED +2 batches; first error: INVALID_RECORD: /);
  expect(broker.topics.size).toBe(0);
});

test('batches that an outage holds up until the end of the run count as failed', async () => {
  const broker = new BenchBroker({
    steps: steps(100_000, { kind: 'refuse', error: 'NOT_LEADER_OR_FOLLOWER' }),
  });
  const clock = new AdvanceableClock();
  const options = { ...OPTIONS, inFlight: 2, durationMs: 60_000 };
  const running = runBench('produce', openProduceSender, options, { ...broker.modules(), clock });
  await expect.poll(() => broker.requests.length).toBeGreaterThan(2);
  await clock.advance(70_000);
  expect(await running).toMatchObject({
    failedBatches: 2,
    firstFailure: expect.stringContaining('NOT_LEADER_OR_FOLLOWER'),
  });
});

test('the end-to-end benchmark measures the latency until the consumer receives each record', async () => {
  const broker = new BenchBroker();
  const options = {
    ...OPTIONS,
    partition: 0,
    connections: E2E_CONNECTIONS,
    records: 40,
    recordsPerSecond: 2000,
  };
  const report = await runBench('e2e', openE2eSender, options, broker.modules());
  expect(report).toMatchObject({ kind: 'e2e', records: 40, batches: 40, failedBatches: 0 });
  expect(report.receiptMs!.p50).toBeGreaterThan(0);
  expect(report.latencyMs.max).toBeGreaterThan(0);
  expect(broker.topics.size).toBe(0);
});

test('the end-to-end benchmark ignores records from other producers, and counts a rejected record as failed', async () => {
  const broker = new BenchBroker({ steps: [{ kind: 'refuse', error: 'INVALID_RECORD' }] });
  const options = {
    ...OPTIONS,
    partition: 0,
    connections: E2E_CONNECTIONS,
    records: 5,
    inFlight: 1,
  };
  const report = await runBench('e2e', openE2eSender, options, broker.modules());
  expect(report).toMatchObject({ batches: 4, failedBatches: 1 });
});

test('the report leads with throughput and latency, and --verbose adds the details', async () => {
  const broker = new BenchBroker();
  const report = await runBench(
    'produce',
    openProduceSender,
    { ...OPTIONS, records: 200 },
    broker.modules(),
  );
  expect(renderReport(report)).toMatch(
    /^throughput +[\d,]+ records\/s, [\d.]+ MB\/s\nlatency +p50 [\d.]+ ms, p99 [\d.]+ ms\nworkload .*\n(warning .*\n)+$/,
  );
  expect(renderReport({ ...report, longestGapMs: 7000 })).toContain('7,000 ms without a response');
  const lines = renderReport(report, { isVerbose: true }).trimEnd().split('\n');
  expect(lines.at(-1)).toMatch(
    /^\d+ records sent, [\d.]+ records\/sec \([\d.]+ MB\/sec\), [\d.]+ ms avg latency, [\d.]+ ms max latency, [\d.]+ ms 50th, [\d.]+ ms 95th, [\d.]+ ms 99th, [\d.]+ ms 99\.9th\.$/,
  );
  expect(lines.find((line) => line.startsWith('machine'))).toContain('DISTURBED: 50 % of a core');
  for (const head of ['topic', 'durability', 'load', 'latency', 'client', 'machine', 'hardware']) {
    expect(lines.some((line) => line.startsWith(`${head} `))).toBe(true);
  }
});

test('the machine description includes the core count, the fdatasync latency and the raw TCP throughput', async () => {
  const machine = await describeMachine();
  expect(machine.fdatasync.p99Ms).toBeGreaterThanOrEqual(machine.fdatasync.p50Ms);
  expect(machine.tcpSinkMegabytesPerSecond).toBeGreaterThan(0);
  expect(machine.cores).toBeGreaterThan(0);
});

test("the benchmark compares throughput, latency and CPU time per batch with the baseline, and counts the CPU time of every replica's process", () => {
  const latencyMs = { avg: 1, max: 9, p50: 2, p95: 3, p99: 6, p999: 8 };
  const ours = {
    target: { topic: 't', partitions: 1, replicas: 3, connectionsPerLeader: 1, isToLeader: true },
    shape: {
      recordBytes: 100,
      recordsPerBatch: 9,
      batchBytes: 1000,
      inFlight: 8,
      recordsPerSecond: undefined,
    },
    records: 45_000,
    batches: 5000,
    elapsedMs: 1000,
    latencyMs,
    durability: 'fsync',
    brokers: { cpuPercent: 90, cpuMicrosPerBatch: 180 },
  } as const;
  const ceil = {
    batchBytes: 1000,
    replicas: 3,
    durability: 'fsync',
    leg: 'tcp',
    inFlight: 8,
    batches: 10_000,
    elapsedMs: 1000,
    megabytesPerSecond: 10,
    batchesPerSecond: 10_000,
    latencyMs: { ...latencyMs, p50: 1, p99: 4 },
    isInterrupted: false,
    cpuMicrosPerBatch: { client: 10, leader: 50, replicas: 120 },
  } as const;
  expect(compare(ours, ceil)).toMatchObject({
    throughputRatio: 0.5,
    p50Ratio: 2,
    p99Ratio: 1.5,
    cpuRatio: 1.5,
  });
  expect(compare({ ...ours, brokers: undefined }, ceil).cpuRatio).toBeUndefined();
});

test("the warm-up adds at most a tenth to the records for a user's topic, and a resend adds none", async () => {
  const lost: Step[] = [
    { kind: 'write' },
    { kind: 'write-and-lose-answer' },
    { kind: 'lose-request' },
  ];
  const broker = new BenchBroker({ steps: lost });
  const options = { ...OPTIONS, topic: 'orders', records: 10, batchBytes: 1, warmupMs: 60_000 };
  const report = await runBench('produce', openProduceSender, options, broker.modules());
  expect(report).toMatchObject({ records: 10, warmupRecords: 1, failedBatches: 0 });
  expect(broker.values()).toHaveLength(11);
});

test('a missed rate is named', async () => {
  const options = { ...OPTIONS, records: 500, batchBytes: 1, inFlight: 1, recordsPerSecond: 1e9 };
  const report = await runBench('produce', openProduceSender, options, new BenchBroker().modules());
  expect(renderReport(report)).toContain('1,000,000,000 records/s was missed');
});
