// Goal: a record stays for `retention.ms` after its write, whatever its timestamp, and every replica
// deletes it then, however late it got its copy.
// Method: simulated brokers, whose log start offsets are read shortly before and after that time.
import { expect, test } from 'vitest';
import { movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';

const MINUTE = 60_000;
const RETENTION_MS = 10 * MINUTE;
const TP = { topic: 't', partition: 0 };
const OPTIONS = {
  brokers: 3,
  virtualMsMax: 30 * MINUTE,
  settings: { 'log.retention.check.interval.ms': 5000 },
};
const AGES = [
  ['current timestamps', 0],
  ['timestamps of a year ago', 365 * 24 * 60 * MINUTE],
] as const;

/** Returns a function that waits until the records have that age. */
async function write({ cluster, simulation }: World, ageMs: number, valueBytes = 100) {
  const configs = { 'retention.ms': String(RETENTION_MS) };
  await cluster.broker(1).createTopic({ name: 't', placed: [[1, 2, 3]], configs });
  for (let n = 0; n < 3; n += 1) {
    const builder = new BatchBuilder();
    const timestampMs = Math.floor(simulation.clock('cli').now()) - ageMs;
    builder.append({ key: null, value: new Uint8Array(valueBytes), timestampMs });
    await cluster
      .broker(1)
      .produce({ ...TP, acks: -1, records: builder.finish(), timeoutMs: 10_000 });
  }
  const writtenMs = simulation.now;
  return (ms: number) => pause(simulation, writtenMs + ms - simulation.now);
}

function ranges({ cluster }: World): string[] {
  return cluster.nodes
    .flatMap((node) => [...node.replicas.allReplicas()])
    .filter(({ options }) => options.name === 't/0')
    .map(({ log }) => `${log.logStartOffset}-${log.lastPosition.nextOffset}`);
}

async function expectDeletionOnTime(world: World, until: (ms: number) => Promise<void>) {
  await until(RETENTION_MS - 5000);
  expect(ranges(world)).toEqual(['0-3', '0-3', '0-3']);
  await until(RETENTION_MS + 15_000);
  expect(ranges(world)).toEqual(['3-3', '3-3', '3-3']);
}

test.each([
  ['the journal', 0],
  ['a segment', 15_000],
])('old records stay after a power loss while they are in %s', async (_, afterMs) => {
  await inWorld(OPTIONS, async (world) => {
    const { cluster } = world;
    const until = await write(world, AGES[1][1]);
    await until(afterMs);
    for (const id of cluster.ids) cluster.kill(id, 'power');
    await until(2 * MINUTE);
    await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
    await expectDeletionOnTime(world, until);
  });
});

test.each(AGES)('a follower that catches up late deletes %s with the others', async (_, ageMs) => {
  await inWorld(OPTIONS, async (world) => {
    const { cluster } = world;
    cluster.kill(3);
    const until = await write(world, ageMs);
    await until(4 * MINUTE);
    await cluster.startBroker(3);
    await expectDeletionOnTime(world, until);
  });
});

test.each(AGES)('a moved replica deletes %s with the others', async (_, ageMs) => {
  await inWorld(OPTIONS, async (world) => {
    const { cluster } = world;
    const until = await write(world, ageMs, 200_000);
    await until(2 * MINUTE);
    // The leader then has to read the times from its files.
    for (const id of cluster.ids) cluster.kill(id, 'power');
    await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
    await cluster.join(4);
    await until(4 * MINUTE);
    await cluster
      .broker(1)
      .ask(movePartitions, { moves: [{ ...TP, replicas: [1, 2, 4] }], reason: 'test' });
    await expectDeletionOnTime(world, until);
  });
});
