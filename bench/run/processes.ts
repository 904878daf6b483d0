/** The CPU time of processes and their compiler threads, from /proc. */
import { readdirSync, readFileSync } from 'node:fs';

/** /proc counts in hundredths of a second, whatever the kernel's tick is. */
export const TICK_MS = 10;
const KTHREADD = 2;
/** The default of Node's --v8-pool-size. */
const V8_WORKERS = 4;

export interface ProcessTimes {
  readonly pid: number;
  readonly parent: number;
  /** Includes children that have exited. */
  readonly cpuMs: number;
}

export interface ThreadTimes {
  readonly name: string;
  readonly cpuMs: number;
}

/** Parses /proc/PID/stat. The program's name may contain anything, so the last parenthesis ends it. */
export function parseTimes(stat: string): ProcessTimes {
  const fields = fieldsOf(stat);
  const cpuMs = ticksToMs(fields.slice(11, 15));
  return { pid: Number.parseInt(stat, 10), parent: Number(fields[1]), cpuMs };
}

function parseThread(stat: string): ThreadTimes {
  const name = stat.slice(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
  return { name, cpuMs: ticksToMs(fieldsOf(stat).slice(11, 13)) };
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

/**
 * Selects the threads that compile, from all threads of a process in the order of their creation. V8 compiles on its
 * worker threads, which also help the garbage collector, so their time is an upper bound.
 */
export function compilerThreads(threads: readonly ThreadTimes[]): ThreadTimes[] {
  if (threads[0]?.name === 'java')
    return threads.filter(({ name }) => /^C[12] Compiler/.test(name));
  const named = threads.filter(({ name }) => name.includes('V8Worker'));
  // Node 20 does not name its threads. It starts the workers after the main thread and a scheduler.
  return named.length > 0 ? named : threads.slice(2, 2 + V8_WORKERS);
}

/** The CPU time that has been used so far, in milliseconds. */
export class CpuSnapshot {
  readonly atMs = performance.now();
  private readonly machineMs = readMachineMs();
  private readonly all = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => read(`/proc/${pid}/stat`) ?? [])
    .map(parseTimes);

  /** Of these processes and their descendants. */
  of(pids: readonly number[]): number {
    return total(pids.flatMap((pid) => treeOf(this.all, pid)));
  }

  /** Kernel threads do not count as other programs, because they work for whoever writes. */
  ofOthers(): number {
    return this.machineMs - this.of([process.pid, KTHREADD]);
  }

  /** Reads the threads now, so call it right after the snapshot is taken. */
  ofCompilers(pids: readonly number[]): number {
    const processes = pids.flatMap((pid) => treeOf(this.all, pid));
    return total(processes.flatMap(({ pid }) => compilerThreads(readThreads(pid))));
  }
}

function total(times: readonly { readonly cpuMs: number }[]): number {
  return times.reduce((sum, { cpuMs }) => sum + cpuMs, 0);
}

function readMachineMs(): number {
  const [, user, nice, system, , , , , steal] = readFileSync('/proc/stat', 'utf8').split(/\s+/, 9);
  return ticksToMs([user!, nice!, system!, steal!]);
}

function readThreads(pid: number): ThreadTimes[] {
  // Thread ids wrap around, so those below the process id are the newest.
  const age = (id: number): number => (id < pid ? id + 2 ** 32 : id);
  return readdirSync(`/proc/${pid}/task`)
    .map(Number)
    .toSorted((a, b) => age(a) - age(b))
    .flatMap((id) => read(`/proc/${pid}/task/${id}/stat`) ?? [])
    .map(parseThread);
}

/** A process may exit between the listing and the read. */
function read(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
