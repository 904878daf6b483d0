// Goal: users can inspect topics and find messages, whatever they contain. Method: each case
// creates its own topics and views them in Chromium.
import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { toBatch, type RecordToSend } from '../../../src/client/core.ts';
import { startCluster } from '../../../src/testing/index.ts';
import type { ConsoleRig } from '../../support/console-rig.ts';
import type { ConsoleCases } from './console.test.ts';

const MARKUP = '<img src=x onerror="document.title=1"><script>document.title=2</script>';
const MIB = 1024 * 1024;
const HOUR_MS = 3_600_000;

async function topicWith(
  { cluster }: ConsoleRig,
  name: string,
  records: readonly RecordToSend[],
  configs: Readonly<Record<string, string>> = {},
): Promise<(more: readonly RecordToSend[]) => Promise<unknown>> {
  const client = await cluster.client();
  await client.createTopic({ name, partitionCount: 2, configs });
  const write = (some: readonly RecordToSend[]): Promise<unknown> =>
    client.produce({
      topic: name,
      partition: 1,
      acks: -1,
      timeoutMs: 30_000,
      records: toBatch(some),
    });
  if (records.length > 0) await write(records);
  return write;
}

export const cases: ConsoleCases = (rig) => {
  it('shows the compaction progress of each partition', async () => {
    await topicWith(rig(), 'compacted', [{ key: 'a', value: 'b' }], {
      'cleanup.policy': 'compact',
    });
    const page = await rig().open('/topics/compacted?tab=partitions');
    await page.getByRole('columnheader', { name: 'Not compacted' }).waitFor();
    // The status is known after the cleaner's next check, which runs every 15 s.
    await page.getByText('0 %').first().waitFor();
    await rig().check(page);
  });

  it('lists topics with their sizes, and links to their tabs', async () => {
    await topicWith(rig(), 'listed', [{ value: 'a' }, { value: 'b' }], {
      'retention.ms': '60000',
    });
    const page = await rig().open('/topics');
    const row = page.getByRole('row').filter({ hasText: 'listed' });
    await row.getByText('in sync').waitFor();
    await row.getByText('1 min', { exact: true }).waitFor();
    await rig().check(page);
    await row.getByRole('link').click();
    await page.getByRole('tab', { name: 'Partitions' }).click();
    await page.getByText('3 of 3').first().waitFor();
    await page.getByRole('tab', { name: 'Settings' }).click();
    await page.getByText('this topic', { exact: true }).waitFor();
    await page.getByText('default no limit').waitFor();
    await rig().check(page);
  });

  it('shows markup and invisible characters in messages as text', async () => {
    const header = { key: MARKUP, value: new TextEncoder().encode(`${MARKUP}\u202e`) };
    const value = JSON.stringify({ [MARKUP]: MARKUP, id: 0 }).replace(':0', ':9007199254740993');
    await topicWith(rig(), 'markup', [{ key: MARKUP, value, headers: [header] }, { value: null }]);
    const page = await rig().open('/topics/markup');
    await page.getByText('null', { exact: true }).waitFor();
    await page.getByRole('button', { name: 'Record 0 of partition 1' }).click();
    await page.getByText('9007199254740993').last().waitFor();
    await page.getByTitle('U+202E right-to-left override').first().waitFor();
    expect(await page.locator('main img, main script').count()).toBe(0);
    expect(await page.title()).not.toMatch(/^\d/);
    await rig().check(page);
  });

  it('shows a 5 MB message in full', async () => {
    const value = JSON.stringify({ list: [1, 2], long: 'x'.repeat(5 * MIB), last: 'end' });
    await topicWith(rig(), 'large', [{ value }], { 'max.message.bytes': `${6 * MIB}` });
    const page = await rig().open('/topics/large?message=1:0');
    const lines = page.getByRole('region', { name: 'Value' });
    await lines.getByText('"list"').waitFor();
    await lines.evaluate((element) => element.scrollTo(0, element.scrollHeight));
    await lines.getByText('"end"').waitFor();
    await rig().check(page);
  });

  it('the message browser can search records, report syntax errors in a query, and jump to a timestamp', async () => {
    const now = Date.now();
    const records = Array.from({ length: 300 }, (_, i) => ({
      key: `order-${i}`,
      value: JSON.stringify({ customer: { id: i } }),
      timestampMs: now - (300 - i) * HOUR_MS,
    }));
    await topicWith(rig(), 'searched', records);
    const page = await rig().open('/topics/searched');
    const field = page.getByRole('searchbox', { name: 'Search records' });
    await field.fill('value.customer.id = 42');
    await page.getByText('1 match in 300 records; the search is complete.').waitFor();
    await page.getByText('order-42').waitFor();
    await rig().check(page);
    await field.fill('customer.id = 42');
    await page.getByText('"customer.id" is not a field.').waitFor();
    await field.fill('');
    const place = page.getByRole('searchbox', { name: 'Jump to an offset or a time' });
    await place.fill(`${now - 200 * HOUR_MS}`);
    await place.press('Enter');
    await page.locator('tbody.here').getByText('order-100').waitFor();
  });

  it('the live tail shows the newest records of a busy topic until the user stops it', async () => {
    const write = await topicWith(rig(), 'busy', []);
    const page = await rig().open('/topics/busy');
    await page.getByText('There are no records here.').waitFor();
    await page.getByRole('button', { name: 'Live tail' }).click();
    await page.getByText('Waiting for the next record.').waitFor();
    for (let round = 0; round < 20; round += 1) {
      await write(
        Array.from({ length: 500 }, (_, i) => ({ key: `n${round * 500 + i}`, value: 'x' })),
      );
    }
    await page.getByText('n9999', { exact: true }).waitFor();
    await page.getByRole('button', { name: 'Stop live tail' }).click();
    await page.getByRole('button', { name: 'Older records' }).click();
    // The list has no gaps, although the tail could not show every record.
    const keys = () => page.locator('.message-table td:nth-child(4)').allTextContents();
    await expect.poll(keys).toEqual(Array.from({ length: 600 }, (_, i) => `n${9999 - i}`));
  });

  it('exports matching messages as JSON Lines', async () => {
    const records = Array.from({ length: 50 }, (_, i) => ({ key: `k${i}`, value: `${i % 10}` }));
    await topicWith(rig(), 'exported', records);
    const page = await rig().open('/topics/exported?search=value%20%3D%207');
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Export' }).click();
    const file = await download;
    expect(file.suggestedFilename()).toBe('exported.jsonl');
    await page.getByText('Saved exported.jsonl with 5 records').waitFor();
    const lines = (await readFile(await file.path(), 'utf8')).trimEnd().split('\n');
    expect(lines.map((line) => (JSON.parse(line) as { key: string }).key)).toEqual([
      ...['k7', 'k17', 'k27', 'k37', 'k47'],
    ]);
    await rig().check(page);
  });

  it('reports that a topic does not exist or was deleted', async () => {
    const page = await rig().open('/topics/never-made');
    await page.getByText('There is no topic with this name.').waitFor();
    await topicWith(rig(), 'short-lived', [{ value: 'x' }]);
    const other = await rig().open('/topics/short-lived');
    await other.getByRole('button', { name: 'Record 0 of partition 1' }).waitFor();
    await (await rig().cluster.client()).deleteTopic('short-lived');
    await other.getByText('This topic has been deleted.').waitFor();
  });

  it('the console disables the button that produces a record unless the broker allows console writes', async () => {
    await topicWith(rig(), 'read-only', []);
    const page = await rig().open('/topics/read-only');
    const button = page.getByRole('button', { name: 'Produce a record' });
    expect(await button.isDisabled()).toBe(true);
    expect(await button.getAttribute('title')).toContain('console.writes');
  });

  it('with console.writes enabled, a user can create a topic, produce a record and change a topic setting', async () => {
    await using cluster = await startCluster({
      brokers: 1,
      config: { 'console.writes': 'true' },
    });
    const page = await rig().open('/topics', { url: cluster.url });
    await page.getByRole('button', { name: 'New topic' }).click();
    await page.getByRole('textbox', { name: 'Name' }).fill('written');
    await rig().check(page);
    await page.getByRole('button', { name: 'Create', exact: true }).click();

    await page.getByRole('button', { name: 'Produce a record' }).click();
    await page.getByRole('combobox', { name: 'Value format' }).selectOption('JSON');
    await page.getByRole('textbox', { name: 'Value' }).fill('{"a":');
    await page.getByRole('textbox', { name: 'Headers' }).fill('trace: t-1');
    await page.getByRole('button', { name: 'Produce', exact: true }).click();
    await page.getByText('This is not JSON').waitFor();
    await page.getByRole('textbox', { name: 'Value' }).fill('{"a":1}');
    await page.getByRole('button', { name: 'Produce', exact: true }).click();
    await page.getByText('synced to disk on a majority').waitFor();
    await page.getByRole('button', { name: '0', exact: true }).click();
    await page.getByText('t-1', { exact: true }).waitFor();

    await page.getByRole('tab', { name: 'Settings' }).click();
    await page.getByRole('button', { name: 'Change retention.ms' }).click();
    await page.getByRole('textbox', { name: 'New value' }).fill('3600000');
    await page.getByText('no limit → 1 h').waitFor();
    await page.getByRole('button', { name: 'Change', exact: true }).click();
    await page.getByText('default no limit').waitFor();
  });
};
