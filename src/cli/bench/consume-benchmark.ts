/**
 * `flotilla bench consume` measures records per second through subscriptions. It repeatedly reads
 * each partition from the beginning to the end offset it had at the start, until the time is up.
 * Records are counted from the batch headers and not decoded, because that cost belongs to the
 * application.
 */
import { onAbort } from '../../base/abort-signal-listeners.ts';
import { countOf, showCount } from '../../base/format-units.ts';
import type { FlotillaConnection } from '../../client/connection/open-connection.ts';
import type { Subscription } from '../../client/connection/partition-subscription.ts';
import { orAborted } from '../../platform/timers.ts';
import {
  baseOffsetAt,
  BATCH_HEADER_BYTES,
  lastOffsetDeltaAt,
  recordsCountAt,
} from '../../record/batch-header.ts';
import { CliError } from '../cli-error.ts';
import { DRAIN_MS_MAX, INTERIM_MS, type Interim } from './load-generator.ts';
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
  runBeforehand,
  type BenchModules,
} from './run-benchmark.ts';
import { OUTAGE_MS_MAX, type ConnectTo, type Route, Target, type TargetOptions } from './target.ts';
import { mayReadAgain } from '../connect/retry-rules.ts';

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
  /** The bytes of the batches as they are stored, compressed or not, without their headers. */
  readonly bytes: number;
  readonly elapsedMs: number;
  readonly recordsPerSecond: number;
  readonly megabytesPerSecond: number;
  readonly longestGapMs: number;
  readonly hasFailedOver: boolean;
  readonly isInterrupted: boolean;
  /** Why the run ended early. */
  readonly firstFailure: string | undefined;
  readonly next?: string | undefined;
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
/** The time for filling the benchmark's own topic, unless the duration is longer. */
const FILL_MS_MAX = 30_000;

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
    const parts = await target.unlessInterrupted(partsToRead(target, options.partition));
    progress('measuring');
    const tally: Tally = { records: 0, batches: 0, bytes: 0 };
    const brokersAtStart = await target.cpuMicros();
    const cpuAtStart = process.cpuUsage();
    const startedAt = clock.monotonic();
    const { rounds, longestGapMs, failure } = await readRounds(target, parts, {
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
      isInterrupted: options.signal.aborted,
      ...describeFailure(failure),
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
  const sender = await target.unlessInterrupted(openProduceSender(target, load, modules));
  const { signal, records: count } = options;
  const durationMs = Math.max(FILL_MS_MAX, options.durationMs);
  const { records, failures, firstFailure } = await runBeforehand(
    target,
    sender,
    {
      inFlight: defaultInFlight(sender.batchBytes),
      records: { perBatchMax: sender.recordsPerBatch, count },
      durationMs,
      interim: ({ elapsedMs, recordsPerSecond }: Interim) =>
        modules.progress(`writing, ${interimLine({ elapsedMs, recordsPerSecond })}`),
      signal,
    },
    modules.clock,
  );
  if (failures > 0) throw firstFailure;
  if (records === count) return;
  const stopped = `stopped writing after ${durationMs / 1000} s, with ${countOf(records, 'record')}`;
  if (records > 0) return modules.progress(stopped);
  throw new CliError(
    `The benchmark ${stopped}.`,
    'check the cluster with: npx flotilla cluster health',
  );
}

/** A partition that has records, and the offset up to which each round reads it. */
interface Part {
  readonly route: Route<Connected>;
  readonly end: number;
}

async function partsToRead(target: Target<Connected>, only: number | undefined): Promise<Part[]> {
  const { topic, routes } = target;
  const offsetOf = async (partition: number, kind: 'earliest' | 'latest'): Promise<number> => {
    const request = { topic, partition, at: { kind }, readCommitted: true };
    return (await target.ask((broker) => broker.listOffsets(request))).offset ?? 0;
  };
  const found = await Promise.all(
    routes.map(async (route) => {
      const end = await offsetOf(route.partition, 'latest');
      return (await offsetOf(route.partition, 'earliest')) < end ? [{ route, end }] : [];
    }),
  );
  const parts = found.flat();
  if (parts.length > 0) return parts;
  throw new CliError(
    only === undefined
      ? `The topic "${topic}" is empty.`
      : `Partition ${only} of the topic "${topic}" is empty.`,
    'omit the topic; the benchmark then creates and fills one.',
  );
}

interface Reading {
  readonly tally: Tally;
  readonly modules: ConsumeModules;
  /** Aborts at the end of the duration, on Ctrl-C, and when a partition fails. */
  readonly stop: AbortController;
}

async function readRounds(
  target: Target<Connected>,
  parts: readonly Part[],
  { tally, options, modules }: Omit<Reading, 'stop'> & { readonly options: ConsumeOptions },
) {
  const stop = new AbortController();
  const deadline = modules.clock.setTimer(options.durationMs, () => stop.abort());
  const unlisten = onAbort(options.signal, () => stop.abort());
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
  while (!stop.signal.aborted) {
    rounds += 1;
    const recordsBefore = tally.records;
    const reads = parts.map((part) => readAll(target, part, { tally, modules, stop }));
    for (const read of await Promise.all(reads)) {
      longestGapMs = Math.max(longestGapMs, read.longestGapMs);
      failure ??= read.failure;
    }
    if (tally.records > recordsBefore || stop.signal.aborted) continue;
    modules.progress('the topic has no records left to read');
    break;
  }
  clearInterval(interims);
  deadline.cancel();
  unlisten();
  return { rounds, longestGapMs, failure };
}

/** The progress of one partition in one round. */
interface Read {
  readonly end: number;
  next?: number;
  lastAtMs: number;
  longestGapMs: number;
  /** The last error, unless records have arrived since. */
  failure?: unknown;
}

/** Reads from the earliest record up to `end`, and continues after a failover. */
async function readAll(
  target: Target<Connected>,
  { route, end }: Part,
  reading: Reading,
): Promise<Pick<Read, 'longestGapMs' | 'failure'>> {
  const { modules, stop } = reading;
  const read: Read = { end, lastAtMs: modules.clock.monotonic(), longestGapMs: 0 };
  const gapMs = (): number => modules.clock.monotonic() - read.lastAtMs;
  let hasFailed = false;
  while ((read.next ?? 0) < end && !stop.signal.aborted) {
    try {
      await subscribe(target.topic, route, read, reading);
    } catch (failure) {
      read.failure = failure;
      hasFailed = !mayReadAgain(failure) || gapMs() > OUTAGE_MS_MAX;
      if (hasFailed) stop.abort();
      else await orAborted(target.refresh(), stop.signal);
    }
  }
  // A run that ends in the middle of a failover has not failed.
  hasFailed ||= gapMs() > DRAIN_MS_MAX;
  return {
    longestGapMs: Math.max(read.longestGapMs, gapMs()),
    failure: hasFailed ? read.failure : undefined,
  };
}

function subscribe(
  topic: string,
  { connection, partition }: Route<Connected>,
  read: Read,
  { tally, modules: { clock }, stop }: Reading,
): Promise<unknown> {
  let subscription: Subscription | undefined;
  const reachedEnd = new Promise<void>((resolve, reject) => {
    /** Retention or a trim can move the start of the log past the end of this round. */
    const advanceTo = (offset: number): void => {
      read.next = Math.max(read.next ?? 0, offset);
      if (read.next >= read.end) resolve();
    };
    subscription = connection.subscribe({
      topic,
      partition,
      start: read.next === undefined ? 'earliest' : { offset: read.next },
      creditBytes: CREDIT_BYTES,
      creditRecords: CREDIT_RECORDS,
      onRecords: (batches, { logStartOffset }) => {
        if ((read.next ?? 0) >= read.end) return;
        let [bytes, records, next] = [0, 0, 0];
        for (const batch of batches) {
          bytes += batch.length;
          records += recordsCountAt(batch);
          next = baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
        }
        tally.bytes += bytes - batches.length * BATCH_HEADER_BYTES;
        tally.records += records;
        tally.batches += batches.length;
        const nowMs = clock.monotonic();
        read.longestGapMs = Math.max(read.longestGapMs, nowMs - read.lastAtMs);
        read.lastAtMs = nowMs;
        read.failure = undefined;
        advanceTo(Math.max(next, logStartOffset));
        if (read.next! < read.end) subscription!.addCredit(bytes, records);
      },
      onEnded: reject,
    });
    // A subscription that is closed before it has started resolves without a start.
    subscription.started.then(
      (start) => stop.signal.aborted || advanceTo(start.startOffset),
      reject,
    );
  });
  // The next round waits until the broker has released the subscription, or it could exceed the
  // broker's limit. The end of the run does not wait, because the broker may be frozen.
  const released = reachedEnd.then(() => subscription!.close());
  return orAborted(released, stop.signal).finally(() => void subscription?.close());
}
