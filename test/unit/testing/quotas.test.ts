// Goal: `simulate` enforces the quotas of `setQuota`. Method: sends, timed in virtual time.
import { expect, it } from 'vitest';
import { simulate } from '../../../src/testing/index.ts';

it('a simulated producer slows down to its quota, until the quota is removed', () =>
  simulate({ brokers: 1, topics: { orders: 1 }, seed: 1 }, async (cluster) => {
    await using producer = cluster.kafka().producer();
    await producer.connect();
    const secondsFor = async (count: number): Promise<number> => {
      const startedMs = cluster.now;
      const messages = [{ value: 'x'.repeat(1000) }];
      for (let sent = 0; sent < count; sent += 1)
        await producer.send({ topic: 'orders', messages });
      return (cluster.now - startedMs) / 1000;
    };
    await cluster.setQuota({ producer_byte_rate: 1000 });
    expect(await secondsFor(20)).toBeGreaterThan(18);
    await cluster.setQuota({ producer_byte_rate: null });
    expect(await secondsFor(20)).toBeLessThan(2);
  }));
