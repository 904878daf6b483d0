/**
 * Runs `flotilla bench produce` with prebuilt batches, and reports the throughput, the latency and
 * the brokers' CPU time per batch.
 */
import { describeMachine, type MachineReport } from '../../src/cli/bench/machine-info.ts';
import type { BenchOptions } from '../../src/cli/bench/run-benchmark.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { nodeModules } from '../../src/cli/bench/run-bench-subcommands.ts';
import { openProduceSender } from '../../src/cli/bench/produce-benchmark.ts';
import { runBench } from '../../src/cli/bench/run-benchmark.ts';

export interface BatchLoad {
  readonly name: string;
  readonly recordBytes: number;
  /** The batch size. If it is no larger than `recordBytes`, each batch has one record. */
  readonly batchBytes: number;
  readonly inFlight?: number;
  readonly partitions?: number;
}

interface Pace {
  readonly warmupMs: number;
  readonly measureMs: number;
}

type Figures = Readonly<
  Partial<Record<'recordsPerSecond' | 'p50Ms' | 'p99Ms' | 'brokersCpuMicrosPerBatch', number>>
>;

/** The hardware report is cached, because collecting it takes over a second. */
let machine: Promise<MachineReport> | undefined;

export async function produceBatches(
  to: Pick<BenchOptions, 'urls' | 'topic'>,
  { recordBytes, batchBytes, inFlight, partitions = 1 }: BatchLoad,
  { warmupMs, measureMs }: Pace,
): Promise<Figures> {
  const options: BenchOptions = {
    ...to,
    recordBytes,
    batchBytes,
    warmupMs,
    acks: -1,
    connections: 1,
    partitionCount: partitions,
    durationMs: measureMs,
    ceilMs: 0,
    durability: 'fsync',
    ...(inFlight !== undefined && { inFlight }),
  };
  const modules = {
    ...(await nodeModules()),
    progress: () => undefined,
    describeMachine: () => (machine ??= describeMachine()),
  };
  const report = await runBench('produce', openProduceSender, options, modules);
  if (report.failedBatches > 0) {
    throw new CliError(`${report.failedBatches} batches failed: ${report.firstFailure}`);
  }
  const brokersCpuMicrosPerBatch = report.brokers?.cpuMicrosPerBatch;
  return {
    recordsPerSecond: report.recordsPerSecond,
    p50Ms: report.latencyMs.p50,
    p99Ms: report.latencyMs.p99,
    ...(brokersCpuMicrosPerBatch !== undefined && { brokersCpuMicrosPerBatch }),
  };
}
