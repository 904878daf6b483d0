// Goal: compaction limits the size of a busy log, even on a disk with little free space. It also
// does not prevent retention from deleting old keys.
// Method: complete simulated brokers that compact on their own schedule, while a producer keeps
// writing.
import { expect, test } from 'vitest';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { begin, HOUR_MS, recordsOf, SETTINGS, write } from '../../support/compacted-topic.ts';
import { inWorld, keyedBatchOf, pause } from '../../support/sim-broker.ts';

const ONE_BROKER = {
  brokers: 1,
  settings: { ...SETTINGS, 'journal.bytes': 0 },
  virtualMsMax: HOUR_MS,
};
const KIB = 1024;

test('compaction limits the size of a log even if the log rolls ten segments per second', () =>
  inWorld(ONE_BROKER, async (world) => {
    const replica = (await begin(world, [1]))(1);
    let largest = 0;
    for (let n = 0; n < 200; n += 1) {
      await write(world, { [`k${n % 3}`]: 'x'.repeat(3000) });
      await pause(world.simulation, 100);
      largest = Math.max(largest, replica.log.rewriter.closed.length);
    }
    expect(largest).toBeLessThan(40);
  }));

test('two logs that always need compaction do not starve a third log', () => {
  const settings = { ...ONE_BROKER.settings, 'log.cleaner.io.max.bytes.per.second': 20_000 };
  return inWorld({ ...ONE_BROKER, settings }, async (world) => {
    const broker = world.cluster.broker(1);
    const replica = (await begin(world, [1], { 'max.compaction.lag.ms': '1000' }))(1);
    await write(world, { a: 'old', large: 'x'.repeat(5000) });
    await pause(world.simulation, 5000);
    const configs = { 'cleanup.policy': 'compact', 'segment.bytes': '4096' };
    await broker.createTopic({ name: 'busy', placed: [[1], [1]], configs });
    for (let n = 0; n < 60; n += 1) {
      for (const partition of [0, 1]) {
        const records = keyedBatchOf(['hot', 'x'.repeat(3000)]);
        await broker.produce({ topic: 'busy', partition, acks: -1, timeoutMs: 5000, records });
      }
      if (n === 20) await write(world, { a: 'new' });
      await pause(world.simulation, 500);
    }
    expect(await recordsOf(replica)).not.toContainEqual(['a', 'old']);
  });
});

test('compaction removes old values fast enough that a disk with little free space does not fill up', () => {
  const settings = { ...SETTINGS, 'journal.bytes': 0, 'disk.reserve.bytes': 0 };
  return inWorld({ ...ONE_BROKER, settings }, async (world) => {
    const replica = (await begin(world, [1], { 'segment.bytes': String(256 * KIB) }))(1);
    world.simulation.disk(hostOf(1)).limitFreeBytes(600 * KIB);
    for (let n = 0; n < 60; n += 1) {
      await write(world, { a: 'x'.repeat(20 * KIB) });
      await pause(world.simulation, 500);
    }
    expect(replica.highWatermark).toBe(60);
  });
});

test('compaction frees a disk that is already full of old values', () => {
  const settings = {
    'log.cleaner.backoff.ms': 30_000,
    'journal.bytes': 0,
    'disk.reserve.bytes': 128 * KIB,
  };
  return inWorld({ ...ONE_BROKER, settings }, async (world) => {
    const replica = (await begin(world, [1], { 'segment.bytes': String(64 * KIB) }))(1);
    await pause(world.simulation, 3000);
    world.simulation.disk(hostOf(1)).limitFreeBytes(600 * KIB);
    while (replica.log.obstacle === undefined) {
      await write(world, { a: 'x'.repeat(10 * KIB) }).catch(() => undefined);
    }
    await pause(world.simulation, 40_000);
    expect(replica.log.obstacle).toBeUndefined();
    await write(world, { a: 'last' });
  });
});

test('with cleanup.policy=compact,delete, retention deletes an old key even though other keys are written continuously', () =>
  inWorld(ONE_BROKER, async (world) => {
    const configs = {
      'cleanup.policy': 'compact,delete',
      'retention.ms': '30000',
      'segment.ms': '2000',
      'min.cleanable.dirty.ratio': '0',
    };
    const replica = (await begin(world, [1], configs))(1);
    const clock = world.simulation.clock(hostOf(1));
    await write(world, { once: 'x' }, Math.floor(clock.now()));
    for (let second = 0; second < 45; second += 1) {
      await write(world, { hot: 'x' }, Math.floor(clock.now()));
      await pause(world.simulation, 1000);
    }
    await replica.producers!.enforceRetention(clock.now(), replica.commitIndex);
    expect(new Set((await recordsOf(replica)).map(([key]) => key))).toEqual(new Set(['hot']));
  }));
