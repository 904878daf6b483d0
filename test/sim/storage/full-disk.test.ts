// Goal: a broker recovers from a full disk by itself. Retention, topic deletion and restarts work
// without an operator freeing space first.
// Method: simulated brokers whose disks have no free space. Only space that is deleted or truncated
// becomes available again.
import { describe, expect, test } from 'vitest';
import type { SimCluster } from '../../../src/sim/sim-cluster.ts';
import type { Simulation } from '../../../src/sim/simulation.ts';
import { batchOf, inWorld, leaderOf, pause, readAll } from '../../support/sim-broker.ts';

const TOPIC = 'orders';
const SHAPE = {
  name: TOPIC,
  partitionCount: 2,
  replicationFactor: 3,
  configs: { 'segment.bytes': '20000', 'retention.ms': '-1' },
};
const SETTINGS = { 'log.retention.check.interval.ms': 1000 };
/**
 * How long to wait until the records have been written to their partitions' segment files and the
 * broker has reserved its emergency disk space.
 */
const SETTLED_MS = 12_000;

function write(value: string, topic = TOPIC, partition = 0) {
  const records = batchOf(value);
  return { topic, partition, acks: -1 as const, records, timeoutMs: 3000 };
}

/** Writes much more than the disk reserve, and then leaves no free space. */
async function fillUp(simulation: Simulation, cluster: SimCluster, ids = cluster.ids) {
  const { broker } = { broker: cluster.broker(1) };
  await broker.createTopic(SHAPE);
  for (let n = 0; n < 40; n += 1) {
    await Promise.all([0, 1].map((at) => broker.produce(write(`${n} `.repeat(6000), TOPIC, at))));
  }
  await pause(simulation, SETTLED_MS);
  for (const id of ids) simulation.disk(`broker-${id}`).isFull = true;
}

/** Writes until a write is rejected. */
async function writeUntilRefused(cluster: SimCluster, id = 1): Promise<void> {
  for (let n = 0; ; n += 1) {
    try {
      await cluster.broker(id).produce(write('x'.repeat(3000), TOPIC, n % 2));
    } catch {
      return;
    }
  }
}

/** Returns the seconds until a write was accepted. */
async function secondsUntilWritten(
  simulation: Simulation,
  cluster: SimCluster,
  topic = TOPIC,
): Promise<number> {
  for (let seconds = 0; seconds < 300; seconds += 1) {
    const written = cluster.broker(1).produce(write('after', topic));
    if (
      await written.then(
        () => true,
        () => false,
      )
    )
      return seconds;
    await pause(simulation, 1000);
  }
  return Number.POSITIVE_INFINITY;
}

describe('while the disks of all brokers are full', () => {
  const options = { brokers: 3, settings: SETTINGS, virtualMsMax: 900_000 };

  test('lowering retention.ms frees disk space, so that writes succeed again and the cluster becomes healthy', async () => {
    await inWorld(options, async ({ simulation, cluster }) => {
      await fillUp(simulation, cluster);
      await writeUntilRefused(cluster);
      await pause(simulation, 20_000);
      await cluster.broker(2).alterTopicConfig(TOPIC, { 'retention.ms': '1000' });
      expect(await secondsUntilWritten(simulation, cluster)).toBeLessThan(20);
      await pause(simulation, 10_000);
      expect((await cluster.broker(1).clusterHealth()).reasons).toEqual([]);
    });
  });

  test.each([
    ['has expired', 1000],
    ['expires soon', 40_000],
  ])(
    'lowering retention.ms lets writes resume without waiting for the periodic retention check (case: the data %s)',
    async (_, ms) => {
      await inWorld({ ...options, settings: {} }, async ({ simulation, cluster }) => {
        await fillUp(simulation, cluster);
        await writeUntilRefused(cluster);
        await cluster.broker(2).alterTopicConfig(TOPIC, { 'retention.ms': String(ms) });
        expect(await secondsUntilWritten(simulation, cluster)).toBeLessThan(10 + ms / 1000);
      });
    },
  );

  test('deleting a topic frees space, and writes to other topics resume', async () => {
    await inWorld(options, async ({ simulation, cluster }) => {
      await cluster.broker(1).createTopic({ ...SHAPE, name: 'other' });
      await fillUp(simulation, cluster);
      await writeUntilRefused(cluster);
      await pause(simulation, 20_000);
      await cluster.broker(2).deleteTopic(TOPIC);
      expect(await secondsUntilWritten(simulation, cluster, 'other')).toBeLessThan(20);
      for (const id of cluster.ids) {
        expect(simulation.disk(`broker-${id}`).describe().join()).not.toContain(`${TOPIC}-`);
      }
    });
  });

  test.each(['process', 'power'] as const)(
    'the brokers restart after a crash (%s failure), serve reads, and accept writes again once retention has freed space',
    async (kind) => {
      await inWorld(options, async ({ simulation, cluster }) => {
        await fillUp(simulation, cluster);
        await writeUntilRefused(cluster);
        for (const id of cluster.ids) cluster.kill(id, kind);
        await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
        await pause(simulation, 10_000);
        expect((await readAll(cluster.broker(1), TOPIC))[0]).toMatch(/^0 0/);
        // Fill the disks again, because the restart freed the space that the write-ahead journal
        // had preallocated.
        await writeUntilRefused(cluster);
        await cluster.broker(1).alterTopicConfig(TOPIC, { 'retention.ms': '1000' });
        expect(await secondsUntilWritten(simulation, cluster)).toBeLessThan(20);
      });
    },
  );
});

test("writes continue after the leader's disk fills up while a follower is restarting, because two of the three brokers still have space", async () => {
  await inWorld({ brokers: 3, settings: SETTINGS, virtualMsMax: 900_000 }, async (world) => {
    const { simulation, cluster } = world;
    await fillUp(simulation, cluster, []);
    const leader = (await leaderOf(cluster.broker(1), TOPIC))!;
    const [other, restarted] = cluster.ids.filter((id) => id !== leader) as [number, number];
    await cluster.stopBroker(restarted);
    simulation.disk(`broker-${leader}`).isFull = true;
    await cluster
      .broker(other)
      .produce(write('x'.repeat(3000)))
      .catch(() => undefined);
    await cluster.startBroker(restarted);
    await pause(simulation, 30_000);
    await cluster.broker(other).produce(write('after'));
    expect((await readAll(cluster.broker(restarted), TOPIC)).at(-1)).toBe('after');
  });
});
