// Goal: the console keeps reconnecting for as long as its page is open.
// Method: connects the console to the shared test cluster through a proxy that drops connections,
// or through a gateway that the test starts.
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { systemClock } from '../../../src/client/system-clock.ts';
import { startHttpGateway, type HttpGatewayOptions } from '../../../src/gateway/http/server.ts';
import { uuid } from '../../../src/model/ids.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import { createAuthentication } from '../../../src/security/sasl-authenticator.ts';
import { credentialOf } from '../../../src/security/scram-password-hashing.ts';
import type { ConsoleRig } from '../../support/console-rig.ts';
import { CuttingProxy } from '../../support/cutting-proxy.ts';
import { recordingLogger, silentMeter } from '../../unit/gateway/broker.ts';
import type { ConsoleCases } from './console.test.ts';

const live = (page: Page) => page.getByRole('banner').getByText('Live');

export const cases: ConsoleCases = (rig) => {
  it('the console reconnects after a disconnect, and shows links to the other brokers if it cannot', async () => {
    await using proxy = await CuttingProxy.start(Number(new URL(rig().cluster.url).port));
    const page = await rig().open('/', { url: proxy.url });
    let connections = 0;
    page.on('websocket', () => (connections += 1));
    await live(page).waitFor();
    // The console can link to the other brokers only after it has loaded the list of brokers.
    await page.getByRole('heading', { name: 'Brokers' }).waitFor();
    while (proxy.cut(0));
    await expect.poll(() => connections).toBeGreaterThan(0);
    await live(page).waitFor();
    await proxy[Symbol.asyncDispose]();
    await page.getByRole('alert').getByText('is trying to reconnect').waitFor();
    await page.getByRole('alert').getByRole('link', { name: 'broker 2' }).waitFor();
    await page.getByRole('heading', { name: 'Brokers' }).waitFor();
  });

  it('the console shows only a login form if the listener requires a login', async () => {
    const ada = await credentialOf('SCRAM-SHA-256', 'pencil');
    await using gateway = await openGateway(rig(), {
      listeners: [{ host: '127.0.0.1', port: 0, protocol: 'SASL_PLAINTEXT' }],
      authentication: createAuthentication(
        { mechanisms: ['SCRAM-SHA-256'], loginMsMax: 0 },
        {
          clock: systemClock,
          users: {
            find: ({ user }) => (user === 'ada' ? ada : undefined),
            sample: () => ada,
            secret: new Uint8Array(32),
            caughtUp: () => Promise.resolve(),
            onRemoved: () => () => undefined,
          },
        },
      ),
    });
    const page = await rig().open('/', { url: gateway.url });
    await page.getByLabel('User').fill('ada');
    await page.getByLabel('Password').fill('crayon');
    await rig().check(page);
    await page.keyboard.press('Enter');
    await page.getByText('The user name or the password is wrong.').waitFor();
    await page.getByLabel('Password').fill('pencil');
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'Brokers' }).waitFor();
    await page.getByRole('banner').getByText('ada').waitFor();
  });

  it('the console works behind a proxy that serves it under a path prefix', async () => {
    await using gateway = await openGateway(rig(), { pathPrefix: '/tools/flotilla' });
    const page = await rig().open('/', { url: `${gateway.url}/tools/flotilla` });
    await page.getByRole('heading', { name: 'Brokers' }).waitFor();
    expect(rig().errorsOf(page)).toEqual([]);
  });

  it('the console ignores a response that arrives after the dialog that sent the request was closed', async () => {
    const broker = await rig().cluster.client();
    let answer!: () => void;
    const answered = new Promise<void>((resolve) => (answer = resolve));
    await using gateway = await openGateway(rig(), {
      broker: withOther(broker, {
        createTopic: async () => {
          await answered;
          const topicId = uuid('A'.repeat(22));
          return { name: 'late', topicId, partitionCount: 1, replicationFactor: 1, warnings: [] };
        },
      }),
      consoleWrites: true,
    });
    const page = await rig().open('/topics', { url: gateway.url });
    const dialog = page.getByRole('dialog');
    await page.getByRole('button', { name: 'New topic' }).click();
    await dialog.getByLabel('Name').fill('late');
    await dialog.getByRole('button', { name: 'Create' }).click();
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    await page.getByRole('button', { name: 'New topic' }).click();
    await dialog.getByLabel('Name').fill('next');
    answer();
    // Long enough for the response to arrive.
    await page.waitForTimeout(1000);
    expect(page.url()).toMatch(/#\/topics$/);
    expect(await dialog.getByLabel('Name').inputValue()).toBe('next');
  });

  it('the console does not leak memory over many updates', async () => {
    let looks = 0;
    const broker = await rig().cluster.client();
    await using gateway = await openGateway(rig(), {
      broker: withOther(broker, {
        clusterHealth: async () => {
          looks += 1;
          const reasons = Array.from(
            { length: 20 },
            (_, at) => `Reason ${at} of look ${looks}. ${'More. '.repeat(1000)}`,
          );
          return { ...(await broker.clusterHealth()), isHealthy: false, reasons };
        },
      }),
      // Speed up the page's one-second timers a hundredfold.
      clock: fastClock,
      limits: { pingMs: 1e9, helloMsMax: 1e9 },
    });
    const page = await rig().open('/', { url: gateway.url });
    await expect.poll(() => looks).toBeGreaterThan(50);
    const before = await heapBytes(page);
    const first = looks;
    await expect.poll(() => looks, { timeout: 300_000 }).toBeGreaterThan(first + 300);
    await page.getByText(/Reason 0 of look \d{3}/).waitFor();
    // A leak would grow the heap by 36 MB, the total size of the updates. The limit is 12 MB
    // because, even without a leak, the heap can grow by a few MB when the browser resizes an
    // internal table.
    expect((await heapBytes(page)) - before).toBeLessThan(12e6);
  }, 600_000);
};

type Broker = HttpGatewayOptions['broker'];

/** Returns the broker with some of its methods replaced. */
function withOther(broker: Broker, others: Partial<Broker>): Broker {
  return new Proxy(broker, {
    get(_, name: keyof Broker) {
      const member = others[name] ?? broker[name];
      return typeof member === 'function' ? member.bind(broker) : member;
    },
  });
}

const fastClock: Clock = {
  now: () => systemClock.now(),
  monotonic: () => systemClock.monotonic(),
  setTimer: (delayMs, fire) => systemClock.setTimer(delayMs / 100, fire),
};

async function openGateway(rig: ConsoleRig, options: Partial<HttpGatewayOptions>) {
  const gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    broker: await rig.cluster.client(),
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
    ...options,
  });
  return {
    url: `ws://127.0.0.1:${gateway.address.port}`,
    [Symbol.asyncDispose]: () => gateway.close(),
  };
}

async function heapBytes(page: Page): Promise<number> {
  const session = await page.context().newCDPSession(page);
  await session.send('HeapProfiler.collectGarbage');
  const { usedSize } = await session.send('Runtime.getHeapUsage');
  await session.detach();
  return usedSize;
}
