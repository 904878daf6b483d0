// Goal: a queue's retried dead letter reaches only that queue, as one of its unfinished records. A
// retry that cannot be delivered is refused, and its dead letter stays listed.
// Method: real workers and the admin client, or single requests, on simulated brokers.
import { expect, it } from 'vitest';
import { encodeShareResponse } from '../../../src/api/share/codec.ts';
import { askShare } from '../../../src/client/share/send-request.ts';
import { remoteLeader } from '../../../src/features/share/remote-leader.ts';
import { flotilla } from '../../../src/protocol/generated/delivery.js';
import { QUEUE, withQueue, type QueueWorld } from '../../support/queue-world.ts';
import { numbered, onShareStage, QUEUE as GROUP, seen } from '../../support/share-stage.ts';
import { A } from '../../support/transaction-stage.ts';

const { groupId, topic } = QUEUE;
const redelivery = (...offsets: number[]) =>
  ({ kind: 'redeliver', groupId: GROUP, ...A, offsets }) as const;

/** Runs a worker for five seconds, and returns the values that it has received. */
async function work(
  { kafka, cluster }: QueueWorld,
  { id = groupId, rejects = false, fromBeginning = true } = {},
) {
  const values: string[] = [];
  await using worker = kafka.shareConsumer({ groupId: id });
  await worker.subscribe({ topics: [topic], fromBeginning });
  await worker.run((job) => values.push(String(job.value)) && rejects && job.reject('No.'));
  await cluster.sleep('5s');
  return values;
}

async function retryWithoutWorker(world: QueueWorld): Promise<void> {
  await world.send('a', 'b');
  await work(world, { rejects: true });
  expect((await world.admin.retryDeadLetters({ groupId })).retried).toHaveLength(2);
}

it('a retry is lag of its queue alone until it has run, and writes to no topic', () =>
  withQueue(
    async (world) => {
      const { admin, cluster } = world;
      await world.send('placed');
      await work(world, { rejects: true });
      await world.send('cancelled');
      await work(world);
      expect(await work(world, { id: 'shipping' })).toEqual(['placed', 'cancelled']);
      const topics = await admin.listTopics();
      await admin.retryDeadLetters({ groupId });
      // The leader unloads an idle partition, so the retry is then read from the coordinator.
      await cluster.sleep('90s');
      expect(await admin.fetchShareGroupOffsets({ groupId })).toMatchObject([
        { topic, partitions: [{ lag: 1, delayed: 0 }] },
      ]);
      expect(await work(world, { id: 'shipping' })).toEqual([]);
      expect(await work(world)).toEqual(['placed']);
      await world.drained();
      expect(await admin.fetchTopicOffsets(topic)).toMatchObject([{ high: '2' }]);
      expect(await admin.listTopics()).toEqual(topics);
      expect(await admin.listDeadLetters({ groupId })).toEqual([]);
    },
    { brokers: 3 },
  ));

it.each<[string, (world: QueueWorld) => Promise<unknown>]>([
  ['a seek to the end', ({ admin }) => admin.resetShareGroupOffsets({ groupId, topic })],
  ['deleting the group', ({ admin }) => admin.deleteGroups([groupId])],
  [
    'deleting the topic',
    async ({ admin }) => {
      await admin.deleteTopics({ topics: [topic] });
      await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
    },
  ],
])('%s discards waiting retries', (_, discard) =>
  withQueue(async (world) => {
    await retryWithoutWorker(world);
    await discard(world);
    expect(await work(world, { fromBeginning: false })).toEqual([]);
  }),
);

it('a retry right after a seek is not lost with the state that the seek has replaced', () =>
  withQueue(async (world) => {
    await world.send('a', 'b');
    await work(world, { rejects: true });
    await world.admin.resetShareGroupOffsets({ groupId, topic });
    await world.admin.retryDeadLetters({ groupId });
    expect(await work(world)).toEqual(['a', 'b']);
  }));

const CLEANS_OFTEN = { 'log.retention.check.interval.ms': 1000, 'log.cleaner.backoff.ms': 200 };

it.each<[string, Record<string, string>, (world: QueueWorld) => Promise<unknown>]>([
  ['retention', { 'retention.ms': '120000' }, ({ cluster }) => cluster.sleep('60s')],
  [
    'compaction',
    { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' },
    async ({ kafka, cluster }) => {
      for (const key of ['k', 'x', 'y']) {
        await kafka.topic(topic).send({ key, value: 2 });
        await cluster.sleep('5s');
      }
    },
  ],
])('a waiting retry whose record %s removes is a dead letter again', (_, configs, remove) =>
  withQueue(
    async (world) => {
      const { admin, kafka, cluster } = world;
      const configEntries = Object.entries({ ...configs, 'segment.ms': '1000' }).map(
        ([name, value]) => ({ name, value }),
      );
      await admin.createTopics({ topics: [{ topic, configEntries }] });
      await kafka.topic(topic).send({ key: 'k', value: 1 });
      await work(world, { rejects: true });
      expect((await admin.retryDeadLetters({ groupId })).retried).toHaveLength(1);
      // The leader unloads the partition, and the cleaner has several passes.
      await cluster.sleep('90s');
      expect(await admin.listDeadLetters({ groupId })).toEqual([]);
      await remove(world);
      expect(await work(world)).not.toContain('1');
      const letters = await admin.listDeadLetters({ groupId, withRecords: true });
      expect(letters.map(({ record }) => String(record?.value))).toEqual(['1']);
      const appended = { groupId, appendToSource: true, trustCopies: true };
      expect((await admin.retryDeadLetters(appended)).retried).toHaveLength(1);
      expect(await work(world)).toEqual(['1']);
    },
    { topics: {}, config: CLEANS_OFTEN },
  ),
);

it('the brokers delete a retried dead letter once its job has finished', () =>
  withQueue(
    async (world) => {
      const firstOffset = async () => {
        await world.cluster.sleep('10s');
        return Number((await world.admin.fetchTopicOffsets(QUEUE.deadLetters))[0]!.low);
      };
      await retryWithoutWorker(world);
      expect(await firstOffset()).toBe(0);
      await work(world);
      expect(await firstOffset()).toBeGreaterThanOrEqual(2);
    },
    { config: CLEANS_OFTEN },
  ));

it('a redelivered record precedes later unfinished ones, and a repeated request adds nothing', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(numbered(4));
    const member = await queue.join('ann');
    await member.tell('accept', (await member.fetch(4)).slice(0, 3));
    await queue.add(['new']);
    for (let round = 0; round < 2; round += 1) await stage.broker.share(redelivery(2, 0, 3, 4));
    expect(await queue.progress()).toMatchObject({ startOffset: 0, unfinished: 3, lag: 4 });
    await stage.pause(100);
    expect(seen(await member.fetch()).toSorted()).toEqual(['j0#1', 'j2#1', 'new#1']);
  }));

it('a record is not redelivered while its dead letter is being written', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters({ 'max.message.bytes': '100' });
    await queue.add(['a']);
    const member = await queue.join('ann');
    await member.tell('reject', await member.fetch());
    await expect(stage.broker.share(redelivery(0))).rejects.toMatchObject({
      errorName: 'LEADER_NOT_AVAILABLE',
    });
  }));

it('a partition takes 10,000 retries, and no offset outside its log', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(numbered(10_001));
    const partitions = [{ ...A, offset: 10_001 }];
    await stage.insist(() =>
      stage.broker.share({ kind: 'set-offsets', groupId: GROUP, partitions }),
    );
    const fails = (errorName: string, ...offsets: number[]) =>
      expect(stage.broker.share(redelivery(...offsets))).rejects.toMatchObject({ errorName });
    const from = (first: number, length = 100) => Array.from({ length }, (_, at) => first + at);
    await fails('OFFSET_OUT_OF_RANGE', 0, 10_001);
    await fails('INVALID_REQUEST', ...from(0, 101));
    for (let at = 0; at < 10_000; at += 100) await stage.broker.share(redelivery(...from(at)));
    await fails('POLICY_VIOLATION', 10_000);
    // Waiting retries do not hold up new records.
    await queue.add(['new']);
    expect(seen(await (await queue.join('ann')).fetch(2))).toEqual(['j0#1', 'new#1']);
  }));

it('a broker or a leader of 0.13.0 refuses a redelivery', async () => {
  const refusal = { errorName: 'UNSUPPORTED_VERSION', message: expect.stringContaining('upgrade') };
  const connection = { hello: { features: ['share-groups'] }, shareBytes: () => expect.fail() };
  await expect(askShare(connection, redelivery(0))).rejects.toMatchObject(refusal);
  const response = encodeShareResponse({ kind: 'offsets', partitions: [] });
  const answer = flotilla.delivery.v1.LeaderAnswer.encode({ response }).finish();
  const leader = remoteLeader(() => Promise.resolve(answer));
  await expect(leader.redeliver(redelivery(0))).rejects.toMatchObject(refusal);
});
