// Goal: behind nginx with the manual's configuration, every kind of client works across a restart.
// Behind nginx's defaults, each works or fails visibly.
// Method: two real nginx processes in front of three broker processes, and a headless Chromium. The
// configuration and the SSE example are read from the manual, and only their addresses are replaced.
import { readFileSync } from 'node:fs';
import { chromium, type Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Kafka, logLevel } from '../../../src/client/index.ts';
import { ROOT } from '../../support/built-command.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { codeBlocks } from '../../support/code-blocks.ts';
import { eventually } from '../../support/eventually.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { eventsOf } from '../../support/http-data.ts';
import { hasNginx, startNginx } from '../../support/nginx.ts';
import { flotilla } from '../../support/run-command.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';

const ORDERS = '/v1/topics/orders/records';
const LARGE = '/v1/topics/large/records';
const LARGE_RECORDS = 12;
const TEXT = { 'Content-Type': 'text/plain' };
const SSE = { Accept: 'text/event-stream' };

function blockOf(page: string, language: string): string {
  const blocks = codeBlocks(readFileSync(`${ROOT}${page}`, 'utf8'));
  return blocks.filter((block) => block.language === language).at(-1)!.code;
}

async function post(url: string, body: string): Promise<void> {
  const response = await fetch(url, { method: 'POST', body, headers: TEXT });
  expect(response.ok, await response.text()).toBe(true);
}

const canRun = hasNginx && chromiumPath !== undefined;
if (!canRun) console.warn('Proxies are not tested: that needs nginx and Chromium.');

describe.skipIf(!canRun)('behind nginx', () => {
  const started: AsyncDisposable[] = [];
  let cluster: ClusterProcesses;
  let browser: Browser;
  /** The URLs of the two proxies. */
  let manual: string;
  let defaults: string;

  beforeAll(async () => {
    const [manualPort, defaultsPort] = (await freePorts(2)) as [number, number];
    [manual, defaults] = [`http://${HOST}:${manualPort}`, `http://${HOST}:${defaultsPort}`];
    const [name, value] = blockOf('docs/operate/listeners.md', 'yaml').trim().split(': ');
    const advertised = value!.replace('flotilla.example.org:80', `${HOST}:${manualPort}`);
    cluster = await ClusterProcesses.start({
      brokers: 3,
      settings: { [name!]: advertised, 'http.keep.alive.timeout.ms': 620_000 },
    });
    started.push(cluster);
    const broker = (id: number): string => `${HOST}:${cluster.place(id).httpPort}`;
    const documented = blockOf('docs/operate/listeners.md', 'nginx')
      .replaceAll(/10\.0\.0\.(\d):8080/g, (_, id: string) => broker(Number(id)))
      .replace('listen 80', `listen ${HOST}:${manualPort}`);
    started.push(await startNginx(documented, manualPort));
    const minimal = `server { listen ${HOST}:${defaultsPort}; location / { proxy_pass http://${broker(1)}; } }`;
    started.push(await startNginx(minimal, defaultsPort));
    browser = await chromium.launch({ executablePath: chromiumPath!, args: ['--no-sandbox'] });
    started.push(browser);
    for (const topic of ['orders', 'large']) {
      await cluster.ask((client) => client.createTopic({ name: topic }));
    }
    // JSON needs six bytes for each of these characters, so the export exceeds all socket buffers.
    for (let i = 0; i < LARGE_RECORDS; i += 1) await post(manual + LARGE, '\u0001'.repeat(1e6));
  });
  afterAll(async () => {
    for (const each of started.reverse()) await each[Symbol.asyncDispose]();
  });

  async function openConsole(url: string) {
    const page = await browser.newPage();
    page.setDefaultTimeout(WAIT_MS_MAX);
    await page.goto(url);
    return page;
  }

  it('a broker keeps idle connections open for http.keep.alive.timeout.ms', async () => {
    const { headers } = await fetch(`http://${HOST}:${cluster.place(1).httpPort}/livez`);
    expect(headers.get('keep-alive')).toBe('timeout=620');
  });

  it('with its defaults, the console, WebSocket clients and exports fail visibly', async () => {
    await using page = await openConsole(defaults);
    await page.getByRole('alert').waitFor();
    const { code, stderr } = await flotilla([
      'topic',
      'list',
      '--broker',
      defaults.replace('http', 'ws'),
    ]);
    expect([code, stderr]).toEqual([1, expect.stringContaining('A proxy removed the Upgrade')]);
    const response = await fetch(`${defaults}${LARGE}?until=now`);
    expect([response.status, await response.text()]).toEqual([
      505,
      expect.stringContaining('proxy_http_version 1.1'),
    ]);
  });

  it("under a path prefix, the manual's location works, and one with a slash redirects", async () => {
    const page = 'docs/operate/listeners.md';
    const [, location] = /write `(location .*?)`/.exec(readFileSync(ROOT + page, 'utf8'))!;
    const [port, slashPort] = (await freePorts(2)) as [number, number];
    await using own = await ClusterProcesses.start({
      brokers: 1,
      settings: {
        'default.replication.factor': 1,
        'http.path.prefix': '/flotilla',
        'advertised.http.listeners': `HTTP://${HOST}:${port}`,
      },
    });
    const proxy = (line: string, at: number) =>
      startNginx(
        blockOf(page, 'nginx')
          .replaceAll(/10\.0\.0\.\d:8080/g, `${HOST}:${own.place(1).httpPort}`)
          .replace('listen 80', `listen ${HOST}:${at}`)
          .replace('location / {', line),
        at,
      );
    await using _documented = await proxy(location!, port);
    await using _withSlash = await proxy('location /flotilla/ {', slashPort);
    await using kafka = new Kafka({
      brokers: [`ws://${HOST}:${port}/flotilla`],
      logLevel: logLevel.NOTHING,
    });
    await kafka.admin().createTopics({ topics: [{ topic: 'news' }], timeout: WAIT_MS_MAX });
    await kafka.topic('news').send({ value: 1 });
    expect((await kafka.topic('news').read().next()).value).toMatchObject({ value: 1 });
    const { status } = await fetch(`http://${HOST}:${slashPort}/flotilla`, { redirect: 'manual' });
    expect(status).toBe(301);
  });

  it('clients continue after all brokers are killed, and no truncated export looks complete', async () => {
    const page = await openConsole(manual);
    const live = page.getByRole('banner').getByText('Live');
    await live.waitFor();
    // A write from a page has an Origin header, which must match the Host header.
    const put = `fetch('/v1/stream/chat', { method: 'PUT', body: 'created ' }).then((r) => r.status)`;
    await eventually(async () => expect([200, 201]).toContain(await page.evaluate(put)));

    const followers: string[][] = [];
    for (const url of [manual, defaults]) {
      const values: string[] = [];
      const follower = await browser.newPage();
      await follower.goto(url);
      follower.on('console', (message) => message.type() === 'log' && values.push(message.text()));
      const opened = follower.waitForResponse((response) => response.url().includes(ORDERS));
      const example = blockOf('docs/guides/http.md', 'js').replace(
        'http://127.0.0.1:8081/v1/topics/snacks/records',
        url + ORDERS,
      );
      await follower.evaluate(`{ ${example} }`);
      await opened;
      followers.push(values);
    }
    const kafka = new Kafka({
      brokers: [manual.replace('http', 'ws')],
      logLevel: logLevel.NOTHING,
    });
    const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'shop' })];
    started.push({
      [Symbol.asyncDispose]: async () =>
        void (await Promise.all([producer.disconnect(), consumer.disconnect()])),
    });
    const consumed = new Set<string>();
    await Promise.all([producer.connect(), consumer.connect()]);
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ message }) => void consumed.add(String(message.value)),
    });
    const produce = async (values: string[]): Promise<void> => {
      await producer.send({ topic: 'orders', messages: [{ value: values.at(-1)! }] });
      await expect.poll(() => [[...consumed], ...followers]).toEqual([values, values, values]);
    };
    await produce(['before']);
    const streamReaders = [];
    for (const url of [manual, defaults]) {
      const events = eventsOf(await fetch(`${url}/v1/stream/chat?offset=-1&live=sse`));
      const { value: first } = await events.next();
      expect(first!.data).toBe('created ');
      streamReaders.push({ url, id: first!.id! });
      await events.return(undefined);
    }
    const lines = await fetch(`${manual}${LARGE}?until=now`);
    const events = await fetch(`${defaults}${LARGE}?until=now`, { headers: SSE });

    await cluster.kill9All();
    await expect(lines.text()).rejects.toThrow('terminated');
    expect(await events.text().catch(() => '')).not.toContain('event: end');
    await page.getByRole('alert').waitFor();
    // Stay down until a browser has received a 502, after which a plain EventSource gives up.
    const follower = browser.contexts().at(-1)!.pages()[0]!;
    await follower.waitForResponse((response) => response.status() === 502, {
      timeout: WAIT_MS_MAX,
    });
    cluster.startAll();
    await cluster.waitReady();

    await produce(['before', 'after']);
    await live.waitFor();
    await post(`${manual}/v1/stream/chat`, 'appended');
    for (const { url, id } of streamReaders) {
      const headers = { 'Last-Event-ID': id };
      const resumed = eventsOf(
        await fetch(`${url}/v1/stream/chat?offset=-1&live=sse`, { headers }),
      );
      let { value: event } = await resumed.next();
      while (event!.event !== 'data') event = (await resumed.next()).value;
      expect(event!.data).toBe('appended');
      await resumed.return(undefined);
      expect(await (await fetch(`${url}/v1/stream/chat`)).text()).toBe('created appended');
    }
    const exported = await (await fetch(`${manual}${LARGE}?until=now`)).text();
    expect(exported.trimEnd().split('\n')).toHaveLength(LARGE_RECORDS);
  });
});
