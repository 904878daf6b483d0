/** A `flotilla` command whose output a test reads while it runs. */
import { spawn } from 'node:child_process';
import { builtCommand } from './built-command.ts';

export async function startCommand(args: readonly string[]) {
  const child = spawn(process.execPath, [await builtCommand(), ...args]);
  const running = {
    stdout: '',
    stderr: '',
    code: new Promise<number | null>((resolve) => child.once('close', resolve)),
    interrupt: () => void child.kill('SIGINT'),
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
  };
  for (const name of ['stdout', 'stderr'] as const)
    child[name].on('data', (chunk: Buffer) => (running[name] += chunk.toString()));
  return running;
}
