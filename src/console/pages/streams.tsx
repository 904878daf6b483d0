/** `#/streams`: the list of streams. `#/streams/NAME`: the end of one stream, followed live. */
import { useEffect, useState } from 'preact/hooks';
import { Badge } from '../components/badge.tsx';
import { Command } from '../components/copyable-cli-command.tsx';
import { Failure, Incomplete, Show } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import { Age } from '../components/time.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { brokerUrl } from '../broker-client/broker-connection.ts';
import { useView } from '../broker-client/use-api-subscription.ts';
import { href, parameter, setParameter } from '../router.ts';
import { count } from '../format-values.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { unavailableNotice } from '../../api/views/unavailable-partitions.ts';

/**
 * This type and the next describe the JSON that src/gateway/views/stream-views.ts sends.
 */
interface StreamRow {
  readonly name: string;
  readonly contentType: string;
  readonly isClosed: boolean;
  readonly createdMs: number;
}

interface StreamPage {
  readonly contentType: string;
  readonly text: string;
  readonly next: string;
  readonly isUpToDate: boolean;
  readonly isClosed: boolean;
}

const CHARACTERS_MAX = 50_000;
/**
 * The delay before the next page of stream data is requested. Each page opens a new subscription.
 * Without the delay, the console could hit the broker's limit on subscriptions per connection.
 */
const PAGE_INTERVAL_MS = 100;

const COLUMNS: readonly Column<StreamRow>[] = [
  { title: 'Stream', value: ({ name }) => name, weight: 3 },
  { title: 'Content type', value: ({ contentType }) => contentType, isExtra: true, weight: 2 },
  { title: 'State', value: stateOf },
  {
    title: 'Created',
    value: ({ createdMs }) => createdMs,
    cell: ({ createdMs }) => <Age ms={createdMs} />,
    isNumber: true,
    isExtra: true,
  },
];

function stateOf({ isClosed }: { readonly isClosed: boolean }): string {
  return isClosed ? 'closed' : 'open';
}

export function Streams() {
  const prefix = parameter('prefix') ?? '';
  const path = `/console/streams?${new URLSearchParams({ prefix })}`;
  const view = useView<{
    readonly streams: readonly StreamRow[];
    readonly total: number;
    readonly unlisted?: readonly TopicPartition[];
  }>(path, 2000);
  const list = view.value.value;
  const empty = prefix ? (
    'No stream has a name with this prefix.'
  ) : (
    <>
      There are no streams yet. A stream is a small log with its own URL, such as one chat response.
      <Command
        line={`curl -X PUT -H 'Content-Type: text/plain' -d Hello ${brokerUrl}v1/stream/demo`}
      />
    </>
  );
  return (
    <>
      <h1>Streams</h1>
      <div class="table-tools">
        <input
          type="search"
          aria-label="Name prefix"
          placeholder="Name prefix"
          value={prefix}
          onInput={({ currentTarget }) => setParameter('prefix', currentTarget.value || undefined)}
        />
        <span class="quiet" role="status">
          {list &&
            `${count(list.streams.length)} of ${list.unlisted ? 'at least ' : ''}${count(list.total)}`}
        </span>
      </div>
      <Incomplete notice={unavailableNotice(list?.unlisted ?? [])} />
      <Show view={view}>
        {({ streams }) => (
          <Table
            label="Streams"
            rows={streams}
            columns={COLUMNS}
            keyOf={({ name }) => name}
            hrefOf={({ name }) => href`/streams/${name}`}
            empty={list?.unlisted ? 'The other partitions hold none.' : empty}
          />
        )}
      </Show>
    </>
  );
}

const START = { offset: '-1', earlier: '' };

/**
 * Shows the live tail of a stream. It watches the page of data that starts at `offset`. When the
 * stream has grown past the end of that page, it moves on to the next page.
 */
export function Stream({ name }: { readonly name: string }) {
  const [{ offset, earlier }, setPosition] = useState(START);
  const view = useView<StreamPage>(`/console/stream?${new URLSearchParams({ name, offset })}`, 250);
  const { value, error } = view.value;
  // The stream was deleted, or the offset belongs to an earlier stream of this name.
  const isGone = error?.name === 'INVALID_REQUEST';
  const page = isGone ? undefined : value;
  const text = joined(earlier, page).slice(-CHARACTERS_MAX);
  const nextOffset = page?.isUpToDate === false ? page.next : undefined;
  useEffect(() => {
    if (nextOffset === undefined && !isGone) return undefined;
    const next = nextOffset === undefined ? START : { offset: nextOffset, earlier: text };
    const timer = setTimeout(() => setPosition(next), PAGE_INTERVAL_MS);
    return () => clearTimeout(timer);
  }, [nextOffset, isGone, text]);
  return (
    <>
      <h1>
        <UserText text={name} />
      </h1>
      {isGone ? (
        <Failure error={error} />
      ) : (
        <Show view={view}>
          {(shown) => (
            <>
              <p class="quiet">
                {shown.isUpToDate && <Badge>{stateOf(shown)}</Badge>} {shown.contentType}
                {shown.isUpToDate
                  ? text.length === CHARACTERS_MAX && ' · Only the end is shown.'
                  : ' · Reading to the end…'}
              </p>
              <div class="value-lines stream-tail" role="log" aria-label="Content" tabIndex={0}>
                <UserText text={text || 'The stream is empty.'} keepsLines />
              </div>
            </>
          )}
        </Show>
      )}
    </>
  );
}

/** Each page of a JSON stream is an array of its messages, and the whole stream is one array. */
function joined(earlier: string, page: StreamPage | undefined): string {
  if (page === undefined || page.text === '') return earlier;
  const isJson = /^\s*application\/json\s*(?:;|$)/i.test(page.contentType);
  return isJson && earlier !== ''
    ? `${earlier.slice(0, -1)},${page.text.slice(1)}`
    : earlier + page.text;
}
