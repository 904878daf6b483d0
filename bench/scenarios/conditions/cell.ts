/**
 * Runs one load under one condition. Two bystanders each send a small record to another topic every
 * second: the sibling shares the load's `Kafka` object, and the stranger has a machine and a client
 * ID of its own.
 */
import type { Simulation } from '../../../src/sim/simulation.ts';
import type { Condition } from './conditions.ts';
import type { Figures } from './figures.ts';
import type { Load, Message, Run } from './loads.ts';
import { Testbed } from './testbed.ts';

const BACKLOG_MS_MAX = 240_000;
/** Lets abandoned requests be written, and repeated records arrive, before they are counted. */
const SETTLE_MS = 5000;

export async function runCell(
  simulation: Simulation,
  load: Load,
  condition: Condition,
): Promise<Figures> {
  const testbed = new Testbed(simulation);
  await testbed.start();
  await testbed.createTopic('main', load.partitions, load.configs);
  await testbed.createTopic('quiet', 3);
  await load.before?.(testbed);
  testbed.tokenMs = condition.tokenMs;
  const [kafka, other] = [testbed.kafka('load'), testbed.kafka('other')];
  const bystanders = { siblingMs: kafka.topic('quiet'), strangerMs: other.topic('quiet') };
  for (const quiet of Object.values(bystanders)) await quiet.send({ value: 0 });
  const backlog = load.backlog?.();
  if (backlog) await other.topic('main').send(backlog);
  await condition.before?.(testbed);
  await testbed.sleep(2000);

  const slowest = { callMs: 0, siblingMs: 0, strangerMs: 0 };
  let failed = 0;
  const timed = async (figure: keyof typeof slowest, work: Promise<unknown>): Promise<boolean> => {
    const calledMs = simulation.now;
    const isDone = await work.then(() => true).catch(() => false);
    slowest[figure] = Math.max(slowest[figure], simulation.now - calledMs);
    if (!isDone) failed += 1;
    return isDone;
  };
  const acknowledged = [...(backlog ?? [])];
  const call: Run['call'] = async (calls, send, gapMs = 0) => {
    const sends = calls.map(async (some, at) => {
      if (gapMs > 0) await testbed.sleep(at * gapMs);
      if (await timed('callMs', send(some))) acknowledged.push(...some);
    });
    await Promise.all(sends);
  };
  const seen = new SeenRecords();
  const handle: Run['handle'] = ({ key, value }) => seen.add(key, (value as Message['value']).n);

  const startMs = simulation.now;
  const peerBytes = (): number => testbed.peerLinks.reduce((sum, link) => sum + link.sentBytes, 0);
  const bytesBefore = peerBytes();
  let syncs = 0;
  for (const disk of testbed.disks) {
    disk.onOperation(({ operation }) => (syncs += operation.startsWith('sync') ? 1 : 0));
  }
  const done = new AbortController();
  const probes = (['siblingMs', 'strangerMs'] as const).map(async (figure) => {
    await testbed.sleep(100);
    do {
      const round = [0, 1, 2].map((partition) => ({ partition, value: 1 }));
      await timed(figure, bystanders[figure].send(round));
      await testbed.sleep(1000);
    } while (!done.signal.aborted);
  });
  const fault = testbed.sleep(10).then(() => condition.during?.(testbed));
  fault.catch(() => undefined);
  await load.run({ testbed, kafka, call, handle });
  if (backlog) await testbed.until(() => seen.distinct.size === backlog.length, BACKLOG_MS_MAX);
  const loadMs = simulation.now - startMs;
  done.abort();
  await Promise.all([...probes, fault]);
  const costs = {
    connections: testbed.connections,
    syncs,
    peerKB: (peerBytes() - bytesBefore) / 1000,
  };

  simulation.network.heal();
  await condition.after?.(testbed);
  await testbed.sleep(SETTLE_MS);
  if (!backlog)
    for await (const record of other.topic('main').read({ until: 'now' })) handle(record);
  const missing = acknowledged.filter(({ value }) => !seen.distinct.has(value.n)).length;
  const { copies, reordered } = seen;
  return { loadMs, ...slowest, failed, missing, copies, reordered, ...costs };
}

class SeenRecords {
  readonly distinct = new Set<number>();
  copies = 0;
  /** The records that first appeared after a later one of their key. */
  reordered = 0;
  private readonly highest = new Map<string, number>();

  add(key: unknown, n: number): void {
    if (this.distinct.has(n)) return void (this.copies += 1);
    this.distinct.add(n);
    if (typeof key !== 'string') return;
    if (n < (this.highest.get(key) ?? 0)) this.reordered += 1;
    else this.highest.set(key, n);
  }
}
