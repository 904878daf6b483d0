// Goal: a machine has one vote on the defaults and on the date, however many brokers it runs, and
// the health report names it once.
// Method: simulated brokers. Five of seven share a machine, or two of three.
import { describe, expect, test } from 'vitest';
import { listScheduled } from '../../../src/broker/admin-operation-registry.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import {
  message,
  pendingIds,
  schedule,
  type ScheduleWorld,
  TOPIC,
  valuesIn,
  withMails,
} from '../../support/schedule-world.ts';
import { batchOf, inWorld, pause, readAll, type World } from '../../support/sim-broker.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const LARGE = [1, 4, 5, 6, 7];
const machineOf = (id: number): string => (LARGE.includes(id) ? 'large' : `small-${id}`);
const settings = {
  'log.retention.check.interval.ms': 1000,
  'log.message.timestamp.type': 'LogAppendTime',
  'raft.tick.ms': 50,
};

async function grow({ cluster, simulation }: World): Promise<void> {
  for (const id of LARGE.slice(1)) await cluster.join(id);
  await pause(simulation, 3000);
}

/** The number of records that broker 1 still has after it has checked retention. */
async function keptOfOne({ cluster, simulation }: World): Promise<number> {
  const broker = cluster.broker(1);
  await broker.createTopic({ name: 'jobs', placed: [[1, 2, 3]], configs: {} });
  const request = { topic: 'jobs', partition: 0, acks: -1, timeoutMs: 5000 } as const;
  await broker.produce({ ...request, records: batchOf('job') });
  await pause(simulation, 10_000);
  const { offset } = await broker.listOffsets({ ...request, at: { kind: 'earliest' } });
  return (await readAll(broker, 'jobs', 0, offset)).length;
}

test.each([
  { who: 'one machine of three', machineOf, wrong: LARGE, kept: 1 },
  { who: 'two machines of three', machineOf, wrong: [...LARGE, 2], kept: 0 },
  { who: 'most brokers of the only machine', machineOf: () => 'only', wrong: LARGE, kept: 0 },
  { who: 'one broker of the only machine', machineOf: () => 'only', wrong: [1], kept: 1 },
])('a short retention on $who keeps $kept of 1 records', ({ wrong, kept, ...options }) => {
  const settingsOf = (id: number) => (wrong.includes(id) ? { 'log.retention.ms': 1000 } : {});
  return inWorld({ ...options, brokers: 3, settings, settingsOf }, async (world) => {
    await grow(world);
    expect(await keptOfOne(world)).toBe(kept);
  });
});

test('the clock of the largest machine delivers nothing early, and is reported once', () =>
  inWorld({ brokers: 3, machineOf, settings }, async (world) => {
    const { cluster, simulation } = world;
    await grow(world);
    const broker = cluster.broker(1);
    await broker.createTopic({ name: TOPIC, placed: [[1, 2, 3]], configs: {} });
    const tomorrow = Array.from({ length: 30 }, (_, at) => message(`id${at}`));
    await schedule(broker, DAY_MS, tomorrow);
    await schedule(broker, 12_000, [message('soon')]);
    for (const id of LARGE) simulation.skewOf(hostOf(id)).wallMs = 2 * DAY_MS;
    await pause(simulation, 40_000);
    expect(await valuesIn(broker)).toEqual(['soon']);
    expect((await broker.clusterHealth()).reasons).toEqual([
      expect.stringMatching(/^The clock of broker 1 is 2880 min ahead of that of broker [23]/),
    ]);
  }));

test('the health report names a lost machine once, and its missing replicas once', () =>
  inWorld({ brokers: 3, machineOf, settings }, async (world) => {
    const { cluster, simulation } = world;
    await grow(world);
    const broker = cluster.broker(2);
    await broker.createTopic({
      name: 'jobs',
      partitionCount: 5,
      replicationFactor: 3,
      configs: {},
    });
    for (const id of LARGE) cluster.kill(id);
    await pause(simulation, 15_000);
    expect((await broker.clusterHealth()).reasons).toEqual([
      'Brokers 1, 4, 5, 6 and 7 on large cannot be reached.',
      expect.stringMatching(/^jobs.* are missing their replicas on broker 1, 4, 5, 6 or 7\.$/),
    ]);
  }));

describe('on two machines', () => {
  const options = { brokers: 3, machineOf: (id: number) => (id === 3 ? 'small' : 'large') };
  const ids = Array.from({ length: 12 }, (_, at) => message(`id${at}`));

  test.each([HOUR_MS, 30 * DAY_MS, -HOUR_MS])(
    'a clock that jumps by %i ms changes no delay',
    (aheadMs) =>
      withMails(options, async ({ broker, simulation, sleep }) => {
        await sleep(5000);
        simulation.skewOf(hostOf(3)).wallMs = aheadMs;
        await sleep(6000);
        await schedule(broker, 20_000, ids);
        await sleep(17_000);
        expect(await valuesIn(broker)).toEqual([]);
        await sleep(aheadMs > 0 ? 5000 : 8000);
        expect(await valuesIn(broker)).toHaveLength(ids.length);
      }),
  );

  test.each([-HOUR_MS, -30 * DAY_MS])(
    'a clock that is off by %i ms shortens no delay, and health blames neither',
    (wallMs) =>
      withMails(options, async ({ broker, cluster, simulation, sleep }) => {
        await cluster.stopBroker(3);
        simulation.skewOf(hostOf(3)).wallMs = wallMs;
        await cluster.startBroker(3);
        await sleep(10_000);
        expect((await broker.clusterHealth()).reasons).toEqual([
          expect.stringContaining(
            `The clocks of brokers 1 and 3 are ${-wallMs / 60_000} min apart`,
          ),
        ]);
        await schedule(broker, 20_000, ids);
        simulation.skewOf(hostOf(3)).wallMs = 0;
        await sleep(17_000);
        expect(await valuesIn(broker)).toEqual([]);
        await sleep(10_000);
        expect(await valuesIn(broker)).toHaveLength(ids.length);
      }),
  );

  test('a machine that ran alone with a clock that is behind shortens no delay', () =>
    withMails(options, async ({ cluster, simulation, sleep }) => {
      for (const id of cluster.ids) cluster.kill(id);
      for (const id of [1, 2]) simulation.skewOf(hostOf(id)).wallMs = -HOUR_MS;
      await Promise.all([1, 2].map((id) => cluster.startBroker(id)));
      await sleep(10_000);
      await cluster.startBroker(3);
      await sleep(10_000);
      await schedule(cluster.broker(1), 20_000, ids);
      for (const id of [1, 2]) simulation.skewOf(hostOf(id)).wallMs = 0;
      await sleep(17_000);
      expect(await valuesIn(cluster.broker(1))).toEqual([]);
      await sleep(10_000);
      expect(await valuesIn(cluster.broker(1))).toHaveLength(ids.length);
    }));

  describe('after one has started with a clock that is an hour ahead', () => {
    async function startAhead({ cluster, simulation, sleep }: ScheduleWorld): Promise<void> {
      await cluster.stopBroker(3);
      simulation.skewOf(hostOf(3)).wallMs = HOUR_MS;
      await cluster.startBroker(3);
      await sleep(10_000);
    }

    test('a delay ends about on time, unless the record was replaced', () =>
      withMails(options, async (world) => {
        const { broker, sleep } = world;
        await startAhead(world);
        await schedule(broker, 20_000, [...ids, message('replaced')]);
        await schedule(broker, DAY_MS, [message('replaced')]);
        await sleep(19_000);
        expect(await valuesIn(broker)).toEqual([]);
        await sleep(6000);
        expect(await valuesIn(broker)).toHaveLength(ids.length);
        expect(await pendingIds(broker)).toEqual(['replaced']);
      }));

    test('due times are corrected with the clock, also by new leaders', () =>
      withMails(options, async (world) => {
        const { broker, cluster, simulation, sleep, now } = world;
        await startAhead(world);
        const dueMs = now() + DAY_MS;
        await schedule(broker, DAY_MS, ids);
        await cluster.stopBroker(3);
        simulation.skewOf(hostOf(3)).wallMs = 0;
        await cluster.startBroker(3);
        await sleep(20_000);
        const { records } = await broker.ask(listScheduled, { topic: TOPIC, limit: 100 });
        expect(records).toHaveLength(ids.length);
        for (const record of records) {
          expect(record.dueMs - dueMs).toBeGreaterThanOrEqual(0);
          expect(record.dueMs - dueMs).toBeLessThan(20_000);
        }
      }));
  });

  test('a delay is rejected if a machine that starts could make it over a day late', () =>
    withMails(options, async ({ broker, cluster, simulation, sleep }) => {
      await cluster.stopBroker(3);
      simulation.skewOf(hostOf(3)).wallMs = 30 * DAY_MS;
      await cluster.startBroker(3);
      await sleep(10_000);
      await expect(schedule(broker, 1000, ids)).rejects.toMatchObject({
        errorName: 'INVALID_TIMESTAMP',
      });
    }));
});
