/**
 * Transfers in transactions, for the tests of restores. A teller's transaction number N debits one
 * partition, credits another, stores N in a compacted topic, and commits offset N for its group.
 */
import assert from 'node:assert/strict';
import { BrokerError } from '../../src/model/errors.ts';
import type { SimRandom } from '../../src/sim/sim-random.ts';
import { COMPACTED, tableOf } from './archive-world.ts';
import type { RetryingClient } from './retrying-client.ts';
import { keyedBatchOf } from './sim-broker.ts';
import { ScriptedProducer } from './transaction-world.ts';

export const TELLERS = ['ann', 'bob', 'cy'];

const REQUESTS = { topic: 'requests', partition: 0 };
const LEDGERS = [
  { topic: 'ledger', partition: 0 },
  { topic: 'ledger', partition: 1 },
  { topic: 'clearing', partition: 0 },
];
const REQUEST_COUNT = 5000;

export async function createTransferTopics(client: RetryingClient): Promise<void> {
  await client.create('requests');
  await client.create('ledger', {}, 2);
  await client.create('clearing');
  await client.create('progress', COMPACTED);
  const records = keyedBatchOf(
    ...Array.from({ length: REQUEST_COUNT }, (): [null, null] => [null, null]),
  );
  await client.use((broker) => broker.produce({ ...REQUESTS, acks: -1, timeoutMs: 5000, records }));
}

export async function committedOffset(client: RetryingClient, groupId: string): Promise<number> {
  const { offsets } = await client.use((broker) =>
    broker.group({ kind: 'fetch-offsets', groupId }),
  );
  return Math.max(offsets[0]?.offset ?? 0, 0);
}

/** Continues at the teller's committed offset. Some transactions abort, and are repeated. */
export async function runTeller(
  client: RetryingClient,
  teller: string,
  random: SimRandom,
  isOver: () => boolean,
): Promise<void> {
  const protocol = teller === 'bob' ? 1 : 2;
  while (!isOver()) {
    try {
      const producer = await client.use((one) => ScriptedProducer.start(one, teller, { protocol }));
      for (let done = await committedOffset(client, teller); !isOver();) {
        const [n, from] = [done + 1, random.integer(0, 2)];
        await producer.send(LEDGERS[from]!, `${teller} ${n} -${n}`);
        await client.sleep(random.integer(0, 120));
        await producer.send(LEDGERS[(from + random.integer(1, 2)) % 3]!, `${teller} ${n} ${n}`);
        await producer.send({ topic: 'progress', partition: 0 }, `${teller}=${n}`);
        await producer.sendOffset(teller, REQUESTS, n);
        const outcome = random.chance(0.15) ? 'abort' : 'commit';
        await producer.end(outcome);
        if (outcome === 'commit') done = n;
      }
    } catch (error) {
      // `ScriptedProducer` reports a refused partition or offset as a plain error.
      const isRefusal = /^refused: |^[A-Z_]+$/.test((error as Error).message);
      if (!(error instanceof BrokerError) && !isRefusal) throw error;
      // Starting the producer again ends its transaction.
      await client.use((one) => ScriptedProducer.start(one, teller));
    }
  }
}

/** Asserts that each teller's transactions up to its offset are there, whole and once. Returns the offsets. */
export async function assertWholeTransfers(client: RetryingClient): Promise<number[]> {
  const entries: string[] = [];
  for (const { topic, partition } of LEDGERS) {
    entries.push(...(await client.read(topic, partition)).map(([, , value]) => value!));
  }
  const sum = entries.reduce((total, entry) => total + Number(entry.split(' ')[2] ?? 0), 0);
  assert.equal(sum, 0, 'the sum of all transfers');
  const progress = tableOf(await client.read('progress'));
  const offsets: number[] = [];
  for (const teller of TELLERS) {
    const done = await committedOffset(client, teller);
    const expected = Array.from({ length: done }, (_, at) => at + 1).flatMap((n) => [
      `${teller} ${n} -${n}`,
      `${teller} ${n} ${n}`,
    ]);
    const own = entries.filter((entry) => entry.startsWith(teller));
    assert.deepEqual(own.toSorted(), expected.toSorted(), `the transfers of ${teller}`);
    assert.equal(progress.get(teller)?.[2], done === 0 ? undefined : `${teller}=${done}`);
    offsets.push(done);
  }
  return offsets;
}
