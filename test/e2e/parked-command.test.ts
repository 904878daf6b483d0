// Goal: `flotilla parked` lists a consumer's dead-letter records, and retries or deletes only the
// ones that the user selects.
// Method: runs the built CLI and a consumer against a test cluster.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../src/testing/index.ts';
import { flotilla } from '../support/run-command.ts';
import { eventually } from '../support/eventually.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ topics: { orders: 1 } });
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function run(words: string): Promise<string[]> {
  const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
  const { stdout, stderr } = await flotilla(words.split(' '), { env });
  return `${stdout.toString()}${stderr}`.split('\n').slice(0, -1);
}

it("the CLI lists, retries and deletes a consumer's dead-letter records", async () => {
  const kafka = cluster.kafka({ logLevel: 0 });
  await using producer = kafka.producer();
  await producer.connect();
  const messages = ['ann', 'bob', 'cem'].map((key) => ({ key, value: 'tea' }));
  await producer.send({ topic: 'orders', messages });
  let isOpen = false;
  const handled: string[] = [];
  await using consumer = kafka.consumer({ groupId: 'kitchen' });
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({
    retryLater: { delays: [10], parkIn: 'orders.parked' },
    eachMessage: async ({ message }) => {
      if (!isOpen) throw new Error('The kitchen is closed.');
      handled.push(String(message.key));
    },
  });
  await eventually(async () => {
    const lines = await run('parked list orders.parked');
    expect(lines.toSorted().slice(0, 3)).toEqual([
      expect.stringMatching(/^RECORD +PARKED +FAILURES +KEY +RETRY-IN +REASON$/),
      expect.stringMatching(
        /^orders\/0\/0 +\S+ +2 +ann +kitchen\.retry\.10ms +The kitchen is closed\.$/,
      ),
      expect.stringMatching(/^orders\/0\/1 /),
    ]);
    expect(lines).toHaveLength(4);
  });
  isOpen = true;
  expect((await run('parked retry orders.parked')).join()).toContain('No records were specified');
  expect((await run('parked retry orders.parked orders/0/7')).join()).toContain('has no parked');
  expect(await run('parked delete orders.parked orders/0/1')).toEqual([
    'Deleted 1 record of orders.parked.',
  ]);
  expect((await run('parked retry orders.parked --all')).join()).toContain('--group kitchen');
  expect(await run('parked retry orders.parked --all --group kitchen')).toEqual([
    'Retried 2 records of orders.parked.',
  ]);
  await eventually(() => expect(handled.toSorted()).toEqual(['ann', 'cem']));
  expect(await run('parked list orders.parked')).toHaveLength(1);
});
