/**
 * Serves the web page of a sample project, opens it in Chromium, and checks that it can produce a
 * record to a test cluster and read it back.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { chromium } from 'playwright-core';
import { startCluster } from '../../../src/testing/index.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { freePorts } from '../../support/free-ports.ts';
import type { Project } from './project.ts';

const HOST = '127.0.0.1';
const PAGE_MS_MAX = 120_000;

export async function checkStaticPage(directory: string): Promise<void> {
  const [port] = await freePorts(1);
  const server = createServer((request, response) => {
    const { pathname } = new URL(request.url!, `http://${HOST}`);
    const type = pathname.endsWith('.js') ? 'text/javascript' : 'text/html';
    readFile(join(directory, pathname === '/' ? 'index.html' : pathname)).then(
      (bytes) => response.writeHead(200, { 'content-type': type }).end(bytes),
      () => response.writeHead(404).end(),
    );
  });
  await once(server.listen(port, HOST), 'listening');
  try {
    await checkPage(port!);
  } finally {
    server.close();
  }
}

export async function checkNextPage({ directory, env }: Project): Promise<void> {
  const [port] = await freePorts(1);
  const args = ['start', '--hostname', HOST, '--port', String(port)];
  const server = spawn('next', args, {
    cwd: directory,
    env,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  try {
    const deadline = Date.now() + PAGE_MS_MAX;
    const signal = AbortSignal.timeout(PAGE_MS_MAX);
    const isUp = () =>
      fetch(`http://${HOST}:${port}/missing`, { signal }).then(Boolean, () => false);
    while (Date.now() < deadline && !(await isUp())) await sleep(200);
    await checkPage(port!);
  } finally {
    server.kill();
  }
}

/**
 * Opens the sample page in Chromium, and waits until the page displays the record that it has
 * produced and read back.
 */
async function checkPage(port: number): Promise<void> {
  if (chromiumPath === undefined) throw new Error('Install Chromium, or set CHROMIUM_PATH.');
  const origin = `http://${HOST}:${port}`;
  const config = { 'allowed.origins': origin };
  await using cluster = await startCluster({ brokers: 1, topics: { demo: 1 }, config });
  await using browser = await chromium.launch({ executablePath: chromiumPath });
  const page = await browser.newPage();
  page.setDefaultTimeout(PAGE_MS_MAX);
  page.on('pageerror', (error) => console.error(error));
  await page.goto(`${origin}/?broker=${cluster.url}`);
  await page.getByText('read hello').waitFor();
}
