// Goal: a fetch does not examine the partitions that have nothing to deliver, and misses no job.
// Method: counts calls in simulated brokers.
import { expect, it, onTestFinished, vi } from 'vitest';
import { SharePartition } from '../../../src/features/share/share-partition.ts';
import { QUEUE, withQueue } from '../../support/queue-world.ts';

const PARTITIONS = 60;

it.each([1, 3])(
  'with %i brokers, a job costs few visits of partitions, and starts at once',
  (brokers) =>
    withQueue(
      async ({ cluster, kafka }) => {
        const jobs = kafka.topic<number>(QUEUE.topic);
        let last = -1;
        await using worker = jobs.worker({ groupId: QUEUE.groupId });
        await worker.run(({ value }) => (last = value));
        await cluster.sleep('100s');
        const visit = vi.spyOn(SharePartition.prototype, 'visit');
        onTestFinished(() => visit.mockRestore());
        for (let partition = 0; partition < PARTITIONS; partition += 1) {
          await jobs.send({ value: partition, partition });
          await cluster.until(() => last === partition, 200);
        }
        expect(visit.mock.calls.length / PARTITIONS).toBeLessThan(6);
      },
      { brokers, partitions: PARTITIONS },
    ),
);
