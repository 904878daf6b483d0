// Goal: a worker whose handlers block the event loop keeps its throughput. Method: simulated brokers,
// and a worker whose clock jumps in the handler.
import { expect, it } from 'vitest';
import type { Clock } from '../../../src/platform/clock.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

function blockingClient(world: ClientWorld) {
  const real = world.simulation.clock('client');
  let blockedMs = 0;
  const clock: Clock = {
    now: () => real.now(),
    monotonic: () => real.monotonic() + blockedMs,
    setTimer: (delayMs, fire) => real.setTimer(delayMs, fire),
  };
  return { kafka: world.kafka({ config: { clock } }), block: (ms: number) => (blockedMs += ms) };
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
