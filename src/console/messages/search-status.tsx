/** How the search was read, and how far its results are known. */
import { Fragment } from 'preact';
import { countOf } from '../../base/format-units.ts';
import { connection } from '../broker-client/broker-connection.ts';
import { Button } from '../components/button.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { dateTime } from '../format-values.ts';
import { describeTerm } from './filter/describe-filter.ts';
import type { FeedRequest, MessageFeed } from './message-feed.ts';
import { doubtsAbout, isFiltered, summaryOf } from './search-summary.ts';

export function SearchTerms({ request }: { readonly request: FeedRequest }) {
  const { search, position } = request;
  const terms = search.filter.flatMap((all) =>
    all.map((term, at) => ({ term, joiner: at === 0 ? 'or' : 'and' })),
  );
  const hasTimes = position.kind === 'time' || terms.some(({ term }) => term.field.kind === 'time');
  if (terms.length === 0 && !hasTimes) return null;
  return (
    <p class="search-terms" role="note" aria-label="How the search was read">
      {terms.map(({ term, joiner }, at) => (
        <Fragment key={at}>
          {at > 0 && ` ${joiner} `}
          <span class="term">
            <UserText text={describeTerm(term)} />
          </span>
        </Fragment>
      ))}
      {position.kind === 'time' && ` Jumped to ${dateTime(position.timestampMs)}.`}
      {hasTimes && ` Time zone: ${new Intl.DateTimeFormat().resolvedOptions().timeZone}.`}
    </p>
  );
}

/** Always rendered, so that the layout does not shift. */
export function ReadingState({
  feed,
  request: { search },
}: {
  readonly feed: MessageFeed;
  readonly request: FeedRequest;
}) {
  const activity = feed.activity.value.kind;
  const found = feed.found.value;
  const isSearch = isFiltered(search);
  const isSearching = isSearch && (activity === 'reading' || activity === 'counting');
  const unread = found?.unread ?? 0;
  const parts: string[] = [];
  if (activity === 'live') {
    parts.push(
      connection.value === undefined
        ? 'The connection is lost. The live tail will resume where it stopped.'
        : 'Live: new records appear as they are committed.',
    );
    if (found !== undefined) parts.push(...doubtsAbout(found.tally));
  } else if (found !== undefined && (isSearch || activity === 'idle')) {
    parts.push(summaryOf(search, found, feed.rows.value.length));
  }
  if (unread > 0)
    parts.push(`The live tail fell behind and skipped up to ${countOf(unread, 'record')}.`);
  const left = found?.tally.left ?? 0;
  return (
    <div class="reading-state" role="status">
      <span>{parts.join(' ')}</span>
      {isSearching && <Button onClick={() => feed.stop()}>Stop</Button>}
      {isSearch && activity === 'idle' && left > 0 && (
        <Button onClick={() => void feed.countAll()}>Count all</Button>
      )}
      {unread > 0 && (
        <Button
          onClick={() => {
            feed.stop();
            void feed.openAgain();
          }}
        >
          Load without gaps
        </Button>
      )}
    </div>
  );
}
