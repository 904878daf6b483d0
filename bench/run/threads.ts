/** What the threads of Node processes cost, by their names in /proc. */
import { readdirSync, readFileSync } from 'node:fs';
import { TICK_MS } from './processes.ts';

export interface ThreadTimes {
  readonly mainUserMs: number;
  readonly mainKernelMs: number;
  /** Compilers and helpers of the garbage collector. */
  readonly v8Ms: number;
  /** libuv's threads, which read and write files. */
  readonly diskMs: number;
}

const NOTHING: ThreadTimes = { mainUserMs: 0, mainKernelMs: 0, v8Ms: 0, diskMs: 0 };

/** Of all these processes together. */
export function threadTimes(pids: readonly number[]): ThreadTimes {
  return pids
    .flatMap((pid) =>
      readdirSync(`/proc/${pid}/task`).map((id) =>
        parseThread(readFileSync(`/proc/${pid}/task/${id}/stat`, 'utf8'), id === String(pid)),
      ),
    )
    .reduce(
      (sum, one) => ({
        mainUserMs: sum.mainUserMs + one.mainUserMs,
        mainKernelMs: sum.mainKernelMs + one.mainKernelMs,
        v8Ms: sum.v8Ms + one.v8Ms,
        diskMs: sum.diskMs + one.diskMs,
      }),
      NOTHING,
    );
}

function parseThread(stat: string, isMain: boolean): ThreadTimes {
  const end = stat.lastIndexOf(')');
  const name = stat.slice(stat.indexOf('(') + 1, end);
  const [userMs, kernelMs] = stat
    .slice(end + 2)
    .split(' ')
    .slice(11, 13)
    .map((ticks) => Number(ticks) * TICK_MS) as [number, number];
  if (isMain) return { ...NOTHING, mainUserMs: userMs, mainKernelMs: kernelMs };
  if (name === 'libuv-worker') return { ...NOTHING, diskMs: userMs + kernelMs };
  return { ...NOTHING, v8Ms: userMs + kernelMs };
}
