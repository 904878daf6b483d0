/**
 * A virtualized table for 10,000 rows and more. Only the visible rows are in the DOM, all rows have
 * the same height, and the window scrolls instead of the table. Clicking a header sorts. When the
 * table has focus, the arrow keys move between rows and Enter opens one.
 */
import { useSignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { countOf } from '../../base/format-units.ts';
import { go } from '../router.ts';
import { count } from '../format-values.ts';
import { sortedRows, type Sorting, type SortValue } from '../sorted-rows.ts';
import { Button } from './button.tsx';
import { Empty } from './states.tsx';
import { UserText } from './untrusted-text.tsx';

export interface Column<Row> {
  readonly title: string;
  /**
   * The value used for sorting and filtering, and displayed if there is no `cell`. Numbers are
   * right-aligned.
   */
  readonly value: (row: Row) => SortValue;
  readonly cell?: (row: Row) => ComponentChildren;
  readonly isNumber?: boolean;
  /** Hidden on narrow screens. */
  readonly isExtra?: boolean;
  /** Relative column width. Default: 1. */
  readonly weight?: number;
}

export interface TableProps<Row> {
  /** The table's accessible name, for screen readers. */
  readonly label: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  readonly keyOf: (row: Row) => string;
  /** Returns the URL of a row's detail page. The first column links to that URL. */
  readonly hrefOf?: (row: Row) => string | undefined;
  /** The singular noun for a row, such as `partition`. If set, the table has a filter field. */
  readonly noun?: string;
  readonly empty?: ComponentChildren;
  /** On a phone, the table scrolls sideways, because it can spare none of its columns. */
  readonly isWide?: boolean;
  /** True if rows may be missing, so that their number is only a lower bound. */
  readonly isPartial?: boolean;
  /** Shows only this many rows until the user asks for all. Sorting still covers all rows. */
  readonly rowsAtFirst?: number;
}

/** Must match the row height in the stylesheet. */
const ROW_PX = 32;
/** Extra rows rendered outside the viewport, so that fast scrolling shows no gaps. */
const SPARE_ROWS = 20;
const PAGE_ROWS = 15;

export function Table<Row>(props: TableProps<Row>) {
  const { label, rows, columns, keyOf, hrefOf, noun, empty, rowsAtFirst } = props;
  const id = useId();
  const body = useRef<HTMLTableSectionElement>(null);
  const sorting = useSignal<Sorting | undefined>(undefined);
  const filter = useSignal('');
  const current = useSignal(-1);
  const isExpanded = useSignal(false);
  const first = useFirstVisible(body);
  const { value: sortedBy } = sorting;
  const matching = useMemo(
    () => sortedRows(rows, columns, { sorting: sortedBy, filter: filter.value }),
    [rows, columns, sortedBy, filter.value],
  );
  const shown = isExpanded.value ? matching : matching.slice(0, rowsAtFirst);
  const from = Math.min(first, Math.max(0, shown.length - 1));
  const visible = shown.slice(from, from + rowsInWindow() + 2 * SPARE_ROWS);
  const total = columns.reduce((sum, { weight = 1 }) => sum + weight, 0);

  const onKeyDown = (event: KeyboardEvent): void => {
    const at = current.value;
    const steps: Partial<Record<string, number>> = {
      ArrowDown: at + 1,
      ArrowUp: at - 1,
      PageDown: at + PAGE_ROWS,
      PageUp: at - PAGE_ROWS,
      Home: 0,
      End: shown.length - 1,
    };
    const row = shown[at];
    const next = steps[event.key];
    if (event.key === 'Enter' && row !== undefined) {
      const address = hrefOf?.(row);
      if (address !== undefined) go(address);
    }
    if (next === undefined || event.target !== event.currentTarget) return;
    event.preventDefault();
    current.value = Math.max(0, Math.min(shown.length - 1, next));
    scrollTo(body.current!, current.value);
  };
  const sortBy = (column: number): void => {
    const isSame = sortedBy?.column === column;
    const falls = columns[column]!.isNumber === true;
    sorting.value = { column, isFalling: isSame ? !sortedBy.isFalling : falls };
  };

  return (
    <div class={props.isWide ? 'table wide' : 'table'}>
      {noun !== undefined && (
        <div class="table-tools">
          <input
            type="search"
            aria-label={`Filter: ${label}`}
            placeholder="Filter"
            value={filter.value}
            onInput={({ currentTarget }) => (filter.value = currentTarget.value)}
          />
          <span class="quiet" role="status" hidden={props.isPartial && rows.length === 0}>
            {props.isPartial && 'at least '}
            {matching.length === rows.length
              ? countOf(rows.length, noun)
              : `${count(matching.length)} of ${countOf(rows.length, noun)}`}
          </span>
        </div>
      )}
      <table
        role="grid"
        aria-label={label}
        aria-rowcount={shown.length + 1}
        aria-activedescendant={current.value < 0 ? undefined : `${id}-${current.value}`}
        tabIndex={0}
        onKeyDown={onKeyDown}
        onFocus={({ target, currentTarget }) => {
          if (target === currentTarget && current.value < 0) current.value = from;
        }}
      >
        <thead>
          <tr aria-rowindex={1}>
            {columns.map(({ title, isNumber, isExtra, weight = 1 }, at) => (
              <th
                key={title}
                scope="col"
                class={classOf({ isNumber, isExtra })}
                style={{ width: `${(100 * weight) / total}%` }}
                aria-sort={sortedBy?.column === at ? sortOrderOf(sortedBy) : undefined}
              >
                <button type="button" tabIndex={-1} onClick={() => sortBy(at)}>
                  {title}
                </button>
              </th>
            ))}
          </tr>
        </thead>
        <tbody ref={body}>
          {from > 0 && <tr aria-hidden="true" style={{ height: `${from * ROW_PX}px` }} />}
          {visible.map((row, at) => (
            <tr
              key={keyOf(row)}
              id={`${id}-${from + at}`}
              aria-rowindex={from + at + 2}
              class={from + at === current.value ? 'current' : undefined}
            >
              {columns.map((column, index) => (
                <td key={column.title} class={classOf(column)}>
                  <Linked address={index === 0 ? hrefOf?.(row) : undefined}>
                    {column.cell?.(row) ?? plainCell(column.value(row))}
                  </Linked>
                </td>
              ))}
            </tr>
          ))}
          {from + visible.length < shown.length && (
            <tr
              aria-hidden="true"
              style={{ height: `${(shown.length - from - visible.length) * ROW_PX}px` }}
            />
          )}
        </tbody>
      </table>
      {shown.length < matching.length && (
        <p class="table-more">
          <Button onClick={() => (isExpanded.value = true)}>
            Show all {count(matching.length)}
          </Button>
        </p>
      )}
      {shown.length === 0 && (
        <Empty>
          {rows.length === 0 ? (empty ?? 'Nothing to show.') : 'Nothing matches the filter.'}
        </Empty>
      )}
    </div>
  );
}

function Linked({
  address,
  children,
}: {
  readonly address: string | undefined;
  readonly children: ComponentChildren;
}) {
  if (address === undefined) return <>{children}</>;
  return (
    <a href={address} tabIndex={-1}>
      {children}
    </a>
  );
}

function plainCell(value: SortValue): ComponentChildren {
  return typeof value === 'string' ? <UserText text={value} /> : count(value);
}

function classOf({
  isNumber = false,
  isExtra = false,
}: {
  readonly isNumber?: boolean | undefined;
  readonly isExtra?: boolean | undefined;
}): string {
  return `${isNumber ? 'number' : ''}${isExtra ? ' extra' : ''}`;
}

function sortOrderOf({ isFalling }: Sorting): 'ascending' | 'descending' {
  return isFalling ? 'descending' : 'ascending';
}

function rowsInWindow(): number {
  return Math.ceil(innerHeight / ROW_PX);
}

/**
 * Returns the index of the first row to render. The index changes in steps of several rows, so that
 * the table does not rerender on every scroll event.
 */
function useFirstVisible(body: { readonly current: HTMLElement | null }): number {
  const first = useSignal(0);
  useLayoutEffect(() => {
    const update = (): void => {
      const above = Math.floor(-body.current!.getBoundingClientRect().top / ROW_PX);
      const step = SPARE_ROWS / 2;
      first.value = Math.max(0, Math.floor(above / step) * step - step);
    };
    update();
    addEventListener('scroll', update, { passive: true });
    addEventListener('resize', update, { passive: true });
    return () => {
      removeEventListener('scroll', update);
      removeEventListener('resize', update);
    };
  }, [body, first]);
  return first.value;
}

/** Scrolls a row into view, below the sticky headers. */
function scrollTo(body: HTMLElement, row: number): void {
  const top = body.getBoundingClientRect().top + row * ROW_PX;
  const free = 4 * ROW_PX;
  if (top < free) scrollBy(0, top - free);
  else if (top + ROW_PX > innerHeight) scrollBy(0, top + 2 * ROW_PX - innerHeight);
}
