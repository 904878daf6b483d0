// Goal: with default segment settings, a topic's size follows its retention, and a trim frees space.
// Method: simulated brokers with megabytes of records, whose log sizes are compared with the limits.
import { expect, test, vi } from 'vitest';
import { partitionSizes } from '../../../src/broker/admin-operations/describe-topic-sizes.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { LogReader } from '../../../src/storage/reading/log-reader.ts';
import { inWorld, leaderOf, pause, readAll, type World } from '../../support/sim-broker.ts';

const MIB = 1024 * 1024;
const FLOOR = 4 * MIB;
const RECORD_BYTES = MIB / 4;
const MINUTE = 60_000;
const TP = { topic: 't', partition: 0 };
const ONE = { brokers: 1, virtualMsMax: 60 * MINUTE };
const THREE = { ...ONE, brokers: 3 };
const LARGE_SEGMENTS = { 'segment.bytes': String(1024 * MIB) };

async function create({ cluster }: World, configs = {}): Promise<void> {
  await cluster.broker(1).createTopic({ name: 't', placed: [cluster.ids], configs });
}

async function write(
  { cluster, simulation }: World,
  bytes: number,
  everyMs = 0,
  dateMs?: number,
): Promise<void> {
  for (let left = bytes; left > 0; left -= RECORD_BYTES) {
    const builder = new BatchBuilder();
    const value = new Uint8Array(Math.min(left, RECORD_BYTES));
    const timestampMs = dateMs ?? Math.floor(simulation.clock('cli').now());
    builder.append({ key: null, value, timestampMs });
    await cluster
      .broker(1)
      .produce({ ...TP, acks: -1, records: builder.finish(), timeoutMs: 3000 });
    await pause(simulation, everyMs);
  }
}

function logsOf({ cluster }: World) {
  const replicas = cluster.nodes.flatMap((node) => [...node.replicas.allReplicas()]);
  return replicas.filter(({ options }) => options.name === 't/0').map(({ log }) => log);
}

function largest(world: World): number {
  return Math.max(...logsOf(world).map(({ sizeBytes }) => sizeBytes));
}

async function countFrom({ cluster }: World, offset: number): Promise<number> {
  return (await readAll(cluster.broker(1), 't', 0, offset)).length;
}

async function restartAll({ cluster, simulation }: World): Promise<void> {
  for (const id of cluster.ids) if (cluster.isRunning(id)) cluster.kill(id, 'power');
  await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
  await pause(simulation, 6000);
}

test.each([
  ['retention.ms', MINUTE],
  ['retention.bytes', 15 * MIB],
])('a log stays within 1.2 times what %s allows, plus 4 MiB', async (name, limit) => {
  await inWorld(ONE, async (world) => {
    await create(world, { [name]: String(limit) });
    for (let second = 0; second < 200; second += 1) {
      await write(world, RECORD_BYTES, 1000);
      expect(largest(world)).toBeLessThan(1.2 * 15 * MIB + FLOOR);
    }
    expect(await countFrom(world, 142)).toBe(58);
  });
});

test('a quiet topic with a short retention keeps one segment', async () => {
  await inWorld(ONE, async (world) => {
    await create(world, { 'retention.ms': String(MINUTE) });
    for (let n = 0; n < 30; n += 1) await write(world, 100, 10_000);
    expect(logsOf(world)[0]!.rewriter.closed).toEqual([]);
  });
});

test('a topic with its own segment.bytes is not rolled earlier', async () => {
  await inWorld(ONE, async (world) => {
    await create(world, { ...LARGE_SEGMENTS, 'retention.ms': String(MINUTE) });
    await write(world, 10 * MIB, 1000);
    expect(logsOf(world)[0]!.rewriter.closed).toEqual([]);
  });
});

test.each([
  ['default segments', {}, 90],
  ['one large segment', LARGE_SEGMENTS, 90],
  ['default segments, trimming every record', {}, 100],
])('a trim frees what it has announced on every replica (%s)', async (_, configs, before) => {
  await inWorld(THREE, async (world) => {
    const broker = world.cluster.broker(1);
    await create(world, configs);
    await write(world, 100 * RECORD_BYTES);
    await pause(world.simulation, 12_000);
    const [size] = (await partitionSizes(broker, 't', [before])).sizes;
    await broker.deleteRecords({ ...TP, beforeOffset: before });
    await pause(world.simulation, 5000);
    expect(largest(world)).toBeLessThan(1.2 * (100 - before) * RECORD_BYTES + FLOOR);
    expect(Math.abs(size!.sizeBytes - size!.freedBytes! - largest(world))).toBeLessThan(MIB);
    await restartAll(world);
    expect(logsOf(world).map((log) => log.logStartOffset)).toEqual([before, before, before]);
    expect(await countFrom(world, before)).toBe(100 - before);
  });
});

test('a trim of every record reaches a replica that was down, although the others have restarted', async () => {
  await inWorld(THREE, async (world) => {
    await create(world);
    await write(world, MIB);
    await pause(world.simulation, 1000);
    world.cluster.kill(3);
    await pause(world.simulation, 3000);
    await world.cluster.broker(1).deleteRecords({ ...TP, beforeOffset: 4 });
    expect(largest(world)).toBeLessThan(1000);
    await restartAll(world);
    expect(logsOf(world).map((log) => log.logStartOffset)).toEqual([4, 4, 4]);
  });
});

test.each([
  ['retention.bytes', MIB, 4],
  ['retention.ms', 10_000, 5],
])('a shortened %s frees a large segment that was written earlier', async (name, limit, kept) => {
  await inWorld(ONE, async (world) => {
    await create(world, LARGE_SEGMENTS);
    await write(world, 60 * RECORD_BYTES, 1000);
    const changes = { 'segment.bytes': null, [name]: String(limit) };
    await world.cluster.broker(1).alterTopicConfig('t', changes);
    await pause(world.simulation, 3000);
    expect(largest(world)).toBeLessThan(FLOOR);
    // Retention is each replica's own decision, so it must not look like a trim.
    expect(logsOf(world)[0]!.isTrimmed).toBe(false);
    await restartAll(world);
    expect(await countFrom(world, 60 - kept)).toBe(kept);
  });
});

test('the command that health gives for a full disk frees it, and keeps the newest records', async () => {
  await inWorld(THREE, async (world) => {
    const { cluster, simulation } = world;
    await create(world);
    await cluster.broker(1).createTopic({ name: 'small' });
    await write(world, 80 * RECORD_BYTES, 2000);
    await pause(simulation, 12_000);
    for (const id of cluster.ids) simulation.disk(hostOf(id)).isFull = true;
    await expect(write(world, 10 * MIB)).rejects.toThrow();
    const { reasons, commands = [] } = await cluster.broker(1).clusterHealth();
    expect(
      reasons.filter((one) => /largest topics .*: t \(2\d.* MB\), small/.test(one)),
    ).toHaveLength(1);
    const [, name, value] = /topic config t --set (\S+)=(\d+)/.exec(commands.join(' '))!;
    await cluster.broker(1).alterTopicConfig('t', { [name!]: value! });
    await pause(simulation, 10_000);
    await write(world, MIB);
    expect((await cluster.broker(1).clusterHealth()).reasons).toEqual([]);
    expect(await countFrom(world, 60)).toBeGreaterThanOrEqual(24);
  });
});

test('a retention.ms that is set on a full disk frees the older part of an import', async () => {
  await inWorld(ONE, async (world) => {
    const { cluster, simulation } = world;
    await create(world);
    await write(world, 60 * RECORD_BYTES, 2000, 1000);
    simulation.disk(hostOf(1)).isFull = true;
    await expect(write(world, 10 * MIB)).rejects.toThrow();
    await cluster.broker(1).alterTopicConfig('t', { 'retention.ms': '30000' });
    await pause(simulation, 5000);
    expect(largest(world)).toBeLessThan(30 * RECORD_BYTES);
    expect(logsOf(world)[0]!.logStartOffset).toBeLessThanOrEqual(50);
    await write(world, MIB);
  });
});

test('a broker that has always had a clock two hours ahead deletes nothing early', async () => {
  await inWorld(THREE, async (world) => {
    const { cluster, simulation } = world;
    simulation.skewOf(hostOf(4)).wallMs = 120 * MINUTE;
    await cluster.join(4);
    await pause(simulation, 5000);
    const configs = { 'retention.ms': String(60 * MINUTE) };
    await cluster.broker(1).createTopic({ name: 't', placed: [[1, 2, 4]], configs });
    for (let n = 0; n < 3; n += 1) await write(world, 100);
    await pause(simulation, 6 * MINUTE);
    await cluster.broker(1).transferLeadership(TP, nodeId(4));
    expect(await leaderOf(cluster.broker(1), 't')).toBe(4);
    expect(await countFrom(world, 0)).toBe(3);
  });
});

test("rewriting the first segment keeps to the cleaner's rate limit", async () => {
  const settings = { 'log.cleaner.io.max.bytes.per.second': MIB };
  await inWorld({ ...ONE, settings }, async (world) => {
    await create(world, LARGE_SEGMENTS);
    await write(world, 40 * RECORD_BYTES);
    await pause(world.simulation, 12_000);
    await world.cluster.broker(1).deleteRecords({ ...TP, beforeOffset: 32 });
    await pause(world.simulation, 3000);
    expect(largest(world)).toBeGreaterThan(10 * MIB);
    await pause(world.simulation, 15_000);
    expect(largest(world)).toBeLessThan(3 * MIB);
  });
});

test('rewriting the first segment reads few of the records that it drops', async () => {
  await inWorld(THREE, async (world) => {
    const { cluster, simulation } = world;
    await create(world, LARGE_SEGMENTS);
    await write(world, 30 * RECORD_BYTES);
    // The part that is dropped has Raft's own entries too.
    const next = ((await leaderOf(cluster.broker(1), 't'))! % 3) + 1;
    await cluster.broker(1).transferLeadership(TP, nodeId(next));
    await write(world, 34 * RECORD_BYTES);
    await pause(simulation, 12_000);
    const reads = vi.spyOn(LogReader.prototype, 'entries');
    await cluster.broker(1).deleteRecords({ ...TP, beforeOffset: 60 });
    await pause(simulation, 5000);
    expect(largest(world)).toBeLessThan(2 * MIB);
    const counts = reads.mock.calls.map(([from, to]) => to.nextOffset - from.nextOffset);
    reads.mockRestore();
    const recordsPerBroker = counts.reduce((sum, count) => sum + count, 0) / 3;
    expect(recordsPerBroker).toBeGreaterThanOrEqual(4);
    expect(recordsPerBroker).toBeLessThan(16);
    await restartAll(world);
    expect(await countFrom(world, 60)).toBe(4);
  });
});
