// Goal: the guide's programs get through slow records, restarts, expired tokens and dead connections.
// Method: the real programs in Python and Chromium, in real time and with the default timeouts.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { CuttingProxy } from '../../support/cutting-proxy.ts';
import { eventually } from '../../support/eventually.ts';
import { addAcls, startListener } from '../../support/http-data.ts';
import { example, hasPython, openPage, runPython } from '../../support/json-socket-guide.ts';
import { jsonClient } from '../../support/json-socket.ts';

const PATH = '/v1/topics/drinks/records';

it.runIf(chromiumPath)(
  "the guide's page gets every record once through a restart, an expired token and a dead connection",
  async () => {
    await using cluster = await startCluster({ topics: { drinks: 6 } });
    await addAcls(cluster, 'allow User:page read topic drinks');
    const tokens = { first: { user: 'page', lifetimeMs: 3_600_000 }, second: { user: 'page' } };
    let listener = await startListener(cluster, { tokens });
    onTestFinished(() => listener.gateway.close());
    const { port } = listener.gateway.address;
    await using proxy = await CuttingProxy.start(port);
    using writer = await jsonClient(cluster.urls[1] + PATH);
    for (let at = 0; at < 60; at += 1) writer.send({ value: 'old' });
    await eventually(() => expect(writer.frames).toHaveLength(60));

    const { page, printed, errors } = await openPage(`${proxy.url.replace('ws', 'http')}/livez`);
    const content = example('function follow', proxy.url).replace("'none'", "'first'");
    await page.addScriptTag({ content });
    await eventually(async () => expect(await page.evaluate('since')).not.toBe('now'));
    let sent = 0;
    const writing = setInterval(() => writer.send({ value: String(sent++) }), 50);
    onTestFinished(() => clearInterval(writing));
    const caughtUp = async (): Promise<void> => {
      const wanted = sent + 5;
      await eventually(() => expect(printed.length).toBeGreaterThan(wanted));
    };
    await caughtUp();

    await listener.gateway.close();
    await cluster.stop(1);
    await cluster.restart(1);
    const listeners = [{ host: '127.0.0.1', port, protocol: 'SASL_PLAINTEXT' as const }];
    listener = await startListener(cluster, { tokens, listeners });
    await caughtUp();

    await page.evaluate("token = 'second'");
    await listener.clock.advance(3_600_000);
    await eventually(() => expect(errors).toContain('The login has expired.'));
    await caughtUp();

    proxy.freeze();
    proxy.thaw();
    await sleep(1000);
    await caughtUp();

    clearInterval(writing);
    const all = Array.from({ length: sent }, (_, at) => at);
    await eventually(() => expect(printed.map(Number).toSorted((a, b) => a - b)).toEqual(all));
  },
);

it.runIf(hasPython)(
  "the guide's worker gets past a record of 90 s, a binary one and one that it rejects",
  async () => {
    await using cluster = await startCluster({ brokers: 1, topics: { drinks: 1 } });
    using writer = await jsonClient(cluster.url + PATH);
    for (const fields of [
      { value: 'slow' },
      { valueBase64: '/w==' },
      { value: 'bad' },
      { value: 'tea' },
    ]) {
      writer.send({ key: 'ann', ...fields });
    }
    const handler = 'def handle(key, value):\n';
    const work =
      "    if value == 'slow': __import__('time').sleep(90)\n    if value == 'bad': raise ValueError('No such drink.')\n";
    const output = runPython(example('# billing.py', cluster.url).replace(handler, handler + work));
    await eventually(() => expect(output()).toContain('slow'));
    const lines = ['slow', "b'\\xff'", 'tea'].map((value) => `ann ordered ${value}\n`);
    await eventually(() => expect(output()).toBe(lines.join('')));
    await using admin = cluster.kafka().admin();
    await admin.connect();
    const letters = await admin.listDeadLetters({ groupId: 'billing' });
    expect(letters).toMatchObject([{ offset: '2', reason: 'No such drink.' }]);
  },
);
