import type { Acks } from '../../api/broker-api.ts';
import { NodeClock } from '../../nodejs/node-clock.ts';
import { resolveBrokerUrls } from '../connect/broker-urls.ts';
import { CliError } from '../cli-error.ts';
import { ConnectionFactory } from '../connect/connection-factory.ts';
import { Interrupted, interruption } from '../shutdown-signals.ts';
import type { LoginFlags } from '../connect/read-credentials.ts';
import { printLines, printNotice, writeOutput } from '../output/stdout.ts';
import { renderJson } from '../output/table.ts';
import { installNatives } from '../../nodejs/natives.ts';
import { measureCeil } from './minimal-replicated-log/measure-throughput.ts';
import type { BenchFlags, CeilFlags, ConsumeFlags, SustainFlags } from './option-types.ts';
import { benchConsume, renderConsumeReport, type ConsumeModules } from './consume-benchmark.ts';
import { E2E_CONNECTIONS, openE2eSender } from './end-to-end-latency.ts';
import { describeMachine } from './machine-info.ts';
import { openProduceSender } from './produce-benchmark.ts';
import { renderReport } from './format-report.ts';
import {
  defaultInFlight,
  runBench,
  type BenchModules,
  type BenchOptions,
} from './run-benchmark.ts';
import type { BenchReport } from './benchmark-report-types.ts';
import { confirm } from '../confirm.ts';
import { readFromCluster } from '../output-options.ts';
import { renderError } from '../output/render-error.ts';
import { benchSustain, renderSustainReport } from './sustain-benchmark.ts';
import { advisePrefixRule, isUnauthorized } from './target.ts';
import { onAbort } from '../../base/abort-signal-listeners.ts';

const DURATION_S_DEFAULT = 5;
const ACKS: Readonly<Record<BenchFlags['acks'], Acks>> = { all: -1, '1': 1, '0': 0 };

export async function runProduceBench(topic: string | undefined, flags: BenchFlags): Promise<void> {
  await confirmWrites(topic, flags);
  const options = benchOptions(topic, flags, interruptionWithNotice());
  await print(
    await runBench('produce', openProduceSender, options, await nodeModules(flags)).catch(
      explainFor(topic),
    ),
    flags,
  );
}

export async function runSustainBench(
  topic: string | undefined,
  flags: SustainFlags,
): Promise<void> {
  if (flags.acks === '0') {
    throw new CliError(
      'Without acknowledgements, there is no latency to measure.',
      'use --acks 1 or --acks all.',
    );
  }
  await confirmWrites(topic, flags);
  const signal = interruptionWithNotice();
  const options = benchOptions(
    topic,
    { ...flags, durability: 'fsync', ceil: false, ceilSeconds: 0 },
    signal,
  );
  const report = await benchSustain(
    { ...options, p99MsMax: flags.p99, stepMs: flags.step * 1000 },
    await nodeModules(flags),
  ).catch(explainFor(topic));
  await writeOutput(flags.format === 'json' ? renderJson(report) : renderSustainReport(report));
  throwIfFailed(report);
  if (report.recordsPerSecond !== null) return;
  throw new CliError(
    `No rate qualifies for a p99 of ${flags.p99} ms.`,
    'raise --p99, or look for a slow disk with: npx flotilla doctor',
  );
}

export async function runConsumeBench(
  topic: string | undefined,
  flags: ConsumeFlags,
): Promise<void> {
  const { partition, directory, verbose: isVerbose = false } = flags;
  const modules = await nodeModules(flags);
  const report = await benchConsume(
    {
      urls: resolveBrokerUrls(flags).urls,
      records: flags.records,
      recordBytes: flags.recordSize,
      batchBytes: flags.batchBytes,
      durationMs: flags.duration * 1000,
      partitionCount: flags.partitions,
      connections: 1,
      onLeftBehind,
      signal: interruptionWithNotice(),
      ...(topic !== undefined && { topic }),
      ...(partition !== undefined && { partition }),
      ...(directory !== undefined && { directory }),
    },
    modules,
  ).catch(explainFor(topic));
  await writeOutput(
    flags.format === 'json' ? renderJson(report) : renderConsumeReport(report, { isVerbose }),
  );
  throwIfFailed(report);
}

export async function runE2eBench(topic: string | undefined, flags: BenchFlags): Promise<void> {
  if (flags.acks === '0') {
    throw new CliError(
      'This benchmark needs acknowledgements to tell a lost record from a late one.',
      'use --acks 1 or --acks all.',
    );
  }
  await confirmWrites(topic, flags);
  const options: BenchOptions = {
    ...benchOptions(topic, flags, interruptionWithNotice()),
    partition: flags.partition ?? 0,
    partitionCount: 1,
    connections: E2E_CONNECTIONS,
  };
  const modules = await nodeModules(flags);
  await print(
    await runBench('e2e', openE2eSender, options, modules).catch(explainFor(topic)),
    flags,
  );
}

export async function runCeil(flags: CeilFlags): Promise<void> {
  const { batchBytes, replicas, durability, leg, directory, batches, rate } = flags;
  const report = await measureCeil(
    { batchBytes, replicas, durability, leg, ...(directory !== undefined && { directory }) },
    {
      inFlight: flags.inFlight ?? defaultInFlight(batchBytes),
      durationMs: flags.duration * 1000,
      ...(batches !== undefined && { batches }),
      ...(rate !== undefined && { batchesPerSecond: rate }),
      signal: interruption(),
    },
    new NodeClock(),
  );
  if (report.isInterrupted && report.batches === 0) throw noResults();
  await writeOutput(renderJson(report));
  throwIfFailed(report);
}

export function benchOptions(
  topic: string | undefined,
  flags: BenchFlags,
  signal: AbortSignal,
): BenchOptions {
  const { records, batchBytes, inFlight, rate, partition, directory } = flags;
  const durationS = flags.duration ?? (records === undefined ? DURATION_S_DEFAULT : undefined);
  return {
    urls: resolveBrokerUrls(flags).urls,
    acks: ACKS[flags.acks],
    recordBytes: flags.recordSize,
    warmupMs: flags.warmup * 1000,
    durability: flags.durability,
    // The baseline is the throughput ceiling that the result is compared with. Only --verbose and
    // --json show it, so do not measure it otherwise.
    ceilMs: flags.ceil && (flags.verbose ?? flags.format === 'json') ? flags.ceilSeconds * 1000 : 0,
    partitionCount: flags.partitions ?? 1,
    connections: flags.connections ?? 1,
    signal,
    onLeftBehind,
    ...(topic !== undefined && { topic }),
    ...(records !== undefined && { records }),
    ...(durationS !== undefined && { durationMs: durationS * 1000 }),
    ...(batchBytes !== undefined && { batchBytes }),
    ...(inFlight !== undefined && { inFlight }),
    ...(rate !== undefined && { recordsPerSecond: rate }),
    ...(partition !== undefined && { partition }),
    ...(directory !== undefined && { directory }),
  };
}

/**
 * Returns the Node dependencies of the benchmarks. It first installs the native checksum, which is
 * used to build and verify batches, and the compression codec that is needed to read other
 * producers' records.
 */
export async function nodeModules(flags: LoginFlags = {}): Promise<ConsumeModules & BenchModules> {
  installNatives();
  const { connect } = new ConnectionFactory(flags);
  return { connect, clock: new NodeClock(), describeMachine, progress: printNotice };
}

function interruptionWithNotice(): AbortSignal {
  const signal = interruption();
  onAbort(signal, () =>
    printNotice('stopping and cleaning up; a second Ctrl-C may leave a bench-* topic behind'),
  );
  return signal;
}

async function confirmWrites(
  topic: string | undefined,
  flags: BenchFlags | SustainFlags,
): Promise<void> {
  if (topic === undefined) return;
  const question = async (): Promise<string | undefined> => {
    const { countRecords } = await import('../record-loss.ts');
    const count = await readFromCluster(flags, (broker) => countRecords(broker, topic));
    if (count === 0) return undefined;
    return `Topic ${topic} ${count === undefined ? 'may have' : 'already has'} records. The benchmark adds random bytes, which can stop its consumers and push out older records. Write them?`;
  };
  await confirm(question, {
    ...flags,
    refused: 'Nothing was written. Without a topic, the benchmark uses one of its own.',
  });
}

/** Reports the error without throwing it, which would lose the figures. */
function onLeftBehind(error: CliError): void {
  const { text, exitCode } = renderError(error, { isDebug: false, helpCommand: '' });
  printLines(text);
  process.exitCode = exitCode;
}

function noResults(): CliError {
  return new CliError('The benchmark was interrupted before it had any results.', undefined, 130);
}

/** Returns a handler that rethrows the error of a run that has no report. */
function explainFor(topic: string | undefined): (error: unknown) => never {
  return (error) => {
    if (error instanceof Interrupted) throw noResults();
    if (topic !== undefined || !isUnauthorized(error)) throw error;
    const { text, next } = advisePrefixRule(error);
    throw new CliError(text, next);
  };
}

/** Decides the exit code once the report is printed. Ctrl-C takes precedence over a failure. */
function throwIfFailed(
  {
    isInterrupted,
    firstFailure,
    next = 'check the cluster with: npx flotilla cluster health',
  }: Pick<BenchReport, 'isInterrupted' | 'next'> & { readonly firstFailure?: string | undefined },
  summary = 'The benchmark failed',
): void {
  if (isInterrupted) throw new Interrupted('interrupted');
  if (firstFailure === undefined) return;
  throw new CliError(`${summary}: ${firstFailure}`, next);
}

async function print(report: BenchReport, flags: BenchFlags): Promise<void> {
  const isVerbose = flags.verbose === true;
  await writeOutput(
    flags.format === 'json' ? renderJson(report) : renderReport(report, { isVerbose }),
  );
  if (report.batches > 0) return throwIfFailed(report);
  const { firstFailure = 'the time was up before the first response' } = report;
  throwIfFailed({ ...report, firstFailure }, 'No batch was acknowledged');
}
