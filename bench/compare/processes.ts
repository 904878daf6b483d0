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

/**
 * Parses /proc/PID/stat. The program's name is in parentheses and can itself contain spaces and
 * parentheses, so the fields are counted from the last `)`.
 */
export function parseTimes(stat: string): ProcessTimes {
  const fields = fieldsOf(stat);
  const cpuMs = ticksToMs(fields.slice(11, 15));
  return { pid: Number.parseInt(stat, 10), parent: Number(fields[1]), cpuMs };
}

/**
 * Returns a thread's CPU time, given the contents of its /proc/PID/task/TID/stat file. Returns 0
 * unless the thread is one of the JVM's JIT compiler threads.
 */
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

  /** Returns the total CPU time of these processes and their descendants, in milliseconds. */
  of(pids: readonly number[]): number {
    return pids.flatMap((pid) => treeOf(this.all, pid)).reduce((sum, { cpuMs }) => sum + cpuMs, 0);
  }

  /**
   * The CPU time used by programs other than the benchmark. Kernel threads are excluded, because
   * they perform I/O for the system being measured.
   */
  ofOthers(): number {
    return this.machine.busyMs - this.of([process.pid, KTHREADD]);
  }

  /**
   * The CPU steal time: how long the hypervisor kept this virtual machine waiting for a core. The
   * machine's own disk I/O can cause steal time.
   */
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
