/**
 * Runs the benchmark: warms up Kafka and Flotilla, and then measures both in several rounds. The
 * results are saved after every measurement.
 */
import { Comparison, type NodeTestbed } from './node/comparison.ts';
import { isComplete } from './node/plan.ts';
import { formatPercent, formatSample } from './format.ts';
import type { Results, Sample, Side } from './results.ts';
import { loadsOf, selectRows, type Load } from './rows.ts';
import { warmUp } from './warm-up.ts';

/**
 * Kafka (`theirs`) is warmed up before Flotilla (`ours`). Kafka's warm-up takes longer and also
 * warms up the benchmark client, which is then fast enough to saturate Flotilla.
 */
const WARM_UP_ORDER: readonly Side[] = ['theirs', 'ours'];
const ATTEMPTS = 2;

/** The two running systems that are being compared, Flotilla and Kafka. */
export interface Testbed {
  run(side: Side, load: Load, phase: 'warm-up' | `round-${number}`): Promise<Sample>;
  /** Throws if a broker or the client has exited, after which nothing can be measured. */
  assertRunning(): void;
}

export interface SuiteOptions {
  readonly testbed: Testbed;
  readonly nodeTestbed?: NodeTestbed;
  readonly warmUpSecondsMax: number;
  readonly minutesMax: number;
  readonly signal: AbortSignal;
  readonly nowMs: () => number;
  readonly save: (results: Results) => void;
  readonly log: (line: string) => void;
}

/** Two consecutive measurements of the same workload, one on Flotilla and one on Kafka. */
export interface Pair {
  readonly round: number;
  readonly load: Load;
  readonly order: readonly Side[];
}

export function loadsToMeasure({ settings, skipped }: Results): Load[] {
  return loadsOf(selectRows(settings.rows).filter(({ name }) => skipped[name] === undefined));
}

/**
 * Returns the measurements that still have to run. In each round, every load runs on both systems
 * back to back (a pair). If only one of the two results exists, both systems are measured again.
 */
export function remainingPairs(results: Results): Pair[] {
  const pairs: Pair[] = [];
  for (let round = 1; round <= results.settings.rounds; round += 1) {
    for (const load of loadsToMeasure(results)) {
      const done = results.measurements.filter((m) => m.round === round && m.load === load.name);
      if (done.length === 2) continue;
      pairs.push({ round, load, order: round % 2 === 1 ? ['ours', 'theirs'] : ['theirs', 'ours'] });
    }
  }
  return pairs;
}

export function isFinished(results: Results): boolean {
  const { node, settings } = results;
  return remainingPairs(results).length === 0 && (!node || isComplete(node, settings.rounds));
}

export class Suite {
  private results: Results;
  private readonly options: SuiteOptions;

  constructor(results: Results, options: SuiteOptions) {
    this.results = results;
    this.options = options;
  }

  async run(): Promise<Results> {
    const { minutesMax, nowMs, log } = this.options;
    const deadlineMs = nowMs() + minutesMax * 60_000;
    for (const side of WARM_UP_ORDER) await this.warmUp(side);
    await this.compareNodeClients(() => nowMs() > deadlineMs);
    for (const pair of remainingPairs(this.results)) {
      if (nowMs() > deadlineMs) {
        log(`Stopped after ${minutesMax} minutes. Finish the run with --continue.`);
        break;
      }
      await this.withRetry(`${pair.load.name}, round ${pair.round}`, () => this.measure(pair));
    }
    return this.results;
  }

  private async compareNodeClients(isOver: () => boolean): Promise<void> {
    const { nodeTestbed, warmUpSecondsMax, log } = this.options;
    const { node, settings } = this.results;
    if (node === undefined || nodeTestbed === undefined) return;
    await new Comparison(node, {
      testbed: nodeTestbed,
      rounds: settings.rounds,
      isWarmedUp: warmUpSecondsMax > 0,
      isOver,
      save: (latest) => this.update({ node: latest }),
      failed: (what, error) => this.failed(what, error),
      log,
    }).run();
  }

  private async warmUp(side: Side): Promise<void> {
    const { testbed, warmUpSecondsMax, nowMs, log } = this.options;
    const name = this.results.names[side];
    const loads = loadsToMeasure(this.results);
    const outcome = await warmUp({
      // The brokers need a warm-up even if only the Node comparison runs.
      loads: loads.length > 0 ? loads : loadsOf(selectRows(['produce-tail'])),
      secondsMax: warmUpSecondsMax,
      nowMs,
      run: async (load) => {
        const what = `${load.name}, warm-up of ${name}`;
        const sample = await this.withRetry(what, () => testbed.run(side, load, 'warm-up'));
        if (sample === undefined) return undefined;
        log(`warm-up, ${load.name}, ${name}: ${formatSample(sample)}`);
        return sample.cpu;
      },
    });
    this.update({ warmUps: [...this.results.warmUps, { side, ...outcome }] });
    if (outcome.compilerShare === undefined) return;
    const state = outcome.isWarm ? 'warm' : 'NOT WARM';
    log(
      `${name} is ${state} after ${outcome.seconds} s: JIT ${formatPercent(outcome.compilerShare)}`,
    );
  }

  private async measure({ round, load, order }: Pair): Promise<void> {
    const { testbed, log } = this.options;
    const kept = this.results.measurements.filter((m) => m.round !== round || m.load !== load.name);
    for (const side of order) {
      const sample = await testbed.run(side, load, `round-${round}`);
      kept.push({ round, load: load.name, side, ...sample });
      this.update({ measurements: [...kept] });
      log(`round ${round}, ${load.name}, ${this.results.names[side]}: ${formatSample(sample)}`);
    }
  }

  /**
   * Runs `work` up to `ATTEMPTS` times, and returns undefined if every attempt fails. Each failure
   * is saved in the benchmark results, even if a retry succeeds.
   */
  private async withRetry<T>(what: string, work: () => Promise<T>): Promise<T | undefined> {
    for (let attempt = 1; attempt <= ATTEMPTS; attempt += 1) {
      try {
        return await work();
      } catch (error) {
        this.failed(what, error);
      }
    }
    return undefined;
  }

  private failed(what: string, error: unknown): void {
    const { testbed, signal, log } = this.options;
    if (signal.aborted) throw error;
    testbed.assertRunning();
    const failure = `${what}: ${(error as Error).message}`;
    this.update({ failures: [...this.results.failures, failure] });
    log(`FAILED: ${failure}`);
  }

  private update(change: Partial<Results>): void {
    this.results = { ...this.results, ...change };
    this.options.save(this.results);
  }
}
