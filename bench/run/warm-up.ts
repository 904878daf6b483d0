/** Runs the measured loads on a system until its JIT compilers have little left to do. */
import type { CpuUse, WarmUp } from './results.ts';
import type { Load } from './rows.ts';

export const COMPILER_SHARE_MAX = 0.05;
/** With few loads, a single quiet sample could be a pause between two bursts of compilation. */
const SAMPLES_MIN = 3;

export function compilerShare(samples: readonly CpuUse[]): number {
  const brokersMs = samples.reduce((sum, cpu) => sum + cpu.brokersMs, 0);
  const compilersMs = samples.reduce((sum, cpu) => sum + cpu.compilersMs, 0);
  // Brokers that did no work show nothing about their compilers, and must not count as warm.
  return brokersMs === 0 ? 1 : compilersMs / brokersMs;
}

export interface WarmUpOptions {
  readonly loads: readonly Load[];
  readonly secondsMax: number;
  readonly run: (load: Load) => Promise<CpuUse>;
  readonly nowMs: () => number;
}

/** Cycles through the loads. The decision always covers the latest run of every load. */
export async function warmUp(options: WarmUpOptions): Promise<Omit<WarmUp, 'side'>> {
  const { loads, secondsMax, run, nowMs } = options;
  const needed = Math.max(SAMPLES_MIN, loads.length);
  const startMs = nowMs();
  let state: Omit<WarmUp, 'side'> = { seconds: 0, isWarm: false };
  let recent: CpuUse[] = [];
  for (let turn = 0; !state.isWarm && state.seconds < secondsMax; turn += 1) {
    const cpu = await run(loads[turn % loads.length]!);
    recent = [...recent, cpu].slice(-needed);
    const share = compilerShare(recent);
    state = {
      seconds: Math.round((nowMs() - startMs) / 1000),
      isWarm: recent.length === needed && share < COMPILER_SHARE_MAX,
      compilerShare: share,
    };
  }
  return state;
}
