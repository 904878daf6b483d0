// Goal: with groupProtocol 'consumer', only the partitions that move are paused, and nothing is
// skipped or rolled back.
// Method: simulated brokers and the public client API.
import { describe, expect, it, vi } from 'vitest';
import { IncrementalMember } from '../../../src/client/consumer/consumer-protocol/incremental-member.ts';
import { PartitionAssigners } from '../../../src/client/consumer/partition-assignors.ts';
import { deferred } from '../../../src/client/deferred.ts';
import type { Consumer, ConsumerConfig, ConsumerRunConfig } from '../../../src/client/types.ts';
import { simulate } from '../../../src/testing/index.ts';
import type { SimulatedCluster } from '../../../src/testing/simulated-cluster.ts';
import { onSubscription } from '../../support/subscription-log.ts';

const TOPIC = 'orders';
const GROUP = 'kitchen';
const ALL = [0, 1, 2, 3];
const idle = { eachMessage: async () => undefined };

class Member {
  readonly consumer: Consumer;
  partitions: number[] = [];
  protocol = '';
  /** How often the consumer started reading a partition. */
  starts = 0;
  readonly crashes: Error[] = [];

  constructor(cluster: SimulatedCluster, config: ConsumerConfig = {}) {
    const usual = { groupId: GROUP, groupProtocol: 'consumer', retry: { retries: 20 } } as const;
    const kafka = cluster.kafka(onSubscription(() => (this.starts += 1)));
    const consumer = kafka.consumer({ ...usual, ...config });
    consumer.on('consumer.group_join', ({ payload }) => {
      this.partitions = payload.memberAssignment[TOPIC] ?? [];
      this.protocol = payload.groupProtocol;
    });
    consumer.on('consumer.crash', ({ payload }) => this.crashes.push(payload.error));
    this.consumer = consumer;
  }

  async run(run: ConsumerRunConfig = idle, topic: string | RegExp = TOPIC): Promise<this> {
    await this.consumer.connect();
    await this.consumer.subscribe({ topics: [topic], fromBeginning: true });
    await this.consumer.run(run);
    return this;
  }
}

function inCluster(test: (cluster: SimulatedCluster) => Promise<void>, options = {}) {
  return simulate({ brokers: 1, seed: 1, topics: { [TOPIC]: ALL.length }, ...options }, test);
}

async function send(cluster: SimulatedCluster, count = 1, topic = TOPIC): Promise<void> {
  await using producer = cluster.kafka().producer();
  await producer.connect();
  const partitions = topic === TOPIC ? ALL : [0];
  const one = partitions.map((partition) => ({ partition, value: 'v' }));
  await producer.send({ topic, messages: Array.from({ length: count }, () => one).flat() });
}

async function committed(cluster: SimulatedCluster): Promise<number[]> {
  await using admin = cluster.kafka().admin();
  await admin.connect();
  const [offsets] = await admin.fetchOffsets({ groupId: GROUP, topics: [TOPIC] });
  return offsets!.partitions.map(({ offset }) => Number(offset));
}

it('a consumer receives a new assignment without waiting for its next heartbeat, and continues to consume the partitions that do not move', () =>
  inCluster(async (cluster) => {
    const seen: string[] = [];
    const run: ConsumerRunConfig = {
      eachMessage: async ({ partition, message }) =>
        void seen.push(`${partition}/${message.offset}`),
    };
    const slow = { heartbeatInterval: 5000 };
    await send(cluster);
    const first = await new Member(cluster, slow).run(run);
    await cluster.sleep('2s');
    const startMs = cluster.now;
    const second = await new Member(cluster, slow).run(run);
    expect(cluster.now - startMs).toBeLessThan(1500);
    expect([first.partitions.length, second.partitions.length]).toEqual([2, 2]);
    await send(cluster);
    await cluster.sleep('2s');
    await second.consumer.disconnect();
    await cluster.until(() => first.partitions.length === 4, '1500ms');
    await send(cluster);
    await cluster.until(() => seen.length === 12);
    expect([new Set(seen).size, first.starts, second.starts]).toEqual([12, 4 + 2, 2]);
    expect(await first.consumer.describeGroup()).toMatchObject({ state: 'Stable', members: [{}] });
  }));

it("a consumer continues to consume while a handler is stuck on a revoked partition, and discards that handler's late results", () =>
  inCluster(async (cluster) => {
    const late = deferred<void>();
    const seen: number[] = [];
    let held = ALL;
    const gates = ALL.map(() => deferred<void>());
    await send(cluster);
    const first = await new Member(cluster, { rebalanceTimeout: 20_000 }).run({
      partitionsConsumedConcurrently: 4,
      eachBatch: async ({ batch: { partition, messages }, heartbeat }) => {
        if (messages[0]!.offset !== '0') return void seen.push(partition);
        await gates[partition]!.promise;
        if (
          await heartbeat().then(
            () => true,
            () => false,
          )
        )
          held = held.filter((one) => one !== partition);
        else await late.promise;
      },
    });
    await cluster.sleep('2s');
    const second = new Member(cluster);
    const joined = second.run();
    await cluster.sleep('2s');
    for (const gate of gates) gate.resolve();
    await send(cluster);
    await cluster.until(() => seen.length === 2, '1s');
    expect(second.partitions).toEqual([]);
    await joined;
    expect(second.partitions).toEqual(held);
    await cluster.until(async () => (await committed(cluster)).every((offset) => offset === 2));
    await second.consumer.disconnect();
    await cluster.until(() => first.partitions.length === 4);
    late.resolve();
    await cluster.sleep('5s');
    expect([await committed(cluster), first.crashes]).toEqual([[2, 2, 2, 2], []]);
  }));

it('a seek made before the partition is assigned still applies, and a pause survives a rebalance', () =>
  inCluster(async (cluster) => {
    await send(cluster, 3);
    const first = await new Member(cluster).run();
    await cluster.until(async () => (await committed(cluster)).every((offset) => offset === 3));
    first.consumer.pause([{ topic: TOPIC }]);
    const offsets: string[] = [];
    const { consumer } = new Member(cluster);
    await consumer.connect();
    await consumer.subscribe({ topics: [TOPIC] });
    const running = consumer.run({
      eachMessage: async ({ message }) => void offsets.push(message.offset),
    });
    for (const partition of ALL) consumer.seek({ topic: TOPIC, partition, offset: '2' });
    await running;
    await first.consumer.disconnect();
    await cluster.sleep('5s');
    expect(offsets).toEqual(['2', '2']);
    consumer.pause([{ topic: TOPIC }]);
    await (await new Member(cluster).run()).consumer.disconnect();
    await cluster.sleep('3s');
    expect(consumer.paused()).toEqual([{ topic: TOPIC, partitions: ALL }]);
  }));

it.each([{ partitionsConsumedConcurrently: 4 }, { concurrency: 4 }])(
  "if a handler seeks while its partition is being revoked, the partition's next owner starts at the seek offset (%o)",
  (options) =>
    inCluster(async (cluster) => {
      const gate = deferred<void>();
      const done: number[] = [];
      const finish = async ({ partition }: { partition: number }) => void done.push(partition);
      const putOff = new Set<number>();
      await send(cluster);
      const first = new Member(cluster);
      await first.run({
        ...options,
        eachMessage: async ({ topic, partition, message: { offset } }) => {
          if (putOff.has(partition)) return finish({ partition });
          putOff.add(partition);
          await gate.promise;
          first.consumer.seek({ topic, partition, offset });
        },
      });
      await cluster.until(() => putOff.size === 4);
      const joined = new Member(cluster).run({ eachMessage: finish });
      await cluster.sleep('2s');
      gate.resolve();
      await joined;
      await cluster.sleep('3s');
      expect(done.toSorted((a, b) => a - b)).toEqual(ALL);
    }),
);

it('a consumer finds new topics that match a JavaScript RegExp, and continues when one of them is deleted and recreated', () =>
  inCluster(async (cluster) => {
    const seen: string[] = [];
    const member = await new Member(cluster, { metadataMaxAge: 1000 }).run(
      { eachMessage: async ({ topic, message }) => void seen.push(`${topic}/${message.offset}`) },
      /^(?!orders)LOG/i,
    );
    await send(cluster, 2, 'logs');
    await cluster.until(() => seen.length === 2);
    await using admin = cluster.kafka().admin();
    await admin.connect();
    await admin.deleteTopics({ topics: ['logs'] });
    await cluster.sleep('90s');
    await send(cluster, 1, 'logs');
    await cluster.until(() => seen.length === 3);
    expect([seen, member.crashes]).toEqual([['logs/0', 'logs/1', 'logs/0'], []]);
  }));

it('a member reads a recreated topic only once the group has assigned it, however late that is', () =>
  inCluster(async (cluster) => {
    let seen = 0;
    await new Member(cluster).run({ eachMessage: async () => void (seen += 1) });
    await send(cluster);
    await cluster.until(() => seen === ALL.length);
    const step = vi.spyOn(IncrementalMember.prototype, 'step').mockReturnValue();
    await using admin = cluster.kafka().admin();
    await admin.connect();
    await admin.deleteTopics({ topics: [TOPIC] });
    await admin.createTopics({ topics: [{ topic: TOPIC, numPartitions: ALL.length }] });
    await send(cluster);
    await cluster.sleep('15s');
    const [member] = step.mock.contexts as IncrementalMember[];
    step.mockRestore();
    expect(seen).toBe(ALL.length);
    member!.step({ kind: 'doubt' });
    await cluster.until(() => seen === 2 * ALL.length);
  }));

it('runBatch with deadLetters can commit its offsets in a transaction', () =>
  inCluster(async (cluster) => {
    const kafka = cluster.kafka();
    const producer = kafka.producer({ transactionalId: 'till' });
    await producer.connect();
    const orders = kafka.topic(TOPIC);
    await orders.send({ partition: 0, value: 'tea' });
    const sent = deferred<void>();
    const consumer = orders.consumer({ groupId: GROUP, fromBeginning: true, deadLetters: true });
    await consumer.runBatch(async () => {
      const topics = [{ topic: TOPIC, partitions: [{ partition: 0, offset: '1' }] }];
      await producer
        .transaction(({ sendOffsets }) => sendOffsets({ consumerGroupId: GROUP, topics }))
        .then(sent.resolve, sent.reject);
    });
    await sent.promise;
    expect((await committed(cluster))[0]).toBe(1);
  }));

it('a consumer rejoins after the group has removed it', () =>
  inCluster(async (cluster) => {
    let seen = 0;
    const member = await new Member(cluster).run({ eachMessage: async () => void (seen += 1) });
    // Let any in-flight heartbeat arrive before the clock jumps. If it arrived after the jump, it
    // would renew the session that this test needs to expire.
    await cluster.sleep('1s');
    await cluster.advance('5m');
    await cluster.until(() => member.starts === 8);
    await send(cluster);
    await cluster.until(() => seen === 4);
    expect(member.crashes).toEqual([]);
  }));

it('a consumer can share a group with classic members, and uses the classic protocol itself if it has custom assigners', () =>
  inCluster(async (cluster) => {
    const own = { partitionAssigners: [PartitionAssigners.roundRobin] };
    const classic = await new Member(cluster, own).run();
    const modern = await new Member(cluster).run();
    await cluster.until(() => classic.partitions.length === 2);
    expect([classic.protocol, modern.protocol]).toEqual(['RoundRobinAssigner', 'consumer']);
    expect([...classic.partitions, ...modern.partitions].toSorted((a, b) => a - b)).toEqual(ALL);
    await modern.consumer.disconnect();
    await cluster.until(() => classic.partitions.length === 4);
  }));

it('a consumer falls back to the classic protocol if its group cannot be converted to the KIP-848 protocol', () =>
  inCluster(
    async (cluster) => {
      await new Member(cluster, { groupProtocol: 'classic' }).run();
      const member = await new Member(cluster).run();
      expect([member.protocol, member.partitions.length]).toEqual(['RoundRobinAssigner', 2]);
    },
    { config: { 'group.consumer.migration.policy': 'disabled' } },
  ));

it('a returning static member is assigned its previous partitions, and a second member with the same instance id fails with UNRELEASED_INSTANCE_ID', () =>
  inCluster(async (cluster) => {
    const config = { groupInstanceId: 'one', sessionTimeout: 10_000 };
    const before = await new Member(cluster, config).run();
    const other = await new Member(cluster).run();
    await before.consumer.disconnect();
    await cluster.sleep('3s');
    const after = await new Member(cluster, config).run();
    expect([after.partitions, other.starts]).toEqual([before.partitions, 2]);
    const twin = await new Member(cluster, config).run();
    await cluster.until(() => twin.crashes.length > 0);
    expect([twin.crashes, after.crashes]).toMatchObject([[{ type: 'UNRELEASED_INSTANCE_ID' }], []]);
  }));

it.each([
  ['all work on the revoked partitions is committed', true, 'sent'],
  ['the transaction may include work on the revoked partitions', false, 'REBALANCE_IN_PROGRESS'],
])(
  'sendOffsets() for a partition that a consumer kept in a rebalance succeeds only if its work on the revoked partitions is committed (%s)',
  (_, autoCommit, outcome) =>
    inCluster(async (cluster) => {
      await send(cluster);
      const kafka = cluster.kafka();
      const consumer = kafka.consumer({ groupId: GROUP, groupProtocol: 'consumer' });
      await consumer.connect();
      await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
      await consumer.run({ ...idle, autoCommit });
      await cluster.sleep('2s');
      const open = async (transactionalId: string) => {
        const producer = kafka.producer({ transactionalId });
        await producer.connect();
        const transaction = await producer.transaction();
        return (partition: number): Promise<string> => {
          const topics = [{ topic: TOPIC, partitions: [{ partition, offset: '1' }] }];
          return transaction.sendOffsets({ consumerGroupId: GROUP, topics }).then(
            () => transaction.commit().then(() => 'sent'),
            (error: { type: string }) => error.type,
          );
        };
      };
      const [forKept, forMoved] = [await open('a'), await open('b')];
      const other = await new Member(cluster).run();
      const moved = other.partitions[0]!;
      const kept = ALL.find((one) => !other.partitions.includes(one))!;
      await other.consumer.disconnect();
      await cluster.sleep('3s');
      expect([await forKept(kept), await forMoved(moved)]).toEqual([
        outcome,
        'REBALANCE_IN_PROGRESS',
      ]);
      expect(await (await open('c'))(moved)).toBe('sent');
    }),
);

it.each([1, 2])(
  'each partition is processed by one consumer at a time and no record is skipped while members join and leave and brokers crash (seed %i)',
  (seed) =>
    inCluster(
      async (cluster) => {
        const { random } = cluster;
        const next = ALL.map(() => 0);
        const busy = new Set<number>();
        const faults: string[] = [];
        const run: ConsumerRunConfig = {
          partitionsConsumedConcurrently: 2,
          eachMessage: async ({ partition, message }) => {
            const offset = Number(message.offset);
            if (busy.has(partition)) faults.push(`two readers of ${partition}`);
            if (offset !== next[partition]) faults.push(`${partition}/${offset} is out of turn`);
            busy.add(partition);
            await cluster.sleep(random.integer(1, 300));
            busy.delete(partition);
            next[partition] = offset + 1;
          },
        };
        const members = [await new Member(cluster).run(run)];
        for (let round = 0; round < 6; round += 1) {
          await send(cluster, 20);
          const victim = random.integer(1, 3);
          const joining = new Member(cluster).run(run);
          await cluster.sleep(random.integer(0, 1200));
          await cluster.kill(victim);
          members.push(await joining);
          await cluster.restart(victim);
          if (members.length > 3) await members.shift()!.consumer.disconnect();
        }
        await cluster.until(() => next.every((offset) => offset === 120), '120s');
        expect([faults, members.flatMap(({ crashes }) => crashes)]).toEqual([[], []]);
      },
      { brokers: 3, seed },
    ),
);

it('a consumer rejects an unknown group protocol', () =>
  inCluster(async (cluster) => {
    const config = { groupId: GROUP, groupProtocol: 'modern' as never };
    expect(() => cluster.kafka().consumer(config)).toThrow(/'consumer' or 'classic'/);
  }));

// These tests show two drawbacks of the new consumer protocol. They are the reasons why the client
// defaults to the classic protocol (see docs/reference/client.md).
describe.each([
  ['classic', true],
  ['consumer', false],
] as const)('a group that was created with the %s protocol', (groupProtocol, isClassic) => {
  it(`${isClassic ? 'applies' : 'ignores'} a seek that a new classic member makes immediately after run()`, () =>
    inCluster(async (cluster) => {
      await send(cluster);
      await new Member(cluster, { groupProtocol }).run();
      await cluster.sleep('2s');
      let again = 0;
      const late = new Member(cluster, { groupProtocol: 'classic' });
      await late.run({ eachMessage: async () => void (again += 1) });
      const atStart = late.partitions.length;
      for (const partition of ALL) late.consumer.seek({ topic: TOPIC, partition, offset: '0' });
      await cluster.sleep('10s');
      expect([atStart, again, late.partitions.length]).toEqual(isClassic ? [2, 2, 2] : [0, 0, 2]);
    }));

  it(`${isClassic ? 'has a' : 'has no'} group leader after a classic member joins`, () =>
    inCluster(async (cluster) => {
      const leaders = new Map<Member, boolean>();
      for (const protocol of [groupProtocol, 'classic'] as const) {
        const member = new Member(cluster, { groupProtocol: protocol });
        member.consumer.on('consumer.group_join', ({ payload }) =>
          leaders.set(member, payload.isLeader),
        );
        await member.run();
      }
      await cluster.sleep('10s');
      expect([...leaders.values()]).toEqual([isClassic, false]);
    }));
});
