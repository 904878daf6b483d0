// Goal: the page of the browser guide gets each of its user's records once, beside 2,000 other
// readers and through the death of its broker. Method: the guide's program in Chromium, with a
// signed token, and three broker processes. The test is skipped if Chromium is not installed.
import { readFileSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { Kafka } from '../../../src/client/index.ts';
import { scriptForBrowser } from '../../support/browser-bundle.ts';
import { chromiumPath } from '../../support/chromium.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { eventually } from '../../support/eventually.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';
import { urlForUsers } from '../cluster/both-protocols.ts';
import { startWithTokens } from './token-cluster.ts';

const OTHERS = 2000;
const PARTITIONS = 3;

/** Connects the page to broker 1, and returns the lines that it logs. */
async function openPage(cluster: ClusterProcesses, token: string): Promise<string[]> {
  const browser = await chromium.launch({ executablePath: chromiumPath!, args: ['--no-sandbox'] });
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ bypassCSP: true });
  const lines: string[] = [];
  page.on('console', (message) => {
    if (message.text().startsWith('customer-')) lines.push(message.text());
  });
  await page.route('**/api/broker-token', (route) => route.fulfill({ body: token }));
  await page.goto(`${cluster.place(2).url.replace('ws:', 'http:')}/livez`);
  await page.addScriptTag({ content: await scriptForBrowser('light', 'flotilla') });
  const guide = readFileSync(new URL('../../../docs/guides/browsers.md', import.meta.url), 'utf8');
  const [, program] = /```js\n(const kafka[^]*?)```/.exec(guide)!;
  const content = `const { Kafka } = flotilla;\n${program!.replace(/wss:[^']+/, urlForUsers(cluster.place(1)))}`;
  await page.addScriptTag({ type: 'module', content });
  return lines;
}

async function follow(kafka: Kafka, user: string): Promise<string[]> {
  const lines: string[] = [];
  const loop = kafka.read('orders', { keyPrefix: `${user}/` });
  void (async () => {
    for await (const { key, value } of loop) lines.push(`${String(key)} ${String(value)}`);
  })();
  await loop.ready;
  return lines;
}

it.skipIf(chromiumPath === undefined)(
  "the guide's page gets each of its user's records once, beside 2,000 readers and through a killed broker",
  async () => {
    const { cluster, sign } = await startWithTokens(PARTITIONS);
    const token = await sign(['customer-17/']);
    const kafka = new Kafka({
      brokers: cluster.urls,
      logLevel: 0,
      connectionTimeout: WAIT_MS_MAX,
      retry: { retries: Infinity },
    });
    onTestFinished(() => kafka.close());
    const users = [
      'customer-17',
      ...Array.from({ length: OTHERS }, (_, n) => `customer-${100 + n}`),
    ];
    const expected = users.map((): string[] => []);
    const producer = kafka.producer();
    await producer.connect();
    const write = async (round: number): Promise<void> => {
      const partition = round % PARTITIONS;
      const messages = users.map((user) => ({ partition, key: `${user}/${round}`, value: 'tea' }));
      for (const [at, { key }] of messages.entries()) expected[at]!.push(`${key} tea`);
      await producer.send({ topic: 'orders', messages });
    };
    await write(0);
    const received = [await openPage(cluster, token)];
    while (received.length < users.length) {
      const next = users.slice(received.length, received.length + 50);
      received.push(...(await Promise.all(next.map((user) => follow(kafka, user)))));
    }
    const expectAll = () =>
      eventually(() => expect(received.map((lines) => lines.toSorted())).toEqual(expected), 500);
    await write(1);
    await expectAll();
    await Promise.all([write(2), cluster.kill9(1), write(3), write(4)]);
    await expectAll();
    for (const round of [5, 6, 7]) await write(round);
    await expectAll();

    const metrics = await (
      await fetch(`${cluster.place(2).url.replace('ws:', 'http:')}/metrics`)
    ).text();
    expect(metrics).toMatch(/flotilla_limit_usage_ratio\{[^}]*limit="subscriptions"[^}]*\} 0\.0\d/);
  },
);
