import type { Histogram } from 'hdr-histogram-js';

/** Latency statistics, in milliseconds. */
export interface LatencySummary {
  readonly avg: number;
  readonly max: number;
  readonly p50: number;
  readonly p95: number;
  readonly p99: number;
  readonly p999: number;
}

/** Summarizes a histogram of microseconds. All values are zero if nothing was recorded. */
export function summarize(histogram: Histogram): LatencySummary {
  // The histogram reports a percentile as the upper edge of its bucket, which may be above the
  // largest recorded value, so cap it at that value.
  const at = (percentile: number): number =>
    Math.min(histogram.getValueAtPercentile(percentile), histogram.maxValue) / 1000;
  return {
    avg: histogram.totalCount === 0 ? 0 : round(histogram.mean / 1000),
    max: histogram.maxValue / 1000,
    p50: at(50),
    p95: at(95),
    p99: at(99),
    p999: at(99.9),
  };
}

export interface Throughput {
  readonly records: number;
  readonly bytes: number;
  readonly elapsedMs: number;
}

const MEBIBYTE = 1024 * 1024;

/**
 * Formats the summary line in the same way as kafka-producer-perf-test, where MB means 2^20 bytes.
 * Unlike Kafka's tool, it prints percentiles with two decimals, because most of them would
 * otherwise round to 0 ms.
 */
export function finalLine(throughput: Throughput, latency: LatencySummary): string {
  const { records, bytes, elapsedMs } = throughput;
  const perSecond = (amount: number): number => (elapsedMs > 0 ? (amount * 1000) / elapsedMs : 0);
  return [
    `${records} records sent`,
    `${perSecond(records).toFixed(1)} records/sec (${(perSecond(bytes) / MEBIBYTE).toFixed(2)} MB/sec)`,
    `${latency.avg.toFixed(2)} ms avg latency`,
    `${latency.max.toFixed(2)} ms max latency`,
    `${latency.p50.toFixed(2)} ms 50th`,
    `${latency.p95.toFixed(2)} ms 95th`,
    `${latency.p99.toFixed(2)} ms 99th`,
    `${latency.p999.toFixed(2)} ms 99.9th.`,
  ].join(', ');
}

/**
 * Returns the throughput in decimal megabytes (10^6 bytes) per second. All benchmark output uses
 * this unit except `finalLine`, which follows kafka-producer-perf-test and uses 2^20 bytes.
 */
export function megabytesPerSecond(bytes: number, elapsedMs: number): number {
  return elapsedMs > 0 ? round(bytes / elapsedMs / 1000) : 0;
}

/** Rounds to three decimals, which is already more precise than the measurements. */
export function round(value: number): number {
  return Math.round(value * 1000) / 1000;
}

export function median(values: readonly number[]): number {
  const ascending = values.toSorted((a, b) => a - b);
  const middle = ascending.length >> 1;
  const upper = ascending[middle] ?? Number.NaN;
  return ascending.length % 2 === 1 ? upper : ((ascending[middle - 1] ?? upper) + upper) / 2;
}
