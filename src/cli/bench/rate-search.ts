/** Searches for the highest rate that a cluster keeps up with within a latency. It has no clock of its own. */

export interface Measurement {
  /** Records per second. */
  readonly reached: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly elapsedMs: number;
  readonly longestGapMs: number;
  /** True if the step was ended early because of its backlog. */
  readonly isCutShort: boolean;
  readonly isClientLimit: boolean;
}

export interface Step extends Measurement {
  readonly phase: 'search' | 'confirm';
  readonly offered: number;
  readonly verdict: 'ok' | 'too-slow' | 'fell-behind';
}

export interface SearchOptions {
  readonly p99MsMax: number;
  readonly warmupMs: number;
  readonly stepMs: number;
  readonly measure: (recordsPerSecond: number, durationMs: number) => Promise<Measurement>;
  readonly onStep: (step: Step) => void;
}

const RATE_MIN = 10;
const FIRST_RATE = 100;
const WARMUP_STEP_MS = 1000;
const KEPT_UP_SHARE = 0.95;
/** The search ends when a rate that failed is within this factor of one that passed. */
const PRECISION = 1.06;
const STEPS_MAX = 14;
const CONFIRM_FACTOR = 4;
/** A short step can live on buffers and a quota's burst, so lower shares of its rate are tried too. */
const CONFIRM_SHARES = [1, 0.92, 0.8, 0.6, 0.3];

/** Returns the longer step that has confirmed the rate, or undefined if no rate qualifies. */
export async function searchRate(options: SearchOptions): Promise<Step | undefined> {
  let [passed, failed] = [0, Infinity];
  let rate = await warmUp(options);
  for (let count = 1; count <= STEPS_MAX; count += 1) {
    const { offered, verdict } = await runStep('search', rate, options);
    if (verdict === 'ok') passed = offered;
    else failed = offered;
    if (failed <= Math.max(RATE_MIN, passed * PRECISION, passed + 1)) break;
    // Until the rate lies between two steps, each step goes further than the last.
    const stride = 1.5 ** count;
    if (failed === Infinity) rate = passed * stride;
    else rate = passed === 0 ? failed / stride : Math.sqrt(passed * failed);
  }
  for (const share of CONFIRM_SHARES) {
    if (passed * share < RATE_MIN) break;
    const step = await runStep('confirm', passed * share, options);
    if (step.verdict === 'ok') return step;
  }
  return undefined;
}

/**
 * Raises the load until the cluster falls behind, and returns the rate that it then reaches. A
 * closed loop would be simpler, but its batches in flight take minutes to drain under a low quota.
 */
async function warmUp({ warmupMs, measure }: SearchOptions): Promise<number> {
  let [offered, reached] = [FIRST_RATE, FIRST_RATE];
  for (let leftMs = warmupMs; leftMs > 0;) {
    const measured = await measure(offered, WARMUP_STEP_MS);
    leftMs -= Math.max(measured.elapsedMs, WARMUP_STEP_MS);
    reached = Math.max(measured.reached, RATE_MIN);
    offered = reached * (keepsUp(measured, offered) ? 3 : 1.3);
  }
  return reached;
}

async function runStep(
  phase: Step['phase'],
  rate: number,
  { measure, stepMs, p99MsMax, onStep }: SearchOptions,
): Promise<Step> {
  const offered = Math.max(RATE_MIN, Math.round(Number(rate.toPrecision(3))));
  const measured = await measure(offered, phase === 'confirm' ? CONFIRM_FACTOR * stepMs : stepMs);
  const byLatency = measured.p99Ms <= p99MsMax ? 'ok' : 'too-slow';
  const step: Step = {
    phase,
    offered,
    ...measured,
    verdict: keepsUp(measured, offered) ? byLatency : 'fell-behind',
  };
  onStep(step);
  return step;
}

function keepsUp({ reached, isCutShort }: Measurement, offered: number): boolean {
  return !isCutShort && reached >= KEPT_UP_SHARE * offered;
}
