/**
 * Cleans up the processes, mounts and network namespaces of a chaos test run. It finds them by the
 * run's name, which each of them is tagged with.
 *
 * The cleanup runs in a separate process (`startReaper`), which waits for a pipe from the test
 * process to close. The pipe closes however the test process ends, even after `kill -9`.
 */
import { removeSync } from 'fs-extra/esm';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const GONE_MS_MAX = 20_000;
const POLL_MS = 20;
const MARK = 'FLOTILLA_CHAOS_RUN';
const SHARED_MEMORY = '/dev/shm';

export interface Reaper {
  /** Resolves when everything is removed. */
  reap(): Promise<void>;
}

/**
 * Starts the cleanup process for one test run. The path `directory` also serves as the run's name,
 * so it must be unique to the run.
 */
export function startReaper(directory: string): Reaper {
  const main = fileURLToPath(new URL('reaper-main.ts', import.meta.url));
  // Detach the reaper process from the terminal, so that Ctrl-C does not kill it.
  const child = spawn(process.execPath, [main, directory], {
    detached: true,
    stdio: ['pipe', 'ignore', 'inherit'],
    env: { ...process.env, [MARK]: '' },
  });
  child.stdin?.on('error', () => undefined);
  const exit = once(child, 'exit');
  return {
    reap: async () => {
      child.stdin?.end();
      await exit;
    },
  };
}

export async function reap(directory: string): Promise<void> {
  // Thaw first, because a process that is blocked on a frozen disk cannot be killed.
  for (const mount of mountsIn(directory)) attempt('fsfreeze', '-u', mount);
  const pids = pidsOf(directory);
  for (const pid of pids) kill(pid);
  const deadlineMs = performance.now() + GONE_MS_MAX;
  while (pidsOf(directory).length > 0 && performance.now() < deadlineMs) await sleep(POLL_MS);
  for (const mount of mountsIn(directory)) unmount(mount);
  for (const name of namespacesOf(directory)) attempt('ip', 'netns', 'del', name);
  removeSharedMemory(pids);
  removeSync(directory);
}

/** Tags all future child processes, and their descendants, with the run's name. */
export function markChildren(directory: string): void {
  process.env[MARK] = directory;
}

export function pidsOf(directory: string): number[] {
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 0 && pid !== process.pid)
    .filter((pid) => environmentOf(pid).includes(`${MARK}=${directory}`));
}

/** Returns the mount points under `directory`, with nested mounts before their parents. */
export function mountsIn(directory: string): string[] {
  return readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[1] ?? '')
    .filter((path) => path.startsWith(`${directory}/`))
    .reverse();
}

/**
 * Lists the network namespaces of the run that uses `directory`. `ip netns` keeps a file for each
 * namespace in /run/netns.
 */
export function namespacesOf(directory: string): string[] {
  const kept = '/run/netns';
  const names = existsSync(kept) ? readdirSync(kept) : [];
  return names.filter((name) => name.startsWith(`${basename(directory)}-`));
}

/** Removes the shared memory files that libfaketime leaves behind when a process is killed. */
export function removeSharedMemory(pids: readonly number[]): void {
  if (!existsSync(SHARED_MEMORY)) return;
  for (const name of readdirSync(SHARED_MEMORY)) {
    const pid = /faketime_\w+_(\d+)$/.exec(name)?.[1];
    if (pid !== undefined && pids.includes(Number(pid))) rmSync(`${SHARED_MEMORY}/${name}`);
  }
}

/** The process's initial environment. Empty for other users' processes. */
function environmentOf(pid: number): string[] {
  return readIfPresent(`/proc/${pid}/environ`).split('\0');
}

/**
 * Returns an empty string if the file cannot be read. A process can end after it was listed, and
 * its files disappear with it.
 */
function readIfPresent(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
}

/**
 * Unmounts `path`. If that fails because files are still open, it does a lazy unmount. The loop
 * device is then released when the last of those files is closed.
 */
function unmount(path: string): void {
  if (!attempt('umount', path)) attempt('umount', '-l', path);
}

function attempt(command: string, ...args: string[]): boolean {
  try {
    execFileSync(command, args, { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}
