// Goal: while no majority of the brokers agrees on the time, only deletion waits.
// Method: simulated brokers hold all partitions. Others join them and then stop.
import { describe, expect, test } from 'vitest';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import {
  evenlySpread,
  message,
  schedule,
  TOPIC,
  valuesIn,
  withMails,
  type ScheduleWorld,
} from '../../support/schedule-world.ts';
import { batchOf } from '../../support/sim-broker.ts';

const HOUR_MS = 3_600_000;

/** Ten records are due in 30 seconds, and one in an hour. */
function withBrokers(up: number, all: number, script: (world: ScheduleWorld) => Promise<void>) {
  const configs = { 'message.timestamp.type': 'LogAppendTime' };
  return withMails({ brokers: up, configs }, async (world) => {
    const { broker, cluster, sleep } = world;
    await schedule(broker, 30_000, evenlySpread(10));
    await schedule(broker, HOUR_MS, [message('later')]);
    for (let id = up + 1; id <= all; id += 1) await cluster.join(id);
    await sleep(2000);
    for (let id = up + 1; id <= all; id += 1) await cluster.stopBroker(id);
    await script(world);
  });
}

async function restart({ cluster }: ScheduleWorld, up: number): Promise<void> {
  for (let id = 1; id <= up; id += 1) {
    await cluster.stopBroker(id);
    await cluster.startBroker(id);
  }
}

describe.each([
  [1, 2],
  [3, 6],
])('%i of %i brokers', (up, all) => {
  test('deliver scheduled records after a restart', () =>
    withBrokers(up, all, async (world) => {
      await restart(world, up);
      await world.sleep(35_000);
      expect(await valuesIn(world.cluster.broker(1))).toHaveLength(10);
    }));

  test('use the new date after a sleep', () =>
    withBrokers(up, all, async ({ broker, cluster, simulation, sleep, now }) => {
      for (const id of cluster.ids) simulation.skewOf(hostOf(id)).wallMs += 8 * HOUR_MS;
      const request = { topic: TOPIC, partition: 0, acks: -1, timeoutMs: 5000 } as const;
      await sleep(15_000);
      const { logAppendTimeMs } = await broker.produce({ ...request, records: batchOf('plain') });
      expect(Math.abs(now() + 8 * HOUR_MS - logAppendTimeMs)).toBeLessThan(1000);
      expect(await valuesIn(broker)).toHaveLength(12);
    }));
});

test.each([
  [5, -2],
  [5, 2],
  [6, -2],
  [6, 2],
])('3 of %i brokers outvote a clock that is off by %i hours', (all, hours) =>
  withBrokers(3, all, async (world) => {
    const { cluster, simulation, sleep, now } = world;
    simulation.skewOf(hostOf(1)).wallMs += hours * HOUR_MS;
    await restart(world, 3);
    await sleep(10_000);
    await schedule(cluster.broker(1), 1000, [message('new')]);
    await sleep(25_000);
    expect(await valuesIn(cluster.broker(1))).toHaveLength(11);
    expect(Math.abs(cluster.node(1).clock.now() - now())).toBeLessThan(1000);
  }),
);

test('a frozen broker of two holds up no request for a second', () =>
  withBrokers(1, 2, async ({ broker, cluster, simulation, sleep, now }) => {
    await cluster.startBroker(2);
    await sleep(8000);
    simulation.suspendNode(hostOf(2));
    for (let round = 0; round < 10; round += 1) {
      const startMs = now();
      await schedule(broker, HOUR_MS, [message('new')]);
      expect(now() - startMs).toBeLessThan(1000);
      await sleep(1000);
    }
  }));
