// Goal: the programs in the guides on producing, consuming and schemas behave as documented.
// Method: runs them unchanged as processes against a test cluster.
import { ensureSymlinkSync, outputFileSync, removeSync } from 'fs-extra/esm';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import { ROOT } from '../../support/built-command.ts';
import { codeBlocks } from '../../support/code-blocks.ts';
import { eventually } from '../../support/eventually.ts';
import { projectDirectory } from '../../support/project-directory.ts';

/** Starts the program `name`. `documented` is the first output that its guide shows after it. */
async function start(guide: string, name: string, url: string) {
  const blocks = codeBlocks(readFileSync(join(ROOT, guide), 'utf8'));
  const at = blocks.findIndex(({ code }) => code.startsWith(`// ${name}\n`));
  const shown = blocks[blocks.findIndex(({ code }) => code.includes(`node ${name}`)) + 1]!;
  const directory = await projectDirectory();
  ensureSymlinkSync(join(ROOT, 'node_modules/zod'), join(directory, 'node_modules/zod'));
  outputFileSync(
    join(directory, name),
    blocks[at]!.code.replaceAll(/ws:\/\/127\.0\.0\.1:808\d/g, url),
  );
  const child = spawn(process.execPath, [name], { cwd: directory });
  onTestFinished(() => {
    child.kill('SIGKILL');
    removeSync(directory);
  });
  const program = {
    stdout: '',
    stderr: '',
    documented: shown.code.replace(/^Created topic .*\n/, ''),
    exitCode: new Promise((resolve) => child.once('close', resolve)),
    interrupt: () => child.kill('SIGINT'),
  };
  child.stdout.on('data', (text: Buffer) => (program.stdout += text.toString()));
  child.stderr.on('data', (text: Buffer) => (program.stderr += text.toString()));
  return program;
}

it.each([
  ['README.md', 'hello.mjs'],
  ['docs/guides/produce.md', 'produce.mjs'],
  ['docs/guides/typed-topics.md', 'typed.mjs'],
])('the program in %s prints the documented output and exits', async (guide, name) => {
  await using cluster = await startCluster({
    brokers: 1,
    topics: { orders: 1, purchases: 3, tips: 1 },
  });
  const program = await start(guide, name, cluster.url);
  expect(await program.exitCode, program.stderr).toBe(0);
  expect(program.stdout).toBe(program.documented);
});

it("the README's service handles records, makes a dead letter of a malformed one, and commits on Ctrl-C", async () => {
  await using cluster = await startCluster({ brokers: 1, topics: { orders: 1 } });
  const kafka = cluster.kafka();
  await using producer = kafka.producer();
  await producer.connect();
  const messages = [{ value: 'cake' }, { key: 'ann', value: '{"item":"tea"}' }];
  await producer.send({ topic: 'orders', messages });

  const service = await start('README.md', 'kitchen.mjs', cluster.url);
  await eventually(() => expect(service.stdout).toContain('Making tea for ann\n'));
  await using admin = kafka.admin();
  await admin.connect();
  await eventually(async () =>
    expect(await admin.fetchTopicOffsets('kitchen.parked')).toMatchObject([{ offset: '1' }]),
  );
  service.interrupt();
  expect(await service.exitCode, service.stderr).toBe(0);
  expect(await admin.fetchOffsets({ groupId: 'kitchen', topics: ['orders'] })).toMatchObject([
    { partitions: [{ offset: '2' }] },
  ]);
});

it('the consumer in the consume guide exits with 0 on Ctrl-C, and with 1 on a malformed record', async () => {
  await using cluster = await startCluster({ brokers: 1, topics: { meals: 1 } });
  await using producer = cluster.kafka().producer();
  await producer.connect();
  const send = (value: string) => producer.send({ topic: 'meals', messages: [{ value }] });
  for (const dish of ['soup', 'salad']) await send(JSON.stringify({ dish }));

  const first = await start('docs/guides/consume.md', 'kitchen.mjs', cluster.url);
  await eventually(() => expect(first.stdout).toBe(first.documented));
  first.interrupt();
  expect(await first.exitCode, first.stderr).toBe(0);

  await send('cake');
  const second = await start('docs/guides/consume.md', 'kitchen.mjs', cluster.url);
  expect(await second.exitCode).toBe(1);
  expect(second.stderr).toMatch(/not valid JSON.*deadLetters: true/);
  expect(second.stdout).toBe('');
});
