/** `flotilla bench sustain` runs the load of `bench produce` at the rates that rate-search.ts asks for. */
import { countOf, showCount } from '../../base/format-units.ts';
import { renderTable, type Column } from '../output/table.ts';
import { Interrupted } from '../shutdown-signals.ts';
import type { BenchReport } from './benchmark-report-types.ts';
import { gapRows, renderRows, warningRows, type Row } from './format-report.ts';
import { reachedRate, runLoad } from './load-generator.ts';
import { openProduceSender } from './produce-benchmark.ts';
import { searchRate, type Measurement, type Step } from './rate-search.ts';
import {
  describeClient,
  describeFailure,
  describeTarget,
  loadOf,
  throwIfInterrupted,
  type BenchModules,
  type BenchOptions,
} from './run-benchmark.ts';
import { Target } from './target.ts';
import { megabytesPerSecond, round, summarize } from './throughput-latency-summary.ts';

export interface SustainOptions extends BenchOptions {
  readonly p99MsMax: number;
  readonly stepMs: number;
}

export interface SustainReport extends Pick<
  BenchReport,
  | 'target'
  | 'acks'
  | 'longestGapMs'
  | 'hasFailedOver'
  | 'isInterrupted'
  | 'firstFailure'
  | 'next'
  | 'machine'
> {
  readonly kind: 'sustain';
  readonly p99MsMax: number;
  readonly recordBytes: number;
  /** Null if no rate was confirmed. */
  readonly recordsPerSecond: number | null;
  readonly steps: readonly Step[];
  readonly client: { readonly isLimit: boolean };
}

/** A step ends early once a batch has taken this much longer than twice the limit. */
const BACKLOG_MS_MAX = 1000;
const PLOT_WIDTH = 20;

export async function benchSustain(
  options: SustainOptions,
  modules: BenchModules,
): Promise<SustainReport> {
  const { p99MsMax, acks, recordBytes, signal } = options;
  const target = await Target.open(options, modules.connect);
  try {
    modules.progress('measuring the machine');
    const machine = await modules.describeMachine(options.directory);
    const sender = await target.unlessInterrupted(openProduceSender(target, options, modules));
    const measure = async (recordsPerSecond: number, durationMs: number): Promise<Measurement> => {
      const load = loadOf({ ...options, recordsPerSecond, durationMs }, sender, target);
      const cpuAtStart = process.cpuUsage();
      const result = await runLoad(
        { ...load, latencyMsMax: 2 * p99MsMax + BACKLOG_MS_MAX },
        modules.clock,
        sender.send,
      );
      sender.abandon();
      throwIfInterrupted(options);
      if (result.failures > 0) throw result.firstFailure;
      const { p50, p99 } = summarize(result.latency);
      return {
        reached: Math.round(reachedRate(result, recordsPerSecond)),
        p50Ms: p50,
        p99Ms: p99,
        elapsedMs: round(result.elapsedMs),
        longestGapMs: round(result.longestGapMs),
        isCutShort: result.isCutShort,
        isClientLimit: describeClient(process.cpuUsage(cpuAtStart), result, 0).isLimit,
      };
    };
    const steps: Step[] = [];
    const onStep = (step: Step): void => {
      steps.push(step);
      modules.progress(
        `${showCount(step.offered)} records/s: p99 ${showMs(step.p99Ms)}, ${resultOf(step)}`,
      );
    };
    modules.progress(`warming up for ${options.warmupMs / 1000} s`);
    let failure: unknown;
    const confirmed = await searchRate({ ...options, measure, onStep }).catch(
      (error: unknown) => void (failure = error),
    );
    const limiting = byRate(steps).find(
      ({ verdict, offered }) => verdict !== 'ok' && offered > (confirmed?.offered ?? 0),
    );
    return {
      kind: 'sustain',
      target: describeTarget(target, options),
      acks,
      recordBytes,
      p99MsMax,
      recordsPerSecond: confirmed?.offered ?? null,
      steps,
      longestGapMs: Math.max(0, ...steps.map((step) => step.longestGapMs)),
      hasFailedOver: target.hasFailedOver,
      isInterrupted: signal?.aborted === true,
      ...describeFailure(failure instanceof Interrupted ? undefined : failure),
      client: { isLimit: limiting?.isClientLimit === true },
      machine,
    };
  } finally {
    await target.close();
  }
}

export function renderSustainReport(report: SustainReport): string {
  const { recordsPerSecond: rate, recordBytes, p99MsMax, target, acks } = report;
  const columns: readonly Column<Step>[] = [
    { head: 'OFFERED', cell: (step) => showCount(step.offered) },
    { head: 'REACHED', cell: (step) => showCount(step.reached) },
    { head: 'P50', cell: (step) => showMs(step.p50Ms) },
    { head: 'P99', cell: (step) => showMs(step.p99Ms) },
    { head: 'RESULT', cell: resultOf },
    {
      head: `${'P99'.padEnd(PLOT_WIDTH / 2)}| ${p99MsMax} ms`,
      cell: (step) => barOf(step.p99Ms / p99MsMax),
    },
  ];
  const sustained =
    rate === null
      ? 'no rate was confirmed'
      : `${showCount(rate)} records/s, ${megabytesPerSecond(rate * recordBytes, 1000).toFixed(1)} MB/s`;
  const rows: Row[] = [
    ['sustained', `${sustained} within a p99 of ${p99MsMax} ms`],
    [
      'workload',
      `records of ${recordBytes} B, ${countOf(target.partitions, 'partition')}, ${countOf(target.replicas, 'replica')}, acks=${acks === -1 ? 'all' : acks}`,
    ],
    ...gapRows(report, false),
    ...warningRows(report),
  ];
  return `${renderTable(columns, byRate(report.steps))}\n${renderRows(rows)}`;
}

/** The limit is in the middle. */
function barOf(shareOfLimit: number): string {
  const half = PLOT_WIDTH / 2;
  const length = Math.max(1, Math.ceil(shareOfLimit * half));
  const bar = length > PLOT_WIDTH ? '>'.padStart(PLOT_WIDTH, '#') : '#'.repeat(length);
  return `${bar.slice(0, half).padEnd(half, '.')}|${bar.slice(half)}`;
}

function resultOf({ phase, verdict }: Step): string {
  if (phase === 'confirm') return verdict === 'ok' ? 'confirmed' : 'not confirmed';
  return verdict.replace('-', ' ');
}

function byRate(steps: readonly Step[]): Step[] {
  return steps.toSorted((a, b) => a.offered - b.offered);
}

function showMs(ms: number): string {
  return `${ms.toFixed(1)} ms`;
}
