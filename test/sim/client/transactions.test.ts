// Goal: `producer.transaction()` writes all or nothing, and reports the true outcome to the
// application.
// Method: simulated brokers and the public client API. The tests drop and delay requests between
// gateway and broker.
import { describe, expect, onTestFinished, test } from 'vitest';
import { CompressionCodecs } from '../../../src/client/codecs/compression-codecs.ts';
import { CompressionTypes } from '../../../src/client/kafkajs-enums.ts';
import { deferred } from '../../../src/client/deferred.ts';
import type { ProducerConfig } from '../../../src/client/types.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { TRANSACTIONS_TOPIC } from '../../../src/model/topic-partition.ts';
import { producerEpochAt } from '../../../src/record/batch-header.ts';
import { pause } from '../../support/sim-broker.ts';
import {
  anyBroker,
  IN,
  killLeader,
  lostAnswer,
  OUT,
  producerOf,
  restart,
  to,
  type TransactionWorld,
  until,
  withTopics,
} from '../../support/transaction-clients.ts';
import { valuesIn } from '../../support/transaction-world.ts';

const FENCED = { name: 'KafkaJSProtocolError', type: 'PRODUCER_FENCED', retriable: false };
const UNKNOWN = { name: 'FlotillaOutcomeUnknown' };
const ONE = { brokers: 1 };

const written = (world: TransactionWorld, tp = OUT) => valuesIn(anyBroker(world), tp);

describe('a transaction', () => {
  test('is visible in all its partitions when it commits, and in none when it aborts', () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      for (const [name, end] of [
        ['a', 'commit'],
        ['b', 'abort'],
        ['c', 'commit'],
      ] as const) {
        const transaction = await producer.transaction();
        const before = await written(world);
        await transaction.send(to(OUT, `${name}1`));
        await transaction.sendBatch({ topicMessages: [to(OUT, `${name}2`), to(IN, name)] });
        expect(await written(world)).toEqual(before);
        expect(transaction.isActive()).toBe(true);
        await transaction[end]();
        expect(transaction.isActive()).toBe(false);
        for (const late of [
          transaction.send(to(OUT, 'late')),
          transaction.commit(),
          transaction.abort(),
        ]) {
          await expect(late).rejects.toThrow('Cannot continue to use transaction once ended');
        }
      }
      expect(await written(world)).toEqual(['a1', 'a2', 'c1', 'c2']);
      expect(await written(world, IN)).toEqual(['a', 'c']);
    }, ONE));

  test('blocks a second transaction() call with an error, but leaves plain producer.send() calls non-transactional', () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka, { idempotent: false });
      const [first, second] = [producer.transaction(), producer.transaction()];
      await expect(second).rejects.toThrow(/already an ongoing transaction/);
      const transaction = await first;
      await expect(producer.transaction()).rejects.toThrow(/already an ongoing transaction/);
      await transaction.send(to(OUT, 'inside'));
      await producer.send(to(OUT, 'outside'));
      await transaction.abort();
      expect(await written(world)).toEqual(['outside']);
    }, ONE));

  test('that wrote nothing ends without sending a request to the broker', () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      await producer.transaction((transaction) => transaction.send(to(OUT, 'a')));
      world.interceptor = () => Promise.reject(new BrokerError('INVALID_REQUEST'));
      await producer.transaction((transaction) => transaction.send(to(OUT)));
      await producer.transaction((one) => one.sendOffsets({ consumerGroupId: 'g', topics: [] }));
      await (await producer.transaction()).abort();
    }, ONE));

  test('flushes its pending sends on commit, without waiting for lingerMs', () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka, { lingerMs: 3_600_000 });
      await producer.transaction((transaction) => {
        for (const value of ['a', 'b', 'c']) void transaction.send(to(OUT, value));
      });
      expect(await written(world)).toEqual(['a', 'b', 'c']);
    }, ONE));

  test("that is run as a callback returns the callback's result, or aborts and throws if the callback fails", () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      const failing = producer.transaction(async ({ send }) => {
        await send(to(OUT, 'thrown'));
        throw new Error('no stock');
      });
      await expect(failing).rejects.toThrow('no stock');
      await producer.transaction(async ({ send, abort }) => {
        await send(to(OUT, 'taken back'));
        await abort();
      });
      const result = producer.transaction(({ send }) => send(to(OUT, 'kept')).then(() => 7));
      expect(await result).toBe(7);
      expect(await written(world)).toEqual(['kept']);
    }, ONE));

  test("that is started with a callback fails if the producer's previous transaction does not end in time", () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      const write = (value: string) => producer.transaction(({ send }) => send(to(OUT, value)));
      await Promise.all(['a', 'b', 'c'].map(write));
      await expect(producer.transaction(() => write('nested'))).rejects.toThrow(/did not end/);
      await write('d');
      expect(await written(world)).toEqual(['a', 'b', 'c', 'd']);
    }, ONE));

  test("splits a batch that exceeds the topic's max.message.bytes, and still commits all of its records", () =>
    withTopics(async (world) => {
      await anyBroker(world).alterTopicConfig('out', { 'max.message.bytes': '1100' });
      const producer = await producerOf(world.kafka, { batchBytes: 3000 });
      const values = Array.from({ length: 60 }, (_, at) => String(at).padEnd(200, '.'));
      await producer.transaction(({ send }) => send(to(OUT, ...values)));
      expect(await written(world)).toEqual(values);
    }, ONE));

  test('rejects the pending send and frees its buffer memory if it is aborted while the producer is splitting an oversized batch', () =>
    withTopics(async (world) => {
      await anyBroker(world).alterTopicConfig('out', { 'max.message.bytes': '1100' });
      const [splitting, aborted] = [deferred<void>(), deferred<void>()];
      let plain!: Buffer;
      CompressionCodecs[CompressionTypes.LZ4] = () => ({
        compress: async ({ buffer }) => (plain = Buffer.from(buffer)).subarray(1),
        decompress: () => (splitting.resolve(), aborted.promise.then(() => plain)),
      });
      onTestFinished(() => void delete CompressionCodecs[CompressionTypes.LZ4]);
      const producer = await producerOf(world.kafka, { bufferBytesMax: 3000 });
      const transaction = await producer.transaction();
      const values = ['a', 'b'].map((letter) => letter.repeat(900));
      const sent = transaction.send({ ...to(OUT, ...values), compression: CompressionTypes.LZ4 });
      await splitting.promise;
      await transaction.abort();
      aborted.resolve();
      await expect(sent).rejects.toThrow();
      await producer.transaction(({ send }) => send(to(OUT, ...values)));
      expect(await written(world)).toEqual(values);
    }, ONE));

  test('is aborted if its callback calls disconnect(), and its promise rejects', () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      const interrupted = producer.transaction(async ({ send }) => {
        await send(to(OUT, 'open'));
        await producer.disconnect();
      });
      await expect(interrupted).rejects.toThrow(/once ended/);
      await expect(producer.transaction()).rejects.toThrow(/disconnected/);
      await producer.connect();
      await producer.send(to(OUT, 'plain'));
      expect(await written(world)).toEqual(['plain']);
      const transaction = await producer.transaction();
      void transaction.send(to(OUT, 'last'));
      await Promise.all([transaction.commit(), producer.disconnect()]);
      expect(await written(world)).toEqual(['plain', 'last']);
    }, ONE));

  test('fails to begin if its timeout exceeds the limit, or if the cluster does not support transactions yet', () =>
    withTopics(async (world) => {
      const patient = await producerOf(world.kafka, { transactionTimeout: Infinity });
      await expect(patient.transaction()).rejects.toMatchObject({
        type: 'INVALID_TRANSACTION_TIMEOUT',
      });
      const producer = await producerOf(world.kafka);
      world.interceptor = () => Promise.reject(new BrokerError('UNSUPPORTED_VERSION', 'Finalize.'));
      await expect(producer.transaction()).rejects.toThrow('Finalize.');
      world.interceptor = undefined;
      await producer.transaction(({ send }) => send(to(OUT, 'a')));
      expect(await written(world)).toEqual(['a']);
    }, ONE));
});

describe('after a failed send', () => {
  const large = 'x'.repeat(2000);
  test.each([
    ['a record that the broker rejects', to(OUT, large)],
    ['a send with acks=1', { ...to(OUT, 'x'), acks: 1 }],
    ['a partition that does not exist', to({ ...OUT, partition: 9 }, 'x')],
    ['a missing compression codec', { ...to(OUT, 'x'), compression: CompressionTypes.ZSTD }],
  ])('the transaction can only be aborted, whatever caused the failure (here: %s)', (_, record) =>
    withTopics(async (world) => {
      // Node writes zstd since version 22.15.
      const zstd = CompressionCodecs[CompressionTypes.ZSTD];
      delete CompressionCodecs[CompressionTypes.ZSTD];
      onTestFinished(() => void (zstd && (CompressionCodecs[CompressionTypes.ZSTD] = zstd)));
      await anyBroker(world).alterTopicConfig('out', { 'max.message.bytes': '1100' });
      const producer = await producerOf(world.kafka, { batchBytes: 1 });
      const epochs = new Set<number>();
      world.interceptor = (request, pass) => {
        if (request.kind === 'produce') epochs.add(producerEpochAt(request.records));
        return pass();
      };
      const transaction = await producer.transaction();
      await transaction.send(to(OUT, 'before'));
      void transaction.send(record);
      void transaction.send(to(OUT, 'behind'));
      await expect(transaction.commit()).rejects.toThrow(/cannot commit; abort it/);
      await expect(transaction.send(to(OUT, 'later'))).rejects.toThrow(/abort it/);
      expect(transaction.isActive()).toBe(true);
      await transaction.abort();
      expect([...epochs]).toEqual([0]);
      await producer.transaction(({ send }) => send(to(OUT, 'next')));
      expect(await written(world)).toEqual(['next']);
    }, ONE),
  );

  test('the transaction must be aborted, and the send is rejected if it arrives during the next transaction', () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka, { deliveryTimeoutMs: 2000 });
      const transaction = await producer.transaction();
      let late!: () => Promise<unknown>;
      world.interceptor = (_, pass) => {
        late = pass;
        return Promise.reject(lostAnswer());
      };
      await expect(transaction.send(to(OUT, 'doubtful'))).rejects.toThrow();
      world.interceptor = undefined;
      await expect(transaction.commit()).rejects.toThrow(/abort it/);
      await transaction.abort();
      await producer.transaction(async ({ send }) => {
        await send(to(OUT, 'next'));
        await expect(late()).rejects.toMatchObject({ errorName: 'INVALID_PRODUCER_EPOCH' });
      });
      expect(await written(world)).toEqual(['next']);
    }, ONE));
});

describe('the retries of a transactional producer', () => {
  test('write each record once when the first response to every request is lost', () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      let count = 0;
      world.interceptor = async (_, pass) => {
        const answer = await pass();
        count += 1;
        if (count % 2 === 1) throw lostAnswer();
        return answer;
      };
      await producer.transaction(({ send }) => send(to(OUT, 'a')));
      const aborted = await producer.transaction();
      await aborted.send(to(OUT, 'b'));
      await aborted.abort();
      await producer.transaction(({ send }) => send(to(OUT, 'c')));
      expect(await written(world)).toEqual(['a', 'c']);
      expect(count).toBe(14);
    }, ONE));

  test('restore the order of the records when a batch reaches the broker before the previous batch', () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka, { batchBytes: 1 });
      const transaction = await producer.transaction();
      await transaction.send(to(OUT, 'a'));
      const overtaken = deferred<void>();
      world.interceptor = async (_, pass) => {
        world.interceptor = (_next, next) => next().finally(() => overtaken.resolve());
        await overtaken.promise;
        return pass();
      };
      await transaction.send(to(OUT, 'b', 'c'));
      await transaction.commit();
      expect(await written(world)).toEqual(['a', 'b', 'c']);
    }, ONE));

  test.each([
    ['out', 'produce'],
    ['out', 'end'],
    [TRANSACTIONS_TOPIC, 'produce'],
    [TRANSACTIONS_TOPIC, 'end'],
  ])(
    'complete the transaction when the leader of topic %s crashes during the "%s" request',
    (topic, kind) =>
      withTopics(async (world) => {
        const producer = await producerOf(world.kafka);
        const transaction = await producer.transaction();
        let killed: Promise<number> | undefined;
        world.interceptor = (request, pass) => {
          const answer = pass();
          if (request.kind === kind) killed ??= killLeader(world, topic);
          return answer;
        };
        await transaction.send(to(OUT, 'a'));
        await transaction.send(to(OUT, 'b'));
        await transaction.commit();
        await restart(world, await killed!);
        await producer.transaction(({ send }) => send(to(OUT, 'c')));
        await until(world, async () =>
          (await written(world).catch((): string[] => [])).includes('c'),
        );
        expect(await written(world)).toEqual(['a', 'b', 'c']);
      }),
  );
});

describe('a commit that gets no response', () => {
  /**
   * Makes the commit fail with an unknown outcome. If `arrives` is true, the coordinator received
   * it.
   */
  async function inDoubt(world: TransactionWorld, arrives: boolean, config: ProducerConfig = {}) {
    const producer = await producerOf(world.kafka, { deliveryTimeoutMs: 2000, ...config });
    const transaction = await producer.transaction();
    await transaction.send(to(OUT, 'a'));
    world.interceptor = async (_, pass) => {
      if (arrives) await pass();
      throw lostAnswer();
    };
    await expect(transaction.commit()).rejects.toMatchObject(UNKNOWN);
    world.interceptor = undefined;
    return { producer, transaction };
  }

  test.each([true, false])(
    'is never reported as aborted, and can be retried (the broker received the commit: %s)',
    (arrives) =>
      withTopics(async (world) => {
        const { transaction } = await inDoubt(world, arrives);
        expect(transaction.isActive()).toBe(false);
        await expect(transaction.abort()).rejects.toMatchObject(UNKNOWN);
        await transaction.commit();
        expect(await written(world)).toEqual(['a']);
      }, ONE),
  );

  test.each([true, false])(
    'does not affect the next transaction (the broker received the commit: %s)',
    (arrives) =>
      withTopics(async (world) => {
        const { producer, transaction } = await inDoubt(world, arrives);
        const next = await producer.transaction();
        await next.send(to(OUT, 'b'));
        await expect(transaction.commit()).rejects.toMatchObject(UNKNOWN);
        await next.commit();
        expect(await written(world)).toEqual(arrives ? ['a', 'b'] : ['b']);
      }, ONE),
  );

  test('is reported as having an unknown outcome if another producer takes over the transactional id before the retry', () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka);
      const successor = await producerOf(world.kafka);
      const transaction = await producer.transaction();
      await transaction.send(to(OUT, 'a'));
      world.interceptor = async (_, pass) => {
        world.interceptor = undefined;
        await pass();
        await successor.transaction();
        throw lostAnswer();
      };
      await expect(transaction.commit()).rejects.toMatchObject(UNKNOWN);
      expect(await written(world)).toEqual(['a']);
      await expect(producer.transaction()).rejects.toMatchObject(FENCED);
    }, ONE));

  test('is reported as aborted if the transaction timed out first', () =>
    withTopics(async (world) => {
      const { transaction } = await inDoubt(world, false, { transactionTimeout: 1000 });
      await expect(transaction.commit()).rejects.toThrow(/timeout of 1000 ms/);
      await transaction.abort();
      expect(await written(world)).toEqual([]);
    }, ONE));
});

describe('a producer', () => {
  test.each(['send', 'commit'] as const)(
    'can run a new transaction after the previous one timed out (the timeout is reported by: %s)',
    (step) =>
      withTopics(async (world) => {
        const producer = await producerOf(world.kafka, { transactionTimeout: 1000 });
        const late = producer.transaction(async ({ send }) => {
          await send(to(OUT, 'late'));
          await pause(world.simulation, 2000);
          if (step === 'send') await send(to(OUT, 'later'));
        });
        await expect(late).rejects.toThrow(/timeout of 1000 ms/);
        await producer.transaction(({ send }) => send(to(OUT, 'next')));
        expect(await written(world)).toEqual(['next']);
      }, ONE),
  );

  test('that is fenced stays fenced, and does not affect the producer that replaced it', () =>
    withTopics(async (world) => {
      const [old, successor] = [await producerOf(world.kafka), await producerOf(world.kafka)];
      const zombie = await old.transaction();
      await zombie.send(to(OUT, 'old'));
      const transaction = await successor.transaction();
      await transaction.send(to(OUT, 'new'));
      await expect(zombie.commit()).rejects.toMatchObject(FENCED);
      await expect(zombie.abort()).rejects.toMatchObject(FENCED);
      await old.disconnect();
      await old.connect();
      await expect(old.transaction()).rejects.toMatchObject(FENCED);
      await transaction.commit();
      expect(await written(world)).toEqual(['new']);
    }, ONE));

  test('can commit a new transaction after its request to abort the previous one was lost', () =>
    withTopics(async (world) => {
      const producer = await producerOf(world.kafka, { deliveryTimeoutMs: 2000 });
      const transaction = await producer.transaction();
      await transaction.send(to(OUT, 'aborted'));
      world.interceptor = () => Promise.reject(lostAnswer());
      await expect(transaction.abort()).rejects.toMatchObject({
        name: 'KafkaJSNumberOfRetriesExceeded',
      });
      world.interceptor = undefined;
      await producer.transaction(({ send }) => send(to(OUT, 'next')));
      expect(await written(world)).toEqual(['next']);
    }, ONE));

  test('fails one transaction with INVALID_PRODUCER_ID_MAPPING after its transactional id has expired, and commits the next one', () =>
    withTopics(
      async (world) => {
        const producer = await producerOf(world.kafka);
        const write = (value: string) => producer.transaction(({ send }) => send(to(OUT, value)));
        await write('a');
        // The first check that finds it old only starts to compare the brokers' clocks.
        await pause(world.simulation, 190_000);
        await expect(write('b')).rejects.toMatchObject({ type: 'INVALID_PRODUCER_ID_MAPPING' });
        await write('c');
        expect(await written(world)).toEqual(['a', 'c']);
      },
      { ...ONE, settings: { 'transactional.id.expiration.ms': 60_000 } },
    ));
});
