/**
 * A status line with the progress of a search, or the number of records that a live tail skipped.
 * It is always rendered, so that the layout does not shift.
 */
import { countOf } from '../../base/format-units.ts';
import { Button } from '../components/button.tsx';
import { count, dateTime } from '../format-values.ts';
import type { MessageFeed } from './message-feed.ts';

export function ReadingState({
  feed,
  isFiltered,
}: {
  readonly feed: MessageFeed;
  readonly isFiltered: boolean;
}) {
  const activity = feed.activity.value.kind;
  return (
    <div class="reading-state" role="status">
      <span>{textOf(feed, isFiltered)}</span>
      {activity === 'reading' && isFiltered && <Button onClick={() => feed.stop()}>Stop</Button>}
    </div>
  );
}

function textOf(feed: MessageFeed, isFiltered: boolean): string {
  const shown = feed.rows.value.length;
  const skipped = feed.skipped.value;
  const activity = feed.activity.value.kind;
  if (activity === 'live' || skipped > 0) {
    const live = activity === 'live' ? 'Live: new records appear as they are committed.' : '';
    if (skipped === 0) return live;
    return `${live} ${countOf(skipped, 'record')} skipped: they arrived too fast to display.`.trim();
  }
  const progress = feed.progress.value;
  if (!isFiltered || progress === undefined)
    return activity === 'idle' ? countOf(shown, 'record') : '';
  const { scanned, left, reachedMs } = progress;
  const found = `${countOf(shown, 'match', 'matches')} in ${countOf(scanned, 'record')}`;
  if (left === 0) return `${found}; the search is complete.`;
  const reached = reachedMs === undefined ? '' : `, up to ${dateTime(reachedMs)}`;
  return `${found}${reached}; ${count(left)} not searched yet.`;
}
