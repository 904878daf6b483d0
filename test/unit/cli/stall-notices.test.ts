import { expect, test } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import {
  limitNotices,
  limitTransactionWait,
  watchOutages,
  watchTransactions,
} from '../../../src/cli/consume/stall-notices.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { ClientWorld } from '../../support/client-world.ts';
import { FeedWorld, TOPIC } from '../../support/feed-world.ts';
import { clientIn } from '../../support/sim-clients.ts';
import { ManualClock, settle } from '../gateway/recording-connection.ts';

function fixture() {
  const clock = new ManualClock();
  const lines: string[] = [];
  const printNotice = (line: string): void => void lines.push(line);
  const pass = async (ms: number): Promise<void> => {
    for (let passed = 0; passed < ms; passed += 500) {
      await settle();
      clock.pass(500);
    }
    await settle();
  };
  return { context: { clock, printNotice, signal: new AbortController().signal }, lines, pass };
}

test('the CLI reports an unreadable partition after 3 s and then every 30 s, and fails after 2 minutes', async () => {
  const { context, lines, pass } = fixture();
  const outage = { tp: { topic: 'demo', partition: 1 }, error: undefined, sinceMs: 0 };
  const failure = watchOutages(() => outage, ['ws://a:1'], context).catch(String);
  await pass(2500);
  expect(lines).toEqual([]);
  await pass(30_000);
  expect(lines).toEqual([expect.stringContaining('demo/1 has been unreadable for 3 s: No broker')]);
  await pass(88_000);
  expect(lines).toHaveLength(4);
  expect(await failure).toContain('No broker is responding at ws://a:1');
});

test('an open transaction that blocks the reader is reported once, and only if it stays open for 15 s', async () => {
  const { context, lines, pass } = fixture();
  let end = 4;
  const ranges = async () => new Map([[0, { start: end, end, blockedAt: end }]]);
  void watchTransactions('demo', ranges, context);
  await pass(10_000);
  end = 9;
  await pass(15_000);
  expect(lines).toEqual([]);
  await pass(90_000);
  expect(lines).toEqual([expect.stringContaining('blocks the records from offset 9 on')]);
});

test('a reader at a limit is not told to check the health of the cluster', async () => {
  const { context, lines, pass } = fixture();
  const error = new BrokerError('THROTTLING_QUOTA_EXCEEDED', 'Raise the limit.');
  void watchOutages(
    () => ({ tp: { topic: 'demo', partition: 1 }, error, sinceMs: 0 }),
    [],
    context,
  );
  await pass(4000);
  expect(lines).toEqual(['demo/1 has been unreadable for 3 s: Raise the limit.']);
});

test('a member of a group says that it waits at the limit on subscriptions', () =>
  FeedWorld.run({ brokers: 1, subscriptionsMax: 1 }, async (world) => {
    const { context, lines } = fixture();
    const getToken = () => Buffer.from('{}').toString('hex');
    const config = { getToken, ...limitNotices(context.printNotice) };
    const consumer = clientIn(world, { config }).consumer({ groupId: 'g' });
    await consumer.connect();
    await consumer.subscribe({ topics: [TOPIC] });
    await consumer.run({ eachMessage: async () => undefined });
    await world.pause(10_000);
    expect(lines).toEqual([expect.stringMatching(/^Waiting to read orders.*subscriptions.max/)]);
  }));

test('an export waits for an open transaction for 90 s, and then names it', () =>
  ClientWorld.run({ settings: { 'transaction.state.log.num.partitions': 1 } }, async (world) => {
    const producer = world
      .kafka()
      .producer({ transactionalId: 'pay', transactionTimeout: 600_000 });
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send({ topic: TOPIC, messages: [{ value: 'open' }] });
    const { context, lines } = fixture();
    const use = <T>(call: (broker: BrokerApi) => Promise<T>) => call(world.cluster.broker(1));
    const notices = { ...context, clock: world.simulation.clock('client') };
    const wait = () => limitTransactionWait(use, { topic: TOPIC, partition: 0 }, 1, notices);
    const startMs = world.now;
    await expect(wait()).rejects.toThrow('transaction "pay" at offset 0 of orders/0');
    expect(world.now - startMs).toBeGreaterThanOrEqual(90_000);
    expect(lines).toHaveLength(1);
    await Promise.all([wait(), transaction.commit()]);
  }));
