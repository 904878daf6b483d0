// Goal: a group member in a real browser drains a backlog on 100 kbit/s, and keeps its session.
// Method: headless Chromium reaches a real broker through a proxy whose connections share that rate.
// The backlog takes longer than the session timeout and the request timeout. The test is skipped if
// Chromium is not installed.
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { chromium } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import type * as Full from '../../../src/client/browser.ts';
import { Kafka } from '../../../src/client/index.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { scriptForBrowser } from '../../support/browser-bundle.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { HOST } from '../../support/free-ports.ts';

const TICK_MS = 100;
const BYTES_PER_TICK = 1250;
const RECORDS = 1000;

/** Like a kernel, the proxy takes whatever the broker sends, and passes it on slowly. */
async function startProxy(target: URL): Promise<number> {
  const unsent = new Map<Socket, Buffer>();
  const server = createServer((client) => {
    const broker = connect({ host: target.hostname, port: Number(target.port) });
    unsent.set(client, Buffer.alloc(0));
    client.pipe(broker);
    broker.on('data', (bytes: Buffer) => {
      if (unsent.has(client)) unsent.set(client, Buffer.concat([unsent.get(client)!, bytes]));
    });
    const end = (): void => {
      unsent.delete(client);
      client.destroy();
      broker.destroy();
    };
    for (const socket of [client, broker]) socket.on('error', end).on('close', end);
  });
  const timer = setInterval(() => {
    const waiting = [...unsent].filter(([, bytes]) => bytes.length > 0);
    const share = Math.floor(BYTES_PER_TICK / waiting.length);
    for (const [client, bytes] of waiting) {
      client.write(bytes.subarray(0, share));
      unsent.set(client, bytes.subarray(share));
    }
  }, TICK_MS);
  onTestFinished(() => {
    clearInterval(timer);
    server.close();
  });
  await new Promise<void>((resolve) => server.listen(0, HOST, resolve));
  return (server.address() as AddressInfo).port;
}

it.skipIf(chromiumPath === undefined)(
  'a member in Chromium drains a backlog on 100 kbit/s without losing its session',
  { timeout: 300_000 },
  async () => {
    await using cluster = await startCluster({ brokers: 1, topics: { backlog: 2 } });
    await using kafka = new Kafka({ brokers: cluster.urls });
    const [producer, admin] = [kafka.producer({ lingerMs: 1 }), kafka.admin()];
    await Promise.all([producer.connect(), admin.connect()]);
    const messages = Array.from({ length: RECORDS }, () => ({ value: 'x'.repeat(1000) }));
    await producer.send({ topic: 'backlog', messages });

    const port = await startProxy(new URL(cluster.url));
    const browser = await chromium.launch({
      executablePath: chromiumPath!,
      args: ['--no-sandbox'],
    });
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ bypassCSP: true });
    await page.goto(`http://${HOST}:${port}/livez`);
    await page.addScriptTag({ content: await scriptForBrowser('browser', 'flotilla') });
    const seen = await page.evaluate(
      async ({ url, count }) => {
        const { flotilla } = globalThis as unknown as { flotilla: typeof Full };
        const counts = { records: 0, joins: 0, warnings: [] as string[] };
        const consumer = new flotilla.Kafka({
          brokers: [url],
          logCreator: () => (entry) => counts.warnings.push(entry.log.message),
        }).consumer({ groupId: 'page' });
        consumer.on(consumer.events.GROUP_JOIN, () => void (counts.joins += 1));
        await consumer.connect();
        await consumer.subscribe({ topic: 'backlog', fromBeginning: true });
        await new Promise<void>((resolve) => {
          void consumer.run({
            eachMessage: async () => {
              if ((counts.records += 1) === count) resolve();
            },
          });
        });
        await consumer.disconnect();
        return counts;
      },
      { url: `ws://${HOST}:${port}`, count: RECORDS },
    );
    expect(seen).toEqual({ records: RECORDS, joins: 1, warnings: [] });
    const [committed] = await admin.fetchOffsets({ groupId: 'page', topics: ['backlog'] });
    expect(committed!.partitions.map(({ offset }) => offset)).toEqual(['500', '500']);
  },
);
