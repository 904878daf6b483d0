// Goal: an administrator can do everyday tasks in the console, and is warned before an action
// deletes data. Other users are shown which permission they lack. Method: real clusters with
// `console.writes` enabled. A client verifies the changes that were made in the console.
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  changeUsers,
  createAcls,
  listAcls,
  listUsers,
} from '../../../src/broker/admin-operation-registry.ts';
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import { toBatch } from '../../../src/client/core.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { credentialOf } from '../../../src/security/scram-password-hashing.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import type { RestartableBroker } from '../../../src/testing/restartable-broker.ts';
import { persistently } from '../../support/group-member.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConsoleCases } from './console.test.ts';

const ODD = { key: 'odd', value: new Uint8Array([0, 255, 10]) };

export const cases: ConsoleCases = (rig) => {
  let cluster: TestCluster;
  let client: FlotillaConnection;

  beforeAll(async () => {
    cluster = await startCluster({
      brokers: 1,
      topics: { orders: 2 },
      config: { 'console.writes': true },
    });
    client = await cluster.client();
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  const write = (partition: number, ...records: Parameters<typeof toBatch>[0][number][]) =>
    client.produce({
      topic: 'orders',
      partition,
      acks: -1,
      timeoutMs: 30_000,
      records: toBatch(records),
    });
  const open = (address: string): Promise<Page> => rig().open(address, { url: cluster.url });

  it('the console resends a record without changing any bytes that the user did not edit', async () => {
    const trace = { key: 'trace', value: new TextEncoder().encode('t-1') };
    await write(1, {
      key: 'a\nb',
      value: '{"id":1,\r\n"n":9007199254740993}',
      headers: [trace, ODD],
    });
    const page = await open('/topics/orders?message=1:0');
    await page.getByRole('button', { name: 'Send again' }).click();
    await page.getByText('are not single-line text, and are sent unchanged: odd').waitFor();
    await rig().check(page);
    await page.getByRole('textbox', { name: 'Headers' }).fill('trace: t-2');
    await page.getByRole('button', { name: 'Produce', exact: true }).click();
    await page.getByText('synced to disk on a majority').waitFor();
    const { batches } = await client.fetch({
      topic: 'orders',
      partition: 1,
      offset: 1,
      bytesMin: 1,
      bytesMax: 1 << 20,
      waitMsMax: 0,
    });
    const [again] = [...iterateRecords(batches[0]!)];
    expect(Buffer.from(again!.key!).toString()).toBe('a\nb');
    expect(Buffer.from(again!.value!).toString()).toBe('{"id":1,\r\n"n":9007199254740993}');
    expect(
      again!.headers.map(({ key, value }) => [key, Buffer.from(value!).toString('hex')]),
    ).toEqual([
      ['trace', Buffer.from('t-2').toString('hex')],
      ['odd', '00ff0a'],
    ]);
  });

  it('a phone shows the first record in the upper half of the screen, and the other controls on request', async () => {
    await write(1, { value: 'tea' });
    const page = await open('/topics/orders');
    await page.setViewportSize({ width: 390, height: 844 });
    const record = await page.locator('.message-table tbody').first().boundingBox();
    expect(record!.y).toBeLessThan(844 / 2);
    expect(await page.getByRole('combobox', { name: 'Order' }).isVisible()).toBe(false);
    await page.getByRole('button', { name: 'Options' }).click();
    await page.getByRole('combobox', { name: 'Order' }).selectOption('oldest');
    await page.getByRole('button', { name: 'Options (1)' }).click();
    await rig().check(page);
  });

  it('marks a protected topic, and says how to lift the protection', async () => {
    const configs = { 'delete.topic.enable': 'false', 'cleanup.policy': 'compact' };
    await client.createTopic({ name: 'ledger', configs });
    const records = toBatch([{ key: 'a', value: 'b' }]);
    await client.produce({ topic: 'ledger', partition: 0, acks: -1, timeoutMs: 30_000, records });
    const page = await open('/topics');
    await page
      .getByRole('row', { name: /ledger/ })
      .getByText('protected')
      .waitFor();
    expect(
      await page.getByRole('button', { name: 'Delete ledger', includeHidden: true }).count(),
    ).toBe(0);
    await page.evaluate('location.hash = "/topics/ledger"');
    await page.getByRole('button', { name: 'Actions' }).press('Enter');
    await page.getByText('protected', { exact: true }).waitFor();
    await page.getByRole('button', { name: 'Add partitions' }).press('Enter');
    await page.getByRole('button', { name: 'Add 1 partition' }).press('Enter');
    await page.getByText('is compacted and has records').waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Actions' }).press('Enter');
    await page.getByRole('button', { name: 'Delete topic' }).press('Enter');
    await page.getByText('topic config ledger --set delete.topic.enable=true').waitFor();
    await rig().check(page);
    await client.alterTopicConfig('ledger', { 'delete.topic.enable': 'true' });
    await client.deleteTopic('ledger');
  });

  it('the console adds partitions to a topic, lists the groups that read the topic, deletes its records, and deletes the topic', async () => {
    await write(0, { value: 'a' }, { value: 'b' });
    const member = { groupId: 'billing', generationId: -1, memberId: '' };
    const offsets = [{ topic: 'orders', partition: 0, offset: 1, metadata: '' }];
    await persistently(() => client.group({ kind: 'commit-offsets', ...member, offsets }), sleep);
    const page = await open('/topics/orders');
    await page.getByText(/read by billing/).waitFor();
    const actions = page.getByRole('button', { name: 'Actions' });
    const choose = async (name: string): Promise<void> => {
      await actions.click();
      await page.getByRole('button', { name }).click();
    };
    await actions.press('Enter');
    await rig().check(page);
    await page.keyboard.press('Tab');
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Delete topic' }).waitFor({ state: 'detached' });
    expect(await page.locator(':focus').innerText()).toBe('Actions');
    await choose('Add partitions');
    await page.getByRole('spinbutton', { name: 'Total partitions' }).fill('3');
    await page.getByRole('button', { name: 'Add 1 partition' }).click();
    await page.getByText(/· 3 partitions/).waitFor();
    await page.getByRole('tab', { name: 'Groups' }).click();
    await page.getByRole('gridcell', { name: 'billing' }).waitFor();
    await rig().check(page);

    await choose('Empty topic');
    await page.getByText(/^Group billing reads it, and has not read \d records? yet/).waitFor();
    await page.getByRole('button', { name: /^Delete \d records$/ }).click();
    await page.getByText(/^0 records/).waitFor();
    const at = { kind: 'earliest' } as const;
    expect(await client.listOffsets({ topic: 'orders', partition: 0, at })).toMatchObject({
      offset: 2,
    });

    await choose('Delete topic');
    await page
      .getByText('No consumer group reads it.')
      .or(page.getByText('Group billing'))
      .waitFor();
    await rig().check(page);
    // Pressing Enter right away must not delete anything.
    await page.keyboard.press('Enter');
    await choose('Delete topic');
    await page.getByRole('button', { name: 'Delete the topic' }).click();
    await page.getByText('There are no topics yet, or none that you may see.').waitFor();
  });

  it('the console creates a topic with the configs that the user enters', async () => {
    const page = await open('/topics');
    await page.getByRole('button', { name: 'New topic' }).click();
    await page.getByRole('textbox', { name: 'Name' }).fill('set');
    await page.getByText('Keeps records forever.').waitFor();
    await page.getByRole('combobox', { name: /^Retention/ }).selectOption('1 day');
    await page.getByText('Keeps records for 24 h.').waitFor();
    await page.getByText('Other settings').click();
    const others = page.getByRole('textbox', { name: 'One per line' });
    await others.fill('max.message.bytes');
    await page.getByRole('button', { name: 'Create', exact: true }).click();
    await page.getByText('Line 1 is not a valid setting.').waitFor();
    await others.fill('max.message.bytes = 2000000');
    await page.getByRole('button', { name: 'Create', exact: true }).click();
    await page.getByRole('heading', { level: 1, name: 'set' }).waitFor();
    const configs = await client.describeTopicConfig('set');
    const own = configs.filter(({ source }) => source === 'topic');
    expect(Object.fromEntries(own.map(({ name, value }) => [name, value]))).toEqual({
      'retention.ms': '86400000',
      'max.message.bytes': '2000000',
    });
  });

  it('the console adds a user to a list of a thousand users, gives it permissions and a quota, and removes it', async () => {
    const credential = await credentialOf('SCRAM-SHA-256', 'secret');
    const set = Array.from({ length: 1000 }, (_, at) => {
      return { user: `app-${at}`, mechanism: 'SCRAM-SHA-256', credential } as const;
    });
    for (let at = 0; at < 1000; at += 250) {
      await client.ask(changeUsers, { set: set.slice(at, at + 250), removed: [] });
    }
    const page = await open('/access');
    await page.getByText('1,000 users').waitFor();
    expect(await page.getByRole('row').count()).toBeLessThan(200);
    await rig().check(page);
    await page.getByRole('button', { name: 'New user' }).click();
    await page.getByRole('textbox', { name: 'Name' }).fill('alice');
    await page.getByRole('button', { name: 'Add the user' }).click();

    await page.getByRole('button', { name: 'New permission' }).click();
    await page.getByRole('textbox', { name: 'Name' }).fill('orders');
    await page.getByRole('textbox', { name: 'Consumer group' }).fill('billing');
    await rig().check(page);
    await page.getByRole('button', { name: 'Allow' }).click();
    await page.getByRole('gridcell', { name: 'group billing', exact: true }).waitFor();
    await page.getByRole('button', { name: 'New quota' }).click();
    await page.getByRole('spinbutton', { name: 'Produce rate' }).fill('2.5');
    await page.getByRole('button', { name: 'Set', exact: true }).click();
    await page.getByText('2.5 MB/s').waitFor();
    await rig().check(page);
    expect((await client.ask(listUsers, {})).filter(({ user }) => user === 'alice')).toHaveLength(
      2,
    );

    await page.getByRole('button', { name: 'Remove the user' }).click();
    await page.getByText('Also remove its 2 permissions.').waitFor();
    await page.getByRole('dialog').getByRole('button', { name: 'Remove the user' }).click();
    await page.getByText('1,000 users').or(page.getByText('1,001 users')).waitFor();
    expect(await client.ask(listAcls, { principal: 'User:alice' })).toEqual([]);
    expect((await client.ask(listUsers, {})).filter(({ user }) => user === 'alice')).toEqual([]);
  });

  it('the console shows the settings and the disk of any broker', async () => {
    await (await rig().cluster.client()).createTopic({ name: 'on-disk', partitionCount: 1 });
    const page = await rig().open('/');
    await page
      .getByRole('table', { name: 'Brokers' })
      .or(page.getByRole('grid', { name: 'Brokers' }))
      .getByRole('link', { name: '2' })
      .click();
    await page.getByRole('searchbox', { name: 'Filter: settings' }).fill('throttled.rate');
    await page.getByText('dynamic', { exact: true }).waitFor();
    await rig().check(page);
    await page.getByRole('tab', { name: 'Disk' }).click();
    await page.getByRole('gridcell', { name: 'on-disk/0' }).waitFor();
    await rig().check(page);
  });

  it('the console reports a missing permission, and shows the CLI command that grants it', async () => {
    await using strict = await startCluster({
      brokers: 1,
      topics: { orders: 1 },
      config: { 'console.writes': true, 'anonymous.access': 'acl' },
    });
    // Call the broker object directly, which bypasses the permission checks.
    const broker = (strict.brokers[0] as RestartableBroker).node!.broker;
    await broker.ask(createAcls, [
      {
        principal: 'User:ANONYMOUS',
        host: '*',
        permission: 'allow',
        operation: 'read',
        resource: 'topic',
        name: 'orders',
        pattern: 'literal',
      },
    ]);
    const page = await rig().open('/topics/orders', { url: strict.url });
    await page.getByRole('button', { name: 'Actions' }).press('Enter');
    await page.getByRole('button', { name: 'Delete topic' }).press('Enter');
    await page.getByText('npx flotilla acl add User:ANONYMOUS delete topic orders').waitFor();
    await rig().check(page);
    await page.evaluate('location.hash = "/access"');
    await page.getByText('You do not have permission to see this.').waitFor();
  });
};
