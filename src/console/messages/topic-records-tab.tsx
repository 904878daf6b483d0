/**
 * The records tab of a topic. The search and position are kept in the URL, so that links reproduce
 * the view.
 */
import { effect, useComputed, useSignal } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';
import { Button } from '../components/button.tsx';
import { Failure, Incomplete } from '../components/states.tsx';
import { textsIn } from '../form-field-reader.ts';
import { parameter, setParameter } from '../router.ts';
import { fetchSchemaById } from './fetch-schema.ts';
import { addDecodeNotice, clearDecodeNotices, DecodeNotices } from './schema-decode-warnings.tsx';
import { ExportButton } from './export-button.tsx';
import { MessageFeed, type FeedRequest, type LogOffsets } from './message-feed.ts';
import { FilterError, type FieldColumn } from './filter/parsed-filter-types.ts';
import { parseColumns, parseFilter } from './filter/parse-filter.ts';
import { FilterField } from './filter-field.tsx';
import { MessageList } from './message-list.tsx';
import { POSITION_HINT, parsePosition, type Position } from './parse-start-position.ts';
import { ProduceButton } from './produce-button.tsx';
import type { ProduceTarget } from './produce-dialog.tsx';
import { installSchemas } from './reader/read-record.ts';
import { ReadingState, SearchTerms } from './search-status.tsx';
import { viewErrorOf } from './view-error.ts';
import { whenConnected } from './when-connected.ts';
import { partitionsIn, unavailableNotice } from '../../api/views/unavailable-partitions.ts';

const END: Position = { kind: 'end' };
/** The URL parameters whose controls a phone hides behind the Options button. */
const OPTIONS = ['at', 'columns', 'partition', 'order'];
/** Longer than an election, which must not restart the search. */
const LEADER_CHANGE_MS = 3000;

interface MessagesProps extends ProduceTarget {
  readonly offsets: readonly LogOffsets[];
}

export function Messages({ topic, partitionCount, leaderless, allowed, offsets }: MessagesProps) {
  const feed = useMemo(() => {
    installSchemas({ fetchSchema: fetchSchemaById, notify: addDecodeNotice });
    return new MessageFeed(topic, whenConnected);
  }, [topic]);
  const filterError = useSignal<FilterError | undefined>(undefined);
  const positionError = useSignal<string | undefined>(undefined);
  const columnsError = useSignal<string | undefined>(undefined);
  /** Undefined while a field is invalid. */
  const request = useSignal<FeedRequest | undefined>(undefined);
  /** On a phone, only the search field is shown until the user asks for the other controls. */
  const areToolsOpen = useSignal(false);
  // Track only the URL parameters that define the search. Opening a record changes the URL too, but
  // that must not restart the search.
  const wanted = useComputed(() =>
    JSON.stringify([
      parameter('at') ?? (parameter('order') === 'oldest' ? 'start' : null),
      ...['search', 'partition', 'columns'].map((name) => parameter(name) ?? null),
    ]),
  );
  const down = useSettled(JSON.stringify(leaderless.length < partitionCount ? leaderless : []));
  // A search in one partition has no other to go on with, so it waits for the leader.
  const toSkip = useComputed(() => (parameter('partition') === undefined ? down.value : '[]'));
  const openSearch = (): void => {
    const skipped = JSON.parse(toSkip.value) as number[];
    const [at, text, partition, fields] = JSON.parse(wanted.value) as (string | null)[];
    feed.close();
    request.value = undefined;
    filterError.value = undefined;
    const position = at == null ? END : parsePosition(at, Date.now());
    positionError.value = position === undefined ? POSITION_HINT : undefined;
    const { columns, error: invalidColumns } = columnsIn(fields ?? '');
    columnsError.value = invalidColumns;
    try {
      const filter = parseFilter(text ?? '', Date.now());
      if (position === undefined) return;
      const all = Array.from({ length: partitionCount }, (_, index) => index);
      const partitions = all.filter((one) =>
        partition === null ? !skipped.includes(one) : `${one}` === partition,
      );
      const missing =
        partitions.length === 0
          ? `This topic has no partition ${partition}.`
          : unavailableNotice(partitionsIn(topic, skipped));
      const next = { search: { filter, partitions, missing }, position, columns };
      request.value = next;
      clearDecodeNotices();
      void feed.open(next);
    } catch (error) {
      if (!(error instanceof FilterError)) throw error;
      filterError.value = error;
    }
  };
  // `useSignalEffect` would wait for the next frame, in which Export could get the previous search.
  useEffect(() => effect(openSearch), [feed]);
  useEffect(() => () => feed.close(), [feed]);
  const ranges = offsets.map(({ startOffset, endOffset }) => `${startOffset}-${endOffset}`).join();
  useEffect(() => feed.follow(offsets), [feed, ranges]);
  const activity = feed.activity.value;
  const isLive = feed.isLive.value;
  const shown = request.value;
  // Keep the object's identity stable, because hundreds of memoized rows depend on it.
  const target = useMemo(
    () => ({ topic, partitionCount, leaderless, allowed }),
    [topic, partitionCount, leaderless.join(), allowed.join(' ')],
  );
  const isNewestFirst = parameter('order') !== 'oldest';
  const optionCount = OPTIONS.filter((name) => parameter(name) !== undefined).length;
  return (
    <div class="messages">
      <div class={areToolsOpen.value ? 'message-tools open' : 'message-tools'}>
        <FilterField error={filterError.value} />
        <button
          type="button"
          class="button tools-toggle"
          aria-expanded={areToolsOpen.value}
          onClick={() => (areToolsOpen.value = !areToolsOpen.value)}
        >
          Options{optionCount > 0 && ` (${optionCount})`}
        </button>
        <ParameterField
          name="at"
          label="Jump to an offset or a time"
          placeholder="Jump: 14:03, 2 h ago, 1500"
          error={positionError.value}
        />
        <ParameterField
          name="columns"
          label="Fields to show as columns"
          placeholder="Columns: value.data.item, header.type"
          error={columnsError.value}
        />
        <select
          aria-label="Partition"
          value={parameter('partition') ?? ''}
          onChange={({ currentTarget }) =>
            setParameter('partition', currentTarget.value || undefined)
          }
        >
          <option value="">All partitions</option>
          {Array.from({ length: partitionCount }, (_, partition) => (
            <option key={partition} value={partition}>
              Partition {partition}
            </option>
          ))}
        </select>
        <select
          aria-label="Order"
          value={isNewestFirst ? '' : 'oldest'}
          onChange={({ currentTarget }) => setParameter('order', currentTarget.value || undefined)}
        >
          <option value="">Newest first</option>
          <option value="oldest">Oldest first</option>
        </select>
        <Button onClick={() => (isLive ? feed.stop() : void feed.goLive())}>
          <span class={isLive ? 'live-sign on' : 'live-sign'} aria-hidden="true" />
          {isLive ? 'Stop live tail' : 'Live tail'}
        </Button>
        <ExportButton topic={topic} search={shown?.search} />
        <ProduceButton target={target} />
      </div>
      {activity.kind === 'failed' && (
        <>
          <Failure error={viewErrorOf(activity.error)} />
          <div class="more">
            <Button onClick={() => void feed.openAgain()}>Try again</Button>
          </div>
        </>
      )}
      {shown !== undefined && (
        <>
          <Incomplete notice={shown.search.missing} />
          <SearchTerms request={shown} />
          <ReadingState feed={feed} request={shown} />
          <DecodeNotices topic={topic} />
          <MessageList feed={feed} target={target} request={shown} isNewestFirst={isNewestFirst} />
        </>
      )}
    </div>
  );
}

/** Follows `value` once it has stayed the same for `LEADER_CHANGE_MS`. */
function useSettled(value: string) {
  const settled = useSignal(value);
  useEffect(() => {
    const timer = setTimeout(() => (settled.value = value), LEADER_CHANGE_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}

/** An invalid list does not hide the records: the table keeps its usual columns. */
function columnsIn(text: string): { columns: readonly FieldColumn[]; error?: string } {
  try {
    return { columns: parseColumns(text) };
  } catch (error) {
    if (!(error instanceof FilterError)) throw error;
    return { columns: [], error: error.message };
  }
}

interface ParameterFieldProps {
  /** The URL parameter that the field edits. */
  readonly name: 'at' | 'columns';
  readonly label: string;
  readonly placeholder: string;
  readonly error: string | undefined;
}

function ParameterField({ name, label, placeholder, error }: ParameterFieldProps) {
  const given = parameter(name) ?? '';
  return (
    <form
      class={`parameter-field ${name}`}
      onSubmit={(event) => {
        event.preventDefault();
        setParameter(name, textsIn(event.currentTarget)(name).trim() || undefined);
      }}
    >
      <input
        key={given}
        name={name}
        type="search"
        aria-label={label}
        placeholder={placeholder}
        autocomplete="off"
        defaultValue={given}
        aria-invalid={error !== undefined}
        aria-describedby={error === undefined ? undefined : `${name}-error`}
        onInput={({ currentTarget }) => {
          if (currentTarget.value === '') setParameter(name, undefined);
        }}
      />
      {error !== undefined && (
        <p id={`${name}-error`} class="field-error" role="alert">
          {error}
        </p>
      )}
    </form>
  );
}
