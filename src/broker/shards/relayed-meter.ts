/** The numbers of the shards, added to those of the main thread: a broker has the same metrics with any number of threads. */
import type { Counter, GaugeSample, Histogram, Meter } from '../../platform/meter.ts';

type Labels = GaugeSample['labels'];

/** What a shard has counted since it last said so. */
export interface Measurements {
  readonly counters: readonly (readonly [Parameters<Meter['counter']>, Labels, number])[];
  readonly histograms: readonly (readonly [Parameters<Meter['histogram']>, Uint8Array])[];
}

export type GaugeSamples = ReadonlyMap<string, readonly GaugeSample[]>;

interface Sum {
  readonly labels: Labels;
  value: number;
}

const NO_LABELS: Labels = {};

export class ShardMeter implements Meter {
  private readonly counters: [Parameters<Meter['counter']>, Map<string, Sum>][] = [];
  private readonly histograms: [Parameters<Meter['histogram']>, number[]][] = [];
  private readonly gauges = new Map<string, () => readonly GaugeSample[]>();

  counter(...made: Parameters<Meter['counter']>): Counter {
    const sums = new Map<string, Sum>();
    this.counters.push([made, sums]);
    return { add: (amount, labels = NO_LABELS) => add(sums, labels, amount) };
  }

  histogram(...made: Parameters<Meter['histogram']>): Histogram {
    const seen: number[] = [];
    this.histograms.push([made, seen]);
    return { observe: (seconds) => void seen.push(seconds) };
  }

  gauge(...[name, , , read]: Parameters<Meter['gauge']>): void {
    this.gauges.set(name, read);
  }

  take(): Measurements {
    const counters = this.counters.flatMap(([made, sums]) =>
      Array.from(sums.values(), ({ labels, value }) => [made, labels, value] as const),
    );
    for (const [, sums] of this.counters) sums.clear();
    const histograms = this.histograms
      .filter(([, seen]) => seen.length > 0)
      .map(
        ([made, seen]) => [made, new Uint8Array(new Float64Array(seen.splice(0)).buffer)] as const,
      );
    return { counters, histograms };
  }

  readGauges(): GaugeSamples {
    return new Map(Array.from(this.gauges, ([name, read]) => [name, read()]));
  }
}

/** Each gauge of a shard is one of the main thread too. */
export class JoinedMeter implements Meter {
  private readonly meter: Meter;
  private ofShards: readonly GaugeSamples[] = [];

  constructor(meter: Meter, readShards: () => Promise<readonly GaugeSamples[]>) {
    this.meter = meter;
    meter.beforeScrape?.(async () => {
      this.ofShards = await readShards();
    });
  }

  counter(...made: Parameters<Meter['counter']>): Counter {
    return this.meter.counter(...made);
  }

  histogram(...made: Parameters<Meter['histogram']>): Histogram {
    return this.meter.histogram(...made);
  }

  gauge(...[name, help, labels, read]: Parameters<Meter['gauge']>): void {
    this.meter.gauge(name, help, labels, () => {
      const others = this.ofShards.flatMap((gauges) => gauges.get(name) ?? []);
      if (others.length === 0) return read();
      const sums = new Map<string, Sum>();
      for (const sample of [...read(), ...others]) add(sums, sample.labels, sample.value);
      return [...sums.values()];
    });
  }

  add({ counters, histograms }: Measurements): void {
    for (const [made, labels, value] of counters) this.counter(...made).add(value, labels);
    for (const [made, bytes] of histograms) {
      const histogram = this.histogram(...made);
      for (const seconds of new Float64Array(bytes.slice().buffer)) histogram.observe(seconds);
    }
  }
}

function add(sums: Map<string, Sum>, labels: Labels, value: number): void {
  const key = labels === NO_LABELS ? '' : Object.values(labels).join('\0');
  const sum = sums.get(key);
  if (sum === undefined) sums.set(key, { labels, value });
  else sum.value += value;
}
