// Goal: `group dead-letters` can list a consumer group's dead letters, and retry
// or delete only the ones that the user selects. queue.test.ts covers share groups.
// Method: runs the built CLI and a consumer against a test cluster.
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { DEAD_LETTER_HEADERS } from '../../../src/api/share/requests.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { flotilla } from '../../support/run-command.ts';
import { eventually } from '../../support/eventually.ts';
import { produceText } from '../../support/text-records.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ topics: { orders: 1, bills: 1, shared: 1, dlq: 1, many: 1 } });
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function run(words: string): Promise<string[]> {
  const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
  const { stdout, stderr } = await flotilla(words.split(' '), { env });
  return `${stdout.toString()}${stderr}`.split('\n').slice(0, -1);
}

/** Starts a group whose handler fails until `repair` is called, and waits for its dead letters. */
async function failingGroup(groupId: string, topic: string, parkIn = `${groupId}.parked`) {
  let isRepaired = false;
  const handled: string[] = [];
  const consumer = cluster.kafka({ logLevel: 0 }).consumer({ groupId });
  onTestFinished(() => consumer.disconnect());
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({
    retryLater: { delays: [10], parkIn },
    eachMessage: async ({ message }) => {
      if (!isRepaired) throw new Error('No funds.');
      handled.push(String(message.value));
    },
  });
  await eventually(async () =>
    expect(await run(`group dead-letters list ${groupId} --topic ${parkIn}`)).toHaveLength(4),
  );
  return { consumer, handled, repair: () => (isRepaired = true) };
}

it('"group dead-letters" lists, shows, retries and deletes those of a consumer group', async () => {
  await produceText(await cluster.client(), 'bills', ['a', 'b', 'c']);
  const { consumer, handled, repair } = await failingGroup('payer', 'bills');
  const letters = (words: string) => run(`group dead-letters ${words}`);
  const list = (await letters('list payer')).toSorted();
  expect(list[0]).toMatch(/^RECORD +GIVEN-UP +ATTEMPTS +KEY +REASON$/);
  expect(list[1]).toMatch(/^bills\/0\/0 +\S+ +2 +- +No funds\.$/);
  expect(await letters('show payer bills/0/1')).toContain('Value:     b');
  expect(JSON.parse((await letters('show payer bills/0/1 --json')).join(''))).toMatchObject({
    attempts: 2,
    record: { topic: 'bills', offset: 1, value: 'b' },
  });
  repair();
  expect((await letters('retry payer --all --dry-run')).at(-1)).toContain('this is a dry run');
  expect((await run('group explain payer')).join()).toContain('3 dead letters in payer.parked');
  expect(await letters('delete payer bills/0/0')).toEqual(['Deleted 1 dead letter of payer.']);
  expect((await letters('retry payer bills/0/0')).join()).toContain('has no dead letter');
  expect(await letters('retry payer bills/0/1')).toEqual(['Retried 1 dead letter of payer.']);
  await eventually(() => expect(handled).toEqual(['b']));
  // Dead letters outlive their group.
  await consumer.disconnect();
  expect(await run('group delete payer')).toEqual(['Deleted group payer.']);
  expect(await letters('delete payer --all')).toEqual(['Deleted 1 dead letter of payer.']);
  expect((await letters('list nobody')).join()).toContain('There is no group "nobody"');
});

it('"group dead-letters" touches only the named group in a topic that parkIn chose', async () => {
  await produceText(await cluster.client(), 'shared', ['a', 'b', 'c']);
  const { handled, repair } = await failingGroup('left', 'shared', 'failures');
  repair();
  expect((await run('group dead-letters list left')).join()).toContain('--topic');
  expect(await run('group dead-letters delete right --topic failures --all')).toEqual([
    'Deleted 0 dead letters of right.',
  ]);
  expect(await run('group dead-letters retry left --topic failures --all')).toEqual([
    'Retried 3 dead letters of left.',
  ]);
  await eventually(() => expect(handled.toSorted()).toEqual(['a', 'b', 'c']));
});

it('"group dead-letters" serves a consumer that reads the dead letters of a queue', async () => {
  await using producer = cluster.kafka().producer();
  await producer.connect();
  const headers = { [DEAD_LETTER_HEADERS.group]: 'mailer' };
  await producer.send({
    topic: 'dlq',
    messages: ['a', 'b', 'c'].map((value) => ({ value, headers })),
  });
  await failingGroup('auditor', 'dlq');
  await run('group dead-letters delete auditor --all');
  expect(await run('group dead-letters list auditor --json')).toEqual(['[]']);
});

it('"group explain" does not count the dead letters that are gone', async () => {
  await produceText(await cluster.client(), 'many', ['a', 'b', 'c']);
  await failingGroup('veteran', 'many');
  await using producer = cluster.kafka().producer();
  await producer.connect();
  const messages = Array.from({ length: 600 }, (_, at) => ({ key: `old/0/${at}`, value: null }));
  await producer.send({ topic: 'veteran.parked', messages });
  expect((await run('group explain veteran')).join()).toContain('has 3 dead letters');
});
