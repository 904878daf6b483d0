/** Sums the per-second traffic of all brokers into the cluster's throughput. */
import type { Traffic, TrafficBySecond } from '../../api/views/brokers.ts';

export interface Throughput {
  /** Bytes in each second, the oldest first. */
  readonly bytesIn: readonly number[];
  readonly bytesOut: readonly number[];
  /** The mean commit latency in each second. Undefined where nothing was committed. */
  readonly commitMs: readonly (number | undefined)[];
  /** The mean and the maximum over all seconds. Undefined if nothing was committed. */
  readonly latency: { readonly meanMs: number; readonly maxMs: number } | undefined;
  /**
   * The current traffic per second. It is averaged over the last few seconds to smooth out noise.
   */
  readonly now: Traffic;
}

const NOW_SECONDS = 5;

/**
 * If a broker's clock is off by more than this, the timestamps of its traffic samples are
 * corrected. A smaller clock skew is tolerated. It only makes the cluster's totals appear a few
 * seconds late, because each total waits for a sample from every broker.
 */
const APART_SECONDS_MAX = 10;

export function throughputOf(brokers: readonly TrafficBySecond[]): Throughput {
  const [first = {}, ...others] = sameClock(brokers);
  const seconds = Object.keys(first)
    .filter((second) => others.every((other) => other[second] !== undefined))
    .map((second) => sum([first, ...others].map((broker) => broker[second]!)));
  const latest = seconds.slice(-NOW_SECONDS);
  const total = sum(latest);
  const mean = (value: number): number => value / Math.max(1, latest.length);
  return {
    bytesIn: seconds.map(({ bytesIn }) => bytesIn),
    bytesOut: seconds.map(({ bytesOut }) => bytesOut),
    commitMs: seconds.map((second) => latencyOf(second)?.meanMs),
    latency: latencyOf(sum(seconds)),
    now: {
      bytesIn: mean(total.bytesIn),
      recordsIn: mean(total.recordsIn),
      bytesOut: mean(total.bytesOut),
      recordsOut: mean(total.recordsOut),
    },
  };
}

/**
 * Shifts each broker's traffic samples to line up with the first broker's clock. All brokers were
 * queried at the same time, so their newest samples should have the same timestamp. Any difference
 * is clock skew.
 */
function sameClock(brokers: readonly TrafficBySecond[]): TrafficBySecond[] {
  const newest = brokers.map((broker) => Math.max(...Object.keys(broker).map(Number)));
  return brokers.map((broker, at) => {
    const ahead = newest[at]! - newest[0]!;
    if (!(Math.abs(ahead) > APART_SECONDS_MAX && Number.isFinite(ahead))) return broker;
    return Object.fromEntries(
      Object.entries(broker).map(([second, traffic]) => [Number(second) - ahead, traffic]),
    );
  });
}

function latencyOf({ commits }: Traffic): Throughput['latency'] {
  if (commits === undefined || commits.count === 0) return undefined;
  return { meanMs: commits.totalMicros / commits.count / 1000, maxMs: commits.maxMicros / 1000 };
}

function sum(all: readonly Traffic[]): Traffic {
  const add = (read: (one: Traffic) => number): number =>
    all.reduce((total, one) => total + read(one), 0);
  return {
    bytesIn: add((one) => one.bytesIn),
    recordsIn: add((one) => one.recordsIn),
    bytesOut: add((one) => one.bytesOut),
    recordsOut: add((one) => one.recordsOut),
    commits: {
      count: add(({ commits }) => commits?.count ?? 0),
      totalMicros: add(({ commits }) => commits?.totalMicros ?? 0),
      maxMicros: Math.max(0, ...all.map(({ commits }) => commits?.maxMicros ?? 0)),
    },
  };
}
