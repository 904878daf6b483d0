import { collectDefaultMetrics, Registry } from 'prom-client';
import { invariant } from '../base/invariant.ts';
import type { Counter, GaugeSample, Histogram, Meter } from '../platform/metrics.ts';
import { EventLoopLag } from './event-loop-lag.ts';

const NAME = /^[a-z][a-z0-9_]*$/;
/**
 * Effectively disables prom-client's event loop monitor, which would wake an idle broker a hundred
 * times a second (event-loop-lag.ts).
 */
const NEVER_MS = 0x7fff_ffff;
const LOOP_LAG = /^nodejs_eventloop_lag_/;

export interface MetricDescription {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly help: string;
  readonly labels: readonly string[];
}

/**
 * Collects one broker's metrics and renders them for Prometheus. Requesting a counter or histogram
 * twice by name returns the same instance. A gauge can be registered only once, together with the
 * callback that reads its value.
 */
export class PrometheusMeter implements Meter {
  private readonly registry = new Registry();
  private readonly counters = new Map<string, Sums>();
  private readonly histograms = new Map<string, Buckets>();
  private readonly gauges = new Map<string, Gauge>();
  private readonly descriptions: MetricDescription[] = [];
  private readonly loopLag: EventLoopLag | undefined;

  /**
   * Enables the process metrics (heap, CPU, garbage collection) unless `processMetrics` is false.
   * They start observers that keep running until the process exits.
   */
  constructor(
    options: { readonly processMetrics?: boolean; readonly loopLag?: EventLoopLag } = {},
  ) {
    if (options.processMetrics === false) return;
    this.loopLag = options.loopLag ?? new EventLoopLag();
    const { registry } = this;
    collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: NEVER_MS });
    for (const { name } of registry.getMetricsAsArray()) {
      if (LOOP_LAG.test(name)) registry.removeSingleMetric(name);
    }
  }

  get contentType(): string {
    return this.registry.contentType;
  }

  /** Lists the registered metrics, including those without a sample. Process metrics are omitted. */
  describe(): readonly MetricDescription[] {
    return this.descriptions;
  }

  async metricsText(): Promise<string> {
    const others = await this.registry.metrics();
    const texts = [others];
    if (this.loopLag !== undefined) texts.push(await this.loopLag.render());
    for (const counter of this.counters.values()) texts.push(counter.render());
    for (const histogram of this.histograms.values()) texts.push(histogram.render());
    for (const gauge of this.gauges.values()) texts.push(renderGauge(gauge, await gauge.read()));
    return texts.join('\n');
  }

  counter(name: string, help: string, labels: readonly string[] = []): Counter {
    invariant(NAME.test(name) && name.endsWith('_total'), 'the name of a counter ends in _total');
    let counter = this.counters.get(name);
    if (counter === undefined) {
      counter = new Sums(name, help, labels);
      this.counters.set(name, counter);
      this.descriptions.push({ name, type: 'counter', help, labels });
    }
    return counter;
  }

  histogram(name: string, help: string, bucketsSeconds: readonly number[]): Histogram {
    invariant(
      NAME.test(name) && name.endsWith('_seconds'),
      'the name of a histogram ends in _seconds',
    );
    let histogram = this.histograms.get(name);
    if (histogram === undefined) {
      histogram = new Buckets(name, help, bucketsSeconds);
      this.histograms.set(name, histogram);
      this.descriptions.push({ name, type: 'histogram', help, labels: [] });
    }
    return histogram;
  }

  gauge(
    name: string,
    help: string,
    labels: readonly string[],
    read: () => readonly GaugeSample[] | Promise<readonly GaugeSample[]>,
  ): void {
    invariant(NAME.test(name) && !name.endsWith('_total'), 'only counters end in _total');
    invariant(!this.gauges.has(name), 'a gauge has one reader');
    this.gauges.set(name, { name, help, labels, read });
    this.descriptions.push({ name, type: 'gauge', help, labels });
  }
}

/**
 * A faster replacement for prom-client's counter, which serializes the labels on every update.
 * Speed matters because each produced batch updates seven counters.
 */
class Sums implements Counter {
  private readonly name: string;
  private readonly help: string;
  private readonly labels: readonly string[];
  /** The sums, keyed by label values. */
  private readonly series = new Map<string, Sum>();
  /**
   * A counter without labels has just one series, which starts at 0 and is kept here. Undefined if
   * the counter has labels.
   */
  private readonly only: Sum | undefined;

  constructor(name: string, help: string, labels: readonly string[]) {
    this.name = name;
    this.help = help;
    this.labels = labels;
    if (labels.length === 0) this.only = this.sumOf({});
  }

  add(amount: number, values: Readonly<Record<string, string>> = {}): void {
    (this.only ?? this.sumOf(values)).value += amount;
  }

  render(): string {
    const { name, help, series } = this;
    let text = `# HELP ${name} ${help}\n# TYPE ${name} counter\n`;
    for (const { pairs, value } of series.values()) text += `${name}${pairs} ${value}\n`;
    return text;
  }

  private sumOf(values: Readonly<Record<string, string>>): Sum {
    const { labels, series } = this;
    const key =
      labels.length === 1
        ? (values[labels[0]!] ?? '')
        : labels.map((label) => values[label] ?? '').join('\0');
    const sum = series.getOrInsertComputed(key, () => ({
      pairs: renderLabels(labels, values),
      value: 0,
    }));
    return sum;
  }
}

interface Sum {
  /** The series' labels in the Prometheus text format, such as `{topic="orders"}`. */
  readonly pairs: string;
  value: number;
}

/**
 * A fast histogram. Each committed batch updates several of these, and prom-client's histograms
 * take twenty times as long.
 */
class Buckets implements Histogram {
  private readonly name: string;
  private readonly help: string;
  private readonly bounds: readonly number[];
  /**
   * The number of observations in each bucket. It has one more element than `bounds`, for the +Inf
   * bucket.
   */
  private readonly counts: Float64Array;
  private sum = 0;

  constructor(name: string, help: string, bounds: readonly number[]) {
    this.name = name;
    this.help = help;
    this.bounds = bounds;
    this.counts = new Float64Array(bounds.length + 1);
  }

  observe(seconds: number): void {
    const { bounds, counts } = this;
    let at = 0;
    while (at < bounds.length && seconds > bounds[at]!) at += 1;
    counts[at]! += 1;
    this.sum += seconds;
  }

  render(): string {
    const { name, help, bounds } = this;
    let text = `# HELP ${name} ${help}\n# TYPE ${name} histogram\n`;
    let count = 0;
    for (const [at, inBucket] of this.counts.entries()) {
      count += inBucket;
      text += `${name}_bucket{le="${bounds[at] ?? '+Inf'}"} ${count}\n`;
    }
    return `${text}${name}_sum ${this.sum}\n${name}_count ${count}\n`;
  }
}

interface Gauge {
  readonly name: string;
  readonly help: string;
  readonly labels: readonly string[];
  readonly read: () => readonly GaugeSample[] | Promise<readonly GaugeSample[]>;
}

/**
 * Renders a gauge directly, because prom-client takes ten times as long. Speed matters because some
 * gauges have one series per partition, and rendering blocks the broker's event loop.
 */
function renderGauge({ name, help, labels }: Gauge, samples: readonly GaugeSample[]): string {
  let text = `# HELP ${name} ${help}\n# TYPE ${name} gauge\n`;
  for (const sample of samples)
    text += `${name}${renderLabels(labels, sample.labels)} ${sample.value}\n`;
  return text;
}

function renderLabels(labels: readonly string[], values: Readonly<Record<string, string>>): string {
  const pairs = labels.map((label) => `${label}="${escaped(values[label] ?? '')}"`);
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}

/** Escapes the value of a label for the text format of Prometheus. */
function escaped(text: string): string {
  if (!/[\\"\n]/.test(text)) return text;
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('"', '\\"');
}
