// Goal: a page that consumes with a token continues when the token expires, and gets each record
// once. Method: headless Chromium and real brokers, behind a gateway that requires a login and
// accepts the test's short-lived tokens.
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type * as Full from '../../../src/client/browser.ts';
import { connect, Kafka } from '../../../src/client/index.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import { startHttpGateway, type HttpGateway } from '../../../src/gateway/http/server.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { scriptForBrowser } from '../../support/browser-bundle.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { authenticationOf } from '../../support/known-clients.ts';
import { recordingLogger, silentMeter } from '../../unit/gateway/broker.ts';

/** A token is renewed after half of its lifetime. The other half is a margin for slow machines. */
const LIFETIME_MS = 12_000;
const PAUSE_MS = 100;

describe.skipIf(chromiumPath === undefined)('a web page whose token expires', () => {
  const ends: (() => unknown)[] = [];
  let cluster: Awaited<ReturnType<typeof startCluster>>;
  let gateway: HttpGateway;
  let browser: Browser;

  beforeAll(async () => {
    cluster = await startCluster({ brokers: 1, topics: { renewed: 1, reconnected: 1, cookie: 1 } });
    const broker = await connect(cluster.url);
    ends.push(
      () => cluster[Symbol.asyncDispose](),
      () => broker.close(),
    );
    gateway = await startHttpGateway({
      listeners: [{ host: '127.0.0.1', port: 0, protocol: 'SASL_PLAINTEXT' }],
      broker,
      authentication: authenticationOf(
        {
          tokens: {
            short: { user: 'page', lifetimeMs: LIFETIME_MS },
            shorter: { user: 'page', lifetimeMs: LIFETIME_MS / 4 },
            long: { user: 'page' },
          },
        },
        systemClock,
      ),
      readiness: () => [],
      metricsText: () => Promise.resolve(''),
      clock: systemClock,
      logger: recordingLogger(),
      meter: silentMeter,
    });
    ends.push(() => gateway.close());
    browser = await chromium.launch({ executablePath: chromiumPath!, args: ['--no-sandbox'] });
    ends.push(() => browser.close());
  });
  afterAll(async () => {
    for (const end of ends.reverse()) await end();
  });

  async function openPage(): Promise<Page> {
    const page = await browser.newPage({ bypassCSP: true });
    await page.goto(`http://127.0.0.1:${gateway.address.port}/livez`);
    await page.addScriptTag({ content: await scriptForBrowser('browser', 'flotilla') });
    return page;
  }

  /**
   * Produces one record at a time until the `seenEnough` promise settles. Returns the values that
   * were produced.
   */
  async function produce(topic: string, seenEnough: Promise<unknown>): Promise<string[]> {
    const producer = new Kafka({ brokers: [cluster.url] }).producer();
    await producer.connect();
    const values: string[] = [];
    const end = new AbortController();
    void seenEnough.catch(() => undefined).finally(() => end.abort());
    while (!end.signal.aborted) {
      const value = `record ${values.length}`;
      await producer.send({ topic, messages: [{ value }] });
      values.push(value);
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
    await producer.disconnect();
    return values;
  }

  /**
   * Consumes the topic from a browser page. Stops once the consumer has connected `connections`
   * times and has requested `tokens` tokens.
   */
  async function read(task: {
    readonly topic: string;
    readonly token: string;
    readonly connections: number;
    readonly tokens: number;
    /**
     * If false, the page's `getToken` callback throws while the client is connected, so the token
     * cannot be renewed on an open connection.
     */
    readonly canRenew: boolean;
  }) {
    const page = await openPage();
    const url = `ws://127.0.0.1:${gateway.address.port}`;
    const seen = page.evaluate(
      async ({ topic, url, token, connections, tokens, canRenew }) => {
        const { Kafka } = (globalThis as unknown as { flotilla: typeof Full }).flotilla;
        let [asked, connected, isConnected] = [0, 0, false];
        const getToken = (): string => {
          if (isConnected && !canRenew) throw new Error('signed out');
          asked += 1;
          return token;
        };
        const consumer = new Kafka({ brokers: [url], getToken }).consumer();
        await consumer.connect();
        void (async () => {
          for await (const { kind } of consumer.status()) {
            isConnected = kind === 'connected';
            if (isConnected) connected += 1;
          }
        })();
        await consumer.subscribe({ topics: [topic], fromBeginning: true });
        const values: string[] = [];
        await new Promise<void>((resolve, reject) => {
          consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
          void consumer.run({
            eachMessage: async ({ message }) => {
              values.push(String(message.value));
              if (connected >= connections && asked >= tokens) resolve();
            },
          });
        });
        await consumer.disconnect();
        return { values, connected };
      },
      { url, ...task },
    );
    const [result, sent] = await Promise.all([seen, produce(task.topic, seen)]);
    await page.close();
    return { ...result, sent: sent.slice(0, result.values.length) };
  }

  it('renews the token on the open connection', async () => {
    // Read until the third token is requested. By then the first token has expired, so the
    // connection can only be open if the renewal worked.
    const task = { token: 'short', connections: 1, tokens: 3, canRenew: true };
    const { values, sent, connected } = await read({ topic: 'renewed', ...task });
    expect(values).toEqual(sent);
    expect(connected).toBe(1);
  });

  it('continues on a new connection if it could not renew the token', async () => {
    const task = { token: 'shorter', connections: 3, tokens: 3, canRenew: false };
    const { values, sent } = await read({ topic: 'reconnected', ...task });
    expect(values).toEqual(sent);
  });

  it('can log in with an HttpOnly cookie instead of passing a token when it connects', async () => {
    const page = await openPage();
    const seen = await page.evaluate(async (url) => {
      const { connect } = (globalThis as unknown as { flotilla: typeof Full }).flotilla;
      const before = await connect(url).catch((error: Error) => error.message);
      const headers = { authorization: 'Bearer long' };
      const { status } = await fetch('/v1/login', { method: 'POST', headers });
      const connection = await connect(url);
      const topics = await connection.describeTopics(['cookie']);
      await connection.close();
      const { document } = globalThis as unknown as { document: { cookie: string } };
      return { before, status, name: topics[0]?.name, cookie: document.cookie };
    }, `ws://127.0.0.1:${gateway.address.port}`);
    expect(seen).toMatchObject({ status: 200, name: 'cookie', cookie: '' });
    expect(seen.before).toContain('requires a login');
    await page.close();
  });
});
