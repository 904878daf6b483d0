// Goal: the client works in a real browser. Method: loads the browser bundles into headless
// Chromium and connects to real brokers that run in this process. The tests are skipped if Chromium
// is not installed (apt-get install chromium).
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type * as Full from '../../../src/client/browser.ts';
import type * as Core from '../../../src/client/core.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { scriptForBrowser } from '../../support/browser-bundle.ts';
import { chromiumPath } from '../../support/chromium.ts';

describe.skipIf(chromiumPath === undefined)('in Chromium', () => {
  let cluster: Awaited<ReturnType<typeof startCluster>>;
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    cluster = await startCluster({ brokers: 3, topics: { demo: 2, paid: 1, jobs: 1, typed: 1 } });
    browser = await chromium.launch({ executablePath: chromiumPath!, args: ['--no-sandbox'] });
    page = await browser.newPage({ bypassCSP: true });
    // Open a page on the broker's origin, so that the client runs with the same origin as the
    // console. This page's Content Security Policy forbids scripts, which is why `bypassCSP` is set
    // above.
    await page.goto(`${cluster.url.replace('ws:', 'http:')}/livez`);
    for (const [entry, name] of [['browser', 'flotilla'] as const, ['core', 'core'] as const]) {
      await page.addScriptTag({ content: await scriptForBrowser(entry, name) });
    }
  });
  afterAll(async () => {
    await browser?.close();
    await cluster?.[Symbol.asyncDispose]();
  });

  it('the client produces, consumes in a group and lists groups through the kafkajs-compatible API', async () => {
    const seen = await page.evaluate(async (brokers) => {
      const { Kafka, CompressionTypes } = (globalThis as unknown as { flotilla: typeof Full })
        .flotilla;
      const kafka = new Kafka({ brokers });
      const [producer, consumer, admin] = [
        kafka.producer(),
        kafka.consumer({ groupId: 'page' }),
        kafka.admin(),
      ];
      await Promise.all([producer.connect(), consumer.connect(), admin.connect()]);
      const messages = Array.from({ length: 50 }, (_, i) => ({
        key: `k${i % 5}`,
        value: `grüße ${i}`,
        headers: { from: 'a page' },
      }));
      await producer.send({ topic: 'demo', messages, compression: CompressionTypes.GZIP });
      await consumer.subscribe({ topics: ['demo'], fromBeginning: true });
      const values: string[] = [];
      let kind = '';
      await new Promise<void>((resolve) => {
        void consumer.run({
          eachMessage: async ({ message }) => {
            kind = Object.prototype.toString.call(message.value);
            values.push(`${String(message.value)} from ${String(message.headers['from'])}`);
            if (values.length === messages.length) resolve();
          },
        });
      });
      const { groups } = await admin.listGroups();
      await Promise.all([producer.disconnect(), consumer.disconnect(), admin.disconnect()]);
      return { values, kind, groups: groups.map(({ groupId }) => groupId) };
    }, cluster.urls as string[]);
    expect(seen.values.toSorted()).toEqual(
      Array.from({ length: 50 }, (_, i) => `grüße ${i} from a page`).toSorted(),
    );
    expect(seen.kind).toBe('[object Uint8Array]');
    expect(seen.groups).toContain('page');
  });

  it('the client aborts one transaction and commits another, and then reads only the committed record', async () => {
    const values = await page.evaluate(async (brokers) => {
      const kafka = new (globalThis as unknown as { flotilla: typeof Full }).flotilla.Kafka({
        brokers,
      });
      const producer = kafka.producer({ transactionalId: 'page' });
      await producer.connect();
      const aborted = await producer.transaction();
      await aborted.send({ topic: 'paid', messages: [{ value: 'aborted' }] });
      await aborted.abort();
      await producer.transaction(({ send }) =>
        send({ topic: 'paid', messages: [{ value: 'committed' }] }),
      );
      await producer.disconnect();
      for await (const { value } of kafka.read('paid')) return [String(value)];
      return [];
    }, cluster.urls as string[]);
    expect(values).toEqual(['committed']);
  });

  it('a share consumer processes records, retries a failed one, and sends it to the dead-letter topic', async () => {
    const seen = await page.evaluate(async (brokers) => {
      const kafka = new (globalThis as unknown as { flotilla: typeof Full }).flotilla.Kafka({
        brokers,
      });
      const producer = kafka.producer();
      await producer.connect();
      const messages = [{ value: 'good '.repeat(99) }, { value: 'bad' }];
      await producer.send({ topic: 'jobs', messages, compression: 1 });
      await producer.disconnect();
      const attempts: string[] = [];
      const worker = kafka.shareConsumer({ groupId: 'tabs', retryDelay: () => 0 });
      await worker.subscribe({ topics: ['jobs'] });
      await worker.run(async ({ value, attempt, reject }) => {
        attempts.push(`${String(value).split(' ')[0]} ${attempt}`);
        if (String(value) !== 'bad') return;
        if (attempt === 1) throw new Error('once more');
        await reject('never');
      });
      for await (const { value } of kafka.read('dlq.tabs')) {
        await worker.stop();
        return { attempts, letter: String(value) };
      }
      return undefined;
    }, cluster.urls as string[]);
    expect(seen).toEqual({ attempts: ['good 1', 'bad 1', 'bad 2'], letter: 'bad' });
  });

  it('a typed topic sends, consumes and builds a table', async () => {
    const seen = await page.evaluate(async (brokers) => {
      const { Kafka } = (globalThis as unknown as { flotilla: typeof Full }).flotilla;
      const orders = new Kafka({ brokers }).topic<{ item: string }>('typed');
      await orders.send({ key: 'änn', value: { item: 'thé' } });
      const table = orders.table();
      await table.ready;
      for await (const { key, value } of orders.consume({ groupId: 'ty', fromBeginning: true })) {
        await orders.close();
        return { key, value, latest: table.get('änn') };
      }
      return undefined;
    }, cluster.urls as string[]);
    expect(seen).toEqual({ key: 'änn', value: { item: 'thé' }, latest: { item: 'thé' } });
  });

  it('the minimal (core) client bundle produces and reads over one connection', async () => {
    const texts = await page.evaluate(async (url) => {
      const { connect, toBatch, fromBatches } = (globalThis as unknown as { core: typeof Core })
        .core;
      const connection = await connect(url);
      const records = toBatch([{ value: 'one' }, { key: 'k', value: 'two' }]);
      const where = { topic: 'demo', partition: 1 };
      const { baseOffset } = await connection.produce({
        ...where,
        acks: -1,
        timeoutMs: 5000,
        records,
      });
      const range = { offset: baseOffset, bytesMin: 1, bytesMax: 1e6, waitMsMax: 100 };
      const { batches } = await connection.fetch({ ...where, ...range });
      const read = await fromBatches(batches, baseOffset);
      await connection.close();
      return read.map(({ value }) => new TextDecoder().decode(value as Uint8Array));
    }, cluster.url);
    expect(texts).toEqual(['one', 'two']);
  });

  it('the minimal client bundle can describe a consumer group', async () => {
    const groupId = await page.evaluate(async (url) => {
      const connection = await (globalThis as unknown as { core: typeof Core }).core.connect(url);
      const { groups } = await connection.group<'describe'>({
        kind: 'describe',
        groupIds: ['none'],
      });
      await connection.close();
      return groups[0]!.groupId;
    }, cluster.url);
    expect(groupId).toBe('none');
  });

  it('a page whose origin is not allowed fails to connect with an error that names the allowed.origins setting', async () => {
    const server = createServer((_, response) => response.end('<!doctype html>'));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const origin = `http://localhost:${(server.address() as AddressInfo).port}`;
    const foreign = await browser.newPage({ bypassCSP: true });
    try {
      await foreign.goto(origin);
      await foreign.addScriptTag({ content: await scriptForBrowser('core', 'core') });
      const why = await foreign.evaluate(async (url) => {
        const { core } = globalThis as unknown as { core: typeof Core };
        return core.connect(url).then(String, String);
      }, cluster.url);
      expect(why).toContain(`allowed.origins probably lacks ${origin}`);
    } finally {
      await foreign.close();
      server.close();
    }
  });
});
