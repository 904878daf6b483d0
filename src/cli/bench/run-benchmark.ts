/**
 * The steps common to all benchmarks: describe the machine, open the topic, warm up, measure, run
 * the baseline pipeline (replication without broker logic), and report.
 */
import type { Acks, ProduceReceipt } from '../../api/broker-api.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Connect } from '../connect/cluster-client.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import { Interrupted } from '../shutdown-signals.ts';
import type { Durability } from './minimal-replicated-log/append-file.ts';
import { measureCeil, type CeilReport } from './minimal-replicated-log/measure-throughput.ts';
import {
  DRAIN_MS_MAX,
  reachedRate,
  runLoad,
  type Interim,
  type LoadOptions,
  type LoadResult,
  type Send,
} from './load-generator.ts';
import type { MachineReport } from './machine-info.ts';
import type { BenchReport, CeilComparison, ClientReport } from './benchmark-report-types.ts';
import {
  megabytesPerSecond,
  round,
  summarize,
  type LatencySummary,
} from './throughput-latency-summary.ts';
import { advisePrefixRule, Target, type TargetOptions } from './target.ts';
import { interimLine } from './format-report.ts';
import { BATCH_HEADER_BYTES } from '../../record/batch-header.ts';
import { countOf } from '../../base/format-units.ts';

export interface BenchOptions extends TargetOptions {
  readonly acks: Acks;
  readonly recordBytes: number;
  /** The maximum batch size. The default is 16 KiB. */
  readonly batchBytes?: number;
  /**
   * The maximum number of batches in flight. The default is 8 MiB worth of batches, but at least 4
   * and at most 256.
   */
  readonly inFlight?: number;
  readonly records?: number;
  readonly durationMs?: number;
  readonly warmupMs: number;
  /** If set, records are sent at this fixed rate without waiting for responses (an open loop). */
  readonly recordsPerSecond?: number;
  /** Whether the baseline pipeline syncs. Brokers always do. */
  readonly durability: Durability;
  /**
   * How long the baseline pipeline (replication without broker logic) runs over each transport, TCP
   * and WebSocket. 0 skips the baseline.
   */
  readonly ceilMs: number;
  /**
   * Where the disk test and the baseline pipeline write. Ideally on the same file system as the
   * brokers' data.
   */
  readonly directory?: string;
}

export interface BenchModules {
  readonly connect: Connect;
  readonly clock: Clock;
  readonly describeMachine: (directory: string | undefined) => Promise<MachineReport>;
  /** Prints one line of progress for the user. */
  readonly progress: (line: string) => void;
}

/**
 * Sends the batches of a benchmark run. The produce benchmark and the end-to-end benchmark each
 * have their own implementation.
 */
export interface Sender {
  readonly send: Send;
  readonly recordsPerBatch: number;
  readonly batchBytes: number;
  readonly batchBuildMicros: () => number;
  /**
   * The durability levels that the broker has reported in its produce responses so far, such as
   * `synced-on-majority`.
   */
  readonly waitedFor: ReadonlySet<ProduceReceipt['waitedFor']>;
  /** Called when the warm-up ends, to discard what was recorded so far. */
  measurementStarts(): void;
  receipts(): LatencySummary | undefined;
  /** Gives up the batches in flight. Returns the error of the outage that held them up, if any. */
  abandon(): unknown;
  close(): void;
}

export type OpenSender = (
  target: Target,
  options: BenchOptions,
  modules: BenchModules,
) => Promise<Sender>;

const IN_FLIGHT_BYTES = 8 * 1024 * 1024;
/** Above this CPU usage, the client is the bottleneck. */
export const CLIENT_IS_LIMIT_PERCENT = 90;
/** With `--records`, a user's own topic gets at most this much more from the warm-up. */
const WARMUP_SHARE_MAX = 0.1;
/** A lower share of `--rate` is reported as missed. */
const RATE_SHARE_MIN = 0.9;

export function defaultInFlight(batchBytes: number): number {
  return Math.min(256, Math.max(4, Math.floor(IN_FLIGHT_BYTES / batchBytes)));
}

export async function runBench(
  kind: BenchReport['kind'],
  openSender: OpenSender,
  options: BenchOptions,
  modules: BenchModules,
): Promise<BenchReport> {
  const target = await Target.open(options, modules.connect);
  try {
    modules.progress('measuring the machine');
    const machine = await modules.describeMachine(options.directory);
    throwIfInterrupted(options);
    const sender = await target.unlessInterrupted(openSender(target, options, modules));
    try {
      const load = loadOf(options, sender, target);
      const measured = await measure(target, sender, { options, load }, modules);
      const report = { kind, target: describeTarget(target, options), ...measured, machine };
      const ceil = await compareWithCeil(report, { options, load }, modules);
      return { ...report, ceil, isInterrupted: options.signal?.aborted === true };
    } finally {
      sender.close();
    }
  } finally {
    await target.close();
  }
}

/** Throws after Ctrl-C, so that the callers' `finally` blocks clean up. */
export function throwIfInterrupted({ signal }: Pick<TargetOptions, 'signal'>): void {
  if (signal?.aborted === true) throw new Interrupted('interrupted');
}

export function loadOf(options: BenchOptions, sender: Sender, target: Target): LoadOptions {
  const { records: count, durationMs, recordsPerSecond: perSecond, signal } = options;
  return {
    inFlight: options.inFlight ?? defaultInFlight(sender.batchBytes),
    records: { perBatchMax: sender.recordsPerBatch, count, perSecond },
    routes: target.routes.length,
    ...(durationMs !== undefined && { durationMs }),
    ...(signal !== undefined && { signal }),
  };
}

/** Runs a load that precedes the measurement, and leaves none of its batches in the way. */
export async function runBeforehand(
  target: Target,
  sender: Sender,
  load: LoadOptions,
  clock: Clock,
): Promise<LoadResult> {
  const result = await runLoad({ ...load, drainMsMax: DRAIN_MS_MAX }, clock, sender.send);
  if (result.unacknowledgedRecords > 0) sender.abandon();
  throwIfInterrupted(load);
  if (result.unacknowledgedRecords > 0) await target.unlessInterrupted(target.reconnect());
  return result;
}

/** Returns the number of records that it has written. */
async function warmUp(
  target: Target,
  sender: Sender,
  options: BenchOptions,
  { clock, progress }: BenchModules,
): Promise<number> {
  const { warmupMs, topic, records: asked = Infinity } = options;
  const records = Math.floor(topic === undefined ? asked : asked * WARMUP_SHARE_MAX);
  if (warmupMs === 0 || records < sender.recordsPerBatch) return 0;
  progress(`warming up for ${asked === Infinity ? '' : 'up to '}${warmupMs / 1000} s`);
  const load = loadOf({ ...options, records, durationMs: warmupMs }, sender, target);
  const result = await runBeforehand(target, sender, { ...load, latencyMsMax: warmupMs }, clock);
  if (topic !== undefined) progress(`the warm-up wrote ${countOf(result.records, 'record')}`);
  return result.records;
}

export function describeTarget(target: Target, options: BenchOptions): BenchReport['target'] {
  return {
    topic: target.topic,
    partitions: target.partitions.length,
    replicas: target.replicas,
    connectionsPerLeader: options.connections,
    quotaBytesPerSecond: target.routes
      .map(({ connection }) => connection.writes?.windowBytes)
      .find(Number.isFinite),
    isToLeader: target.routes.every((route) => route.isToLeader),
  };
}

type Measured = Omit<BenchReport, 'kind' | 'target' | 'ceil' | 'machine' | 'isInterrupted'>;

interface Plan {
  readonly options: BenchOptions;
  readonly load: LoadOptions;
}

async function measure(
  target: Target,
  sender: Sender,
  { options, load }: Plan,
  modules: BenchModules,
): Promise<Measured> {
  const { clock, progress } = modules;
  const warmupRecords = await warmUp(target, sender, options, modules);
  progress('measuring');
  sender.measurementStarts();
  const brokersAtStart = await target.cpuMicros();
  const cpuAtStart = process.cpuUsage();
  const interim = (figures: Interim): void => progress(interimLine(figures));
  const result = await runLoad({ ...load, interim, drainMsMax: DRAIN_MS_MAX }, clock, sender.send);
  const outage = result.unacknowledgedRecords > 0 ? sender.abandon() : undefined;
  const cpu = process.cpuUsage(cpuAtStart);
  const brokersAtEnd = await target.cpuMicros();
  const { records } = result;
  const { recordsPerSecond: rate } = options;
  const bytes = records * options.recordBytes;
  return {
    acks: options.acks,
    durability: options.durability,
    waitedFor: [...sender.waitedFor],
    shape: {
      recordBytes: options.recordBytes,
      recordsPerBatch: sender.recordsPerBatch,
      batchBytes: sender.batchBytes,
      inFlight: load.inFlight,
      recordsPerSecond: options.recordsPerSecond,
    },
    records,
    warmupRecords,
    unacknowledgedRecords: result.unacknowledgedRecords,
    batches: result.batches,
    bytes,
    elapsedMs: round(result.elapsedMs),
    recordsPerSecond: Math.round((records * 1000) / result.elapsedMs),
    megabytesPerSecond: megabytesPerSecond(bytes, result.elapsedMs),
    latencyMs: summarize(result.latency),
    receiptMs: sender.receipts(),
    clientLatenessMs: result.lateness && summarize(result.lateness),
    isRateMissed: rate !== undefined && reachedRate(result, rate) < RATE_SHARE_MIN * rate,
    longestGapMs: round(result.longestGapMs),
    hasFailedOver: target.hasFailedOver,
    failedBatches: result.failures + (outage === undefined ? 0 : result.unacknowledgedBatches),
    ...describeFailure(result.firstFailure ?? outage),
    client: describeClient(cpu, result, sender.batchBuildMicros()),
    brokers: describeBrokers(brokersAtStart, brokersAtEnd, result),
  };
}

export function describeFailure(failure: unknown): Pick<BenchReport, 'firstFailure' | 'next'> {
  if (failure === undefined) return { firstFailure: undefined };
  if (!(failure instanceof Error)) return { firstFailure: JSON.stringify(failure) };
  const { text, next } = advisePrefixRule(failure);
  return { firstFailure: isBrokerError(failure) ? `${failure.errorName}: ${text}` : text, next };
}

export function describeClient(
  cpu: NodeJS.CpuUsage,
  result: LoadResult,
  batchBuildMicros: number,
): ClientReport {
  const micros = cpu.user + cpu.system;
  const cpuPercent = Math.round(micros / result.elapsedMs / 10);
  return {
    cpuPercent,
    isLimit: cpuPercent > CLIENT_IS_LIMIT_PERCENT,
    cpuMicrosPerBatch: round(micros / Math.max(1, result.batches)),
    batchBuildMicros,
  };
}

function describeBrokers(
  start: number | undefined,
  end: number | undefined,
  result: LoadResult,
): BenchReport['brokers'] {
  if (start === undefined || end === undefined || end < start) return undefined;
  return {
    cpuPercent: Math.round((end - start) / result.elapsedMs / 10),
    cpuMicrosPerBatch: round((end - start) / Math.max(1, result.batches)),
  };
}

type Compared = Pick<
  BenchReport,
  'target' | 'shape' | 'records' | 'batches' | 'elapsedMs' | 'latencyMs' | 'durability' | 'brokers'
>;

/**
 * Sends the same load through the baseline pipeline right after the measurement: once over TCP, and
 * once over a WebSocket as Flotilla's client does.
 */
async function compareWithCeil(
  ours: Compared,
  { options, load }: Plan,
  { clock, progress }: BenchModules,
): Promise<CeilComparison[]> {
  if (options.ceilMs === 0 || ours.batches === 0) return [];
  const { recordsPerSecond: rate, signal } = options;
  const same = {
    inFlight: load.inFlight,
    durationMs: options.ceilMs,
    ...(rate !== undefined && { batchesPerSecond: (rate * ours.batches) / ours.records }),
    ...(signal !== undefined && { signal }),
  };
  const comparisons: CeilComparison[] = [];
  for (const leg of ['tcp', 'ws'] as const) {
    if (options.signal?.aborted === true) break;
    progress(`measuring the baseline over ${leg} for ${options.ceilMs / 1000} s`);
    const shape = {
      batchBytes: Math.round(batchBytesOf(ours) / ours.batches),
      replicas: ours.target.replicas,
      durability: ours.durability,
      leg,
      ...(options.directory !== undefined && { directory: options.directory }),
    };
    const ceil = await measureCeil(shape, same, clock);
    if (!ceil.isInterrupted) comparisons.push(compare(ours, ceil));
  }
  return comparisons;
}

/** At a fixed rate, batches need not be full. */
function batchBytesOf({ shape, records, batches }: Compared): number {
  const recordBytes = (shape.batchBytes - BATCH_HEADER_BYTES) / shape.recordsPerBatch;
  return batches * BATCH_HEADER_BYTES + records * recordBytes;
}

export function compare(ours: Compared, ceil: CeilReport): CeilComparison {
  const ratio = (ourFigure: number, its: number): number => (its > 0 ? round(ourFigure / its) : 0);
  const batchBytes = batchBytesOf(ours);
  return {
    ...ceil,
    throughputRatio: ratio(megabytesPerSecond(batchBytes, ours.elapsedMs), ceil.megabytesPerSecond),
    p50Ratio: ratio(ours.latencyMs.p50, ceil.latencyMs.p50),
    p99Ratio: ratio(ours.latencyMs.p99, ceil.latencyMs.p99),
    cpuRatio:
      ours.brokers && ratio(ours.brokers.cpuMicrosPerBatch, ceil.cpuMicrosPerBatch.replicas),
  };
}
