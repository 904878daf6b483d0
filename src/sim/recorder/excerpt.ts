/**
 * Extracts part of a Raft group's recording: either the events around a given moment, or the
 * highlights without the quiet periods.
 */
import type { RecordedEvent, RecordedState } from '../../raft/recording.ts';

/**
 * The maximum number of events in an excerpt: enough for a few minutes of playback, and less than a
 * megabyte.
 */
const EVENTS_MAX = 2000;
/**
 * The number of events that `highlights` includes before and after each election, loss of log
 * entries or injected fault.
 */
const NEIGHBOURS = 20;

/**
 * Returns the events around the time `ms`. About two thirds of them come before that time, because
 * viewers want to see what led up to it.
 */
export function around(events: readonly RecordedEvent[], ms: number): readonly RecordedEvent[] {
  const found = events.findIndex(({ atMs }) => atMs >= ms);
  const place = found < 0 ? events.length : found;
  const latest = Math.max(0, events.length - EVENTS_MAX);
  const from = Math.min(latest, Math.max(0, place - Math.floor((EVENTS_MAX * 2) / 3)));
  return partOf(events, (i) => i >= from && i < from + EVENTS_MAX);
}

/** Elections, lost entries and injected faults, with the events just before and after each. */
export function highlights(events: readonly RecordedEvent[]): readonly RecordedEvent[] {
  const kept = new Set<number>();
  for (const place of remarkable(events)) {
    if (kept.size > EVENTS_MAX) break;
    for (let i = place - NEIGHBOURS; i <= place + NEIGHBOURS; i += 1) kept.add(i);
  }
  return partOf(events, (i) => kept.has(i));
}

/**
 * The indexes of the events at which a server started or stopped leading or campaigning, or lost
 * part of its log.
 */
export function remarkable(events: readonly RecordedEvent[]): readonly number[] {
  const latest = new Map<number, RecordedState>();
  return events.flatMap((event, i) => {
    if (event.kind !== 'state') return [];
    const before = latest.get(event.server);
    latest.set(event.server, event);
    const isRemarkable =
      before !== undefined && (event.role !== before.role || event.end < before.end);
    return isRemarkable ? [i] : [];
  });
}

/**
 * Filters a recording down to the events that `isKept` selects. Free-text notes are always kept.
 *
 * If a server's state changed in a skipped part, its latest state is inserted where the selected
 * events resume.
 */
function partOf(
  events: readonly RecordedEvent[],
  isKept: (place: number) => boolean,
): readonly RecordedEvent[] {
  const skipped = new Map<number, RecordedState>();
  return events.flatMap((event, i): readonly RecordedEvent[] => {
    if (!isKept(i)) {
      if (event.kind === 'state') skipped.set(event.server, event);
      return event.kind === 'note' ? [event] : [];
    }
    const states = [...skipped.values()].map((state) => ({ ...state, atMs: event.atMs }));
    skipped.clear();
    return [...states, event];
  });
}
