// Goal: readers see either all records of a transaction or none. This must hold through any broker,
// and with both versions of the transaction protocol (KIP-890).
// Method: simulated brokers in virtual time.
import { describe, expect, test } from 'vitest';
import { committedOffset, errorOf } from '../../support/group-member.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';
import { ScriptedProducer, valuesIn } from '../../support/transaction-world.ts';

const A = { topic: 'orders', partition: 0 };
const B = { topic: 'orders', partition: 1 };

function withTopic(script: (world: World) => Promise<void>): Promise<void> {
  return inWorld({ brokers: 3 }, async (world) => {
    await world.cluster
      .broker(1)
      .createTopic({ name: 'orders', partitionCount: 2, replicationFactor: 3 });
    await pause(world.simulation, 200);
    await script(world);
  });
}

describe.each([1, 2] as const)('transaction protocol version %i', (protocol) => {
  test('readers see a transaction when it commits, and never one that aborted', () =>
    withTopic(async ({ cluster }) => {
      const reader = cluster.broker(3);
      const producer = await ScriptedProducer.start(cluster.broker(2), 'pay', { protocol });
      await producer.send(A, 'a1');
      await producer.send(B, 'b1');
      await reader.produce({ ...A, acks: -1, timeoutMs: 1000, records: batchOf('plain') });
      expect(await valuesIn(reader, A)).toEqual([]);
      expect(await valuesIn(reader, A, { readUncommitted: true })).toEqual(['a1', 'plain']);
      await producer.end('commit');
      await producer.send(A, 'a2');
      await producer.end('abort');
      await producer.send(A, 'a3');
      await producer.end('commit');
      expect(await valuesIn(reader, A)).toEqual(['a1', 'plain', 'a3']);
      expect(await valuesIn(reader, A, { bytesMax: 1 })).toEqual(['a1', 'plain', 'a3']);
      expect(await valuesIn(reader, B)).toEqual(['b1']);
      expect(await valuesIn(reader, A, { readUncommitted: true })).toEqual([
        'a1',
        'plain',
        'a2',
        'a3',
      ]);
    }));

  test('consumer offsets sent in a transaction take effect only when the transaction commits', () =>
    withTopic(async ({ simulation, cluster }) => {
      const producer = await ScriptedProducer.start(cluster.broker(2), 'pay', { protocol });
      await cluster.broker(1).findCoordinator('billing');
      await pause(simulation, 200);
      const committed = () => committedOffset(cluster.broker(3), 'billing', 'orders');
      await producer.sendOffset('billing', A, 5);
      expect(await committed()).toBeUndefined();
      await producer.end('commit');
      expect(await committed()).toBe(5);
      await producer.sendOffset('billing', A, 9);
      await producer.end('abort');
      expect(await committed()).toBe(5);
    }));

  test('a new producer with the same id aborts the open transaction of the old one, and fences it', () =>
    withTopic(async ({ cluster }) => {
      const old = await ScriptedProducer.start(cluster.broker(1), 'pay', { protocol });
      await old.send(A, 'old');
      const successor = await ScriptedProducer.start(cluster.broker(2), 'pay', { protocol });
      await successor.send(A, 'new');
      expect(await errorOf(cluster.broker(1).produce(old.write(A, 'zombie')))).toBe(
        'INVALID_PRODUCER_EPOCH',
      );
      expect(await errorOf(old.end('commit'))).toBe('PRODUCER_FENCED');
      expect(await errorOf(old.end('abort'))).toBe('PRODUCER_FENCED');
      await successor.end('commit');
      expect(await valuesIn(cluster.broker(3), A)).toEqual(['new']);
    }));

  test('an abandoned transaction blocks readers until it times out', () =>
    withTopic(async ({ simulation, cluster }) => {
      const reader = cluster.broker(3);
      const producer = await ScriptedProducer.start(cluster.broker(1), 'pay', {
        protocol,
        timeoutMs: 2000,
      });
      await producer.send(A, 'lost');
      await reader.produce({ ...A, acks: -1, timeoutMs: 1000, records: batchOf('plain') });
      await pause(simulation, 1500);
      expect(await valuesIn(reader, A)).toEqual([]);
      await pause(simulation, 700);
      expect(await valuesIn(reader, A)).toEqual(['plain']);
      expect(await errorOf(producer.end('commit'))).toBe('PRODUCER_FENCED');
    }));
});
