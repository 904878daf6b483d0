/**
 * `flotilla bench consume` measures records per second through subscriptions. It repeatedly reads
 * each partition from the beginning to the end offset it had at the start, until the time is up.
 * Records are counted from the batch headers and not decoded, because that cost belongs to the
 * application.
 */
import { countOf, showCount } from '../../base/format-units.ts';
import type { FlotillaConnection } from '../../client/connection/open-connection.ts';
import type { Subscription } from '../../client/connection/partition-subscription.ts';
import {
  baseOffsetAt,
  BATCH_HEADER_BYTES,
  lastOffsetDeltaAt,
  recordsCountAt,
} from '../../record/batch-header.ts';
import { CliError } from '../cli-error.ts';
import { INTERIM_MS, runLoad } from './load-generator.ts';
import type { MachineReport } from './machine-info.ts';
import { openProduceSender } from './produce-benchmark.ts';
import {
  gapRows,
  interimLine,
  renderRows,
  throughputRow,
  warningRows,
  type Row,
  describeMachine,
} from './format-report.ts';
import { megabytesPerSecond, round } from './throughput-latency-summary.ts';
import {
  CLIENT_IS_LIMIT_PERCENT,
  defaultInFlight,
  describeFailure,
  type BenchModules,
} from './run-benchmark.ts';
import { OUTAGE_MS_MAX, type ConnectTo, type Route, Target, type TargetOptions } from './target.ts';
import { mayReadAgain } from '../connect/cluster-client.ts';

type Connected = FlotillaConnection;

export interface ConsumeOptions extends TargetOptions {
  /** Number of records to write if the benchmark creates its own topic. */
  readonly records: number;
  readonly recordBytes: number;
  readonly batchBytes: number;
  readonly durationMs: number;
  readonly directory?: string;
  readonly signal: AbortSignal;
}

export type ConsumeModules = Omit<BenchModules, 'connect'> & {
  readonly connect: ConnectTo<Connected>;
};

export interface ConsumeReport {
  readonly kind: 'consume';
  readonly topic: string;
  readonly partitions: number;
  readonly isFromLeader: boolean;
  /** Number of passes over the topic, including a partial last one. */
  readonly rounds: number;
  readonly records: number;
  readonly batches: number;
  /** The bytes of the batches without their headers. */
  readonly bytes: number;
  readonly elapsedMs: number;
  readonly recordsPerSecond: number;
  readonly megabytesPerSecond: number;
  readonly longestGapMs: number;
  readonly hasFailedOver: boolean;
  /** Why the run ended early. */
  readonly firstFailure: string | undefined;
  readonly client: { readonly cpuPercent: number; readonly isLimit: boolean };
  readonly brokers: { readonly cpuPercent: number } | undefined;
  readonly machine: MachineReport;
}

/**
 * How much data the broker is allowed to send ahead for each partition. The limits are high enough
 * that the broker never has to wait for the client to ask for more.
 */
const CREDIT_BYTES = 16 * 1024 * 1024;
const CREDIT_RECORDS = 1_000_000;

interface Tally {
  records: number;
  batches: number;
  bytes: number;
}

export async function benchConsume(
  options: ConsumeOptions,
  modules: ConsumeModules,
): Promise<ConsumeReport> {
  const { clock, progress } = modules;
  const target = await Target.open({ ...options, keepsRecords: true }, modules.connect);
  try {
    if (options.topic === undefined) await fill(target, options, modules);
    progress('measuring the machine');
    const machine = await modules.describeMachine(options.directory);
    const ends = await endsOf(target);
    progress('measuring');
    const tally: Tally = { records: 0, batches: 0, bytes: 0 };
    const brokersAtStart = await target.cpuMicros();
    const cpuAtStart = process.cpuUsage();
    const startedAt = clock.monotonic();
    const { rounds, longestGapMs, failure } = await readRounds(target, ends, {
      tally,
      options,
      modules,
    });
    const elapsedMs = clock.monotonic() - startedAt;
    const cpu = process.cpuUsage(cpuAtStart);
    const brokersAtEnd = await target.cpuMicros();
    const cpuPercent = Math.round((cpu.user + cpu.system) / elapsedMs / 10);
    return {
      kind: 'consume',
      topic: target.topic,
      partitions: target.partitions.length,
      isFromLeader: target.routes.every((route) => route.isToLeader),
      rounds,
      ...tally,
      elapsedMs: round(elapsedMs),
      recordsPerSecond: Math.round((tally.records * 1000) / elapsedMs),
      megabytesPerSecond: megabytesPerSecond(tally.bytes, elapsedMs),
      longestGapMs: round(longestGapMs),
      hasFailedOver: target.hasFailedOver,
      firstFailure: describeFailure(failure),
      client: { cpuPercent, isLimit: cpuPercent > CLIENT_IS_LIMIT_PERCENT },
      brokers:
        brokersAtStart === undefined || brokersAtEnd === undefined || brokersAtEnd < brokersAtStart
          ? undefined
          : { cpuPercent: Math.round((brokersAtEnd - brokersAtStart) / elapsedMs / 10) },
      machine,
    };
  } finally {
    await target.close();
  }
}

export function renderConsumeReport(report: ConsumeReport, { isVerbose = false } = {}): string {
  const { client, brokers, bytes, records, recordsPerSecond } = report;
  const summary = renderRows([
    throughputRow(report),
    ['workload', `${countOf(records, 'record')}, ${countOf(report.partitions, 'partition')}`],
    ...gapRows(report, isVerbose),
    ...warningRows(report),
  ]);
  if (!isVerbose) return summary;
  const from = report.isFromLeader ? 'from each leader' : 'through a forwarding broker';
  const rows: Row[] = [
    ['topic', `${report.topic}, ${countOf(report.partitions, 'partition')}, ${from}`],
    [
      'load',
      `one subscription per partition; topic read ${countOf(report.rounds, 'time')}, ${showCount(report.batches)} batches, ${(report.elapsedMs / 1000).toFixed(2)} s; records are counted, not decoded`,
    ],
    ['client', `${client.cpuPercent} % of a core`],
    [
      'brokers',
      brokers === undefined
        ? 'CPU usage unknown: /metrics is not reachable'
        : `${brokers.cpuPercent} % of a core in total`,
    ],
    ['machine', describeMachine(report)],
  ];
  const mebibytes = bytes / report.elapsedMs / 1048.576;
  return `${summary}\n${renderRows(rows)}${records} records read, ${recordsPerSecond} records/sec (${mebibytes.toFixed(2)} MB/sec)\n`;
}

async function fill(
  target: Target<Connected>,
  options: ConsumeOptions,
  modules: ConsumeModules,
): Promise<void> {
  modules.progress(`writing ${countOf(options.records, 'record')}`);
  const load = { ...options, acks: -1, warmupMs: 0, durability: 'fsync', ceilMs: 0 } as const;
  const sender = await openProduceSender(target, load, modules);
  const { signal, records } = options;
  const { failures, firstFailure } = await runLoad(
    {
      inFlight: defaultInFlight(sender.batchBytes),
      records: { perBatchMax: sender.recordsPerBatch, count: records },
      signal,
    },
    modules.clock,
    sender.send,
  );
  if (failures > 0) throw firstFailure;
  if (signal.aborted) {
    throw new CliError('The benchmark was interrupted before it had any results.', undefined, 130);
  }
}

async function endsOf(target: Target<Connected>): Promise<number[]> {
  const { topic, routes } = target;
  const ends = await Promise.all(
    routes.map(async ({ partition }) => {
      const at = { kind: 'latest' } as const;
      const listed = await target.ask((broker) =>
        broker.listOffsets({ topic, partition, at, readCommitted: true }),
      );
      return listed.offset ?? 0;
    }),
  );
  if (ends.some((end) => end > 0)) return ends;
  throw new CliError(
    `The topic "${topic}" is empty.`,
    'omit the topic; the benchmark then creates and fills one.',
  );
}

interface Reading {
  readonly tally: Tally;
  readonly options: ConsumeOptions;
  readonly modules: ConsumeModules;
}

async function readRounds(target: Target<Connected>, ends: readonly number[], reading: Reading) {
  const { tally, options, modules } = reading;
  const startedAt = modules.clock.monotonic();
  const elapsedMs = (): number => modules.clock.monotonic() - startedAt;
  let shown = { records: 0, elapsedMs: 0 };
  const interims = setInterval(() => {
    const recordsPerSecond =
      ((tally.records - shown.records) * 1000) / (elapsedMs() - shown.elapsedMs);
    shown = { records: tally.records, elapsedMs: elapsedMs() };
    if (Math.abs(shown.elapsedMs - options.durationMs) >= INTERIM_MS / 2)
      modules.progress(interimLine({ ...shown, recordsPerSecond }));
  }, INTERIM_MS);
  let [rounds, longestGapMs] = [0, 0];
  let failure: unknown;
  do {
    rounds += 1;
    const reads = target.routes.map((route, at) => readAll(target, route, ends[at]!, reading));
    for (const read of await Promise.all(reads)) {
      longestGapMs = Math.max(longestGapMs, read.longestGapMs);
      failure ??= read.failure;
    }
  } while (elapsedMs() < options.durationMs && !options.signal.aborted && failure === undefined);
  clearInterval(interims);
  return { rounds, longestGapMs, failure };
}

/** The progress of one partition in one round. */
interface Read {
  readonly end: number;
  next?: number;
  lastAtMs: number;
  longestGapMs: number;
  failure?: unknown;
}

/** Reads from the earliest record up to `end`, and continues after a failover. */
async function readAll(
  target: Target<Connected>,
  route: Route<Connected>,
  end: number,
  reading: Reading,
): Promise<Read> {
  const { clock } = reading.modules;
  const read: Read = { end, lastAtMs: clock.monotonic(), longestGapMs: 0 };
  while ((read.next ?? 0) < end && !reading.options.signal.aborted) {
    try {
      await subscribe(target.topic, route, read, reading);
    } catch (failure) {
      const gapMs = clock.monotonic() - read.lastAtMs;
      read.longestGapMs = Math.max(read.longestGapMs, gapMs);
      if (!mayReadAgain(failure) || gapMs > OUTAGE_MS_MAX) return { ...read, failure };
      await target.refresh();
    }
  }
  return read;
}

function subscribe(
  topic: string,
  { connection, partition }: Route<Connected>,
  read: Read,
  { tally, options: { signal }, modules: { clock } }: Reading,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const subscription: Subscription = connection.subscribe({
      topic,
      partition,
      start: read.next === undefined ? 'earliest' : { offset: read.next },
      creditBytes: CREDIT_BYTES,
      creditRecords: CREDIT_RECORDS,
      onRecords: (batches) => {
        let [bytes, records] = [0, 0];
        for (const batch of batches) {
          bytes += batch.length;
          records += recordsCountAt(batch);
          read.next = baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
        }
        tally.bytes += bytes - batches.length * BATCH_HEADER_BYTES;
        tally.records += records;
        tally.batches += batches.length;
        const nowMs = clock.monotonic();
        read.longestGapMs = Math.max(read.longestGapMs, nowMs - read.lastAtMs);
        read.lastAtMs = nowMs;
        if ((read.next ?? 0) < read.end && !signal.aborted)
          return subscription.addCredit(bytes, records);
        subscription.close().then(resolve, reject);
      },
      onEnded: reject,
    });
    subscription.started.catch(reject);
  });
}
