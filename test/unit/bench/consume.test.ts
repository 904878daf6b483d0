// Goal: `bench consume` counts every record of every round, leaves no topic behind, and reports
// what it read. Method: very short runs against a test cluster. No performance figure is asserted.
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  benchConsume,
  renderConsumeReport,
  type ConsumeModules,
  type ConsumeOptions,
} from '../../../src/cli/bench/consume-benchmark.ts';
import { connectAny } from '../../../src/client/connection/node-connection.ts';
import { NodeClock } from '../../../src/nodejs/node-clock.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { produceText } from '../../support/text-records.ts';
import { MACHINE } from './machine-report.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ topics: { empty: 1, orders: 2 } });
});

afterAll(() => cluster[Symbol.asyncDispose]());

const modules: ConsumeModules = {
  clock: new NodeClock(),
  describeMachine: () => Promise.resolve(MACHINE),
  progress: () => undefined,
  connect: (urls) => connectAny(urls),
};

function options(changes: Partial<ConsumeOptions> = {}): ConsumeOptions {
  return {
    urls: cluster.urls,
    records: 1000,
    recordBytes: 100,
    batchBytes: 2000,
    durationMs: 1,
    partitionCount: 3,
    connections: 1,
    signal: new AbortController().signal,
    ...changes,
  };
}

it('the consume benchmark reads all the records that it wrote in every round, and then deletes its topic', async () => {
  const report = await benchConsume(options({ durationMs: 100 }), modules);
  const perRound = report.records / report.rounds;
  expect(perRound).toBeGreaterThanOrEqual(1000);
  expect(Number.isInteger(perRound)).toBe(true);
  expect(report).toMatchObject({ kind: 'consume', partitions: 3, isFromLeader: true });
  expect(report.bytes).toBeGreaterThan(report.records * 100);
  const topics = await (await cluster.client()).describeTopics();
  expect(topics.map(({ name }) => name).filter((name) => name.startsWith('bench-'))).toEqual([]);
  expect(renderConsumeReport(report)).toMatch(/^throughput +[\d,]+ records\/s, [\d.]+ MB\/s\n/);
  expect(renderConsumeReport(report, { isVerbose: true })).toMatch(
    /\n\d+ records read, \d+ records\/sec \([\d.]+ MB\/sec\)\n$/,
  );
});

it('the consume benchmark can read an existing topic, or a single partition of that topic', async () => {
  const client = await cluster.client();
  await produceText(client, 'orders', ['a', 'b', 'c'], 0);
  await produceText(client, 'orders', ['d'], 1);
  const all = await benchConsume(options({ topic: 'orders' }), modules);
  expect(all.records / all.rounds).toBe(4);
  const one = await benchConsume(options({ topic: 'orders', partition: 1 }), modules);
  expect(one.records / one.rounds).toBe(1);
});

it('the consume benchmark reports that there is nothing to read if the topic is empty', async () => {
  await expect(benchConsume(options({ topic: 'empty' }), modules)).rejects.toThrow(
    'The topic "empty" is empty.',
  );
});
