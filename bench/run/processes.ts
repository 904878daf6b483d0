/** What processes cost, as /proc has it. Undefined where there is no /proc. */
import { readdirSync, readFileSync } from 'node:fs';

export interface CpuSnapshot {
  readonly atMs: number;
  /** All in milliseconds since some moment in the past. */
  readonly machineMs: number;
  /** This process, all that it has started, and the kernel's own threads, which work for whoever writes. */
  readonly ownMs: number;
  readonly brokersMs: number;
}

export interface CpuUse {
  /** In percent of one core. */
  readonly brokersPercent: number;
  readonly clientPercent: number;
  readonly othersPercent: number;
}

/** Linux tells times in hundredths of a second, whatever the kernel counts in. */
export const TICK_MS = 10;
const KERNEL_THREADS = 2;

export interface ProcessTimes {
  readonly pid: number;
  readonly parent: number;
  /** With that of the children that have ended. */
  readonly cpuMs: number;
}

/** A line of /proc/PID/stat; the name of the program may hold anything, so the last bracket counts. */
export function parseTimes(stat: string): ProcessTimes {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const ticks = fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
  return { pid: Number.parseInt(stat, 10), parent: Number(fields[1]), cpuMs: ticks * TICK_MS };
}

/**
 * The sum over the processes below `root` and itself. A child that ends moves from its own line into that of its parent, so
 * the sum never jumps.
 */
export function sumOfTree(all: readonly ProcessTimes[], root: number): number {
  const children = groupByParent(all);
  const visit = (one: ProcessTimes): number =>
    (children.get(one.pid) ?? []).reduce((sum, child) => sum + visit(child), one.cpuMs);
  const found = all.find(({ pid }) => pid === root);
  return found === undefined ? 0 : visit(found);
}

function groupByParent(all: readonly ProcessTimes[]): Map<number, ProcessTimes[]> {
  const groups = new Map<number, ProcessTimes[]>();
  for (const one of all) groups.set(one.parent, [...(groups.get(one.parent) ?? []), one]);
  return groups;
}

export function takeSnapshot(brokers: readonly number[]): CpuSnapshot | undefined {
  const machine = read('/proc/stat');
  if (machine === undefined) return undefined;
  const all = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => read(`/proc/${pid}/stat`) ?? [])
    .map(parseTimes);
  // cpu user nice system idle iowait irq softirq steal: interrupts are nobody's, what the host took is others'.
  const [, user, nice, system, , , , , steal] = machine.split(/\s+/, 9).map(Number);
  return {
    atMs: performance.now(),
    machineMs: (user! + nice! + system! + steal!) * TICK_MS,
    ownMs: sumOfTree(all, process.pid) + sumOfTree(all, KERNEL_THREADS),
    brokersMs: brokers.reduce((sum, pid) => sum + sumOfTree(all, pid), 0),
  };
}

export function useBetween(start: CpuSnapshot, end: CpuSnapshot): CpuUse {
  const percent = (of: (snapshot: CpuSnapshot) => number): number =>
    Math.max(0, Math.round(((of(end) - of(start)) * 100) / (end.atMs - start.atMs)));
  return {
    brokersPercent: percent((at) => at.brokersMs),
    clientPercent: percent((at) => at.ownMs - at.brokersMs),
    othersPercent: percent((at) => at.machineMs - at.ownMs),
  };
}

/** In memory now, all together. Without the files that they map, such as the program: the page cache has those once. */
export function privateMebibytes(pids: readonly number[]): number {
  const kibibytes = pids.map((pid) => {
    const status = read(`/proc/${pid}/status`) ?? '';
    return Number(/^RssAnon:\s+(\d+) kB/m.exec(status)?.[1] ?? 0);
  });
  return Math.round(kibibytes.reduce((sum, one) => sum + one, 0) / 1024);
}

/** A process may end between the list and the look. */
function read(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
