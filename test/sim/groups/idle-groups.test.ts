// Goal: a group keeps its offsets, and idle groups cause no refusal: at a limit, the longest idle
// make room. Method: simulated brokers with low limits, and a clock that skips days.
import { expect, it } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { simulate } from '../../../src/testing/index.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';
import {
  FILLED_TOPIC,
  fillState,
  idOf,
  STATE_FILLERS,
  type FillerName,
} from '../../support/state-fillers.ts';

const DAY_MS = 86_400_000;
const SMALL = { 'memory.bytes': 64 * 2 ** 20 };
const SETTINGS = {
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 2,
  'raft.tick.ms': 100,
  'raft.heartbeat.ms': 300,
};

class Days {
  readonly lines: readonly string[];
  private readonly world: World;

  constructor(world: World, lines: readonly string[]) {
    this.world = world;
    this.lines = lines;
  }

  static run<T>(options: Parameters<typeof inWorld>[0], script: (days: Days) => Promise<T>) {
    const lines: string[] = [];
    const replicas = { 'default.replication.factor': options.brokers };
    const settings = { ...SETTINGS, ...replicas, ...options.settings };
    const onLogLine = (line: string): void => void lines.push(line);
    return inWorld(
      { virtualMsMax: 400 * DAY_MS, ...options, settings, onLogLine },
      async (world) => {
        await world.cluster.broker(1).createTopic(FILLED_TOPIC);
        const days = new Days(world, lines);
        await days.broker.findCoordinator('g');
        await days.wait(2000);
        return script(days);
      },
    );
  }

  get broker() {
    return this.world.cluster.broker(1);
  }

  get streams() {
    return this.world.cluster.node(1).streams;
  }

  readonly wait = (ms: number) => pause(this.world.simulation, ms);

  async skip(days: number): Promise<void> {
    this.world.simulation.skip(days * DAY_MS);
    await this.wait(15_000);
  }

  fill(name: FillerName, end = 20_000) {
    const options = { end, atOnce: 4, pause: this.wait };
    return fillState(STATE_FILLERS[name], { broker: this.broker }, options);
  }

  commit(step: number, filler: 'groups' | 'offsets' = 'groups'): Promise<unknown> {
    return STATE_FILLERS[filler].add({ broker: this.broker }, step);
  }
}

/** The numbers at the end of the groups' ids. */
async function stepsOf(broker: BrokerApi): Promise<number[]> {
  const { groups } = await broker.group<'list'>({ kind: 'list' });
  return groups
    .filter(({ type }) => type !== 'share')
    .map(({ groupId }) => Number(/\d+$/.exec(groupId)))
    .toSorted((a, b) => a - b);
}

it.each(['classic', 'consumer', 'share'] as const)(
  'a %s group that was away for a year gets every record once',
  (kind) =>
    simulate({ seed: 1, topics: { orders: 1 } }, async (cluster) => {
      const orders = cluster.kafka().topic<number>('orders');
      const done: number[] = [];
      const reader =
        kind === 'share'
          ? orders.worker({ groupId: 'g' })
          : orders.consumer({ groupId: 'g', groupProtocol: kind, fromBeginning: false });
      await reader.run(({ value }) => done.push(value));
      await orders.send({ value: 0 });
      await cluster.sleep('5s');
      await reader.stop();
      await orders.send({ value: 1 });
      await cluster.advance('365d');
      await cluster.sleep('15s');
      await reader.run(({ value }) => done.push(value));
      await cluster.sleep('5s');
      await reader.stop();
      expect(done).toEqual([0, 1]);
    }),
);

it.each(['classic', 'consumer'] as const)(
  'a program with a new %s group for each run starts at the limit on groups',
  (groupProtocol) =>
    simulate(
      { seed: 1, topics: { orders: 1 }, config: { ...SETTINGS, 'coordinator.groups.max': 4 } },
      async (cluster) => {
        const kafka = cluster.kafka();
        await kafka.topic('orders').send({ value: 0 });
        for (let run = 0; run < 10; run += 1) {
          const consumer = kafka.topic('orders').consumer({ groupId: `run-${run}`, groupProtocol });
          await consumer.run(() => undefined);
          await consumer.stop();
          await cluster.advance('2d');
          await cluster.sleep('15s');
        }
        const admin = kafka.admin();
        await admin.connect();
        const { groups } = await admin.listGroups();
        const kept = groups.map(({ groupId }) => groupId).toSorted();
        expect(kept).toEqual(['run-6', 'run-7', 'run-8', 'run-9']);
      },
    ),
);

it('only the longest-idle group makes room, and none that was used in the last seven days', () =>
  Days.run({ brokers: 1, settings: { 'coordinator.groups.max': 3 } }, async (days) => {
    for (const step of [0, 1, 2, 0]) {
      await days.commit(step);
      await days.skip(1);
    }
    await days.skip(3.9);
    await expect(days.commit(3)).rejects.toMatchObject({ errorName: 'COORDINATOR_NOT_AVAILABLE' });
    await days.skip(30);
    expect(await stepsOf(days.broker)).toEqual([0, 1, 2]);
    await days.commit(3);
    expect(await stepsOf(days.broker)).toEqual([0, 2, 3]);
    await days.commit(2);
    await days.commit(4);
    expect(await stepsOf(days.broker)).toEqual([2, 3, 4]);
    await expect(days.commit(5)).rejects.toMatchObject({ errorName: 'COORDINATOR_NOT_AVAILABLE' });
  }));

it('a retention that is set holds at the limit too', () => {
  const settings = { 'coordinator.groups.max': 1, 'offsets.retention.minutes': 30 * 1440 };
  return Days.run({ brokers: 1, settings }, async (days) => {
    await days.commit(0);
    await days.skip(20);
    await expect(days.commit(1)).rejects.toMatchObject({ errorName: 'COORDINATOR_NOT_AVAILABLE' });
  });
});

it.each([
  ["a coordinator's state", { 'peer.frame.max.bytes': 2 ** 21, 'frame.max.bytes': 1_500_000 }, 60],
  ['memory', SMALL, 80],
])(
  'a new group for each run meets no refusal or warning at the limit on %s',
  (_, settings, weekly) =>
    Days.run({ brokers: 1, settings }, async (days) => {
      for (let step = 0; step < 5 * weekly; step += 1) {
        if (step % weekly === 0) await days.skip(7.01);
        await days.commit(step, 'offsets');
        await days.wait(50);
      }
      const kept = await stepsOf(days.broker);
      expect(kept.length).toBeGreaterThan(1.5 * weekly);
      expect(kept.length).toBeLessThan(3 * weekly);
      expect(kept[0]).toBe(5 * weekly - kept.length);
      expect(days.lines.filter((line) => /limit-(near|reached)/.test(line))).toEqual([]);
    }),
);

async function countStreams(days: Days): Promise<number> {
  const text = { contentType: 'text/plain', body: new Uint8Array([65]) };
  for (let step = 0; step < 3000; step += 1) {
    await days.streams.create({ ...text, name: idOf('chat/', step) });
  }
  return 3000;
}

it.each(['partitions', 'transactional-ids', 'share-groups', 'streams'] as const)(
  'idle groups leave as much room for %s as no groups do',
  async (name) => {
    const countAfter = (idleGroups: number): Promise<number> =>
      Days.run({ brokers: 1, settings: SMALL }, async (days) => {
        const { steps } = await days.fill('offsets', idleGroups);
        await days.skip(8);
        const count =
          name === 'streams'
            ? await countStreams(days)
            : (await days.fill(name, 4000)).steps.length;
        await days.wait(2000);
        if (idleGroups > 0) expect((await stepsOf(days.broker)).length).toBeLessThan(steps.length);
        return count;
      });
    expect(await countAfter(1000)).toBeGreaterThanOrEqual(await countAfter(0));
  },
);

it("a follower with little memory has the other brokers' coordinators make room", () =>
  Days.run(
    {
      brokers: 3,
      settings: { 'offsets.topic.num.partitions': 3 },
      settingsOf: (id) => (id === 3 ? SMALL : {}),
    },
    async (days) => {
      for (let step = 0; step < 450; step += 1) {
        if (step % 150 === 0) await days.skip(7.01);
        await days.commit(step, 'offsets');
        await days.wait(50);
      }
      await days.wait(2000);
      const kept = await stepsOf(days.broker);
      expect(kept.length).toBeGreaterThan(170);
      expect(kept.length).toBeLessThan(200);
      expect(kept[0]).toBe(450 - kept.length);
    },
  ));

it('an idle group is listed with its lag, but without a trend to warn about', () =>
  simulate({ seed: 1, topics: { orders: 1 } }, async (cluster) => {
    const orders = cluster.kafka().topic('orders');
    const consumer = orders.consumer({ groupId: 'g' });
    await consumer.run(() => undefined);
    await consumer.stop();
    await orders.send({ value: 0 });
    await cluster.advance('8d');
    await cluster.sleep('15s');
    const { groups } = await (
      await cluster.client()
    ).group<'list'>({ kind: 'list', withLag: true });
    expect(groups.map(({ lag, trend }) => [lag, trend])).toEqual([[1, undefined]]);
  }));
