/**
 * Samples log end offsets over time, in order to estimate the age of the record at an offset
 * without reading it. Only a few samples are kept per log, and recent ones are kept more densely.
 * Records between two samples are assumed to be evenly spread.
 */
interface Sample {
  readonly end: number;
  atMs: number;
}

const SAMPLES_MAX = 32;

export class RecordAgeEstimator {
  private readonly logs = new Map<string, Sample[]>();
  private readonly logsMax: number;

  /**
   * `logsMax` is the maximum number of logs to track. Beyond it, the log that was added first is
   * evicted.
   */
  constructor(logsMax: number) {
    this.logsMax = logsMax;
  }

  record(name: string, end: number, nowMs: number): void {
    const samples = this.logs.get(name) ?? this.addLog(name);
    const last = samples.at(-1);
    if (last?.atMs === nowMs) return;
    // A lower end offset means that the log was truncated or replaced, so the old samples no longer
    // apply.
    if (last !== undefined && end < last.end) samples.length = 0;
    if (last?.end === end && samples.at(-2)?.end === end) last.atMs = nowMs;
    else samples.push({ end, atMs: nowMs });
    if (samples.length > SAMPLES_MAX) samples.splice(leastUseful(samples, nowMs), 1);
  }

  /**
   * Estimates the age of the record at `offset` in the named log. Returns 0 if the record does not
   * exist yet. For a record that is older than the first sample, the result is a lower bound.
   */
  ageMs(name: string, offset: number, nowMs: number): number {
    const samples = this.logs.get(name) ?? [];
    const next = samples.findIndex(({ end }) => end > offset);
    if (next < 0) return 0;
    const after = samples[next]!;
    const before = samples[next - 1];
    if (before === undefined) return nowMs - after.atMs;
    const share = (offset + 1 - before.end) / (after.end - before.end);
    return nowMs - (before.atMs + share * (after.atMs - before.atMs));
  }

  private addLog(name: string): Sample[] {
    const [oldest] = this.logs.keys();
    if (this.logs.size >= this.logsMax && oldest !== undefined) this.logs.delete(oldest);
    const samples: Sample[] = [];
    this.logs.set(name, samples);
    return samples;
  }
}

/**
 * Returns the index of the sample to evict, which is never the first or the last one.
 *
 * Each sample's score is the time between its two neighbors divided by its age, and the lowest
 * score is evicted. For example, if two samples both have neighbors that are 10 seconds apart, the
 * older sample is evicted. So old samples end up further apart than recent ones.
 */
function leastUseful(samples: readonly Sample[], nowMs: number): number {
  let chosen = 1;
  let least = Infinity;
  for (let i = 1; i < samples.length - 1; i += 1) {
    const gap = samples[i + 1]!.atMs - samples[i - 1]!.atMs;
    const use = gap / (nowMs - samples[i]!.atMs + 1);
    if (use < least) [least, chosen] = [use, i];
  }
  return chosen;
}
