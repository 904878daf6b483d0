/**
 * A slider that steps through a partition's history. At its right end, the page shows the live
 * state.
 */
import type { Leadership } from '../../api/views/history.ts';
import { Button } from '../components/button.tsx';
import { clockText } from './format-timestamp.ts';
import type { HistoryPoint } from './partition-history-timeline.ts';

export interface TimelineProps {
  readonly moments: readonly HistoryPoint[];
  readonly leaderships: readonly Leadership[];
  /**
   * The index of the selected point in the partition's history. The value `moments.length` selects
   * the live state.
   */
  readonly at: number;
  readonly onMove: (at: number) => void;
}

export function Timeline({ moments, leaderships, at, onMove }: TimelineProps) {
  const end = moments.length;
  const moment = moments[at];
  return (
    <div class="timeline">
      <div class="timeline-way">
        <input
          type="range"
          aria-label="Point in time"
          aria-valuetext={moment === undefined ? 'live' : describeHistoryPoint(moment)}
          min={0}
          max={end}
          value={at}
          onInput={({ currentTarget }) => onMove(Number(currentTarget.value))}
        />
        <Terms moments={moments} leaderships={leaderships} />
      </div>
      <div class="timeline-steps">
        <Button onClick={() => onMove(at - 1)} isDisabled={at === 0}>
          ← Earlier
        </Button>
        <Button onClick={() => onMove(at + 1)} isDisabled={at === end}>
          Later →
        </Button>
        <Button onClick={() => onMove(end)} isDisabled={at === end}>
          Live
        </Button>
      </div>
    </div>
  );
}

const TERM_COLORS = 8;

/**
 * Shows which broker led in each part of the slider. The slider has one step per event, so widths
 * are not proportional to time.
 */
function Terms({ moments, leaderships }: Pick<TimelineProps, 'moments' | 'leaderships'>) {
  const placeOf = (ms: number): number => {
    const place = moments.findIndex(({ atMs }) => atMs >= ms);
    return place < 0 ? moments.length : place;
  };
  return (
    <div class="timeline-terms" aria-hidden="true">
      {moments.length > 0 &&
        leaderships.map(({ nodeId, term, fromMs, untilMs }) => {
          const from = (100 * placeOf(fromMs)) / moments.length;
          const to = untilMs == null ? 100 : (100 * placeOf(untilMs)) / moments.length;
          return (
            <span
              key={term}
              class={`raft-term-${term % TERM_COLORS}`}
              style={{ left: `${from}%`, width: `${Math.max(0, to - from)}%` }}
              title={`Broker ${nodeId}, term ${term}`}
            >
              {nodeId}
            </span>
          );
        })}
    </div>
  );
}

export function describeHistoryPoint({ atMs, words }: HistoryPoint): string {
  return `${clockText(atMs)}: ${words.join(' ')}`;
}

const BEFORE = 4;
const SHOWN = 9;

/** Lists the Raft events just before and after the selected point of the timeline. */
export function Moments({ moments, at, onMove }: Omit<TimelineProps, 'leaderships'>) {
  const from = Math.max(0, Math.min(at - BEFORE, moments.length - SHOWN));
  return (
    <ol class="moments">
      {moments.slice(from, from + SHOWN).map((moment, index) => (
        <li key={moment.atMs}>
          <button
            type="button"
            aria-current={from + index === at ? 'step' : undefined}
            onClick={() => onMove(from + index)}
          >
            <time>{clockText(moment.atMs)}</time>
            <span>{moment.words.join(' ')}</span>
          </button>
        </li>
      ))}
    </ol>
  );
}
