// Goal: a browser and Python can write, read and commit with nothing but a WebSocket, as in the guide.
// Method: runs the guide's programs against a test cluster; the browser logs in over TLS.
import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { chromium } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import type { TestCluster } from '../../../src/testing/test-cluster.ts';
import { ROOT } from '../../support/built-command.ts';
import { TestAuthority } from '../../support/certificates.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { codeBlocks } from '../../support/code-blocks.ts';
import { eventually } from '../../support/eventually.ts';
import { addAcls, startListener } from '../../support/http-data.ts';
import { jsonClient } from '../../support/json-socket.ts';

/** Another Python may come first in the path, but only this one has Debian's packages. */
const PYTHON = '/usr/bin/python3';
const hasPython = spawnSync(PYTHON, ['-c', 'import websocket']).status === 0;
const BLOCKS = codeBlocks(readFileSync(join(ROOT, 'docs/guides/json-socket.md'), 'utf8'));
const PATH = '/v1/topics/drinks/records';

function example(containing: string, url: string): string {
  const { code } = BLOCKS.find((block) => block.code.includes(containing))!;
  return code.replaceAll('ws://127.0.0.1:8081', url);
}

async function committed(cluster: TestCluster, groupId: string): Promise<string | undefined> {
  await using admin = cluster.kafka().admin();
  await admin.connect();
  const [drinks] = await admin.fetchOffsets({ groupId, topics: ['drinks'] });
  return drinks?.partitions[0]?.offset;
}

it.runIf(hasPython)(
  "the guide's Python member receives the guide's frame, and commits it (needs python3-websocket)",
  async () => {
    await using cluster = await startCluster({ brokers: 1, topics: { drinks: 1 } });
    using writer = await jsonClient(cluster.url + PATH);
    writer.send(/-x '(.*)'/.exec(example('wscat', ''))![1]);
    const receipt = example('Created topic', '').split('\n')[1]!;
    await eventually(() => expect(writer.frames).toEqual([JSON.parse(receipt)]));

    const python = spawn(PYTHON, ['-c', example('# billing.py', cluster.url)]);
    onTestFinished(() => void python.kill('SIGKILL'));
    let output = '';
    for (const pipe of [python.stdout, python.stderr]) pipe.on('data', (text) => (output += text));
    await eventually(() => expect(output).toBe('ann ordered tea\n'));
    await eventually(async () => expect(await committed(cluster, 'billing')).toBe('1'));
  },
);

it.runIf(chromiumPath).each(['cookie', 'token'])(
  'a page writes, reads and commits over TLS, with a %s',
  async (login) => {
    await using cluster = await startCluster({ brokers: 1, topics: { drinks: 1 } });
    await addAcls(
      cluster,
      'allow User:page all topic drinks',
      'allow User:page read group kitchen',
    );
    const { certificate, key } = new TestAuthority().issue('server');
    const tls = { options: { cert: certificate, key }, guard: () => {}, userOf: () => undefined };
    await using listener = await startListener(cluster, {
      tokens: { secret: { user: 'page' } },
      listeners: [{ host: '127.0.0.1', port: 0, protocol: 'SASL_SSL', tls }],
    });
    const browser = await chromium.launch({
      executablePath: chromiumPath!,
      args: ['--no-sandbox'],
    });
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ ignoreHTTPSErrors: true, bypassCSP: true });
    const printed: string[] = [];
    page.on('console', (message) => printed.push(message.text()));
    await page.goto(`${listener.url.replace('http', 'https')}/livez`);

    const url = listener.url.replace('http', 'wss');
    const protocols = login === 'token' ? `, ['json', 'bearer.' + 'secret']` : '';
    const write = `new Promise((resolve) => {
      const writer = new WebSocket('${url}${PATH}'${protocols});
      writer.onopen = () => writer.send(JSON.stringify({ id: 1, key: 'ann', value: 'tea' }));
      writer.onmessage = ({ data }) => resolve(data);
    })`;
    if (login === 'cookie') {
      expect(await page.evaluate(write)).toContain('requires a login');
      await page.evaluate(
        `fetch('/v1/login', { method: 'POST', headers: { authorization: 'Bearer secret' } })`,
      );
    }
    expect(await page.evaluate(write)).toBe('{"id":1,"partition":0,"offset":0}');
    const content = example('function join', url).replace("kitchen'", `kitchen'${protocols}`);
    await page.addScriptTag({ content });
    await eventually(async () => expect(await committed(cluster, 'kitchen')).toBe('1'));
    expect(printed).toContain('tea');
  },
);
