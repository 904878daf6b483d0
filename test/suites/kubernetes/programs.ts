/** Runs the external programs of the suite, and waits for their effects. */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { ROOT } from '../../tidy/sources.ts';
import { eventually as retry } from '../../support/eventually.ts';

const COMMAND_TIMEOUT_MS = 30 * 60_000;
const WAIT_TIMEOUT_MS = 5 * 60_000;

export function isInstalled(program: string): boolean {
  const directories = [...process.env['PATH']!.split(delimiter), '/usr/lib/podman'];
  return directories.some((directory) => existsSync(join(directory, program)));
}

/** Resolves with the standard output. Rejects with all output unless the exit code is 0. */
export function run(program: string, ...args: readonly string[]): Promise<string> {
  const child = spawn(program, args, {
    cwd: ROOT,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: COMMAND_TIMEOUT_MS,
  });
  let [stdout, stderr] = ['', ''];
  child.stdout.on('data', (bytes) => (stdout += bytes));
  child.stderr.on('data', (bytes) => (stderr += bytes));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => {
      if (code === 0) resolve(stdout);
      else reject(new Error(`${program} ${args.join(' ')}: exit code ${code}\n${stdout}${stderr}`));
    });
  });
}

/** Repeats `attempt` until it no longer throws. */
export function eventually<T>(attempt: () => T | Promise<T>): Promise<T> {
  return retry(attempt, 1000, WAIT_TIMEOUT_MS);
}

/** Prints the name and duration of a step, followed by the text that it returns. */
export async function step(name: string, work: () => Promise<string | void>): Promise<void> {
  const startedMs = performance.now();
  const detail = await work().catch((error: unknown) => {
    console.log(`FAILED ${name}`);
    throw error;
  });
  const seconds = Math.round((performance.now() - startedMs) / 1000);
  console.log(`ok     ${name}, ${seconds} s${detail ? `; ${detail}` : ''}`);
}
