// Goal: a benchmark runs through the loss of a broker, counts what is in the log, and cleans up.
// Method: the real command against three processes.
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { BenchReport } from '../../../src/cli/bench/benchmark-report-types.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { eventually } from '../../support/eventually.ts';
import { flotilla } from '../../support/run-command.ts';
import { startCommand } from '../../support/running-command.ts';
import { readAll } from '../../support/sim-broker.ts';
import { bothProtocols, urlForUsers } from '../cluster/both-protocols.ts';

let cluster: ClusterProcesses;
beforeAll(async () => {
  cluster = await ClusterProcesses.start({ settings: { 'auto.leader.rebalance.enable': false } });
});
afterAll(() => cluster.stop());

const ownTopics = async (of = cluster): Promise<string[]> =>
  (await of.waitLed()).map(({ name }) => name).filter((name) => name.startsWith('bench-'));

async function grows(topic: string, via: number): Promise<void> {
  const end = async () =>
    (
      await cluster.ask(
        (broker) => broker.listOffsets({ topic, partition: 0, at: { kind: 'latest' } }),
        via,
      )
    ).offset!;
  const before = await eventually(end);
  // More than can be in flight, so the benchmark itself has carried on.
  await eventually(async () => expect(await end()).toBeGreaterThan(before + 1000));
}

const startBench = (args: string, broker = cluster.urls.join()) =>
  startCommand(`bench ${args} --duration 600 --broker ${broker}`.split(' '));

/** `bench produce` knows only `leader`, which `fail` makes unavailable. */
async function produceThrough(topic: string, leader: number, fail: () => unknown): Promise<void> {
  await cluster.createTopic(topic);
  await lead(topic, leader);
  const other = (leader % 3) + 1;
  using bench = await startBench(
    `produce ${topic} --warmup 0 --batch-bytes 300 --record-size 100 --json --no-ceil`,
    cluster.place(leader).url,
  );
  await grows(topic, other);
  await fail();
  await grows(topic, other);
  await eventually(() => expect(bench.stderr).toMatch(/\d s: [1-9][\d,]* records\/s, p50/));
  bench.interrupt();
  expect(await bench.code, bench.stderr).toBe(130);
  const report = JSON.parse(bench.stdout) as BenchReport;
  expect(report).toMatchObject({ hasFailedOver: true, failedBatches: 0, isInterrupted: true });
  const { length } = await cluster.ask((broker) => readAll(broker, topic), other);
  expect(length).toBeGreaterThanOrEqual(report.records);
  expect(length).toBeLessThanOrEqual(report.records + report.unacknowledgedRecords);
}

function lead(topic: string, leader: number): Promise<void> {
  const partition = { topic, partition: 0 };
  return eventually(async () => {
    await cluster.ask((broker) => broker.transferLeadership(partition, nodeId(leader)));
    expect(await cluster.leaderOf(partition)).toBe(leader);
  });
}

// They share the fault, because each has to wait ten seconds for two lines of figures.
it('produce, e2e and consume keep their figures and clean up after a killed leader and Ctrl-C', async () => {
  using e2e = await startBench('e2e');
  using consume = await startBench('consume --records 1000 --partitions 3');
  for (const bench of [e2e, consume])
    await eventually(() => expect(bench.stderr).toContain('measuring\n'));
  const topics = await cluster.ask(async (broker) => broker.describeTopics(await ownTopics()));
  expect(topics).toHaveLength(2);
  for (const { name, partitions } of topics) {
    const value = partitions.length === 1 ? '1073741824' : '-1';
    expect(await cluster.ask((broker) => broker.describeTopicConfig(name))).toContainEqual(
      expect.objectContaining({ name: 'retention.bytes', value }),
    );
    await lead(name, 1);
  }
  await produceThrough('killed', 1, async () => {
    await cluster.kill9(1);
    e2e.stderr = consume.stderr = '';
  });
  for (const bench of [e2e, consume]) {
    await eventually(() => expect(bench.stderr).toMatch(/records\/s[^]* s: [1-9]/));
    bench.interrupt();
    expect(await bench.code, bench.stderr).toBe(130);
    expect(bench.stdout).toMatch(/^throughput[^]*\nlongest gap /);
  }
  await expect.poll(() => ownTopics()).toEqual([]);
  await cluster.restart(1);
  await cluster.waitHealthy();
});

it('sustain plots its steps, and fails if no rate qualifies', async () => {
  const { code, stdout, stderr } = await flotilla(
    `bench sustain --p99 0.001ms --warmup 0 --step 0.2 --broker ${cluster.urls[0]}`.split(' '),
  );
  expect(stdout.toString()).toMatch(/^OFFERED +REACHED +P50 +P99 .*\n10 .*#\|#+>\n/);
  expect([code, stderr]).toEqual([1, expect.stringContaining('No rate qualifies')]);
  await expect.poll(() => ownTopics()).toEqual([]);
});

it('a user without permissions is advised the one rule that every run needs, and gets figures even if the topic stays', async () => {
  await using secured = await ClusterProcesses.start({
    brokers: 1,
    settings: { 'default.replication.factor': 1 },
    settingsOf: bothProtocols,
  });
  const place = secured.place(1);
  const admin = (words: string) =>
    flotilla(`${words} --broker ${place.url}`.split(' '), { input: 'pencil' });
  await admin('user add shop');
  const env = {
    FLOTILLA_BROKERS: urlForUsers(place),
    FLOTILLA_USER: 'shop',
    FLOTILLA_PASSWORD: 'pencil',
  };
  const bench = (seconds: number) =>
    flotilla(`bench consume --records 10 --duration ${seconds}`.split(' '), { env });
  const rule = 'User:shop all topic bench- --prefix';
  for (const operation of ['create', 'describe', 'write', 'read']) {
    const { code, stderr } = await bench(600);
    expect(stderr).toMatch(
      new RegExp(`may not ${operation} .*\nNext: .*: npx flotilla acl add ${rule}\n$`),
    );
    expect(code).toBe(1);
    await admin(`acl add ${rule.replace('all', operation)}`);
  }
  const kept = await bench(0.1);
  expect(String(kept.stdout)).toContain('records/s');
  expect(kept.stderr).toMatch(new RegExp(`not deleted: .*\nNext: .*acl add ${rule}\n$`));
  expect(kept.code).toBe(1);
  await admin(`acl add ${rule}`);
  const { code, stderr } = await bench(0.1);
  expect(code, stderr).toBe(0);
});

// The remaining tests mostly wait for timeouts.
it.concurrent('produce counts the records in the log after its leader freezes', () =>
  produceThrough('frozen', 2, () => cluster.signal(2, 'SIGSTOP')).then(() => cluster.kill9(2)));

it.concurrent('Ctrl-C or the duration ends a run whose batches would wait an hour for the quota, and deletes its topic', async () => {
  await using single = await ClusterProcesses.start({
    brokers: 1,
    settings: { 'default.replication.factor': 1 },
  });
  const { url } = single.place(1);
  const quota = await flotilla(
    `quota set producer_byte_rate=1000 --for-client * --broker ${url}`.split(' '),
  );
  expect(quota.code, quota.stderr).toBe(0);
  using bench = await startBench('produce --warmup 0', url);
  await eventually(() => expect(bench.stderr).toContain('records/s'));
  using filling = await startBench('consume', url);
  using sustain = await startCommand(`bench sustain --broker ${url}`.split(' '));
  using timed = await startCommand(
    `bench produce --warmup 0 --duration 0.1 --broker ${url}`.split(' '),
  );
  await eventually(() => expect(filling.stderr).toContain('writing, '));
  await eventually(() => expect(sustain.stderr).toContain('warming up'));
  for (const one of [bench, filling, sustain]) {
    one.interrupt();
    expect(await one.code, one.stderr).toBe(130);
  }
  expect(bench.stdout).toContain('a quota limits this client to 1,000 bytes/s');
  for (const one of [bench, sustain]) expect(one.stdout).toContain('the run was interrupted');
  expect(filling.stderr).toContain('interrupted before it had any results');
  await timed.code;
  expect(timed.stdout).toMatch(/^throughput[^]*the run ended with [\d,]+ records in flight/);
  await eventually(async () => expect(await ownTopics(single)).toEqual([]));
});
