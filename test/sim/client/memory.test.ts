// Goal: a client's memory depends on what is open, not on its age. Method: a simulated broker.
import { getHeapStatistics } from 'node:v8';
import { expect, it, vi } from 'vitest';
import { Cluster } from '../../../src/client/cluster/cluster.ts';
import { FeedWorld, TOPIC } from '../../support/feed-world.ts';
import { collect, expectNothingKept } from './cycles.ts';

it('twenty of each open-and-close cycle leave nothing on a Kafka object', () =>
  expectNothingKept(20));

it('a renewal of the login adds no callback to its connection', () =>
  FeedWorld.run({ brokers: 1 }, async (world) => {
    using connect = vi.spyOn(Cluster.prototype, 'connect');
    await world.kafka({ tokenMs: 2000 }).admin().connect();
    const { closed } = (connect.mock.contexts[0] as Cluster).currentConnection()!;
    using then = vi.spyOn(closed, 'then');
    await world.pause(30_000);
    expect(world.requests.filter((kind) => kind === 'authenticate').length).toBeGreaterThan(20);
    expect(then).not.toHaveBeenCalled();
  }));

it('a stalled reader of changes holds each key once, and a busy key keeps its turn', () =>
  FeedWorld.run({ brokers: 1, partitions: 1 }, async (world) => {
    const topic = world.kafka().topic(TOPIC);
    const table = topic.table();
    const readers = Array.from({ length: 200 }, () => table.changes());
    const heapAfter = async (updates: number): Promise<number> => {
      await topic.send(
        Array.from({ length: updates }, (_, value) => ({ key: `${value % 100}`, value })),
      );
      await table.sync();
      collect();
      return getHeapStatistics().used_heap_size;
    };
    const before = await heapAfter(1000);
    expect(((await heapAfter(10_001)) - before) / 10_000 / readers.length).toBeLessThan(5);
    expect((await readers[0]!.next()).value).toEqual({ key: '0', value: 10_000 });
  }));
