/** The result of a benchmark, exactly as `--json` prints it. Durations are in milliseconds. */
import type { Acks, ProduceReceipt } from '../../api/broker-api.ts';
import type { Durability } from './minimal-replicated-log/append-file.ts';
import type { CeilReport } from './minimal-replicated-log/measure-throughput.ts';
import type { MachineReport } from './machine-info.ts';
import type { LatencySummary } from './throughput-latency-summary.ts';

export interface BenchReport {
  readonly kind: 'produce' | 'e2e';
  readonly target: {
    readonly topic: string;
    readonly partitions: number;
    readonly replicas: number;
    readonly connectionsPerLeader: number;
    /** This client's `producer_byte_rate`, if a broker has announced one. */
    readonly quotaBytesPerSecond?: number | undefined;
    /**
     * False if the batches are sent to a broker other than the partition leader, which forwards
     * them to the leader.
     */
    readonly isToLeader: boolean;
  };
  readonly acks: Acks;
  readonly durability: Durability;
  /** The durability levels that the produce responses reported. */
  readonly waitedFor: readonly ProduceReceipt['waitedFor'][];
  readonly shape: {
    readonly recordBytes: number;
    /** Of a full batch. At a fixed rate, a batch has only the records that are due. */
    readonly recordsPerBatch: number;
    readonly batchBytes: number;
    readonly inFlight: number;
    /**
     * The target rate if records are sent on a fixed schedule (open loop). Undefined if they are
     * sent as fast as responses arrive (closed loop).
     */
    readonly recordsPerSecond: number | undefined;
  };
  readonly records: number;
  /** Written before the measurement, and not included in `records`. */
  readonly warmupRecords: number;
  /** Still in flight when the run ended, and not included in `records`. They may have been written. */
  readonly unacknowledgedRecords: number;
  readonly batches: number;
  /** The total size of the record values, in bytes. */
  readonly bytes: number;
  readonly elapsedMs: number;
  readonly recordsPerSecond: number;
  readonly megabytesPerSecond: number;
  /**
   * The time until a record is acknowledged (`produce` benchmark) or reaches the consumer (`e2e`
   * benchmark). If records are sent at a fixed rate, it is measured from the scheduled send time.
   * Otherwise it is measured from the actual send.
   */
  readonly latencyMs: LatencySummary;
  /**
   * Only for the e2e benchmark: the time from sending a batch until its produce response arrives.
   */
  readonly receiptMs: LatencySummary | undefined;
  /**
   * Only at a fixed rate (open loop): how far behind schedule the client sent each batch.
   * `latencyMs` includes this delay.
   */
  readonly clientLatenessMs: LatencySummary | undefined;
  /** True if less than 90 % of the fixed rate was reached. */
  readonly isRateMissed: boolean;
  /** The longest wait of a partition for its next response. */
  readonly longestGapMs: number;
  /** True if a leader changed or a connection was lost. */
  readonly hasFailedOver: boolean;
  /** True if a signal such as Ctrl-C ended the run. */
  readonly isInterrupted: boolean;
  readonly failedBatches: number;
  readonly firstFailure: string | undefined;
  /** What to do about that failure. */
  readonly next?: string | undefined;
  readonly client: ClientReport;
  /** The total CPU usage of all brokers. Undefined if their /metrics endpoints are unreachable. */
  readonly brokers: { readonly cpuPercent: number; readonly cpuMicrosPerBatch: number } | undefined;
  readonly ceil: readonly CeilComparison[];
  readonly machine: MachineReport;
}

export interface ClientReport {
  readonly cpuPercent: number;
  /**
   * True if the benchmark client used more than 90 % CPU, which means that the client is the
   * bottleneck.
   */
  readonly isLimit: boolean;
  readonly cpuMicrosPerBatch: number;
  /**
   * The time to build one batch. The `produce` benchmark builds its batches before the measurement
   * starts, and the `e2e` benchmark builds them during the measurement.
   */
  readonly batchBuildMicros: number;
}

export interface CeilComparison extends CeilReport {
  /**
   * Flotilla's throughput divided by the baseline's, both measured in batch bytes. The baseline is
   * a pipeline that replicates batches without any broker logic. The ratio is meaningless in a
   * fixed-rate benchmark, because both then run at the requested rate.
   */
  readonly throughputRatio: number;
  /** Flotilla's latency divided by the baseline pipeline's. Below 1, Flotilla is faster. */
  readonly p50Ratio: number;
  readonly p99Ratio: number;
  /**
   * The brokers' total CPU time per batch, divided by that of the baseline (plain replication
   * without any broker logic). Of all the ratios, this one is the least sensitive to noise on the
   * machine.
   */
  readonly cpuRatio: number | undefined;
}
