// Goal: a replica of a compacted topic can repair a corrupt disk block, even if the other replicas
// have already compacted away some of the block's records.
// Method: simulated brokers. The damaged replica is stopped while the others compact.
import { expect, test } from 'vitest';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { begin, HOUR_MS, recordsOf, SETTINGS, write } from '../../support/compacted-topic.ts';
import { inWorld, pause } from '../../support/sim-broker.ts';

const FIRST_SEGMENT = '/data/table-0/00000000000000000000.log';

test("a corrupt disk block that spans two intervals of a segment's offset index is repaired, and compaction resumes", () => {
  const settings = { ...SETTINGS, 'log.cleaner.backoff.ms': 5000, 'journal.bytes': 0 };
  return inWorld({ brokers: 3, settings, virtualMsMax: HOUR_MS }, async (world) => {
    const { cluster, simulation } = world;
    const configs = {
      'segment.bytes': '32768',
      'segment.ms': '10000',
      'min.cleanable.dirty.ratio': '0',
    };
    const replica = await begin(world, [1, 2, 3], configs);
    for (let n = 0; n < 40; n += 1) await write(world, { [`k${n % 10}`]: `${n}`.padEnd(900) });
    await pause(simulation, 200);
    await cluster.stopBroker(3);
    for (let at = 8192; at < 12_288; at += 1) simulation.disk(hostOf(3)).corrupt(FIRST_SEGMENT, at);
    await pause(simulation, 20_000);
    await cluster.startBroker(3);
    await pause(simulation, 40_000);
    expect(replica(3).repairs.obstacle).toBeUndefined();
    expect(await recordsOf(replica(3))).toEqual(await recordsOf(replica(1)));
    expect(replica(3).compaction.cleanEnd).toBe(40);
  });
});

test('compaction resumes soon after a corrupt segment is repaired, even if the first repair attempt failed because the other replicas were down', () => {
  const settings = { ...SETTINGS, 'log.cleaner.backoff.ms': 5000, 'journal.bytes': 0 };
  // Use five brokers, so that the metadata partition still has a quorum while brokers 2 and 3 are
  // down.
  return inWorld({ brokers: 5, settings, virtualMsMax: HOUR_MS }, async (world) => {
    const { cluster, simulation } = world;
    const replica = await begin(world, [1, 2, 3], { 'segment.bytes': '32768' });
    for (let n = 0; n < 40; n += 1) await write(world, { [`k${n % 10}`]: `${n}`.padEnd(900) });
    await pause(simulation, 200);
    for (const id of [2, 3]) cluster.kill(id);
    simulation.disk(hostOf(1)).corrupt(FIRST_SEGMENT, 8192);
    await pause(simulation, 10_000);
    expect(replica(1).repairs.obstacle).toBeDefined();
    for (const id of [2, 3]) await cluster.startBroker(id);
    await pause(simulation, 20_000);
    expect(replica(1).compaction.status?.obstacle).toBeUndefined();
    expect(replica(1).compaction.cleanEnd).toBeGreaterThan(0);
  });
});
