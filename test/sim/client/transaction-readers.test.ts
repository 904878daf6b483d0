// Goal: all of the client's read APIs skip aborted records and transaction markers, and stop at the
// first open transaction.
// Method: a simulated broker and the public client API, in virtual time.
import { expect, test } from 'vitest';
import type {
  ConsumerRunConfig,
  KafkaMessage,
  ReadOptions,
  Transaction,
} from '../../../src/client/types.ts';
import { committedOffset } from '../../support/group-member.ts';
import { pause } from '../../support/sim-broker.ts';
import {
  anyBroker,
  OUT,
  producerOf,
  to,
  type TransactionWorld,
  until,
  withTopics,
} from '../../support/transaction-clients.ts';

// Load the module now, because a dynamic import cannot complete in virtual time.
await import('../../../src/client/consumer/lazy-features.ts');

const ONE = { brokers: 1 };
/** The first offset of the open transaction in `withOpenTransaction`. */
const STABLE = 4;

/**
 * Writes the following log, and returns the transaction that is still open. Each record's key
 * equals its value.
 *
 *   offset 0: "kept", in a committed transaction
 *   offset 1: commit marker
 *   offset 2: "aborted", in an aborted transaction
 *   offset 3: abort marker
 *   offset 4: "open", in the open transaction
 *   offset 5: "plain", not in a transaction
 */
async function withOpenTransaction({ kafka }: TransactionWorld): Promise<Transaction> {
  const keyed = (value: string) => ({ topic: 'out', messages: [{ key: value, value }] });
  const producer = await producerOf(kafka);
  await producer.transaction(({ send }) => send(keyed('kept')));
  await producer.transaction(({ send, abort }) => send(keyed('aborted')).then(abort));
  const open = await producer.transaction();
  await open.send(keyed('open'));
  await producer.send(keyed('plain'));
  return open;
}

type Handle = (messages: readonly KafkaMessage[]) => Promise<void>;

test.each<[string, (handle: Handle) => ConsumerRunConfig]>([
  ['eachMessage', (handle) => ({ eachMessage: ({ message }) => handle([message]) })],
  ['eachBatch', (handle) => ({ eachBatch: ({ batch }) => handle(batch.messages) })],
  [
    'an eachBatch handler that resolves offsets manually',
    (handle) => ({
      eachBatchAutoResolve: false,
      eachBatch: async ({ batch, resolveOffset }) => {
        await handle(batch.messages.slice(0, 1));
        resolveOffset(batch.messages[0]!.offset);
      },
    }),
  ],
  [
    'concurrent handlers and no auto-commit interval',
    (handle) => ({
      concurrency: 2,
      autoCommitThreshold: 100,
      eachMessage: ({ message }) => handle([message]),
    }),
  ],
])(
  'a consumer with %s skips aborted records, and commits an offset past the last transaction marker',
  (_, configOf) =>
    withTopics(async (world) => {
      const open = await withOpenTransaction(world);
      const consumer = world.kafka.consumer({ groupId: 'g' });
      await consumer.connect();
      await consumer.subscribe({ topics: ['out'], fromBeginning: true });
      const seen: string[] = [];
      let fetches = 0;
      consumer.on(consumer.events.FETCH, () => (fetches += 1));
      await consumer.run(
        configOf(async (messages) => void seen.push(...messages.map(({ value }) => String(value)))),
      );
      const isAt = (offset: number) => async () =>
        (await committedOffset(anyBroker(world), 'g', 'out')) === offset;
      await until(world, isAt(STABLE));
      const before = fetches;
      await pause(world.simulation, 3000);
      expect([seen, fetches]).toEqual([['kept'], before]);
      await open.commit();
      await until(world, isAt(7));
      const other = await producerOf(world.kafka, { transactionalId: 'other' });
      await other.transaction(({ send, abort }) => send(to(OUT, 'aborted')).then(abort));
      await until(world, isAt(9));
      expect(seen).toEqual(['kept', 'open', 'plain']);
    }, ONE),
);

test('readUncommitted returns open and aborted records, but no markers', () =>
  withTopics(async (world) => {
    await withOpenTransaction(world);
    const consumer = world.kafka.consumer({ readUncommitted: true });
    await consumer.connect();
    await consumer.subscribe({ topics: ['out'], fromBeginning: true });
    const seen: string[] = [];
    await consumer.run({
      eachMessage: async ({ message }) => void seen.push(String(message.value)),
    });
    await until(world, () => seen.includes('plain'));
    expect(seen).toEqual(['kept', 'aborted', 'open', 'plain']);
  }, ONE));

test("a consumer that starts at the latest offset while a transaction is open receives the transaction's records after the commit", () =>
  withTopics(async (world) => {
    const open = await withOpenTransaction(world);
    const consumer = world.kafka.consumer({ groupId: 'g' });
    await consumer.connect();
    await consumer.subscribe({ topics: ['out'] });
    const seen: string[] = [];
    await consumer.run({
      eachMessage: async ({ message }) => void seen.push(String(message.value)),
    });
    await until(
      world,
      async () => (await committedOffset(anyBroker(world), 'g', 'out')) === STABLE,
    );
    await open.commit();
    await until(world, () => seen.includes('plain'));
    expect(seen).toEqual(['open', 'plain']);
  }, ONE));

test('the admin client stops at the start of an open transaction, and read() and table() pass it once it is aborted', () =>
  withTopics(async (world) => {
    const { kafka } = world;
    const read = async (options: ReadOptions = {}): Promise<string[]> => {
      const values: string[] = [];
      for await (const { value } of kafka.read('out', { until: 'now', ...options }))
        values.push(String(value));
      return values;
    };
    const open = await withOpenTransaction(world);
    const admin = kafka.admin();
    await admin.connect();
    expect(await admin.fetchTopicOffsets('out')).toMatchObject([{ offset: '4', high: '4' }]);
    expect(await admin.fetchTopicOffsetsByTimestamp('out')).toEqual([
      { partition: 0, offset: '4' },
    ]);
    const table = kafka.table('out');
    const reads = [{}, { since: '1h' }, { since: { 0: '1' } }, { key: 'aborted' }].map(read);
    await pause(world.simulation, 500);
    await open.abort();
    expect(await Promise.all(reads)).toEqual([['kept', 'plain'], ['kept', 'plain'], ['plain'], []]);
    expect(await read({ key: 'kept' })).toEqual(['kept']);
    await table.ready;
    expect([...table.keys()]).toEqual(['kept', 'plain']);
    expect(await admin.fetchTopicOffsets('out')).toMatchObject([{ high: '7' }]);
  }, ONE));
