// Goal: the CLI can inspect and change share groups and groups with the new consumer protocol.
// Method: runs the built CLI and library clients against a test cluster.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { flotilla } from '../../support/run-command.ts';
import { produceText } from '../../support/text-records.ts';
import { eventually } from '../../support/eventually.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { mails: 1, jobs: 1, orders: 3, later: 1 } });
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function run(words: string): Promise<string> {
  const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
  const { stdout, stderr } = await flotilla(words.split(' '), { env });
  return `${stdout.toString()}${stderr}`;
}

it('the CLI shows which share group member holds which records, and lists, shows and requeues dead letters', async () => {
  await produceText(await cluster.client(), 'mails', ['slow', 'bad\u001b[2J', 'worse']);
  await run('consume mails -g archive -n 1');
  let isRepaired = false;
  const done: string[] = [];
  const worker = cluster.kafka({ logLevel: 0 }).shareConsumer({ groupId: 'mailer' });
  await worker.subscribe({ topics: ['mails'] });
  await worker.run(async (job) => {
    if (String(job.value) === 'slow') await new Promise(() => undefined);
    if (isRepaired) done.push(`${String(job.value)} ${job.id}`);
    else await job.reject(`No ${String(job.value)}`);
  });
  await eventually(async () => {
    const list = await run('group dead-letters list mailer');
    expect(list).toMatch(/^mails\/0\/1 +\S+ +1 +- +No bad\?\[2J$/m);
    expect(list).toContain('mails/0/2');
    expect(await run('group list --type share')).toMatch(/TYPE\nmailer +Stable +1 +1 .* share\n$/);
  });
  expect(await run('group describe mailer')).toMatch(/^mails\/0 +0 +acquired +1 +\S{20}/m);
  expect(await run('group dead-letters show mailer mails/0/1')).toContain('Value:     bad?[2J\n');
  isRepaired = true;
  expect(await run('group dead-letters retry mailer')).toContain('No records were specified');
  expect(await run('group dead-letters retry mailer --all --append-to-source --dry-run')).toContain(
    'currently archive.',
  );
  expect(await run('group dead-letters delete mailer mails/0/1')).toContain('Deleted 1 dead');
  expect(await run('group dead-letters retry mailer --all')).toContain('Retried 1 dead');
  expect(await run('group dead-letters retry mailer mails/0/2')).toContain('has no dead letter');
  await eventually(() => expect(done).toEqual(['worse mails/0/2']));
  expect((await run('consume mails -o 0 -e')).match(/worse/g)).toHaveLength(1);
  await worker.stop({ graceMs: 0 });
});

it('"group list" counts delayed jobs', async () => {
  await using later = cluster.kafka().topic('later');
  await later.send([{ value: 1 }, { value: 2 }]);
  await using worker = later.worker({ groupId: 'reminder' });
  await worker.run((job) => job.postpone('1h'));
  await eventually(async () => {
    expect(await run('group list')).toMatch(
      /TYPE +DELAYED\n[^]*^reminder +Stable +1 +0 .* share +2$/m,
    );
  });
});

it('the CLI can consume in a share group, configure the group, reset its offsets and delete it', async () => {
  await produceText(await cluster.client(), 'jobs', ['a', 'b', 'c']);
  expect(await run('consume jobs --share-group w -n 2')).toBe('a\nb\n2 records, 2 B\n');
  // The command stopped after two records, so the third record must have no delivery attempt
  // counted against it.
  expect(JSON.parse(await run('group describe w --format json'))).toMatchObject({
    type: 'share',
    partitions: [{ startOffset: 2, lag: 1, records: [] }],
  });
  expect(await run('group config w --set share.delivery.count.limit=3')).toMatch(
    /^share.delivery.count.limit +3 +group/m,
  );
  expect(await run('group seek w --to 1 --execute')).toMatch(/^jobs +0 +2 +1$/m);
  expect(await run('consume jobs --share-group w -n 1')).toMatch(/^b\n/);
  expect(await run('group delete w')).toBe('Deleted group w.\n');
});

it('"group describe" shows the epoch, current assignment and target assignment of a member of a KIP-848 consumer group', async () => {
  await using consumer = cluster.kafka().consumer({ groupId: 'shop', groupProtocol: 'consumer' });
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'] });
  await consumer.run({ eachMessage: async () => undefined });
  await eventually(async () => {
    expect(await run('group describe shop')).toMatch(
      /consumer +\d +stable +orders\/0-2 +orders\/0-2$/m,
    );
  });
});
