// Goal: a benchmark runs through the loss of a broker, counts what is in the log, and cleans up.
// Method: the real command against three processes. It knows only the broker that fails.
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { BenchReport } from '../../../src/cli/bench/benchmark-report-types.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { eventually } from '../../support/eventually.ts';
import { flotilla } from '../../support/run-command.ts';
import { startCommand } from '../../support/running-command.ts';
import { readAll } from '../../support/sim-broker.ts';

let cluster: ClusterProcesses;
beforeAll(async () => {
  cluster = await ClusterProcesses.start({ settings: { 'auto.leader.rebalance.enable': false } });
});
afterAll(() => cluster.stop());

const ownTopics = async (): Promise<string[]> =>
  (await cluster.waitLed()).map(({ name }) => name).filter((name) => name.startsWith('bench-'));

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

it.each(['SIGKILL', 'SIGSTOP'] as const)(
  'produce counts the records in the log after its leader gets %s',
  async (signal) => {
    const topic = signal;
    await cluster.createTopic(topic);
    const leader = await cluster.leaderOf({ topic, partition: 0 });
    const other = (leader % 3) + 1;
    using bench = await startCommand(
      `bench produce ${topic} --duration 600 --warmup 0 --batch-bytes 300 --record-size 100 --json --no-ceil --broker ${cluster.place(leader).url}`.split(
        ' ',
      ),
    );
    await grows(topic, other);
    cluster.signal(leader, signal);
    await grows(topic, other);
    await eventually(() => expect(bench.stderr).toMatch(/\d s: [1-9][\d,]* records\/s, p50/));
    bench.interrupt();
    expect(await bench.code, bench.stderr).toBe(0);
    const report = JSON.parse(bench.stdout) as BenchReport;
    expect(report).toMatchObject({ hasFailedOver: true, failedBatches: 0 });
    expect((await cluster.ask((broker) => readAll(broker, topic), other)).length).toBe(
      report.records,
    );
    cluster.signal(leader, 'SIGCONT');
    await cluster.restart(leader);
    await cluster.waitHealthy();
  },
);

it.each(['e2e', 'consume --records 1000 --partitions 3'])(
  '%s keeps its figures and deletes its topic after a lost broker and Ctrl-C',
  async (kind) => {
    using bench = await startCommand(
      `bench ${kind} --duration 600 --broker ${cluster.urls.join()}`.split(' '),
    );
    await eventually(() => expect(bench.stderr).toContain('measuring\n'));
    const [topic] = await ownTopics();
    const configs = await cluster.ask((broker) => broker.describeTopicConfig(topic!));
    expect(configs).toContainEqual(
      expect.objectContaining({
        name: 'retention.bytes',
        value: kind === 'e2e' ? '1073741824' : '-1',
      }),
    );
    const leader = await cluster.leaderOf({ topic: topic!, partition: 0 });
    await cluster.kill9(leader);
    bench.stderr = '';
    await eventually(() => expect(bench.stderr).toMatch(/records\/s[^]* s: [1-9]/));
    bench.interrupt();
    expect(await bench.code, bench.stderr).toBe(0);
    expect(bench.stdout).toMatch(/^throughput[^]*\nlongest gap /);
    await expect.poll(ownTopics).toEqual([]);
    await cluster.restart(leader);
    await cluster.waitHealthy();
  },
);

it('sustain plots its steps, and fails if no rate qualifies', async () => {
  const { code, stdout, stderr } = await flotilla(
    `bench sustain --p99 0.001ms --warmup 0 --step 0.2 --broker ${cluster.urls[0]}`.split(' '),
  );
  expect(stdout.toString()).toMatch(/^OFFERED +REACHED +P50 +P99 .*\n10 .*#\|#+>\n/);
  expect([code, stderr]).toEqual([1, expect.stringContaining('No rate qualifies')]);
  await expect.poll(ownTopics).toEqual([]);
});

it('Ctrl-C ends a run whose batches would wait an hour for the quota, and deletes its topic', async () => {
  const target = ['--broker', cluster.urls.join()];
  const quota = await flotilla([
    ...'quota set producer_byte_rate=1000 --for-client *'.split(' '),
    ...target,
  ]);
  expect(quota.code, quota.stderr).toBe(0);
  using bench = await startCommand([
    'bench',
    'produce',
    '--warmup',
    '0',
    '--duration',
    '600',
    ...target,
  ]);
  await eventually(() => expect(bench.stderr).toContain('records/s'));
  bench.interrupt();
  expect(await bench.code).toBe(1);
  expect(bench.stdout).toContain('a quota limits this client to 1,000 bytes/s');
  await expect.poll(ownTopics).toEqual([]);
});
