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
import { runLoad } from './load-generator.ts';
import type { MachineReport } from './machine-info.ts';
import { openProduceSender } from './produce-benchmark.ts';
import {
  renderRows,
  throughputRow,
  warningRows,
  type Row,
  describeMachine,
} from './format-report.ts';
import { megabytesPerSecond, round } from './throughput-latency-summary.ts';
import { CLIENT_IS_LIMIT_PERCENT, defaultInFlight, type BenchModules } from './run-benchmark.ts';
import {
  openTarget,
  type ConnectTo,
  type Route,
  type Target,
  type TargetOptions,
} from './target.ts';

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
  const target = await openTarget(options, modules.connect);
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
    let rounds = 0;
    do {
      rounds += 1;
      await Promise.all(
        target.routes.map((route, at) =>
          readAll(target.topic, route, ends[at]!, { tally, options }),
        ),
      );
    } while (clock.monotonic() - startedAt < options.durationMs && !options.signal.aborted);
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
      client: { cpuPercent, isLimit: cpuPercent > CLIENT_IS_LIMIT_PERCENT },
      brokers:
        brokersAtStart === undefined || brokersAtEnd === undefined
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
      batches: Math.ceil(records / sender.recordsPerBatch),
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

async function endsOf({ topic, routes }: Target<Connected>): Promise<number[]> {
  const ends = await Promise.all(
    routes.map(async ({ connection, partition }) => {
      const at = { kind: 'latest' } as const;
      const listed = await connection.listOffsets({ topic, partition, at, readCommitted: true });
      return listed.offset ?? 0;
    }),
  );
  if (ends.some((end) => end > 0)) return ends;
  throw new CliError(
    `The topic "${topic}" is empty.`,
    'omit the topic; the benchmark then creates and fills one.',
  );
}

interface Round {
  readonly tally: Tally;
  readonly options: ConsumeOptions;
}

/** Reads from the earliest record up to `end`. */
function readAll(
  topic: string,
  { connection, partition }: Route<Connected>,
  end: number,
  { tally, options: { signal } }: Round,
): Promise<void> {
  if (end === 0) return Promise.resolve();
  return new Promise((resolve, reject) => {
    const subscription: Subscription = connection.subscribe({
      topic,
      partition,
      start: 'earliest',
      creditBytes: CREDIT_BYTES,
      creditRecords: CREDIT_RECORDS,
      onRecords: (batches) => {
        let [bytes, records, next] = [0, 0, 0];
        for (const batch of batches) {
          bytes += batch.length;
          records += recordsCountAt(batch);
          next = baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
        }
        tally.bytes += bytes - batches.length * BATCH_HEADER_BYTES;
        tally.records += records;
        tally.batches += batches.length;
        if (next < end && !signal.aborted) return subscription.addCredit(bytes, records);
        subscription.close().then(resolve, reject);
      },
      onEnded: reject,
    });
    subscription.started.catch(reject);
  });
}
