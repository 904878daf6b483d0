// Goal: with `startAt`, the application's own offsets decide where each partition starts. Method: a
// map stands for the database, in a simulated cluster.
import { describe, expect, it } from 'vitest';
import type { TopicConsumerOptions } from '../../../src/client/index.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const range = (end: number, start = 0): number[] =>
  Array.from({ length: end - start }, (_, at) => start + at);

async function fill(world: ClientWorld, count: number, partitions = [0]): Promise<void> {
  await using topic = world.kafka().topic(TOPIC);
  for (const partition of partitions) {
    await topic.send(range(count).map((value) => ({ value, partition })));
  }
}

async function committed(world: ClientWorld): Promise<string[]> {
  await using admin = world.kafka().admin();
  await admin.connect();
  const [group] = await admin.fetchOffsets({ groupId: 'g', topics: [TOPIC] });
  return group!.partitions.map(({ offset }) => offset);
}

describe.each(['classic', 'consumer'] as const)('with the %s protocol', (groupProtocol) => {
  function member(world: ClientWorld, options: Partial<TopicConsumerOptions>) {
    const logs: string[] = [];
    const logCreator = () => (entry: { log: { message: string } }) => logs.push(entry.log.message);
    const kafka = world.kafka({ config: { logLevel: 2, logCreator } });
    const consumer = kafka
      .topic<number>(TOPIC)
      .consumer({ groupId: 'g', groupProtocol, ...options });
    const seen: number[][] = [[], []];
    const run = () => consumer.run(({ partition, value }) => void seen[partition]!.push(value));
    return { consumer, logs, seen, run };
  }

  it.each([50, '90', 100n])(
    "the stored offset %s replaces the group's, and is committed",
    (stored) =>
      ClientWorld.run({}, async (world) => {
        await fill(world, 80);
        const before = member(world, { fromBeginning: false });
        await before.run();
        await before.consumer.stop();
        await world
          .kafka()
          .topic(TOPIC)
          .send(range(100, 80).map((value) => ({ value })));
        const { run, seen, logs } = member(world, {
          startAt: () => world.pause(500).then(() => stored),
        });
        await run();
        await world.pause(2000);
        expect({ seen: seen[0], logs }).toEqual({ seen: range(100, Number(stored)), logs: [] });
        expect(await committed(world)).toEqual(['100']);
      }),
  );

  it("undefined means the group's offset, and a new group skips nothing that it was not told to", () =>
    ClientWorld.run({ partitions: 2 }, async (world) => {
      await fill(world, 10, [0, 1]);
      const startAt = ({ partition }: { partition: number }) => (partition === 0 ? 4 : undefined);
      const { run, seen } = member(world, { startAt, fromBeginning: false });
      await run();
      await fill(world, 1, [0, 1]);
      await world.pause(1000);
      expect(seen).toEqual([[...range(10, 4), 0], [0]]);
    }));

  it('only the partition whose startAt throws waits, and it is retried without a limit', () =>
    ClientWorld.run({ partitions: 2 }, async (world) => {
      await fill(world, 10, [0, 1]);
      let isDown = true;
      const startAt = ({ partition }: { partition: number }) => {
        if (partition === 0 && isDown) throw new Error('The database is down.');
        return 5;
      };
      const { run, seen, logs } = member(world, { startAt, fromBeginning: true });
      const running = run();
      await world.pause(90_000);
      expect(await committed(world)).toEqual(['-1', '10']);
      expect(seen).toEqual([[], range(10, 5)]);
      expect(new Set(logs)).toEqual(new Set(['startAt failed: The database is down.']));
      isDown = false;
      await running;
      await world.pause(1000);
      expect(seen).toEqual([range(10, 5), range(10, 5)]);
    }));

  it.each([
    ['beyond the end', () => 11, /offset 11, which is beyond the end of orders\/0 at 10/],
    ['that is negative', () => -1, /startAt for orders\/0.*whole number/],
    ['that is a row', () => ({ next: 3 }) as never, /startAt for orders\/0.*whole number/],
    [
      'that a bug prevents',
      () => (undefined as unknown as { next: number }).next,
      /reading 'next'/,
    ],
  ])('an offset %s stops the consumer before any record', (_, startAt, message) =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 10);
      const { run, consumer, seen } = member(world, { startAt, fromBeginning: true });
      await expect(run().then(() => consumer.closed)).rejects.toThrow(message);
      expect(seen).toEqual([[], []]);
      expect(Number((await committed(world))[0])).toBeLessThanOrEqual(0);
    }),
  );

  it('it is called for every assignment, and after a handler that has outlasted a rebalance', () =>
    ClientWorld.run({ partitions: 2 }, async (world) => {
      await fill(world, 40, [0, 1]);
      const stored = [0, 0];
      const applied: number[][] = [[], []];
      const kafka = world.kafka();
      const join = async () => {
        const startAt = ({ partition }: { partition: number }) => stored[partition];
        const options = { groupId: 'g', groupProtocol, startAt, rebalanceTimeout: 8000 };
        const consumer = kafka.topic<number>(TOPIC).consumer(options);
        await consumer.run(async ({ partition, value }) => {
          await world.pause(value === 3 ? 20_000 : 200);
          applied[partition]!.push(value);
          stored[partition] = value + 1;
        });
        return consumer;
      };
      await join();
      await world.pause(2000);
      await world.cluster.broker(1).addPartitions(TOPIC, 3);
      await world.pause(43_000);
      const second = await join();
      await world.pause(4000);
      await second.stop();
      await world.pause(60_000);
      expect(applied).toEqual([range(40), range(40)]);
    }));

  it("an offset of a recreated topic is not taken for the old topic's", () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 10);
      const before = member(world, { fromBeginning: false });
      await before.run();
      await before.consumer.stop();
      const broker = world.cluster.broker(1);
      await broker.deleteTopic(TOPIC);
      await broker.createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 3 });
      await fill(world, 10);
      const { run, seen } = member(world, { startAt: () => 7 });
      await run();
      await world.pause(10_000);
      expect(seen[0]).toEqual([7, 8, 9]);
    }));

  it('a running member does not skip records of a recreated topic with an old offset', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 10);
      const { run, seen, consumer } = member(world, { startAt: () => seen[0]!.length });
      await run();
      await world.pause(2000);
      const broker = world.cluster.broker(1);
      await broker.deleteTopic(TOPIC);
      await world.pause(5000);
      await broker.createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 3 });
      await fill(world, 30);
      await expect(Promise.race([consumer.closed, world.pause(20_000)])).rejects.toThrow(
        'Reset the stored offsets',
      );
      expect(seen[0]).toEqual(range(10));
    }));

  it("a member that has lost its session and the group's offsets continues at its own", () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 10);
      const { run, seen } = member(world, { startAt: () => seen[0]!.length });
      await run();
      await world.pause(2000);
      for (let days = 0; days < 40; days += 4) {
        world.simulation.skip(4 * 86_400_000);
        await world.pause(0);
      }
      await world.pause(30_000);
      await fill(world, 5);
      await world.pause(30_000);
      expect(seen[0]).toEqual([...range(10), ...range(5)]);
    }));

  it("a gap at the group's offset does not matter while startAt fails", () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 1);
      const before = member(world, { fromBeginning: false });
      await before.run();
      await before.consumer.stop();
      await fill(world, 9);
      await using admin = world.kafka().admin();
      await admin.connect();
      await admin.deleteTopicRecords({ topic: TOPIC, partitions: [{ partition: 0, offset: '5' }] });
      let calls = 0;
      const startAt = () => ((calls += 1) < 3 ? Promise.reject(new Error('Down.')) : 8);
      const { run, seen, logs } = member(world, { startAt, gapPolicy: 'fail' });
      await run();
      await world.pause(5000);
      expect(seen[0]).toEqual([7, 8]);
      expect(new Set(logs)).toEqual(new Set(['startAt failed: Down.']));
    }));

  it('a call that hangs is logged, and does not delay a stop', () =>
    ClientWorld.run({}, async (world) => {
      const { run, consumer, logs } = member(world, {
        startAt: () => new Promise(() => undefined),
      });
      const running = run();
      await world.pause(70_000);
      expect(logs).toEqual([expect.stringContaining('startAt has been running for a minute')]);
      expect(await world.time(Promise.all([consumer.stop(), running]))).toBeLessThan(1000);
    }));
});

it('startAt is rejected with the options that finish records out of order', () =>
  ClientWorld.run({}, async (world) => {
    const topic = world.kafka().topic(TOPIC);
    const options = { groupId: 'g', startAt: () => 0 };
    for (const other of [
      { concurrency: 2 },
      { deadLetters: true },
      { retryLater: { delays: [1] } },
    ]) {
      const message = new RegExp(`startAt cannot be combined with .*${Object.keys(other)[0]}`);
      expect(() => topic.consumer({ ...options, ...other })).toThrow(message);
    }
    expect(() => topic.consume({ ...options, deadLetters: true })).toThrow('deadLetters');
    expect(() => topic.consumer({ groupId: 'g', startAt: 5 as never })).toThrow(
      'must be a function',
    );
  }));

it('a seek beyond the end is not reported as a deletion', () =>
  ClientWorld.run({}, async (world) => {
    const logs: string[] = [];
    const logCreator = () => (entry: { log: { message: string } }) => logs.push(entry.log.message);
    const consumer = world
      .kafka({ config: { logLevel: 2, logCreator } })
      .consumer({ groupId: 'g' });
    await consumer.connect();
    await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
    await consumer.run({ eachMessage: async () => undefined });
    consumer.seek({ topic: TOPIC, partition: 0, offset: '50' });
    await world.pause(1000);
    expect(logs).toEqual(['The offset is beyond the end of the partition']);
  }));
