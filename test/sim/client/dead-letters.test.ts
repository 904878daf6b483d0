// Goal: a consumer group's dead letter stays listed until someone retries or deletes that one, also
// beside older tools, which read the topic as a table by key.
// Method: real consumers and the admin client, on simulated brokers.
import { expect, it } from 'vitest';
import { changeQuotas } from '../../../src/broker/admin-operation-registry.ts';
import { putBack } from '../../../src/client/dead-letters/actions.ts';
import { listDeadLetters } from '../../../src/client/dead-letters/list-dead-letters.ts';
import { recordsOf } from '../../../src/client/dead-letters/scan-partition-records.ts';
import type { Admin, AttemptPayload, Message } from '../../../src/client/types.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const groupId = 'billing';
const PARKED = 'billing.parked';
const COMPACT = [{ name: 'cleanup.policy', value: 'compact' }];
const numbered = (length: number) => Array.from({ length }, (_, at) => ({ value: String(at) }));

function withAdmin(script: (world: ClientWorld, admin: Admin) => Promise<void>): Promise<void> {
  return ClientWorld.run({}, async (world) => {
    const admin = world.kafka().admin();
    await admin.connect();
    await script(world, admin);
  });
}

async function send(
  world: ClientWorld,
  messages: Message[],
  topic = TOPIC,
  compression: 0 | 1 = 0,
) {
  await using producer = world.kafka().producer();
  await producer.connect();
  await producer.send({ topic, messages, compression });
}

/** Starts a group that gives up on every record until `isRepaired` is set. */
async function failing(world: ClientWorld, id = groupId, parkIn = `${id}.parked`) {
  const state = { isRepaired: false, handled: [] as AttemptPayload[], logged: [] as object[] };
  const logCreator = () => (entry: { log: object }) => void state.logged.push(entry.log);
  const consumer = world.kafka({ config: { logLevel: 2, logCreator } }).consumer({ groupId: id });
  await consumer.connect();
  await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
  await consumer.run({
    retryLater: { delays: [0], parkIn },
    eachMessage: async (payload) => {
      if (!state.isRepaired) throw Object.assign(new Error('No funds.'), { retriable: false });
      state.handled.push(payload);
    },
  });
  await world.pause(10_000);
  return state;
}

async function ids(admin: Admin, id = groupId, deadLetterTopic = `${id}.parked`) {
  return (await admin.listDeadLetters({ groupId: id, deadLetterTopic })).map((one) => one.id);
}

/** The ids that compaction keeps. */
async function tableOf(world: ClientWorld): Promise<string[]> {
  const keys = new Set<string>();
  const tp = { topic: PARKED, partition: 0 };
  for await (const { key, value } of recordsOf(world.cluster.broker(1), tp, {})) {
    keys[value === null ? 'delete' : 'add'](Buffer.from(key!).toString());
  }
  return [...keys].filter((key) => key.startsWith(TOPIC)).toSorted();
}

it('the admin client lists, retries and deletes the dead letters of a consumer group', () =>
  withAdmin(async (world, admin) => {
    await expect(admin.listDeadLetters({ groupId })).rejects.toThrow('no topic for dead letters');
    const tea = { key: 'ann', value: 'tea', headers: { source: 'web' }, timestamp: '5' };
    await send(world, [tea, { value: null }, { value: 'cake' }]);
    const group = await failing(world);
    expect(await admin.listDeadLetters({ groupId, withRecords: true })).toMatchObject([
      {
        id: 'orders/0/0',
        topic: TOPIC,
        partition: 0,
        offset: '0',
        attempts: 1,
        reason: 'No funds.',
        record: { key: Buffer.from('ann'), value: Buffer.from('tea') },
      },
      { record: { key: null, value: null } },
      { id: 'orders/0/2' },
    ]);
    group.isRepaired = true;
    const deleted = await admin.deleteDeadLetters({ groupId, ids: ['orders/0/2', 'orders/0/9'] });
    expect(deleted).toEqual({ deleted: ['orders/0/2'] });
    expect(await ids(admin)).toEqual(['orders/0/0', 'orders/0/1']);
    expect(await admin.retryDeadLetters({ groupId })).toEqual({
      retried: ['orders/0/0', 'orders/0/1'],
      skipped: [],
    });
    await world.until(() => group.handled.length === 2);
    const headers = { source: Buffer.from('web') };
    expect(group.handled).toMatchObject([
      {
        topic: TOPIC,
        attempt: 1,
        message: { offset: '0', timestamp: '5', key: Buffer.from('ann'), headers },
      },
      { message: { offset: '1', key: null, value: null } },
    ]);
    expect(await ids(admin)).toEqual([]);
    await expect(admin.deleteDeadLetters({ groupId } as never)).rejects.toThrow('must be an array');
  }));

it.each([0, 200])('a retried record that fails again stays listed, with writes %i ms apart', (ms) =>
  withAdmin(async (world, admin) => {
    await send(world, numbered(120));
    await failing(world);
    const broker = world.cluster.broker(1);
    const slow: Parameters<typeof putBack>[0] = Object.assign(Object.create(broker), {
      produce: (request: never) => world.pause(ms).then(() => broker.produce(request)),
    });
    const now = () => Math.floor(world.simulation.clock('admin').now());
    const queue = { groupId, groupType: 'consumer', topic: PARKED, now } as const;
    const before = await listDeadLetters(broker, queue);
    expect(before).toHaveLength(120);
    for await (const { skipped } of putBack(slow, queue, before)) expect(skipped).toEqual([]);
    await world.pause(10_000);
    const all = before.map(({ id }) => id).toSorted();
    expect((await ids(admin)).toSorted()).toEqual(all);
    expect(await tableOf(world)).toEqual(all);
  }),
);

it.each([false, true])(
  'groups that share a topic keep their own dead letters (compacted: %s)',
  (isOld) =>
    withAdmin(async (world, admin) => {
      if (isOld) await admin.createTopics({ topics: [{ topic: 'dead', configEntries: COMPACT }] });
      await send(world, numbered(2));
      await failing(world, groupId, 'dead');
      await failing(world, 'shipping', 'dead');
      await admin.deleteDeadLetters({
        groupId: 'shipping',
        deadLetterTopic: 'dead',
        ids: ['orders/0/0'],
      });
      expect(await ids(admin, groupId, 'dead')).toEqual(['orders/0/0', 'orders/0/1']);
      expect(await ids(admin, 'shipping', 'dead')).toEqual(['orders/0/1']);
      const configs = await world.cluster.broker(1).describeTopicConfig('dead');
      expect(Object.fromEntries(configs.map(({ name, value }) => [name, value]))).toMatchObject({
        'cleanup.policy': 'delete',
        'retention.ms': '-1',
      });
    }),
);

it.each(['describeTopicConfig', 'alterTopicConfig'] as const)(
  'groups that share a compacted topic have different keys if %s is refused',
  (method) =>
    withAdmin(async (world, admin) => {
      await admin.createTopics({ topics: [{ topic: 'dead', configEntries: COMPACT }] });
      for (const id of world.cluster.ids) {
        world.cluster.broker(id)[method] = (): Promise<never> =>
          Promise.reject(new BrokerError('TOPIC_AUTHORIZATION_FAILED'));
      }
      await send(world, numbered(1));
      const billing = await failing(world, groupId, 'dead');
      await failing(world, 'shipping', 'dead');
      const keys = new Set<string>();
      const tp = { topic: 'dead', partition: 0 };
      for await (const { key } of recordsOf(world.cluster.broker(1), tp, {}))
        keys.add(Buffer.from(key!).toString());
      expect(keys.size).toBe(2);
      // An older tool settles a third group's dead letter of that record.
      await send(world, [{ key: 'orders/0/0', value: null }], 'dead');
      billing.isRepaired = true;
      await admin.retryDeadLetters({ groupId, deadLetterTopic: 'dead' });
      await world.until(() => billing.handled.length === 1);
      expect(await ids(admin, groupId, 'dead')).toEqual([]);
      expect(await ids(admin, 'shipping', 'dead')).toEqual(['orders/0/0']);
    }),
);

it('the tombstone of an older tool settles a dead letter', () =>
  withAdmin(async (world, admin) => {
    await admin.createTopics({ topics: [{ topic: PARKED, configEntries: COMPACT }] });
    await send(world, numbered(2));
    await failing(world);
    await send(world, [{ key: 'orders/0/0', value: null }], PARKED);
    expect(await ids(admin)).toEqual(['orders/0/1']);
  }));

it('a record with the header of a receipt settles nothing when it fails', () =>
  withAdmin(async (world, admin) => {
    await send(world, [{ value: 'a' }, { value: 'b', headers: { '__dlq.settled.offsets': '0' } }]);
    await failing(world);
    expect(await ids(admin)).toHaveLength(2);
  }));

it('dead letters that exceed one batch together are retried in one call', () =>
  withAdmin(async (world, admin) => {
    const plain = Array.from({ length: 20 }, () => ({ value: Buffer.alloc(60_000) }));
    for (const message of plain) await send(world, [message]);
    const group = await failing(world);
    group.isRepaired = true;
    await admin.retryDeadLetters({ groupId });
    await world.until(() => group.handled.length === 20);
  }));

it("a forged dead letter is not written to a topic other than its group's retry topic", () =>
  withAdmin(async (world, admin) => {
    await failing(world);
    const forged = [TOPIC, 'payments.retry.1s'].map((retryIn, offset) => {
      const facts = { topic: TOPIC, partition: 0, offset, timestamp: 1, 'retry-in': retryIn };
      const headers = Object.entries(facts).map(([name, text]) => [`flotilla.${name}`, `${text}`]);
      return { key: `orders/0/${offset}`, value: 'paid', headers: Object.fromEntries(headers) };
    });
    await send(world, forged, PARKED);
    expect(await admin.retryDeadLetters({ groupId })).toEqual({
      retried: [],
      skipped: [{ id: 'orders/0/0', reason: 'foreign' }],
    });
  }));

it("a retry without permission on the retry topic fails with the broker's message", () =>
  withAdmin(async (world) => {
    await send(world, numbered(1));
    await failing(world);
    const broker = world.cluster.broker(1);
    const error = { name: 'TOPIC_AUTHORIZATION_FAILED', message: 'Add this ACL.' };
    const denied: Parameters<typeof putBack>[0] = Object.assign(Object.create(broker), {
      describeTopics: async ([name]: string[]) => [{ name, error, partitions: [] }],
    });
    const queue = { groupId, groupType: 'consumer', topic: PARKED } as const;
    await expect(
      putBack(denied, queue, await listDeadLetters(broker, queue)).next(),
    ).rejects.toEqual(new BrokerError('TOPIC_AUTHORIZATION_FAILED', error.message));
  }));

it("the log entry of a dead letter has its own time, and the record's in another field", () =>
  withAdmin(async (world) => {
    await send(world, [{ value: 'tea', timestamp: '5' }]);
    expect((await failing(world)).logged).toContainEqual(
      expect.objectContaining({
        message: `Parked a record in ${PARKED}`,
        timestamp: expect.stringMatching(/^\d{4}-/),
        recordTimestamp: '5',
      }),
    );
  }));

it('send rejects a compressed record that no consumer could decompress', () =>
  withAdmin(async (world) => {
    const sent = send(world, [{ value: Buffer.alloc(65 << 20) }], TOPIC, 1);
    await expect(sent).rejects.toMatchObject({ type: 'MESSAGE_TOO_LARGE', retriable: false });
  }));

it('a retry continues on another broker if its own stops meanwhile', () =>
  ClientWorld.run({}, async (world) => {
    await send(world, [{ value: Buffer.alloc(20_000) }]);
    const group = await failing(world);
    group.isRepaired = true;
    const admin = world.kafkaOn(1, { config: { clientId: 'tool' } }).admin();
    await admin.connect();
    // The quota keeps the call waiting between its reads.
    await world.cluster
      .broker(1)
      .ask(changeQuotas, [{ clientId: 'tool', limits: { consumer_byte_rate: 1000 } }]);
    await world.pause(1000);
    const retry = admin.retryDeadLetters({ groupId });
    await world.pause(5000);
    await world.stop(1);
    expect((await retry).retried).toEqual(['orders/0/0']);
    await world.until(() => group.handled.length > 0);
  }));

it.each([0, 1])('after a recreation, an id deletes only one of two dead letters (%i first)', (at) =>
  withAdmin(async (world, admin) => {
    await send(world, [{ value: 'old' }]);
    await failing(world);
    await admin.deleteTopics({ topics: [TOPIC] });
    await admin.createTopics({ topics: [{ topic: TOPIC, numPartitions: 1 }] });
    await send(world, [{ value: 'new' }]);
    await world.pause(20_000);
    const listed = await ids(admin);
    expect(listed).toEqual([`${TOPIC}/0/0`, expect.stringContaining(`${TOPIC}/0/0`)]);
    await admin.deleteDeadLetters({ groupId, ids: [listed[at]!] });
    const left = await admin.listDeadLetters({ groupId, withRecords: true });
    expect(left.map(({ record }) => String(record?.value))).toEqual([at === 0 ? 'new' : 'old']);
    await admin.deleteDeadLetters({ groupId, ids: [listed[1 - at]!] });
    expect(await ids(admin)).toEqual([]);
  }),
);
