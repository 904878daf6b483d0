import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { produceText } from '../../support/text-records.ts';
import type { ConsoleCases } from './console.test.ts';
import { eventually } from '../../support/eventually.ts';

const MARKUP = '<img src=x onerror=alert(1)>';

export const cases: ConsoleCases = (rig) => {
  let cluster: TestCluster;

  beforeAll(async () => {
    const config = { 'console.writes': true };
    cluster = await startCluster({
      brokers: 1,
      topics: { mails: 1, orders: 2, bills: 1, jobs: 1, reminders: 1 },
      config,
    });
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  it('the console shows which share group member holds which records, and can retry a dead letter', async () => {
    await produceText(await cluster.client(), 'mails', ['slow', 'bad']);
    const done: string[] = [];
    let rejections = 0;
    const worker = cluster.kafka({ logLevel: 0 }).shareConsumer({ groupId: 'mailer' });
    await worker.subscribe({ topics: ['mails'] });
    await worker.run(async (job) => {
      if (job.offset === '0') await new Promise(() => undefined);
      if (job.offset === '1' && (rejections += 1) === 1) await job.reject(MARKUP);
      else done.push(`${String(job.value)} ${job.id}`);
    });
    const page = await rig().open('/groups', { url: cluster.url });
    await page
      .getByRole('row', { name: /mailer share/ })
      .getByRole('link')
      .click();
    await page
      .getByRole('list', { name: 'Unfinished records' })
      .getByText('attempt 1, by')
      .waitFor();
    const letters = page.getByRole('list', { name: 'Dead letters' });
    await eventually(async () => {
      await page.getByRole('button', { name: 'Refresh' }).click();
      await letters.getByText(MARKUP).waitFor({ timeout: 2000 });
    });
    await page.getByText('Group mailer has 1 dead letter in dlq.mailer.').waitFor();
    expect(await page.getByText('Check whether there are any').count()).toBe(0);
    await rig().check(page);
    await letters.getByText('bad', { exact: true }).waitFor();
    await letters.getByRole('button', { name: 'Retry' }).click();
    await page.getByRole('dialog').getByText('Only this group receives').waitFor();
    await page.getByRole('dialog').getByRole('button', { name: 'Retry' }).click();
    await page.getByText('0 dead letters in').waitFor();
    await eventually(() => expect(done).toEqual(['bad mails/0/1']));
    await worker.stop({ graceMs: 0 });
  });

  it('the list of groups and the warning before a topic is deleted name postponed jobs', async () => {
    await using reminders = cluster.kafka().topic('reminders');
    await reminders.send([{ value: 1 }, { value: 2 }]);
    await using worker = reminders.worker({ groupId: 'reminder' });
    await worker.run((job) => job.postpone('1h'));
    const page = await rig().open('/topics/reminders', { url: cluster.url });
    await page.getByText('Actions', { exact: true }).click();
    await page.getByRole('button', { name: 'Delete topic' }).click();
    await page.getByText('It has 2 records waiting for a retry.').waitFor();
    const groups = await rig().open('/groups', { url: cluster.url });
    await groups.getByText('2 delayed', { exact: true }).waitFor();
  });

  it("a group's page starts with its dead letters and their values, and retries all of them", async () => {
    const values = Array.from({ length: 12 }, (_, at) => `${MARKUP} ${at}`);
    await produceText(await cluster.client(), 'bills', values);
    let isFixed = false;
    const done: string[] = [];
    await using consumer = cluster.kafka({ logLevel: 0 }).consumer({ groupId: 'billing' });
    await consumer.connect();
    await consumer.subscribe({ topics: ['bills'], fromBeginning: true });
    await consumer.run({
      retryLater: { delays: [10] },
      eachMessage: async ({ message }) => {
        if (!isFixed) throw new Error('The bank is down.');
        done.push(String(message.value));
      },
    });
    const page = await rig().open('/groups/billing', { url: cluster.url });
    await page.getByText('12 dead letters in').first().waitFor();
    expect(await page.locator('main section').first().innerText()).toMatch(/^Dead letters/);
    const letters = page.getByRole('list', { name: 'Dead letters' });
    await page.getByRole('button', { name: 'Show more' }).click();
    await expect
      .poll(async () => (await letters.locator('code').allInnerTexts()).toSorted())
      .toEqual(values.toSorted());
    await rig().check(page);
    isFixed = true;
    await page.getByRole('button', { name: 'Retry all' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Retry' }).click();
    await page.getByText('0 dead letters in').waitFor();
    await eventually(() => expect(done.toSorted()).toEqual(values.toSorted()));
    expect(await page.getByRole('button', { name: 'Retry all' }).count()).toBe(0);
  });

  it('"Retry all" continues after a dead letter that it cannot verify, and reports it', async () => {
    const client = await cluster.client();
    // A retry works in steps of 100, so the last record is not in the step of the first.
    await produceText(
      client,
      'jobs',
      Array.from({ length: 102 }, (_, at) => `job ${at}`),
    );
    let isFixed = false;
    const done: string[] = [];
    const kafka = cluster.kafka({ logLevel: 0 });
    await using worker = kafka.shareConsumer({ groupId: 'runner' });
    await worker.subscribe({ topics: ['jobs'] });
    await worker.run(async (job) => {
      if (isFixed) done.push(String(job.value));
      else await job.reject('It is broken.');
    });
    const page = await rig().open('/groups/runner', { url: cluster.url });
    await page.getByText('102 dead letters in').first().waitFor();
    await using admin = kafka.admin();
    await admin.connect();
    await admin.deleteTopicRecords({ topic: 'jobs', partitions: [{ partition: 0, offset: '1' }] });
    isFixed = true;
    await page.getByRole('button', { name: 'Retry all' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByRole('button', { name: 'Retry' }).click();
    await dialog.getByText('Retried 101 of 102. jobs/0/0: The original record is gone').waitFor();
    await dialog.getByRole('checkbox', { name: 'Trust the copy' }).check();
    await dialog.getByRole('checkbox', { name: 'Append to the source' }).check();
    await dialog.getByRole('button', { name: 'Retry' }).click();
    await eventually(() => expect(new Set(done).size).toBe(102));
    expect(done).toHaveLength(102);
  });

  it('the console shows a share group even in read-only mode', async () => {
    const shared = rig().cluster;
    await (await shared.client()).createTopic({ name: 'read-queue', partitionCount: 1 });
    await using worker = shared.kafka({ logLevel: 0 }).shareConsumer({ groupId: 'read-queue' });
    await worker.subscribe({ topics: ['read-queue'] });
    await worker.run(() => undefined);
    const page = await rig().open('/groups/read-queue');
    await page.getByText('The queue is empty').waitFor();
    await page.getByText('0 dead letters in').waitFor();
  });

  it('the console shows the target assignments of a consumer group, and its navigation bar fits on a phone screen', async () => {
    await using consumer = cluster.kafka().consumer({ groupId: 'shop', groupProtocol: 'consumer' });
    await consumer.connect();
    await consumer.subscribe({ topics: ['orders'] });
    await consumer.run({ eachMessage: async () => undefined });
    const page = await rig().open('/groups/shop', { url: cluster.url });
    await page.getByRole('row', { name: /consumer \d stable orders\/0-1 orders\/0-1/ }).waitFor();
    await rig().check(page);
    await page.setViewportSize({ width: 360, height: 740 });
    const hidden = '(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)';
    expect(await page.evaluate(`${hidden}(document.querySelector('nav'))`)).toBe(0);
  });
};
