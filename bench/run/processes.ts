/** The CPU time of processes and their compiler threads, from /proc. */
import { readdirSync, readFileSync } from 'node:fs';

/** /proc counts in hundredths of a second, whatever the kernel's tick is. */
export const TICK_MS = 10;
const KTHREADD = 2;

export interface ProcessTimes {
  readonly pid: number;
  readonly parent: number;
  /** Includes children that have exited. */
  readonly cpuMs: number;
}

/** Parses /proc/PID/stat. The program's name may contain anything, so the last parenthesis ends it. */
export function parseTimes(stat: string): ProcessTimes {
  const fields = fieldsOf(stat);
  const cpuMs = ticksToMs(fields.slice(11, 15));
  return { pid: Number.parseInt(stat, 10), parent: Number(fields[1]), cpuMs };
}

/** The CPU time in a line of /proc/PID/task/TID/stat if it is one of HotSpot's compiler threads, and otherwise 0. */
export function parseJvmCompilerMs(stat: string): number {
  return /^\d+ \(C[12] Compiler/.test(stat) ? ticksToMs(fieldsOf(stat).slice(11, 13)) : 0;
}

export function jvmCompilersMs(pid: number): number {
  return readdirSync(`/proc/${pid}/task`)
    .flatMap((id) => read(`/proc/${pid}/task/${id}/stat`) ?? [])
    .reduce((sum, stat) => sum + parseJvmCompilerMs(stat), 0);
}

function fieldsOf(stat: string): string[] {
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

function ticksToMs(fields: readonly string[]): number {
  return fields.reduce((sum, field) => sum + Number(field), 0) * TICK_MS;
}

/** Returns the process and all its descendants. */
export function treeOf(all: readonly ProcessTimes[], root: number): ProcessTimes[] {
  const children = all.filter(({ parent }) => parent === root);
  return [
    ...all.filter(({ pid }) => pid === root),
    ...children.flatMap(({ pid }) => treeOf(all, pid)),
  ];
}

/** The CPU time that has been used so far, in milliseconds. */
export class CpuSnapshot {
  readonly atMs = performance.now();
  private readonly machine = readMachineTimes();
  private readonly all = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => read(`/proc/${pid}/stat`) ?? [])
    .map(parseTimes);

  /** Of these processes and their descendants. */
  of(pids: readonly number[]): number {
    return pids.flatMap((pid) => treeOf(this.all, pid)).reduce((sum, { cpuMs }) => sum + cpuMs, 0);
  }

  /** Kernel threads do not count as other programs, because they do the I/O of the measured system. */
  ofOthers(): number {
    return this.machine.busyMs - this.of([process.pid, KTHREADD]);
  }

  /** The time for which the hypervisor withheld a core. A guest's own disk I/O can cause it. */
  stolen(): number {
    return this.machine.stolenMs;
  }
}

function readMachineTimes(): { busyMs: number; stolenMs: number } {
  const [, user, nice, system, , , , , steal] = readFileSync('/proc/stat', 'utf8').split(/\s+/, 9);
  return { busyMs: ticksToMs([user!, nice!, system!]), stolenMs: ticksToMs([steal!]) };
}

/** A process may exit between the listing and the read. */
function read(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
