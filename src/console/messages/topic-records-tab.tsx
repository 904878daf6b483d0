/**
 * The records tab of a topic. The search and position are kept in the URL, so that links reproduce
 * the view.
 */
import { useComputed, useSignal, useSignalEffect } from '@preact/signals';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { Button } from '../components/button.tsx';
import { Failure, Incomplete } from '../components/states.tsx';
import { textsIn } from '../form-field-reader.ts';
import { parameter, setParameter } from '../router.ts';
import { fetchSchemaById } from './fetch-schema.ts';
import { addDecodeNotice, clearDecodeNotices, DecodeNotices } from './schema-decode-warnings.tsx';
import { ExportButton } from './export-button.tsx';
import { MessageFeed } from './message-feed.ts';
import { FilterError, type FieldColumn } from './filter/parsed-filter-types.ts';
import { matcherOf } from './filter/match-filter.ts';
import { parseColumns, parseFilter } from './filter/parse-filter.ts';
import { FilterField } from './filter-field.tsx';
import { MessageList } from './message-list.tsx';
import { POSITION_HINT, parsePosition, type Position } from './parse-start-position.ts';
import { ProduceButton } from './produce-button.tsx';
import type { ProduceTarget } from './produce-dialog.tsx';
import { installSchemas } from './reader/read-record.ts';
import { ReadingState } from './search-status.tsx';
import type { Search } from './record-search-query.ts';
import { viewErrorOf } from './view-error.ts';
import { whenConnected } from './when-connected.ts';
import { partitionsIn, unavailableNotice } from '../../api/views/unavailable-partitions.ts';

const END: Position = { kind: 'end' };
/** The URL parameters whose controls a phone hides behind the Options button. */
const OPTIONS = ['at', 'columns', 'partition', 'order'];
/** Longer than an election, which must not restart the search. */
const LEADER_CHANGE_MS = 3000;

interface MessagesProps extends ProduceTarget {
  /** The current end offset of each partition. Null if it is unknown. */
  readonly endOffsets: readonly (number | null)[];
}

export function Messages({
  topic,
  partitionCount,
  leaderless,
  allowed,
  endOffsets,
}: MessagesProps) {
  const feed = useMemo(() => {
    installSchemas({ fetchSchema: fetchSchemaById, notify: addDecodeNotice });
    return new MessageFeed(topic, whenConnected);
  }, [topic]);
  const filterError = useSignal<FilterError | undefined>(undefined);
  const positionError = useSignal<string | undefined>(undefined);
  const columns = useSignal<readonly FieldColumn[]>([]);
  const columnsError = useSignal<string | undefined>(undefined);
  const search = useSignal<Search | undefined>(undefined);
  /** On a phone, only the search field is shown until the user asks for the other controls. */
  const areToolsOpen = useSignal(false);
  // Track only the URL parameters that define the search. Opening a record changes the URL too, but
  // that must not restart the search.
  const wanted = useComputed(() =>
    JSON.stringify(['search', 'at', 'partition', 'columns'].map((name) => parameter(name) ?? null)),
  );
  const down = useSettled(JSON.stringify(leaderless.length < partitionCount ? leaderless : []));
  // A search in one partition has no other to go on with, so it waits for the leader.
  const toSkip = useComputed(() => (parameter('partition') === undefined ? down.value : '[]'));
  const opened = useRef('');
  useSignalEffect(() => {
    const skipped = JSON.parse(toSkip.value) as number[];
    const staysLive = opened.current === wanted.value && feed.activity.peek().kind === 'live';
    opened.current = wanted.value;
    const [text, at, partition, fields] = JSON.parse(wanted.value) as (string | null)[];
    filterError.value = undefined;
    const position = at == null ? END : parsePosition(at, Date.now());
    positionError.value = position === undefined ? POSITION_HINT : undefined;
    const chosen = columnsIn(fields ?? '');
    columnsError.value = chosen.error;
    try {
      const filter = parseFilter(text ?? '', Date.now());
      if (position === undefined) return;
      const all = Array.from({ length: partitionCount }, (_, index) => index);
      const partitions = all.filter((one) =>
        partition === null ? !skipped.includes(one) : `${one}` === partition,
      );
      const missing = unavailableNotice(partitionsIn(topic, skipped));
      search.value = { filter, position, partitions, missing };
      columns.value = chosen.columns;
      clearDecodeNotices();
      void feed
        .open({ position, partitions, matches: matcherOf(filter), columns: chosen.columns })
        .then(() => (staysLive ? feed.goLive() : undefined));
    } catch (error) {
      if (!(error instanceof FilterError)) throw error;
      filterError.value = error;
    }
  });
  useEffect(() => () => feed.end(), [feed]);
  const activity = feed.activity.value;
  const isLive = activity.kind === 'live';
  // Keep the object's identity stable, because hundreds of memoized rows depend on it.
  const target = useMemo(
    () => ({ topic, partitionCount, leaderless, allowed }),
    [topic, partitionCount, leaderless.join(), allowed.join(' ')],
  );
  const hasNewer = feed.nextOffsets.value.some(
    ({ partition, at }) => at < (endOffsets[partition] ?? Infinity),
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
        {search.value !== undefined && <ExportButton topic={topic} search={search.value} />}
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
      {search.value !== undefined && (
        <>
          <Incomplete notice={search.value.missing} />
          <ReadingState feed={feed} isFiltered={parameter('search') !== undefined} />
          <DecodeNotices topic={topic} />
          <MessageList
            feed={feed}
            target={target}
            columns={columns.value}
            isNewestFirst={isNewestFirst}
            hasNewer={hasNewer}
          />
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
