// Goal: the undo of a deletion returns everything that was acknowledged, whatever the applications do
// meanwhile, and says so if it cannot. Method: simulated brokers that upload every five minutes.
import { expect, test } from 'vitest';
import {
  cancelScheduled,
  listScheduled,
  scheduleRecords,
} from '../../../src/broker/admin-operation-registry.ts';
import type { Broker } from '../../../src/broker/broker.ts';
import { findTopic, suggestTopic, type UnknownTopic } from '../../../src/cli/find-topic.ts';
import { beginRestore } from '../../../src/broker/admin-operations/restore.ts';
import { ownSourceOf } from '../../../src/cli/restore/own-archive.ts';
import { previewRestore } from '../../../src/cli/restore/restore-preview.ts';
import { restore } from '../../../src/cli/restore/restore.ts';
import { checkUndo, prepareUndo } from '../../../src/cli/restore/undo.ts';
import { CLOSED_MS_MAX } from '../../../src/cluster/metadata/closure-expiry.ts';
import { deletedTopicOf, jsonEntry } from '../../../src/metadata/archive-entries.ts';
import { CLOSED_TOPICS, DELETED_NAMES } from '../../../src/metadata/deleted-topics.ts';
import { BrokerError, type ErrorName } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { METADATA_TOPIC, SCHEDULE_TOPIC } from '../../../src/model/topic-partition.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { KAFKA_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { DELETE_DELAY_MS, withArchive, type ArchiveWorld } from '../../support/archive-world.ts';
import { commitOf, committedOffset, joinAndSync } from '../../support/group-member.ts';
import { BrokerClient } from '../../support/operator.ts';
import { batchOf } from '../../support/sim-broker.ts';
import { ScriptedProducer } from '../../support/transaction-world.ts';

const JOBS = { topic: 'jobs', partition: 0 };
const OTHER = { topic: 'other', partition: 0 };
const SETTINGS = {
  'remote.upload.interval.ms': 300_000,
  'remote.delete.delay.ms': 86_400_000,
  'auto.create.topics.enable': true,
  'raft.tick.ms': 100,
  'raft.heartbeat.ms': 300,
};
const CLOSED = { errorName: 'THROTTLING_QUOTA_EXCEEDED', retriable: true };

/** `jobs` has 20 records, and none of them is archived. */
function withJobs(
  script: (world: ArchiveWorld, topicId: string) => Promise<unknown>,
  { brokers = 1, settings = {} } = {},
) {
  return withArchive({ brokers, settings: { ...SETTINGS, ...settings } }, async (world) => {
    await world.sleep(3000);
    await world.create('jobs');
    await world.create('other');
    await world.sleep(2000);
    await world.fill('jobs', 20);
    await script(world, world.image.topic('jobs')!.topicId);
  });
}

function schedule(world: ArchiveWorld, topic: string, delayMs: number, ...ids: string[]) {
  const messages = ids.map((id) => {
    return { id, partition: 0, key: null, value: new TextEncoder().encode(id), headers: [] };
  });
  return world.broker.ask(scheduleRecords, { topic, requestId: '', time: { delayMs }, messages });
}

async function pendingIds(world: ArchiveWorld): Promise<string[]> {
  const { records } = await world.broker.ask(listScheduled, { topic: 'jobs', limit: 100 });
  return records.map(({ id }) => id).sort();
}

/** Delays the next three requests to the bucket. */
function slowDown({ bucket }: ArchiveWorld): void {
  let requests = 0;
  bucket.faultOf = () => ((requests += 1) <= 3 ? 'slow' : undefined);
}

async function writeWithoutAcks(world: ArchiveWorld, topics: readonly string[]): Promise<void> {
  const address = { host: hostOf(1), port: KAFKA_PORT };
  const client = new RawKafkaClient(await world.simulation.network.node('client').connect(address));
  for (const name of topics) {
    const topicData = [{ name, partitionData: [{ index: 0, records: batchOf('late') }] }];
    client.ask('Produce', 7, { acks: 0, timeoutMs: 1000, topicData }).catch(() => undefined);
    await world.sleep(100);
  }
}

async function valuesOf(world: ArchiveWorld, topic: string): Promise<unknown[]> {
  return (await world.read(topic)).map(([, , value]) => value);
}

test('the undo has every record that a running producer got acknowledged', () =>
  withJobs(
    async (world, topic) => {
      slowDown(world);
      const deleted = world.broker.deleteTopic('jobs');
      let acked = 20;
      while (world.image.topic('jobs') !== undefined) {
        await world.write('jobs', null, 'late').then(
          () => (acked += 1),
          () => undefined,
        );
        await world.sleep(1);
      }
      await deleted;
      expect(await world.restore({ topic })).not.toHaveProperty('mayLack');
      expect(await world.read('jobs')).toHaveLength(acked);
    },
    { brokers: 3 },
  ));

test('a closed topic rejects writes and schedule changes, while other topics take both', () =>
  withJobs(async (world) => {
    await schedule(world, 'jobs', 60_000, 'a');
    world.bucket.faultOf = () => 'fail';
    const deleted = world.broker.deleteTopic('jobs');
    await world.sleep(1000);
    await expect(world.write('jobs', null, 'late')).rejects.toMatchObject(CLOSED);
    await expect(schedule(world, 'jobs', 0, 'b')).rejects.toMatchObject(CLOSED);
    const cancel = { topic: 'jobs', requestId: '', ids: ['a'] };
    await expect(world.broker.ask(cancelScheduled, cancel)).rejects.toMatchObject(CLOSED);
    const startedMs = world.nowMs;
    await world.write('other', null, 'x');
    await schedule(world, 'other', 0, 'y');
    expect(world.nowMs - startedMs).toBeLessThan(200);
    await deleted;
  }));

test("a write with acks=0 to a closed topic keeps the connection open for the producer's other topics", () =>
  withJobs(async (world) => {
    world.bucket.faultOf = () => 'fail';
    const deleted = world.broker.deleteTopic('jobs');
    await world.sleep(1000);
    await writeWithoutAcks(world, ['jobs', 'other']);
    expect(await valuesOf(world, 'other')).toEqual(['late']);
    expect(await world.read('jobs')).toHaveLength(20);
    await deleted;
  }));

test('a write with acks=0 to a topic in a restore keeps the connection open too', () =>
  withJobs(async (world) => {
    await world.broker.deleteTopic('jobs');
    const topic = { name: 'jobs', partitionCount: 1, replicationFactor: 1, configs: {} };
    await world.broker.ask(beginRestore, { ...topic, source: 'x', validateOnly: false });
    await world.sleep(2000);
    await writeWithoutAcks(world, ['jobs', 'other']);
    expect(await valuesOf(world, 'other')).toEqual(['late']);
  }));

test.each([0, 400_000])(
  'the undo has the offsets and the scheduled records, %i ms after the deletion',
  (waitMs) =>
    withJobs(
      async (world, topic) => {
        await schedule(world, 'other', 3_600_000, 'x');
        await schedule(world, 'jobs', 0, 'done');
        await schedule(world, 'jobs', 3_600_000, 'a', 'b', 'canceled');
        await world.broker.ask(cancelScheduled, {
          topic: 'jobs',
          requestId: '',
          ids: ['canceled'],
        });
        await world.use((one) => one.group(commitOf('readers', 'jobs', 20)));
        await world.sleep(1000);
        await world.broker.deleteTopic('jobs');
        await world.sleep(waitMs);
        expect(await world.restore({ topic })).toMatchObject({ groups: 1, scheduledRecords: 2 });
        expect(await committedOffset(world.broker, 'readers', 'jobs')).toBe(20);
        expect(await pendingIds(world)).toEqual(['a', 'b']);
        await world.sleep(2000);
        expect([(await world.read('jobs')).length, world.warnings]).toEqual([21, []]);
      },
      { settings: { 'log.cleaner.backoff.ms': 30_000, 'log.retention.check.interval.ms': 30_000 } },
    ),
);

test('a scheduled record whose delivery was not yet confirmed is not delivered again', () =>
  withJobs(
    async (world, topic) => {
      await schedule(world, 'other', 3_600_000, 'x');
      const lead = (name: string, partition: number, id: number) =>
        world.use((one) => one.transferLeadership({ topic: name, partition }, nodeId(id)));
      await lead('jobs', 0, 1);
      await lead(METADATA_TOPIC, 0, 3);
      for (const at of world.image.topic(SCHEDULE_TOPIC)!.partitions.keys())
        await lead(SCHEDULE_TOPIC, at, 2);
      const [replica] = world.cluster
        .replicas(1)
        .filter(({ options }) => options.name === 'jobs/0');
      await schedule(world, 'jobs', 100, 'a');
      while (replica!.logEndOffset === 20) await world.sleep(0.05);
      world.simulation.network.stall(hostOf(1), hostOf(2), 3000);
      await world.cluster.broker(3).deleteTopic('jobs');
      await world.sleep(3000);
      expect(await world.restore({ topic })).not.toHaveProperty('mayLack');
      await world.sleep(5000);
      expect((await valuesOf(world, 'jobs')).slice(20)).toEqual(['a']);
    },
    { brokers: 3 },
  ));

test('a transaction that commits within seven seconds of the deletion comes back', () =>
  withJobs(async (world, topic) => {
    const producer = await world.use((one) => ScriptedProducer.start(one, 'writer'));
    await producer.send(JOBS, 'in time');
    const deleted = world.broker.deleteTopic('jobs');
    await world.sleep(6500);
    await producer.end('commit');
    await deleted;
    expect(await world.restore({ topic })).toMatchObject({ omittedRecords: 0 });
    expect((await valuesOf(world, 'jobs')).slice(20)).toEqual(['in time']);
  }));

test('a longer one is aborted in all its topics, and keeps no other record out of the backup', () =>
  withJobs(async (world, topic) => {
    const start = (id: string) => world.use((one) => ScriptedProducer.start(one, id));
    const [producer, bystander] = [await start('writer'), await start('bystander')];
    await producer.send(JOBS, 'open');
    await producer.send(OTHER, 'open');
    await bystander.send(OTHER, 'unrelated');
    await world.fill('jobs', 5);
    expect(await prepareUndo(world.broker, 'jobs', [0], 'delete')).toMatch(/^The backup keeps/);
    await world.broker.deleteTopic('jobs');
    await expect(producer.end('commit')).rejects.toThrow('one of its topics was being deleted');
    await producer.end('abort');
    await producer.send(OTHER, 'next');
    await Promise.all([producer.end('commit'), bystander.end('commit')]);
    expect(await world.restore({ topic })).not.toHaveProperty('mayLack');
    expect(await world.read('jobs')).toHaveLength(25);
    expect(await valuesOf(world, 'other')).toEqual(['unrelated', 'next']);
  }));

test('a transaction that is open in each of 300 partitions keeps no record out of the backup', () =>
  withArchive({ settings: SETTINGS, archiveLimits: { objectBytes: 1 << 23 } }, async (world) => {
    await world.use((one) => one.createTopic({ name: 'wide', partitionCount: 300 }));
    await world.sleep(3000);
    const producer = await world.use((one) => ScriptedProducer.start(one, 'writer'));
    for (let partition = 0; partition < 300; partition += 1) {
      await world.fill('wide', 1, partition);
      await producer.send({ topic: 'wide', partition }, 'open');
      await world.fill('wide', 1, partition);
    }
    const { topicId } = world.image.topic('wide')!;
    world.bucket.latencyMs = 30;
    await world.broker.deleteTopic('wide');
    expect(deletedTopicOf(world.image, topicId)?.upload?.missing).toEqual([]);
  }));

test('no marker takes an offset after the last upload', () =>
  withJobs(async (world, topic) => {
    const producer = await world.use((one) =>
      ScriptedProducer.start(one, 'writer', { protocol: 1 }),
    );
    await producer.add(JOBS);
    slowDown(world);
    const deleted = world.broker.deleteTopic('jobs');
    while (world.image.entries(CLOSED_TOPICS).size === 0) await world.sleep(1);
    await producer.end('abort');
    await world.sleep(50);
    expect(await world.offset('jobs', 'latest')).toBe(20);
    await deleted;
    await world.restore({ topic });
    expect(await world.offset('jobs', 'latest')).toBe(20);
  }));

test('a topic whose deleting broker dies is reopened, and keeps its records', () =>
  withJobs(
    async (world) => {
      world.bucket.faultOf = () => 'fail';
      void world.cluster.broker(3).deleteTopic('jobs');
      await world.sleep(1000);
      world.cluster.kill(3);
      await world.sleep(CLOSED_MS_MAX - 2000);
      await expect(world.write('jobs', null, 'early')).rejects.toMatchObject(CLOSED);
      await world.sleep(2000);
      await world.write('jobs', null, 'late');
      expect(await world.read('jobs')).toHaveLength(21);
      expect(world.logLines.join()).toContain('topic-reopened');
    },
    { brokers: 3 },
  ));

test('the controller refuses a deletion whose topic was reopened after its upload', () =>
  withJobs(async (world) => {
    const { context } = world.broker as Broker;
    const { topicId } = world.image.topic('jobs')!;
    const archived = {
      topicId,
      token: 'expired',
      upload: { name: 'jobs', deletedMs: 0, missing: [] },
    };
    await expect(
      context.changeMetadata({ kind: 'delete-topic', name: 'jobs', archived }),
    ).rejects.toMatchObject({ errorName: 'REQUEST_TIMED_OUT' });
    expect(world.image.topic('jobs')).toBeDefined();
  }));

test('after a deletion without the bucket, the command and the undo say what may be missing', () =>
  withJobs(async (world, topic) => {
    await prepareUndo(world.broker, 'jobs', [0], 'delete');
    await world.fill('jobs', 5);
    world.bucket.faultOf = () => 'fail';
    await world.broker.deleteTopic('jobs');
    world.bucket.faultOf = () => undefined;
    expect(world.image.entries(CLOSED_TOPICS).size).toBe(0);
    expect(await checkUndo(world.broker, topic)).toMatch(/may lack the newest .*records/);
    expect((await world.restore({ topic })).mayLack).toMatch(/may lack the newest .*records/);
    expect(await world.read('jobs')).toHaveLength(20);
  }));

test('errors for a deleted name give the undo', () =>
  withJobs(async (world, topicId) => {
    const { broker } = world;
    await broker.deleteTopic('jobs');
    const message = expect.stringMatching(
      new RegExp(`was deleted .* restore --topic=${topicId}$`),
    ) as string;
    const error = { errorName: 'UNKNOWN_TOPIC_OR_PARTITION', message };
    await expect(world.write('jobs', null, 'x')).rejects.toMatchObject(error);
    await expect(broker.deleteTopic('jobs')).rejects.toMatchObject(error);
    await expect(schedule(world, 'jobs', 0, 'a')).rejects.toMatchObject(error);
    expect(await broker.describeTopics(['jobs'])).toMatchObject([{ error: { message } }]);
    // An empty topic of the same name does not hide the earlier one.
    await world.create('jobs');
    await expect(world.restore({ topic: 'jobs' })).rejects.toThrow(`--topic=${topicId}`);
    await broker.deleteTopic('jobs');
    await expect(world.write('jobs', null, 'x')).rejects.toMatchObject(error);
    await world.restore({ topic: 'jobs' });
    expect(await world.read('jobs')).toHaveLength(20);
  }));

test('a command gives the undo for a deleted name, and a similar name only for a misspelled one', () =>
  withJobs(async (world) => {
    const { broker } = world;
    await world.create('jobs2');
    await broker.deleteTopic('jobs');
    const suggestionFor = (name: string) =>
      findTopic(broker, name).catch((error: UnknownTopic) => suggestTopic(broker, error));
    expect(await suggestionFor('jobs')).toBeUndefined();
    expect(await suggestionFor('jobs3')).toHaveProperty(
      'message',
      expect.stringContaining('the nearest name is jobs2'),
    );
  }));

test.each([
  { asked: {}, hasCommand: true },
  { asked: { as: 'copy' }, hasCommand: false },
])(
  'health gives the command of an interrupted restore only for an undo: %j',
  ({ asked, hasCommand }) =>
    withJobs(async (world, topic) => {
      await world.broker.deleteTopic('jobs');
      const job = await world.restoreJob();
      const use: typeof job.use = (call) =>
        world.image.topic(asked.as ?? 'jobs') ? Promise.reject(new Error('killed')) : job.use(call);
      await expect(restore({ ...job, use }, { topic, ...asked })).rejects.toThrow('killed');
      const { reasons, commands = [] } = await world.broker.clusterHealth();
      expect(reasons.join()).toContain('until the restore is complete');
      expect(commands.includes(`npx flotilla restore --topic=${topic}`)).toBe(hasCommand);
    }),
);

test("the undo takes the brokers' S3 endpoint and region, unless the user names others", () => {
  const own = { from: 's3://bucket', endpoint: 'http://store.invalid', region: 'eu-west-1' };
  const settings = { 'remote.storage.endpoint': own.endpoint, 'remote.storage.region': own.region };
  return withJobs(
    async ({ broker }) => {
      const endpoint = 'http://other.invalid';
      expect(await ownSourceOf(broker, {}, {})).toEqual(own);
      expect(await ownSourceOf(broker, { from: own.from }, {})).toEqual(own);
      expect(await ownSourceOf(broker, { endpoint }, {})).toEqual({ ...own, endpoint });
      const env = { AWS_ENDPOINT_URL: endpoint, AWS_REGION: 'us-east-1' };
      expect(await ownSourceOf(broker, {}, env)).toEqual({ from: own.from });
      expect(await ownSourceOf(broker, { from: 's3://other' }, {})).toEqual({ from: 's3://other' });
    },
    { settings },
  );
});

test('a deleted name is forgotten after the delete delay', () =>
  withJobs(
    async (world) => {
      await world.broker.deleteTopic('jobs');
      await world.sleep(DELETE_DELAY_MS);
      await world.until(
        'the name is forgotten',
        () => world.image.entries(DELETED_NAMES).size === 0,
      );
    },
    { settings: { 'remote.delete.delay.ms': DELETE_DELAY_MS } },
  ));

test('a client creates a deleted topic with its partitions, so that the undo merges the two', () =>
  withJobs(async (world) => {
    await world.create('orders', {}, 3);
    await world.fill('orders', 5);
    const { topicId: topic } = world.image.topic('orders')!;
    await world.broker.deleteTopic('orders');
    await world.broker.createTopic({ name: 'orders', isAutomatic: true });
    await world.fill('orders', 2);
    expect(await world.restore({ topic })).not.toHaveProperty('as');
    expect(await world.read('orders')).toHaveLength(7);
  }));

test('the undo keeps the name although clients create it between any two requests', () =>
  withJobs(async (world, topic) => {
    const create = () =>
      world.broker.createTopic({ name: 'jobs', isAutomatic: true }).catch((error: BrokerError) => {
        expect(['TOPIC_ALREADY_EXISTS', 'LEADER_NOT_AVAILABLE']).toContain(error.errorName);
      });
    await world.broker.deleteTopic('jobs');
    await create();
    await world.fill('jobs', 2);
    const job = await world.restoreJob();
    const use: typeof job.use = (call) => create().then(() => job.use(call));
    expect(await restore({ ...job, use }, { topic })).not.toHaveProperty('as');
    expect(await world.read('jobs')).toHaveLength(22);
  }));

/** Each makes the undo fail. `refuses` is the broker's method or request that the user may not use. */
const OBSTACLES: Record<string, { configs?: Record<string, string>; refuses?: string[] }> = {
  'a mistyped config': { configs: { 'retention.ms': 'forever' } },
  'no right on a group of the deleted topic': { refuses: ['earlier'] },
  'no right on a group of the later topic': { refuses: ['later'] },
  'no right to read': { refuses: [listScheduled.name] },
  'no right to write': { refuses: [cancelScheduled.name, scheduleRecords.name] },
  'a no at the terminal': { refuses: ['question'] },
};

test.each(Object.entries(OBSTACLES))('an undo with %s changes nothing', (_, obstacle) =>
  withJobs(async (world, topic) => {
    const { configs, refuses = [] } = obstacle;
    await world.use((one) => one.group(commitOf('earlier', 'jobs', 20)));
    await schedule(world, 'jobs', 3_600_000, 'a');
    await world.broker.deleteTopic('jobs');
    await world.create('jobs');
    await world.fill('jobs', 3);
    await world.use((one) => one.group(commitOf('later', 'jobs', 1)));
    const { topicId } = world.image.topic('jobs')!;
    const job = await world.restoreJob();
    const check = async (name: string, code: ErrorName): Promise<void> => {
      if (refuses.includes(name)) throw new BrokerError(code);
    };
    const use: typeof job.use = (call) =>
      job.use((broker) => {
        const limited = Object.create(broker) as typeof broker;
        limited.group = async (request, ...rest) => {
          if ('groupId' in request) await check(request.groupId, 'GROUP_AUTHORIZATION_FAILED');
          return broker.group(request, ...rest);
        };
        limited.ask = async (operation, ...rest) => {
          await check(operation.name, 'TOPIC_AUTHORIZATION_FAILED');
          return broker.ask(operation, ...rest);
        };
        return call(limited);
      });
    const confirm = () => check('question', 'POLICY_VIOLATION');
    await expect(restore({ ...job, use, confirm }, { topic, configs })).rejects.toThrow();
    expect(world.image.topic('jobs')?.topicId).toBe(topicId);
    await world.write('jobs', null, 'x');
    await world.restore({ topic });
    expect(await world.read('jobs')).toHaveLength(24);
  }),
);

test('the undo says so if it may not describe the topic that has the name', () =>
  withJobs(async (world, topic) => {
    await world.broker.deleteTopic('jobs');
    await world.create('jobs');
    const job = await world.restoreJob();
    const error = { name: 'TOPIC_AUTHORIZATION_FAILED', message: 'Not allowed.' } as const;
    const describeTopics = async () => [{ name: 'jobs', error, partitions: [] }];
    const use: typeof job.use = (call) =>
      job.use((broker) => call(Object.assign(Object.create(broker), { describeTopics })));
    await expect(restore({ ...job, use }, { topic })).rejects.toMatchObject({
      errorName: error.name,
    });
  }));

test('the undo replaces an empty topic that has taken the name', () =>
  withJobs(async (world, topic) => {
    await world.broker.deleteTopic('jobs');
    await world.create('jobs', {}, 3);
    await previewRestore(await world.restoreJob(), { topic });
    expect(world.image.topic('jobs')!.partitions).toHaveLength(3);
    expect(await world.restore({ topic })).not.toHaveProperty('as');
    expect(await world.read('jobs')).toHaveLength(20);
    expect(world.warnings).toEqual(Array(2).fill(expect.stringContaining('replaces the empty')));
    expect(await world.restore({ topic })).toMatchObject({ topics: 0, skippedTopics: 1 });
  }));

test('the undo appends the records of a topic that has taken the name, also when it is resumed', () =>
  withJobs(async (world, topic) => {
    const commit = (group: string, offset: number) =>
      world.use((one) => one.group(commitOf(group, 'jobs', offset)));
    await Promise.all([commit('done', 20), commit('behind', 15), commit('gone', 20)]);
    await schedule(world, 'jobs', 3_600_000, 'a');
    await world.broker.deleteTopic('jobs');
    await world.create('jobs');
    for (const value of ['x', 'y', 'z']) await world.write('jobs', null, value);
    await Promise.all([commit('done', 2), commit('behind', 3), commit('new', 1)]);
    await schedule(world, 'jobs', 3_600_000, 'b');
    const job = await world.restoreJob();
    // Each run gets one request further than the one before.
    for (let requests = 1; ; requests += 1) {
      let left = requests;
      const use: typeof job.use = (call) =>
        (left -= 1) < 0 ? Promise.reject(new Error('killed')) : job.use(call);
      const error = await restore({ ...job, use }, { topic }).then(
        () => undefined,
        (one: Error) => one,
      );
      if (error === undefined) break;
      expect(error.message).toBe('killed');
    }
    expect((await world.read('jobs')).slice(20)).toEqual([
      [20, null, 'x'],
      [21, null, 'y'],
      [22, null, 'z'],
    ]);
    const groups = ['done', 'behind', 'gone', 'new'];
    const offsets = await Promise.all(
      groups.map((one) => committedOffset(world.broker, one, 'jobs')),
    );
    expect([offsets, await pendingIds(world)]).toEqual([
      [22, 15, 20, 21],
      ['a', 'b'],
    ]);
    expect(world.warnings.join()).toContain('jobs is unavailable until this command succeeds');
    expect(world.warnings.join()).toMatch(/group behind .* repeats up to 3 of/);
    expect(world.image.topic('jobs-before')).toBeUndefined();
  }));

test('a group that lags skips no partition, and one that stopped at a marker repeats nothing', () =>
  withJobs(async (world) => {
    const commit = (group: string, partition: number, offset: number) =>
      world.use((one) => one.group(commitOf(group, 'orders', offset, partition)));
    await world.create('orders', {}, 2);
    const { topicId: topic } = world.image.topic('orders')!;
    await world.fill('orders', 5, 0);
    const producer = await world.use((one) => ScriptedProducer.start(one, 'writer'));
    await producer.send({ topic: 'orders', partition: 1 }, 'a');
    await producer.end('commit');
    await commit('readers', 1, 1);
    await world.broker.deleteTopic('orders');
    await world.create('orders', {}, 2);
    for (const partition of [0, 1]) {
      await world.fill('orders', 3, partition);
      await commit('readers', partition, 3);
    }
    await world.restore({ topic });
    const offsets = [0, 1].map((at) => committedOffset(world.broker, 'readers', 'orders', at));
    expect(await Promise.all(offsets)).toEqual([0, 5]);
  }));

test('a scheduled record that the later topic has delivered replaces the one with its ID', () =>
  withJobs(async (world, topic) => {
    await schedule(world, 'jobs', 3_600_000, 'a', 'b');
    await world.broker.deleteTopic('jobs');
    await world.create('jobs');
    await schedule(world, 'jobs', 0, 'a');
    await world.sleep(2000);
    await world.restore({ topic });
    expect([await pendingIds(world), (await valuesOf(world, 'jobs')).slice(20)]).toEqual([
      ['b'],
      ['a'],
    ]);
  }));

test('a classic member that has read another topic of that name cannot commit its position there', () =>
  withJobs(async (world, topic) => {
    await world.use((one) => one.group(commitOf('readers', 'jobs', 20)));
    await world.broker.deleteTopic('jobs');
    await world.create('jobs');
    // Version 0 of an assignment, with partition 0 of `jobs`.
    const assignment = '\0\0\0\0\0\x01\0\x04jobs\0\0\0\x01\0\0\0\0';
    const { memberId, generationId } = await joinAndSync(world.broker, 'readers', () => [
      assignment,
    ]);
    await world.restore({ topic });
    const commit = world.broker.group({
      ...commitOf('readers', 'jobs', 0),
      memberId,
      generationId,
    });
    await expect(commit).rejects.toMatchObject({ errorName: 'UNKNOWN_MEMBER_ID' });
    expect(await committedOffset(world.broker, 'readers', 'jobs')).toBe(20);
    expect(world.warnings.at(-1)).toMatch(/^1 member of the group readers had to join again/);
  }));

test('the last upload does not wait behind those of other topics', () =>
  withJobs(
    async (world) => {
      await world.create('wide', {}, 100);
      world.bucket.faultOf = (_, key) => (/\/\d+\/head$/.test(key) ? 'fail' : undefined);
      for (let partition = 0; partition < 100; partition += 1)
        await world.fill('wide', 1, partition);
      await world.sleep(2000);
      await world.create('late');
      await world.fill('late', 20);
      const { topicId: topic } = world.image.topic('late')!;
      world.bucket.latencyMs = 200;
      world.bucket.faultOf = () => undefined;
      await world.sleep(3000);
      await world.broker.deleteTopic('late');
      world.bucket.latencyMs = 4;
      expect(await world.restore({ topic })).not.toHaveProperty('mayLack');
      expect(await world.read('late')).toHaveLength(20);
    },
    { settings: { 'remote.upload.interval.ms': 1000 } },
  ));

test('records that were trimmed just before the deletion do not come back', () =>
  withJobs(async (world, topic) => {
    await world.broker.deleteRecords({ ...JOBS, beforeOffset: 5 });
    await world.broker.deleteTopic('jobs');
    await world.restore({ topic });
    expect(await world.read('jobs')).toHaveLength(15);
  }));

test('the undo of a deletion that an older version has handled warns of the last records', () =>
  withJobs(async (world, topic) => {
    await prepareUndo(world.broker, 'jobs', [0], 'delete');
    await (world.broker as Broker).context.changeMetadata({ kind: 'delete-topic', name: 'jobs' });
    await world.restore({ topic });
    expect(world.warnings).toEqual([expect.stringContaining('ran an older version')]);
  }));

test('a name means the last deleted topic, also if an older controller has deleted that one', () =>
  withJobs(async (world, first) => {
    const { context } = world.broker as Broker;
    await world.broker.deleteTopic('jobs');
    await world.sleep(5000);
    await world.create('jobs');
    await world.write('jobs', null, 'second');
    await prepareUndo(world.broker, 'jobs', [0], 'delete');
    await context.changeMetadata({ kind: 'delete-topic', name: 'jobs' });
    // An older controller leaves this entry as it is.
    const entry = jsonEntry({ kind: DELETED_NAMES, key: 'jobs' }, first);
    await context.changeEntriesFrom({ set: [entry], removed: [] }, []);
    await world.restore({ topic: 'jobs' });
    expect(await valuesOf(world, 'jobs')).toEqual(['second']);
  }));

test('an earlier undo does not put its records before a later restore of the same ones', () =>
  withJobs(async (world, first) => {
    await world.broker.deleteTopic('jobs');
    await world.restore({ topic: first });
    const { topicId: second } = world.image.topic('jobs')!;
    await world.broker.deleteTopic('jobs');
    await world.restore({ topic: second });
    expect(await world.restore({ topic: first })).toMatchObject({ as: 'jobs-before' });
    expect(await world.read('jobs')).toHaveLength(20);
  }));

test.each(['a record', 'a scheduled record', 'a record after the first check', 'a protection'])(
  'the undo goes next to a topic that has taken the name, with other configs and %s',
  (content) =>
    withJobs(async (world, topic) => {
      await world.broker.deleteTopic('jobs');
      await world.create('jobs', {
        'retention.ms': '-1',
        'delete.topic.enable': `${content !== 'a protection'}`,
      });
      await world.create('jobs-before');
      if (content === 'a record') await world.write('jobs', null, 'new');
      if (content === 'a scheduled record') await schedule(world, 'jobs', 20_000, 'new');
      const job = await world.restoreJob();
      const use: typeof job.use = async (call) => {
        const result = await job.use(call);
        const isChecked = (result as { isEmpty?: boolean } | undefined)?.isEmpty === true;
        if (isChecked && content !== 'a scheduled record') await world.write('jobs', null, 'new');
        return result;
      };
      expect(await restore({ ...job, use }, { topic })).toMatchObject({ as: 'jobs-before-2' });
      expect(world.warnings.join()).toContain(
        content === 'a protection' ? 'is protected' : 'has retention.ms=-1',
      );
      await world.sleep(21_000);
      expect(await world.read('jobs-before-2')).toHaveLength(20);
      expect(await valuesOf(world, 'jobs')).toEqual(['new']);
      await world.write('jobs', null, 'still open');
    }),
);

test('after the undo, a queue runs its unfinished jobs and no finished one', () =>
  withJobs(async (world, topic) => {
    const jobs = (await valuesOf(world, 'jobs')) as string[];
    const unfinished = [jobs[0]!, jobs[7]!, jobs[19]!];
    expect(await new BrokerClient(world, 1).work(unfinished)).toHaveLength(17);
    await world.broker.deleteTopic('jobs');
    await world.restore({ topic });
    expect(await new BrokerClient(world, 1).work()).toEqual(unfinished);
    expect(world.warnings).toEqual([]);
  }));

test.each([0, 3])(
  'after the undo, a queue runs only its waiting retry, also with %i jobs in a new topic',
  (count) =>
    withJobs(async (world, topic) => {
      const jobs = await valuesOf(world, 'jobs');
      expect(await new BrokerClient(world, 1).work()).toHaveLength(20);
      const retry = { kind: 'redeliver', groupId: 'workers', ...JOBS, offsets: [2] } as const;
      await world.useGateway((one) => one.share(retry));
      await world.broker.deleteTopic('jobs');
      if (count > 0) {
        await world.create('jobs');
        await world.fill('jobs', count);
        expect(await new BrokerClient(world, 1).work()).toHaveLength(count);
      }
      expect(await world.restore({ topic })).not.toHaveProperty('as');
      expect(await new BrokerClient(world, 1).work()).toEqual([jobs[2]]);
      expect(world.warnings.join()).not.toContain('repeats');
    }),
);

test('a restore whose topic is deleted says so, and does not blame the members of a group', () =>
  withJobs(async (world, topic) => {
    await world.use((one) => one.group(commitOf('readers', 'jobs', 20)));
    await world.broker.deleteTopic('jobs');
    await joinAndSync(world.broker, 'readers');
    const job = await world.restoreJob();
    const use: typeof job.use = async (call) => {
      if (world.image.topic('jobs') !== undefined) await world.broker.deleteTopic('jobs');
      return job.use(call);
    };
    await expect(restore({ ...job, use }, { topic })).rejects.toThrow('deleted during its restore');
    await world.restore({ topic });
    expect(await world.read('jobs')).toHaveLength(20);
  }));
