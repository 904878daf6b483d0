// Goal: the programs in docs/guides/queues.md and docs/guides/dead-letters.md behave as documented.
// Method: runs them unchanged as processes against a test cluster.
import { outputFileSync, removeSync } from 'fs-extra/esm';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import { Program } from '../../support/program.ts';
import { ROOT } from '../../support/built-command.ts';
import { projectDirectory } from '../../support/project-directory.ts';
import { eventually } from '../../support/eventually.ts';

let cluster: Awaited<ReturnType<typeof startCluster>>;
let directory: string;

beforeAll(async () => {
  directory = await projectDirectory();
  cluster = await startCluster();
  const pages = ['docs/guides/queues.md', 'docs/guides/dead-letters.md', 'docs/reference/queues.md']
    .map((page) => readFileSync(join(ROOT, page), 'utf8'))
    .join('');
  for (const [, name, code] of pages.matchAll(/```js\n\/\/ (\S+)\n([^]*?)```/g)) {
    outputFileSync(join(directory, name!), code!.replace('ws://127.0.0.1:8081', cluster.url));
  }
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  removeSync(directory);
});

function start(name: string, lines: string[]): Program {
  const program = new Program([process.execPath, join(directory, name)], join(directory, 'log'));
  program.onLine((line) => lines.push(line));
  return program;
}

it('the email worker example in the docs sends one email, succeeds with another on retry, and dead-letters an invalid address', async () => {
  const lines: string[] = [];
  await using mails = start('mails.mjs', lines);
  const sent = ['sent to ann@example.org on attempt 1', 'sent to full@example.org on attempt 2'];
  await eventually(() => expect(lines).toEqual(sent));
  await mails.interrupt();
  for await (const _ of cluster.kafka().read('dlq.mailer')) break;
  const letters: string[] = [];
  await using reader = start('dead-letters.mjs', letters);
  await reader.finish();
  expect(letters).toEqual([expect.stringMatching(/nobody.*Invalid address\./)]);
});

it('the example loop in the queue documentation processes orders, and stops on Ctrl-C', async () => {
  await using producer = cluster.kafka().producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'tea' }, { value: 'cake' }] });
  const lines: string[] = [];
  await using orders = start('orders.mjs', lines);
  await eventually(() => expect(lines.toSorted()).toEqual(['booked cake', 'booked tea']));
  await orders.interrupt();
  await using admin = cluster.kafka().admin();
  await admin.connect();
  const [offsets] = await admin.fetchShareGroupOffsets({ groupId: 'bookkeeping' });
  expect(offsets!.partitions.filter(({ lag }) => lag !== 0)).toEqual([]);
  expect((await admin.describeShareGroup('bookkeeping')).state).toBe('Empty');
});

it('the webhook example serves a small customer long before the 5,000 jobs of a large one', async () => {
  const lines: string[] = [];
  await using _ = start('webhooks.mjs', lines);
  // At ten jobs a second, a worker without the cap would need longer than this waits.
  await eventually(() => expect(lines.join()).toContain('calling small for webhooks/'));
});
