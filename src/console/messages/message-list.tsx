import { signal } from '@preact/signals';
import type { ComponentChild } from 'preact';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { Badge } from '../components/badge.tsx';
import { Button } from '../components/button.tsx';
import { Empty, Loading } from '../components/states.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { parameter, setParameter } from '../router.ts';
import { bytes as sizeOf, count } from '../format-values.ts';
import type { FeedRequest, MessageFeed } from './message-feed.ts';
import { MessageDetail } from './message-detail.tsx';
import type { ProduceTarget } from './produce-dialog.tsx';
import type { Direction } from './reader/partition-cursor.ts';
import type { Prefix, Row } from './reader/read-record.ts';
import { absenceOf } from './search-summary.ts';
import { shortTime } from './format-short-timestamp.ts';
import { previewOf } from './value/detect-content-type.ts';
import type { FieldColumn } from './filter/parsed-filter-types.ts';

export function MessageList({
  feed,
  target,
  request,
  isNewestFirst,
}: {
  readonly feed: MessageFeed;
  readonly target: ProduceTarget;
  readonly request: FeedRequest;
  readonly isNewestFirst: boolean;
}) {
  // These replace the Value column, unless the list is empty.
  const { search, columns = [] } = request;
  const found = feed.found.value;
  const rows = isNewestFirst ? feed.rows.value.toReversed() : feed.rows.value;
  const activity = feed.activity.value.kind;
  const opened = parameter('message');
  const here = feed.here.value;
  const [above, below] = isNewestFirst ? DIRECTIONS : DIRECTIONS.toReversed();
  if (rows.length === 0 && activity === 'reading') return <Loading />;
  return (
    <>
      {opened !== undefined && !rows.some((row) => idOf(row) === opened) && (
        <LinkedMessage key={opened} target={target} id={opened} />
      )}
      <More feed={feed} direction={above!} />
      {rows.length > 0 ? (
        <table class="message-table">
          <thead>
            <tr>
              <th scope="col">Time</th>
              <th scope="col" class="extra number">
                Partition
              </th>
              <th scope="col" class="extra number">
                Offset
              </th>
              <th scope="col">Key</th>
              {(columns.length === 0 ? [{ title: 'Value' }] : columns).map(({ title }, at) => (
                <th key={at} scope="col" class="wide">
                  <UserText text={title} />
                </th>
              ))}
              <th scope="col" class="extra number">
                Size
              </th>
            </tr>
          </thead>
          {rows.map((row) => (
            <MessageRows
              key={idOf(row)}
              row={row}
              columns={columns}
              target={target}
              isOpen={idOf(row) === opened}
              isHere={here !== undefined && idOf(row) === idOf(here)}
            />
          ))}
        </table>
      ) : (
        activity !== 'failed' &&
        found !== undefined && (
          <Empty>
            {activity === 'live' ? 'Waiting for the next record.' : absenceOf(search, found)}
          </Empty>
        )
      )}
      <More feed={feed} direction={below!} />
    </>
  );
}

const DIRECTIONS: readonly Direction[] = ['newer', 'older'];

function idOf({ partition, offset }: Row): string {
  return `${partition}:${offset}`;
}

function More({ feed, direction }: { readonly feed: MessageFeed; readonly direction: Direction }) {
  const activity = feed.activity.value.kind;
  if (activity === 'failed' || (activity === 'live' && direction === 'newer')) return null;
  if (feed.found.value?.hasMore[direction] !== true) return null;
  return (
    <div class="more">
      <Button isDisabled={activity === 'reading'} onClick={() => void feed.more(direction)}>
        {direction === 'older' ? 'Older records' : 'Newer records'}
      </Button>
    </div>
  );
}

function LinkedMessage({ target, id }: { readonly target: ProduceTarget; readonly id: string }) {
  const [partition, offset] = id.split(':').map(Number);
  if (!Number.isSafeInteger(partition) || !Number.isSafeInteger(offset)) return null;
  return (
    <section class="linked-message" aria-label="Linked record">
      <Button onClick={() => setParameter('message', undefined)}>Close</Button>
      <MessageDetail target={target} partition={partition!} offset={offset!} />
    </section>
  );
}

/** Matches the breakpoint below which the stylesheet hides half of the columns. */
const narrow = matchMedia('(max-width: 720px)');
const isNarrow = signal(narrow.matches);
narrow.addEventListener('change', ({ matches }) => (isNarrow.value = matches));

interface MessageRowsProps {
  readonly row: Row;
  readonly columns: readonly FieldColumn[];
  readonly target: ProduceTarget;
  readonly isOpen: boolean;
  readonly isHere: boolean;
}

/** Memoized, because a live tail has hundreds of rows that do not change. */
function MessageRows({ row, columns, target, isOpen, isHere }: MessageRowsProps) {
  const body = useRef<HTMLTableSectionElement>(null);
  useLayoutEffect(() => {
    if (isHere) body.current?.scrollIntoView({ block: 'center' });
  }, [isHere]);
  return useMemo(() => {
    const { partition, offset, timestampMs, key, value } = row;
    const time = shortTime(timestampMs, Date.now());
    const toggle = (): void => setParameter('message', isOpen ? undefined : idOf(row));
    return (
      <tbody ref={body} class={`${isOpen ? 'open' : ''}${isHere ? ' here' : ''}`}>
        <tr
          onClick={() => {
            // Selecting text should not open the record.
            if (getSelection()?.isCollapsed !== false) toggle();
          }}
        >
          <td>
            <button
              type="button"
              aria-expanded={isOpen}
              aria-label={`${time}, record ${offset} of partition ${partition}`}
              onClick={(event) => {
                event.stopPropagation();
                toggle();
              }}
            >
              {time}
            </button>
          </td>
          <td class="extra number">{partition}</td>
          <td class="extra number">{count(offset)}</td>
          <td>
            <Preview of={key} nothing="–" />
          </td>
          <ValueCells row={row} columns={columns} />
          <td class="extra number">{value === null ? '–' : sizeOf(row.valueBytes)}</td>
        </tr>
        {isOpen && (
          <tr class="detail">
            <td colSpan={isNarrow.value ? 3 : 5 + Math.max(1, columns.length)}>
              <MessageDetail target={target} partition={partition} offset={offset} />
            </td>
          </tr>
        )}
      </tbody>
    );
  }, [row, columns, target, isOpen, isHere, isOpen && isNarrow.value]);
}

function ValueCells({ row, columns }: Pick<MessageRowsProps, 'row' | 'columns'>) {
  const { key, value, fault, cells } = row;
  const nothing = key === null ? 'null' : <Badge>tombstone</Badge>;
  if (fault === undefined && columns.length > 0) {
    return (
      <>
        {columns.map(({ title }, at) => (
          <td key={at} class="wide" data-column={title}>
            <Preview of={cells[at] ?? null} nothing={value === null && at === 0 ? nothing : '–'} />
          </td>
        ))}
      </>
    );
  }
  return (
    <td class="wide" colSpan={Math.max(1, columns.length)}>
      {fault === undefined ? (
        <Preview of={value} nothing={nothing} />
      ) : (
        <span class="fault">{fault}</span>
      )}
    </td>
  );
}

function Preview({
  of,
  nothing,
}: {
  readonly of: Prefix | null;
  readonly nothing: ComponentChild;
}) {
  if (of === null) return <span class="quiet">{nothing}</span>;
  if (of.length === 0) return <span class="quiet">empty</span>;
  return <UserText text={previewOf(of.bytes, of.length)} />;
}
