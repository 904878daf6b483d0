// Goal: compaction that cannot keep up says so, and no log's status waits for another log's pass.
// Method: a simulated broker whose compaction has a rate limit below the rate of the writes.
import { expect, test } from 'vitest';
import { partitionSizes } from '../../../src/broker/admin-operations/describe-topic-sizes.ts';
import { inWorld, keyedBatchOf, pause, type World } from '../../support/sim-broker.ts';

const OPTIONS = {
  brokers: 1,
  virtualMsMax: 3_600_000,
  settings: { 'log.cleaner.io.max.bytes.per.second': 20_000, 'default.replication.factor': 1 },
};
/** It closes the segments, whose size stays the default. */
const CONFIGS = { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '2000' };

async function write({ cluster, simulation }: World, topic: string, seconds: number) {
  for (let n = 0; n < seconds; n += 1) {
    const records = keyedBatchOf(['key', 'x'.repeat(40_000)]);
    await cluster.broker(1).produce({ topic, partition: 0, acks: -1, records, timeoutMs: 3000 });
    await pause(simulation, 1000);
  }
}

async function statusOf({ cluster }: World, topic: string) {
  return (await partitionSizes(cluster.broker(1), topic)).sizes[0]!.compaction;
}

test('health reports a backlog that grows from pass to pass, until compaction has caught up', () =>
  inWorld(OPTIONS, async (world) => {
    const broker = world.cluster.broker(1);
    await broker.createTopic({ name: 'busy', configs: CONFIGS });
    await write(world, 'busy', 80);
    expect(await statusOf(world, 'busy')).toMatchObject({ isBehind: true });
    expect((await broker.clusterHealth()).reasons.join()).toContain(
      'busy/0: records arrive faster',
    );
    await pause(world.simulation, 500_000);
    expect((await broker.clusterHealth()).reasons).toEqual([]);
  }));

test('the status of a log is current while another log has a slow pass', () =>
  inWorld(OPTIONS, async (world) => {
    for (const name of ['slow', 'other'])
      await world.cluster.broker(1).createTopic({ name, configs: CONFIGS });
    await write(world, 'slow', 10);
    await pause(world.simulation, 8000);
    await write(world, 'other', 10);
    expect(await statusOf(world, 'other')).toMatchObject({ dirtyShare: 1 });
  }));
