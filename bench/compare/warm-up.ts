/**
 * Warms up the brokers by running the benchmark's workloads until JIT compilation takes only a
 * small share of their CPU time.
 */
import { median } from '../support/statistics.ts';
import type { CpuUse, WarmUp } from './results.ts';

type CompilerUse = Pick<CpuUse, 'brokersMs' | 'compilersMs'>;

export const COMPILER_SHARE_MAX = 0.05;
/**
 * The minimum number of CPU samples needed to decide that the brokers are warmed up. A single
 * sample with little JIT activity could be just a pause between two bursts of compilation.
 */
const SAMPLES_MIN = 3;

export function compilerShare(samples: readonly CompilerUse[]): number {
  const brokersMs = samples.reduce((sum, cpu) => sum + cpu.brokersMs, 0);
  const compilersMs = samples.reduce((sum, cpu) => sum + cpu.compilersMs, 0);
  // If the brokers used no CPU time, there is no evidence that they have warmed up. Return 1, which
  // counts as not warmed up.
  return brokersMs === 0 ? 1 : compilersMs / brokersMs;
}

/** Single runs differ by a fifth, so the trend is taken from the medians of this many. */
const RATE_WINDOW = 4;
const RATE_GAIN_MIN = 1.05;

/** True while the latest runs are faster than those before them, or there are too few to tell. */
export function isRising(rates: readonly number[]): boolean {
  if (rates.length < 2 * RATE_WINDOW) return true;
  const before = median(rates.slice(-2 * RATE_WINDOW, -RATE_WINDOW));
  return median(rates.slice(-RATE_WINDOW)) > before * RATE_GAIN_MIN;
}

export interface WarmUpOptions<Load> {
  readonly loads: readonly Load[];
  readonly secondsMax: number;
  /** Resolves with undefined if the load failed. */
  readonly run: (load: Load) => Promise<CompilerUse | undefined>;
  readonly nowMs: () => number;
}

/**
 * Runs the loads in rotation until the brokers are warm or `secondsMax` has passed.
 *
 * The brokers count as warm once JIT compilation takes less than `COMPILER_SHARE_MAX` of their CPU
 * time. This is measured over enough recent runs to include every load.
 */
export async function warmUp<Load>(options: WarmUpOptions<Load>): Promise<Omit<WarmUp, 'side'>> {
  const { loads, secondsMax, run, nowMs } = options;
  const needed = Math.max(SAMPLES_MIN, loads.length);
  const startMs = nowMs();
  let state: Omit<WarmUp, 'side'> = { seconds: 0, isWarm: false };
  let recent: CompilerUse[] = [];
  for (let turn = 0; !state.isWarm && state.seconds < secondsMax; turn += 1) {
    const cpu = await run(loads[turn % loads.length]!);
    if (cpu !== undefined) recent = [...recent, cpu].slice(-needed);
    const share = compilerShare(recent);
    state = {
      seconds: Math.round((nowMs() - startMs) / 1000),
      isWarm: recent.length === needed && share < COMPILER_SHARE_MAX,
      compilerShare: share,
    };
  }
  return state;
}
