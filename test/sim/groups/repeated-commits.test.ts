// Goal: a group's description shows the time of its latest offset commit. This holds even if the
// commit repeats the previous offset, in which case nothing is written to the log.
// Method: one simulated broker, and a client that commits the offsets of two partitions
// periodically, as the Java consumer does.
import { expect, test } from 'vitest';
import { viewGroup } from '../../../src/broker/diagnostics/groups/group-view.ts';
import { commitOf } from '../../support/group-member.ts';
import { GROUP, TOPIC, withCoordinator } from '../../support/group-world.ts';
import { inWorld, pause } from '../../support/sim-broker.ts';

const INTERVAL_MS = 5000;

test('when a group commits the same offset repeatedly, its description shows the time of the latest commit', async () => {
  await inWorld({ brokers: 1 }, async (world) => {
    await withCoordinator(world);
    const broker = world.cluster.broker(1);
    const commit = commitOf(GROUP, TOPIC, 0);
    const offsets = [0, 1].map((partition) => ({ ...commit.offsets[0], partition }));
    for (let commits = 0; commits < 5; commits += 1) {
      await pause(world.simulation, INTERVAL_MS);
      await broker.group({ ...commit, offsets });
    }
    const { signs, partitions } = (await viewGroup(broker, GROUP))!;
    const committed = partitions.filter(({ offset }) => offset !== undefined);
    const ages = committed.map(({ committedAtMs }) => signs!.atMs - committedAtMs!);
    expect(ages).toHaveLength(2);
    expect(Math.max(...ages)).toBeLessThan(INTERVAL_MS);
  });
});
