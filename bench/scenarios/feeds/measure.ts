/** Takes one system through all steps, with more and more pages. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { median } from '../../support/statistics.ts';
import type { Load } from './load.ts';

export const RATE = 300;
export const FEW_PAGES = 20;
const PAGE_LOADS = 24;
/** With many pages, a step covers one period of progress reports, pings and pull requests. */
const SECONDS = { warmUp: 30, short: 6, period: 30, rate: 4 };

/** After each group of pages, the pushes of this many records fill a block of Node's buffer pool. */
const ARRIVAL = { pages: 50, records: 300, rate: 2000 };

export interface Sizes {
  readonly pages: number;
  readonly backlog: number;
  /** Multiplies the durations. */
  readonly scale: number;
}

export interface Servers {
  readonly system: 'flotilla' | 'nats';
  readonly urls: readonly string[];
  readonly pids: readonly number[];
}

export type Figures = Awaited<ReturnType<typeof measure>>;

export function somePages({ pages }: Sizes): number {
  return Math.round(pages / 5);
}

export async function measure(servers: Servers, sizes: Sizes, log: (line: string) => void) {
  using writer = await startLoad(servers);
  using pages = await startLoad(servers);
  const cost = async (work: () => Promise<unknown>) => {
    const [beforeMs, startMs] = [cpuMsOf(servers), performance.now()];
    await work();
    const cpuMs = cpuMsOf(servers) - beforeMs;
    return { cpuMs, cores: cpuMs / (performance.now() - startMs) };
  };
  const idle = async (seconds: number) =>
    (await cost(() => sleep(1000 * seconds * sizes.scale))).cores;
  let opened = 0;
  /** Returns the CPU time of the arrivals. Pages that arrive at once would share their buffers. */
  const growTo = async (readers: number): Promise<number> => {
    let cpuMs = 0;
    while (opened < readers) {
      opened = Math.min(opened + ARRIVAL.pages, readers);
      cpuMs += (await cost(() => pages.call('growTo', opened))).cpuMs;
      await writer.call('write', ARRIVAL.records, ARRIVAL.rate, opened);
      await pages.call('receive', ARRIVAL.records);
    }
    return cpuMs;
  };
  const run = async (readers: number, seconds: number, rate = RATE) => {
    await growTo(readers);
    await pages.call('takePauseMs');
    const records = Math.ceil(rate * seconds * sizes.scale);
    let p99Ms = Infinity;
    const { cpuMs } = await cost(async () => {
      await writer.call('write', records, rate, readers || sizes.pages);
      p99Ms = await pages.call('receive', readers && records);
    });
    const pause = `the pages paused for up to ${(await pages.call('takePauseMs')).toFixed(0)} ms`;
    const delay = readers > 0 ? `, p99 ${p99Ms.toFixed(0)} ms; ${pause}` : '';
    log(`${readers} pages, ${rate} records/s: ${(cpuMs / records).toFixed(2)} ms each${delay}`);
    return { recordMs: cpuMs / records, p99Ms };
  };

  await writer.call('writeBacklog', sizes.backlog, PAGE_LOADS);
  await run(0, SECONDS.warmUp, 2 * RATE);
  const none = await run(0, SECONDS.short);
  const emptyCores = await idle(SECONDS.rate);
  const loadsMs: number[] = [];
  for (let n = 0; n < PAGE_LOADS; n += 1)
    loadsMs.push((await cost(() => pages.call('loadPage', n))).cpuMs);
  log(`page loads: ${loadsMs.map(Math.round).join(', ')} ms`);
  await run(FEW_PAGES, SECONDS.rate, 2 * RATE);
  const few = await run(FEW_PAGES, SECONDS.short);
  const beforeKb = residentKbOf(servers);
  const some = await run(somePages(sizes), SECONDS.period);
  const startCpuMs = await growTo(sizes.pages);
  log(`${sizes.pages} pages have started`);
  const idleCores = (await idle(SECONDS.period)) - emptyCores;
  const all = await run(sizes.pages, SECONDS.period);
  const pageKb = (residentKbOf(servers) - beforeKb) / (sizes.pages - FEW_PAGES);
  return {
    none,
    few,
    some,
    all,
    idleCores,
    pageKb,
    startMs: startCpuMs / (sizes.pages - somePages(sizes)),
    firstLoadMs: median(loadsMs.slice(0, servers.urls.length)),
    repeatedLoadMs: median(loadsMs.slice(servers.urls.length)),
  };
}

export async function startLoad({ system, urls }: Servers) {
  const child = fork(new URL('load-process.ts', import.meta.url), [system, ...urls], {
    serialization: 'advanced',
  });
  const exited = once(child, 'exit').then(() =>
    Promise.reject(new Error('A load process failed.')),
  );
  const response = async () =>
    ((await Promise.race([once(child, 'message'), exited]))[0] as { result: unknown }).result;
  await response();
  return {
    call<Method extends keyof Load>(method: Method, ...args: Parameters<Load[Method]>) {
      child.send([method, ...args]);
      return response() as ReturnType<Load[Method]>;
    },
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
  };
}

/** Reads the scheduler's nanoseconds, because a page load takes only a few ticks of `stat`. */
export function cpuMsOf({ pids }: Servers): number {
  return pids
    .flatMap((pid) =>
      readdirSync(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}/schedstat`),
    )
    .reduce((sum, path) => sum + Number.parseInt(readFileSync(path, 'utf8'), 10) / 1e6, 0);
}

function residentKbOf({ pids }: Servers): number {
  return pids
    .map((pid) => /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1])
    .reduce((sum, kib) => sum + 1.024 * Number(kib), 0);
}
