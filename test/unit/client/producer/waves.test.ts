// Goal: only small, shared batches wait for the batches of other partitions, and only briefly.
// Method: the broker takes long for partition 0, and the test times the requests for the others.
import { expect, it } from 'vitest';
import type { Producer } from '../../../../src/client/types.ts';
import { ProducerWorld } from './producer-world.ts';

const send = (producer: Producer, partition: number, value = 'x'): Promise<unknown> =>
  producer.send({ topic: 't', messages: [{ partition, value }] });
const share = (producer: Producer, partition: number): Promise<unknown> =>
  Promise.all([send(producer, partition), send(producer, partition)]);

/** How much longer `work` takes while a shared batch of partition 0 is stalled. */
async function delayOf(work: (producer: Producer) => Promise<unknown>): Promise<number> {
  const world = await ProducerWorld.start();
  world.partitions.set('t', 3);
  const producer = await world.producer();
  const timed = async (isStalled: boolean): Promise<number> => {
    await Promise.all([share(producer, 0), share(producer, 1), send(producer, 2)]);
    const stalled = isStalled ? share(producer, 0) : undefined;
    await world.pause(0);
    const startedMs = world.sim.now;
    await work(producer);
    const tookMs = world.sim.now - startedMs;
    await stalled;
    return tookMs;
  };
  world.fault = ({ partition }) => void (world.latencyMs = partition === 0 ? 1000 : 20);
  const delayMs = (await world.sim.run(timed(true))) - (await world.sim.run(timed(false)));
  await world.close();
  return delayMs;
}

/** The simulated network varies by less than this. */
const JITTER_MS = 5;

it('a lone record, a large batch and a flush never wait for another partition', async () => {
  const flushed = (producer: Producer): Promise<unknown> => {
    const sent = send(producer, 1);
    void producer.flush();
    return sent;
  };
  expect(await delayOf((producer) => send(producer, 2))).toBeLessThan(JITTER_MS);
  expect(await delayOf((producer) => send(producer, 1, 'x'.repeat(40_000)))).toBeLessThan(
    JITTER_MS,
  );
  expect(await delayOf(flushed)).toBeLessThan(JITTER_MS);
});

it('a busy partition waits for a stalled one once, for at most 10 ms', async () => {
  const delayMs = await delayOf(async (producer) => {
    for (let batch = 0; batch < 3; batch += 1) await share(producer, 1);
  });
  expect(delayMs).toBeGreaterThan(10 - JITTER_MS);
  expect(delayMs).toBeLessThan(10 + JITTER_MS);
});
