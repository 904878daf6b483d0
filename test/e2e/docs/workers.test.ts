// Goal: the programs in docs/guides/retries.md and docs/guides/webhooks.md behave as documented.
// Method: runs each unchanged as a process against a test cluster.
import { outputFileSync, removeSync } from 'fs-extra/esm';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text as bodyOf } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import { ROOT } from '../../support/built-command.ts';
import { projectDirectory } from '../../support/project-directory.ts';
import { eventually } from '../../support/eventually.ts';

it('in the example from the retries guide, a failed order is redelivered after a second with the same key', async () => {
  const page = readFileSync(join(ROOT, 'docs/guides/retries.md'), 'utf8');
  const [, name, code] = /```js\n\/\/ (\S+)\n([^]*?)```/.exec(page)!;
  const directory = await projectDirectory();
  await using cluster = await startCluster({ topics: { charges: 1 } });
  await using producer = cluster.kafka().producer();
  await producer.connect();
  const timestamp = String(Date.now());
  await producer.send({
    topic: 'charges',
    messages: [{ key: 'ann', value: '{"item":"tea"}', timestamp }],
  });
  outputFileSync(join(directory, name!), code!.replace('ws://127.0.0.1:8081', cluster.url));
  const program = spawn(process.execPath, [name!], { cwd: directory });
  try {
    let output = '';
    program.stdout.on('data', (text: Buffer) => (output += text.toString()));
    const expected = [1, 2].map(
      (attempt) => `attempt ${attempt} to charge tea for charges/0/0/${timestamp}\n`,
    );
    await eventually(() => expect(output).toBe(expected.join('')));
  } finally {
    program.kill('SIGKILL');
    removeSync(directory);
  }
});

it('in the example from the webhooks guide, a customer that is down waits alone, and catches up in order', async () => {
  const page = readFileSync(join(ROOT, 'docs/guides/webhooks.md'), 'utf8');
  const [, name, code] = /```js\n\/\/ (\S+)\n([^]*?)```/.exec(page)!;
  const received: Record<string, number[]> = { '/hooks/ann': [], '/hooks/bob': [] };
  let isAnnDown = true;
  await using server = createServer((request, response) => {
    void bodyOf(request).then((body) => {
      if (isAnnDown && request.url === '/hooks/ann') response.statusCode = 503;
      else received[request.url!]!.push(Number(body));
      response.end();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const directory = await projectDirectory();
  await using cluster = await startCluster({ topics: { events: 1 } });
  await using events = cluster.kafka().topic('events');
  await events.send([1, 2, 3].flatMap((value) => ['ann', 'bob'].map((key) => ({ key, value }))));
  const local = code!
    .replace('127.0.0.1:3000', `127.0.0.1:${(server.address() as AddressInfo).port}`)
    .replace('ws://127.0.0.1:8081', cluster.url);
  outputFileSync(join(directory, name!), local);
  const program = spawn(process.execPath, [name!], { cwd: directory, stdio: 'ignore' });
  try {
    await eventually(() => expect(received).toEqual({ '/hooks/ann': [], '/hooks/bob': [1, 2, 3] }));
    isAnnDown = false;
    await eventually(() => expect(received['/hooks/ann']).toEqual([1, 2, 3]));
  } finally {
    program.kill('SIGKILL');
    removeSync(directory);
  }
});
