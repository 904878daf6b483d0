// Goal: the loop of a typed topic never skips a record, and repeats one only where the reference
// says so. Method: real clients against simulated brokers, under both group protocols. The last test
// injects random faults; set FLOTILLA_RUNS=100 to try more seeds.
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { ConsumeOptions, Topic } from '../../../src/client/index.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const Order = z.object({ id: z.number() });
const SEEDS = Array.from({ length: Number(process.env['FLOTILLA_RUNS'] ?? 2) }, (_, at) => at + 1);

const range = (end: number): number[] => Array.from({ length: end }, (_, id) => id);

function ordersOn(world: ClientWorld, host = 'client') {
  return world.kafka({ host }).topic(TOPIC, { schema: Order });
}

/** Writes the ids to the partitions in turn. A string makes an invalid record. */
async function fill(world: ClientWorld, ids: (number | string)[], partitions = 1): Promise<void> {
  await using raw = world.kafka().topic(TOPIC);
  await raw.send(
    ids.map((id, at) => ({ key: `k${at}`, value: { id }, partition: at % partitions })),
  );
}

async function committed(world: ClientWorld): Promise<number[]> {
  await using admin = world.kafka({ host: 'admin' }).admin();
  await admin.connect();
  const [topic] = await admin.fetchOffsets({ groupId: 'g', topics: [TOPIC] });
  const byPartition = topic!.partitions.toSorted((a, b) => a.partition - b.partition);
  return byPartition.map(({ offset }) => Number(offset));
}

async function memberCount(world: ClientWorld): Promise<number> {
  await using admin = world.kafka({ host: 'admin' }).admin();
  await admin.connect();
  return (await admin.describeGroups(['g'])).groups[0]!.members.length;
}

async function retryAll(world: ClientWorld): Promise<void> {
  await using admin = world.kafka().admin();
  await admin.connect();
  await admin.retryDeadLetters({ groupId: 'g' });
}

async function deadLetters(world: ClientWorld) {
  await using admin = world.kafka().admin();
  await admin.connect();
  return await admin.listDeadLetters({ groupId: 'g' });
}

describe.each(['classic', 'consumer'] as const)('with the %s protocol', (groupProtocol) => {
  const group = { groupId: 'g', fromBeginning: true, groupProtocol };

  /** Starts a loop. `seen` has the ids for which its body was started. */
  function start<Id>(
    orders: Topic<{ id: Id }>,
    options: Partial<ConsumeOptions> = {},
    body: (id: Id, count: number) => unknown = () => undefined,
  ) {
    const seen: Id[] = [];
    const consume = async (): Promise<void> => {
      for await (const { value } of orders.consume({ ...group, ...options })) {
        seen.push(value.id);
        if ((await body(value.id, seen.length)) === 'break') break;
      }
    };
    return { seen, ended: consume() };
  }

  describe.each([false, true])('and deadLetters: %s', (deadLetters) => {
    it.each(['break', 'throw', 'close', 'abort'])('%s commits what was handled and leaves', (how) =>
      ClientWorld.run({}, async (world) => {
        await fill(world, range(6));
        const orders = ordersOn(world);
        const stop = new AbortController();
        const loop = start(orders, { deadLetters, signal: stop.signal }, async (id) => {
          if (id !== 3) return undefined;
          if (how === 'throw') throw new Error('Declined.');
          if (how === 'close') await orders.close();
          if (how === 'abort') stop.abort();
          await world.pause(20_000);
          return how;
        });
        const failure = await loop.ended.catch((error: Error) => error.message);
        expect(failure).toBe(how === 'throw' ? 'Declined.' : undefined);
        expect(loop.seen).toEqual([0, 1, 2, 3]);
        expect(await memberCount(world)).toBe(0);

        const next = start(ordersOn(world), { deadLetters });
        await world.pause(15_000);
        expect(next.seen).toEqual(how === 'abort' ? [4, 5] : [3, 4, 5]);
      }),
    );
  });

  it('an abort ends a loop that is idle, connecting or not yet started', () =>
    ClientWorld.run({}, async (world) => {
      const orders = ordersOn(world);
      await start(orders, { signal: AbortSignal.abort() }).ended;
      for (const ms of [0, 1, 2, 4, 8, 16, 50, 1000, 10_000, -1]) {
        if (ms < 0) world.cutOff('client');
        const stop = new AbortController();
        const { ended } = start(orders, { signal: stop.signal });
        await world.pause(Math.abs(ms));
        stop.abort();
        expect(await world.time(ended), `after ${ms} ms`).toBeLessThan(1000);
        await ended;
      }
      await world.pause(60_000);
      expect(await memberCount(world)).toBe(0);
    }));

  it('the loop throws if it cannot connect, or if its consumer crashes', () =>
    ClientWorld.run({}, async (world) => {
      world.cutOff('far');
      await expect(start(ordersOn(world, 'far')).ended).rejects.toMatchObject({
        name: 'KafkaJSNumberOfRetriesExceeded',
      });
      await ordersOn(world).worker({ groupId: 'g' }).run(String);
      await expect(start(ordersOn(world)).ended).rejects.toMatchObject({ retriable: false });
    }));

  it('an invalid record stops each loop at its offset', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, [0, 1, 'two', 3]);
      const slow = Order.refine(() => world.pause(5).then(() => true));
      for (const [at, schema] of [Order, slow].entries()) {
        const loop = start(world.kafka().topic(TOPIC, { schema }));
        const error = { topic: TOPIC, partition: 0, offset: '2', field: 'id' };
        await expect(loop.ended).rejects.toMatchObject(error);
        expect(loop.seen).toEqual(at === 0 ? [0, 1] : []);
        expect([await committed(world), await memberCount(world)]).toEqual([[2], 0]);
      }
    }));

  it('deadLetters parks an invalid record, and a loop receives it when it is retried', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, [0, 'one', 2]);
      const strict = start(ordersOn(world), { deadLetters: true }, (id) => id === 2 && 'break');
      await strict.ended;
      expect(strict.seen).toEqual([0, 2]);
      const [parked] = await deadLetters(world);
      expect(parked).toMatchObject({
        id: 'orders/0/1',
        reason: expect.stringContaining('field id'),
      });

      const lenient = start(world.kafka().topic<{ id: unknown }>(TOPIC), { deadLetters: true });
      await retryAll(world);
      await world.pause(15_000);
      expect(new Set(lenient.seen)).toEqual(new Set(['one', 2]));
    }));

  it("a retried record that reaches another topic's loop waits for one of its own topic", () =>
    ClientWorld.run({}, async (world) => {
      const broker = world.cluster.broker(1);
      await broker.createTopic({ name: 'other', partitionCount: 1, replicationFactor: 3 });
      await fill(world, ['zero', 1]);
      await start(ordersOn(world), { deadLetters: true }, () => 'break').ended;
      const other = start(world.kafka().topic<{ id: unknown }>('other'), { deadLetters: true });
      await retryAll(world);
      await world.pause(15_000);
      const own = start(world.kafka().topic<{ id: unknown }>(TOPIC), { deadLetters: true });
      await world.pause(15_000);
      const seen = own.seen.toSorted((a, b) => String(a).localeCompare(String(b)));
      expect([other.seen, seen, await deadLetters(world)]).toEqual([[], [1, 'zero'], []]);
    }));

  it('a record stays uncommitted for as long as it cannot be parked', () =>
    ClientWorld.run({}, async (world) => {
      await using admin = world.kafka().admin();
      await admin.connect();
      // A record that is created now is rejected, because its timestamp is too far in the past.
      const limit = (value: string) => [{ name: 'message.timestamp.before.max.ms', value }];
      await admin.createTopics({ topics: [{ topic: 'g.parked', configEntries: limit('0') }] });
      for (const id of world.cluster.ids) {
        world.simulation.network.link('client', hostOf(id)).latencyUs = [5000, 5000];
      }
      await fill(world, [0, 'invalid', 2]);
      const loop = start(ordersOn(world), { deadLetters: true });
      await world.pause(60_000);
      expect([loop.seen, await committed(world)]).toEqual([[0], [1]]);

      const resources = [{ type: 2 as const, name: 'g.parked', configEntries: limit('60000') }];
      await admin.alterConfigs({ validateOnly: false, resources });
      await world.pause(60_000);
      expect([loop.seen, await committed(world)]).toEqual([[0, 2], [3]]);
    }));

  it('a body that never waits is interrupted for commits', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, range(100));
      const clock = world.simulation.clock('client');
      let blockedMs = 0;
      const blocking: Clock = {
        now: () => clock.now(),
        monotonic: () => clock.monotonic() + blockedMs,
        setTimer: (delayMs, fire) => clock.setTimer(delayMs, fire),
      };
      const orders = world.kafka({ config: { clock: blocking } }).topic(TOPIC, { schema: Order });
      const times = new Set<number>();
      await start(orders, {}, (id) => {
        blockedMs += 50;
        times.add(world.now);
        return id === 99 && 'break';
      }).ended;
      // Virtual time passes only while the event loop is free.
      expect(times.size).toBeGreaterThanOrEqual(4);
    }));

  it('a body may outlast the session timeout, and a rebalance waits for it', () =>
    ClientWorld.run({ partitions: 2 }, async (world) => {
      await fill(world, range(40), 2);
      const orders = ordersOn(world);
      const first = start(orders, {}, (_, count) => world.pause(count === 2 ? 45_000 : 1000));
      await world.until(() => first.seen.length === 2);
      const second = start(orders);
      await world.pause(120_000);
      expect(second.seen).not.toEqual([]);
      expect([...first.seen, ...second.seen].toSorted((a, b) => a - b)).toEqual(range(40));
    }));

  it('a body that outlasts the rebalance timeout gets no record of a partition that has moved', () =>
    ClientWorld.run({ partitions: 4 }, async (world) => {
      await fill(world, range(40), 4);
      const options = { rebalanceTimeout: 10_000 };
      const slow = start(ordersOn(world, 'a'), options, (_, count) =>
        world.pause(count === 1 ? 100_000 : 0),
      );
      await world.until(() => slow.seen.length === 1);
      const others = [];
      for (const host of ['b', 'c', 'd']) {
        others.push(start(ordersOn(world, host), options));
        await world.pause(30_000);
      }
      await world.pause(60_000);
      const all = [...slow.seen.slice(1), ...others.flatMap(({ seen }) => seen)];
      expect(new Set(all).size).toBe(all.length);
      expect(new Set([...all, slow.seen[0]]).size).toBe(40);
      expect(await committed(world)).toEqual([10, 10, 10, 10]);
    }));

  it.each(SEEDS)('no record is skipped under rebalances, kills and exceptions (seed %i)', (seed) =>
    ClientWorld.run({ seed, partitions: 4 }, async (world) => {
      const RECORDS = 2000;
      await fill(world, range(RECORDS), 4);
      const { simulation } = world;
      const random = simulation.random('faults');
      const handled = new Set<number>();
      const skipped: number[] = [];
      const faults = new Set<string>();
      let isCalm = false;
      let hosts = 0;

      /** An application that starts a new loop after each exception, until it is stopped. */
      function startApplication() {
        const host = `app-${(hosts += 1)}`;
        const clock = simulation.clock(host);
        const sleep = (ms: number) => new Promise<void>((done) => clock.setTimer(ms, done));
        const schema = hosts % 2 === 0 ? Order : Order.refine(() => sleep(2).then(() => true));
        const orders = world.kafka({ host }).topic(TOPIC, { schema });
        const stop = new AbortController();
        const timeouts = { sessionTimeout: 6000, heartbeatInterval: 1000, rebalanceTimeout: 6000 };
        const options = { ...timeouts, deadLetters: seed % 2 === 0, signal: stop.signal };
        const body = async (id: number): Promise<unknown> => {
          // The previous record of this partition has the id that is 4 lower.
          if (id >= 4 && !handled.has(id - 4)) skipped.push(id - 4);
          const fate = isCalm
            ? 'handle'
            : (['throw', 'break', 'stall'][random.integer(0, 99)] ?? '');
          faults.add(fate);
          await sleep(fate === 'stall' ? 9000 : 100);
          if (fate === 'throw') throw new Error('Declined.');
          if (fate !== 'break') handled.add(id);
          return fate;
        };
        let isClosed = false;
        const isOver = (): boolean => isClosed || stop.signal.aborted;
        void (async () => {
          while (!isOver()) await start(orders, options, body).ended.catch(() => sleep(100));
        })();
        return {
          kill: () => simulation.killNode(host),
          abort: () => stop.abort(),
          close: () => ((isClosed = true), void orders.close()),
        };
      }

      const applications = range(3).map(startApplication);
      for (let round = 0; round < 24; round += 1) {
        await world.pause(random.integer(1000, 6000));
        const fault = (['kill', 'abort', 'close', 'broker'] as const)[round % 4]!;
        const at = random.integer(0, 2);
        if (fault === 'broker') {
          world.cluster.kill(at + 1);
          await world.pause(2000);
          await world.start(at + 1);
        } else {
          applications[at]![fault]();
          applications[at] = startApplication();
        }
      }
      expect(handled.size).toBeLessThan(RECORDS);
      isCalm = true;
      await world.until(() => handled.size === RECORDS, 300_000);
      await world.pause(30_000);
      expect(skipped).toEqual([]);
      expect([...faults]).toEqual(expect.arrayContaining(['throw', 'break', 'stall']));
      expect(await committed(world)).toEqual([500, 500, 500, 500]);
    }),
  );
});
