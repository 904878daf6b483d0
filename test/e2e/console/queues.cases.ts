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
    cluster = await startCluster({ brokers: 1, topics: { mails: 1, orders: 2 }, config });
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  it('the console shows which share group member holds which records, and can retry a dead letter', async () => {
    await produceText(await cluster.client(), 'mails', ['slow', 'bad']);
    const done: string[] = [];
    const worker = cluster.kafka({ logLevel: 0 }).shareConsumer({ groupId: 'mailer' });
    await worker.subscribe({ topics: ['mails'] });
    await worker.run(async (job) => {
      if (job.offset === '0') await new Promise(() => undefined);
      if (job.offset === '1') await job.reject(MARKUP);
      else done.push(String(job.value));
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
    await letters.getByRole('button', { name: 'Retry' }).click();
    await page.getByRole('dialog').getByText('All other consumers').waitFor();
    await page.getByRole('dialog').getByRole('button', { name: 'Retry' }).click();
    await page.getByText('0 dead letters in').waitFor();
    await eventually(() => expect(done).toEqual(['bad']));
    await worker.stop({ graceMs: 0 });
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
