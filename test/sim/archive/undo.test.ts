// Goal: a mistake or a lost majority costs no record, finished job or revoked permission that a
// working bucket could have had. Method: simulated brokers with default segments.
import { expect, test } from 'vitest';
import {
  beginRestore,
  changeUsers,
  createAcls,
  deleteAcls,
  flushArchive,
  listAcls,
  listUsers,
  recoverCluster,
} from '../../../src/broker/admin-operation-registry.ts';
import type { Broker } from '../../../src/broker/broker.ts';
import { ArchiveReader } from '../../../src/cli/restore/archive-reader.ts';
import { restore } from '../../../src/cli/restore/restore.ts';
import { previewRestore } from '../../../src/cli/restore/restore-preview.ts';
import { prepareUndo } from '../../../src/cli/restore/undo.ts';
import { checkArchive } from '../../../src/cli/restore/verify-archive-checksums.ts';
import { divideMemory, MEMORY_BYTES_AMPLE } from '../../../src/config/memory-shares.ts';
import { archiveLimits } from '../../../src/features/archive/context.ts';
import { ownerKey } from '../../../src/features/archive/format/object-key-layout.ts';
import type { Acl } from '../../../src/model/acl.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { GROUPS_TOPIC, METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { withArchive, type ArchiveWorld } from '../../support/archive-world.ts';
import { commitOf, committedOffset } from '../../support/group-member.ts';
import { BrokerClient, Operator } from '../../support/operator.ts';
import { clientIn } from '../../support/sim-clients.ts';

// Clients cannot load modules in virtual time.
await import('../../../src/client/consumer/lazy-features.ts');
await import('../../../src/client/share/index.ts');

const JOBS = { topic: 'jobs', partition: 0 };
const METADATA = { topic: METADATA_TOPIC, partition: 0 };
const RARE_UPLOADS = {
  brokers: 3,
  archiveLimits: archiveLimits(divideMemory(MEMORY_BYTES_AMPLE)),
  settings: { 'remote.upload.interval.ms': 300_000, 'remote.delete.delay.ms': 86_400_000 },
};
const THREE = { brokers: 3, settings: { 'raft.tick.ms': 100, 'raft.heartbeat.ms': 300 } };
const ACL: Acl = {
  resource: 'topic',
  name: 'jobs',
  pattern: 'literal',
  principal: 'User:mallory',
  host: '*',
  operation: 'read',
  permission: 'allow',
};

/** The topic is younger than the last catalog, and none of its records is archived. */
async function withUnarchived(world: ArchiveWorld): Promise<void> {
  await world.sleep(3000);
  await world.create('jobs');
  await world.sleep(2000);
  await world.fill('jobs', 50);
}

test('a deleted topic comes back with the records that were not yet uploaded', () =>
  withArchive(RARE_UPLOADS, async (world) => {
    await withUnarchived(world);
    await world.broker.deleteTopic('jobs');
    await world.restore({ topic: 'jobs' });
    expect(await world.read('jobs')).toHaveLength(50);
  }));

test.each<[string, (world: ArchiveWorld) => Promise<unknown>]>([
  ['DeleteRecords', ({ broker }) => broker.deleteRecords({ ...JOBS, beforeOffset: undefined })],
  ['retention.ms', ({ broker }) => broker.alterTopicConfig('jobs', { 'retention.ms': '1000' })],
  [
    'retention.bytes, through AlterConfigs',
    ({ broker }) => broker.changeTopicConfig('jobs', () => ({ 'retention.bytes': '0' })),
  ],
])('a mistake with %s can be undone whole', (_, mistake) =>
  withArchive(RARE_UPLOADS, async (world) => {
    await world.sleep(3000);
    await world.create('jobs', { 'message.timestamp.type': 'LogAppendTime' });
    await world.sleep(2000);
    await world.fill('jobs', 50);
    await world.broker.ask(flushArchive, { topic: 'jobs', partitions: [0] });
    await world.fill('jobs', 50);
    await world.sleep(1000);
    const atMs = Math.floor(world.nowMs);
    await mistake(world);
    await world.sleep(5000);
    expect(await world.read('jobs')).toEqual([]);
    await world.restore({ topic: 'jobs', as: 'before', atMs });
    expect(await world.read('before')).toHaveLength(100);
  }),
);

test('a bucket that is down delays a deletion by ten seconds at most, with a warning', () =>
  withArchive(RARE_UPLOADS, async (world) => {
    await withUnarchived(world);
    world.bucket.faultOf = () => 'fail';
    expect(await prepareUndo(world.broker, 'jobs', [0], 'delete')).toMatch(/^Warning: the newest/);
    const startedMs = world.nowMs;
    await world.broker.deleteTopic('jobs');
    expect(world.nowMs - startedMs).toBeLessThan(10_500);
    expect(world.logLines.join()).toContain('archive-flush-failed');
  }));

test('a deletion that waits for the bucket spares a new topic with the same name', () =>
  withArchive(RARE_UPLOADS, async (world) => {
    await withUnarchived(world);
    world.bucket.faultOf = () => 'fail';
    const first = world.broker.deleteTopic('jobs');
    await world.sleep(3000);
    const second = world.broker.deleteTopic('jobs').catch((error: unknown) => error);
    await first;
    await world.create('jobs');
    expect(await second).toMatchObject({ errorName: 'UNKNOWN_TOPIC_OR_PARTITION' });
    expect(world.image.topic('jobs')).toBeDefined();
  }));

test('the catalogs of deletions do not make a healthy archive look behind', () =>
  withArchive(RARE_UPLOADS, async (world) => {
    await withUnarchived(world);
    for (const name of ['a', 'b', 'c', 'd']) {
      await world.create(name);
      await world.broker.deleteTopic(name);
      await world.sleep(25_000);
    }
    const job = await world.restoreJob();
    expect((await checkArchive(job.source, 'jobs')).partitions[0]!.problem).toBeUndefined();
    await previewRestore(job, { topic: 'jobs', as: 'copy' });
    expect(world.warnings).toEqual([]);
  }));

test('the undo of a deletion finds its archive among those of other clusters', () =>
  withArchive(RARE_UPLOADS, async (world) => {
    await withUnarchived(world);
    expect(await prepareUndo(world.broker, 'jobs', [0], 'delete')).toMatch(
      /npx flotilla restore --from \S+ --topic=[\w-]{22}$/,
    );
    const store = world.bucket.store();
    await store.put(ownerKey('earlier'), [Uint8Array.of(1)]);
    const { clusterId } = await world.broker.describeCluster();
    expect(await ArchiveReader.find(store, undefined, undefined, clusterId)).toMatchObject({
      clusterId,
    });
  }));

const WORKER_KINDS = ['queue', 'classic', 'consumer'] as const;

type WorkerKind = (typeof WORKER_KINDS)[number];

async function startWorker(world: ArchiveWorld, kind: WorkerKind, done: unknown[]) {
  const kafka = clientIn(world);
  const eachMessage = async (job: unknown) => void done.push(job);
  const subscription = { topics: ['jobs'], fromBeginning: true };
  if (kind === 'queue') {
    const worker = kafka.shareConsumer({ groupId: 'workers' });
    await worker.subscribe(subscription);
    await worker.run(eachMessage);
    return worker;
  }
  const worker = kafka.consumer({ groupId: 'workers', groupProtocol: kind });
  await worker.connect();
  await worker.subscribe(subscription);
  await worker.run({ eachMessage });
  return worker;
}

/** The worker has finished all 50 jobs, and keeps running. */
async function withWorker(world: ArchiveWorld, kind: WorkerKind) {
  await withUnarchived(world);
  const done: unknown[] = [];
  const worker = await startWorker(world, kind, done);
  await world.until('the jobs are done', () => done.length === 50);
  await world.sleep(10_000);
  return { worker, done };
}

test.each([
  ['queue', 'running'],
  ['queue', 'stopped'],
  ['consumer', 'running'],
  ['consumer', 'stopped'],
  ['classic', 'running'],
  ['classic', 'stopped'],
] as const)(
  'a coordinator that still has the deleted topic keeps the restored offsets of a %s worker that is %s',
  (kind, state) =>
    withArchive(THREE, async (world) => {
      const { worker, done } = await withWorker(world, kind);
      if (state === 'stopped') await worker.disconnect();
      const lead = (topic: string, id: number) =>
        world.use((one) => one.transferLeadership({ topic, partition: 0 }, nodeId(id)));
      await lead(METADATA_TOPIC, 1);
      await lead('jobs', 1);
      await lead(GROUPS_TOPIC, 3);
      await world.caughtUp('jobs');
      await world.broker.deleteTopic('jobs');
      world.simulation.network.stall(hostOf(1), hostOf(3), 1500);
      expect((world.cluster.broker(3) as Broker).context.image().topic('jobs')).toBeDefined();
      await world.restore({ topic: 'jobs' }, (call) =>
        world.use(() => call(world.cluster.broker(2))),
      );
      await world.sleep(10_000);
      if (state === 'stopped') await startWorker(world, kind, done);
      await world.use(() => world.fill('jobs', 1));
      await world.until('the new job is done', () => done.length > 50);
      await world.sleep(10_000);
      expect([done.length, world.warnings]).toEqual([51, []]);
    }),
);

test.each(WORKER_KINDS)(
  'a running %s worker does not stop a restore whose topic is still unknown to its coordinator',
  (kind) =>
    withArchive(THREE, async (world) => {
      const { done } = await withWorker(world, kind);
      // In turn, each broker is the controller, which learns of a new topic before the others.
      for (const id of world.cluster.ids) {
        await world.use((one) => one.transferLeadership(METADATA, nodeId(id)));
        const as = `copy-${id}`;
        expect(await world.restore({ topic: 'jobs', as }, (call) => world.use(call))).toMatchObject(
          { groups: 1 },
        );
        expect(await world.read(as)).toHaveLength(50);
      }
      expect([done.length, world.warnings]).toEqual([50, []]);
    }),
);

test.each(WORKER_KINDS)(
  'restoring a deleted topic repeats no finished job while a %s worker is running',
  (kind) =>
    withArchive(RARE_UPLOADS, async (world) => {
      const { done } = await withWorker(world, kind);
      await world.broker.deleteTopic('jobs');
      await world.sleep(20_000);
      // The pauses let the worker act on every state that the restore passes through.
      await world.restore({ topic: 'jobs' }, (call) =>
        world.sleep(8000).then(() => world.useGateway(call)),
      );
      await world.use(() => world.fill('jobs', 1));
      await world.until('the new job is done', () => done.length > 50);
      await world.sleep(10_000);
      expect([done.length, world.warnings]).toEqual([51, []]);
      expect(await world.read('jobs')).toHaveLength(51);
    }),
);

test.each(['classic', 'consumer'] as const)(
  'a %s member without offsets in a topic that is being restored reads its other topics',
  (groupProtocol) =>
    withArchive(RARE_UPLOADS, async (world) => {
      await withUnarchived(world);
      await world.create('mails');
      await world.fill('mails', 3);
      await world.broker.deleteTopic('jobs');
      await world.sleep(5000);
      const seen: string[] = [];
      const crashes: unknown[] = [];
      const worker = clientIn(world).consumer({ groupId: 'workers', groupProtocol });
      worker.on('consumer.crash', ({ payload }) => crashes.push(payload.error));
      const job = await world.restoreJob();
      let seenDuring: string[] | undefined;
      const consumeDuringImport = async (): Promise<void> => {
        seenDuring = [];
        await worker.connect();
        await worker.subscribe({ topics: ['jobs', 'mails'], fromBeginning: true });
        void worker.run({ eachMessage: async ({ topic }) => void seen.push(topic) });
        await world.sleep(120_000);
        seenDuring = [...seen];
      };
      let hasImported = false;
      await restore(
        {
          ...job,
          progress: () => void (hasImported = true),
          use: async (call) => {
            if (hasImported && seenDuring === undefined) await consumeDuringImport();
            return job.use(call);
          },
        },
        { topic: 'jobs' },
      );
      await world.until('all records are read', () => seen.length === 53);
      expect([seenDuring, crashes]).toEqual([['mails', 'mails', 'mails'], []]);
    }),
);

test("a queue takes no offset that names a deleted topic's id", () =>
  withArchive({}, async (world) => {
    await world.create('jobs');
    const { topicId } = world.image.topic('jobs')!;
    await world.broker.deleteTopic('jobs');
    await world.create('jobs');
    const partitions = [{ ...JOBS, topicId, offset: 50 }];
    expect(
      await world.useGateway((one) =>
        one.share({ kind: 'set-offsets', groupId: 'workers', partitions }),
      ),
    ).toMatchObject({ partitions: [{ error: { name: 'UNKNOWN_TOPIC_OR_PARTITION' } }] });
  }));

test('members wait for the offset of a partition that a resumed restore adds', () =>
  withArchive({}, async (world) => {
    const topic = { name: 'jobs', source: 'a/b/1', replicationFactor: 1, configs: {} };
    const begin = (partitionCount: number, hasOffsets: boolean) =>
      world.use((one) =>
        one.ask(beginRestore, { ...topic, partitionCount, validateOnly: false, hasOffsets }),
      );
    await begin(1, false);
    await begin(1, true);
    expect(await world.use((one) => committedOffset(one, 'workers', 'jobs'))).toBeUndefined();
    await begin(2, false);
    await expect(committedOffset(world.broker, 'workers', 'jobs', 1)).rejects.toThrow(
      'is being restored',
    );
    await begin(2, true);
    expect(await committedOffset(world.broker, 'workers', 'jobs', 1)).toBeUndefined();
  }));

async function recoverWithBroker3(world: ArchiveWorld) {
  for (const id of [1, 2]) if (world.cluster.isRunning(id)) world.cluster.kill(id);
  if (!world.cluster.isRunning(3)) await world.cluster.startBroker(3);
  await world.sleep(5000);
  const plan = await world.broker.ask(recoverCluster, {});
  await new Operator(world, ['jobs']).recover(3);
  return plan;
}

test.each([0, 10])(
  'a recovery takes permissions, users and offsets from a newer catalog (%i jobs done before)',
  (early) =>
    withArchive(THREE, async (world) => {
      const client = new BrokerClient(world, 1);
      await world.create('jobs');
      await world.use((one) => one.ask(createAcls, [ACL]));
      await world.use((one) => one.group(commitOf('readers', 'jobs', 0)));
      await world.fill('jobs', early);
      if (early > 0) await client.work();
      await world.sleep(1000);
      world.cluster.kill(3);
      await world.use((one) => one.ask(deleteAcls, [ACL]));
      const [salt, key] = [new Uint8Array(16), new Uint8Array(32)];
      const credential = { salt, iterations: 4096, storedKey: key, serverKey: key };
      const set = [{ user: 'alice', mechanism: 'SCRAM-SHA-256', credential } as const];
      await world.use((one) => one.ask(changeUsers, { set, removed: [] }));
      await client.send('jobs', ...Array.from({ length: 50 - early }, (_, at) => `job ${at}`));
      expect(await client.work()).toHaveLength(50 - early);
      await world.use((one) => one.group(commitOf('readers', 'jobs', 50)));
      await world.caughtUp('jobs');
      await world.sleep(3000);

      expect((await recoverWithBroker3(world)).forgottenEntries).toEqual([
        'remove acl User:mallory read topic jobs',
        'set user SCRAM-SHA-256 alice',
      ]);
      expect(await world.broker.ask(listAcls, {})).toEqual([]);
      expect(await world.broker.ask(listUsers, {})).toMatchObject([{ user: 'alice' }]);
      expect(await world.use((one) => committedOffset(one, 'readers', 'jobs'))).toBe(50);
      const survivor = new BrokerClient(world, 3);
      await survivor.send('jobs', 'new');
      expect(await survivor.work()).toEqual(['new']);
    }),
);

test('after a recovery, a queue runs the retry that a newer catalog has, and no finished job', () =>
  withArchive(THREE, async (world) => {
    const client = new BrokerClient(world, 1);
    await world.create('jobs');
    await client.send('jobs', 'a', 'b');
    await client.work();
    await world.sleep(1000);
    world.cluster.kill(3);
    await client.send('jobs', 'c', 'd');
    await client.work();
    const retry = { kind: 'redeliver', groupId: 'workers', ...JOBS, offsets: [0] } as const;
    await world.useGateway((one) => one.share(retry));
    await world.caughtUp('jobs');
    await world.sleep(3000);
    await recoverWithBroker3(world);
    expect(await new BrokerClient(world, 3).work()).toEqual(['a']);
  }));

test('a recovery takes no permission or offset from a catalog that is older than the survivor', () =>
  withArchive(THREE, async (world) => {
    await world.create('jobs');
    await world.fill('jobs', 50);
    await world.use((one) => one.ask(createAcls, [ACL]));
    await world.use((one) => one.group(commitOf('readers', 'jobs', 50)));
    await world.caughtUp('jobs');
    await world.sleep(3000);
    world.bucket.faultOf = () => 'fail';
    await world.sleep(2000);
    await world.use((one) => one.ask(deleteAcls, [ACL]));
    await world.use((one) => one.group(commitOf('readers', 'jobs', 20)));
    await world.sleep(1000);
    for (const id of [1, 2, 3]) world.cluster.kill(id);
    world.bucket.faultOf = () => undefined;
    expect(await recoverWithBroker3(world)).not.toHaveProperty('forgottenEntries');
    expect(await world.broker.ask(listAcls, {})).toEqual([]);
    expect(await world.use((one) => committedOffset(one, 'readers', 'jobs'))).toBe(20);
  }));
