/** Filters a table's rows and sorts them by the selected column. */
export type SortValue = string | number | null | undefined;

export interface Sorting {
  readonly column: number;
  readonly isFalling: boolean;
}

interface Sortable<Row> {
  readonly value: (row: Row) => SortValue;
}

/** `orders-9` comes before `orders-10`. */
export const COLLATOR = new Intl.Collator('en', { numeric: true });

/**
 * Sorts the rows by the selected column, or keeps their order if no column is selected. Rows with
 * an unknown value always come last.
 */
export function sortedRows<Row>(
  rows: readonly Row[],
  columns: readonly Sortable<Row>[],
  { sorting, filter }: { readonly sorting: Sorting | undefined; readonly filter: string },
): readonly Row[] {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  const matching =
    words.length === 0 ? rows : rows.filter((row) => matches(textOf(row, columns), words));
  if (sorting === undefined) return matching;
  const { value } = columns[sorting.column]!;
  const sign = sorting.isFalling ? -1 : 1;
  return matching
    .map((row) => ({ row, value: value(row) ?? undefined }))
    .toSorted((a, b) => {
      if (a.value === undefined || b.value === undefined) {
        return Number(a.value === undefined) - Number(b.value === undefined);
      }
      return sign * compare(a.value, b.value);
    })
    .map(({ row }) => row);
}

function compare(a: string | number, b: string | number): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  return COLLATOR.compare(String(a), String(b));
}

function matches(text: string, words: readonly string[]): boolean {
  return words.every((word) => text.includes(word));
}

function textOf<Row>(row: Row, columns: readonly Sortable<Row>[]): string {
  return columns
    .map(({ value }) => value(row) ?? '')
    .join(' ')
    .toLowerCase();
}
