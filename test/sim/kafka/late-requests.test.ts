// Goal: a delayed or repeated request never commits only part of a transaction, and never loses or
// adds a record. This must hold even for clients that keep the same producer epoch from one
// transaction to the next.
// Method: simulated brokers, and connections that use the same request versions as real clients.
import { describe, expect, test } from 'vitest';
import { BrokerError } from '../../../src/model/errors.ts';
import { ProfiledClient } from '../../support/kafka-client-profiles.ts';
import { A, B, onStage, STATES } from '../../support/transaction-stage.ts';

const CLUSTER = { hasGateways: true };
const ALONE = { ...CLUSTER, brokers: 1 };

describe('a delayed EndTxn that arrives after the client has already retried it at another coordinator (KAFKA-17754)', () => {
  test.each([
    ['aiokafka', 'abort', 2],
    ['aiokafka', 'abort', 1],
    ['librdkafka', 'commit', 1],
    // The broker mistakes this client for kafkajs, so it forwards the client's transactional
    // requests to the new coordinator.
    ['sarama for Kafka 2.0', 'commit', 2],
  ] as const)(
    'does not end the next transaction (client: %s, delayed request: %s, final coordinator: broker %i)',
    (name, late, at) =>
      onStage(CLUSTER, async (stage) => {
        const first = await ProfiledClient.connect(stage, name, { host: 'slow' });
        const second = await ProfiledClient.connect(stage, name, { broker: 2 });
        const producer = await first.start();
        await first.add(producer, B);
        await first.raw.ask('AddOffsetsToTxn', 1, { ...producer, groupId: 'readers' });
        stage.simulation.network.stall('slow', 'broker-1', 1500);
        const delayed = first.end(producer, late);
        // sarama closes the connection before it retries. The others are safe even if they do not.
        if (name.startsWith('sarama')) first.raw.close();
        await stage.lead(STATES, 2);
        expect(await second.end(producer, late)).toBe('ok');
        await second.add(producer, A);
        expect(await second.write(producer, A, 'debit')).toBe('ok');
        if (at === 1) await stage.lead(STATES, 1);
        expect(await delayed).not.toBe('ok');
        await stage.pause(5000);
        await stage.lead(STATES, 2);
        await second.add(producer, A);
        expect(await second.write(producer, A, 'credit', 1)).toBe('ok');
        expect(await second.end(producer, late === 'abort' ? 'commit' : 'abort')).toBe('ok');
        expect(await stage.values(A)).toEqual(late === 'abort' ? ['debit', 'credit'] : []);
      }),
  );
});

test('kafkajs, which never retries an EndTxn, can commit after the coordinator has moved to another broker and back', () =>
  onStage(CLUSTER, async (stage) => {
    const first = await ProfiledClient.connect(stage, 'kafkajs');
    const second = await ProfiledClient.connect(stage, 'kafkajs', { broker: 2 });
    const producer = await first.start();
    await first.add(producer, A);
    await stage.pause(5000);
    expect(first.raw.isClosed).toBe(false);
    await stage.lead(STATES, 2);
    await second.end(producer, 'commit');
    await second.add(producer, A);
    await second.write(producer, A, 'a');
    await stage.pause(3000);
    await stage.lead(STATES, 1);
    expect(await first.end(producer, 'commit')).toBe('ok');
    expect(await stage.values(A)).toEqual(['a']);
  }));

test('kafkajs can commit a transaction over an old connection after the coordinator has moved away from that broker and back', () =>
  onStage(CLUSTER, async (stage) => {
    const first = await ProfiledClient.connect(stage, 'kafkajs');
    const second = await ProfiledClient.connect(stage, 'kafkajs', { broker: 2 });
    const producer = await first.start();
    await first.add(producer, A);
    expect(await first.end(producer, 'commit')).toBe('ok');
    await stage.lead(STATES, 2);
    await second.add(producer, A);
    await second.write(producer, A, 'a');
    await stage.lead(STATES, 1);
    expect(await first.end(producer, 'commit')).toBe('ok');
    expect(await stage.values(A)).toEqual(['a']);
  }));

// kafkajs asks a random broker for the coordinator before each request, and a broker that is cut off
// names a substitute.
describe('kafkajs, with its requests spread over the coordinator and a broker that forwards them', () => {
  test.each([0, 2500])('ends transactions of %i ms on any route', (openMs) =>
    onStage(CLUSTER, async (stage) => {
      const connect = (broker: number) =>
        ProfiledClient.connect(stage, 'kafkajs on a later connection', { broker });
      const clients = [await connect(1), await connect(2)];
      const producer = await clients[1]!.start();
      const routes = clients.flatMap((adder) => clients.map((ender) => ({ adder, ender })));
      const pairs = routes.flatMap((first) => routes.flatMap((second) => [first, second]));
      const committed: string[] = [];
      for (const [at, { adder, ender }] of pairs.entries()) {
        const outcome = at % 3 === 1 ? 'abort' : 'commit';
        expect(await adder.add(producer, A)).toBe('ok');
        expect(await clients[0]!.write(producer, A, `${at}`, at)).toBe('ok');
        await stage.pause(openMs);
        expect(await ender.end(producer, outcome)).toBe('ok');
        if (outcome === 'commit') committed.push(`${at}`);
      }
      expect(await stage.values(A)).toEqual(committed);
    }),
  );

  test.each(['closes the connection', 'begins another transaction'])(
    'is told apart from a client that %s after its EndTxn has arrived',
    (next) =>
      onStage(CLUSTER, async (stage) => {
        const first = await ProfiledClient.connect(stage, 'sarama for Kafka 2.0', { broker: 2 });
        const second = await ProfiledClient.connect(stage, 'sarama for Kafka 2.0');
        const producer = await first.start();
        const beginNext = async (): Promise<void> => {
          await second.end(producer, 'commit');
          await second.add(producer, A);
        };
        await first.add(producer, A);
        await beginNext();
        const delayed = first.end(producer, 'commit');
        await stage.pause(1000);
        if (next === 'closes the connection') first.raw.close();
        else await beginNext();
        expect(await second.write(producer, A, 'debit')).toBe('ok');
        await stage.pause(10_000);
        expect(await delayed).toBe('disconnected');
        expect(await second.end(producer, 'abort')).toBe('ok');
        expect(await stage.values(A)).toEqual([]);
      }),
  );
});

test('an EndTxn that was held since before the next transaction does not end it, even if its close is lost', () =>
  onStage(CLUSTER, async (stage) => {
    const { network } = stage.simulation;
    const first = await ProfiledClient.connect(stage, 'sarama for Kafka 2.0', { broker: 3 });
    const second = await ProfiledClient.connect(stage, 'sarama for Kafka 2.0');
    const producer = await first.start();
    await first.add(producer, A);
    for (const peer of ['broker-1', 'broker-2']) network.partition('broker-3', peer);
    const held = first.end(producer, 'commit');
    await stage.pause(5000);
    expect(await second.end(producer, 'commit')).toBe('ok');
    await second.add(producer, A);
    expect(await second.write(producer, A, 'debit')).toBe('ok');
    network.heal();
    expect(await held).toBe('disconnected');
    expect(await second.end(producer, 'abort')).toBe('ok');
    expect(await stage.values(A)).toEqual([]);
  }));

test('a kafkajs client stays connected while the transaction coordinator is unavailable', () =>
  onStage(CLUSTER, async (stage) => {
    const client = await ProfiledClient.connect(stage, 'kafkajs');
    const producer = await client.start();
    await client.add(producer, A);
    await client.write(producer, A, 'a');
    // Kill two of the three brokers, so that no coordinator can be elected.
    for (const id of [2, 3]) stage.cluster.kill(id, 'power');
    await stage.pause(30_000);
    await expect(stage.broker.findTransactionCoordinator('pay')).rejects.toThrow(BrokerError);
    expect(client.raw.isClosed).toBe(false);
  }));

describe('a batch that has the same sequence numbers as an aborted batch', () => {
  test.each([
    'kafkajs',
    'kafkajs on a later connection',
    'platformatic',
    'platformatic on a later connection',
  ] as const)('is written instead of being dropped as a duplicate (client: %s)', (name) =>
    onStage(ALONE, async (stage) => {
      const client = await ProfiledClient.connect(stage, name);
      const producer = await client.start();
      for (const outcome of ['abort', 'commit'] as const) {
        await client.add(producer, A);
        expect(await client.write(producer, A, 'payment')).toBe('ok');
        await client.end(producer, outcome);
      }
      expect(await stage.values(A)).toEqual(['payment']);
    }),
  );

  test.each(['aiokafka', 'kafka-go', 'kafkajs'] as const)(
    'is not written if it is a late duplicate from a connection that the client has abandoned (client: %s)',
    (name) =>
      onStage(ALONE, async (stage) => {
        const abandoned = await ProfiledClient.connect(stage, name);
        const client = await ProfiledClient.connect(stage, name);
        const producer = await client.start();
        await client.add(producer, A);
        await client.write(producer, A, 'x');
        await client.end(producer, 'abort');
        await client.add(producer, A);
        const copy = await abandoned.write(producer, A, 'x').catch(() => 'disconnected');
        expect(await client.write(producer, A, 'y', 1)).toBe('ok');
        await client.end(producer, 'commit');
        expect(await stage.values(A)).toEqual(['y']);
        expect(copy).not.toBe('ok');
      }),
  );
});
