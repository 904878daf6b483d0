// Goal: if there are more groups than can be reported, those with the highest lag are reported and
// the others are counted.
import { expect, test } from 'vitest';
import { GroupLagView } from '../../../../src/features/groups/group-lag-view.ts';
import type { GroupRouter } from '../../../../src/features/groups/group-router.ts';
import type { LogEnds } from '../../../../src/cluster/replicas/log-ends.ts';
import { GroupImage } from '../../../../src/features/groups/state/group-image.ts';
import {
  encodeOffsetKey,
  encodeOffsetValue,
} from '../../../../src/features/groups/state/records.ts';
import { ShareImage } from '../../../../src/features/groups/state/share/share-image.ts';

const clock = { now: () => 0, monotonic: () => 0, setTimer: () => ({ cancel: () => undefined }) };
const NO_IDLE_GROUPS = { of: () => ({ groupIds: new Set() }) as never };

function viewOf(groups: number, idle = NO_IDLE_GROUPS): GroupLagView {
  const image = {
    shares: new ShareImage(),
    groupIds: Array.from({ length: groups }, (_, n) => `group-${n}`),
    topicsOf: () => [],
    offsetsOf: (groupId: string) => [
      { groupId, topic: 'orders', partition: 0, offset: groups - Number(groupId.slice(6)) },
    ],
  };
  const shards = [{ activeCoordinator: { assignedTo: () => [] }, image }];
  const logs = { watch: () => groups } as unknown as LogEnds;
  const tails = { lag: (_: unknown, from: number, end: number) => end - from };
  return new GroupLagView({ runtime: { shards } } as unknown as GroupRouter, {
    logs,
    tails,
    retries: { dueEnd: (_groupId, _tp, { end }) => end, ofSources: () => [] },
    date: () => 0,
    clock,
    idle,
    partitionCountOf: () => 1,
  });
}

test('the lag of every group is reported if there are only a few groups', () => {
  const { shown, omitted } = viewOf(3).read();
  expect(shown.map(({ groupId, records }) => [groupId, records])).toEqual([
    ['group-0', 0],
    ['group-1', 1],
    ['group-2', 2],
  ]);
  expect(omitted).toBe(0);
});

test.each([12_000, 70_000])(
  'with %d groups, the lag metrics report 10,000 groups and the number of omitted groups',
  (groups) => {
    const { shown, omitted } = viewOf(groups).read();
    expect(shown).toHaveLength(10_000);
    expect(omitted).toBe(groups - 10_000);
    expect(shown[0]!.records).toBe(groups - 1);
    expect(shown.at(-1)!.records).toBe(groups - 10_000);
  },
);

test('when there are too many partitions to report lag for, those with a committed offset are reported first', () => {
  const shardOf = (groupIds: readonly string[], topic: string) => {
    const image = new GroupImage();
    const value = encodeOffsetValue({ offset: 0, metadata: '', committedAtMs: 0 });
    for (const groupId of groupIds) {
      image.replay(encodeOffsetKey({ groupId, topic, partition: 0 }), value);
    }
    return { activeCoordinator: { assignedTo: () => [] }, image };
  };
  const idle = Array.from({ length: 500 }, (_, n) => `idle-${n}`);
  const shards = [shardOf(idle, 'wide'), shardOf(['billing'], 'orders')];
  let lookups = 0;
  const { image } = shards[0]!;
  const offset = image.offset.bind(image);
  image.offset = (...args) => {
    lookups += 1;
    return offset(...args);
  };
  const { shown, omitted } = new GroupLagView({ runtime: { shards } } as unknown as GroupRouter, {
    logs: { watch: ({ topic }: { topic: string }) => (topic === 'orders' ? 7 : 0) } as never,
    tails: { lag: (_, from, end) => end - from },
    retries: { dueEnd: (_groupId, _tp, { end }) => end, ofSources: () => [] },
    date: () => 0,
    clock,
    idle: NO_IDLE_GROUPS,
    partitionCountOf: (topic) => (topic === 'wide' ? 1000 : 1),
  }).read();
  expect.soft(shown[0]).toMatchObject({ groupId: 'billing', records: 7 });
  expect.soft(lookups).toBeLessThan(60_000);
  expect(shown.length + omitted).toBe(500 * 1000 + 1);
});

test('an idle group has no lag metric, and does not count as omitted', () => {
  const idle = { of: () => ({ groupIds: new Set(['group-1']) }) as never };
  const { shown, omitted } = viewOf(3, idle).read();
  expect([shown.map(({ groupId }) => groupId), omitted]).toEqual([['group-0', 'group-2'], 0]);
});
