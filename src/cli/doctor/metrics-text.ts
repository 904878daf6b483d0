/** Reads numbers from the text format of Prometheus, as our brokers write it. */
export class MetricsText {
  private readonly lines: readonly string[];

  constructor(text: string) {
    this.lines = text.split('\n');
  }

  /** The value of a series. `name` includes its labels, if it has any. */
  value(name: string): number | undefined {
    const line = this.lines.find((one) => one.startsWith(`${name} `));
    const value = line === undefined ? Number.NaN : Number(line.slice(name.length + 1));
    return Number.isNaN(value) ? undefined : value;
  }

  /** The value of the only label of a metric that has one series. */
  label(name: string): string | undefined {
    const line = this.lines.find((one) => one.startsWith(`${name}{`)) ?? '';
    return /="(.*)"\} /.exec(line)?.[1]?.replaceAll(/\\(["\\])/g, '$1');
  }

  /**
   * The upper bound of the bucket that contains the quantile. Undefined if there are no
   * observations.
   */
  quantile(name: string, quantile: number): number | undefined {
    const buckets = this.lines.flatMap((line) => {
      const [, bound, count] = /_bucket\{le="([^"]+)"\} (\S+)$/.exec(line) ?? [];
      if (!line.startsWith(`${name}_bucket{`) || bound === undefined) return [];
      return [{ bound: bound === '+Inf' ? Infinity : Number(bound), count: Number(count) }];
    });
    const total = buckets.at(-1)?.count ?? 0;
    if (total === 0) return undefined;
    return buckets.find(({ count }) => count >= quantile * total)?.bound;
  }
}
