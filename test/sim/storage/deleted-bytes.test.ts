// Goal: the bytes of deleted records leave every file of an idle broker.
// Method: simulated brokers, whose disks are searched for a value after some hours.
import { expect, test } from 'vitest';
import { DATA_DIRECTORY, hostOf } from '../../../src/sim/sim-cluster.ts';
import { readWholeFile } from '../../../src/storage/disk/checksummed-binary-file.ts';
import { batchOf, inWorld, pause, readAll, type World } from '../../support/sim-broker.ts';

const SECRET = 'a value to forget';
const HOUR = 3_600_000;
const TP = { topic: 't', partition: 0 };
const OPTIONS = { brokers: 1, virtualMsMax: 100 * HOUR, settings: { 'journal.bytes': 1 << 20 } };

async function write({ cluster }: World, topic: string, value: string): Promise<void> {
  const request = { topic, partition: 0, acks: -1, timeoutMs: 5000 } as const;
  await cluster.broker(1).produce({ ...request, records: batchOf(value) });
}

async function filesWithSecret(world: World, directory = DATA_DIRECTORY): Promise<string[]> {
  const disk = world.simulation.disk(hostOf(1));
  const found: string[] = [];
  for (const { name, kind } of await disk.list(directory)) {
    const path = `${directory}/${name}`;
    if (kind === 'directory') found.push(...(await filesWithSecret(world, path)));
    else if (Buffer.from((await readWholeFile(disk, path)) ?? []).includes(SECRET))
      found.push(path);
  }
  return found;
}

async function idle({ simulation }: World, hours: number): Promise<void> {
  for (let hour = 0; hour < hours; hour += 1) {
    simulation.skip(HOUR);
    await pause(simulation, 12_000);
  }
}

test.each([
  ['deleted', 'the current file', 0],
  ['trimmed', 'the current file', 0],
  ['deleted', 'the spare', 30],
])('a record of a %s topic leaves %s of the journal', (how, where, laterWrites) =>
  inWorld(OPTIONS, async (world) => {
    const { cluster, simulation } = world;
    const broker = cluster.broker(1);
    for (const name of ['t', 'other']) await broker.createTopic({ name, placed: [[1]] });
    await write(world, 't', SECRET);
    await write(world, 'other', 'first');
    for (let n = 0; n < laterWrites; n += 1) await write(world, 'other', 'x'.repeat(20_000));
    if (how === 'deleted') await broker.deleteTopic('t');
    else await broker.deleteRecords({ ...TP, beforeOffset: 1 });
    await pause(simulation, 15_000);
    expect(await filesWithSecret(world)).toEqual([
      expect.stringMatching(where === 'the spare' ? /journal.spare/ : /journal.\d/),
    ]);
    await idle(world, 2);
    expect(await filesWithSecret(world)).toEqual([]);

    await write(world, 'other', 'last');
    cluster.kill(1, 'power');
    await cluster.startBroker(1);
    await pause(simulation, 5000);
    expect(await readAll(cluster.broker(1), 'other', 0, 0)).toHaveLength(laterWrites + 2);
  }),
);

test('a broker starts after a power loss while its journal has no file', () =>
  inWorld(OPTIONS, async (world) => {
    const { cluster, simulation } = world;
    await cluster.broker(1).createTopic({ name: 't', placed: [[1]] });
    await write(world, 't', 'kept');
    await idle(world, 2);
    expect(await simulation.disk(hostOf(1)).list(`${DATA_DIRECTORY}/journal`)).toEqual([]);
    cluster.kill(1, 'power');
    await cluster.startBroker(1);
    await pause(simulation, 5000);
    expect(await readAll(cluster.broker(1), 't', 0, 0)).toHaveLength(1);
  }));
