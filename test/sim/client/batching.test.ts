// Goal: a producer pipelines medium batches on one partition, but merges them when many are busy.
// Method: four sends follow each other before any response, and the test counts the requests.
import { expect, it } from 'vitest';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

it.each([
  [1, 4],
  [6, 2],
])('with %i partitions, four sends take %i requests per partition', (partitions, expected) =>
  ClientWorld.run({ partitions }, async (world) => {
    const producer = world.kafka().producer();
    await producer.connect();
    const value = 'x'.repeat(20_000);
    const messages = Array.from({ length: partitions }, (_, partition) => ({ partition, value }));
    const sends = [producer.send({ topic: TOPIC, messages })];
    await sends[0];
    let requests = 0;
    producer.on('producer.network.request', () => void (requests += 1));
    for (let i = 0; i < 4; i += 1) {
      sends.push(producer.send({ topic: TOPIC, messages }));
      await world.pause(0);
    }
    await Promise.all(sends);
    expect(requests / partitions).toBe(expected);
  }),
);
