/** Numbers about the running broker. `node/` implements it with prom-client; the simulator with nothing. */
export interface Meter {
  /** Names end in the unit, `_total` for counters (`flotilla_fsync_duration_seconds`). */
  counter(name: string, help: string, labels?: readonly string[]): Counter;
  histogram(name: string, help: string, bucketsSeconds: readonly number[]): Histogram;
  /** `read` is called at scrape time and gives one sample a label set. */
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

export interface Histogram {
  observe(seconds: number): void;
}

/** From a tenth of a millisecond, where a good disk is, to seconds, where something is wrong. */
export const LATENCY_BUCKETS_SECONDS: readonly number[] = [
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];

/** Measures how long answers take to leave, at every listener. */
export function answerHistogram(meter: Meter): Histogram {
  return meter.histogram(
    'flotilla_answer_duration_seconds',
    'Time until the network has taken what the broker sends to a client.',
    LATENCY_BUCKETS_SECONDS,
  );
}
