// Goal: a command stops when its terminal closes.
// Method: the test runs the command under the Unix program `script`, which provides a terminal, and
// then kills `script`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from 'vitest';

const INTERRUPT = new URL('../../../src/cli/shutdown-signals.ts', import.meta.url).href;

const RUN = `
  import { interruption } from '${INTERRUPT}';
  interruption().addEventListener('abort', () => process.exit());
  setInterval(() => undefined, 1000);
  process.stdout.write(String(process.pid));
`;

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

// The options of `script` differ between Linux and BSD.
it.runIf(process.platform === 'linux')(
  'closing the terminal stops a command gracefully',
  async () => {
    const command = '"$NODE" --input-type=module -e "$RUN"';
    const terminal = spawn('script', ['--quiet', '--command', command, '/dev/null'], {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { ...process.env, NODE: process.execPath, RUN },
    });
    const [line] = (await once(terminal.stdout, 'data')) as [Buffer];
    const pid = Number(String(line));
    expect(isAlive(pid)).toBe(true);
    terminal.kill('SIGKILL');
    try {
      await expect.poll(() => isAlive(pid)).toBe(false);
    } finally {
      if (isAlive(pid)) process.kill(pid, 'SIGKILL');
    }
  },
);
