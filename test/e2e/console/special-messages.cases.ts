// Goal: the console decodes messages that have a schema. It can also retry parked messages, which a
// consumer set aside after failing to process them.
// Method: a small in-process schema registry, and a real consumer that fails at first.
import { readFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseJsonRecord } from '../../../src/gateway/json-record.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import type { ConsoleCases } from './console.test.ts';

const ORDER = { type: 'record', name: 'Order', fields: [{ name: 'what', type: 'string' }] };
/**
 * A record value in the Schema Registry wire format: a zero byte, schema id 7, and the Avro
 * encoding of `{ what: 'tea' }`.
 */
const TEA = Buffer.from('000000000706746561', 'hex');
const PROTO = {
  schemaType: 'PROTOBUF',
  schema: 'syntax = "proto3"; message Order { string what = 1; int64 cents = 2; }',
};
/** Schema id 8, the first message type, and `{ what: 'tea', cents: 1200 }` in Protobuf. */
const PROTO_TEA = Buffer.from('0000000008000a0374656110b009', 'hex');

export const cases: ConsoleCases = (rig) => {
  let registry: Server;
  let cluster: TestCluster;

  beforeAll(async () => {
    registry = createServer(({ url }, response) => {
      const isProto = url!.startsWith('/schemas/ids/8');
      response.end(JSON.stringify(isProto ? PROTO : { schema: JSON.stringify(ORDER) }));
    });
    await new Promise<void>((resolve) => registry.listen(0, '127.0.0.1', resolve));
    const { port } = registry.address() as AddressInfo;
    cluster = await startCluster({
      brokers: 1,
      topics: { orders: 1, avro: 1, mixed: 1, events: 1 },
      config: { 'console.writes': true, 'schema.registry.url': `http://127.0.0.1:${port}` },
    });
  });
  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    registry?.close();
  });

  it('the console decodes and searches values by using their schema, and resends the original bytes', async () => {
    await using producer = cluster.kafka().producer();
    await producer.connect();
    const messages = [TEA, 'plain', TEA.subarray(0, 7)].map((value) => ({ value }));
    await producer.send({ topic: 'avro', messages });
    // On a busy machine, the broker's first request to the registry can time out, and the page
    // would show the records undecoded. So wait until the broker has cached the schema.
    const schemaUrl = `${cluster.url.replace('ws:', 'http:')}/v1/schemas/7?subject=avro-value`;
    await expect.poll(async () => (await fetch(schemaUrl)).status).toBe(200);
    const page = await rig().open('/topics/avro?search=value.what%20%3D%20tea', {
      url: cluster.url,
    });
    await page.getByText('At least 1 match in 3 records. 1 record with a schema could').waitFor();
    await page.getByText('{"what":"tea"}').waitFor();
    await page.getByRole('button', { name: 'Record 0 of partition 0' }).click();
    await page.getByText('9 B, decoded with its schema').waitFor();
    await page.getByText(/offset 2 of partition 0 \(schema 7\) is not decoded/).waitFor();
    await page.getByRole('button', { name: 'Hex' }).click();
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Save' }).click();
    expect(await readFile(await (await download).path())).toEqual(TEA);
    await rig().check(page);
    await page.getByRole('button', { name: 'Send again' }).click();
    await page.getByRole('button', { name: 'Produce', exact: true }).click();
    await page.getByText('synced to disk on a majority').waitFor();
    const client = await cluster.client();
    const last = { topic: 'avro', partition: 0, offset: 3 };
    const { batches } = await client.fetch({ ...last, bytesMin: 1, bytesMax: 1, waitMsMax: 0 });
    expect(Buffer.from(batches[0]!).includes(TEA)).toBe(true);
  });

  it('a search finds Avro and Protobuf records by their fields, and exports their original bytes', async () => {
    await using producer = cluster.kafka().producer();
    await producer.connect();
    const messages = [TEA, PROTO_TEA, '{"what":"cake"}'].map((value) => ({ value }));
    await producer.send({ topic: 'mixed', messages });
    for (const id of [7, 8]) {
      const url = `${cluster.url.replace('ws:', 'http:')}/v1/schemas/${id}?subject=mixed-value`;
      await expect.poll(async () => (await fetch(url)).status).toBe(200);
    }
    const page = await rig().open('/topics/mixed?search=value.cents>1000', { url: cluster.url });
    await page.getByText('1 match in 3 records; the search is complete.').waitFor();
    await page.getByRole('searchbox', { name: 'Search records' }).fill('value.what = tea');
    await page.getByText('2 matches in 3 records; the search is complete.').waitFor();
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Export' }).click();
    const lines = (await readFile(await (await download).path(), 'utf8')).trimEnd().split('\n');
    for (const line of lines)
      expect(JSON.parse(line)).toMatchObject({ valueDecoded: { what: 'tea' } });
    const imported = lines.map((line) => parseJsonRecord(Buffer.from(line), 0).record.value);
    expect(imported).toEqual([TEA, PROTO_TEA]);
  });

  it('the record table shows the chosen fields as columns, also in the live tail', async () => {
    await using producer = cluster.kafka().producer();
    await producer.connect();
    const send = (data: string) => {
      // The fields lie beyond the prefix of the value that a row keeps.
      const value = `{"source":"${'/shop'.repeat(100)}","data":${data}}`;
      return producer.send({ topic: 'events', messages: [{ value, headers: { type: 'paid' } }] });
    };
    await send('{"item":"tea","id":12345678901234567890}');
    const page = await rig().open('/topics/events', { url: cluster.url });
    const field = page.getByRole('searchbox', { name: 'Fields to show as columns' });
    await field.fill('item');
    await field.press('Enter');
    await page.getByText('A column is value, value.FIELD or header.NAME.').waitFor();
    await field.fill('value.data.item,value.data.id header.type');
    await field.press('Enter');
    await page.getByRole('columnheader', { name: 'value.data.id' }).waitFor();
    const cells = () => page.locator('.message-table td.wide').allTextContents();
    await expect.poll(cells).toEqual(['tea', '12345678901234567890', 'paid']);
    await page.reload();
    await expect.poll(cells).toHaveLength(3);
    await page.getByRole('button', { name: 'Live tail' }).click();
    await send('{"item":"cake"}');
    await expect.poll(async () => (await cells()).slice(0, 3)).toEqual(['cake', '–', 'paid']);
    await rig().check(page);
  });

  it('the console shows why a consumer parked (set aside) a message that it failed to process, and can retry the message', async () => {
    const kafka = cluster.kafka({ logLevel: 0 });
    await using producer = kafka.producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: 'tea' }, { value: 'cake' }] });
    let isOpen = false;
    const handled: string[] = [];
    await using consumer = kafka.consumer({ groupId: 'kitchen' });
    await consumer.connect();
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
    await consumer.run({
      retryLater: { delays: [10] },
      eachMessage: async ({ message }) => {
        if (!isOpen) throw new Error('The kitchen is closed.');
        handled.push(String(message.value));
      },
    });
    const page = await rig().open('/groups/kitchen', { url: cluster.url });
    const diagnosis = page.getByRole('region', { name: 'Diagnosis' });
    await diagnosis.getByText('Group kitchen has 2 dead letters in kitchen.parked.').waitFor();
    await diagnosis.getByText('group dead-letters list kitchen').waitFor();
    await page.getByRole('list', { name: 'Dead letters' }).getByText('orders/0/1').waitFor();
    await rig().check(page);
    await page.getByRole('link', { name: 'Topics' }).click();
    await page.getByRole('link', { name: 'kitchen.parked' }).click();
    await page.getByText('cake').first().waitFor();
    await page
      .locator('.message-table tbody')
      .filter({ hasText: 'tea' })
      .getByRole('button')
      .click();
    await page.getByText('after 2 failures: The kitchen is closed.').waitFor();
    await rig().check(page);
    // A second tab, which does not learn of the retry.
    const stale = await rig().open(new URL(page.url()).hash.slice(1), { url: cluster.url });
    isOpen = true;
    const retry = { name: 'Retry', exact: true };
    await stale.getByRole('button', retry).click();
    await page.getByRole('button', retry).click();
    await page.getByRole('dialog').getByRole('button', retry).click();
    await expect.poll(() => handled).toEqual(['tea']);
    await page.getByText('It has since been retried or deleted.').waitFor();
    expect(await page.getByRole('button', { name: 'Retry' }).count()).toBe(0);
    await stale.getByRole('dialog').getByRole('button', retry).click();
    await stale.getByText('This dead letter has already been retried').waitFor();
    await page
      .locator('.message-table tbody')
      .filter({ hasText: 'cake' })
      .getByRole('button')
      .click();
    await page.getByRole('button', { name: 'Retry all of this group' }).click();
    await page.getByRole('button', { name: 'Retry 1 dead letter' }).click();
    await expect.poll(() => handled).toEqual(['tea', 'cake']);
  });
};
