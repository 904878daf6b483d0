// Goal: a browser and Python can write, read and commit with nothing but a WebSocket, as in the guide.
// Method: runs the guide's programs against a test cluster; the browser logs in over TLS.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import type { TestCluster } from '../../../src/testing/test-cluster.ts';
import { TestAuthority } from '../../support/certificates.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { eventually } from '../../support/eventually.ts';
import { addAcls, startListener } from '../../support/http-data.ts';
import { codeBlocks } from '../../support/code-blocks.ts';
import { example, hasPython, openPage, runPython } from '../../support/json-socket-guide.ts';
import { jsonClient } from '../../support/json-socket.ts';

const PATH = '/v1/topics/drinks/records';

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

    const output = runPython(example('# billing.py', cluster.url));
    await eventually(() => expect(output()).toBe('ann ordered tea\n'));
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
    const { page, printed } = await openPage(`${listener.url.replace('http', 'https')}/livez`);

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
    await page.evaluate(`{
      const member = new WebSocket('${url}${PATH}?group=kitchen'${protocols});
      member.onmessage = ({ data }) => {
        const { value, ack } = JSON.parse(data);
        console.log(value);
        member.send(JSON.stringify({ ack }));
      };
    }`);
    await eventually(async () => expect(await committed(cluster, 'kitchen')).toBe('1'));
    expect(printed).toContain('tea');
  },
);

it.runIf(chromiumPath)("the guide's page runs unchanged on a broker without logins", async () => {
  await using cluster = await startCluster({ brokers: 1, topics: { drinks: 1 } });
  const { page, printed } = await openPage(`${cluster.url.replace('ws', 'http')}/livez`);
  await page.addScriptTag({ content: example('function follow', cluster.url) });
  await eventually(async () => expect(await page.evaluate('since')).toBe('0:0'));
  using writer = await jsonClient(cluster.url + PATH);
  writer.send({ value: 'tea' });
  await eventually(() => expect(printed).toContain('tea'));
});

it.runIf(chromiumPath).each(['json-socket', 'http'])(
  'the page of the %s guide reconnects after a trim, beside an open transaction',
  async (guide) => {
    await using cluster = await startCluster({ brokers: 1, topics: { drinks: 1 } });
    const origin = cluster.url.replace('ws', 'http');
    const { page, printed } = await openPage(`${origin}/livez`);
    const text = readFileSync(new URL(`../../../docs/guides/${guide}.md`, import.meta.url), 'utf8');
    const content = codeBlocks(text)
      .find(({ code }) => code.includes('function follow'))!
      .code.replace('127.0.0.1:8081', new URL(origin).host)
      .replace('snacks', 'drinks')
      .replace("'now'", "'0:0'");
    await using kafka = cluster.kafka();
    const [producer, admin] = [kafka.producer({ transactionalId: 'other' }), kafka.admin()];
    await Promise.all([producer.connect(), admin.connect()]);
    await kafka.topic('drinks').send({ value: 0 });
    const transaction = await producer.transaction();
    await kafka.topic('drinks').send([{ value: 1 }, { value: 2 }], { transaction });
    await page.addScriptTag({ content });
    await eventually(() => expect(printed).toEqual(['0']));
    await admin.deleteTopicRecords({
      topic: 'drinks',
      partitions: [{ partition: 0, offset: '2' }],
    });
    await cluster.stop(1);
    await cluster.restart(1);
    await transaction.commit();
    await eventually(() => expect(printed).toEqual(['0', '2']));
  },
);
