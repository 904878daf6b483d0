// Goal: a worker whose handlers block the event loop keeps its throughput. Method: simulated brokers,
// and a worker whose clock jumps in the handler.
import { expect, it } from 'vitest';
import type { Clock } from '../../../src/platform/clock.ts';
import { sleep } from '../../../src/platform/timers.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

function blockingClient(world: ClientWorld) {
  const real = world.simulation.clock('client');
  let blockedMs = 0;
  const clock: Clock = {
    now: () => real.now(),
    monotonic: () => real.monotonic() + blockedMs,
    setTimer: (delayMs, fire) => real.setTimer(delayMs, fire),
  };
  const logs: string[] = [];
  const kafka = world.kafka({
    config: {
      clock,
      logLevel: 2,
      logCreator:
        () =>
        ({ log }) =>
          void logs.push(log.message),
    },
  });
  const limits = () => logs.flatMap((text) => /one job at a time|concurrently/.exec(text) ?? []);
  return { kafka, limits, block: (ms: number) => (blockedMs += ms) };
}

it('jobs that block and then wait get the whole rate limit', () =>
  ClientWorld.run({}, async (world) => {
    const { kafka, block } = blockingClient(world);
    const jobs = kafka.topic(TOPIC);
    await jobs.send(Array.from({ length: 30 }, (_, value) => ({ value })));
    let runs = 0;
    await jobs.worker({ groupId: 'workers', rateLimit: { max: 10, per: '1m' } }).run(() => {
      runs += 1;
      block(600);
      return world.pause(2000);
    });
    await world.pause(90_000);
    expect(runs).toBe(20);
  }));

it('a result for a partition without a leader does not stop the other partitions', () =>
  ClientWorld.run({}, async (world) => {
    const broker = world.cluster.broker(1);
    await broker.createTopic({ name: 'jobs', partitionCount: 3, replicationFactor: 1 });
    await world.pause(1000);
    const [topic] = await broker.describeTopics(['jobs']);
    const { kafka, block } = blockingClient(world);
    const jobs = kafka.topic('jobs');
    await jobs.send({ value: 0, partition: 0 });
    let runs = 0;
    await jobs.worker({ groupId: 'workers' }).run(() => {
      block(600);
      if ((runs += 1) === 1) world.cluster.kill(topic!.partitions[0]!.replicas[0]!, 'power');
    });
    await world.until(() => runs === 1);
    await jobs.send(Array.from({ length: 10 }, (_, value) => ({ value, partition: 1 })));
    await world.pause(40_000);
    expect(runs).toBe(11);
  }));

it.each([
  [1, 13],
  [4, 40],
])('of %i jobs that never end, each times out after %i s, mostly blocked', (count, seconds) =>
  ClientWorld.run({}, async (world) => {
    const jobs = world.kafka({ canSleep: true }).topic(TOPIC);
    await jobs.send(Array.from({ length: count }, (_, value) => ({ value })));
    const aborts: string[] = [];
    await jobs
      .worker({ groupId: 'workers', handlerTimeout: '10s', attempts: 1 })
      .run(({ signal }) => {
        signal.addEventListener('abort', () => aborts.push(String(signal.reason)));
        return new Promise(() => undefined);
      });
    // The second block outlasts the first locks.
    for (const blockMs of [12_000, 17_000, 3000]) {
      await world.pause(1000);
      world.simulation.suspendNode('client');
      await world.pause(blockMs);
      world.simulation.resumeNode('client');
    }
    await world.until(() => aborts.length === count);
    const tookMs = aborts.map((text) => Number(/not handled within (\d+)/.exec(text)?.[1]));
    expect(tookMs.map((ms) => Math.round(ms / 1000))).toEqual(aborts.map(() => seconds));
  }),
);

it.each(['its first call', 'other code'])('a worker recovers from one stall in %s', (cause) =>
  ClientWorld.run({}, async (world) => {
    const { kafka, block, limits } = blockingClient(world);
    const jobs = kafka.topic(TOPIC);
    await jobs.send(Array.from({ length: 400 }, (_, value) => ({ value })));
    let runs = 0;
    await jobs.worker({ groupId: 'workers' }).run(() => {
      if ((runs += 1) === 1 && cause === 'its first call') block(20_000);
      return world.pause(900);
    });
    await world.pause(2000);
    if (cause === 'other code') block(20_000);
    await world.pause(4000);
    const before = runs;
    await world.pause(10_000);
    expect(runs - before).toBeGreaterThanOrEqual(100);
    expect(limits()).toEqual(['one job at a time', 'concurrently']);
  }),
);

it("a worker is not limited by the blocks of another worker's handler", () =>
  ClientWorld.run({}, async (world) => {
    const { kafka, block, limits } = blockingClient(world);
    const jobs = kafka.topic(TOPIC);
    await jobs.send(Array.from({ length: 500 }, (_, value) => ({ value })));
    await jobs.worker({ groupId: 'computes', concurrency: 1 }).run(() => {
      block(2000);
      return world.pause(100);
    });
    let runs = 0;
    await jobs.worker({ groupId: 'waits', concurrency: 50, handlerTimeout: '60s' }).run(() => {
      runs += 1;
      return world.pause(200);
    });
    await world.pause(5000);
    expect([runs, limits()]).toEqual([500, []]);
  }));

it('a worker finds out that other code keeps blocking the event loop', () =>
  ClientWorld.run({}, async (world) => {
    const jobs = world.kafka().topic(TOPIC);
    await jobs.send(Array.from({ length: 1500 }, (_, value) => ({ value })));
    let runs = 0;
    await jobs.worker({ groupId: 'waits', concurrency: 50, handlerTimeout: '60s' }).run(() => {
      runs += 1;
      return sleep(world.simulation.clock('client'), 200);
    });
    for (let blocks = 0; blocks < 30; blocks += 1) {
      await world.pause(40);
      world.simulation.suspendNode('client');
      await world.pause(2000);
      world.simulation.resumeNode('client');
    }
    expect(runs).toBeGreaterThan(600);
  }));
