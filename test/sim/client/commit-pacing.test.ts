// Goal: automatic commits are paced, but none is lost, and explicit commit settings are not paced.
// Method: a simulated consumer at the end of a log receives a record every 20 ms.
import { describe, expect, it } from 'vitest';
import type { Consumer, ConsumerRunConfig } from '../../../src/client/types/consumer.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

describe.each(['classic', 'consumer'] as const)('with the %s protocol', (groupProtocol) => {
  async function start(world: ClientWorld, run: ConsumerRunConfig = {}) {
    const producer = world.kafka().producer();
    await producer.connect();
    const commits: number[] = [];
    const handled: string[] = [];
    const runOn = (consumer: Consumer): Promise<void> =>
      consumer.run({
        ...run,
        eachMessage: async ({ partition, message }) =>
          void handled.push(`${partition}/${message.offset}`),
      });
    const join = async () => {
      const consumer = world
        .kafka()
        .consumer({ groupId: 'g', groupProtocol, heartbeatInterval: 200 });
      consumer.on('consumer.commit_offsets', ({ payload }) => {
        commits.push(Number(payload.topics[0]!.partitions[0]!.offset));
      });
      await consumer.connect();
      await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
      await runOn(consumer);
      return consumer;
    };
    const send = async (count: number, partitions = [0]): Promise<void> => {
      for (let i = 0; i < count; i += 1) {
        void producer.send({
          topic: TOPIC,
          messages: partitions.map((partition) => ({ partition, value: 'x' })),
        });
        await world.pause(20);
      }
      await world.until(() => handled.length >= count * partitions.length);
    };
    const consumer = await join();
    await world.pause(300);
    const sendOne = (): void => void producer.send({ topic: TOPIC, messages: [{ value: 'x' }] });
    return { consumer, commits, handled, join, send, sendOne, run: () => runOn(consumer) };
  }

  it('a consumer commits every 100 ms, and once more after the last record', () =>
    ClientWorld.run({}, async (world) => {
      const { commits, send } = await start(world);
      await send(52);
      await world.pause(130);
      expect(commits.length).toBeLessThan(15);
      expect(commits.at(-1)).toBe(52);
    }));

  it.each([{ autoCommitInterval: 5000 }, { autoCommitThreshold: 1000 }])(
    '%j commits after each batch',
    (run) =>
      ClientWorld.run({}, async (world) => {
        const { commits, send } = await start(world, run);
        await send(50);
        expect(commits.length).toBeGreaterThan(40);
      }),
  );

  it.each(['stop', 'disconnect'] as const)('%s commits what was held back', (end) =>
    ClientWorld.run({}, async (world) => {
      const { consumer, commits, send } = await start(world);
      await send(3);
      expect(commits).not.toContain(3);
      await consumer[end]();
      expect(commits.at(-1)).toBe(3);
    }),
  );

  it('an automatic commit waits for other writes, but not once the consumer stops', () =>
    ClientWorld.run({ settings: { 'raft.tick.ms': 50 } }, async (world) => {
      const { consumer, commits, handled, sendOne, run } = await start(world);
      const waitsMs: number[] = [];
      const stopsMs: number[] = [];
      const handleOne = async (): Promise<void> => {
        await world.pause(307);
        const count = handled.length;
        sendOne();
        while (handled.length === count) await world.pause(0.1);
      };
      for (let round = 0; round < 8; round += 1) {
        await handleOne();
        const startMs = world.now;
        while (commits.at(-1) !== handled.length) await world.pause(0.1);
        waitsMs.push(world.now - startMs);
      }
      const [immediateMs] = waitsMs as [number];
      expect(Math.max(...waitsMs)).toBeGreaterThan(immediateMs + 30);
      expect(Math.max(...waitsMs)).toBeLessThan(2 * immediateMs + 50);
      await consumer.stop();
      for (let round = 0; round < 8; round += 1) {
        await run();
        await handleOne();
        await handleOne();
        const startMs = world.now;
        const stopped = consumer.stop();
        while (commits.at(-1) !== handled.length) await world.pause(0.1);
        stopsMs.push(world.now - startMs);
        await stopped;
      }
      expect(Math.max(...stopsMs)).toBeLessThan(immediateMs + 10);
    }));

  it('a rebalance repeats no record', () =>
    ClientWorld.run({ partitions: 2 }, async (world) => {
      const { handled, join, send } = await start(world);
      await Promise.all([send(150, [0, 1]), world.pause(250).then(join)]);
      await world.pause(500);
      expect(handled).toHaveLength(300);
    }));
});
