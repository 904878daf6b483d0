/**
 * Measures the live memory of each kind of replicated state on a broker that leads all of it. Fails
 * if the broker counts less toward its limit (src/model/state-costs.ts), or more than twice as much.
 * `HEAP_COSTS=groups,streams` selects kinds.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { STATE_BYTES_METRIC } from '../../../src/api/views/limits.ts';
import { MetricsText } from '../../../src/cli/doctor/metrics-text.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import {
  FILLED_TOPIC,
  fillState,
  STATE_FILLERS,
  type FillerName,
  type StateFiller,
} from '../../support/state-fillers.ts';
import { measureSegment } from './aging.ts';
import { showCount } from './figures.ts';
import { HeapProbe } from './heap-probe.ts';

/** The steps of the warm-up, which also fills the lag history. Three times as many are measured. */
const STEPS: Readonly<Record<FillerName, number>> = {
  groups: 4000,
  offsets: 800,
  members: 2000,
  consumers: 800,
  'share-groups': 800,
  'transactional-ids': 12_000,
  producers: 2000,
  'busy-producers': 800,
  streams: 8000,
  'scheduled-records': 120,
  users: 80,
  partitions: 8,
};
/** Producers are counted exactly by the broker's housekeeping. */
const HOUSEKEEPING_MS = 11_000;
/** Hash tables double, so an entry's part of them varies. The count also includes snapshots. */
const OVERCOUNT_MAX = 2.5;
const SETTINGS = {
  'default.replication.factor': 1,
  'memory.bytes': 512 * 2 ** 20,
  'group.initial.rebalance.delay.ms': 0,
  'group.consumer.session.timeout.ms': 60_000,
};

export async function showHeapCosts(tell: (line: string) => void): Promise<string> {
  const selected = process.env['HEAP_COSTS']?.split(',');
  const wrong: string[] = [];
  for (const name of (selected ?? Object.keys(STEPS)) as FillerName[]) {
    const filler: StateFiller = STATE_FILLERS[name];
    const { live, counted } = await measure(filler, STEPS[name]);
    tell(`${filler.entry}: ${showCount(live)} bytes, counted as ${showCount(counted)}`);
    if (counted < live || counted > OVERCOUNT_MAX * live) wrong.push(name);
  }
  if (selected === undefined) tell(`closed segment: ${showCount(await measureSegment())} bytes`);
  if (wrong.length > 0) throw new Error(`Correct the costs of: ${wrong.join(', ')}`);
  return 'the broker counts at least the live memory of each kind';
}

async function measure(
  filler: StateFiller,
  steps: number,
): Promise<Record<'live' | 'counted', number>> {
  await using cluster = await ClusterProcesses.format({
    brokers: 1,
    waitMsMax: 180_000,
    settings: SETTINGS,
  });
  const probe = new HeapProbe(cluster.directory, filler.kind === 'scheduled-records');
  cluster.startBroker(1, probe.env);
  await cluster.waitReady();
  await cluster.createTopic(FILLED_TOPIC.name, FILLED_TOPIC.partitionCount);
  const { host, httpPort } = cluster.place(1);
  const target = { broker: await cluster.client(1), httpUrl: `http://${host}:${httpPort}` };
  const after = async (first: number, end: number): Promise<[number, number]> => {
    const atOnce = filler.entriesPerStep > 10 ? 2 : 50;
    const { refusal } = await fillState(filler, target, { first, end, atOnce, pause: sleep });
    if (refusal !== undefined) throw refusal;
    if (filler.kind === 'producers' || filler.kind === 'scheduled-records')
      await sleep(HOUSEKEEPING_MS);
    const live = await probe.liveBytes(cluster.pidOf(1)!);
    const metrics = new MetricsText(await (await fetch(`${target.httpUrl}/metrics`)).text());
    return [live, metrics.value(`${STATE_BYTES_METRIC}{kind="${filler.kind}"}`)!];
  };
  const [few, many] = [await after(0, steps), await after(steps, 4 * steps)];
  const each = (at: 0 | 1): number =>
    Math.round((many[at] - few[at]) / (3 * steps * filler.entriesPerStep));
  return { live: each(0), counted: each(1) };
}
