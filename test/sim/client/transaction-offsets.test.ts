// Goal: a transaction commits consumer offsets atomically with its records, even if the consumer
// auto-commits, restarts or loses its partitions in a rebalance.
// Method: a simulated broker and the public client API. The tests delay requests between the
// gateway and the broker.
import { expect, test } from 'vitest';
import { deferred } from '../../../src/client/deferred.ts';
import type { Kafka } from '../../../src/client/kafka.ts';
import type { Consumer, ConsumerRunConfig, Producer } from '../../../src/client/types.ts';
import { committedOffset } from '../../support/group-member.ts';
import { pause } from '../../support/sim-broker.ts';
import { clientIn } from '../../support/sim-clients.ts';
import {
  anyBroker,
  IN,
  lostAnswer,
  offsetOf,
  OUT,
  producerOf,
  to,
  type TransactionWorld,
  until,
  withTopics,
} from '../../support/transaction-clients.ts';
import { valuesIn } from '../../support/transaction-world.ts';

// Load the module now, because a dynamic import cannot complete in virtual time.
await import('../../../src/client/consumer/lazy-features.ts');

const ONE = { brokers: 1 };
const GROUP = 'billing';

const committed = (world: TransactionWorld) => committedOffset(anyBroker(world), GROUP, 'in');

async function running(kafka: Kafka, run: ConsumerRunConfig): Promise<Consumer> {
  const consumer = kafka.consumer({ groupId: GROUP, sessionTimeout: 6000, heartbeatInterval: 500 });
  await consumer.connect();
  await consumer.subscribe({ topics: ['in'], fromBeginning: true });
  await consumer.run(run);
  return consumer;
}

/**
 * In one transaction, writes `value` to the output topic and commits `offset + 1` as the group's
 * offset in the input topic.
 */
function copy(producer: Producer, value: string, offset: string): Promise<void> {
  return producer.transaction(async ({ send, sendOffsets }) => {
    await send(to(OUT, value));
    await sendOffsets(offsetOf(GROUP, IN, Number(offset) + 1));
  });
}

test('offsets sent in a transaction take effect only when it commits, and the last sendOffsets call wins even if a request is retried', () =>
  withTopics(async (world) => {
    const producer = await producerOf(world.kafka);
    const transaction = await producer.transaction();
    world.interceptor = () => {
      world.interceptor = undefined;
      return Promise.reject(lostAnswer());
    };
    await Promise.all([3, 5].map((next) => transaction.sendOffsets(offsetOf(GROUP, IN, next))));
    expect(await committed(world)).toBeUndefined();
    await transaction.commit();
    await producer.transaction(({ sendOffsets, abort }) =>
      sendOffsets(offsetOf(GROUP, IN, 9)).then(abort),
    );
    expect(await committed(world)).toBe(5);
  }, ONE));

test.each([
  [offsetOf('', IN, 1), /consumerGroupId/],
  [offsetOf(GROUP, IN, -1), /negative/],
  [offsetOf(GROUP, { ...IN, topic: 'none' }, 1), /none.*UNKNOWN_TOPIC/],
  [{ consumerGroupId: GROUP } as never, /needs topics/],
])(
  'a transaction fails if sendOffsets is given offsets that cannot be committed: %j',
  (offsets, reason) =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      const failing = producer.transaction(async ({ send, sendOffsets }) => {
        await send(to(OUT, 'a'));
        void sendOffsets(offsets);
      });
      await expect(failing).rejects.toThrow(reason);
      expect(await valuesIn(anyBroker(world), OUT)).toEqual([]);
    }, ONE),
);

test.each([
  ['commit', ['b']],
  ['abort', ['a', 'b']],
] as const)(
  'a new consumer does not start reading until a transaction with a pending offset for its group has ended (outcome: %s)',
  (end, expected) =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      await producer.send(to(IN, 'a', 'b'));
      const transaction = await producer.transaction();
      await transaction.sendOffsets(offsetOf(GROUP, IN, 1));
      const seen: string[] = [];
      const started = running(clientIn(world, { host: 'other' }), {
        eachMessage: async ({ message }) => void seen.push(String(message.value)),
      });
      await pause(world.simulation, 15_000);
      expect(seen).toEqual([]);
      await transaction[end]();
      await started;
      await until(world, () => seen.includes('b'));
      expect(seen).toEqual(expected);
    }, ONE),
);

test.each(['is in flight', 'is due while the transaction is open', 'is due after the transaction'])(
  "a consumer's auto-commit that %s does not overwrite the offset that the transaction commits",
  (moment) =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      await producer.send(to(IN, 'skipped', 'copied'));
      const waitIf = (now: string) => pause(world.simulation, moment.includes(now) ? 1500 : 0);
      world.interceptor = async (request, pass) => {
        if (request.kind === 'commit-offsets' && !request.transaction) await waitIf('in flight');
        return pass();
      };
      const done = deferred<void>();
      await running(world.kafka, {
        eachMessage: async ({ message: { offset } }) => {
          if (offset === '0') return;
          await waitIf('in flight');
          await producer.transaction(async ({ sendOffsets }) => {
            await sendOffsets(offsetOf(GROUP, IN, 2));
            await waitIf('is open');
          });
          await pause(world.simulation, 3000);
          done.resolve();
          // The application dies here, before the consumer has resolved the record.
          await new Promise(() => undefined);
        },
      });
      await done.promise;
      expect(await committed(world)).toBe(2);
    }, ONE),
);

test('auto-commit keeps working after a transaction with consumer offsets is aborted', () =>
  withTopics(async (world) => {
    const producer = await producerOf(world.kafka);
    await producer.send(to(IN, 'copied', 'aborted'));
    const consumer = await running(world.kafka, {
      eachMessage: async ({ message: { offset } }) => {
        if (offset === '0') return copy(producer, 'a', offset);
        await producer.transaction(({ sendOffsets, abort }) =>
          sendOffsets(offsetOf(GROUP, IN, 7)).then(abort),
        );
      },
    });
    await until(world, async () => (await committed(world)) === 2);
    consumer.pause([{ topic: 'in' }]);
    consumer.seek({ ...IN, offset: '0' });
    await until(world, async () => (await committed(world)) === 0);
  }, ONE));

test('the group rejects the offsets of a member that does not know yet that it was replaced', () =>
  withTopics(async (world) => {
    const producer = await producerOf(world.kafka);
    await producer.send(to(IN, 'a'));
    const [replaced, outcome] = [deferred<void>(), deferred<void>()];
    await running(world.kafka, {
      eachMessage: async ({ message }) => {
        await replaced.promise;
        await copy(producer, 'zombie', message.offset).then(outcome.resolve, outcome.reject);
      },
    });
    let silent: string | undefined;
    world.interceptor = (request, pass) => {
      if (request.kind !== 'heartbeat') return pass();
      silent ??= request.memberId;
      return request.memberId === silent ? Promise.resolve({ kind: 'heartbeat' }) : pass();
    };
    await until(world, () => silent !== undefined);
    const other = clientIn(world, { host: 'other' });
    const second = await producerOf(other, { transactionalId: 'second' });
    await running(other, { eachMessage: ({ message }) => copy(second, 'a', message.offset) });
    await until(world, async () => (await committed(world)) === 1);
    replaced.resolve();
    await expect(outcome.promise).rejects.toMatchObject({ type: 'UNKNOWN_MEMBER_ID' });
    expect(await valuesIn(anyBroker(world), OUT)).toEqual(['a']);
  }, ONE));

/** Evicts the member, which rejoins and gets the same partition. */
async function rejoin(world: TransactionWorld, consumer: Consumer): Promise<void> {
  const joined = deferred<void>();
  consumer.on(consumer.events.GROUP_JOIN, () => joined.resolve());
  const [{ memberId }] = (await consumer.describeGroup()).members as [never];
  await anyBroker(world).group({ kind: 'leave', groupId: GROUP, members: [{ memberId }] });
  await joined.promise;
}

test('a message handler that is still running after a rebalance cannot commit offsets in a transaction under the new group generation', () =>
  withTopics(async (world) => {
    const producer = await producerOf(world.kafka);
    await producer.send(to(IN, 'a'));
    const rejoined = deferred<void>();
    let calls = 0;
    const consumer = await running(world.kafka, {
      eachMessage: async ({ message }) => {
        calls += 1;
        await rejoined.promise;
        await copy(producer, `call ${calls}`, message.offset);
      },
    });
    await until(world, () => calls === 1);
    await rejoin(world, consumer);
    rejoined.resolve();
    await until(world, async () => calls === 2 && (await committed(world)) === 1);
    await consumer.stop();
    expect(await valuesIn(anyBroker(world), OUT)).toEqual(['call 2']);
  }, ONE));

test('a transaction that began before a rebalance cannot send offsets after it', () =>
  withTopics(async (world) => {
    const producer = await producerOf(world.kafka);
    const consumer = await running(world.kafka, {
      autoCommit: false,
      eachMessage: async () => undefined,
    });
    const transaction = await producer.transaction();
    await rejoin(world, consumer);
    await expect(transaction.sendOffsets(offsetOf(GROUP, IN, 1))).rejects.toMatchObject({
      type: 'REBALANCE_IN_PROGRESS',
    });
    await transaction.abort();
    await copy(producer, 'a', '0');
    expect(await committed(world)).toBe(1);
  }, ONE));

test('sendOffsets is rejected for a consumer that processes records concurrently, because they may finish out of order', () =>
  withTopics(async (world) => {
    const producer = await producerOf(world.kafka);
    await running(world.kafka, { concurrency: 2, eachMessage: async () => undefined });
    await expect(copy(producer, 'a', '0')).rejects.toThrow(/With concurrency or retryLater/);
  }, ONE));

test.each(['a rebalance', 'a restart'])(
  'sendOffsets fails if the consumer went through %s during the transaction, even if the transaction is older than the consumer',
  (cause) =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      await producer.send(to(IN, 'a'));
      const transaction = await producer.transaction();
      let copies = 0;
      const run: ConsumerRunConfig = {
        autoCommit: false,
        eachMessage: () => transaction.send(to(OUT, 'a')).then(() => void (copies += 1)),
      };
      const consumer = await running(world.kafka, run);
      await until(world, () => copies === 1);
      if (cause === 'a rebalance') await rejoin(world, consumer);
      else await consumer.stop().then(() => consumer.run(run));
      await until(world, () => copies === 2);
      await expect(transaction.sendOffsets(offsetOf(GROUP, IN, 1))).rejects.toMatchObject({
        type: 'REBALANCE_IN_PROGRESS',
      });
    }, ONE),
);

test("a transaction can send a consumer's offsets even if it began before that consumer joined the group", () =>
  withTopics(async (world) => {
    const producer = await producerOf(world.kafka);
    const transaction = await producer.transaction();
    await running(world.kafka, { autoCommit: false, eachMessage: async () => undefined });
    await transaction.sendOffsets(offsetOf(GROUP, IN, 1));
    await transaction.commit();
    expect(await committed(world)).toBe(1);
  }, ONE));

/**
 * Starts a second client that takes over the input partition and copies its record to the output
 * topic in a transaction. Resolves once that client has committed its offset.
 */
async function copyElsewhere(world: TransactionWorld): Promise<void> {
  const other = clientIn(world, { host: 'other' });
  const second = await producerOf(other, { transactionalId: 'second' });
  await running(other, { eachMessage: ({ message }) => copy(second, 'a', message.offset) });
  await until(world, async () => (await committed(world)) === 1);
}

test('code that iterates over consumer.stream() cannot send offsets in a transaction after the consumer has stopped', () =>
  withTopics(async (world) => {
    const producer = await producerOf(world.kafka);
    await producer.send(to(IN, 'a'));
    const consumer = world.kafka.consumer({ groupId: GROUP });
    await consumer.connect();
    await consumer.subscribe({ topics: ['in'], fromBeginning: true });
    for await (const batch of consumer.stream()) {
      await consumer.disconnect();
      await copyElsewhere(world);
      await expect(copy(producer, 'zombie', batch.lastOffset())).rejects.toMatchObject({
        type: 'REBALANCE_IN_PROGRESS',
      });
    }
    expect(await valuesIn(anyBroker(world), OUT)).toEqual(['a']);
    // The loop has ended, so the stopped consumer has no batch in progress. `sendOffsets` therefore
    // works again.
    await copy(producer, 'b', '1');
    expect(await committed(world)).toBe(2);
  }, ONE));

test('a handler that is still running after its consumer has stopped cannot add offsets to a transaction', () =>
  withTopics(
    async (world) => {
      const producer = await producerOf(world.kafka);
      await producer.send(to(IN, 'a'));
      const [started, released] = [deferred<void>(), deferred<void>()];
      const consumer = await running(world.kafka, {
        eachMessage: () => (started.resolve(), released.promise),
      });
      await started.promise;
      await rejoin(world, consumer);
      await consumer.stop();
      await expect(copy(producer, 'zombie', '0')).rejects.toMatchObject({
        type: 'REBALANCE_IN_PROGRESS',
      });
      const second = { ...IN, partition: 1 };
      await producer.send(to(second, 'b'));
      const outcome = deferred<void>();
      await consumer.run({
        eachMessage: () =>
          producer
            .transaction(({ sendOffsets }) => sendOffsets(offsetOf(GROUP, second, 1)))
            .then(outcome.resolve, outcome.reject),
      });
      await outcome.promise;
    },
    { ...ONE, partitionCount: 2 },
  ));

test.each(['has committed', 'is open'])(
  'a delayed duplicate of an auto-commit request does not overwrite the offset of a transaction that %s',
  (moment) =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      let lateCopy: (() => Promise<unknown>) | undefined;
      world.interceptor = (request, pass) => {
        if (request.kind === 'commit-offsets' && !request.transaction) lateCopy ??= pass;
        return pass();
      };
      await producer.send(to(IN, 'skipped'));
      await running(world.kafka, {
        eachMessage: async ({ message: { offset } }) => {
          if (offset === '0') return;
          await producer.transaction(async ({ sendOffsets }) => {
            await sendOffsets(offsetOf(GROUP, IN, 2));
            if (moment === 'is open') await lateCopy!();
          });
        },
      });
      await until(world, async () => (await committed(world)) === 1);
      await producer.send(to(IN, 'copied'));
      await pause(world.simulation, 3000);
      if (moment === 'has committed') await lateCopy!();
      expect(await committed(world)).toBe(2);
    }, ONE),
);

test('a backward seek lowers the committed offset, even if another client committed that offset in a transaction', () =>
  withTopics(async (world) => {
    const producer = await producerOf(clientIn(world));
    await producer.send(to(IN, 'a', 'b', 'c', 'd', 'e'));
    const consumer = await running(world.kafka, {
      eachBatchAutoResolve: false,
      eachBatch: async (payload) => {
        await copy(producer, 'all five', '4');
        payload.pause();
      },
    });
    await until(world, async () => (await committed(world)) === 5);
    await pause(world.simulation, 1000);
    consumer.seek({ ...IN, offset: '2' });
    await pause(world.simulation, 1000);
    await consumer.disconnect();
    expect(await committed(world)).toBe(2);
  }, ONE));

test("when a partition moves between two consumers of the same client, the new owner waits for the old owner's handler to finish", () =>
  withTopics(
    async (world) => {
      const { kafka, simulation } = world;
      const partitions = [0, 1].map((partition) => ({ ...IN, partition }));
      const crashes: unknown[] = [];
      const start = async (name: string, workMs: number): Promise<void> => {
        const producer = await producerOf(kafka, { transactionalId: name });
        const times = { sessionTimeout: 6000, heartbeatInterval: 500, rebalanceTimeout: 4000 };
        const consumer = kafka.consumer({ groupId: GROUP, ...times });
        consumer.on(consumer.events.CRASH, ({ payload }) => crashes.push(payload.error));
        await consumer.connect();
        await consumer.subscribe({ topics: ['in'], fromBeginning: true });
        await consumer.run({
          partitionsConsumedConcurrently: 2,
          eachMessage: async ({ partition, message }) => {
            await pause(simulation, workMs);
            await producer.transaction(async ({ send, sendOffsets }) => {
              await send(to(OUT, String(message.value)));
              await sendOffsets(offsetOf(GROUP, partitions[partition]!, 1));
            });
          },
        });
      };
      const writer = await producerOf(kafka);
      for (const tp of partitions) await writer.send(to(tp, `from ${tp.partition}`));
      await start('slow', 15_000);
      await start('quick', 0);
      await pause(simulation, 60_000);
      expect(crashes).toEqual([]);
      expect((await valuesIn(anyBroker(world), OUT)).toSorted()).toEqual(['from 0', 'from 1']);
    },
    { ...ONE, partitionCount: 2 },
  ));

test("a partition's new owner eventually processes its records even if the previous owner's handler hangs", () =>
  withTopics(
    async ({ kafka, simulation }) => {
      const producer = await producerOf(kafka);
      for (const partition of [0, 1]) await producer.send(to({ ...IN, partition }, 'job'));
      const handled: number[] = [];
      const start = async (handle: (partition: number) => Promise<unknown>): Promise<void> => {
        const times = { sessionTimeout: 6000, heartbeatInterval: 500, rebalanceTimeout: 4000 };
        const consumer = kafka.consumer({ groupId: GROUP, ...times });
        await consumer.connect();
        await consumer.subscribe({ topics: ['in'], fromBeginning: true });
        await consumer.run({
          partitionsConsumedConcurrently: 2,
          eachMessage: async ({ partition }) => void (await handle(partition)),
        });
      };
      await start(() => deferred().promise);
      await pause(simulation, 3000);
      await start(async (partition) => handled.push(partition));
      await pause(simulation, 100_000);
      expect(handled).not.toEqual([]);
    },
    { ...ONE, partitionCount: 2 },
  ));

test('a KIP-848 consumer rejoins its group if it is removed from the group while processing a record', () =>
  withTopics(async (world) => {
    const { kafka, simulation } = world;
    const producer = await producerOf(kafka);
    await producer.send(to(IN, 'a'));
    const consumer = kafka.consumer({ groupId: GROUP, groupProtocol: 'consumer' });
    const crashes: unknown[] = [];
    consumer.on(consumer.events.CRASH, ({ payload }) => crashes.push(payload.error));
    await consumer.connect();
    await consumer.subscribe({ topics: ['in'], fromBeginning: true });
    let memberId: string | undefined;
    world.interceptor = (request, pass) => {
      if (request.kind !== 'consumer-heartbeat') return pass();
      memberId = request.memberId;
      return pass().then(
        (response) => pause(simulation, 200).then(() => response),
        (error: unknown) => pause(simulation, 200).then(() => Promise.reject(error as Error)),
      );
    };
    let isRemoved = false;
    await consumer.run({
      eachMessage: async ({ message }) => {
        if (!isRemoved) {
          isRemoved = true;
          const leave = { groupId: GROUP, memberId: memberId!, memberEpoch: -1 };
          const client = { clientId: 'operator', clientHost: '/host' };
          await anyBroker(world).group({ kind: 'consumer-heartbeat', ...leave, ...client });
        }
        await copy(producer, 'copy of a', message.offset);
      },
    });
    await pause(simulation, 20_000);
    expect(crashes).toEqual([]);
    expect(await valuesIn(anyBroker(world), OUT)).toEqual(['copy of a']);
  }, ONE));
