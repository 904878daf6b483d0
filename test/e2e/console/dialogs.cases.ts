// Goal: a confirmation applies exactly what it showed, or nothing. Method: the test holds back the
// broker's responses, so that the page is out of date while another client changes the cluster.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  changeQuotas,
  changeUsers,
  createAcls,
  listAcls,
  listQuotas,
  listUsers,
} from '../../../src/broker/admin-operation-registry.ts';
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import { toBatch } from '../../../src/client/core.ts';
import { credentialOf } from '../../../src/security/scram-password-hashing.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { acl } from '../../unit/broker/access-control/acl/acls.ts';
import { persistently } from '../../support/group-member.ts';
import { producerOf } from '../../support/open-transactions.ts';
import { produceText } from '../../support/text-records.ts';
import type { ConsoleCases } from './console.test.ts';
import { mockView } from './mock-view.ts';
import { withHeldResponses } from './held-responses.ts';

const HOUR_MS = 3_600_000;
const CONFIG = { 'console.writes': true, 'transaction.state.log.num.partitions': 1 };

const button = (page: Page, name: string | RegExp) =>
  page.getByRole('button', { name, exact: true });
const inDialog = (page: Page, name: string | RegExp) =>
  page.getByRole('dialog').getByRole('button', { name, exact: true });

async function act(page: Page, name: string): Promise<void> {
  await button(page, 'Actions').press('Enter');
  await button(page, name).press('Enter');
}

async function commit(
  client: FlotillaConnection,
  topic: string,
  ...wanted: number[]
): Promise<void> {
  const offsets = wanted.map((offset, partition) => ({ topic, partition, offset, metadata: '' }));
  const member = { groupId: topic, generationId: -1, memberId: '' };
  await persistently(() => client.group({ kind: 'commit-offsets', ...member, offsets }), sleep);
}

export const cases: ConsoleCases = (rig) => {
  let cluster: TestCluster;
  let client: FlotillaConnection;

  beforeAll(async () => {
    cluster = await startCluster({ brokers: 1, config: CONFIG });
    client = await cluster.client();
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  async function open(address: string) {
    const page = await rig().open(address, { url: cluster.url, timezoneId: 'UTC' });
    return { page, responses: await withHeldResponses(page) };
  }

  /** Creates a topic with ten records, one for each of the last ten hours. */
  async function create(topic: string): Promise<void> {
    await client.createTopic({ name: topic, partitionCount: 1 });
    const records = toBatch(
      Array.from({ length: 10 }, (_, at) => ({
        value: 'x',
        timestampMs: Date.now() - (10 - at) * HOUR_MS,
      })),
    );
    await client.produce({ topic, partition: 0, acks: -1, timeoutMs: 30_000, records });
  }

  const configOf = async (topic: string, config: string) =>
    (await client.describeTopicConfig(topic)).find(({ name }) => name === config)?.value;
  const offsetOf = async (groupId: string) =>
    (await client.group({ kind: 'fetch-offsets', groupId })).offsets[0]?.offset;

  it("Abort leaves the producer's next transaction alone", async () => {
    await create('payments');
    const tp = { topic: 'payments', partition: 0 };
    const producer = await producerOf(client, 'pay');
    await producer.send(tp, 'first');
    await cluster.advance(20_000);
    const { page } = await open('/transactions');
    await page.getByText(`txn abort pay --broker ${cluster.url}`).waitFor();
    await button(page, 'Abort the transaction of pay').click();
    await producer.end('commit');
    await producer.send(tp, 'second');
    await inDialog(page, 'Abort the transaction').click();
    await page.getByText('has already ended, so nothing was aborted').waitFor();
    await rig().check(page);
    await producer.end('commit');
  });

  it('a reset waits for the preview of the typed time, and fails if the group has moved', async () => {
    await create('visits');
    await commit(client, 'visits', 10);
    const { page, responses } = await open('/groups/visits');
    await page.getByLabel('Resume from').selectOption('time');
    await page
      .getByRole('table', { name: 'Preview' })
      .or(page.getByRole('grid', { name: 'Preview' }))
      .waitFor();
    responses.hold();
    await page
      .getByLabel('Time', { exact: true })
      .fill(new Date(Date.now() - 6.5 * HOUR_MS).toISOString().slice(0, 16));
    await page.getByRole('button', { name: /^Move/, disabled: true }).waitFor();
    responses.release();
    const move = button(page, 'Move 1 offset, read 6 records again');
    await move.waitFor();
    responses.hold();
    await commit(client, 'visits', 7);
    await move.click();
    responses.release();
    await page.getByText('has changed in the meantime, so nothing was moved').waitFor();
    expect(await offsetOf('visits')).toBe(7);
    await button(page, 'Move 1 offset, read 3 records again').click();
    await page.getByText('Moved 1 partition.').waitFor();
    expect(await page.getByText('this is a preview').count()).toBe(0);
    expect(await offsetOf('visits')).toBe(4);
  });

  it('a reset and an emptying name the partition that is down, and change no other', async () => {
    await using three = await startCluster({ brokers: 3, config: CONFIG });
    const admin = await three.client();
    await admin.createTopic({ name: 'spread', partitionCount: 3, replicationFactor: 1 });
    await produceText(admin, 'spread', ['a']);
    await commit(admin, 'spread', 1, 0, 0);
    const [topic] = await admin.describeTopics(['spread']);
    const { partition } = topic!.partitions.find(({ leader }) => leader === 3)!;
    const page = await rig().open('/groups/spread', { url: three.url });
    await page.getByLabel('Resume from').selectOption('start');
    await button(page, /^Move 3 offsets/).waitFor();
    await three.kill(3);
    await page.getByText(`unavailable: spread/${partition}.`).waitFor();
    expect(await button(page, /^Move/).isDisabled()).toBe(true);
    await page.evaluate('location.hash = "/topics/spread?tab=partitions"');
    await act(page, 'Empty topic');
    await page.getByRole('dialog').getByText(`unavailable: spread/${partition}.`).waitFor();
    expect(await inDialog(page, 'Delete').isDisabled()).toBe(true);
    await page.keyboard.press('Escape');
    await act(page, 'Protect topic');
    await three.kill(1);
    await page.getByRole('dialog').getByText('not connected to a broker').waitFor();
    expect(await inDialog(page, 'Protect').isDisabled()).toBe(true);
  });

  it('a shorter retention says how many records go, and fails if the configs have changed', async () => {
    await create('events');
    await commit(client, 'events', 4);
    const { page, responses } = await open('/topics/events?tab=settings');
    await button(page, 'Change retention.ms').click();
    const value = page.getByRole('textbox', { name: 'New value' });
    await value.fill('3 fortnights');
    await page.getByText('which is not a valid duration').waitFor();
    await value.fill('14 days');
    await page.getByRole('button', { name: 'Change', exact: true, disabled: false }).waitFor();
    responses.hold();
    await value.fill('30');
    expect(await inDialog(page, 'Change').isDisabled()).toBe(true);
    responses.release();
    await page.getByText('deletes up to 10 records older than 30 ms').waitFor();
    await page.getByText('Group events reads it, and has not read 6 records yet').waitFor();
    await inDialog(page, 'Change and delete records').waitFor();
    await rig().check(page);
    await value.press('Enter');
    await page.locator('dialog input[type=checkbox]:invalid:focus').waitFor();

    await value.fill('3d');
    await page.getByRole('button', { name: 'Change', exact: true, disabled: false }).waitFor();
    responses.hold();
    await client.alterTopicConfig('events', { 'retention.ms': '999999999' });
    await inDialog(page, 'Change').click();
    responses.release();
    await page.getByText('were changed in the meantime').waitFor();
    expect(await configOf('events', 'retention.ms')).toBe('999999999');
    await page.getByText('12 d → 3 d').waitFor();
    await inDialog(page, 'Change').click();
    await expect.poll(() => configOf('events', 'retention.ms')).toBe('259200000');
  });

  it.each([
    ['Delete topic', 'Delete the topic'],
    ['Add partitions', 'Add 1 partition'],
  ])('"%s" leaves a recreated topic alone', async (action, confirmation) => {
    const name = action.replace(' ', '-');
    await create(name);
    const { page, responses } = await open('/topics');
    if (action === 'Delete topic') await page.getByLabel(`Delete ${name}`).dispatchEvent('click');
    else {
      await page.evaluate(`location.hash = "/topics/${name}"`);
      await act(page, action);
    }
    await page.getByRole('button', { name: confirmation, disabled: false }).waitFor();
    responses.hold();
    await client.deleteTopic(name);
    await create(name);
    await inDialog(page, confirmation).click();
    await expect.poll(() => responses.has('was recreated in the meantime')).toBe(true);
    expect((await client.describeTopics([name]))[0]!.partitions).toHaveLength(1);
  });

  it('protects an existing topic, or shows the command if the console is read-only', async () => {
    await create('ledger');
    const { page } = await open('/topics/ledger');
    await act(page, 'Protect topic');
    await rig().check(page);
    await inDialog(page, 'Protect').click();
    await page.getByText('protected', { exact: true }).waitFor();
    await expect(client.deleteTopic('ledger')).rejects.toThrow('is protected');
    await act(page, 'Lift the protection');
    await inDialog(page, 'Lift the protection').click();
    await expect.poll(() => configOf('ledger', 'delete.topic.enable')).toBe('true');

    await (await rig().cluster.client()).createTopic({ name: 'unprotected', partitionCount: 1 });
    const readOnly = await rig().open('/topics/unprotected');
    await act(readOnly, 'Protect topic');
    const command = 'topic config unprotected --set delete.topic.enable=false';
    await readOnly.getByText(`${command} --broker ${rig().cluster.url}`).waitFor();
  });

  it('"Retry all" counts its dead letters, can be stopped, and leaves out later ones', async () => {
    await client.createTopic({ name: 'jobs', partitionCount: 1 });
    await produceText(
      client,
      'jobs',
      Array.from({ length: 150 }, (_, at) => `job ${at}`),
    );
    const done: string[] = [];
    let isFixed = false;
    await using worker = cluster.kafka({ logLevel: 0 }).shareConsumer({ groupId: 'runner' });
    await worker.subscribe({ topics: ['jobs'] });
    await worker.run(async (job) => {
      if (isFixed && String(job.value) !== 'late') done.push(String(job.value));
      else await job.reject('It is broken.');
    });
    const { page, responses } = await open('/groups/runner');
    await page.getByText('150 dead letters in').first().waitFor();
    isFixed = true;
    await button(page, 'Retry all').click();
    await inDialog(page, 'Retry 150 dead letters').waitFor();
    await rig().check(page);
    const firstStep = responses.holdAtProduce();
    await inDialog(page, 'Retry 150 dead letters').click();
    await firstStep;
    await inDialog(page, 'Stop').click();
    responses.release();
    await page.getByText('Stopped. Retried 100 of 150.').waitFor();
    await inDialog(page, 'Retry 50 dead letters').waitFor();
    await produceText(client, 'jobs', ['late']);
    await page.getByText('51 dead letters in').first().waitFor();
    await inDialog(page, 'Retry 50 dead letters').click();
    await page.getByText(/^1 dead letter in/).waitFor();
    await expect.poll(() => done.length).toBe(150);
    await page.getByRole('list', { name: 'Dead letters' }).getByText('1 attempt').waitFor();
  });

  it('a permission is checked as in the CLI', async () => {
    const { page } = await open('/access');
    await button(page, 'New permission').click();
    await page.getByRole('textbox', { name: 'User' }).fill('User:erin');
    const name = page.getByRole('textbox', { name: 'Name' });
    await name.fill('orders, payroll');
    await inDialog(page, 'Allow').click();
    await page.getByText('not added, because its topic name').waitFor();
    await page.getByRole('combobox', { name: /^Rule/ }).selectOption('deny');
    await name.fill('pay*');
    await inDialog(page, 'Deny').click();
    await page.getByText('matches only a *; use a prefixed rule').waitFor();
    await rig().check(page);
    await name.fill('payroll');
    await inDialog(page, 'Deny').click();
    await expect
      .poll(() => client.ask(listAcls, {}))
      .toMatchObject([{ principal: 'User:erin', name: 'payroll' }]);
  });

  it("a user named * from an older version can be removed, and everyone's rules stay", async () => {
    const rule = acl('allow User:* read topic public');
    await client.ask(createAcls, [rule]);
    const page = await rig().open('/access/User:*', { url: cluster.url });
    await mockView(page, '/v1/users', { users: [{ user: '*', mechanism: 'SCRAM-SHA-256' }] });
    await page.getByRole('gridcell', { name: 'topic public', exact: true }).waitFor();
    await button(page, 'Remove the user').click();
    await page.getByRole('heading', { name: 'Remove *?' }).waitFor();
    expect(await page.getByRole('checkbox').count()).toBe(0);
  });

  it('a new user replaces no password, and a removed one leaves no quota', async () => {
    const { page, responses } = await open('/access');
    await button(page, 'New user').click();
    const name = page.getByRole('textbox', { name: 'Name' });
    await name.fill('*');
    await page.getByText('A user cannot be named *').waitFor();
    await name.fill('bob');
    responses.hold();
    const mechanism = 'SCRAM-SHA-512';
    const set = [
      { user: 'bob', mechanism, credential: await credentialOf(mechanism, 'secret') },
    ] as const;
    await client.ask(changeUsers, { set, removed: [] });
    await inDialog(page, 'Add the user').click();
    responses.release();
    await page.getByText('was added in the meantime').waitFor();
    expect(await client.ask(listUsers, {})).toHaveLength(1);

    await name.fill('carol');
    await inDialog(page, 'Add the user').click();
    await page.getByRole('heading', { name: 'Password' }).waitFor();
    expect(await page.getByText('has no password').count()).toBe(0);
    await client.ask(changeQuotas, [{ user: 'carol', limits: { producer_byte_rate: 1e6 } }]);
    await button(page, 'Change the quota for user carol').click();
    await client.ask(changeQuotas, [{ user: 'carol', limits: { request_percentage: 50 } }]);
    await page.getByRole('spinbutton', { name: 'Produce rate' }).fill('2');
    await inDialog(page, 'Change').click();
    await expect
      .poll(() => client.ask(listQuotas, {}))
      .toMatchObject([{ limits: { producer_byte_rate: 2e6, request_percentage: 50 } }]);
    await button(page, 'Remove the user').click();
    await page.getByText('Also remove its 1 quota.').waitFor();
    await rig().check(page);
    await inDialog(page, 'Remove the user').click();
    await page.getByRole('gridcell', { name: 'bob' }).waitFor();
    expect(await page.getByText('carol').count()).toBe(0);
    expect(await client.ask(listQuotas, {})).toEqual([]);
  });
};
