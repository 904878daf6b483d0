// Goal: the programs of docs/guides/state.md behave as documented. Method: runs them unchanged as
// processes against a test cluster.
import { outputFileSync, removeSync } from 'fs-extra/esm';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ConfigResourceTypes } from '../../../src/client/index.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { Program } from '../../support/program.ts';
import { ROOT } from '../../support/built-command.ts';
import { projectDirectory } from '../../support/project-directory.ts';

let cluster: Awaited<ReturnType<typeof startCluster>>;
let directory: string;

beforeAll(async () => {
  directory = await projectDirectory();
  const compacted = { configs: { 'cleanup.policy': 'compact' } };
  const topics = { views: 3, 'views-per-minute': compacted, questions: 1, answers: 1 };
  cluster = await startCluster({ topics });
  const page = readFileSync(join(ROOT, 'docs/guides/state.md'), 'utf8');
  for (const [, name, code] of page.matchAll(/```js\n\/\/ (\S+)\n([^]*?)```/g)) {
    const program = code!.replace('127.0.0.1:8081', new URL(cluster.url).host);
    outputFileSync(join(directory, name!), program);
  }
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  removeSync(directory);
});

const start = (name: string): Program =>
  new Program([process.execPath, join(directory, name)], join(directory, 'log'));

async function outputOf(name: string): Promise<string[]> {
  const lines: string[] = [];
  await using program = start(name);
  program.onLine((line) => lines.push(line));
  await program.finish();
  return lines;
}

it('the count per minute is exact although members join and are killed', async () => {
  await using kafka = cluster.kafka();
  const table = kafka.topic<number>('views-per-minute').table();
  const firstMs = Math.floor(Date.now() / 60_000 - 2) * 60_000;
  const expected: Record<string, number> = {};
  const view = async (): Promise<void> => {
    for (let n = 0; n < 60; n += 1) {
      const [key, timestampMs] = [`page${n % 10}`, firstMs + n * 2000];
      await kafka.topic('views').send({ key, value: 1, timestamp: String(timestampMs) });
      const minute = `${key} ${new Date(timestampMs).toISOString().slice(0, 16)}`;
      expected[minute] = (expected[minute] ?? 0) + 1;
    }
  };
  const expectExact = () => expect.poll(() => Object.fromEntries(table)).toEqual(expected);
  await using first = start('count.mjs');
  await view();
  await expectExact();
  await using _second = start('count.mjs');
  for (let round = 0; round < 3; round += 1) await view();
  await first.kill();
  await using _again = start('count.mjs');
  await view();
  await expectExact();
});

it('of three withdrawals at once, the one that would overdraw the account is declined', async () => {
  const url = `http://${new URL(cluster.url).host}/v1/stream/accounts/ann`;
  const headers = { 'Content-Type': 'application/json' };
  await fetch(url, { method: 'PUT', headers, body: '{"cents":500}' });
  await using admin = cluster.kafka().admin();
  await admin.connect();
  const configEntries = [{ name: 'retention.ms', value: '-1' }];
  const resources = [{ type: ConfigResourceTypes.TOPIC, name: 'streams', configEntries }];
  await admin.alterConfigs({ validateOnly: false, resources });
  expect(await outputOf('withdraw.mjs')).toEqual(['declined paid paid']);
  const expiry = async () =>
    (await fetch(url, { method: 'HEAD' })).headers.get('Stream-Expires-At');
  await expect.poll(expiry).toBeNull();
});

it('a request gets its reply', async () => {
  expect(await outputOf('ask.mjs')).toEqual(['42']);
});
