/**
 * Runs three brokers for `SOAK_MINUTES` with short retention, client churn and the faults of the
 * availability benchmark in rotation. After each fault, it checks that the log has every
 * acknowledged record, and then measures memory, descriptors and latency.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  NODE_IDS,
  startFlotillaBrokers,
} from '../../../../bench/scenarios/availability/brokers.ts';
import { FAULTS } from '../../../../bench/scenarios/availability/faults.ts';
import { keyOf, PROBE, type ProbeEvent } from '../../../../bench/scenarios/availability/history.ts';
import { flotillaProbeCommand, Probe } from '../../../../bench/scenarios/availability/probe.ts';
import type { ClusterProcesses } from '../../../support/cluster-processes.ts';
import { readText } from '../../../support/text-records.ts';
import { assertNone, percentile, showCount, showSeconds } from '../figures.ts';
import { BURST_TOPIC, Churn, CHURN_TOPIC } from './churn.ts';
import { trendsOf, type Sample } from './trends.ts';

const LOCAL_FAULTS = FAULTS.filter(({ needsNetwork }) => !needsNetwork);
const MINUTES = Number(process.env['SOAK_MINUTES'] ?? 30);
/** This broker is never killed or restarted, because a restart would hide a leak. */
const SURVIVOR = 3;
const RESTARTED = NODE_IDS.filter((nodeId) => nodeId !== SURVIVOR);
const FAULT_MS = 10_000;
const BURST_MS = 4000;
const SETTLE_MS = 5000;
const QUIET_MS = 10_000;
const RECOVERY_MS_MAX = 60_000;
const SETTINGS = {
  // Records must outlast one fault and the recovery from it, so that they can be checked.
  'log.retention.ms': 120_000,
  'log.retention.check.interval.ms': 5000,
  'log.segment.bytes': 16 * 1024,
  'log.roll.ms': 30_000,
  'producer.id.expiration.ms': 60_000,
  'offsets.retention.minutes': 1,
  'offsets.retention.check.interval.ms': 10_000,
  'offsets.topic.segment.bytes': 16 * 1024,
};

export async function showSoak(tell: (line: string) => void): Promise<string> {
  if (process.platform !== 'linux') throw new Error('The soak test requires Linux.');
  if (!(MINUTES > 0)) throw new Error('SOAK_MINUTES must be a number above 0.');
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-soak-'));
  try {
    return await soak(directory, tell);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function soak(directory: string, tell: (line: string) => void): Promise<string> {
  const hook = JSON.stringify(join(import.meta.dirname, 'heap-hook.cjs'));
  const wrapper = [
    'env',
    `SOAK_HEAP_DIRECTORY=${directory}`,
    `NODE_OPTIONS=--expose-gc --require ${hook}`,
  ];
  await using brokers = await startFlotillaBrokers(directory, { settings: SETTINGS, wrapper });
  const { cluster } = brokers;
  await cluster.createTopic(PROBE.topic, PROBE.partitions);
  await cluster.createTopic(CHURN_TOPIC, 3);
  await cluster.createTopic(BURST_TOPIC, 3, { 'segment.bytes': '4194304', 'retention.ms': '5000' });
  using probe = new Probe([...wrapper, ...flotillaProbeCommand(cluster.urls)]);
  const { history } = probe;
  const recover = async (): Promise<void> => {
    await cluster.waitHealthy();
    for (const nodeId of NODE_IDS) brokers.pid(nodeId);
    if (!(await probe.catchUp(RECOVERY_MS_MAX))) throw new Error('The probe has stalled.');
  };
  await recover();
  const churn = new Churn(cluster, tell);
  const samples: Sample[] = [];
  const violations: string[] = [];
  const beginMs = Date.now();
  let checkedMs = 0;
  const checkLog = async (): Promise<void> => {
    // Leave out the last second, whose events may still be in the probe's pipe.
    const window = { startMs: checkedMs, endMs: Date.now() - 1000 };
    const lost = await missingFromLog(cluster, history.within('acknowledged', window));
    violations.push(...lost.map((event) => `acknowledged record ${keyOf(event)} is lost`));
    checkedMs = window.endMs;
  };

  try {
    for (let round = 0; Date.now() - beginMs < MINUTES * 60_000; round += 1) {
      const fault = LOCAL_FAULTS[round % LOCAL_FAULTS.length]!;
      const victims = fault.name === 'kill' ? RESTARTED : NODE_IDS;
      const startMs = Date.now();
      await fault.run({
        brokers,
        victim: victims[Math.floor(round / LOCAL_FAULTS.length) % victims.length]!,
        restarted: RESTARTED,
        hold: () => sleep(FAULT_MS),
        overload: () => churn.burst(sleep(BURST_MS)),
        waitInSync: () => cluster.waitHealthy(),
      });
      await recover();
      const gap = history.longestGap('acknowledged', { startMs, endMs: Date.now() });
      await checkLog();
      await sleep(SETTLE_MS);
      const sample = await measure(directory, cluster, probe);
      samples.push(sample);
      const figures = Object.entries(sample).map(([key, value]) => `${key} ${value.toFixed(1)}`);
      const time = showSeconds(Date.now() - beginMs);
      tell(`${time}: ${fault.name}, longest gap ${showSeconds(gap.ms)}; ${figures.join(', ')}`);
    }
  } finally {
    await churn.stop();
  }

  await checkLog();
  await recover();
  const all = { startMs: 0, endMs: checkedMs };
  const acknowledged = history.within('acknowledged', all);
  const skipped = acknowledged.filter((event) => !history.isDelivered(event));
  violations.push(...skipped.map((event) => `record ${keyOf(event)} was not delivered`));
  for (const nodeId of NODE_IDS) {
    const [line] = cluster.logOf(nodeId).match(/^.*connection-failed.*$/m) ?? [];
    if (line !== undefined) violations.push(`broker ${nodeId} logged ${line}`);
  }
  const trends = trendsOf(samples);
  for (const { text, isFlat } of trends) tell(`${isFlat ? 'flat' : 'NOT FLAT'}: ${text}`);
  const growing = trends.filter(({ isFlat }) => !isFlat).map(({ text }) => `not flat: ${text}`);
  assertNone([...violations, ...churn.violations, ...growing]);
  const { producers, topics, errors } = churn.counts;
  return `${samples.length} faults in ${showSeconds(Date.now() - beginMs)}; none of ${showCount(acknowledged.length)} acknowledged records lost, ${history.within('failed', all).length} sends failed; ${showCount(producers)} short-lived producers, ${showCount(topics)} short-lived topics and groups, ${errors} errors among them; heap, descriptors and latency are flat`;
}

async function missingFromLog(
  cluster: ClusterProcesses,
  acknowledged: readonly ProbeEvent[],
): Promise<ProbeEvent[]> {
  const stored = new Set<string>();
  for (let partition = 0; partition < PROBE.partitions; partition += 1) {
    // Retention or a leader change can interrupt a read.
    const values = await cluster.until(`partition ${partition} is read`, () =>
      cluster.ask(async (client) => {
        const { topic } = PROBE;
        const { offset } = await client.listOffsets({ topic, partition, at: { kind: 'earliest' } });
        return await readText(client, topic, partition, offset);
      }),
    );
    for (const value of values) stored.add(value.split(' ', 2).join(' '));
  }
  return acknowledged.filter((event) => !stored.has(keyOf(event)));
}

async function measure(
  directory: string,
  cluster: ClusterProcesses,
  probe: Probe,
): Promise<Sample> {
  const startMs = Date.now();
  await sleep(QUIET_MS);
  const latenciesMs = probe.history
    .within('acknowledged', { startMs, endMs: Date.now() })
    .map(({ sentMs, atMs }) => atMs - sentMs);
  if (latenciesMs.length === 0) throw new Error('Nothing was acknowledged between two faults.');
  const resourcesOf = async (pid: number) => {
    const path = join(directory, `${pid}.heap`);
    rmSync(path, { force: true });
    process.kill(pid, 'SIGUSR2');
    const { heapUsed, arrayBuffers } = await cluster.until(
      `process ${pid} reports its memory`,
      async () => JSON.parse(readFileSync(path, 'utf8')) as NodeJS.MemoryUsage,
    );
    const descriptors = readdirSync(`/proc/${pid}/fd`).length;
    return { heapMb: heapUsed / 1e6, buffersMb: arrayBuffers / 1e6, descriptors };
  };
  const broker = await resourcesOf(cluster.pidOf(SURVIVOR)!);
  const client = await resourcesOf(probe.pid);
  return {
    brokerHeapMb: broker.heapMb,
    brokerBuffersMb: broker.buffersMb,
    brokerDescriptors: broker.descriptors,
    clientHeapMb: client.heapMb,
    clientDescriptors: client.descriptors,
    latencyP50Ms: percentile(latenciesMs, 0.5),
    latencyP99Ms: percentile(latenciesMs, 0.99),
  };
}
