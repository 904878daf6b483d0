/**
 * Windows has no signal that asks another process to shut down. On Windows, `broker stop` therefore
 * creates a file next to the data directory's lock, and the broker polls for that file. Anyone who
 * may write to the data directory can therefore stop its broker.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DiskFault } from '../../platform/disk.ts';
import { CliError } from '../cli-error.ts';

const POLL_MS = 250;

function stopFileOf(directory: string): string {
  return join(directory, 'lock', 'stop');
}

/**
 * Returns a signal that aborts when `signal` does, or when the user runs `broker stop` for
 * `directory`.
 */
export function withStopFile(signal: AbortSignal, directory: string): AbortSignal {
  if (process.platform !== 'win32') return signal;
  const path = stopFileOf(directory);
  // Remove any stop file that an interrupted `broker stop` has left behind.
  rmSync(path, { force: true });
  const stop = new AbortController();
  const timer = setInterval(() => {
    if (!existsSync(path)) return;
    clearInterval(timer);
    stop.abort();
  }, POLL_MS).unref();
  return AbortSignal.any([signal, stop.signal]);
}

/**
 * Asks the broker to stop by creating the stop file. Resolves to true once the broker has released
 * the lock on its data directory, or to false if no broker holds that lock.
 */
export async function stopWithFile(directory: string, timeoutMs: number): Promise<boolean> {
  if (!(await isLocked(directory))) return false;
  const path = stopFileOf(directory);
  writeFileSync(path, '');
  try {
    for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += POLL_MS) {
      await sleep(POLL_MS);
      if (!(await isLocked(directory))) return true;
    }
  } finally {
    rmSync(path, { force: true });
  }
  throw new CliError(
    `The broker of ${directory} is still running after ${timeoutMs / 1000} s.`,
    'check its log.',
  );
}

async function isLocked(directory: string): Promise<boolean> {
  const path = join(directory, 'lock');
  if (!existsSync(path)) return false;
  const { lockDirectory } = await import('../../nodejs/directory-lock.ts');
  try {
    await (await lockDirectory(path)).release();
    return false;
  } catch (error) {
    if (error instanceof DiskFault && error.kind === 'locked') return true;
    throw error;
  }
}
