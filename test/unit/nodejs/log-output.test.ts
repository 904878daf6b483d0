// Goal: a process does not lose its last log lines when it exits, as long as its output is being
// read.
// Method: a child process writes more than fits in a pipe, and then exits.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const run = promisify(execFile);
const MODULE = new URL('../../../src/nodejs/log-output.ts', import.meta.url).href;
const LINES = 4000;

const SCRIPT = `
  import { LogOutput } from '${MODULE}';
  const output = new LogOutput(1);
  for (let i = 0; i < ${LINES}; i += 1) output.write(String(i).padEnd(99) + '\\n');
  // By now a part of them is written.
  setTimeout(() => {
    output.write('last\\n');
    process.exit();
  }, 1);
`;

it('a process that exits neither drops nor truncates log lines', async () => {
  // This test needs stdout to be a real pipe, so let the shell create one. Node's `stdio: 'pipe'`
  // option would create a socket instead.
  const command = '"$NODE" --input-type=module -e "$SCRIPT" | cat';
  const env = { ...process.env, NODE: process.execPath, SCRIPT };
  const { stdout } = await run('sh', ['-c', command], { env, maxBuffer: 1e7 });
  const expected = Array.from({ length: LINES }, (_, i) => String(i));
  expect(stdout.split('\n').map((line) => line.trim())).toEqual([...expected, 'last', '']);
});

// After a crash, the process must end with SIGKILL. systemd would treat SIGTERM as a clean stop,
// and would not restart the service.
it.each([
  ['process.exit(0)', 'SIGTERM'],
  ['process.exit(1)', 'SIGKILL'],
  ['throw new Error()', 'SIGKILL'],
])(
  'a process that ends with %s while a log write is stuck is terminated by the signal %s',
  async (end, expected) => {
    const script = `
    import { LogOutput } from '${MODULE}';
    new LogOutput(1).write('x'.repeat(8_000_000));
    setImmediate(() => {
      // The write seems to have been stuck for a minute.
      const laterMs = performance.now() + 60_000;
      performance.now = () => laterMs;
      ${end};
    });`;
    const args = ['--input-type=module', '-e', script];
    // Standard output is a socket, as it is with journald, and nobody reads it.
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'ignore'] });
    const [, signal] = await once(child, 'exit');
    expect(signal).toBe(expected);
  },
);
