// Goal: the list, the count and the export of a search agree, and claim only what is known.
// Method: each case searches its own topic in Chromium, some through a slow or lost connection.
import { readFile } from 'node:fs/promises';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { toBatch, type RecordToSend } from '../../../src/client/core.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import type { ConsoleCases } from './console.test.ts';

const field = (page: Page) => page.getByRole('searchbox', { name: 'Search records' });
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const keysOn = (page: Page) => page.locator('.message-table td:nth-child(4)').allTextContents();
const numbered = (count: number, first = 0): RecordToSend[] =>
  Array.from({ length: count }, (_, at) => ({ key: `k${first + at}`, value: 'tea' }));

async function topicIn(
  cluster: TestCluster,
  name: string,
  partitionCount = 1,
  replicationFactor = 3,
) {
  const client = await cluster.client();
  await client.createTopic({ name, partitionCount, replicationFactor });
  await cluster.ready(name);
  /** Returns the size of the batch. */
  return async (some: readonly RecordToSend[], partition = 0): Promise<number> => {
    const records = toBatch(some);
    await client.produce({ topic: name, partition, acks: -1, timeoutMs: 30_000, records });
    return records.length;
  };
}

/** Returns the keys in the exported file, and leaves the dialog open. */
async function exportKeys(page: Page): Promise<string[]> {
  const download = page.waitForEvent('download');
  await button(page, 'Export').click();
  const lines = (await readFile(await (await download).path(), 'utf8')).trimEnd().split('\n');
  return lines.map((line) => (JSON.parse(line) as { key: string }).key);
}

/** Reloads the page with a connection that delays the broker's frames, and that can be cut. */
async function throughLink(page: Page, delayMs: number) {
  let isDown = false;
  let close = (): Promise<void> => Promise.resolve();
  await page.routeWebSocket(/./, (socket) => {
    if (isDown) return socket.close();
    const broker = socket.connectToServer();
    broker.onMessage((frame) => setTimeout(() => socket.send(frame), delayMs));
    close = () => broker.close().then(() => socket.close());
  });
  await page.reload();
  return {
    cut: () => ((isDown = true), close()),
    restore: () => void (isDown = false),
  };
}

export const cases: ConsoleCases = (rig) => {
  it('counts and exports all 182 matches in 50,000 records, and exports them all for at most twice their bytes', async () => {
    const write = await topicIn(rig().cluster, 'fifty-thousand', 6);
    let topicBytes = 0;
    for (let first = 0; first < 50_000; first += 500) {
      const records = Array.from({ length: 500 }, (_, at) => ({
        key: `k${first + at}`,
        value: JSON.stringify({ customer: (first + at) % 275, note: 'x'.repeat(100) }),
      }));
      topicBytes += await write(records, (first / 500) % 6);
    }
    const page = await rig().open('/topics');
    let received = 0;
    page.on('websocket', (socket) => {
      socket.on('framereceived', ({ payload }) => (received += payload.length));
    });
    await page.reload();
    await page.getByRole('link', { name: 'fifty-thousand' }).click();
    await page.getByText('100 records listed').waitFor();
    received = 0;
    expect(new Set(await exportKeys(page)).size).toBe(50_000);
    console.log(`The export transferred ${received} bytes for a topic of ${topicBytes}.`);
    expect(received).toBeGreaterThan(topicBytes);
    expect(received).toBeLessThanOrEqual(2 * topicBytes);
    await button(page, 'Close').click();

    await field(page).fill('value.customer == 7');
    const complete = '182 matches in 50,000 records; the search is complete.';
    await page.getByText(`${complete} The list shows 100.`).waitFor();
    const jump = page.getByRole('searchbox', { name: 'Jump to an offset or a time' });
    await jump.fill('6000');
    await jump.press('Enter');
    await page.locator('tbody.here').waitFor();
    await page.getByText(complete).waitFor();
    expect(await exportKeys(page)).toHaveLength(182);
    await page.getByText('These are all the matches.').waitFor();
  });

  it('with slow responses, exports the search that was typed last, and none that is invalid', async () => {
    await (
      await topicIn(rig().cluster, 'slow-search')
    )(numbered(30));
    const page = await rig().open('/topics/slow-search?search=key:k1');
    await throughLink(page, 300);
    await field(page).fill('key:k2');
    expect(await exportKeys(page)).toEqual(['k2', ...numbered(10, 20).map(({ key }) => key)]);
    await button(page, 'Close').click();
    await page.getByText('11 matches in 30 records; the search is complete.').waitFor();
    await field(page).fill('status:paid');
    await page.getByText('"status" is not a field.').waitFor();
    expect(await button(page, 'Export').isDisabled()).toBe(true);
    expect(await keysOn(page)).toEqual([]);
  });

  it('shows how it read each term, and the time of a record from last year', async () => {
    const write = await topicIn(rig().cluster, 'timed');
    const times = ['2020-12-30T09:00Z', '2021-01-08T08:00Z', '2021-01-08T11:00Z'];
    await write(times.map((time) => ({ key: time, value: 'tea', timestampMs: Date.parse(time) })));
    const page = await rig().open('/topics', { timezoneId: 'Europe/Berlin' });
    await page.clock.setFixedTime('2021-01-08T12:35Z');
    await page.getByRole('link', { name: 'timed' }).click();
    await field(page).fill('time > 10:00 and time < 14:00 or time:2020-12-30');
    await page.getByText('2 matches in 3 records; the search is complete.').waitFor();
    expect(await page.getByRole('note').innerText()).toBe(
      'time is after 8 Jan 2021, 10:00:00 and time is before 8 Jan 2021, 14:00:00 or time is from 30 Dec 2020, 00:00:00 to 30 Dec 2020, 23:59:59 Time zone: Europe/Berlin.',
    );
    await page.getByRole('button', { name: '30 Dec 2020 10:00:00' }).waitFor();
    await rig().check(page);
  });

  it('says "at least" while a broker is down, and completes the search when it is back', async () => {
    await using cluster = await startCluster();
    const write = await topicIn(cluster, 'spread', 3, 1);
    for (const partition of [0, 1, 2]) await write(numbered(5, 5 * partition), partition);
    await cluster.kill(3);
    const page = await rig().open('/topics/spread?search=tea', { url: cluster.urls[0]! });
    await page.getByText('At least 10 matches in 10 records.').waitFor();
    await page.getByText('has no reachable leader').waitFor();
    expect(await exportKeys(page)).toHaveLength(10);
    await page.getByText('Saved spread.jsonl').waitFor();
    expect(await page.getByRole('dialog').innerText()).not.toContain('all the');
    await button(page, 'Close').click();
    await field(page).fill('cake');
    await page.getByText('None of the searched records matches.').waitFor();
    await cluster.restart(3);
    await page.getByText('No record matches the search.').waitFor();
  });

  it('the list follows new and deleted records, and "Oldest first" begins with the oldest', async () => {
    const write = await topicIn(rig().cluster, 'followed');
    const page = await rig().open('/topics/followed');
    await page.getByText('There are no records here.').waitFor();
    await write(numbered(2));
    await expect.poll(() => keysOn(page)).toEqual(['k1', 'k0']);
    await write(numbered(298, 2));
    await page.getByRole('combobox', { name: 'Order' }).selectOption('oldest');
    await expect.poll(() => keysOn(page)).toEqual(numbered(100).map(({ key }) => key));
    await using admin = rig().cluster.kafka().admin();
    await admin.connect();
    const partitions = [{ partition: 0, offset: '300' }];
    await admin.deleteTopicRecords({ topic: 'followed', partitions });
    await page.getByText('There are no records here.').waitFor();
  });

  it("a record's Position link opens that record, and clears the search field", async () => {
    await (
      await topicIn(rig().cluster, 'linked')
    )(numbered(200));
    const page = await rig().open('/topics/linked?search=key%3Dk7');
    await page.getByRole('button', { name: 'record 7 of partition 0' }).click();
    await page.getByRole('link', { name: 'partition 0, offset 7' }).click();
    await page.getByRole('region', { name: 'Linked record' }).getByText('k7').waitFor();
    expect(await field(page).inputValue()).toBe('');
  });

  it('a live tail misses nothing through a lost connection, and goes on with another search', async () => {
    const write = await topicIn(rig().cluster, 'interrupted');
    const page = await rig().open('/topics/interrupted');
    const link = await throughLink(page, 0);
    await button(page, 'Live tail').click();
    await page.getByText('Waiting for the next record.').waitFor();
    await link.cut();
    await page.getByText('The live tail will resume where it stopped.').waitFor();
    await write(numbered(120));
    link.restore();
    await expect.poll(() => keysOn(page)).toHaveLength(120);
    await field(page).fill('key:k11');
    await expect.poll(() => keysOn(page)).toHaveLength(11);
    await write(numbered(1, 1100));
    await page.getByText('k1100').waitFor();
    await button(page, 'Stop live tail').click();
    await page.getByText('12 matches in 121 records; the search is complete.').waitFor();
  });
};
