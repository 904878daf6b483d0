// Goal: an idle partition keeps its acknowledged records when a power failure coincides with one
// damaged or missing file.
// Method: three simulated brokers. Broker 3 is down while the records are written. Brokers 1 and 2
// then lose power, and broker 1 restarts with a damaged or missing segment.
import { expect, test } from 'vitest';
import type { SimDisk } from '../../../src/sim/sim-disk.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { batchOf, inWorld, pause, readAll, type World } from '../../support/sim-broker.ts';

const SEGMENT = '/data/quiet-0/00000000000000000000.log';
const RECORDS = Array.from({ length: 50 }, (_, n) => `record ${n}`);

async function write(world: World, topic: string, value: string): Promise<void> {
  const request = { topic, partition: 0, acks: -1 as const, timeoutMs: 5000 };
  await world.cluster.broker(1).produce({ ...request, records: batchOf(value) });
}

/**
 * Writes enough to the `busy` topic that the journal (the broker's shared write-ahead log) discards
 * its copy of the `quiet` topic's records.
 */
async function beBusy(world: World): Promise<void> {
  for (let n = 0; n < 40; n += 1) await write(world, 'busy', 'x'.repeat(9000));
  await pause(world.simulation, 12_000);
}

test.each<[string, (disk: SimDisk) => Promise<void>]>([
  ['a flipped bit in its first records', async (disk) => disk.corrupt(SEGMENT, 401)],
  ['the loss of its file', (disk) => disk.remove(SEGMENT)],
])(
  "a partition with little traffic loses no records when one replica's segment is damaged (by %s)",
  async (_what, damage) => {
    const settingsOf = () => ({ 'journal.bytes': 100_000 });
    await inWorld({ brokers: 3, settingsOf }, async (world) => {
      const { cluster, simulation } = world;
      const placed = [[1, 2, 3]];
      for (const name of ['quiet', 'busy']) await cluster.broker(1).createTopic({ name, placed });
      await pause(simulation, 1000);
      await cluster.stopBroker(3);
      for (const value of RECORDS) await write(world, 'quiet', value);
      await pause(simulation, 12_000);
      await beBusy(world);
      for (const id of [1, 2]) cluster.kill(id, 'power');
      await damage(simulation.disk(hostOf(1)));
      await Promise.all([cluster.startBroker(1), cluster.startBroker(3)]);
      await pause(simulation, 10_000);
      await cluster.startBroker(2);
      await pause(simulation, 10_000);
      for (const id of cluster.ids) {
        expect(await readAll(cluster.broker(id), 'quiet')).toEqual(RECORDS);
      }
    });
  },
);
