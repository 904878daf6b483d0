// Goal: the program in docs/guides/retries.md behaves as documented. Method: runs it unchanged as a
// process against a test cluster.
import { outputFileSync, removeSync } from 'fs-extra/esm';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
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
