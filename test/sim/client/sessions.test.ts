// Goal: a group consumer stops before its session expires, disconnects within 10 s during an outage,
// and resumes promptly afterward.
// Method: simulated brokers and consumers with default timeouts, under both group protocols.
import { describe, expect, it } from 'vitest';
import type { Consumer, ConsumerRunConfig } from '../../../src/client/types.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const RECORD_MS = 50;

async function fill(world: ClientWorld, count: number): Promise<void> {
  const producer = world.kafka().producer();
  await producer.connect();
  await producer.send({
    topic: TOPIC,
    messages: Array.from({ length: count }, () => ({ value: 'x' })),
  });
  await producer.disconnect();
}

type Handle = (offset: string) => Promise<void>;

/** The ways to consume. Each calls `handle` for every record that the client lets it start. */
const STYLES: Record<string, (consumer: Consumer, handle: Handle) => Promise<void>> = {
  eachMessage: (consumer, handle) =>
    consumer.run({ eachMessage: ({ message }) => handle(message.offset) }),
  'eachMessage without autoCommit': (consumer, handle) =>
    consumer.run({ autoCommit: false, eachMessage: ({ message }) => handle(message.offset) }),
  'eachMessage with concurrency': (consumer, handle) =>
    consumer.run({ concurrency: 2, eachMessage: ({ message }) => handle(message.offset) }),
  eachBatch: (consumer, handle) =>
    consumer.run({
      autoCommit: false,
      eachBatch: async ({ batch, isStale, resolveOffset }) => {
        for (const { offset } of batch.messages) {
          if (isStale()) return;
          await handle(offset);
          resolveOffset(offset);
        }
      },
    }),
  stream: async (consumer, handle) => {
    void (async () => {
      for await (const batch of consumer.stream({ autoCommit: false })) {
        for (const { offset } of batch.messages) {
          if (batch.isStale?.()) break;
          await handle(offset);
        }
      }
    })();
  },
};

describe.each(['classic', 'consumer'] as const)('with the %s protocol', (groupProtocol) => {
  async function member(world: ClientWorld, host: string, broker?: number): Promise<Consumer> {
    const kafka = broker === undefined ? world.kafka({ host }) : world.kafkaOn(broker, { host });
    const consumer = kafka.consumer({ groupId: 'g', groupProtocol });
    await consumer.connect();
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    return consumer;
  }

  it('a member that is stopped during a rebalance starts no handler afterward', () =>
    ClientWorld.run({ partitions: 4 }, async (world) => {
      await fill(world, 40);
      const config = { groupId: 'g', groupProtocol, rebalanceTimeout: 10_000 };
      const slow = world.kafka({ host: 'slow' }).consumer(config);
      await slow.connect();
      await slow.subscribe({ topic: TOPIC, fromBeginning: true });
      let batches = 0;
      let stopped: Promise<void> | undefined;
      await slow.run({ eachBatch: () => world.pause((batches += 1) === 1 ? 60_000 : 0) });
      await world.until(() => batches === 1);
      slow.on(slow.events.REBALANCING, () => {
        stopped ??= world.pause(100).then(() => slow.disconnect());
      });
      void start(world, 'other', 'eachMessage');
      await world.until(() => stopped !== undefined);
      await stopped;
      await world.pause(10_000);
      expect(batches).toBe(1);
    }));

  /** Starts a member whose handler takes `RECORD_MS`, and returns the records that it starts. */
  async function start(world: ClientWorld, host: string, style: string) {
    const started: { offset: number; atMs: number }[] = [];
    const consumer = await member(world, host);
    void STYLES[style]!(consumer, (offset) => {
      started.push({ offset: Number(offset), atMs: world.now });
      return new Promise((resolve) => world.simulation.clock(host).setTimer(RECORD_MS, resolve));
    });
    return { consumer, started };
  }

  async function expectNoOverlap(
    world: ClientWorld,
    style: string,
    fault: () => void,
    later?: () => void,
  ) {
    await fill(world, 3000);
    const a = await start(world, 'a', style);
    await world.until(() => a.started.length > 10);
    fault();
    const b = await start(world, 'b', 'eachMessage');
    await world.until(() => b.started.length > 0, 90_000);
    later?.();
    await world.pause(5000);
    expect(a.started.filter(({ atMs }) => atMs >= b.started[0]!.atMs)).toHaveLength(0);
  }

  it.each(Object.keys(STYLES))('%s starts no record beside its successor when cut off', (style) =>
    ClientWorld.run({}, (world) => expectNoOverlap(world, style, () => world.cutOff('a'))),
  );

  it('a member stops in time if its connection is reset, which shortens its session', () =>
    ClientWorld.run({}, (world) =>
      expectNoOverlap(world, 'eachMessage without autoCommit', () => {
        for (const id of world.cluster.ids) world.simulation.network.reset('a', hostOf(id));
        world.cutOff('a');
      }),
    ));

  it('a suspended process starts no buffered record when it resumes after its session', () =>
    ClientWorld.run({}, (world) =>
      expectNoOverlap(
        world,
        'eachMessage without autoCommit',
        () => world.simulation.suspendNode('a'),
        () => {
          world.cutOff('a');
          world.simulation.resumeNode('a');
        },
      ),
    ));

  it('a machine that slept starts no buffered record, although its monotonic clock stood still', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 3000);
      const { started } = await start(world, 'a', 'eachMessage without autoCommit');
      await world.until(() => started.length > 10);
      world.cutOff('a');
      await world.pause(100);
      world.simulation.skewOf('a').wallMs += 600_000;
      const before = started.length;
      await world.pause(2000);
      expect(started).toHaveLength(before);
      // If only the clock was set, the next heartbeat resumes the member.
      world.simulation.network.heal();
      await world.until(() => started.length > before, 10_000);
    }));

  it.each(['eachMessage without autoCommit', 'eachBatch', 'stream'])(
    '%s continues without a rebalance or a gap if the session has survived an outage',
    (style) =>
      ClientWorld.run({}, async (world) => {
        await fill(world, 500);
        const { consumer, started } = await start(world, 'a', style);
        let rebalances = 0;
        consumer.on(consumer.events.REBALANCING, () => void (rebalances += 1));
        await world.until(() => started.length > 10);
        for (const id of world.cluster.ids) world.cluster.kill(id);
        await world.pause(15_000);
        expect(started.length).toBeLessThan(300);
        await Promise.all(world.cluster.ids.map((id) => world.start(id)));
        await world.until(() => started.at(-1)!.offset === 499, 90_000);
        expect(new Set(started.map(({ offset }) => offset)).size).toBe(500);
        expect(rebalances).toBe(0);
      }),
  );

  describe.each([
    {
      outage: 'all brokers are down',
      fail: (world: ClientWorld) => [1, 2, 3].forEach((id) => world.cluster.kill(id)),
    },
    {
      outage: 'the majority is down',
      fail: (world: ClientWorld) => [1, 2].forEach((id) => world.cluster.kill(id)),
    },
    {
      outage: 'all brokers are frozen',
      fail: (world: ClientWorld) => [1, 2, 3].forEach((id) => world.freeze(id)),
    },
  ])('when $outage', ({ fail }) => {
    it.each([true, false])('disconnect() takes at most 10 s (autoCommit: %s)', (autoCommit) =>
      ClientWorld.run({}, async (world) => {
        await fill(world, 1000);
        const consumer = await member(world, 'a');
        const eachMessage: ConsumerRunConfig['eachMessage'] = async ({
          topic,
          partition,
          message,
        }) => {
          await world.pause(RECORD_MS);
          const offset = String(Number(message.offset) + 1);
          if (!autoCommit) await consumer.commitOffsets([{ topic, partition, offset }]);
        };
        await consumer.run({ autoCommit, eachMessage });
        await world.pause(1000);
        fail(world);
        await world.pause(2000);
        expect(await world.time(consumer.disconnect())).toBeLessThanOrEqual(10_000);
      }),
    );
  });

  it('a handler that outlasts the shutdown deadline still has its offset committed', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 2);
      const consumer = await member(world, 'a');
      await consumer.run({ eachMessage: () => world.pause(20_000) });
      await world.pause(1000);
      await consumer.disconnect();
      expect(await committed(world)).toBe('1');
    }));

  it('a consumer whose broker freezes leaves the group through another one', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 1);
      const coordinator = await world.cluster.broker(1).findCoordinator('g');
      const frozen = world.cluster.ids.find((id) => id !== coordinator.nodeId)!;
      const consumer = await member(world, 'a', frozen);
      await consumer.run({ eachMessage: async () => undefined });
      await world.pause(2000);
      world.freeze(frozen);
      expect(await world.time(consumer.disconnect())).toBeLessThan(5000);
      const next = await member(world, 'b');
      expect(await world.time(next.run({ eachMessage: async () => undefined }))).toBeLessThan(5000);
    }));

  it('a consumer that restarts during an outage does not wait for its old session', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 3000);
      const { consumer, started } = await start(world, 'a', 'eachMessage');
      let crashes = 0;
      consumer.on(consumer.events.CRASH, () => void (crashes += 1));
      await world.until(() => started.length > 10);
      for (const id of [1, 2]) world.cluster.kill(id);
      await world.until(() => crashes > 0, 200_000);
      await Promise.all([1, 2].map((id) => world.start(id)));
      const before = started.length;
      // As in kafkajs, the restart follows the last backoff, which is about 10 s here.
      expect(await world.time(world.until(() => started.length > before))).toBeLessThan(15_000);
    }));

  it('an explicit commit that arrives late does not rewind the group', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 50);
      const consumer = await member(world, 'a', 1);
      let handled = 0;
      await consumer.run({
        autoCommit: false,
        eachMessage: async ({ topic, partition, message }) => {
          if (message.offset === '10') world.simulation.network.partition('a', hostOf(1));
          const offset = String(Number(message.offset) + 1);
          await consumer.commitOffsets([{ topic, partition, offset }]);
          handled += 1;
        },
      });
      await world.until(() => handled === 50);
      world.simulation.network.heal();
      await world.pause(10_000);
      expect(await committed(world)).toBe('50');
      // The application can still rewind, even while a higher commit is in flight.
      const commit = (offset: string) =>
        consumer.commitOffsets([{ topic: TOPIC, partition: 0, offset }]);
      await commit('5');
      await Promise.all([commit('30'), commit('20')]);
      expect(await committed(world)).toBe('20');
    }));

  it('the final automatic commit does not undo an explicit commit in the middle of a batch', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 10);
      const consumer = await member(world, 'a');
      const stream = consumer.stream();
      await stream.next();
      await fill(world, 10);
      await stream.next();
      await consumer.commitOffsets([{ topic: TOPIC, partition: 0, offset: '14' }]);
      await consumer.disconnect();
      expect(await committed(world)).toBe('14');
    }));
});

async function committed(world: ClientWorld): Promise<string> {
  const admin = world.kafka().admin();
  await admin.connect();
  const [offsets] = await admin.fetchOffsets({ groupId: 'g', topics: [TOPIC] });
  return offsets!.partitions[0]!.offset;
}
