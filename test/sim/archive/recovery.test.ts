// Goal: the archive counts as a replica in a recovery, and keeps whatever a rewind leaves behind.
// Method: simulated brokers lose disks or get old directories back, and an operator follows the advice.
import { expect, test } from 'vitest';
import {
  flushArchive,
  recoverCluster,
  repairArchive,
} from '../../../src/broker/admin-operation-registry.ts';
import { purgeArchive } from '../../../src/cli/archive-purge.ts';
import { ArchiveReader } from '../../../src/cli/restore/archive-reader.ts';
import { restore } from '../../../src/cli/restore/restore.ts';
import { checkArchive } from '../../../src/cli/restore/verify-archive-checksums.ts';
import { generationOf } from '../../../src/features/archive/format/generation.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { DATA_DIRECTORY, hostOf } from '../../../src/sim/sim-cluster.ts';
import {
  DELETE_DELAY_MS,
  SMALL_SEGMENTS,
  TIERED,
  withArchive,
  type ArchiveWorld,
} from '../../support/archive-world.ts';
import { copyDirectory, removeDirectory } from '../../support/directory-copy.ts';
import { BrokerClient, Operator } from '../../support/operator.ts';
import { recover } from '../../support/recovery.ts';
import { batchOf } from '../../support/sim-broker.ts';
import { ScriptedProducer } from '../../support/transaction-world.ts';

const ORDERS = { topic: 'orders', partition: 0 };
const THREE = { brokers: 3, settings: { 'raft.tick.ms': 100, 'raft.heartbeat.ms': 300 } };

const valuesOf = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, at) => `${from + at}`.padEnd(100, '.'));

async function send(world: ArchiveWorld, from: number, to: number, id = 1): Promise<void> {
  for (let at = from; at < to; at += 5)
    await new BrokerClient(world, id).send('orders', ...valuesOf(at, at + 5));
}

/** Loses brokers 1 and 2, and starts broker 3 if it is down. */
async function loseMajority(world: ArchiveWorld): Promise<Operator> {
  for (const id of [1, 2]) world.cluster.kill(id, 'power');
  if (!world.cluster.isRunning(3)) await world.cluster.startBroker(3);
  await world.sleep(5000);
  return new Operator(world, ['orders']);
}

async function expectWhole(world: ArchiveWorld, count: number): Promise<void> {
  await send(world, count, count + 5, 3);
  await world.caughtUp('orders');
  const expected = valuesOf(0, count + 5);
  expect(await new BrokerClient(world, 3).values('orders')).toEqual(expected);
  expect((await world.archived('orders')).map(([, , value]) => value)).toEqual(expected);
}

test.each([
  ['tiered', TIERED],
  ['plain', SMALL_SEGMENTS],
])('a %s topic whose only replica is lost comes back from the archive', (_, configs) =>
  withArchive(THREE, async (world) => {
    await world.use((one) => one.createTopic({ name: 'orders', placed: [[1]], configs }));
    await send(world, 0, 200);
    await world.caughtUp('orders');
    const operator = await loseMajority(world);
    const { partitions } = await world.broker.ask(recoverCluster, {});
    expect(partitions).toContainEqual({ ...ORDERS, archiveEnd: 200 });
    await operator.recover(3);
    await expectWhole(world, 200);
  }),
);

test.each([
  ['tiered', 20, TIERED],
  ['tiered', 200, TIERED],
  ['plain', 200, SMALL_SEGMENTS],
])(
  'a stale survivor of a %s topic gets the %i records that were archived without it',
  (_, count, configs) =>
    withArchive(THREE, async (world) => {
      await world.create('orders', configs);
      await send(world, 0, 50);
      await world.sleep(1000);
      world.cluster.kill(3);
      await world.create('late');
      await new BrokerClient(world, 1).send('late', 'only in the archive');
      await send(world, 50, 50 + count);
      await world.caughtUp('orders', 'late');
      const operator = await loseMajority(world);
      const plan = await world.broker.ask(recoverCluster, {});
      expect(plan.partitions).toContainEqual({ ...ORDERS, broker: 3, archiveEnd: 50 + count });
      expect(plan.forgottenTopics).toEqual(['late']);
      expect(plan.ageMs).toBeGreaterThan(5000);
      await operator.recover(3);
      await expectWhole(world, 50 + count);
    }),
);

test.each([
  ['retention.bytes', '2048', '-1', '-1'],
  ['retention.ms', '15000', null, '-1'],
  ['cleanup.policy', 'delete', 'compact', ''],
])('a stale survivor does not delete records by its old %s', (name, old, raised, expected) =>
  withArchive(THREE, async (world) => {
    const limit = name === 'cleanup.policy' ? { 'retention.bytes': '2048' } : {};
    await world.create('orders', { ...SMALL_SEGMENTS, ...limit, [name]: old });
    await world.sleep(1000);
    world.cluster.kill(3);
    await world.use((one) => one.alterTopicConfig('orders', { [name]: raised }));
    const values = valuesOf(0, 60);
    for (const value of values) await world.use(() => world.write('orders', value, value));
    await world.caughtUp('orders');
    const operator = await loseMajority(world);
    const plan = await world.broker.ask(recoverCluster, {});
    // The new controller writes catalogs while the recovery is interrupted.
    await operator.recover(3, 1);
    await world.sleep(3000);
    world.cluster.kill(3, 'power');
    await operator.start(3);
    await operator.recover(3);
    await world.sleep(DELETE_DELAY_MS + 15_000);
    expect((await world.archived('orders')).map(([, , value]) => value)).toEqual(values);
    expect(await new BrokerClient(world, 3).values('orders')).toEqual(values);
    expect(plan.forgottenConfigs).toEqual([`orders ${name}=${expected}`]);
  }),
);

test('a survivor that was cut off takes the longer retention, and passes it on', () =>
  withArchive(THREE, async (world) => {
    await world.create('orders', { ...SMALL_SEGMENTS, 'retention.bytes': '2048' });
    await world.sleep(1000);
    for (const id of [1, 2]) world.simulation.network.partition(hostOf(3), hostOf(id));
    await world.sleep(5000);
    await world.broker.alterTopicConfig('orders', { 'retention.bytes': '-1' });
    await send(world, 0, 60);
    await world.sleep(3000);
    const operator = await loseMajority(world);
    await operator.recover(3);
    await operator.followAdvice(3);
    await world.sleep(5000);
    await expectWhole(world, 60);
  }));

test('a recovery does not take a shorter retention from the archive', () =>
  withArchive(THREE, async (world) => {
    await world.create('orders', { 'retention.bytes': '2048' });
    await world.sleep(2000);
    world.bucket.faultOf = (method) => (method === 'put' ? 'fail' : undefined);
    await world.use((one) => one.alterTopicConfig('orders', { 'retention.bytes': '4096' }));
    await world.sleep(1000);
    const operator = await loseMajority(world);
    world.bucket.faultOf = () => undefined;
    await operator.recover(3);
    expect(world.image.topic('orders')!.configs.get('retention.bytes')).toBe('4096');
  }));

test.each([
  ['plain', 30, 40, SMALL_SEGMENTS],
  ['tiered', 30, 40, TIERED],
  ['plain', 12, 20, SMALL_SEGMENTS],
  ['plain', 40, 40, SMALL_SEGMENTS],
])(
  'a stale survivor of a %s topic repeats the trim before offset %i of %i',
  (_, beforeOffset, count, configs) =>
    withArchive(THREE, async (world) => {
      await world.create('orders', configs);
      await send(world, 0, 20);
      await world.sleep(1000);
      world.cluster.kill(3);
      await send(world, 20, count);
      await world.sleep(3000);
      await world.use(() => world.broker.deleteRecords({ ...ORDERS, beforeOffset }));
      await world.caughtUp('orders');
      const operator = await loseMajority(world);
      await operator.recover(3);
      await world.sleep(1000);
      world.cluster.kill(3, 'power');
      await operator.start(3);
      await send(world, count, count + 5, 3);
      await world.caughtUp('orders');
      const expected = valuesOf(beforeOffset, count + 5);
      expect(await new BrokerClient(world, 3).values('orders')).toEqual(expected);
      expect((await world.archived('orders')).map(([, , value]) => value)).toEqual(expected);
    }),
);

test('a survivor keeps the records before the start of the archive if nobody trimmed them', () =>
  withArchive(THREE, async (world) => {
    await world.create('orders');
    await send(world, 0, 20);
    await world.caughtUp('orders');
    const stored = await world.stored('orders');
    const operator = await loseMajority(world);
    // A leader with a shorter log leaves such a head.
    const { head, etag } = await stored.readHead();
    await stored.writeHead({ ...head, version: head.version + 1, start: 10 }, etag);
    await operator.recover(3);
    await world.sleep(1000);
    expect(await new BrokerClient(world, 3).values('orders')).toEqual(valuesOf(0, 20));
  }));

test.each([
  ['commit', ['debit', 'credit', 'next', 'later']],
  ['abort', ['next', 'later']],
] as const)('a transaction whose %s the survivor has missed stays whole', (outcome, expected) =>
  withArchive(THREE, async (world) => {
    await world.create('orders');
    const options = { timeoutMs: 20_000 };
    const producer = await world.use((one) => ScriptedProducer.start(one, 'teller', options));
    producer.broker = world.cluster.broker(1);
    await world.use(() => producer.send(ORDERS, 'debit'));
    await world.sleep(1000);
    world.cluster.kill(3);
    await world.sleep(3000);
    await world.use(() => producer.send(ORDERS, 'credit'));
    await world.use(() => producer.end(outcome));
    await world.use(() => producer.send(ORDERS, 'next'));
    await world.use(() => producer.end('commit'));
    await world.sleep(1000);
    await world.caughtUp('orders');
    const operator = await loseMajority(world);
    const recovered = await recover(world.broker, world.simulation);
    expect(recovered.find(({ topic }) => topic === 'orders')?.openTransactions).toEqual([
      { producerId: producer.identity.producerId, firstOffset: 0 },
    ]);
    // The coordinator aborts the transaction when it times out.
    await world.sleep(45_000);
    world.cluster.kill(3, 'power');
    await operator.start(3);
    const client = new BrokerClient(world, 3);
    await client.send('orders', 'later');
    await world.caughtUp('orders');
    expect(await client.values('orders')).toEqual(expected);
    expect((await world.archived('orders')).map(([, , value]) => value)).toEqual(expected);
  }),
);

test('archived records replace those that a deposed survivor never committed, which are set aside', () =>
  withArchive(THREE, async (world) => {
    const { cluster, simulation } = world;
    await world.create('orders');
    await send(world, 0, 10);
    await world.use((one) => one.transferLeadership(ORDERS, nodeId(3)));
    await world.sleep(1000);
    for (const id of [1, 2]) simulation.network.partition(hostOf(3), hostOf(id));
    const records = batchOf(...Array.from({ length: 30 }, () => 'never acknowledged'));
    await expect(
      cluster.broker(3).produce({ ...ORDERS, records, acks: -1, timeoutMs: 3000 }),
    ).rejects.toThrow();
    await send(world, 10, 20);
    await world.sleep(3000);
    const operator = await loseMajority(world);
    await operator.recover(3);
    await expectWhole(world, 20);
    await operator.export(3, `${DATA_DIRECTORY}/set-aside/1`);
    expect(operator.saved).toContain('never acknowledged');
  }));

test('an import continues after the survivor has crashed in the middle of it', () =>
  withArchive(THREE, async (world) => {
    await world.create('orders');
    await world.sleep(1000);
    world.cluster.kill(3);
    await send(world, 0, 200);
    await world.caughtUp('orders');
    const prefix = await world.prefix('orders');
    const operator = await loseMajority(world);
    let reads = 0;
    world.bucket.faultOf = (method, key) =>
      method === 'get' && key.startsWith(prefix) && /\/0\/\d/.test(key) && ++reads > 5
        ? 'fail'
        : undefined;
    void operator.recover(3).catch(() => undefined);
    await world.until('the import is under way', () => reads > 5);
    world.cluster.kill(3, 'power');
    world.bucket.faultOf = () => undefined;
    await operator.start(3);
    await world.until(
      'the recovery has finished',
      () => !world.cluster.node(3).broker.context.recovery.isUnfinished,
    );
    await expectWhole(world, 200);
  }));

test('a recovery finishes without the bucket, and the archived records are set aside later', () =>
  withArchive(THREE, async (world) => {
    await world.create('orders');
    await world.sleep(1000);
    world.cluster.kill(3);
    await send(world, 0, 20);
    await world.caughtUp('orders');
    const operator = await loseMajority(world);
    world.bucket.faultOf = () => 'fail';
    expect((await world.broker.ask(recoverCluster, {})).archiveProblem).toContain('timed out');
    await operator.recover(3);
    await send(world, 100, 130, 3);
    world.bucket.faultOf = () => undefined;
    await operator.followAdvice(3);
    expect(await operator.restore(3, operator.notes[0]!)).toEqual(valuesOf(0, 20));
  }));

test('one survivor restores a topic and runs its first queue and transaction, and replicas follow', () =>
  withArchive(THREE, async (world) => {
    await world.create('orders');
    await send(world, 0, 10);
    await world.caughtUp('orders');
    const operator = await loseMajority(world);
    await operator.recover(3);
    await world.restore({ topic: 'orders', as: 'orders-before' });
    expect(await world.read('orders-before')).toHaveLength(10);
    await world.create('jobs');
    const producer = await world.use((one) => ScriptedProducer.start(one, 'first'));
    await world.use(() => producer.send({ topic: 'jobs', partition: 0 }, 'a=job'));
    await producer.end('commit');
    expect(await new BrokerClient(world, 3).work()).toHaveLength(1);
    await operator.followAdvice(3);
    await world.sleep(6000);
    expect(world.image.topics.map(({ partitions }) => partitions[0]!.length)).toEqual([
      3, 3, 3, 3, 3,
    ]);
    expect(world.image.entries('pending-replicas').size).toBe(0);
  }));

/** Runs `lost` on a single broker, and then puts back the directory from before. */
async function rewind(world: ArchiveWorld, lost: () => Promise<void>): Promise<void> {
  const { cluster } = world;
  const disk = world.simulation.disk(hostOf(1));
  const [data, copy] = [
    { disk, path: DATA_DIRECTORY },
    { disk, path: '/copy' },
  ];
  await world.sleep(1000);
  await cluster.stopBroker(1);
  await copyDirectory(data, copy);
  await cluster.startBroker(1);
  await world.sleep(2000);
  await lost();
  await cluster.stopBroker(1);
  await removeDirectory(data);
  await copyDirectory(copy, data);
  await cluster.startBroker(1);
  await world.sleep(5000);
}

async function commit(world: ArchiveWorld, topic: string, count: number): Promise<void> {
  const producer = await world.use((one) => ScriptedProducer.start(one, 'teller'));
  for (let n = 0; n < count; n += 1) {
    await world.use(() => producer.send({ topic, partition: 0 }, `payment ${n}`));
    await world.use(() => producer.end('commit'));
  }
}

test('the transactions that a rewound log lacks are restored before its repair, and after it', () =>
  withArchive({}, async (world) => {
    await world.create('pay');
    await rewind(world, async () => {
      await commit(world, 'pay', 20);
      await world.caughtUp('pay');
    });
    expect(await world.restore({ topic: 'pay', as: 'before' })).toMatchObject({
      omittedRecords: 0,
    });
    expect(await world.read('before')).toHaveLength(20);
    const operator = new Operator(world, []);
    await operator.followAdvice(1);
    await world.sleep(DELETE_DELAY_MS + 10_000);
    expect(await operator.restore(1, operator.notes[0]!)).toHaveLength(20);
    await purge(world, 'pay');
    expect(await operator.restore(1, operator.notes[0]!)).toEqual([]);
  }));

async function restoreGeneration(world: ArchiveWorld, number: number, as: string) {
  const { clusterId } = await world.broker.describeCluster();
  const source = await ArchiveReader.find(generationOf(world.bucket.store(), clusterId, number));
  return restore({ ...(await world.restoreJob()), source }, { topic: 'orders', as });
}

async function repair(world: ArchiveWorld, partition: number): Promise<void> {
  const request = { topic: 'orders', partition, mode: 'repair' } as const;
  await world.use((broker) => broker.ask(repairArchive, request));
}

test('the restore of one generation does not pass for that of the next', () =>
  withArchive({}, async (world) => {
    await world.create('orders');
    for (const count of [10, 20]) {
      await rewind(world, async () => {
        await send(world, 0, count);
        await world.caughtUp('orders');
      });
      await repair(world, 0);
    }
    await restoreGeneration(world, 1, 'before');
    expect(await restoreGeneration(world, 1, 'before')).toMatchObject({ skippedTopics: 1 });
    await expect(restoreGeneration(world, 2, 'before')).rejects.toThrow('already exists');
    await restoreGeneration(world, 2, 'second');
    expect(await world.read('second')).toHaveLength(20);
  }));

test('a generation that has gained a partition does not count as restored', () =>
  withArchive({}, async (world) => {
    await world.create('orders', {}, 2);
    await rewind(world, async () => {
      for (const partition of [0, 1]) await world.fill('orders', 10, partition);
      await world.caughtUp('orders');
    });
    await repair(world, 0);
    await restoreGeneration(world, 1, 'before');
    await repair(world, 1);
    await expect(restoreGeneration(world, 1, 'before')).rejects.toThrow('already exists');
    await restoreGeneration(world, 1, 'second');
    expect(await world.read('second', 1)).toHaveLength(10);
  }));

async function purge({ bucket }: ArchiveWorld, name: string): Promise<void> {
  const store = bucket.store();
  for await (const _ of purgeArchive(store, await ArchiveReader.find(store), name));
}

test.each([
  ['a catalog lists it', 'late'],
  ['no catalog lists it', undefined],
])('a topic that the metadata forgot is reported and stays restorable, if %s', (_, name) =>
  withArchive({}, async (world) => {
    await rewind(world, async () => {
      if (name === undefined)
        world.bucket.faultOf = (__, key) => (key.includes('/catalog/') ? 'fail' : undefined);
      await world.create('late');
      await commit(world, 'late', 3);
      await world.caughtUp('late');
      await world.cluster.stopBroker(1);
      world.bucket.faultOf = () => undefined;
    });
    await world.sleep(DELETE_DELAY_MS + 10_000);
    const { reasons, commands } = await world.broker.clusterHealth();
    expect(reasons).toEqual([expect.stringContaining('which the metadata has lost')]);
    const { forgotten } = await checkArchive(
      await ArchiveReader.find(world.bucket.store()),
      undefined,
    );
    expect(forgotten.map((one) => one.name)).toEqual([name]);
    if (name !== undefined) {
      await world.restore({ topic: name });
      expect(await world.read(name)).toHaveLength(3);
    }
    expect(await new Operator(world, []).restore(1, commands![0]!)).toHaveLength(3);
    expect((await world.broker.clusterHealth()).reasons).toEqual([]);
    await purge(world, forgotten[0]!.topicId);
    expect(world.bucket.keys().join()).not.toContain(forgotten[0]!.topicId);
  }),
);

test('a flush lets a restore undo the trim of a topic that is younger than the last catalog', () =>
  withArchive({ brokers: 3, settings: { 'remote.upload.interval.ms': 300_000 } }, async (world) => {
    await world.sleep(3000);
    await world.create('orders');
    await send(world, 0, 100);
    await world.sleep(2000);
    await commit(world, 'orders', 50);
    await world.sleep(200);
    const atMs = await world.useGateway((one) =>
      one.ask(flushArchive, { topic: 'orders', partitions: [0] }),
    );
    await world.broker.deleteRecords({
      ...ORDERS,
      beforeOffset: await world.offset('orders', 'latest'),
    });
    await world.restore({ topic: 'orders', as: 'before', atMs });
    expect(await world.read('before')).toHaveLength(150);
  }));

test('an interrupted restore to a relative time resumes with the time of its first run', () =>
  withArchive({}, async (world) => {
    await world.create('orders');
    await send(world, 0, 50);
    await world.caughtUp('orders');
    const request = { topic: 'orders', as: 'before', isRelative: true };
    const interrupted: typeof world.useGateway = (call) =>
      world.image.topic('before') ? Promise.reject(new Error('Ctrl-C')) : world.useGateway(call);
    await expect(
      world.restore({ ...request, atMs: Math.floor(world.nowMs) }, interrupted),
    ).rejects.toThrow('Ctrl-C');
    await world.sleep(100);
    await send(world, 50, 60);
    await world.caughtUp('orders');
    const again = () => world.restore({ ...request, atMs: Math.floor(world.nowMs) });
    await again();
    expect(await world.read('before')).toHaveLength(50);
    await expect(again()).rejects.toThrow('already exists');
  }));
