/**
 * Maps log positions to pixels. All logs of a Raft group share one axis, so that equal positions
 * line up.
 *
 * Short logs are drawn entry by entry. Long logs are drawn by epoch, and not to scale. At true
 * scale, important positions such as the commit index and the log end would be too close to tell
 * apart.
 */
import type { LogPicture, RaftPicture } from './diagram-model.ts';

export interface Axis {
  readonly kind: 'entries' | 'epochs';
  /** The first log position on the axis. Earlier positions are not drawn. */
  readonly first: number;
  x(place: number): number;
}

export interface Stretch {
  readonly from: number;
  readonly to: number;
  /** The term of the entries in this range. Undefined if the range merges several earlier terms. */
  readonly term: number | undefined;
}

/**
 * Candidate entry widths. The widest at which all entries fit is used. If none fits, the oldest
 * entries are omitted.
 */
const ENTRY_WIDTHS = [36, 30, 25, 20];
/** Empty slots after the longest log, so that it can grow before the diagram shifts. */
const FREE_PLACES = 1;
const EPOCHS_MAX = 10;

export function axisFor({ servers }: RaftPicture, width: number): Axis {
  const logs = servers.flatMap(({ log }) => (log === undefined ? [] : [log]));
  if (logs.every(({ entries }) => entries !== undefined)) return entryAxis(logs, width);
  const seen = servers.flatMap(({ followers = [] }) =>
    followers.flatMap(({ match, next }) => [match, next]),
  );
  return epochAxis(logs, seen, width);
}

function entryAxis(logs: readonly LogPicture[], width: number): Axis {
  const end = Math.max(0, ...logs.map((log) => log.end)) + FREE_PLACES;
  const start = Math.min(end, ...logs.map((log) => log.start));
  const fitting = ENTRY_WIDTHS.find((wide) => wide * (end - start) <= width);
  const entryWidth = fitting ?? ENTRY_WIDTHS.at(-1)!;
  const first = Math.max(start, end - Math.max(1, Math.floor(width / entryWidth)));
  return { kind: 'entries', first, x: (place) => Math.max(0, place - first) * entryWidth };
}

function epochAxis(logs: readonly LogPicture[], seen: readonly number[], width: number): Axis {
  const shown = recentEpochs(logs);
  const marks = [
    ...new Set([
      ...logs.flatMap(({ start, commit, end }) => [start, commit ?? start, end]),
      ...seen,
      ...shown,
    ]),
  ].sort((a, b) => a - b);
  const weights = marks.slice(1).map((mark, i) => 1 + Math.log10(1 + mark - marks[i]!));
  const sum = weights.reduce((total, weight) => total + weight, 0) || 1;
  const xs = [0];
  for (const weight of weights) xs.push(xs.at(-1)! + (weight / sum) * width);
  return { kind: 'epochs', first: marks[0] ?? 0, x: (place) => between(marks, xs, place) };
}

function between(marks: readonly number[], xs: readonly number[], place: number): number {
  const above = marks.findIndex((mark) => mark >= place);
  if (above < 0) return xs.at(-1)!;
  if (above === 0 || marks[above] === place) return xs[above]!;
  const low = marks[above - 1]!;
  const share = (place - low) / (marks[above]! - low);
  return xs[above - 1]! + share * (xs[above]! - xs[above - 1]!);
}

/**
 * Collects the start positions of the leader epochs in all logs, and returns the last `EPOCHS_MAX`
 * of them in ascending order.
 */
function recentEpochs(logs: readonly LogPicture[]): readonly number[] {
  const starts = new Set(logs.flatMap(({ epochs }) => epochs.map(({ start }) => start)));
  return [...starts].sort((a, b) => a - b).slice(-EPOCHS_MAX);
}

/** The ranges to draw for one log: each recent epoch, and all earlier epochs merged into one. */
export function stretchesOf(log: LogPicture, logs: readonly LogPicture[]): readonly Stretch[] {
  const oldest = recentEpochs(logs)[0] ?? 0;
  const stretches = log.epochs
    .map(({ term, start }, i) => ({
      term,
      from: Math.max(start, log.start),
      to: log.epochs[i + 1]?.start ?? log.end,
    }))
    .filter(({ from, to }) => from < to);
  const earlier = stretches.filter(({ from }) => from < oldest);
  if (earlier.length <= 1) return stretches;
  const joined = { term: undefined, from: earlier[0]!.from, to: earlier.at(-1)!.to };
  return [joined, ...stretches.slice(earlier.length)];
}
