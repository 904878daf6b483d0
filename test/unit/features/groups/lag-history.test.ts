// Goal: the lag history shows whether a group is keeping up, and sampling the lag stays cheap.
// Method: the test controls the committed offsets, the log end offsets and the clock.
import { expect, it } from 'vitest';
import type { GroupShard } from '../../../../src/features/groups/group-shard.ts';
import { LagHistory } from '../../../../src/features/groups/lag-history.ts';
import type { ActiveGroupCoordinator } from '../../../../src/features/groups/active-group-coordinator.ts';
import type { LogEnd } from '../../../../src/cluster/replicas/log-ends.ts';
import { GroupImage } from '../../../../src/features/groups/state/group-image.ts';
import {
  encodeOffsetKey,
  encodeOffsetValue,
} from '../../../../src/features/groups/state/records.ts';
import type { TopicPartition } from '../../../../src/model/topic-partition.ts';

const STEP_MS = 10_000;

class World {
  nowMs = 1_700_000_000_000;
  end = 10;
  asked = 0;
  assigned = 1;
  isEndKnown = true;
  readonly image = new GroupImage();
  readonly history = new LagHistory({
    logs: {
      load: () => undefined,
      get: (tp, end) => (this.isEndKnown ? this.lookUp(tp, end) : undefined),
    },
    tails: { lag: (_tp, from, end) => Math.max(0, end - from) },
    retries: { dueEnd: (_groupId, _tp, { end }) => end, ofSources: () => [] },
    date: () => 0,
    partitionCountOf: () => (this.isEndKnown ? 0 : 2),
  });
  readonly activeCoordinator = {
    nowMs: () => this.nowMs,
    assignedTo: (groupId: string) =>
      Array.from({ length: this.assigned }, (_, at) => ({
        groupId,
        topic: 't',
        partition: at + 1,
      })),
  } as unknown as ActiveGroupCoordinator;
  readonly shard = { image: this.image, activeCoordinator: this.activeCoordinator } as GroupShard;

  commit(groupId: string, offset: number): void {
    const value = encodeOffsetValue({ offset, metadata: '', committedAtMs: this.nowMs });
    this.image.replay(encodeOffsetKey({ groupId, topic: 't', partition: 0 }), value);
    this.history.committed(groupId, this.shard, this.activeCoordinator);
  }

  private lookUp(_tp: TopicPartition, end: LogEnd): number {
    this.asked += 1;
    return end === 'latest' ? this.end : 0;
  }
}

it('samples the lag of a group at most every 10 s, however often the group commits, and reports the lag trend', () => {
  const world = new World();
  world.commit('g', 4);
  const { asked } = world;
  for (let at = 0; at < 100; at += 1) world.commit('g', 4);
  expect(world.asked).toBe(asked);
  world.nowMs += STEP_MS;
  world.end = 30;
  const lags = world.history.list(['g', 'h'], world.shard, world.activeCoordinator);
  // Partition 1 is assigned but has no committed offset, so all 30 of its records count as lag.
  expect(lags.get('g')).toEqual({ lag: 26 + 30, trend: 'growing' });
  expect(lags.get('h')).toEqual({ lag: 30 });
  expect(world.history.describe('g', world.shard, world.activeCoordinator)).toMatchObject([
    { partition: 0, committedAtMs: world.nowMs - STEP_MS, samples: [{ lag: 6 }, { lag: 26 }] },
    { partition: 1, samples: [{ lag: 10 }, { lag: 30 }] },
  ]);
});

it("describing a group's lag returns the current value without storing it in the lag history", () => {
  const world = new World();
  world.commit('g', 4);
  for (let at = 1; at <= 5; at += 1) {
    world.nowMs += 1000;
    world.end = 10 + at;
    const [first] = world.history.describe('g', world.shard, world.activeCoordinator);
    expect(first!.samples).toEqual([{ atMs: world.nowMs, lag: 6 + at }]);
  }
});

it('the reported lag reflects an offset that was just committed, without waiting for the next sample', () => {
  const world = new World();
  world.assigned = 0;
  world.commit('g', 4);
  expect(world.history.list(['g'], world.shard, world.activeCoordinator).get('g')).toEqual({
    lag: 6,
  });
  world.commit('g', 10);
  expect(world.history.list(['g'], world.shard, world.activeCoordinator).get('g')).toEqual({
    lag: 0,
  });
});

it("a group's lag trend is reported even if the log end offset was unknown during some offset commits", () => {
  const world = new World();
  for (let at = 0; at < 6; at += 1) {
    world.isEndKnown = at % 2 === 0;
    world.end = 10 * (at + 1);
    world.commit('g', 4);
    world.nowMs += STEP_MS;
  }
  world.isEndKnown = true;
  const [lag] = world.history.list(['g'], world.shard, world.activeCoordinator).values();
  expect(lag).toEqual({ lag: 56 + 60, trend: 'growing' });
});

it('the history keeps the last 20 lag samples of a partition', () => {
  const world = new World();
  for (let at = 0; at < 30; at += 1) {
    world.commit('g', 0);
    world.nowMs += STEP_MS;
  }
  const [first] = world.history.describe('g', world.shard, world.activeCoordinator);
  expect(first!.samples).toHaveLength(20);
});

it('with 8,000 groups, one list request computes the lag of only 2,500, and later requests cover the rest', () => {
  const world = new World();
  const groupIds = Array.from({ length: 8000 }, (_, at) => `g${at}`);
  const known = (): number =>
    [...world.history.list(groupIds, world.shard, world.activeCoordinator).values()].filter(
      ({ lag }) => lag !== undefined,
    ).length;
  expect(known()).toBe(2500);
  for (let at = 0; at < 3; at += 1) known();
  expect(known()).toBe(8000);
});

it("the lag history stores only each group's total lag when there are too many partitions", () => {
  const world = new World();
  world.assigned = 100;
  const groupIds = Array.from({ length: 600 }, (_, at) => `g${at}`);
  let lags = world.history.list(groupIds, world.shard, world.activeCoordinator);
  for (let at = 0; at < 15; at += 1) {
    lags = world.history.list(groupIds, world.shard, world.activeCoordinator);
  }
  expect([...lags.values()].every(({ lag }) => lag === 1000)).toBe(true);
  world.nowMs += STEP_MS;
  const shown = world.history.describe('g0', world.shard, world.activeCoordinator);
  expect(shown).toHaveLength(100);
  expect(shown[0]!.samples.at(-1)).toEqual({ atMs: world.nowMs, lag: 10 });
});

it('lists the groups that read a topic, with their lag on that topic', () => {
  const world = new World();
  world.assigned = 0;
  world.commit('g', 4);
  const value = encodeOffsetValue({ offset: 0, metadata: '', committedAtMs: world.nowMs });
  world.image.replay(encodeOffsetKey({ groupId: 'g', topic: 'other', partition: 0 }), value);
  world.image.replay(encodeOffsetKey({ groupId: 'h', topic: 'other', partition: 0 }), value);
  const listForTopic = (topic: string) =>
    Object.fromEntries(
      world.history.listForTopic(
        topic,
        ['g', 'h', 'unknown'],
        world.shard,
        world.activeCoordinator,
      ),
    );
  world.nowMs += STEP_MS;
  world.end = 30;
  expect(listForTopic('t')).toEqual({ g: { partitions: 1, lag: 26, trend: 'growing' } });
  expect(listForTopic('other')).toEqual({
    g: { partitions: 1, lag: 30 },
    h: { partitions: 1, lag: 30 },
  });
  // An assigned partition counts even before the first commit.
  world.assigned = 1;
  expect(listForTopic('t')).toMatchObject({ unknown: { partitions: 1, lag: 30 } });
  expect(listForTopic('nobody')).toEqual({});
});

it('forgets the samples of a group that has expired, and keeps those of other groups', () => {
  const world = new World();
  for (const groupId of ['expired', 'live']) world.commit(groupId, 4);
  world.image.replay(encodeOffsetKey({ groupId: 'expired', topic: 't', partition: 0 }), null);
  world.history.prune();
  world.nowMs += STEP_MS;
  const samplesOf = (groupId: string): number => {
    world.commit(groupId, 5);
    return world.history.describe(groupId, world.shard, world.activeCoordinator)[0]!.samples.length;
  };
  expect([samplesOf('expired'), samplesOf('live')]).toEqual([1, 2]);
});
