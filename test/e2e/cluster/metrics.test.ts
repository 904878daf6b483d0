// Goal: a broker's /metrics endpoint reveals problems, and a query can join its partition metrics
// on the `topic` and `partition_index` labels.
// Method: the tests scrape real broker processes. They cause problems by stopping a broker, and by
// giving a broker a log that it cannot open.
import { mkdirSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { grafanaDashboard } from '../../../src/cli/generate/grafana-dashboard.ts';
import { alertRules } from '../../../src/cli/generate/prometheus-rules.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { askedBy } from '../../support/promql.ts';
import { oneRecord } from './one-record.ts';

const PARTITIONS = 6;

interface Sample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

let cluster: ClusterProcesses;

/** Fails unless every line is valid Prometheus text format. */
async function scrape(nodeId: number): Promise<readonly Sample[]> {
  const response = await fetch(`${cluster.place(nodeId).url.replace('ws:', 'http:')}/metrics`);
  const lines = (await response.text()).split('\n').filter((line) => line !== '');
  const samples = lines.filter((line) => !/^# (?:HELP|TYPE) [a-z_0-9]+ \S/.test(line));
  return samples.map((line) => {
    const [, name, labels = '', value] = /^([a-z_0-9]+)(?:\{(.*)\})? (\S+)$/.exec(line) ?? [line];
    // prom-client reports NaN for the event loop lag until it has been measured.
    expect(value, line).toMatch(/^(?:-?[\d.e+-]+|Nan)$/);
    const pairs = [...labels.matchAll(/([a-z_]+)="([^"]*)"/g)].map(([, label, text]) => [
      label,
      text,
    ]);
    return { name: name!, labels: Object.fromEntries(pairs), value: Number(value) };
  });
}

/** Sums a metric over the running brokers, as a dashboard would. */
async function sumOf(name: string): Promise<number> {
  const running = cluster.nodeIds.filter((nodeId) => cluster.isRunning(nodeId));
  const all = (await Promise.all(running.map((nodeId) => scrape(nodeId)))).flat();
  const found = all.filter((sample) => sample.name === name);
  expect(found).toHaveLength(running.length);
  return found.reduce((sum, { value }) => sum + value, 0);
}

beforeAll(async () => {
  cluster = await ClusterProcesses.start();
  await cluster.createTopic('orders', PARTITIONS);
  const client = await cluster.client();
  for (let i = 0; i < 5; i += 1) {
    const records = oneRecord(`record ${i}`);
    await client.produce({ topic: 'orders', partition: 0, acks: -1, timeoutMs: 5000, records });
  }
  await cluster.waitHealthy();
});
afterAll(() => cluster?.stop());

test('partition metrics have separate `topic` and `partition_index` labels in addition to the older `partition` label that combines both', async () => {
  const client = await cluster.client();
  const commit = { topic: 'orders', partition: 0, offset: 2, metadata: '' };
  await client.group({
    kind: 'commit-offsets',
    groupId: 'readers',
    memberId: '',
    generationId: -1,
    offsets: [{ ...commit, leaderEpoch: -1 }],
  });
  const samples = (await Promise.all(cluster.nodeIds.map(scrape))).flat();
  const place = { topic: 'orders', partition_index: '0' };
  const ends = samples.filter(
    ({ name, labels }) =>
      name === 'flotilla_partition_high_watermark' && labels['partition'] === 'orders/0',
  );
  expect(ends.map(({ labels, value }) => [labels, value])).toEqual(
    cluster.nodeIds.map(() => [{ partition: 'orders/0', ...place }, 5]),
  );
  const nonZero = samples.filter(({ value }) => value !== 0);
  expect(nonZero.filter(({ name }) => name === 'flotilla_group_lag')).toEqual([
    {
      name: 'flotilla_group_lag',
      labels: { group: 'readers', partition: '0', ...place },
      value: 3,
    },
  ]);
  expect(nonZero.filter(({ name }) => name === 'kafka_consumergroup_lag')).toEqual([
    {
      name: 'kafka_consumergroup_lag',
      labels: { consumergroup: 'readers', topic: 'orders', partition: '0' },
      value: 3,
    },
  ]);
});

test('the queue, append, sync and replicate durations add up to the commit duration, and response times are recorded', async () => {
  for (const nodeId of cluster.nodeIds) {
    const samples = await scrape(nodeId);
    const valueOf = (name: string) => samples.find((sample) => sample.name === name)!.value;
    const phases = ['queue', 'append', 'sync', 'replicate'].map(
      (phase) => `flotilla_produce_${phase}_duration_seconds`,
    );
    const commits = valueOf('flotilla_commit_duration_seconds_count');
    expect(phases.map((phase) => valueOf(`${phase}_count`))).toEqual(phases.map(() => commits));
    const sum = phases.reduce((total, phase) => total + valueOf(`${phase}_sum`), 0);
    expect(sum).toBeCloseTo(valueOf('flotilla_commit_duration_seconds_sum'), 6);
  }
  const answers = (await Promise.all(cluster.nodeIds.map(scrape)))
    .flat()
    .filter(({ name }) => name === 'flotilla_answer_duration_seconds_count');
  expect(Math.max(...answers.map(({ value }) => value))).toBeGreaterThan(0);
});

test('the generated dashboard and alerts use only metrics that brokers export', async () => {
  await cluster.createTopic('prices', 1, { 'cleanup.policy': 'compact' });
  const scrapeAll = async () => (await Promise.all(cluster.nodeIds.map(scrape))).flat();
  await expect
    .poll(async () => (await scrapeAll()).map(({ name }) => name))
    .toContain('flotilla_compaction_is_behind');
  const samples = await scrapeAll();
  await cluster.ask((client) => client.deleteTopic('prices'));
  const labelsOf = new Map<string, Set<string>>();
  for (const { name, labels } of samples) {
    const known = labelsOf.get(name) ?? new Set(['job', 'instance']);
    for (const label of Object.keys(labels)) known.add(label);
    labelsOf.set(name, known);
  }
  // Add the metrics that this test cannot scrape. Prometheus itself generates `up`. A broker
  // exports the other three only if TLS or an archive is configured.
  for (const name of [
    'up',
    'flotilla_certificate_end_timestamp_seconds',
    'flotilla_archive_healthy',
    'flotilla_archive_lag_seconds',
  ]) {
    labelsOf.set(name, new Set(['job', 'instance']));
  }
  const rules = alertRules('flotilla').map(({ expr, annotations }) => [expr, annotations.summary]);
  const { panels } = grafanaDashboard() as {
    panels: { targets: { expr: string; legendFormat: string }[] }[];
  };
  const queries = panels.flatMap(({ targets }) =>
    targets.map(({ expr, legendFormat }) => [expr, legendFormat]),
  );
  for (const [expr, text] of [...rules, ...queries]) {
    const { metrics, labels } = askedBy(expr!);
    const named = text!.match(/(?<=\$labels\.)\w+|(?<=\{\{ ?)(?!end )[a-z]\w*(?= ?\}\})/g) ?? [];
    expect(metrics, expr).not.toEqual([]);
    for (const metric of metrics) expect([...labelsOf.keys()], expr).toContain(metric);
    // The result of a join has labels from both sides. test/sim/cluster/alerts evaluates it.
    const sources = expr!.includes('group_right') ? [metrics] : metrics.map((metric) => [metric]);
    for (const source of sources) {
      const known = source.flatMap((metric) => [...labelsOf.get(metric)!]);
      for (const label of [...labels, ...named])
        expect(known, `${source.join()} in ${expr}`).toContain(label);
    }
  }
});

test('counters of rare events are exported before their first increase', async () => {
  expect(await scrape(1)).toEqual(
    expect.arrayContaining([
      { name: 'flotilla_http_requests_total', labels: { api: 'topics', status: '500' }, value: 0 },
      { name: 'flotilla_websocket_closes_total', labels: { code: '1013' }, value: 0 },
      { name: 'flotilla_stream_records_total', labels: { operation: 'expire' }, value: 0 },
    ]),
  );
});

test('the size and free space of the data disk are reported', async () => {
  const samples = await scrape(1);
  const valueOf = (name: string) => samples.find((sample) => sample.name === name)!.value;
  const available = valueOf('flotilla_disk_available_bytes');
  expect(available).toBeGreaterThan(0);
  expect(valueOf('flotilla_disk_size_bytes')).toBeGreaterThan(available);
});

test('each unhealthy partition appears in only one of the failed, under-replicated and leaderless partition metrics', async () => {
  const states = ['failed', 'under_replicated', 'leaderless'] as const;
  const counted = (): Promise<number[]> =>
    Promise.all(states.map((state) => sumOf(`flotilla_${state}_partitions`)));
  expect(await counted()).toEqual([0, 0, 0]);

  await cluster.stopBroker(3);
  const { length: ofGroups } = (await cluster.waitLed('__consumer_offsets'))[0]!.partitions;
  // Add 1 for the metadata partition, which also has a replica on the stopped broker.
  const all = PARTITIONS + ofGroups + 1;
  await cluster.until('all are under-replicated', async () => (await counted())[1] === all);

  // Put an unexpected subdirectory next to the log's segments, so that the broker fails to open the
  // partition.
  const { dataPath } = cluster.place(3);
  const log = readdirSync(dataPath, { recursive: true, encoding: 'utf8' }).find((name) =>
    /orders-0[^/]*\/.*\.log$/.test(name),
  );
  mkdirSync(join(dataPath, dirname(log!), 'foreign'));
  await cluster.restart(3);
  await cluster.until('one has failed', async () => {
    const [failed, underReplicated, leaderless] = await counted();
    return failed === 1 && underReplicated === 1 && leaderless === 0;
  });
});
