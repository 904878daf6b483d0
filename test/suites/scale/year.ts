/**
 * A year of a small shop on three simulated brokers, whose bytes, files and heap must level off. It
 * writes records, transactions and group offsets three times a day, and skips the time in between.
 * A weekly deploy replaces a topic, a group and a transactional ID, and restarts broker 2 or 3.
 * Broker 1 runs all year. Segments, snapshots and the journal are scaled down with the load.
 */
import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Disk } from '../../../src/platform/disk.ts';
import { fastTurns } from '../../../src/sim/seed-runner/run-pending-microtasks.ts';
import { DATA_DIRECTORY, hostOf, SimCluster } from '../../../src/sim/sim-cluster.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { GROUP_HISTORY, HISTORY } from '../../../src/storage/event-files.ts';
import { commitOf, joinAndSync, persistently } from '../../support/group-member.ts';
import { batchOf, pause, type World } from '../../support/sim-broker.ts';
import { ScriptedProducer } from '../../support/transaction-world.ts';
import { showCount, showMegabytes } from './figures.ts';

const STEP_MS = 8 * 3_600_000;
const STEPS_PER_WEEK = 21;
const WEEKS_PER_QUARTER = 13;
const SMALL_BYTES = 16 * 1024;
/** The last quarter may exceed the second by this factor. */
const GROWTH_MAX = 1.1;
const STAMPED = { 'message.timestamp.type': 'LogAppendTime' };
const ORDERS = { topic: 'orders', partition: 0 };

interface Usage {
  readonly bytes: number;
  readonly files: number;
}

export async function showYear(tell: (line: string) => void): Promise<string> {
  // The trace would otherwise keep its latest 20,000 lines on the heap.
  const simulation = new Simulation({ seed: 1, settle: fastTurns(), traceLinesMax: 10 });
  const cluster = new SimCluster(simulation, {
    brokers: 3,
    settings: {
      'journal.bytes': 16 * SMALL_BYTES,
      'offsets.topic.num.partitions': 1,
      'offsets.topic.segment.bytes': SMALL_BYTES,
      'transaction.state.log.num.partitions': 1,
      'transaction.state.log.segment.bytes': SMALL_BYTES,
      'group.initial.rebalance.delay.ms': 0,
    },
    limits: {
      segmentBytesFloor: SMALL_BYTES,
      metadataSegmentBytes: SMALL_BYTES,
      host: { snapshotEveryBytes: SMALL_BYTES },
    },
  });
  const world = { simulation, cluster };
  const run = <T>(work: Promise<T>): Promise<T> => simulation.run(work, 600_000);
  await run(begin(world));
  const quarters: (Usage & { heap: number })[] = [];
  for (let quarter = 0; quarter < 4; quarter += 1) {
    const peak = { bytes: 0, files: 0 };
    for (let week = 0; week < WEEKS_PER_QUARTER; week += 1) {
      await run(liveWeek(world, quarter * WEEKS_PER_QUARTER + week));
      const { bytes, files } = await run(usageOf(world));
      peak.bytes = Math.max(peak.bytes, bytes);
      peak.files = Math.max(peak.files, files);
    }
    quarters.push({ ...peak, heap: await liveHeap() });
    tell(`quarter ${quarter + 1}: ${show(quarters[quarter]!)}`);
  }
  const [, second, , last] = quarters;
  const figures = `second quarter: ${show(second!)}; last quarter: ${show(last!)}`;
  for (const what of ['bytes', 'files', 'heap'] as const)
    assert.ok(last![what] <= GROWTH_MAX * second![what], `${what} did not level off; ${figures}`);
  return figures;
}

function show({ bytes, files, heap }: Usage & { heap: number }): string {
  return `up to ${showCount(bytes)} bytes in ${files} files on three disks, and a heap of ${showMegabytes(heap)}`;
}

async function begin({ simulation, cluster }: World): Promise<void> {
  await cluster.start();
  while (cluster.nodes.some((node) => node.readiness().length > 0)) await pause(simulation, 20);
  await cluster.broker(1).createTopic({ name: 'orders', placed: [[1, 2, 3]], configs: STAMPED });
}

async function liveWeek({ simulation, cluster }: World, week: number): Promise<void> {
  const retried = <T>(work: () => Promise<T>): Promise<T> =>
    persistently(work, (ms) => pause(simulation, ms));
  const broker = cluster.broker(1);
  const topic = `events-${week}`;
  await retried(() => broker.createTopic({ name: topic, placed: [[2, 3, 1]], configs: STAMPED }));
  const producer = await retried(() => ScriptedProducer.start(broker, `checkout-${week}`));
  for (let step = 0; step < STEPS_PER_WEEK; step += 1) {
    const records = batchOf('x'.repeat(4000));
    await retried(() =>
      broker.produce({ topic, partition: 0, acks: -1, timeoutMs: 5000, records }),
    );
    const write = producer.write(ORDERS, 'x'.repeat(4000));
    await retried(() => broker.produce(write));
    await retried(() => producer.end(step % 5 === 0 ? 'abort' : 'commit'));
    for (const group of ['billing', `report-${week}`])
      await retried(() => broker.group(commitOf(group, 'orders', step)));
    if (step % 3 === 0) await retried(() => joinAndSync(broker, 'workers'));
    await pause(simulation, 100);
    simulation.skip(STEP_MS);
    await pause(simulation, 200);
  }
  await retried(() => broker.deleteTopic(topic));
  const id = 2 + (week % 2);
  if (week % 3 === 0) cluster.kill(id, 'power');
  else await cluster.stopBroker(id);
  // The process exits, which ends its timers.
  if (week % 3 !== 0) cluster.kill(id);
  await cluster.startBroker(id);
  await pause(simulation, 3000);
}

async function usageOf({ simulation, cluster }: World): Promise<Usage> {
  const disks = cluster.ids.map((id) => simulation.disk(hostOf(id)));
  return sumOf(await Promise.all(disks.map((disk) => usageIn(disk, DATA_DIRECTORY))));
}

async function usageIn(disk: Disk, directory: string): Promise<Usage> {
  const usages = (await disk.list(directory)).map(async ({ name, kind }) => {
    const path = `${directory}/${name}`;
    if (kind === 'directory') return usageIn(disk, path);
    // These rotate at 8 MiB, which this load reaches only after decades.
    if (name === HISTORY || name === GROUP_HISTORY) return { bytes: 0, files: 1 };
    const file = await disk.open(path, 'read');
    const bytes = await file.size();
    await file.close();
    return { bytes, files: 1 };
  });
  // The brokers go on deleting files meanwhile.
  const settled = await Promise.allSettled(usages);
  return sumOf(settled.flatMap((one) => (one.status === 'fulfilled' ? one.value : [])));
}

function sumOf(usages: readonly Usage[]): Usage {
  const total = (what: keyof Usage): number => usages.reduce((sum, one) => sum + one[what], 0);
  return { bytes: total('bytes'), files: total('files') };
}

/** Of the whole process, and so an upper bound on what the brokers gain. */
async function liveHeap(): Promise<number> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  collect();
  await nextTurn();
  collect();
  return process.memoryUsage().heapUsed;
}
