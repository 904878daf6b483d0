// Goal: an operator moves leaderships from the console, a confirmation applies only what it showed,
// and the pages tell one story about a leader change. Method: real brokers whose leaders change
// while a dialog is open, and pages whose responses are held back.
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import type { RestartableBroker } from '../../../src/testing/restartable-broker.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { eventually } from '../../support/eventually.ts';
import { flotilla } from '../../support/run-command.ts';
import type { ConsoleCases } from './console.test.ts';
import { withHeldResponses } from './held-responses.ts';
import { mockView } from './mock-view.ts';

async function start(canWrite: boolean): Promise<TestCluster> {
  const cluster = await startCluster({ config: { 'console.writes': canWrite } });
  const placed = [1, 2, 3].map(() => [1, 2, 3]);
  await (cluster.brokers[0] as RestartableBroker).node!.broker.createTopic({
    name: 'orders',
    placed,
  });
  await cluster.ready();
  return cluster;
}

async function transfer(cluster: TestCluster, partition: number, to: number): Promise<void> {
  const client = await cluster.client();
  await eventually(() => client.transferLeadership({ topic: 'orders', partition }, nodeId(to)));
}

function leadersOf(cluster: TestCluster): Promise<number[]> {
  return Promise.all([0, 1, 2].map((partition) => cluster.leaderOf('orders', partition)));
}

async function chooseTarget(page: Page, broker: number): Promise<void> {
  await page.getByRole('button', { name: 'Move leadership' }).click();
  await page.getByRole('button', { name: `To broker ${broker}` }).press('Enter');
}

const confirmation = (page: Page) => page.getByRole('dialog').getByRole('button', { name: 'Move' });

export const cases: ConsoleCases = (rig) => {
  it('a leadership moves as the dialog showed, or not at all', async () => {
    await using cluster = await start(true);
    const page = await rig().open('/topics/orders/0', { url: cluster.url });
    const responses = await withHeldResponses(page);
    await chooseTarget(page, 2);
    await page.getByText('From broker 1 to broker 2: orders/0').waitFor();
    await rig().check(page);
    await confirmation(page).click();
    await page.getByText('because broker 1 transferred leadership to broker 2').waitFor();

    // The page has not heard that somebody else was faster, so only the leader can refuse.
    await chooseTarget(page, 1);
    responses.hold();
    await transfer(cluster, 0, 3);
    await confirmation(page).click();
    responses.release();
    await page.getByText('orders/0 has had another election in the meantime').waitFor();
    await page.getByText('orders/0 has changed since this dialog opened').waitFor();
    expect(await confirmation(page).isDisabled()).toBe(true);
    expect(await cluster.leaderOf('orders')).toBe(3);

    await page.keyboard.press('Escape');
    await cluster.stop(2);
    await page.getByRole('grid', { name: 'Replicas' }).getByText('offline').waitFor();
    await chooseTarget(page, 2);
    await page.getByText('The replica on broker 2 cannot lead').waitFor();
  });

  it('the preferred leaders are restored only if none of the listed partitions has changed', async () => {
    await using cluster = await start(true);
    for (const partition of [0, 1, 2]) await transfer(cluster, partition, 2);
    const page = await rig().open('/leaders', { url: cluster.urls[1]! });
    const responses = await withHeldResponses(page);
    await page.getByRole('button', { name: 'Restore 3 preferred leaders' }).click();
    await page.getByText('From broker 2 to broker 1: orders/0, orders/1 and orders/2').waitFor();
    responses.hold();
    await transfer(cluster, 2, 3);
    await confirmation(page).click();
    responses.release();
    await expect.poll(() => page.getByText('orders/2 has changed since').count()).toBe(2);
    expect(await leadersOf(cluster)).toEqual([2, 2, 3]);

    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Restore 3 preferred leaders' }).click();
    await page.getByText('From broker 3 to broker 1: orders/2').waitFor();
    await confirmation(page).click();
    await page.getByText('npx flotilla cluster balance').waitFor();
    expect(await leadersOf(cluster)).toEqual([1, 1, 1]);

    await cluster.stop(1);
    await page.getByText('3 leaderships cannot be restored now').waitFor();
    expect(await page.getByRole('button', { name: /^Restore/ }).count()).toBe(0);
  });

  it('a read-only console gives commands that move and restore the leaders of its cluster', async () => {
    await using cluster = await start(false);
    const page = await rig().open('/topics/orders/1', { url: cluster.url });
    const runShown = async (): Promise<string> => {
      const line = await page.getByRole('dialog').locator('code').innerText();
      return String((await flotilla(line.split(' ').slice(2))).stdout);
    };
    await chooseTarget(page, 3);
    expect(await runShown()).toBe('Broker 3 now leads orders/1.\n');
    await page.evaluate('location.hash = "/leaders"');
    await page.getByRole('button', { name: 'Restore 1 preferred leader' }).press('Enter');
    expect(await runShown()).toBe('Broker 1 now leads orders/1.\n');
    expect(await leadersOf(cluster)).toEqual([1, 1, 1]);
  });

  it('the headline and the history agree about a leader that is paused and resumed', async () => {
    await using cluster = await ClusterProcesses.start({
      settings: { 'auto.leader.rebalance.enable': false },
    });
    await cluster.createTopic('orders');
    const leader = await cluster.leaderOf({ topic: 'orders', partition: 0 });
    const page = await rig().open('/topics/orders/0', { url: cluster.urlsWithout(leader)[0]! });
    const history = page.locator('.leaderships li');
    await history.getByText(`Broker ${leader}`, { exact: true }).first().waitFor();
    cluster.signal(leader, 'SIGSTOP');
    const headline = page.getByText(new RegExp(`^Broker [^${leader}] has been the leader since`));
    const [, next, cause] = /^(Broker \d).*because (.*)$/.exec(await headline.innerText())!;
    expect(await history.first().innerText()).toMatch(new RegExp(`now\\s+${next}`));
    await page.getByText(`The history of broker ${leader} could not be read.`).waitFor();
    cluster.signal(leader, 'SIGCONT');
    await page.getByText('is missing.').waitFor({ state: 'detached' });
    expect((await history.allInnerTexts()).join().toLowerCase()).toContain(cause);
  });

  it('a partition without a leader is not also under-replicated, and a long name leaves its number visible', async () => {
    const name = 'a-very-long-topic-name.'.repeat(8);
    const page = await rig().open('/leaders', { viewport: { width: 360, height: 740 } });
    const partitions = [
      [null, 2, [1, 2, 3], { inSync: [] }],
      [1, 2, [1, 2, 3], { inSync: [1, 2] }],
    ];
    await mockView(page, '/v1/leaders', { topics: [{ name, partitions }] });
    await page.getByRole('button', { name: 'No leader 1' }).waitFor();
    await page.getByRole('button', { name: 'Under-replicated 1' }).waitFor();
    const cell = page.getByRole('grid', { name: 'Partitions' }).getByRole('gridcell').first();
    const [outer, text] = await Promise.all([
      cell.boundingBox(),
      cell.locator('bdi').boundingBox(),
    ]);
    expect(text!.x + text!.width).toBeLessThanOrEqual(outer!.x + outer!.width);
  });
};
