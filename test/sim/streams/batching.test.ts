// Goal: batching the writes to streams, and the updates of stream state, adds no significant
// latency for clients.
// Method: simulated brokers, with the latency measured in virtual time.
import { expect, test } from 'vitest';
import { GroupCommit } from '../../../src/features/streams/group-commit.ts';
import { STREAM_TABLE_TOPIC } from '../../../src/model/topic-partition.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { leaderOf } from '../../support/sim-broker.ts';
import {
  appendText,
  readText,
  reasonOf,
  TEXT,
  textOf,
  withStreams,
  type StreamWorld,
} from '../../support/stream-world.ts';

const name = 'chat/42';

/** Creates the stream, and returns a broker that does not lead its partition. */
async function followerOfStream({ cluster, on }: StreamWorld): Promise<number> {
  await on(1).create({ name, contentType: TEXT });
  const leader = await leaderOf(cluster.broker(1), 'streams');
  return (leader! % 3) + 1;
}

test('a queued write to a durable stream starts when the previous write finishes, or after 50 ms if that write is slow', () =>
  withStreams({}, async ({ simulation, sleep }) => {
    const clock = simulation.clock('test');
    const groupCommit = new GroupCommit(clock);
    const beginMs = clock.monotonic();
    const startsMs: number[] = [];
    const schedule = (takesMs: number): void =>
      groupCommit.schedule(() => {
        startsMs.push(Math.round(clock.monotonic() - beginMs));
        return sleep(takesMs);
      });
    schedule(10);
    await sleep(2);
    schedule(5);
    await sleep(2);
    schedule(5000);
    await sleep(8);
    schedule(5);
    await sleep(100);
    // The third write starts at 10 ms and takes five seconds. The fourth write does not wait for it
    // to finish, and starts 50 ms later.
    expect(startsMs).toEqual([0, 10, 10, 60]);
  }));

test("a read on a follower returns a new append without waiting for the follower's next periodic fetch of stream state", () =>
  withStreams({ brokers: 3 }, async (world) => {
    const streams = world.on(await followerOfStream(world));
    const clock = world.simulation.clock('test');
    const beginMs = clock.monotonic();
    for (let count = 1; count <= 10; count += 1) {
      await appendText(streams, name, 'a');
      expect(await readText(streams, name)).toBe('a'.repeat(count));
    }
    expect(clock.monotonic() - beginMs).toBeLessThan(500);
  }));

test('a live stream reader that is connected to a follower receives ten consecutive appends within 500 ms', () =>
  withStreams({ brokers: 3 }, async (world) => {
    const streams = world.on(await followerOfStream(world));
    const clock = world.simulation.clock('test');
    const reader = await streams.openReader({ name, from: 'now' });
    const beginMs = clock.monotonic();
    for (const text of '0123456789') {
      await appendText(streams, name, text);
      expect(textOf((await reader.next(5000)).body)).toBe(text);
    }
    expect(clock.monotonic() - beginMs).toBeLessThan(500);
  }));

test('the cluster-wide streams.max limit holds exactly when streams are created in quick succession on different partition leaders', () => {
  const settings = { 'streams.num.partitions': 6, 'streams.max': 8 };
  return withStreams({ brokers: 3, settings }, async ({ on, sleep }) => {
    const reasons: string[] = [];
    for (let at = 0; at < 12; at += 1) {
      reasons.push(await reasonOf(on(1).create({ name: `chat/${at}` })));
      await sleep(at === 0 ? 2000 : 10);
    }
    expect(reasons.filter((reason) => reason === 'succeeded')).toHaveLength(8);
  });
});

test('a reader that starts at "now" skips writes that were committed while the leader was still loading its checkpoint', () => {
  const settings = { 'streams.num.partitions': 2 };
  const limits = { streams: { checkpointIntervalMs: 500, checkpointFromRecords: 1 } };
  return withStreams({ settings, limits }, async ({ on, cluster, sleep }) => {
    // Create a stream on the other partition. This test needs its own partition to be still empty
    // when that partition's checkpoint is written.
    await on(1).create({ name: 'chat/2' });
    await sleep(3000);
    await cluster.stopBroker(1);
    await cluster.startBroker(1);
    const { broker } = cluster.node(1);
    const fetch = broker.fetch.bind(broker);
    broker.fetch = async (request) => {
      if (request.topic === STREAM_TABLE_TOPIC) await sleep(2000);
      return fetch(request);
    };
    await on(1).create({ name, contentType: TEXT });
    await appendText(on(1), name, 'a');
    const reader = await on(1).openReader({ name, from: 'now' });
    expect(textOf((await reader.next(5000)).body)).toBe('');
  });
});

test('appends that exceed the write queue of their partition all succeed', () =>
  withStreams({}, async ({ on, simulation }) => {
    await on(1).create({ name, contentType: TEXT });
    simulation.disk(hostOf(1)).syncDelayMs = 20;
    const append = { name, contentType: TEXT, body: new Uint8Array(1_000_000) };
    const reasons = Array.from({ length: 80 }, () => reasonOf(on(1).append(append)));
    expect(new Set(await Promise.all(reasons))).toEqual(new Set(['succeeded']));
  }));
