/**
 * The names of lock files. A process that wants to lock a directory creates a file named
 * `PID.START.N`, which the code calls an announcement.
 *
 * START is the start time of the process, which tells apart two processes with the same pid
 * (process-start-time.ts). N is a per-process counter, followed by the pid namespace as ten digits.
 * Older Flotilla versions write no namespace, but they accept any number for N.
 */
import type { Processes } from './process-start-time.ts';

export interface Announcement {
  readonly pid: number;
  readonly start: string;
  /**
   * The pid namespace of the process that claims the lock. Undefined if the process runs an older
   * release.
   */
  readonly namespace: string | undefined;
}

const NAME = /^(\d+)\.([0-9A-Za-z_-]+)\.(\d+)$/;
const NAMESPACE_DIGITS = 10;

let announcements = 0;

export async function nextName(start: string, processes: Processes): Promise<string> {
  announcements += 1;
  const namespace = (await processes.namespace()).padStart(NAMESPACE_DIGITS, '0');
  return `${process.pid}.${start}.${announcements}${namespace}`;
}

/**
 * Parses the name of a file with which a process claims the directory lock. Returns undefined for
 * any other file.
 */
export function announcementOf(name: string): Announcement | undefined {
  const [, pid, start, digits] = NAME.exec(name) ?? [];
  if (pid === undefined || start === undefined || digits === undefined) return undefined;
  const namespace = digits.length > NAMESPACE_DIGITS ? digits.slice(-NAMESPACE_DIGITS) : undefined;
  return { pid: Number(pid), start, namespace };
}

/**
 * True if the two processes share a pid namespace, so that each can look up the other's pid. Also
 * returns true if either process runs an older release, which does not record its namespace.
 */
export function seeEachOther(one: Announcement, other: Announcement): boolean {
  if (one.namespace === undefined || other.namespace === undefined) return true;
  return one.namespace === other.namespace && isOfSameBoot(one, other);
}

/**
 * True if the two processes have the same boot id. If the ids differ, the processes ran on
 * different machines, or the machine was rebooted in between.
 */
export function isOfSameBoot(one: Announcement, other: Announcement): boolean {
  return bootOf(one) === bootOf(other);
}

/**
 * Extracts the boot id, which is the first part of the process start string on Linux
 * (process-start-time.ts). On other systems, lock file names contain no start time.
 */
function bootOf({ start }: Announcement): string {
  return start.split('-', 1)[0]!;
}
