// Goal: a replica survives any disk fault that does not endanger its guarantees. A failed disk
// operation is retried if it wrote nothing.
// Method: each test runs a scripted scenario on simulated brokers in virtual time.
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { removeDirectory } from '../../support/directory-copy.ts';
import {
  batchOf,
  inWorld,
  leaderOf,
  pause,
  readAll,
  type World,
} from '../../support/sim-broker.ts';

const TOPIC = 'orders';

async function write(
  { cluster }: World,
  values: readonly string[],
  { on = 1, partition = 0 } = {},
): Promise<void> {
  for (const value of values) {
    const request = { topic: TOPIC, partition, acks: -1 as const, timeoutMs: 20_000 };
    await cluster.broker(on).produce({ ...request, records: batchOf(value) });
  }
}

function numbered(count: number): string[] {
  return Array.from({ length: count }, (_, n) => `value ${n}`);
}

const LOG = `/data/${TOPIC}-0/00000000000000000000.log`;

/**
 * Stops the broker, corrupts its log at the given file positions, and restarts it. The broker does
 * not notice the corruption at startup, because it does not read old segments after a clean
 * shutdown.
 */
async function spoil(
  { cluster, simulation }: World,
  id: number,
  ...places: number[]
): Promise<void> {
  await cluster.stopBroker(id);
  for (const place of places) simulation.disk(`broker-${id}`).corrupt(LOG, place, 0xff);
  await cluster.startBroker(id);
  await pause(simulation, 2000);
}

async function lead({ cluster, simulation }: World, id: number): Promise<void> {
  const running = cluster.ids.find((one) => cluster.isRunning(one))!;
  await cluster.broker(running).transferLeadership({ topic: TOPIC, partition: 0 }, nodeId(id));
  await pause(simulation, 500);
}

describe('unreadable ranges in old segments', () => {
  // Disable the shared journal, so that each write goes straight to the segment file instead of
  // being combined with other writes.
  const settings = { 'journal.bytes': 0, 'log.retention.ms': -1 };

  test('are repaired from other replicas when two brokers are affected, and no replica fails', async () => {
    await inWorld({ brokers: 3, settings, virtualMsMax: 600_000 }, async (world) => {
      const { cluster } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
      await write(world, numbered(60));
      await spoil(world, 1, 300, 4000);
      await spoil(world, 3, 1500);
      for (const id of [1, 3]) {
        await lead(world, id);
        expect(await readAll(cluster.broker(id), TOPIC)).toEqual(numbered(60));
      }
      await write(world, ['later']);
      for (const { replicas } of cluster.nodes) expect(replicas.failures.count).toBe(0);
      // Stop the other brokers, to show that broker 3's own log has every record again.
      await cluster.stopBroker(1);
      await cluster.stopBroker(2);
      const kept = await cluster.node(3).broker.own.fetchKnown({
        topic: TOPIC,
        partition: 0,
        offset: 0,
        bytesMin: 1,
        bytesMax: 1 << 20,
        waitMsMax: 0,
      });
      expect(kept?.batches).toHaveLength(61);
    });
  });

  test('do not prevent a follower that has lost its log from catching up with the leader', async () => {
    await inWorld({ brokers: 3, settings, virtualMsMax: 600_000 }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
      await write(world, numbered(60));
      await cluster.stopBroker(3);
      await spoil(world, 1, 300, 4000);
      await spoil(world, 2, 1500);
      await lead(world, 1);
      await removeDirectory({ disk: simulation.disk('broker-3'), path: `/data/${TOPIC}-0` });
      await cluster.startBroker(3);
      await pause(simulation, 60_000);
      await lead(world, 3);
      expect(await readAll(cluster.broker(3), TOPIC)).toEqual(numbered(60));
    });
  });

  test('cause a single-replica partition to lose only the records in those ranges', async () => {
    await inWorld({ brokers: 1, settings }, async (world) => {
      const { cluster } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1]] });
      await write(world, numbered(60));
      await spoil(world, 1, 1500);
      await expect(readAll(cluster.broker(1), TOPIC)).rejects.toThrow('Reading orders/0 failed');
      expect(await readAll(cluster.broker(1), TOPIC, 0, 40)).toEqual(numbered(60).slice(40));
      await write(world, ['later']);
    });
  });

  test('cause the leader to hand over leadership if it cannot repair them from other replicas', async () => {
    await inWorld({ brokers: 3, settings }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
      await write(world, numbered(60));
      await spoil(world, 1, 1500);
      await lead(world, 1);
      // Make the repair fail, as it would if the other brokers ran an older version that does not
      // support this request.
      cluster.node(1).replicas.fetchFromOtherReplicas = () =>
        Promise.reject(new Error('not known'));
      await expect(readAll(cluster.broker(1), TOPIC)).rejects.toThrow('Reading orders/0 failed');
      await pause(simulation, 500);
      expect(await leaderOf(cluster.broker(1), TOPIC)).not.toBe(1);
      expect(await readAll(cluster.broker(1), TOPIC)).toEqual(numbered(60));
    });
  });

  test('of the metadata log do not prevent a broker from starting', async () => {
    await inWorld({ brokers: 3, settings }, async (world) => {
      const { cluster, simulation } = world;
      for (let n = 0; n < 30; n += 1) {
        await cluster.broker(1).createTopic({ name: `${TOPIC}-${n}`, placed: [[1, 2, 3]] });
      }
      await cluster.stopBroker(2);
      const path = '/data/__cluster_metadata-0/00000000000000000000.log';
      simulation.disk('broker-2').corrupt(path, 1500, 0xff);
      await cluster.startBroker(2);
      await pause(simulation, 5000);
      expect(cluster.node(2).readiness()).toEqual([]);
      expect(await cluster.broker(2).describeTopics()).toHaveLength(30);
    });
  });
});

describe('a log that had one failed write', () => {
  for (const bytes of [0, 1024 * 1024]) {
    test(`accepts records again within seconds, ${bytes === 0 ? 'without' : 'with'} a journal`, async () => {
      const settings = { 'journal.bytes': bytes };
      await inWorld({ brokers: 3, settings, virtualMsMax: 600_000 }, async (world) => {
        const { cluster, simulation } = world;
        await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
        const acknowledged: string[] = [];
        for (const [round, id] of [1, 2, 3, 1].entries()) {
          simulation.disk(`broker-${id}`).failNext('write', `/data/${TOPIC}-0`, 'io');
          for (let n = 0; n < 20; n += 1) {
            const value = `value ${round}.${n}`;
            // Ignore failed writes. They are expected when the disk error hits the leader.
            await write(world, [value]).then(
              () => acknowledged.push(value),
              () => undefined,
            );
            await pause(simulation, 1000);
          }
        }
        expect(acknowledged.length).toBeGreaterThan(70);
        // Wait for broker 1 to reopen its log. The log has failed twice, so its backoff is longer.
        await pause(simulation, 2000);
        for (const id of [1, 2, 3]) {
          expect(cluster.node(id).replicas.failures.count).toBe(0);
          await lead(world, id);
          const read = await readAll(cluster.broker(id), TOPIC);
          expect(read.filter((value) => acknowledged.includes(value))).toEqual(acknowledged);
        }
      });
    });
  }

  test('is reopened, and the broker receives later changes (here: the metadata log)', async () => {
    await inWorld({ brokers: 3, virtualMsMax: 600_000 }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
      simulation.disk('broker-2').failNext('write', '/data/__cluster_metadata-0', 'io');
      await pause(simulation, 20_000);
      await cluster.broker(1).createTopic({ name: 'another', placed: [[1, 2, 3]] });
      await pause(simulation, 20_000);
      expect(cluster.node(2).readiness()).toEqual([]);
      expect(await cluster.broker(2).describeTopics()).toHaveLength(2);
    });
  });

  test('is reopened even if its file could not be closed', async () => {
    await inWorld({ brokers: 1, settings: { 'journal.bytes': 0 } }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1]] });
      for (const operation of ['write', 'close'] as const) {
        simulation.disk('broker-1').failNext(operation, `/data/${TOPIC}-0`, 'io');
      }
      await expect(write(world, ['lost'])).rejects.toThrow();
      await pause(simulation, 10_000);
      await write(world, ['later']);
    });
  });

  test('does not block broker shutdown, even if the disk has no space to write the Raft hard state', async () => {
    const settings = { 'journal.bytes': 0, 'disk.reserve.bytes': 0 };
    await inWorld({ brokers: 1, settings }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1]] });
      const disk = simulation.disk('broker-1');
      disk.failNext('write', `/data/${TOPIC}-0`, 'io');
      await expect(write(world, ['lost'])).rejects.toThrow();
      disk.failAll('write', '/data/hard-state', 'no-space');
      await pause(simulation, 10_000);
      await cluster.stopBroker(1);
    });
  });

  test('does not bring back a deleted topic when an earlier repair of the metadata log finishes late', async () => {
    const settings = { 'journal.bytes': 0 };
    await inWorld({ brokers: 3, settings }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
      await cluster.stopBroker(2);
      await cluster.startBroker(2);
      const { replicas } = cluster.node(2);
      const { fetchFromOtherReplicas } = replicas;
      let asked = 0;
      replicas.fetchFromOtherReplicas = async (...missing) => {
        asked += 1;
        // Delay only the first fetch from the other replicas.
        if (asked === 1) await pause(simulation, 15_000);
        return fetchFromOtherReplicas(...missing);
      };
      const disk = simulation.disk('broker-2');
      disk.failAll('read', '/data/__cluster_metadata-0', 'io');
      await pause(simulation, 1000);
      expect(asked).toBe(1);
      disk.clearFaults();
      disk.failNext('write', '/data/__cluster_metadata-0', 'io');
      await cluster.broker(1).deleteTopic(TOPIC);
      await pause(simulation, 10_000);
      expect(await cluster.broker(2).describeTopics()).toEqual([]);
      await pause(simulation, 20_000);
      expect(await cluster.broker(2).describeTopics()).toEqual([]);
    });
  });
});

test('a replica whose log is unreadable at startup recovers all records once the disk works again', async () => {
  const settings = { 'journal.bytes': 0 };
  await inWorld({ brokers: 3, settings, virtualMsMax: 600_000 }, async (world) => {
    const { cluster, simulation } = world;
    await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
    await write(world, numbered(20));
    cluster.kill(3, 'power');
    const disk = simulation.disk('broker-3');
    disk.failAll('read', LOG, 'io');
    await cluster.startBroker(3);
    await pause(simulation, 40_000);
    disk.clearFaults();
    await pause(simulation, 30_000);
    expect(cluster.node(3).readiness()).toEqual([]);
    await lead(world, 3);
    expect(await readAll(cluster.broker(3), TOPIC)).toEqual(numbered(20));
  });
});

test('the cluster recovers fully after all brokers run out of file descriptors for a few seconds', async () => {
  const settings = { 'journal.bytes': 0, 'log.segment.bytes': 1024 * 1024 };
  await inWorld({ brokers: 3, settings }, async (world) => {
    const { cluster, simulation } = world;
    await cluster.broker(1).createTopic({ name: TOPIC, partitionCount: 5, replicationFactor: 3 });
    const disks = [1, 2, 3].map((id) => simulation.disk(`broker-${id}`));
    for (const disk of disks) disk.failAll('open', '/data', 'too-many-files');
    for (const disk of disks) disk.failAll('syncDirectory', '/data', 'too-many-files');
    const writes = Promise.all(
      [0, 1, 2, 3, 4].map((partition) => write(world, numbered(3), { partition })),
    );
    await pause(simulation, 3000);
    expect(cluster.node(1).readiness().join()).toContain('no file can be opened');
    for (const disk of disks) disk.clearFaults();
    await writes.catch(() => undefined);
    await pause(simulation, 3000);
    for (const partition of [0, 1, 2, 3, 4]) await write(world, ['later'], { partition });
    for (const { replicas } of cluster.nodes) expect(replicas.failures.count).toBe(0);
    expect((await readAll(cluster.broker(1), TOPIC, 4)).at(-1)).toBe('later');
  });
});
