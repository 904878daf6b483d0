// Goal: a share consumer keeps processing records when a partition leader fails, even if it has
// prefetched records from that leader.
// Method: simulated brokers and the public client API.
import { describe, expect, it } from 'vitest';
import { QUEUE, withQueue } from '../../support/queue-world.ts';
import { numbered } from '../../support/share-stage.ts';

describe('a share consumer that releases unprocessed records during a leader change', () => {
  it('keeps its locks on records that it has acquired again, even if the earlier release arrives late', () =>
    withQueue(
      async (world) => {
        const { cluster } = world;
        await world.send(...numbered(700));
        const leader = await cluster.leaderOf(QUEUE.topic);
        const brokers = [1 + (leader % 3)];
        const [atWork, twice]: [string[], string[]] = [[], []];
        const first = await world.worker({ concurrency: 20 }, { brokers });
        const slow = new Set<string>();
        // Jobs 450 to 469 are slow, and the leader is isolated while they run. At that point, the
        // jobs from 470 onward are still in the prefetch buffer. Once started, those jobs never
        // finish.
        await first.run(async ({ offset }) => {
          if (Number(offset) < 450 || slow.has(offset)) return;
          if (Number(offset) >= 470) await new Promise(() => atWork.push(offset));
          if (slow.size === 0)
            void cluster.sleep(20).then(() => cluster.isolateLeader(QUEUE.topic));
          slow.add(offset);
          await cluster.sleep(150);
        });
        await cluster.until(() => atWork.length === 20);
        const second = await world.worker({}, { brokers });
        await second.run(({ offset }) => atWork.includes(offset) && twice.push(offset));
        await cluster.sleep(8000);
        await second.stop();
        await first.stop({ graceMs: 0 });
        expect(twice).toEqual([]);
      },
      { brokers: 3 },
    ));

  // The handler delay decides which request is stuck waiting for the dead leader. With 0 ms, the
  // worker processes its prefetched records and tries to acknowledge them. With 150 ms, the
  // prefetched records wait too long, so the worker tries to release them.
  it.each([0, 150])(
    'keeps consuming other partitions when one partition loses its leader (handler delay: %i ms)',
    (ms) =>
      withQueue(
        async (world) => {
          const { cluster, admin, kafka } = world;
          await admin.createTopics({
            topics: [{ topic: 'lone', numPartitions: 1, replicationFactor: 1 }],
          });
          const leader = await cluster.leaderOf('lone');
          await using producer = kafka.producer();
          await producer.connect();
          await producer.send({
            topic: 'lone',
            messages: numbered(400).map((value) => ({ value })),
          });
          await using worker = await world.worker(
            { concurrency: 1 },
            { brokers: [1 + (leader % 3)] },
          );
          await worker.subscribe({ topics: ['lone'] });
          let [isKilled, done] = [false, 0];
          await worker.run(async ({ topic, offset }) => {
            if (topic === QUEUE.topic) await cluster.sleep(30).then(() => (done += 1));
            else if (offset === '250') {
              await cluster.kill(leader);
              isKilled = true;
              if (ms > 0) await cluster.sleep(ms);
            }
          });
          await cluster.until(() => isKilled);
          await world.send(...numbered(20));
          await cluster.until(() => done >= 20, '30s');
        },
        { brokers: 3 },
      ),
  );
});
