// Goal: postponed jobs cost the other jobs nothing, and are stored as safely as any other state.
// Method: simulated brokers, and members that the test drives step by step.
import { expect, it, vi } from 'vitest';
import { CoordinatorStep } from '../../../src/features/groups/state/coordinator-step.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { numbered, onShareStage, QUEUE, seen, type Member } from '../../support/share-stage.ts';
import { A } from '../../support/transaction-stage.ts';

const HOUR_MS = 3_600_000;
const SMALL_SNAPSHOTS = {
  settings: { 'offsets.topic.segment.bytes': 4096 },
  limits: { host: { snapshotEveryBytes: 2000 } },
};
const OFFSETS = '__consumer_offsets/0';
const KEPT = { keepsLocks: true, lockMs: 60_000 };

/** Every job gets its own delay, so that the stored ranges cannot be merged. */
async function postpone(member: Member, count: number, delayMs = HOUR_MS): Promise<void> {
  for (let left = count; left > 0;) {
    const jobs = await member.fetch(Math.min(left, 1000));
    left -= jobs.length;
    const acknowledgements = jobs.map(({ offset }) => ({
      firstOffset: offset,
      lastOffset: offset,
      types: ['release' as const],
      isPostponed: true,
      afterMs: delayMs + offset,
    }));
    const partitions = [{ ...A, acknowledgements }];
    await member.broker.share({ kind: 'acknowledge', ...member.identity, partitions });
  }
}

it.each([0, 1000, 10_000])('beside %i postponed jobs, a job writes little', (count) =>
  onShareStage({ brokers: 1 }, async (queue) => {
    await queue.add(numbered(count + 3));
    const member = await queue.join('ann');
    await postpone(member, count);
    await member.tell('accept', await member.fetch(1, KEPT));
    const bytesOf = async (work: () => Promise<unknown>): Promise<number> => {
      const write = vi.spyOn(CoordinatorStep.prototype, 'write');
      await work();
      const sizes = write.mock.calls.map(([{ key, value }]) => key.length + (value?.length ?? 0));
      write.mockRestore();
      return sizes.reduce((sum, size) => sum + size, 0);
    };
    const finished = await bytesOf(async () => member.tell('accept', await member.fetch(1, KEPT)));
    const postponed = await bytesOf(() => postpone(member, 1));
    expect(finished).toBeGreaterThan(0);
    expect(finished).toBeLessThan(300);
    expect(postponed).toBeLessThan(2000);
  }),
);

it('postponed jobs survive a leader change, and a wrong clock does not end their delay', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(numbered(200));
    const member = await queue.join('ann');
    await postpone(member, 200, 30_000);
    stage.simulation.skewOf(hostOf(1)).wallMs += HOUR_MS;
    await stage.lead(A, 1);
    expect(await member.fetch(200, { waitMsMax: 3000 })).toEqual([]);
    expect(await queue.progress()).toMatchObject({ startOffset: 0, unfinished: 200 });
    await stage.pause(30_000);
    await member.heartbeat().catch(() => undefined);
    await member.tell('accept', await member.fetch(150));
    await stage.lead(A, 2);
    const rest = await member.fetch(200, { waitMsMax: 3000 });
    expect(seen(rest)).toEqual(seen(rest.map((job, at) => ({ ...job, value: `j${150 + at}` }))));
    expect(rest).toHaveLength(50);
  }));

it('a job that is postponed just after the clock was set forward keeps its delay in a restart', () =>
  onShareStage({ brokers: 1 }, async (queue, stage) => {
    const member = await queue.join('ann');
    await member.fetch();
    await queue.add(numbered(1));
    stage.simulation.skewOf(hostOf(1)).wallMs += 2 * HOUR_MS;
    await postpone(member, 1);
    stage.cluster.kill(1);
    await stage.cluster.startBroker(1);
    expect(await (await queue.join('bob')).fetch(1, { waitMsMax: 3000 })).toEqual([]);
    expect(await queue.progress()).toMatchObject({ unfinished: 1 });
  }));

it('pages survive a coordinator failover during a write, and a restart from a snapshot', () =>
  onShareStage(SMALL_SNAPSHOTS, async (queue, stage) => {
    const { cluster } = stage;
    await queue.add(numbered(400));
    const member = await queue.join('ann');
    await postpone(member, 100, 5000);
    await postpone(member, 200);
    await stage.pause(6000);
    const due = await member.fetch(100);
    const accepted = member.tell('accept', due);
    cluster.kill(3, 'power');
    await accepted;
    for (let job = 0; job < 100; job += 1) await postpone(member, 1);
    await cluster.startBroker(3);
    await stage.pause(10_000);
    for (const id of cluster.ids) {
      const replica = cluster.replicas(id).find(({ options }) => options.name === OFFSETS)!;
      expect(replica.log.logStartOffset).toBeGreaterThan(0);
      cluster.kill(id, 'power');
    }
    await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
    const next = await queue.join('bob');
    await stage.lead(A, 1);
    expect(await next.fetch(400, { waitMsMax: 3000 })).toEqual([]);
    await stage.lead(A, 2);
    for (const id of cluster.ids) stage.simulation.skewOf(hostOf(id)).wallMs += 2 * HOUR_MS;
    await stage.lead(A, 1);
    const values = (await next.fetch(400, { waitMsMax: 3000 })).map(({ value }) => value);
    expect(values).toEqual(numbered(400).slice(100));
  }));

it('an offset reset discards the postponed jobs', () =>
  onShareStage({ brokers: 1 }, async (queue, stage) => {
    await queue.add(numbered(200));
    const member = await queue.join('ann');
    await postpone(member, 200);
    await member.leave();
    const partitions = [{ ...A, offset: 199 }];
    await stage.broker.share({ kind: 'set-offsets', groupId: QUEUE, partitions });
    expect(seen(await (await queue.join('bob')).fetch())).toEqual(['j199#1']);
    expect((await queue.progress())?.startOffset).toBe(199);
  }));

it("one group's postponed jobs do not fill the coordinator for other groups", () => {
  const settings = {
    'peer.frame.max.bytes': 512 * 1024,
    'frame.max.bytes': 128 * 1024,
    'message.max.bytes': 64 * 1024,
    'offsets.topic.num.partitions': 1,
  };
  return onShareStage({ brokers: 1, settings }, async (queue) => {
    for (let batch = 0; batch < 10; batch += 1) await queue.add(numbered(1000));
    const member = await queue.join('ann');
    const isFull = async () => (await queue.progress())?.obstacle !== undefined;
    for (let round = 0; round < 20 && !(await isFull()); round += 1) await postpone(member, 500);
    expect((await queue.progress())?.obstacle).toContain('coordinator is full');
    const other = { groupId: 'other', memberEpoch: 0, topics: [A.topic] };
    expect((await member.heartbeat(other)).memberEpoch).toBeGreaterThan(0);
  });
});

it('a queue with postponed jobs loads while one broker of two is down', () =>
  onShareStage({ brokers: 1 }, async (queue, stage) => {
    const { cluster } = stage;
    await queue.add(numbered(5));
    await postpone(await queue.join('ann'), 2);
    await cluster.join(2);
    await stage.pause(2000);
    for (const id of [2, 1]) await cluster.stopBroker(id);
    await cluster.startBroker(1);
    expect(await (await queue.join('bob')).fetch(5, { waitMsMax: 3000 })).toHaveLength(3);
  }));
