// Goal: a commit with `mayWait` shares the next write of its broker, and makes nobody else wait.
// Method: one simulated broker, whose commits are timed at several phases of the Raft tick.
import { expect, test } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { PrometheusMeter } from '../../../src/nodejs/prometheus-meter.ts';
import { commitOf, committedOffset } from '../../support/group-member.ts';
import { GROUP, TOPIC, withCoordinator } from '../../support/group-world.ts';
import { batchOf, inWorld, pause } from '../../support/sim-broker.ts';

type Follower = (broker: BrokerApi, offset: number) => Promise<unknown>;

/** The longest time that a commit takes, together with a request that follows it by 1 ms. */
function longestMs(tickMs: number, mayWait: boolean, next?: Follower): Promise<number> {
  const settings = { 'raft.tick.ms': tickMs, 'raft.heartbeat.ms': 300 };
  return inWorld({ brokers: 1, settings }, async (world) => {
    await withCoordinator(world);
    const { simulation } = world;
    const broker = world.cluster.broker(1);
    let longest = 0;
    for (let offset = 1; offset <= 10; offset += 1) {
      await pause(simulation, 307);
      const startMs = simulation.now;
      await Promise.all([
        broker.group({ ...commitOf(GROUP, TOPIC, offset), mayWait }),
        pause(simulation, 1).then(() => next?.(broker, offset)),
      ]);
      longest = Math.max(longest, simulation.now - startMs);
      expect(await committedOffset(broker, GROUP, TOPIC)).toBe(offset);
    }
    return longest;
  });
}

test('on an idle broker, it waits for the next tick', async () => {
  const waitedMs = (await longestMs(50, true)) - (await longestMs(50, false));
  expect(waitedMs).toBeGreaterThan(30);
  expect(waitedMs).toBeLessThanOrEqual(51);
});

test('it does not wait if the ticks are too far apart', async () => {
  expect(await longestMs(51, true)).toBe(await longestMs(51, false));
});

test.each<[string, Follower]>([
  [
    'a write to another partition',
    (broker) =>
      broker.produce({
        topic: TOPIC,
        partition: 0,
        acks: -1,
        timeoutMs: 1000,
        records: batchOf('x'),
      }),
  ],
  ['an immediate commit', (broker, offset) => broker.group(commitOf('other', TOPIC, offset))],
  [
    'a commit that writes nothing',
    (broker) => broker.group({ ...commitOf(GROUP, TOPIC, 0), offsets: [] }),
  ],
  ['a read of offsets', (broker) => committedOffset(broker, GROUP, TOPIC)],
])('%s ends the wait', async (_, next) => {
  expect(await longestMs(50, true, next)).toBeLessThan((await longestMs(50, false, next)) + 2);
});

test('the wait does not count as write latency or as a slow disk', () => {
  const meter = new PrometheusMeter({ processMetrics: false });
  const totalsMs = async (): Promise<number[]> => {
    const sums = /^flotilla_(?:commit|produce_queue)_duration_seconds_sum (.+)$/gm;
    return Array.from((await meter.metricsText()).matchAll(sums), ([, sum]) => 1000 * Number(sum));
  };
  return inWorld({ brokers: 1, meterOf: () => meter }, async (world) => {
    await withCoordinator(world);
    const addedMs = async (mayWait: boolean): Promise<number> => {
      const before = await totalsMs();
      for (let offset = 1; offset <= 10; offset += 1) {
        await pause(world.simulation, 307);
        await world.cluster.broker(1).group({ ...commitOf(GROUP, TOPIC, offset), mayWait });
      }
      return Math.max(...(await totalsMs()).map((ms, at) => ms - before[at]!));
    };
    const immediateMs = await addedMs(false);
    expect(immediateMs).toBeGreaterThan(0);
    expect(await addedMs(true)).toBeLessThan(2 * immediateMs);
  });
});
