/**
 * Finds the local process that holds a directory lock, using the file that the process created in
 * the lock directory (directory-lock-file.ts).
 */
import { readdir, readFile, stat } from 'node:fs/promises';
import { asDiskFault } from './disk-fault.ts';
import { isGone } from './file-age.ts';
import {
  announcementOf,
  nextName,
  seeEachOther,
  type Announcement,
} from './directory-lock-file.ts';
import { SILENT_MS } from './lock-heartbeat.ts';
import { linuxProcesses, UNKNOWN, unixProcesses, type Processes } from './process-start-time.ts';

export interface Holder {
  readonly pid: number;
  /**
   * If false, the lock holder may have exited, and an unrelated process may have reused its pid.
   */
  readonly isCertain: boolean;
}

export function processesOf(platform = process.platform): Processes {
  return platform === 'linux' ? linuxProcesses : unixProcesses();
}

/**
 * Returns the process that holds the lock, or undefined if there is none. Returns 'elsewhere' for a
 * process in another container or on another machine.
 */
export async function lockHolder(
  path: string,
  processes = processesOf(),
): Promise<Holder | 'elsewhere' | undefined> {
  const start = processes.isStartInName ? await processes.startOf(process.pid) : undefined;
  const self = announcementOf(await nextName(start ?? UNKNOWN, processes))!;
  let isElsewhere = false;
  for (const name of await namesIn(path)) {
    const other = announcementOf(name);
    if (other === undefined) continue;
    if (seeEachOther(self, other)) {
      const holder = await holderHere(path, name, { ...other, processes });
      if (holder !== undefined) return holder;
    } else {
      isElsewhere ||= Date.now() - (await touchedMs(`${path}/${name}`)) < SILENT_MS;
    }
  }
  return isElsewhere ? 'elsewhere' : undefined;
}

/**
 * Returns the local process that created the lock file `name`, or undefined if that process has
 * exited.
 */
export async function holderHere(
  path: string,
  name: string,
  { pid, start, processes }: Announcement & { readonly processes: Processes },
): Promise<Holder | undefined> {
  const running = await processes.startOf(pid);
  const announced = processes.isStartInName ? start : await readStart(`${path}/${name}`);
  if (running === undefined || announced === undefined) return undefined;
  if (running === UNKNOWN || announced === UNKNOWN) return { pid, isCertain: false };
  return running === announced ? { pid, isCertain: true } : undefined;
}

/**
 * Reads the process start time from a lock file. Returns undefined if the file has been removed in
 * the meantime.
 */
async function readStart(path: string): Promise<string | undefined> {
  try {
    return (await readFile(path, 'utf8')) || UNKNOWN;
  } catch (error) {
    if (isGone(error)) return undefined;
    return asDiskFault(path, Promise.reject(error));
  }
}

async function namesIn(path: string): Promise<string[]> {
  try {
    return await readdir(path);
  } catch (error) {
    if (isGone(error)) return [];
    return asDiskFault(path, Promise.reject(error));
  }
}

async function touchedMs(path: string): Promise<number> {
  return (await stat(path).catch(() => undefined))?.mtimeMs ?? 0;
}
