// Goal: the idempotency keys that the guides recommend never change for a record, and differ between
// records. Method: simulated brokers. The CLI and the console retry through the same `putBack`.
import { expect, it } from 'vitest';
import { type ArchiveWorld, withArchive } from '../../support/archive-world.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import { QUEUE, withQueue, type QueueWorld } from '../../support/queue-world.ts';
import { clientIn } from '../../support/sim-clients.ts';

const { groupId, topic } = QUEUE;

async function retryDeadLetter(
  { admin, cluster }: QueueWorld,
  { trustCopies = false, appendToSource = false } = {},
): Promise<void> {
  await cluster.sleep('10s');
  if (trustCopies) {
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '-1' }] });
  }
  expect(
    (await admin.retryDeadLetters({ groupId, trustCopies, appendToSource })).retried,
  ).toHaveLength(1);
}

it.each([{}, { appendToSource: true }, { appendToSource: true, trustCopies: true }])(
  'a job keeps its id in every retry (%j)',
  (options) =>
    withQueue(async (world) => {
      await world.send(1);
      const runs: string[] = [];
      await using worker = world.kafka.topic(topic).worker({ groupId, attempts: 2 });
      const keys = new Set<string>();
      await worker.run((job) => {
        keys.add(job.idempotencyKey);
        return runs.push(`${job.id} at ${job.offset}`) < 5 && job.retry(0);
      });
      await retryDeadLetter(world, options);
      await retryDeadLetter(world, options);
      await world.drained();
      const offsets = options.appendToSource ? [0, 0, 1, 1, 2] : [0, 0, 0, 0, 0];
      expect(runs).toEqual(offsets.map((offset) => `jobs/0/0 at ${offset}`));
      expect([...keys]).toEqual([expect.stringMatching(/^jobs\/0\/0\/\d+$/)]);
    }),
);

it('a job that gets the offset of an earlier one has another idempotency key', () =>
  withQueue(async (world) => {
    const [ids, keys] = [new Set<string>(), new Set<string>()];
    for (let round = 0; round < 2; round += 1) {
      await world.send(1);
      await using worker = await world.worker();
      await worker.run((job) => [ids.add(job.id), keys.add(job.idempotencyKey)]);
      await world.drained();
      await world.admin.deleteTopics({ topics: [topic] });
      await world.admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
    }
    expect([ids.size, keys.size]).toEqual([1, 2]);
  }));

it('a restored job keeps its idempotency key, and a new job does not get that of a lost one', async () => {
  // Clients cannot load modules in virtual time.
  await import('../../../src/client/share/index.ts');
  const sendAndWork = async (world: ArchiveWorld, value: string) => {
    await using kafka = clientIn(world);
    const jobs: { id: string; key: string }[] = [];
    await kafka.topic(topic).send({ value });
    const worker = kafka.topic(topic).worker({ groupId });
    await worker.run(({ id, idempotencyKey: key }) => jobs.push({ id, key }));
    await world.until('both jobs have run', async () => jobs.length === 2);
    return jobs;
  };
  const bucket = new MemoryBucket();
  const { before, endMs } = await withArchive({}, async (world) => {
    await world.create(topic);
    await clientIn(world, { host: 'first' }).topic(topic).send({ value: 'archived' });
    await world.caughtUp(topic);
    for (const [name, object] of world.bucket.objects) bucket.objects.set(name, object);
    return { before: await sendAndWork(world, 'lost'), endMs: world.nowMs };
  });
  const after = await withArchive({ bucket, seed: 2 }, async (world) => {
    await world.sleep(endMs - world.nowMs);
    await world.restore();
    return sendAndWork(world, 'new');
  });
  expect(after).toEqual([before[0], { id: before[1]!.id, key: expect.any(String) }]);
  expect(after[1]!.key).not.toBe(before[1]!.key);
});

it('a new job that is sent with the headers of a retried one has its own id', () =>
  withQueue(async (world) => {
    await world.send(1);
    const ids: string[] = [];
    await using worker = await world.worker();
    await worker.run(async ({ id, headers, reject }) => {
      if (ids.push(id) === 1) await reject();
      else if (ids.length === 2) await world.kafka.topic(topic).send({ value: 2, headers });
    });
    await retryDeadLetter(world, { appendToSource: true });
    await world.drained();
    expect(ids).toEqual(['jobs/0/0', 'jobs/0/0', 'jobs/0/2']);
  }));

it.each(['other/0/0', 'jobs/1/0', 'jobs/0/7', 'jobs/0/', 'jobs/0/-1', ''])(
  'a job ignores the id "%s", which is no earlier record of its partition',
  (id) =>
    withQueue(async (world) => {
      const jobs = world.kafka.topic(topic);
      await jobs.send([{ value: 0 }, { value: 1, headers: { '__dlq.job.id': id } }]);
      const ids: string[] = [];
      await using worker = jobs.worker({ groupId });
      await worker.run((job) => ids.push(job.id));
      await world.drained();
      expect(ids).toEqual(['jobs/0/0', 'jobs/0/1']);
    }),
);

it("a consumer's record keeps its partition and offset in every retry", () =>
  withQueue(
    async (world) => {
      const jobs = world.kafka.topic(topic);
      await jobs.send(['good', 'bad'].map((value) => ({ value, partition: 2 })));
      const keys: string[] = [];
      const retryLater = { delays: [100] };
      await using consumer = jobs.consumer({ groupId, fromBeginning: true, retryLater });
      await consumer.run(({ value, partition, offset, timestamp }) => {
        if (value === 'bad' && keys.push(`${partition}/${offset}/${timestamp}`) < 5)
          throw new Error('No.');
      });
      await retryDeadLetter(world);
      await retryDeadLetter(world);
      await world.cluster.until(() => keys.length === 5);
      expect([...new Set(keys)]).toEqual([expect.stringMatching(/^2\/1\/\d+$/)]);
    },
    { partitions: 3 },
  ));
