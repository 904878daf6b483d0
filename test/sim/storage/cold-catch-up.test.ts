// Goal: a follower catches up from closed segments whose indexes the leader has not loaded, without
// receiving whole segments at once or entries that it already has.
// Method: simulated brokers. The test watches the leader's reads of its log.
import { expect, test } from 'vitest';
import { batchOf, inWorld, leaderOf, pause } from '../../support/sim-broker.ts';

const TP = { topic: 'orders', partition: 0 };

test('a leader without loaded indexes resumes where the follower stopped, in messages of limited size', async () => {
  const limits = { host: { appendBytesMax: 20_000, tailCacheBytes: 0 } };
  await inWorld({ brokers: 3, limits, virtualMsMax: 300_000 }, async ({ simulation, cluster }) => {
    const configs = { 'segment.bytes': String(2 ** 22), 'retention.ms': '-1' };
    await cluster
      .broker(1)
      .createTopic({ name: TP.topic, partitionCount: 1, replicationFactor: 3, configs });
    const leader = (await leaderOf(cluster.broker(1), TP.topic))!;
    const follower = cluster.ids.find((id) => id !== leader)!;
    const replicaOn = (id: number) =>
      cluster.replicas(id).find(({ options }) => options.name === 'orders/0');
    const write = async (count: number): Promise<void> => {
      for (let sent = 0; sent < count; sent += 1) {
        // Batches of this size bypass the journal, so each gets its own index entry.
        const records = batchOf('x'.repeat(160_000));
        await cluster.broker(leader).produce({ ...TP, acks: -1, records, timeoutMs: 5000 });
      }
    };
    await write(15);
    await pause(simulation, 500);
    await cluster.stopBroker(follower);
    await write(65);
    const { log } = replicaOn(leader)!;
    // Idle indexes leave the cache.
    await pause(simulation, 30_000);
    expect(log.isIndexLoaded(log.base.position)).toBe(false);

    const reads: [from: number, to: number][] = [];
    const readEntries = log.readEntries.bind(log);
    log.readEntries = (from, to) => {
      reads.push([from.nextOffset, to.nextOffset]);
      return readEntries(from, to);
    };
    await cluster.startBroker(follower);
    while (replicaOn(follower)?.logEndOffset !== 80) await pause(simulation, 50);
    expect(Math.min(...reads.map(([from]) => from))).toBe(15);
    expect(Math.max(...reads.map(([from, to]) => to - from))).toBe(1);
  });
});
