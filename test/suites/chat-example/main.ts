/**
 * Runs the unmodified example docs/examples/chat in Chromium. While a chat reply is streaming, the
 * test reloads the page, kills the broker in use, and kills the application server. The page must
 * still end up with exactly the expected text.
 */
import { copySync, removeSync } from 'fs-extra/esm';
import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { chromium } from 'playwright-core';
import { ROOT } from '../../support/built-command.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { freePorts } from '../../support/free-ports.ts';
import { projectDirectory } from '../../support/project-directory.ts';

const sentences = Array.from({ length: 80 }, (_, i) => `This is sentence ${i + 1} of 80. `);
const EXPECTED = `You asked: Why 😀?\n${sentences.join('')}`;

assert.ok(chromiumPath, 'This suite needs Chromium (apt-get install chromium).');
const directory = await projectDirectory();
copySync(join(ROOT, 'docs/examples/chat'), directory);
const [port, fallbackPort] = await freePorts(2);
await using cluster = await ClusterProcesses.format({ brokers: 3 });
cluster.startAll();
await cluster.waitReady();

// The test has to kill the broker that the application server is using, but the server picks its
// broker at random. So the server can reach broker 2 only through this proxy, which starts
// listening just before the kill. Until then, the server has to use broker 1.
const fallback = createServer((client) => {
  pipeline(
    client,
    connect(Number(new URL(cluster.urls[1]!).port), '127.0.0.1'),
    client,
    () => undefined,
  );
}).unref();
const brokers = `${cluster.urls[0]},127.0.0.1:${fallbackPort}`;

async function startServer(): Promise<ChildProcess> {
  const env = { ...process.env, FLOTILLA_BROKERS: brokers, PORT: String(port) };
  const child = spawn(process.execPath, ['server.mjs'], {
    cwd: directory,
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(child.stdout, 'data', { signal: AbortSignal.timeout(60_000) });
  return child;
}

await using browser = await chromium.launch({
  executablePath: chromiumPath,
  args: ['--no-sandbox'],
});
let server = await startServer();
try {
  const page = await browser.newPage();
  page.setDefaultTimeout(60_000);
  const article = page.locator('article');
  /** Waits for more text than the page has now, and checks that the response is still incomplete. */
  const expectProgress = async (step: string): Promise<void> => {
    const before = (await article.textContent())!.length;
    await page
      .getByText(EXPECTED.slice(0, before + 30))
      .or(page.getByText('Done'))
      .first()
      .waitFor();
    const text = (await article.textContent())!;
    assert.ok(
      EXPECTED.startsWith(text) && text !== EXPECTED,
      `After ${step}, the page has: ${text}`,
    );
    console.log(`${text.length} of ${EXPECTED.length} characters after ${step}`);
  };
  await page.goto(`http://127.0.0.1:${port}`);
  await page.getByLabel('Prompt').fill('Why 😀?');
  await page.getByRole('button', { name: 'Send' }).click();
  await page.waitForURL(/id=/);
  await expectProgress('the start');
  await page.reload();
  await expectProgress('a reload');

  await once(fallback.listen(fallbackPort, '127.0.0.1'), 'listening');
  await cluster.kill9(1);
  await expectProgress('killing the broker');

  server.kill('SIGKILL');
  await page.getByText('Reconnecting').waitFor();
  server = await startServer();
  await expectProgress('killing the application server');
  await page.getByText('Done').waitFor();
  assert.equal(await article.textContent(), EXPECTED);

  // Check that the stream stored on the brokers has the same text, and that the restarted
  // application server took over the stream from the killed one.
  const name = encodeURIComponent(`chat/${new URL(page.url()).searchParams.get('id')}`);
  const stored = await fetch(`${cluster.urls[1]!.replace('ws:', 'http:')}/v1/stream/${name}`);
  const messages = (await stored.json()) as (string | { type: string })[];
  assert.equal(messages.filter((message) => typeof message === 'string').join(''), EXPECTED);
  assert.ok(messages.filter((one) => typeof one === 'object' && one.type === 'claim').length >= 2);
  console.log('The final text is exact.');
} finally {
  server.kill('SIGKILL');
  removeSync(directory);
}
