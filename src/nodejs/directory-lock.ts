/**
 * An inter-process lock that is released even if its holder is killed with `kill -9`.
 *
 * Node has no flock. So a process first creates its own file in the lock directory
 * (directory-lock-file.ts), and then checks the other files. If one of them belongs to a live
 * process, the attempt to lock fails. Files of dead processes are removed. If two processes try at
 * once, at least one sees the other's file, so at most one gets the lock.
 *
 * A process in the same pid namespace is checked by its pid. A process in another container or on
 * another machine counts as alive while it touches its file every second (lock-heartbeat.ts).
 * If such a process is suspended for more than a few seconds, for example by `docker pause`, it can
 * lose the lock. It is notified when it resumes.
 *
 * Windows reuses pids quickly, so on Windows the lock is a file that is opened exclusively.
 */
import { constants } from 'node:fs';
import { mkdir, open, readdir, unlink, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { DiskFault, type DiskLock } from '../platform/disk.ts';
import { asDiskFault } from './disk-fault.ts';
import { announcementOf, isOfSameBoot, nextName, seeEachOther } from './directory-lock-file.ts';
import { holderHere, processesOf, type Holder } from './lock-holder.ts';
import { UNKNOWN, type Processes } from './process-start-time.ts';
import { LockHeartbeat, type HeartbeatTimes, type Watched } from './lock-heartbeat.ts';
import { replacedReason, watchIdentity } from './directory-identity.ts';

/**
 * libuv's UV_FS_O_EXLOCK flag, which opens a file exclusively on Windows (share mode 0). Node
 * passes the flag through but does not export a constant for it.
 */
const OPEN_EXCLUSIVE = 0x1000_0000;

/**
 * Called when another process may now hold the lock, or its path leads to another directory. Nothing
 * that the lock protects may be written after that.
 */
export type LockLost = (reason: string) => void;

export interface DirectoryLock extends DiskLock {
  /**
   * Call this right before each write. Throws if the lock has been lost. Absent for locks that
   * cannot be lost.
   */
  readonly confirm?: () => void;
}

export function lockDirectory(
  path: string,
  platform = process.platform,
  lost?: LockLost,
): Promise<DirectoryLock> {
  if (platform === 'win32') return lockByOpenFile(path);
  return lockByAnnouncement(path, processesOf(platform), { lost });
}

export async function lockByAnnouncement(
  path: string,
  processes: Processes,
  { lost, ...times }: { readonly lost?: LockLost | undefined } & HeartbeatTimes = {},
): Promise<DirectoryLock> {
  const start = (await processes.startOf(process.pid)) ?? UNKNOWN;
  // On Linux, the process start time is part of the lock file's name. On other systems, an older
  // Flotilla version would misread the time, because it expects a different format. On those
  // systems, the time is stored inside the file, and the name contains "unknown". An older version
  // then assumes that this process holds the lock.
  const [named, written] = processes.isStartInName ? [start, ''] : [UNKNOWN, start];
  const own = await nextName(named, processes);
  const announce = async (): Promise<void> => {
    await asDiskFault(path, makeIfAbsent(path));
    await asDiskFault(path, writeFile(`${path}/${own}`, written, { flag: 'wx' }));
  };
  const isReplaced = watchIdentity(dirname(path));
  let isHeld = false;
  let isLost = false;
  const whenGone = async (wasStopped: boolean): Promise<void> => {
    if (!isHeld) return;
    if (!wasStopped && !isReplaced() && (await canKeepLock(path, own, announce))) return;
    sign.end();
    isLost = true;
    lost?.(
      isReplaced()
        ? replacedReason(dirname(path))
        : `another process has taken the lock ${path}; this broker was stopped for too long, or its lock was removed`,
    );
  };
  await announce();
  const sign = new LockHeartbeat(`${path}/${own}`, whenGone, times);
  try {
    await rejectOtherHolder(path, own, { processes, sign });
    if (!(await sign.give())) throw new DiskFault('locked', path, 'another process was faster');
    isHeld = true;
  } catch (error) {
    sign.end();
    await remove(path, own);
    throw error;
  }
  return {
    confirm: () => {
      sign.catchUp();
      if (isLost) throw new DiskFault('locked', path, 'another process has taken the lock');
    },
    release: () => {
      isHeld = false;
      sign.end();
      return remove(path, own);
    },
  };
}

/**
 * Called when this process's lock file has disappeared. Recreates the file, and returns true if no
 * other process has a lock file, which means that this process still holds the lock.
 *
 * The file can disappear even though nobody took the lock. For example, an older Flotilla version
 * that starts in another container deletes all lock files, and only then finds that it cannot use
 * the data directory.
 */
async function canKeepLock(
  path: string,
  own: string,
  announce: () => Promise<void>,
): Promise<boolean> {
  try {
    await announce();
    const names = await readdir(path);
    if (names.every((name) => name === own || announcementOf(name) === undefined)) return true;
    await remove(path, own);
    return false;
  } catch {
    return false;
  }
}

/**
 * Takes the lock on Windows, by opening a file exclusively. Tests can pass a mock as `openFile`.
 */
export async function lockByOpenFile(
  path: string,
  openFile: (path: string, flags: number) => Promise<{ close(): Promise<void> }> = open,
): Promise<DiskLock> {
  await asDiskFault(path, makeIfAbsent(path));
  const flags = constants.O_RDWR | constants.O_CREAT | OPEN_EXCLUSIVE;
  let file: { close(): Promise<void> } | undefined;
  try {
    file = await openFile(`${path}/held`, flags);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EBUSY') {
      throw new DiskFault('locked', path, `another process holds the lock ${path}`);
    }
    return asDiskFault(path, Promise.reject(error));
  }
  return {
    release: async () => {
      const held = file;
      file = undefined;
      await held?.close();
    },
  };
}

async function makeIfAbsent(path: string): Promise<void> {
  try {
    await mkdir(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
}

interface Probes {
  readonly processes: Processes;
  readonly sign: LockHeartbeat;
}

/**
 * Throws if any other live process has a file in the lock directory, and
 * removes the files of dead processes.
 */
async function rejectOtherHolder(
  path: string,
  own: string,
  { processes, sign }: Probes,
): Promise<void> {
  const self = announcementOf(own)!;
  const elsewhere: (Watched & { readonly name: string })[] = [];
  for (const name of await asDiskFault(path, readdir(path))) {
    const other = announcementOf(name);
    if (other === undefined || name === own) continue;
    if (seeEachOther(self, other)) {
      const holder = await holderHere(path, name, { ...other, processes });
      if (holder !== undefined) throw heldBy(holder, path);
      await remove(path, name);
    } else {
      const isSameMachine = isOfSameBoot(self, other);
      elsewhere.push({ name, path: `${path}/${name}`, isSameMachine });
    }
  }
  if ((await asDiskFault(path, sign.findLiving(elsewhere))) !== undefined) {
    throw new DiskFault(
      'locked',
      path,
      `a process in another container or on another machine holds the lock ${path}`,
    );
  }
  for (const { name } of elsewhere) await remove(path, name);
}

function heldBy({ pid, isCertain }: Holder, path: string): DiskFault {
  if (isCertain) return new DiskFault('locked', path, `process ${pid} holds the lock ${path}`);
  const message = `process ${pid} seems to hold the lock ${path}, which may be removed if that process is not a broker`;
  return Object.assign(new DiskFault('locked', path, message), { doubtfulPid: pid });
}

/**
 * Removes a file from the lock directory. Two processes may remove the same stale file, so a
 * missing file is not an error.
 */
async function remove(path: string, name: string): Promise<void> {
  try {
    await unlink(`${path}/${name}`);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
      await asDiskFault(path, Promise.reject(error));
  }
}
