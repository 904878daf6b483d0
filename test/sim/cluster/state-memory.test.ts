// Goal: replicated state stays within the memory of every broker, and only new entries are refused.
// Method: simulated brokers with a tiny `memory.bytes`. `npm run suite -- memory` uses real limits.
import { expect, test } from 'vitest';
import { listLoads } from '../../../src/broker/admin-operation-registry.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { GROUPS_TOPIC } from '../../../src/model/topic-partition.ts';
import { totalOf, type StateUsage } from '../../../src/model/state-limit.ts';
import {
  commitOf,
  committedOffset,
  errorOf,
  joinAndSync,
  persistently,
} from '../../support/group-member.ts';
import { producedBatch } from '../../support/producer-batches.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';
import {
  FILLED_TOPIC,
  fillState,
  idOf,
  isMemoryRefusal,
  STATE_FILLERS,
  type Fill,
  type FillerName,
} from '../../support/state-fillers.ts';

const MIB = 2 ** 20;
/** Gives a limit of 4 MiB. */
const SMALL = { 'memory.bytes': 64 * MIB };
const topic = FILLED_TOPIC.name;

interface Limited extends World {
  readonly lines: readonly string[];
  readonly wait: (ms: number) => Promise<void>;
  readonly usage: (id: number) => Promise<StateUsage>;
  readonly fill: (name: FillerName, end?: number) => Promise<Fill>;
}

function limited(
  options: Parameters<typeof inWorld>[0],
  script: (world: Limited) => Promise<void>,
): Promise<void> {
  const lines: string[] = [];
  const onLogLine = (line: string): void => void lines.push(line);
  const settings = {
    'default.replication.factor': Math.min(options.brokers, 3),
    'offsets.topic.num.partitions': 2,
    'transaction.state.log.num.partitions': 2,
    'group.initial.rebalance.delay.ms': 0,
    'raft.tick.ms': 100,
    'raft.heartbeat.ms': 300,
    ...options.settings,
  };
  return inWorld({ virtualMsMax: 1_200_000, ...options, settings, onLogLine }, async (world) => {
    const { cluster, simulation } = world;
    const wait = (ms: number) => pause(simulation, ms);
    await cluster.broker(1).createTopic(FILLED_TOPIC);
    await script({
      ...world,
      lines,
      wait,
      usage: async (id) => {
        const load = (await cluster.broker(id).ask(listLoads, {})).find(
          (one) => one.nodeId === id,
        )!;
        return ('own' in load ? load.own.memory?.state : undefined)!;
      },
      fill: (name, end = 20_000) =>
        fillState(
          STATE_FILLERS[name],
          { broker: cluster.broker(1) },
          { end, atOnce: 4, pause: wait },
        ),
    });
  });
}

test('the coordinators of a broker with 256 MiB accept writes', () =>
  limited({ brokers: 1, settings: { 'memory.bytes': 256 * MIB } }, async ({ fill }) => {
    expect((await fill('transactional-ids', 1)).steps).toEqual([0]);
    expect((await fill('groups', 1)).steps).toEqual([0]);
  }));

test.each([
  ['offsets', 'COORDINATOR_NOT_AVAILABLE', 'delete unused groups'],
  ['members', 'COORDINATOR_NOT_AVAILABLE', 'delete unused groups'],
  ['consumers', 'COORDINATOR_NOT_AVAILABLE', 'delete unused groups'],
  ['share-groups', 'COORDINATOR_NOT_AVAILABLE', 'delete unused share groups'],
  ['transactional-ids', 'POLICY_VIOLATION', 'reuse transactional IDs'],
  ['producers', 'COORDINATOR_LOAD_IN_PROGRESS', 'reuse producers'],
  ['scheduled-records', 'POLICY_VIOLATION', 'cancel scheduled records'],
  ['users', 'POLICY_VIOLATION', 'delete those that are unused'],
  ['partitions', 'POLICY_VIOLATION', 'delete topics'],
] as const)('%s are refused near the limit, with %s and the way out', (name, errorName, advice) =>
  limited({ brokers: 1, settings: SMALL }, async ({ fill, usage }) => {
    const { refusal } = await fill(name);
    expect(refusal).toMatchObject({ errorName, message: expect.stringContaining(advice) });
    expect(isMemoryRefusal(refusal)).toBe(true);
    const state = await usage(1);
    // One step of partitions takes a quarter of the limit.
    expect(totalOf(state) / state.bytesMax).toBeGreaterThan(name === 'partitions' ? 0.7 : 0.9);
    expect(totalOf(state) / state.bytesMax).toBeLessThan(1.1);
  }),
);

test('durable streams are refused at the limit, and an existing one still accepts data', () =>
  limited({ brokers: 1, settings: SMALL }, async ({ cluster, fill }) => {
    const { streams } = cluster.node(1);
    await fill('offsets');
    const text = { contentType: 'text/plain', body: new Uint8Array([65]) };
    const create = async (): Promise<never> => {
      for (let step = 0; step < 2000; step += 1)
        await streams.create({ ...text, name: idOf('chat/', step) });
      throw new Error('no stream was refused');
    };
    await expect(create()).rejects.toThrow(
      /no memory for more durable streams.*delete unused groups/,
    );
    await streams.append({
      ...text,
      name: idOf('chat/', 0),
      producer: { id: 'ann', epoch: 0, seq: 0 },
    });
  }));

test("the cluster's own metadata entries are not refused", () =>
  limited({ brokers: 1, settings: SMALL }, async ({ cluster, fill }) => {
    await fill('users');
    const value = new Uint8Array(60_000);
    const add = (kind: string) =>
      errorOf(
        cluster.node(1)['admin'].changeEntries({
          set: ['a', 'b'].map((key) => ({ kind, key, value })),
          removed: [],
        }),
      );
    expect([await add('group-config'), await add('internal')]).toEqual([
      'POLICY_VIOLATION',
      'no error',
    ]);
  }));

test('junk groups stop only new groups, and deleting them makes room', () =>
  limited({ brokers: 1, settings: SMALL }, async ({ cluster, fill, wait, lines }) => {
    const broker = cluster.broker(1);
    await persistently(() => broker.group(commitOf('billing', topic, 1)), wait);
    const { steps } = await fill('offsets');
    await wait(11_000);
    const warning = lines.find((line) => line.includes('limit-reached'));
    expect(warning).toMatch(/state-memory.*largest\W+groups.*delete unused groups/);

    const { partitions } = await broker.group(commitOf('billing', topic, 2, 7));
    expect(partitions).toEqual([{ topic, partition: 7 }]);
    await broker.createTopic({ name: 'orders', partitionCount: 3 });
    const { producerId: id } = await broker.initProducerId();
    const records = producedBatch({ id, sequence: 0 });
    await broker.produce({ topic: 'orders', partition: 0, acks: -1, timeoutMs: 5000, records });
    expect((await fill('transactional-ids', 20)).refusal).toBeUndefined();
    expect(await errorOf(joinAndSync(broker, 'new'))).toBe('COORDINATOR_NOT_AVAILABLE');

    const groupIds = steps.slice(0, 50).map((step) => idOf('offsets-50-', step));
    await broker.group({ kind: 'delete', groupIds });
    expect((await joinAndSync(broker, 'new')).generationId).toBe(1);
  }));

test('state above the limit loads, counts the same, and its groups still commit', () => {
  let settings = {};
  return limited(
    { brokers: 1, settingsOf: () => settings },
    async ({ cluster, fill, wait, usage }) => {
      const { steps } = await fill('offsets', 600);
      const { memberId, generationId } = await joinAndSync(cluster.broker(1), 'billing');
      await cluster.broker(1).group(commitOf('batch-job', topic, 9));
      const before = await usage(1);
      await cluster.stopBroker(1);
      settings = SMALL;
      await cluster.startBroker(1);
      const broker = cluster.broker(1);
      const commit = { ...commitOf('billing', topic, 5), memberId, generationId };
      await persistently(() => broker.group({ kind: 'list' }), wait);
      const after = await usage(1);
      expect(after.bytes.groups).toBe(before.bytes.groups);
      expect(totalOf(after)).toBeGreaterThan(2 * after.bytesMax);
      await STATE_FILLERS.offsets.check!({ broker }, steps);
      await broker.group(commit);
      // The metadata of this commit is one character longer.
      await broker.group(commitOf('batch-job', topic, 10));
      expect(await committedOffset(broker, 'batch-job', topic)).toBe(10);
      expect(await committedOffset(broker, 'billing', topic)).toBe(5);
      expect(isMemoryRefusal((await fill('groups', 1)).refusal)).toBe(true);
    },
  );
});

test('stored groups above the limit do not stop a new topic', () => {
  let settings = {};
  return limited(
    { brokers: 1, settingsOf: () => settings },
    async ({ cluster, fill, wait, usage }) => {
      await fill('offsets', 3200);
      await cluster.stopBroker(1);
      settings = { 'memory.bytes': 256 * MIB };
      await cluster.startBroker(1);
      const broker = cluster.broker(1);
      await persistently(() => broker.group({ kind: 'list' }), wait);
      const { bytes, bytesMax } = await usage(1);
      expect(bytes.groups).toBeGreaterThan(1.2 * bytesMax);
      await broker.createTopic({ name: 'dead-letters', partitionCount: 3 });
    },
  );
});

test('leaders refuse on behalf of a follower with less memory, until it has more', () => {
  let small = SMALL;
  const settingsOf = (id: number) => (id === 3 ? small : {});
  return limited({ brokers: 3, settingsOf }, async ({ cluster, wait, usage }) => {
    const broker = cluster.broker(1);
    const { offsets } = STATE_FILLERS;
    // A report takes up to half a second.
    const paced = {
      ...offsets,
      add: (...step: Parameters<typeof offsets.add>) => wait(50).then(() => offsets.add(...step)),
    };
    await persistently(() => broker.findCoordinator('any'), wait);
    await wait(2000);
    for (const { name, partitions } of await broker.describeTopics([GROUPS_TOPIC]))
      for (const { partition } of partitions)
        await broker.transferLeadership({ topic: name, partition }, nodeId(1));
    const { refusal } = await fillState(paced, { broker }, { end: 400, atOnce: 1, pause: wait });
    expect(refusal?.message).toMatch(/^Broker 3 has no memory/);
    const state = await usage(3);
    expect(totalOf(state)).toBeLessThan(1.1 * state.bytesMax);
    const wide = { name: 'wide', partitionCount: 100 };
    await expect(broker.createTopic(wide)).rejects.toThrow(/^Broker 3 has no memory/);

    await cluster.stopBroker(3);
    small = { 'memory.bytes': 4096 * MIB };
    await cluster.startBroker(3);
    await wait(2000);
    expect(await errorOf(joinAndSync(broker, 'new'))).toBe('no error');
  });
});

test('a full broker that is lost stops new groups only until its report expires', () =>
  limited(
    { brokers: 3, settingsOf: (id) => (id === 3 ? SMALL : {}) },
    async ({ cluster, fill, wait }) => {
      await fill('offsets');
      await wait(2000);
      await cluster.stopBroker(3);
      await wait(20_000);
      const join = () => joinAndSync(cluster.broker(1), 'new');
      await expect(join()).rejects.toThrow(/^Broker 3 has no memory/);
      await wait(60_000);
      expect(await errorOf(join())).toBe('no error');
    },
  ));

test('idle producers are evicted to make room, without a warning', () =>
  limited({ brokers: 1, settings: SMALL }, async ({ cluster, wait, usage, fill, lines }) => {
    const broker = cluster.broker(1);
    const write = (id: number) =>
      broker.produce({
        topic,
        partition: 0,
        acks: -1,
        timeoutMs: 5000,
        records: producedBatch({ id, sequence: 0 }),
      });
    await Promise.all(Array.from({ length: 4000 }, (_, id) => write(id)));
    await wait(620_000);
    const before = (await usage(1)).bytes['idle-producers']!;
    await fill('offsets', 80);
    await wait(11_000);
    const after = (await usage(1)).bytes['idle-producers']!;
    expect(after).toBeGreaterThan(0);
    expect(after).toBeLessThan(before / 2);
    expect(lines.filter((line) => line.includes('limit-near'))).toEqual([]);
  }));
