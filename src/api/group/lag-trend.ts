/** Decides from lag samples whether a group is catching up with the end of a log. */

export interface LagSample {
  readonly atMs: number;
  readonly lag: number;
}

/**
 * How a group's lag is changing.
 *
 * 'growing' and 'draining' mean that the lag is rising or falling. 'keeping-up' means that the lag
 * rises with new records but keeps dropping back. 'steady' means that the group stays behind by
 * about the same amount. 'unread' means that no member reads the partition.
 */
export type LagTrend = 'growing' | 'draining' | 'keeping-up' | 'steady' | 'unread';

const TRENDS: ReadonlySet<unknown> = new Set<LagTrend>([
  ...(['growing', 'draining', 'keeping-up', 'steady', 'unread'] as const),
]);
/**
 * The lag trend is computed from the samples in this window. Older samples say nothing about the
 * current trend.
 */
export const TREND_WINDOW_MS = 120_000;
/**
 * The lag counts as growing or draining only if it changes by more than this fraction of its
 * earlier value.
 */
const NOTICEABLE_PART = 0.02;

export function isLagTrend(value: unknown): value is LagTrend {
  return TRENDS.has(value);
}

/**
 * Returns the lag trend, or undefined if there are too few samples.
 *
 * It splits the recent samples into an older and a newer half, and compares the minimum lag of the
 * two halves. The minimum ignores the short spike that each produced batch causes.
 *
 * Small differences are treated as noise. For example, if the lag once dropped by 100 between two
 * samples, the minimum must rise by more than 100 to count as growing.
 */
export function trendOf(samples: readonly LagSample[]): Exclude<LagTrend, 'unread'> | undefined {
  const last = samples.at(-1);
  if (last === undefined) return undefined;
  const recent = samples.filter(({ atMs }) => last.atMs - atMs <= TREND_WINDOW_MS);
  // If the consumer stopped long ago, the window may hold only one sample. Use the last two samples
  // in that case.
  const shown = recent.length > 1 ? recent : samples.slice(-2);
  if (shown.length < 2) return undefined;
  const middle = Math.floor(shown.length / 2);
  const before = smallestOf(shown.slice(0, middle));
  const now = smallestOf(shown.slice(middle));
  const moved = now - before;
  const against = largestStep(shown, moved > 0 ? -1 : 1);
  if (Math.abs(moved) > Math.max(against, before * NOTICEABLE_PART)) {
    return moved > 0 ? 'growing' : 'draining';
  }
  // The lag has no clear trend, so the group is either keeping up or steadily behind. The lag
  // fluctuates in both cases, but it drops close to zero only if the group is keeping up.
  const largest = shown.reduce((most, { lag }) => Math.max(most, lag), 0);
  return Math.min(before, now) < largest / 2 ? 'keeping-up' : 'steady';
}

/** The largest change between consecutive samples in the given direction. */
function largestStep(samples: readonly LagSample[], direction: 1 | -1): number {
  const steps = samples.slice(1).map(({ lag }, at) => (lag - samples[at]!.lag) * direction);
  return Math.max(0, ...steps);
}

function smallestOf(samples: readonly LagSample[]): number {
  return samples.reduce((least, { lag }) => Math.min(least, lag), Infinity);
}

/**
 * Sums the samples of several partitions, for the times at which all of them were measured. Returns
 * no samples if the current lag of any partition is unknown.
 */
export function totalOf(partitions: readonly (readonly LagSample[])[]): readonly LagSample[] {
  const newestMs = Math.max(...partitions.map((samples) => samples.at(-1)?.atMs ?? 0));
  const sums = new Map<number, { lag: number; count: number }>();
  for (const { atMs, lag } of partitions.flat()) {
    const sum = sums.get(atMs) ?? { lag: 0, count: 0 };
    sums.set(atMs, { lag: sum.lag + lag, count: sum.count + 1 });
  }
  if (sums.get(newestMs)?.count !== partitions.length) return [];
  return Array.from(sums, ([atMs, { lag, count }]) => ({ atMs, lag, count }))
    .filter(({ count }) => count === partitions.length)
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ atMs, lag }) => ({ atMs, lag }));
}
