/** The sentences that claim a count or an absence of records. They claim only what is known. */
import { countOf } from '../../base/format-units.ts';
import { count } from '../format-values.ts';
import type { Found } from './message-feed.ts';
import type { Search, Tally } from './reader/record-query.ts';

export function isFiltered({ filter }: Search): boolean {
  return filter.some((terms) => terms.length > 0);
}

/** True if the query has seen every record in its offset ranges. */
export function isExact({ missing }: Search, tally: Tally): boolean {
  return tally.left === 0 && missing === undefined && doubtsAbout(tally).length === 0;
}

export function doubtsAbout({ damaged, undecoded }: Tally): string[] {
  const batches = countOf(damaged, 'damaged batch', 'damaged batches');
  const records = countOf(undecoded, 'record');
  return [
    ...(damaged > 0 ? [`${batches} could not be read.`] : []),
    ...(undecoded > 0 ? [`${records} with a schema could not be decoded for the search.`] : []),
  ];
}

export function summaryOf(search: Search, found: Found, listed: number): string {
  const { tally, isOutdated } = found;
  const { scanned, left } = tally;
  const isKnown = isExact(search, tally);
  if (!isFiltered(search))
    return `${countOf(listed, 'record')}${isAllListed(search, found) ? '' : ' listed'}`;
  // After a deletion, the count starts again while the remaining matches stay listed.
  const matches = isKnown ? tally.matches : Math.max(tally.matches, listed - tally.damaged);
  const counted = countOf(matches, 'match', 'matches');
  const atLeast = matches === 0 ? 'No match so far' : `At least ${counted}`;
  const rest = left > 0 ? `; up to ${count(left)} not searched yet` : '';
  const end = isKnown && !isOutdated ? '; the search is complete' : rest;
  return [
    `${isKnown ? counted : atLeast} in ${countOf(scanned, 'record')}${end}.`,
    ...(isOutdated ? ['Newer records have not been searched.'] : []),
    ...doubtsAbout(tally),
    ...(listed < matches ? [`The list shows ${count(listed)}.`] : []),
  ].join(' ');
}

/** What an empty list says. */
export function absenceOf(search: Search, found: Found): string {
  if (!isFiltered(search))
    return isAllListed(search, found) ? 'There are no records here.' : 'No records are listed.';
  if (found.tally.matches > 0) return 'No match is listed.';
  return isExact(search, found.tally) && !found.isOutdated
    ? 'No record matches the search.'
    : 'None of the searched records matches.';
}

function isAllListed({ missing }: Search, { hasMore, unread }: Found): boolean {
  return missing === undefined && unread === 0 && !hasMore.older && !hasMore.newer;
}
