// Goal: the console's partition page shows the current leader and replicas as brokers fail.
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import type { ConsoleRig } from '../../support/console-rig.ts';
import { produceText } from '../../support/text-records.ts';
import type { ConsoleCases } from './console.test.ts';

export const cases: ConsoleCases = (rig) => {
  it('the partition page shows the new leader, its term and the reason for the election after the leader is killed', async () => {
    await using cluster = await startCluster({ topics: { orders: 1 } });
    // The time is logged but not checked, because it depends on the machine's load. On an idle
    // machine, it is under a second.
    const ms = await killWhileWatched(rig(), cluster);
    console.info(`The page showed the next leader ${Math.round(ms)} ms after the kill.`);
  });

  it('the partition page can step back to a past election and return to the live view, using only the keyboard', async () => {
    await using cluster = await startCluster({ topics: { orders: 1 } });
    await killWhileWatched(rig(), cluster);
    const page = await openPartition(rig(), cluster, await cluster.leaderOf('orders'));
    const slider = page.getByRole('slider', { name: 'Point in time' });
    await slider.focus();
    await expect.poll(() => slider.getAttribute('max')).not.toBe('0');
    await page.keyboard.press('ArrowLeft');
    await expect
      .poll(() => slider.getAttribute('aria-valuetext'))
      .toMatch(/^\d\d:\d\d:\d\d: Broker \d /);
    await page
      .getByRole('button', { name: /the connection to broker \d closed/ })
      .first()
      .waitFor();
    await page.keyboard.press('Home');
    await expect.poll(() => slider.inputValue()).toBe('0');
    await page.keyboard.press('End');
    await expect.poll(() => slider.getAttribute('aria-valuetext')).toBe('live');
    await rig().check(page);
  });

  it('the partition page marks a broker that is down, and keeps showing the other brokers', async () => {
    await using cluster = await startCluster({ topics: { orders: 1 } });
    const leader = await cluster.leaderOf('orders');
    const follower = cluster.brokers.find(({ id }) => id !== leader)!;
    const page = await openPartition(rig(), cluster, leader);
    await cluster.stop(follower.id);
    const row = page.getByRole('grid', { name: 'Replicas' }).getByRole('row').nth(follower.id);
    await row.getByText('offline').waitFor();
    await produceText(await cluster.client(), 'orders', ['one', 'two']);
    await page
      .getByRole('grid', { name: 'Replicas' })
      .getByText('2', { exact: true })
      .last()
      .waitFor();
    await rig().check(page);
  });

  it('the partition page reports that the partition does not exist or was deleted', async () => {
    const { cluster } = rig();
    const client = await cluster.client();
    await client.createTopic({ name: 'one-partition', partitionCount: 1 });
    const unknown = await rig().open('/topics/one-partition/7');
    await unknown.getByText('has partitions 0 to 0, not 7').waitFor();
    const page = await rig().open('/topics/one-partition/0');
    await page.getByText('has been the leader since').waitFor();
    await client.deleteTopic('one-partition');
    await page.getByText('This topic was deleted.').waitFor();
    await rig().check(page);
  });
};

async function openPartition(rig: ConsoleRig, cluster: TestCluster, broker: number): Promise<Page> {
  const { url } = cluster.brokers.find(({ id }) => id === broker)!;
  const page = await rig.open('/topics/orders/0', { url });
  await page.getByText('has been the leader since').waitFor();
  return page;
}

/**
 * Kills the leader while watching the page on another broker. Returns the ms until the page shows
 * the new leader.
 */
async function killWhileWatched(rig: ConsoleRig, cluster: TestCluster): Promise<number> {
  const leader = await cluster.leaderOf('orders');
  const page = await openPartition(
    rig,
    cluster,
    cluster.brokers.find(({ id }) => id !== leader)!.id,
  );
  await page.getByText(`Broker ${leader} has been the leader since`).waitFor();
  const startedMs = performance.now();
  await cluster.kill(leader);
  const news = new RegExp(
    `^Broker [123] has been the leader since .* in term \\d+, because the connection to broker ${leader} closed\\.$`,
  );
  await page.getByText(news).waitFor();
  const ms = performance.now() - startedMs;
  await page.close();
  return ms;
}
