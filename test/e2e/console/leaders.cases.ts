// Goal: the leadership map shows who leads what, the balance and the latest changes, and links to
// unhealthy partitions. Method: a real failover, and a mocked view for exact and large layouts.
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import type { LeaderMap, LeaderRow } from '../../../src/api/views/partition-leader-map.ts';
import { startCluster } from '../../../src/testing/index.ts';
import type { ConsoleCases } from './console.test.ts';
import { mockView } from './mock-view.ts';

/** Brokers 1 to 3 lead in turn. With `isFailedOver`, broker 1 has taken over from broker 3. */
function leaderMap(topics: Readonly<Record<string, number>>, isFailedOver = false): LeaderMap {
  return {
    topics: Object.entries(topics).map(([name, length]) => ({
      name,
      partitions: Array.from({ length }, (_, at): LeaderRow => {
        const replicas = [0, 1, 2].map((next) => ((at + next) % 3) + 1);
        return isFailedOver && at % 3 === 2 ? [1, 2, replicas] : [replicas[0]!, 1, replicas];
      }),
    })),
  };
}

async function cellsOf(page: Page, topic: string): Promise<string[]> {
  const row = page
    .getByRole('region', { name: 'Leaders by topic' })
    .getByRole('row', { name: topic });
  return (await row.getByRole('cell').allInnerTexts()).map((text) => text.replaceAll(/\s+/g, ' '));
}

export const cases: ConsoleCases = (rig) => {
  it('the console shows the partition leaders, and shows the under-replicated partitions after a broker stops', async () => {
    await using cluster = await startCluster({ topics: { orders: 30, payments: 3 } });
    const page = await rig().open('/leaders', { url: cluster.url });
    const rows = page.getByRole('grid', { name: 'Partitions' });
    await expect.poll(() => rows.getAttribute('aria-rowcount')).toBe('34');
    await rig().check(page);
    await cluster.stop(3);
    await page.getByRole('columnheader', { name: /^Broker 3 0 .*down$/ }).waitFor();
    await page.getByRole('region', { name: 'Leader changes' }).getByRole('link').first().waitFor();
    await page.getByRole('button', { name: 'Under-replicated 33' }).click();
    await page.getByRole('searchbox', { name: 'Filter by topic' }).fill('pay');
    await expect.poll(() => rows.getAttribute('aria-rowcount')).toBe('4');
    await rows.getByText('under-replicated').first().waitFor();
    await rows.focus();
    await page.keyboard.press('Enter');
    await page.getByText('has been the leader since').waitFor();
    expect(page.url()).toContain('#/topics/payments/0');
  });

  it('the map names a topic once and in full, and puts each partition under its leader', async () => {
    const name = 'shipping.eu-west.parcel-tracking-events.with-a-name-that-needs-two-lines';
    const page = await rig().open('/leaders', { colorScheme: 'dark' });
    const show = await mockView(page, '/v1/leaders', leaderMap({ [name]: 6, orders: 14 }));
    await page.getByText('Each broker leads 6 to 7 partitions.').waitFor();
    const map = page.getByRole('region', { name: 'Leaders by topic' });
    expect(await map.getByText(name).count()).toBe(1);
    expect(await cellsOf(page, name)).toEqual(['0 3', '1 4', '2 5']);

    show(leaderMap({ [name]: 6, orders: 14 }, true));
    await page.getByText('Broker 1 leads 13 partitions and broker 3 leads 0.').waitFor();
    expect(await cellsOf(page, name)).toEqual(['0 2 3 5', '1 4', '']);
    await page.getByRole('columnheader', { name: 'Broker 1 13 +6' }).waitFor();
    await page.getByText('Broker 3 → 1 orders/2 and 5 more').waitFor();
    await rig().check(page);
    await page.getByRole('button', { name: 'New leader 6' }).click();
    await expect.poll(() => cellsOf(page, name)).toEqual(['2 5', '', '']);
    await map.getByRole('link', { name: /^orders\/2: new leader.*was led by broker 3$/ }).click();
    expect(page.url()).toContain('#/topics/orders/2');
  });

  it('the map of 4,000 partitions shows counts, lists a changed topic, and sums up the rest', async () => {
    const tenants = Array.from({ length: 100 }, (_, at) => [`tenant-${at}`, 10] as const);
    const rest = leaderMap({ clicks: 2997, ...Object.fromEntries(tenants) }).topics;
    const withAudit = (isFailedOver: boolean): LeaderMap => ({
      topics: [...rest, ...leaderMap({ audit: 3 }, isFailedOver).topics],
    });
    const page = await rig().open('/leaders');
    const show = await mockView(page, '/v1/leaders', withAudit(false));
    await page.getByRole('button', { name: '4,000 partitions' }).waitFor();
    expect(await cellsOf(page, 'clicks')).toEqual(['999', '999', '999']);
    expect(await cellsOf(page, '90 more topics')).toEqual(['357', '268', '268']);
    expect(await cellsOf(page, 'audit')).toEqual([]);

    show(withAudit(true));
    await expect.poll(() => cellsOf(page, 'audit')).toEqual(['2', '1', '0']);
    await rig().check(page);
    await page.getByRole('button', { name: '90 more topics' }).press('Enter');
    await page.getByRole('button', { name: '40 more topics' }).waitFor();
    await page.getByRole('button', { name: 'audit' }).press('Enter');
    await expect.poll(() => cellsOf(page, 'audit')).toEqual(['0 2', '1', '']);
  });

  it('the page of 1,000 partitions is a few screens tall, has one scale, and sorts topics by their numbers', async () => {
    const names = Array.from({ length: 11 }, (_, at) => `tenant-${at + 1}`).toSorted();
    const sizes = names.map((name) => [name, name === 'tenant-3' ? 900 : 10] as const);
    const page = await rig().open('/leaders');
    await mockView(page, '/v1/leaders', leaderMap(Object.fromEntries(sizes)));
    await page.getByRole('button', { name: '1,000 partitions', exact: true }).waitFor();
    const map = page.getByRole('region', { name: 'Leaders by topic' });
    expect(await map.getByRole('rowheader').getByRole('button').allInnerTexts()).toEqual(
      names.map((_, at) => `tenant-${at + 1}`),
    );
    const widthOf = async (name: string) =>
      (await map.getByRole('img', { name, exact: true }).first().locator('i').boundingBox())!.width;
    expect(await widthOf('healthy: 4')).toBeLessThan((await widthOf('healthy: 300')) / 20);
    expect(await page.evaluate('document.body.scrollHeight / innerHeight')).toBeLessThan(3);
    await rig().check(page);

    const table = page.getByRole('grid', { name: 'Partitions' });
    await table.getByRole('button', { name: 'Partition' }).dblclick();
    await table.getByRole('link', { name: 'tenant-11/9' }).waitFor();
    await page.getByRole('button', { name: 'Show all 1,000' }).click();
    await expect.poll(() => table.getAttribute('aria-rowcount')).toBe('1001');
  });
};
