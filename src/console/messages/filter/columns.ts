/** The fields that the user has chosen as the columns of the record table. */
import type { RecordView } from '../../../record/iterate-records.ts';
import { textOfJson, valuesAt } from './json-path.ts';
import type { FieldColumn } from './parsed-filter-types.ts';

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const encoder = new TextEncoder();

/** Returns the contents of each column, or null where the record lacks the field. */
export function cellsOf(
  record: RecordView,
  columns: readonly FieldColumn[],
): (Uint8Array | null)[] {
  let json: string | undefined;
  return columns.map(({ field }) => {
    if (field.kind === 'header') {
      const name = field.name?.toLowerCase();
      return record.headers.findLast(({ key }) => key.toLowerCase() === name)?.value ?? null;
    }
    if (record.value === null || field.path.length === 0) return record.value;
    json ??= decoder.decode(record.value);
    const found = valuesAt(json, field.path);
    return found.length === 0 ? null : encoder.encode(found.map(textOfJson).join(', '));
  });
}
