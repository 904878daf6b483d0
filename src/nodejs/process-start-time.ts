/**
 * Reads a process's start time as text, which distinguishes it from a later process with the same
 * pid.
 */
import { execFile } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { readFile, readlink } from 'node:fs/promises';
import { promisify } from 'node:util';

export interface Processes {
  /**
   * Returns the start time of a process. Returns undefined if there is no such process or it is a
   * zombie, and UNKNOWN if it cannot be inspected.
   */
  startOf(pid: number): Promise<string | undefined>;
  /**
   * True on Linux, where the process start time goes in the lock file's name. On other systems it
   * goes in the file's contents, because older Flotilla versions expect a different time format in
   * the name.
   */
  readonly isStartInName: boolean;
  /**
   * Returns the id of the current pid namespace, as a string of digits. Processes with the same id
   * can look each other up by pid.
   */
  namespace(): Promise<string>;
}

export const UNKNOWN = 'unknown';

/** Returns the output of `ps`. */
export type RunPs = (args: readonly string[], env: NodeJS.ProcessEnv) => Promise<string>;

export const linuxProcesses: Processes = {
  startOf: (pid) => ifAlive(pid, startFromProc),
  isStartInName: true,
  namespace: namespaceFromProc,
};

/** For macOS and other systems with a POSIX or BSD `ps`. */
export function unixProcesses(ps: RunPs = runPs): Processes {
  return {
    startOf: (pid) => ifAlive(pid, (one) => startFromPs(one, ps)),
    isStartInName: false,
    // This platform has no pid namespaces.
    namespace: () => Promise.resolve('0'),
  };
}

async function ifAlive(
  pid: number,
  startOf: (pid: number) => Promise<string | undefined>,
): Promise<string | undefined> {
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return undefined;
  }
  try {
    return await startOf(pid);
  } catch {
    // The process exists, but its start time cannot be read. For UNKNOWN, the caller takes the safe
    // option and assumes that this process still holds the data directory lock.
    return UNKNOWN;
  }
}

/**
 * Returns the boot id and the process's start time in clock ticks since boot (proc(5), field 22).
 * Parsing starts after the last `)`, because the command name in field 2 may contain any character.
 */
async function startFromProc(pid: number): Promise<string | undefined> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8');
  const [state, ...fields] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  if (state === 'Z' || state === 'X') return undefined;
  const boot = await readFile('/proc/sys/kernel/random/boot_id', 'utf8');
  return `${boot.slice(0, 8)}-${fields[18]}`;
}

const NAMESPACES = 2 ** 32;

/**
 * Returns the pid namespace. If it cannot be read, a random value is returned, so that every other
 * process is treated as being in a different namespace.
 */
async function namespaceFromProc(): Promise<string> {
  const link = await readlink('/proc/self/ns/pid').catch(() => '');
  return /^pid:\[(\d{1,10})\]$/.exec(link)?.[1] ?? `${randomInt(NAMESPACES)}`;
}

/**
 * Reads a process's start time with `ps`. The time zone and locale are fixed, because they affect
 * the output and may differ between two brokers.
 */
async function startFromPs(pid: number, ps: RunPs): Promise<string> {
  const env = { ...process.env, TZ: 'UTC', LC_ALL: 'C' };
  const printed = await ps(['-o', 'lstart=', '-p', String(pid)], env);
  return printed.trim().replaceAll(/[^0-9A-Za-z]+/g, '_') || UNKNOWN;
}

async function runPs(args: readonly string[], env: NodeJS.ProcessEnv): Promise<string> {
  const { stdout } = await promisify(execFile)('ps', [...args], { env });
  return stdout;
}
