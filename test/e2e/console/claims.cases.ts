// Goal: a page says "none" or gives a count only if it knows. Method: real brokers, some of which
// are down, and views that never arrive.
import { expect, it } from 'vitest';
import { decodeClientFrame } from '../../../src/protocol/client-frame.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { produceText } from '../../support/text-records.ts';
import type { ConsoleCases } from './console.test.ts';
import { mockView } from './mock-view.ts';

export const cases: ConsoleCases = (rig) => {
  it.each([
    ['that the consumer creates', { orders: 1 }],
    ['that already exists', { orders: 1, 'my-dlq': 2 }],
  ])('the dead letters in a parkIn topic %s are shown', async (_, topics) => {
    await using cluster = await startCluster({ brokers: 1, topics });
    await produceText(await cluster.client(), 'orders', ['a', 'b', 'c']);
    await using consumer = cluster.kafka({ logLevel: 0 }).consumer({ groupId: 'shop' });
    await consumer.connect();
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
    await consumer.run({
      retryLater: { delays: [10], parkIn: 'my-dlq' },
      eachMessage: () => Promise.reject(new Error('The shop is closed.')),
    });
    const client = await cluster.client();
    await expect
      .poll(async () => {
        const [topic] = await client.describeTopics(['my-dlq']);
        const ends = topic!.partitions.map(({ partition }) =>
          client.listOffsets({ topic: 'my-dlq', partition, at: { kind: 'latest' } }),
        );
        return (await Promise.all(ends)).reduce((sum, { offset = 0 }) => sum + offset, 0);
      })
      .toBe(3);
    const page = await rig().open('/', { url: cluster.url });
    const warning = page.getByRole('listitem').filter({ hasText: '3 dead letters in my-dlq.' });
    await warning.getByRole('link').click();
    await page.getByRole('list', { name: 'Dead letters' }).getByText('orders/0/2').waitFor();
    await page.getByText('group dead-letters list shop --topic my-dlq').waitFor();
  });

  it('with two brokers down, no page claims that there is nothing', async () => {
    await using cluster = await startCluster({ topics: { orders: 3 } });
    const producer = cluster.kafka().producer({ transactionalId: 'pay' });
    await producer.connect();
    await (await producer.transaction()).abort();
    await producer.disconnect();
    // This creates the topic of the group coordinators.
    await (await cluster.client()).findCoordinator('shop');
    await Promise.all([cluster.kill(2), cluster.kill(3)]);
    const page = await rig().open('/transactions', { url: cluster.url });
    await page.getByText('It is not known whether any transactions are open.').waitFor();
    expect(await page.innerText('main')).not.toContain('0 transactions');
    await page.evaluate('location.hash = "/"');
    await page.getByText('on 1 of 3 brokers').waitFor();
    expect(await page.innerText('main')).not.toMatch(/No writes|^0 records/m);
    await page.evaluate('location.hash = "/groups/shop"');
    await page
      .getByText('The history of broker 2 and broker 3 could not be read.')
      .first()
      .waitFor();
    expect(await page.innerText('main')).not.toMatch(/There is no/);
  });

  it('the pages claim nothing while their views have not arrived', async () => {
    const page = await rig().open('/');
    await page.routeWebSocket(/./, (socket) => {
      const broker = socket.connectToServer();
      socket.onMessage((message) => {
        const { watch } = decodeClientFrame(message as Buffer);
        if (!watch || /^\/v1\/cluster|\/raft$/.test(watch.path!)) broker.send(message);
      });
    });
    await page.reload();
    await page.getByRole('heading', { name: 'Moving partitions' }).waitFor();
    expect(await page.innerText('main')).not.toMatch(/None|No |\b0 records|0 of 0/);
    await page.evaluate('location.hash = "/topics/__cluster_metadata/0"');
    await page.locator('.leaderships').getByText('now').waitFor();
  });

  it('the overview shows a quoted command as code', async () => {
    const page = await rig().open('/');
    const view = await (await fetch(new URL('/v1/cluster', page.url()))).json();
    const { health } = view as { health: object };
    const reasons = ['The disk is full; `topic trim` says what it would free.'];
    await mockView(page, '/v1/cluster', {
      ...(view as object),
      health: { ...health, isHealthy: false, reasons },
    });
    await page.locator('code').getByText('topic trim').waitFor();
  });

  it('an address with a stray percent sign opens without an error', async () => {
    const page = await rig().open('/access/100%');
    await page.getByRole('heading', { name: '100%' }).waitFor();
    expect(rig().errorsOf(page)).toEqual([]);
  });
};
