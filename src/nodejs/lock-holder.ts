/** Which process of this machine holds the lock of a directory, by its announcement there. */
import { readdir, readFile, stat } from 'node:fs/promises';
import { asDiskFault } from './disk-fault.ts';
import { isGone } from './last-touch.ts';
import { announcementOf, nextName, seeEachOther, type Announcement } from './lock-announcement.ts';
import { SILENT_MS } from './lock-heartbeat.ts';
import { linuxProcesses, UNKNOWN, unixProcesses, type Processes } from './process-start.ts';

export interface Holder {
  readonly pid: number;
  /** Otherwise it may be another process, which has got the pid since. */
  readonly isCertain: boolean;
}

export function processesOf(platform = process.platform): Processes {
  return platform === 'linux' ? linuxProcesses : unixProcesses();
}

/** `elsewhere`: in another container or on another machine. */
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

/** Undefined if the process that announced itself by this name is gone. */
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

/** Undefined when the announcement is gone meanwhile. */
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
