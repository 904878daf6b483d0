/**
 * Measures event loop lag for /metrics, from how late the broker's timers fire. Node's own monitor
 * would wake an idle broker a hundred times a second.
 */
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { setImmediate } from 'node:timers/promises';

const NANOS = 1e9;
const NANOS_PER_MS = 1e6;

/** The names and help texts are those of prom-client. */
const FIGURES: readonly (readonly [string, string, (lags: RecordableHistogram) => number])[] = [
  ['min', 'The minimum recorded event loop delay.', (lags) => lags.min],
  ['max', 'The maximum recorded event loop delay.', (lags) => lags.max],
  ['mean', 'The mean of the recorded event loop delays.', (lags) => lags.mean],
  ['stddev', 'The standard deviation of the recorded event loop delays.', (lags) => lags.stddev],
  ['p50', 'The 50th percentile of the recorded event loop delays.', (lags) => lags.percentile(50)],
  ['p90', 'The 90th percentile of the recorded event loop delays.', (lags) => lags.percentile(90)],
  ['p99', 'The 99th percentile of the recorded event loop delays.', (lags) => lags.percentile(99)],
];

export class EventLoopLag {
  private readonly lags = createHistogram();

  /** Records that a timer fired `ms` late. */
  noteLate(ms: number): void {
    // The histogram does not accept zero.
    this.lags.record(Math.max(1, Math.round(ms * NANOS_PER_MS)));
  }

  /** Renders the Prometheus text format and resets the histogram. */
  async render(): Promise<string> {
    const { lags } = this;
    const startMs = performance.now();
    await setImmediate();
    const nowNanos = (performance.now() - startMs) * NANOS_PER_MS;
    let text = gauge('', 'Lag of event loop in seconds.', nowNanos);
    for (const [name, help, read] of FIGURES) {
      text += gauge(`_${name}`, help, lags.count === 0 ? 0 : read(lags));
    }
    lags.reset();
    return text;
  }
}

function gauge(suffix: string, help: string, nanos: number): string {
  const name = `nodejs_eventloop_lag${suffix}_seconds`;
  return `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${name} ${nanos / NANOS}\n`;
}
