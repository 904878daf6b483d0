/**
 * The metrics of a running broker. `nodejs/` implements this with prom-client, and the simulator
 * with no-ops.
 */
export interface Meter {
  /**
   * A metric's name ends in its unit, as in `flotilla_fsync_duration_seconds`. A counter's name
   * ends in `_total`.
   */
  counter(name: string, help: string, labels?: readonly string[]): Counter;
  histogram(name: string, help: string, bucketsSeconds: readonly number[]): Histogram;
  /** `read` is called at scrape time and returns one sample per label set. */
  gauge(
    name: string,
    help: string,
    labels: readonly string[],
    read: () => readonly GaugeSample[],
  ): void;
}

export interface GaugeSample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export interface Counter {
  add(amount: number, labels?: Readonly<Record<string, string>>): void;
}

/**
 * Exports 0 for each known value of a counter's label. Prometheus cannot see the first increase of
 * a series that did not exist before it.
 */
export function startAtZero(counter: Counter, label: string, values: readonly string[]): void {
  for (const value of values) counter.add(0, { [label]: value });
}

export interface Histogram {
  observe(seconds: number): void;
}

/** Ranges from 0.1 ms (a good disk) to several seconds (something is wrong). */
export const LATENCY_BUCKETS_SECONDS: readonly number[] = [
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];

/** Measures how long responses take to be sent, on every listener. */
export function answerHistogram(meter: Meter): Histogram {
  return meter.histogram(
    'flotilla_answer_duration_seconds',
    'Time until a response has been handed to the network. It grows if the network is slow or clients do not read.',
    LATENCY_BUCKETS_SECONDS,
  );
}
