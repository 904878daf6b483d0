// Goal: the example shop in docs/examples/shop charges every order exactly once, even while its
// workers and brokers are killed. Its web page and its order lookup show the status of each order.
// Method: the example's programs run unchanged as child processes, against a build of the package.
import { build } from 'esbuild';
import { copySync, removeSync } from 'fs-extra/esm';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { chromium } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { ROOT } from '../../support/built-command.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { freePorts } from '../../support/free-ports.ts';
import { projectDirectory } from '../../support/project-directory.ts';
import { eventually } from '../../support/eventually.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';

const ORDERS = 400;
const CUSTOMERS = 40;

let directory: string;
let cluster: TestCluster;
let ports: { api: number; bank: number; page: number };
const children = new Set<ChildProcess>();

beforeAll(async () => {
  directory = await projectDirectory();
  copySync(join(ROOT, 'docs/examples/shop'), directory);
  const [api, bank, page] = await freePorts(3);
  ports = { api: api!, bank: bank!, page: page! };
  const config = { 'allowed.origins': `http://127.0.0.1:${page}` };
  cluster = await startCluster({ topics: { orders: 3, receipts: 3 }, config });
});

afterAll(async () => {
  for (const child of children) child.kill('SIGKILL');
  await cluster?.[Symbol.asyncDispose]();
  removeSync(directory);
});

function environment(port = 0): NodeJS.ProcessEnv {
  const BANK = `http://127.0.0.1:${ports.bank}`;
  return { ...process.env, BROKERS: cluster.urls.join(), BANK, PORT: String(port) };
}

function start(program: string, port?: number): ChildProcess {
  const options = { cwd: directory, env: environment(port), stdio: 'ignore' } as const;
  const child = spawn(process.execPath, [program], options);
  children.add(child);
  return child;
}

/** Retries with the same key until the order is accepted, as a shop's page would. */
async function order(id: string): Promise<void> {
  const customer = `c${Number(id) % CUSTOMERS}`;
  const body = JSON.stringify({ customer, product: `tea ${id}`, cents: 250 });
  for (;;) {
    const headers = { 'idempotency-key': id };
    const request = { method: 'POST', headers, body };
    const answer = await fetch(`http://127.0.0.1:${ports.api}/orders`, request).catch(() => null);
    if (answer?.status === 202) return;
    await sleep(100);
  }
}

async function charged(): Promise<string[]> {
  const answer = await fetch(`http://127.0.0.1:${ports.bank}`);
  return Object.keys((await answer.json()) as object);
}

it('the example shop charges every order once and shows it to its customer, even while workers and brokers are killed', async () => {
  start('bank.mjs', ports.bank);
  start('api.mjs', ports.api);
  const workers = [start('worker.mjs'), start('worker.mjs')];
  const ids = Array.from({ length: ORDERS }, (_, i) => String(i));
  const ordered = (async () => {
    for (const id of ids) {
      await order(id);
      await sleep(10);
    }
  })();
  await eventually(async () => expect((await charged()).length).toBeGreaterThan(20));
  workers[0]!.kill('SIGKILL');
  start('worker.mjs');
  const leader = await cluster.leaderOf('orders', 0);
  await cluster.kill(leader);
  await sleep(1000);
  await cluster.restart(leader);
  workers[1]!.kill('SIGKILL');
  await ordered;
  const inOrder = (some: string[]): string[] => some.toSorted((a, b) => Number(a) - Number(b));
  await eventually(async () => expect(inOrder(await charged())).toEqual(ids));

  const mine = ids.filter((id) => Number(id) % CUSTOMERS === 7);
  await eventually(async () => {
    const lookup = [join(directory, 'lookup.mjs'), 'c7'];
    const options = { env: environment(), timeout: WAIT_MS_MAX };
    const { stdout } = await promisify(execFile)(process.execPath, lookup, options);
    const lines = stdout.trim().split('\n').toSorted();
    expect(lines).toEqual(mine.map((id) => `${id} tea ${id} 2.5 paid`).toSorted());
  });
  if (chromiumPath !== undefined)
    expect(inOrder(await seenOnThePage('c7', mine.length))).toEqual(mine);
});

/**
 * Opens the shop's order page for a customer in Chromium, waits until it shows `count` orders, and
 * returns their ids.
 */
async function seenOnThePage(customer: string, count: number): Promise<string[]> {
  const { outputFiles } = await build({
    entryPoints: [join(directory, 'page.mjs')],
    bundle: true,
    format: 'esm',
    write: false,
  });
  const server = createServer(({ url }, response) => {
    const isScript = url === '/page.mjs';
    response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
    response.end(isScript ? outputFiles[0]!.text : readFileSync(join(directory, 'page.html')));
  }).listen(ports.page, '127.0.0.1');
  const browser = await chromium.launch({ executablePath: chromiumPath!, args: ['--no-sandbox'] });
  try {
    const page = await browser.newPage();
    const query = `customer=${customer}&brokers=${cluster.urls.join()}`;
    await page.goto(`http://127.0.0.1:${ports.page}/page.html?${query}`);
    await page
      .locator('li')
      .nth(count - 1)
      .waitFor({ timeout: WAIT_MS_MAX });
    return await page.locator('li').evaluateAll((lines) => lines.map(({ id }) => id));
  } finally {
    await browser.close();
    server.close();
  }
}
