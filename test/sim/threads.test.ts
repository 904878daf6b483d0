// Goal: a broker with several threads is the same broker to its clients and to the others, and keeps its records when the
// number changes. Method: whole brokers in virtual time. The swarm has the random faults, from seed 1000000 on.
import { describe, expect, test } from 'vitest';
import type { PartitionRead, ReadOutcome } from '../../src/broker/local-api.ts';
import { listLoads, type Load } from '../../src/broker/operations/list-loads.ts';
import { topicSizes } from '../../src/broker/operations/log-sizes.ts';
import { raftGroup } from '../../src/broker/operations/raft-group.ts';
import { bytesOf, isResult } from '../../src/broker/replicas/several-reads.ts';
import { acceptBackup } from '../../src/host/from-backup.ts';
import { removeTree } from '../../src/host/partition-directory.ts';
import { BrokerError } from '../../src/model/errors.ts';
import { offset } from '../../src/model/ids.ts';
import { PromMeter } from '../../src/nodejs/meter.ts';
import type { SimClusterOptions } from '../../src/sim/cluster.ts';
import { batchOf, inWorld, pause, readAll, type World } from '../support/sim-broker.ts';

const TOPIC = 'orders';
const PARTITIONS = [0, 1, 2, 3, 4, 5];

async function create({ cluster }: World, configs = {}): Promise<void> {
  const replicationFactor = cluster.ids.length;
  const topic = { name: TOPIC, partitionCount: PARTITIONS.length, replicationFactor, configs };
  await cluster.broker(1).createTopic(topic);
}

function write({ cluster }: World, partition: number, value: string) {
  const records = batchOf(value);
  return cluster.broker(1).produce({ topic: TOPIC, partition, acks: -1, records, timeoutMs: 3000 });
}

async function writeToAll(world: World, value: string): Promise<void> {
  await Promise.all(PARTITIONS.map((partition) => write(world, partition, value)));
}

async function expectInAll({ cluster }: World, values: readonly string[]): Promise<void> {
  for (const at of PARTITIONS) expect(await readAll(cluster.broker(1), TOPIC, at)).toEqual(values);
}

async function untilReady({ simulation, cluster }: World): Promise<void> {
  do await pause(simulation, 200);
  while (cluster.nodes.some((node) => node.readiness().length > 0));
}

/** One broker, whose next start has `setting.threads`. */
function alone(script: (world: World, setting: { threads: number }) => Promise<void>) {
  const setting = { threads: 2 };
  return inWorld({ brokers: 1, settingsOf: () => setting }, async (world) => {
    await create(world);
    await script(world, setting);
  });
}

describe('another number of threads', () => {
  test.each(['process', 'power'] as const)('finds all records after a lost %s', (kind) =>
    alone(async (world, setting) => {
      const written: string[] = [];
      for (const threads of [2, 3, 1, 3, 2, 1]) {
        written.push(`before ${threads}`);
        await writeToAll(world, written.at(-1)!);
        world.cluster.kill(1, kind);
        setting.threads = threads;
        await world.cluster.startBroker(1);
        await untilReady(world);
        await expectInAll(world, written);
      }
    }),
  );

  test('finds them also if the power fails again while the journals hand over', () =>
    alone(async (world, setting) => {
      const written: string[] = [];
      for (let cutMs = 0; cutMs < 400; cutMs += 47) {
        written.push(`${cutMs}`);
        await writeToAll(world, written.at(-1)!);
        for (const waitMs of [0, cutMs]) {
          await pause(world.simulation, waitMs);
          world.cluster.kill(1, 'power');
          setting.threads = 1 + (setting.threads % 3);
          void world.cluster.startBroker(1);
        }
        while (!world.cluster.isRunning(1)) await pause(world.simulation, 20);
        await untilReady(world);
      }
      await expectInAll(world, written);
    }));

  test('waits for room on a full disk, and the same number does not', () =>
    alone(async (world, setting) => {
      const { cluster, simulation } = world;
      const large = 'x'.repeat(30_000);
      // The reserve is made meanwhile. It has less room than the journals have records.
      await pause(simulation, 3000);
      const written = Array.from({ length: 15 }, () => large);
      for (const value of written) await writeToAll(world, value);
      simulation.disk('broker-1').isFull = true;
      for (const threads of [2, 3]) {
        cluster.kill(1);
        setting.threads = threads;
        await cluster.startBroker(1);
        await pause(simulation, 3000);
        const open = cluster.replicas(1).filter(({ options }) => options.name.startsWith(TOPIC));
        expect(open.length === PARTITIONS.length).toBe(threads === 2);
      }
      expect(cluster.node(1).readiness().join()).toContain('of another number of threads');
      simulation.disk('broker-1').isFull = false;
      await untilReady(world);
      await expectInAll(world, written);
    }));

  test.each([1, 2])('with %i, a start without the further journals is refused', (threads) =>
    alone(async (world, setting) => {
      await writeToAll(world, 'only in the journals');
      const disk = () => world.simulation.disk('broker-1');
      world.cluster.kill(1);
      await removeTree(disk(), '/data/threads');
      setting.threads = threads;
      for (let start = 0; start < 2; start += 1) {
        await expect(world.cluster.startBroker(1)).rejects.toMatchObject({
          name: 'StorageRefused',
          message: expect.stringMatching(/threads\/\dof2\/journal-files is missing/),
        });
        world.cluster.kill(1);
      }
    }),
  );

  test('opens a backup that was taken while the broker ran', () =>
    alone(async (world, setting) => {
      await writeToAll(world, 'saved');
      world.cluster.kill(1);
      await acceptBackup(world.simulation.disk('broker-1'), '/data');
      setting.threads = 1;
      await world.cluster.startBroker(1);
      await untilReady(world);
      await expectInAll(world, ['saved']);
    }));
});

test('a topic that is made again begins empty, whichever shards get its directories', () =>
  alone(async (world) => {
    for (let life = 0; life < 4; life += 1) {
      await writeToAll(world, `life ${life}`);
      await expectInAll(world, [`life ${life}`]);
      await world.cluster.broker(1).deleteTopic(TOPIC);
      await create(world);
    }
  }));

test('quiet partitions rest and keep their leaders among brokers with 1, 2 and 3 threads', () =>
  inWorld({ brokers: 3, settingsOf: (threads) => ({ threads }) }, async (world) => {
    const { cluster, simulation } = world;
    await create(world);
    await writeToAll(world, 'once');
    await pause(simulation, 2000);
    const replicas = cluster.ids.flatMap((id) => cluster.replicas(id));
    const terms = replicas.map(({ raft }) => raft.currentTerm);
    for (let look = 0; look < 20; look += 1) {
      await pause(simulation, 530);
      expect(replicas.filter(({ endRest }) => endRest === undefined).length).toBe(0);
    }
    expect(replicas.map(({ raft }) => raft.currentTerm)).toEqual(terms);
    expect(cluster.shards(3).map((shard) => [...shard.allReplicas()].length)).toEqual([1, 2, 2, 2]);
    cluster.kill(3);
    await untilReady(world);
    await writeToAll(world, 'again');
  }));

test('views and metrics are those of one thread', async () => {
  const viewsWith = (threads: number) => {
    const meter = new PromMeter({ processMetrics: false });
    const options: SimClusterOptions = { brokers: 1, settings: { threads }, meterOf: () => meter };
    return inWorld(options, async (world) => {
      const broker = world.cluster.broker(1);
      await create(world);
      await writeToAll(world, 'counted');
      await expectInAll(world, ['counted']);
      await pause(world.simulation, 2000);
      const { own: load } = (await broker.ask(listLoads, {}))[0] as { own: Load };
      const [server] = (await raftGroup(broker, { topic: TOPIC, partition: 4 })).servers;
      const { logs } = await broker.own.describeLogs();
      const steady = /^(# |flotilla_(leaders|partition_high|log_\w+_records|commit_\w+_count))/;
      return {
        leads: load.leads,
        recordsOut: Object.values(load.traffic).reduce((sum, one) => sum + one.recordsOut, 0),
        sizes: (await topicSizes(broker)).sizes.map((size) => ({ ...size, sizeBytes: 0 })),
        server: server?.isReachable === true && [server.role, server.office !== null],
        logs: logs.map(({ topic, partition }) => `${topic}/${partition}`).toSorted(),
        metrics: (await meter.metricsText())
          .split('\n')
          .filter((line) => steady.test(line))
          .toSorted(),
      };
    });
  };
  const one = await viewsWith(1);
  expect(one).toMatchObject({ leads: 7, recordsOut: 6, sizes: [{ partitions: 6, records: 6 }] });
  expect(await viewsWith(3)).toEqual(one);
});

test('receipts are those of one thread, with and without a trace', async () => {
  const receiptsWith = (threads: number) =>
    inWorld({ brokers: 1, settings: { threads } }, async (world) => {
      await create(world);
      const [broker, tp] = [world.cluster.broker(1), { topic: TOPIC, partition: 0 }];
      const produce = (acks: -1 | 0 | 1, trace = false) =>
        broker.produce({ ...tp, acks, trace, records: batchOf('a', 'b', 'c'), timeoutMs: 3000 });
      await produce(-1);
      await broker.own.deleteRecords({ ...tp, beforeOffset: offset(2) });
      const receipts = [await produce(-1), await produce(1), await produce(0)];
      return { receipts, isTraced: (await produce(-1, true)).trace !== undefined };
    });
  const one = await receiptsWith(1);
  expect(one.receipts[0]).toMatchObject({ baseOffset: 3, lastOffset: 5, logStartOffset: 2 });
  expect(await receiptsWith(2)).toEqual({ ...one, isTraced: true });
});

describe('a read over the partitions of several shards', () => {
  const { signal } = new AbortController();
  const LIMITS = { bytesMin: 1, bytesMax: 1 << 20, waitMsMax: 5000, signal };
  const READS = PARTITIONS.map((partition): PartitionRead => {
    return { topic: TOPIC, partition, offset: 0, bytesMax: 1 << 20 };
  });
  const read = ({ cluster }: World, limits = {}, partitions = READS) =>
    cluster.broker(1).own.read({ ...LIMITS, first: 0, partitions, ...limits });
  const counts = (outcomes: readonly ReadOutcome[]) =>
    outcomes.map((one) => (isResult(one) ? one.batches.length : (one as BrokerError).errorName));

  test('ends with the first record in any of them, or when its time is up', () =>
    alone(async (world) => {
      const startedMs = world.simulation.now;
      expect(counts(await read(world))).toEqual([0, 0, 0, 0, 0, 0]);
      expect(world.simulation.now - startedMs).toBeGreaterThanOrEqual(5000);
      for (const partition of PARTITIONS) {
        const reads = READS.map((one) => ({ ...one, offset: Number(one.partition < partition) }));
        const waiting = read(world, { waitMsMax: 200_000 }, reads);
        await pause(world.simulation, 100);
        await write(world, partition, 'news');
        expect(counts(await waiting)).toEqual(PARTITIONS.map((at) => Number(at === partition)));
      }
    }));

  test('waits until all of them together have enough', () =>
    alone(async (world) => {
      const waiting = read(world, { bytesMin: 5500, waitMsMax: 200_000 });
      for (const partition of PARTITIONS) {
        await pause(world.simulation, 300);
        await write(world, partition, 'x'.repeat(1000));
      }
      expect(counts(await waiting)).toEqual([1, 1, 1, 1, 1, 1]);
    }));

  test('brings no more than it may, and each partition gets its turn', () =>
    alone(async (world) => {
      await writeToAll(world, 'x'.repeat(1000));
      const reader = world.cluster.broker(1).own.openReader();
      for (const one of READS) reader.follow(one);
      const served: number[] = [];
      for (const _ of PARTITIONS) {
        const found = await reader.read({ ...LIMITS, bytesMax: 10 });
        const withRecords = found.filter(({ outcome }) => bytesOf(outcome) > 0);
        served.push(...withRecords.map((one) => one.read.partition));
      }
      expect(served).toHaveLength(PARTITIONS.length);
      expect(served.toSorted((a, b) => a - b)).toEqual(PARTITIONS);
    }));

  test('names what does not exist, and gives nothing that the client may no longer read', () =>
    alone(async (world) => {
      const unknown = [...READS, { ...READS[0]!, partition: 6 }];
      expect(counts(await read(world, {}, unknown)).at(-1)).toBe('UNKNOWN_TOPIC_OR_PARTITION');
      let mayRead = true;
      const check = (): void => {
        if (!mayRead) throw new BrokerError('TOPIC_AUTHORIZATION_FAILED');
      };
      const reader = world.cluster.broker(1).own.openReader({ version: 1, check });
      reader.follow(READS[0]!);
      const waiting = reader.read(LIMITS);
      await pause(world.simulation, 100);
      mayRead = false;
      await write(world, 0, 'secret');
      const outcomes = (await waiting).map(({ outcome }) => outcome);
      expect(counts(outcomes)).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
    }));
});
