// Goal: the program in docs/guides/kafkajs-over-websocket.md works as written. Method: writes it to a file
// next to a built package and kafkajs, and runs it with Node against in-process brokers.
import { removeSync } from 'fs-extra/esm';
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';

const PAGE = join(ROOT, 'docs/guides/kafkajs-over-websocket.md');
let cluster: TestCluster;
let directory: string;

beforeAll(async () => {
  const built = join(dirname(await builtCommand()), '../..');
  // Set up a project that has both packages installed.
  directory = mkdtempSync(join(tmpdir(), 'flotilla-kafkajs-'));
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(built, join(directory, 'node_modules/flotilla'));
  symlinkSync(join(ROOT, 'node_modules/kafkajs'), join(directory, 'node_modules/kafkajs'));
  const page = readFileSync(PAGE, 'utf8');
  for (const [, name, code] of page.matchAll(/```js\n\/\/ (\S+)\n([^]*?)```/g)) {
    writeFileSync(join(directory, name!), code!);
  }
  cluster = await startCluster({ brokers: 3 });
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  removeSync(directory);
});

it('the example program produces a record and consumes it with a consumer group', async () => {
  const env = { ...process.env, NODE_OPTIONS: '', BROKER: cluster.url, KAFKAJS_LOG_LEVEL: 'ERROR' };
  const options = { cwd: directory, timeout: WAIT_MS_MAX, env };
  const { stdout } = await promisify(execFile)(process.execPath, ['billing.mjs'], options);
  expect(stdout).toContain('customer-7: twelve\n');
});
