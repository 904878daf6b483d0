// Goal: a retried acknowledgement does not affect a later delivery of the same record.
// Method: simulated brokers and the real client. The leader applies the first acknowledgement, but
// responds with a timeout error, so the client retries it.
import { afterEach, expect, it, vi } from 'vitest';
import { SharePartition } from '../../../src/features/share/share-partition.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { QUEUE, withQueue } from '../../support/queue-world.ts';
import { numbered, onShareStage, seen } from '../../support/share-stage.ts';

afterEach(() => vi.restoreAllMocks());

it('a retried release acknowledgement does not release the record again after it was redelivered to the same share consumer', () =>
  withQueue(async (world) => {
    const acknowledge = vi.spyOn(SharePartition.prototype, 'acknowledge');
    acknowledge.mockImplementationOnce(async function (this: SharePartition, ...request) {
      await this.acknowledge(...request);
      await world.cluster.sleep(500);
      throw new BrokerError('REQUEST_TIMED_OUT');
    });
    await world.send('job');
    const attempts: number[] = [];
    const outcomes: boolean[] = [];
    await using worker = await world.worker({ concurrency: 2 });
    await worker.run(async (job) => {
      attempts.push(job.attempt);
      if (job.attempt === 1) return void job.retry({ delay: 0 });
      await world.cluster.sleep(3000);
      outcomes.push(await job.ack());
    });
    await world.cluster.sleep(2000);
    const [topic] = await world.admin.fetchShareGroupOffsets({ ...QUEUE, withRecords: true });
    expect(topic!.partitions[0]!.records).toMatchObject([{ state: 'acquired', attempts: 2 }]);
    await world.drained();
    expect([attempts, outcomes]).toEqual([[1, 2], [true]]);
  }));

it.each(['release', 'reject'] as const)(
  'a leader rejects an acknowledgement of type %s that refers to an earlier delivery of the record',
  (type) =>
    onShareStage({}, async (queue) => {
      await queue.add(numbered(1));
      const member = await queue.join('m');
      const first = await member.fetch(1, { fetchNumber: 1 });
      await member.tell('release', first, { upToFetch: 1 });
      const second = await member.fetch(1, { fetchNumber: 2 });
      expect(seen(second)).toEqual(['j0#2']);
      expect(await member.tell(type, first, { upToFetch: 1 })).toBe('INVALID_RECORD_STATE');
      expect(await member.tell(type, second, { upToFetch: 2 })).toBeUndefined();
    }),
);
