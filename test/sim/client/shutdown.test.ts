// Goal: every way of closing keeps a partition while its record is being handled, `kafka.close()`
// ends everything in order and in time, and a first call waits for the brokers. Method: real clients
// against simulated brokers.
import { describe, expect, it, vi } from 'vitest';
import { deferred } from '../../../src/client/deferred.ts';
import type { Topic } from '../../../src/client/index.ts';
import type { Kafka } from '../../../src/client/kafka.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const GROUP = { groupId: 'g', fromBeginning: true };
type Write = (state: string) => Promise<void>;

async function valuesOf<Value>(records: AsyncIterable<{ value: Value }>): Promise<Value[]> {
  const values = [];
  for await (const { value } of records) values.push(value);
  return values;
}

/** Collects a client's connections, and removes each one when the client closes it. */
class OpenSockets extends Set<Connection> {
  override add(socket: Connection): this {
    const close = socket.close.bind(socket);
    socket.close = (reason) => (this.delete(socket), close(reason));
    return super.add(socket);
  }
}

async function rawConsumer(kafka: Kafka) {
  const consumer = kafka.consumer({ groupId: 'g' });
  await consumer.connect();
  await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
  return consumer;
}

function loopOn(orders: Topic<string>, write: Write) {
  const loop = orders.consume(GROUP);
  void (async () => {
    for await (const { value } of loop) await write(value);
  })();
  return loop;
}

async function streamOn(kafka: Kafka, write: Write) {
  const consumer = await rawConsumer(kafka);
  void (async () => {
    for await (const { messages } of consumer.stream()) {
      for (const { value } of messages) await write(JSON.parse(String(value)) as string);
    }
  })();
  return consumer;
}

/** Each starts a member, and returns the function that closes it. */
const WAYS: Record<string, (kafka: Kafka, write: Write) => Promise<() => Promise<unknown>>> = {
  'topic.close() of a loop': async (kafka, write) => {
    const orders = kafka.topic<string>(TOPIC);
    loopOn(orders, write);
    return () => orders.close();
  },
  'return() of a loop': async (kafka, write) => {
    const loop = loopOn(kafka.topic(TOPIC), write);
    return () => loop.return!();
  },
  'kafka.close() of a loop': async (kafka, write) => {
    loopOn(kafka.topic(TOPIC), write);
    return () => kafka.close();
  },
  'stop() of a handler': async (kafka, write) => {
    const consumer = kafka.topic<string>(TOPIC).consumer(GROUP);
    await consumer.run(({ value }) => write(value));
    return () => consumer.stop();
  },
  'a grace period that is too short': async (kafka, write) => {
    await kafka
      .topic<string>(TOPIC)
      .consumer(GROUP)
      .run(({ value }) => write(value));
    return () => kafka.close({ graceMs: 500 });
  },
  'disconnect() of a stream': async (kafka, write) => {
    const consumer = await streamOn(kafka, write);
    return () => consumer.disconnect();
  },
  'kafka.close() of a stream': async (kafka, write) => {
    await streamOn(kafka, write);
    return () => kafka.close();
  },
};

it.each(Object.entries(WAYS))('%s does not reorder the records of a key', (_, start) =>
  ClientWorld.run({}, async (world) => {
    const states = ['placed', 'cancelled'].map((value) => ({ key: 'a', value }));
    await world.kafka({ host: 'b' }).topic(TOPIC).send(states);
    const written: string[] = [];
    let isWriting = false;
    const sockets = new OpenSockets();
    const close = await start(world.kafka({ host: 'a', sockets }), async (state) => {
      isWriting = true;
      await world.pause(state === 'placed' ? 8000 : 0);
      written.push(state);
    });
    await world.until(() => isWriting);
    const closed = close();
    loopOn(world.kafka({ host: 'b' }).topic(TOPIC), async (state) => void written.push(state));
    await Promise.all([closed, world.pause(40_000)]);
    expect(sockets.size).toBe(0);
    expect(written.at(-1)).toBe('cancelled');
    expect(written.length).toBeGreaterThanOrEqual(2);
  }),
);

describe.each(['classic', 'consumer'] as const)('with the %s protocol', (groupProtocol) => {
  const options = { ...GROUP, groupProtocol };

  it('a grace period that ends during a rebalance does not hand over a partition', () =>
    ClientWorld.run({ partitions: 2 }, async (world) => {
      const other = world.kafka({ host: 'b' }).topic(TOPIC);
      await other.send([0, 1].map((partition) => ({ partition, value: partition })));
      const state = { running: 0, isRebalancing: false, taken: 0 };
      const orders = world.kafka({ host: 'a' }).topic(TOPIC);
      const first = orders.consumer({ ...options, concurrency: 2 });
      await first.run(() => new Promise(() => (state.running += 1)));
      await world.until(() => state.running === 2);
      first.on('consumer.rebalancing', () => (state.isRebalancing = true));
      void other.consumer(options).run(() => (state.taken += 1));
      await world.until(() => state.isRebalancing);
      await first.stop({ graceMs: 500 });
      await world.pause(6000);
      expect(state.taken).toBe(0);
      await world.until(() => state.taken === 2);
    }));

  it.each([
    ['typed', 2000],
    ['typed', Infinity],
    ['raw', 2000],
  ])('kafka.close() waits for a %s handler from an expired session, for %d ms', (form, ms) =>
    ClientWorld.run({}, async (world) => {
      const kafka = world.kafka({ host: 'a' });
      const orders = kafka.topic<string>(TOPIC);
      await orders.send({ value: 'placed' });
      const state = { joins: 0, calls: 0, sent: '', taken: 0 };
      const mayFinish = deferred<void>();
      const handle = async (): Promise<void> => {
        state.calls += 1;
        await mayFinish.promise;
        state.sent = await orders.send({ value: 'paid' }).then(() => 'sent', String);
      };
      const config = { groupId: 'g', groupProtocol };
      const [typed, raw] = [orders.consumer(options), kafka.consumer(config)];
      for (const one of [typed, raw]) one.on('consumer.group_join', () => (state.joins += 1));
      if (form === 'typed') await typed.run(handle);
      else {
        await raw.connect();
        await raw.subscribe({ topics: [TOPIC], fromBeginning: true });
        await raw.run({ eachMessage: handle });
      }
      await world.until(() => state.calls === 1);
      state.joins = 0;
      world.simulation.suspendNode('a');
      await world.pause(60_000);
      world.simulation.resumeNode('a');
      await world.until(() => state.joins > 0);

      const closed = kafka.close({ graceMs: 5000 });
      const next = world.kafka({ host: 'b' }).topic(TOPIC).consumer(options);
      void next.run(() => (state.taken += 1));
      await world.pause(Math.min(ms, 9000));
      expect(state.taken).toBe(0);
      if (ms < Infinity) mayFinish.resolve();
      expect(await world.time(Promise.all([closed, typed.stop()]))).toBeLessThan(1000);
      expect(state).toMatchObject({ calls: 1, sent: ms < Infinity ? 'sent' : '' });
      await world.until(() => state.taken > 0);
    }),
  );
});

describe('kafka.close()', () => {
  it('lets handlers read and send, commits them, flushes, and releases everything', () =>
    ClientWorld.run({}, async (world) => {
      await world.cluster.broker(1).createTopic({ name: 'out', partitionCount: 1 });
      const sockets = new OpenSockets();
      const kafka = world.kafka({ sockets });
      const orders = kafka.topic<number>(TOPIC);
      await orders.send({ key: 'a', value: 1 });
      const table = orders.table();
      const [producer, admin] = [kafka.producer({ lingerMs: 60_000 }), kafka.admin()];
      await Promise.all([producer.connect(), admin.connect(), table.ready]);
      let running = 0;
      const handle = (name: string) => async (): Promise<void> => {
        running += 1;
        await world.until(() => running < 0);
        await kafka.topic('out').send({ value: `${name} ${table.get('a')}` });
      };
      const consumer = orders.consumer(GROUP);
      await consumer.run(handle('consumer'));
      await orders.worker({ groupId: 'w' }).run(handle('worker'));
      const raw = kafka.consumer({ groupId: 'raw' });
      await raw.connect();
      await raw.subscribe({ topics: [TOPIC], fromBeginning: true });
      await raw.run({ eachMessage: handle('raw') });
      const following = valuesOf(orders.read());
      const lingering = producer.send({ topic: 'out', messages: [{ value: '"lingering"' }] });
      await world.until(() => running === 3);

      const closed = kafka.close();
      await world.pause(1000);
      await expect(orders.consumer({ groupId: 'late' }).run(String)).rejects.toThrow('is closed');
      running = -1;
      expect(await world.time(closed)).toBeLessThan(1000);
      await Promise.all([consumer.closed, raw.closed, table.closed, following, lingering]);
      expect(sockets.size).toBe(0);
      await expect(orders.send({ value: 2 })).rejects.toThrow('is closed');
      await expect(kafka.producer().connect()).rejects.toThrow('is closed');

      const out = await valuesOf(world.kafka().topic<string>('out').read({ until: 'now' }));
      expect(out.toSorted()).toEqual(['consumer 1', 'lingering', 'raw 1', 'worker 1']);
      const again: number[] = [];
      const next = world.kafka().topic<number>(TOPIC).consumer(GROUP);
      await next.run(({ value }) => again.push(value));
      await world.pause(5000);
      expect(again).toEqual([]);
    }));

  it('leaves no timer of a stream that was disconnected during its body', () =>
    ClientWorld.run({}, async (world) => {
      await world.kafka({ host: 'b' }).topic(TOPIC).send({ value: 'placed' });
      const clock = world.simulation.clock('a');
      let fired = 0;
      const counting = Object.assign(Object.create(clock) as typeof clock, {
        setTimer: (ms: number, act: () => void) => clock.setTimer(ms, () => ((fired += 1), act())),
      });
      vi.spyOn(world.simulation, 'clock').mockReturnValueOnce(counting);
      const kafka = world.kafka({ host: 'a' });
      let bodies = 0;
      const consumer = await streamOn(kafka, () => new Promise(() => (bodies += 1)));
      await world.until(() => bodies === 1);
      await consumer.disconnect();
      await kafka.close({ graceMs: 1000 });
      const before = fired;
      await world.pause(61_000);
      expect([before > 0, fired]).toEqual([true, before]);
    }));

  it('fails a read with until, whose result would look complete', () =>
    ClientWorld.run({}, async (world) => {
      const kafka = world.kafka();
      await kafka.topic(TOPIC).send([{ value: 1 }, { value: 2 }]);
      const read = kafka.read(TOPIC, { until: 'now' });
      await read.next();
      await kafka.close();
      await expect(read.next()).rejects.toThrow('interrupted');
    }));
});

describe.each(['kafka', 'topic'])('%s.close({ graceMs })', (owner) => {
  it.each([false, true])('ends in time although handlers hang; brokers silent: %s', (isCut) =>
    ClientWorld.run({}, async (world) => {
      const sockets = new OpenSockets();
      const kafka = world.kafka({ sockets });
      const orders = kafka.topic<number>(TOPIC);
      await orders.send([{ value: 0 }, { value: 1 }]);
      let hung = 0;
      const hang = ({ value }: { value: number }) => value && new Promise(() => (hung += 1));
      const [consumer, worker] = [orders.consumer(GROUP), orders.worker({ groupId: 'w' })];
      await Promise.all([consumer.run(hang), worker.run(hang)]);
      await world.until(() => hung === 2);
      if (isCut) world.cutOff('client');
      const sent = orders.send({ value: 0 }).then(String, () => 'failed');
      const closed = (owner === 'kafka' ? kafka : orders).close({ graceMs: '5s' });
      expect(await world.time(closed)).toBeGreaterThanOrEqual(4000);
      expect(await world.time(Promise.all([closed, sent]))).toBe(0);
      expect((await sent) === 'failed').toBe(isCut);
      expect(await world.time(Promise.all([consumer.closed, worker.closed]))).toBeLessThan(11_000);
      expect(sockets.size).toBe(0);
      if (isCut) return;
      const again: string[] = [];
      const next = world.kafka({ host: 'next' }).topic(TOPIC).consumer(GROUP);
      await next.run(({ offset }) => again.push(offset));
      await world.pause(1000);
      expect(again).toEqual(['1', '2']);
    }),
  );
});

it('a signal stops a consumer and a worker', () =>
  ClientWorld.run({}, async (world) => {
    const stop = new AbortController();
    const orders = world.kafka().topic(TOPIC);
    const { signal } = stop;
    const both = [orders.consumer({ ...GROUP, signal }), orders.worker({ groupId: 'w', signal })];
    await Promise.all(both.map((one) => one.run(String)));
    stop.abort();
    expect(await world.time(Promise.all(both.map((one) => one.closed)))).toBeLessThan(1000);
  }));

describe('a first call', () => {
  function firstCalls(kafka: Kafka): Promise<unknown>[] {
    const orders = kafka.topic(TOPIC);
    return [
      orders.send({ value: 1 }),
      orders.read().next(),
      orders.table().ready,
      orders.consume(GROUP).next(),
      orders.consumer({ groupId: 'h' }).run(String),
      orders.worker({ groupId: 'w' }).run(String),
    ];
  }

  it('waits for brokers that start after 100 s', () =>
    ClientWorld.run({}, async (world) => {
      for (const id of world.cluster.ids) world.cluster.kill(id);
      const results = Promise.allSettled(firstCalls(world.kafka()));
      await world.pause(100_000);
      await Promise.all(world.cluster.ids.map((id) => world.start(id)));
      expect((await results).filter(({ status }) => status === 'rejected')).toEqual([]);
    }));

  it.each([
    [{}, 120_000, 135_000],
    [{ retry: { retries: 1 } }, 0, 2000],
  ])('with %j fails after %i to %i ms', (config, minMs, maxMs) =>
    ClientWorld.run({}, async (world) => {
      for (const id of world.cluster.ids) world.cluster.kill(id);
      const calls = firstCalls(world.kafka({ config }));
      for (const ms of await Promise.all(calls.map((call) => world.time(call)))) {
        expect(ms).toBeGreaterThanOrEqual(minMs);
        expect(ms).toBeLessThan(maxMs);
      }
      for (const call of calls) await expect(call).rejects.toThrow('No broker is reachable');
    }),
  );
});
