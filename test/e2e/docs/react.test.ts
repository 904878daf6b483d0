// Goal: the page of docs/guides/react.md shows the right rows, whatever happens to its login or its
// broker. Method: the guide's program with React's development build, in which StrictMode runs each
// effect twice. It runs in Chromium, with three broker processes, and the test is its backend.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { build } from 'esbuild';
import { chromium } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { Kafka } from '../../../src/client/index.ts';
import { ROOT } from '../../support/built-command.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { codeBlocks } from '../../support/code-blocks.ts';
import { urlForUsers } from '../cluster/both-protocols.ts';
import { startWithTokens } from './token-cluster.ts';

const require = createRequire(import.meta.url);

async function bundleGuide(): Promise<string> {
  const [{ code } = { code: '' }] = codeBlocks(
    readFileSync(join(ROOT, 'docs/guides/react.md'), 'utf8'),
  );
  const { outputFiles } = await build({
    // The page comes from a broker, so the address can be a path.
    stdin: { contents: code.replace(/wss:[^']+/, '/'), loader: 'jsx', resolveDir: ROOT },
    alias: {
      'react-dom/client': require.resolve('react-dom/client'),
      'react/jsx-runtime': require.resolve('react/jsx-runtime'),
      'flotilla/client/light': join(ROOT, 'src/client/light.ts'),
    },
    tsconfigRaw: {},
    jsx: 'automatic',
    bundle: true,
    write: false,
  });
  return outputFiles[0]!.text;
}

it.skipIf(chromiumPath === undefined)(
  "the guide's page shows the right rows through changed grants and users, a 502, a killed broker, an open transaction and a trim",
  async () => {
    // Short logins make the page ask for tokens. A short token could expire before it is checked.
    const { cluster, sign } = await startWithTokens(3, { 'connections.max.reauth.ms': 5000 });
    await using kafka = new Kafka({ brokers: cluster.urls, logLevel: 0 });
    const producer = kafka.producer();
    await producer.connect();
    const write = (...keys: string[]) =>
      producer.send({ topic: 'orders', messages: keys.map((key) => ({ key, value: key })) });
    await write('ann/1', 'bob/1', 'team/1');

    const browser = await chromium.launch({
      executablePath: chromiumPath!,
      args: ['--no-sandbox'],
    });
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ bypassCSP: true });
    const errors: Error[] = [];
    page.on('pageerror', (error) => errors.push(error));
    const sockets: { url(): string; isClosed(): boolean }[] = [];
    page.on('websocket', (socket) => sockets.push(socket));
    const open = () => sockets.filter((socket) => !socket.isClosed());
    const backend = { status: 502, user: 'shop', prefixes: ['ann/'] };
    await page.route('**/api/*', async (route) => {
      const url = route.request().url();
      if (url.endsWith('login')) backend.status = 200;
      if (url.endsWith('logout')) backend.status = 401;
      const { status, user, prefixes } = backend;
      await route.fulfill({
        status,
        body: status === 200 ? await sign(prefixes, user) : 'No.',
      });
    });
    await page.goto(`${urlForUsers(cluster.place(1)).replace('ws:', 'http:')}/livez`);
    await page.evaluate("document.body.append(document.createElement('main'))");
    await page.addScriptTag({ content: await bundleGuide() });
    const shows = (...texts: string[]) =>
      expect
        .poll(async () => (await page.locator('main > *').allTextContents()).sort())
        .toEqual(texts.sort());
    const listOf = (...rows: string[]) => [`Orders: ${rows.length}`, ...rows, 'Log out'];

    await shows('Offline', 'Log out');
    backend.status = 401;
    await shows('Log in');
    await page.click('button');
    await shows(...listOf('ann/1'));
    backend.prefixes = ['ann/', 'team/'];
    await shows(...listOf('ann/1', 'team/1'));
    // Another tab logs in.
    Object.assign(backend, { user: 'outlet', prefixes: ['bob/'] });
    await shows(...listOf('bob/1'));

    backend.status = 502;
    await shows('Offline', ...listOf('bob/1'));
    await write('ann/2', 'bob/2');
    backend.status = 200;
    await page.evaluate("dispatchEvent(new Event('online'))");
    await shows(...listOf('bob/1', 'bob/2'));

    await expect.poll(() => open().length).toBe(1);
    const used = cluster.places.find((place) => open()[0]!.url().startsWith(urlForUsers(place)));
    await cluster.kill9(used!.nodeId);
    await write('bob/3');
    await shows(...listOf('bob/1', 'bob/2', 'bob/3'));

    await page.click('button');
    await shows('Log in');
    await expect.poll(open).toEqual([]);
    Object.assign(backend, { user: 'shop', prefixes: ['ann/'] });
    const other = kafka.producer({ transactionalId: 'other' });
    await other.connect();
    const transaction = await other.transaction();
    await transaction.send({ topic: 'orders', messages: [{ key: 'ann/3', value: 'ann/3' }] });
    await page.click('button');
    await shows('Log out');
    await transaction.commit();
    await shows(...listOf('ann/1', 'ann/2', 'ann/3'));

    const admin = kafka.admin();
    await admin.connect();
    const partitions = [0, 1, 2].map((partition) => ({ partition, offset: '-1' }));
    await admin.deleteTopicRecords({ topic: 'orders', partitions });
    await shows(...listOf());
    await write('ann/4');
    await shows(...listOf('ann/4'));
    expect(errors).toEqual([]);
  },
);
