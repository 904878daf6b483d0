/**
 * Prefills the produce form from an existing record. Fields that the user does not edit are sent
 * byte for byte.
 */
import type { RecordToSend } from '../../client/core.ts';
import type { RecordHeader } from '../../record/record-cursor.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { recordFrom, type MessageFields } from './new-message.ts';
import { contentOf, textOf } from './value/detect-content-type.ts';

export interface Draft {
  readonly record: Pick<RecordView, 'key' | 'value' | 'headers'>;
  /** The form's initial values. */
  readonly fields: MessageFields;
  /** Headers that cannot be shown as a line of text. They are sent unchanged. */
  readonly kept: readonly RecordHeader[];
}

/** Record values larger than this cannot be edited in the form. */
const EDITED_BYTES_MAX = 256 * 1024;

export function draftOf(record: Draft['record']): Draft {
  const { key, headers } = record;
  const keyText = lineOf(key ?? new Uint8Array());
  const lines = headers.map(lineOfHeader);
  return {
    record,
    kept: headers.filter((_, at) => lines[at] === undefined),
    fields: {
      ...(keyText === undefined
        ? { key: key!.toBase64(), keyFormat: 'base64' as const }
        : { key: keyText }),
      ...valueOf(record.value),
      headers: lines.filter((line) => line !== undefined).join('\n'),
    },
  };
}

/** Builds the record to send from the form's fields. Throws FieldError if a field is invalid. */
export function recordToResend(
  fields: MessageFields,
  { record, fields: before, kept }: Draft,
): RecordToSend {
  const isSameValue = fields.format === before.format && isSame(fields.value, before.value);
  const made = recordFrom(
    // Skip parsing an unchanged value, so that it cannot fail validation.
    isSameValue || fields.format === 'same' ? { ...fields, format: 'null' } : fields,
  );
  return {
    key: isSame(fields.key, before.key) ? record.key : made.key!,
    value: isSameValue || fields.format === 'same' ? record.value : made.value,
    headers: isSame(fields.headers, before.headers)
      ? record.headers
      : [...(made.headers ?? []), ...kept],
  };
}

/**
 * True if the field's text is unchanged. A form field converts all line endings to LF, so the
 * original text is converted in the same way before the comparison.
 */
function isSame(now: string, before: string): boolean {
  return now === before.replaceAll(/\r\n?/g, '\n');
}

function valueOf(value: Uint8Array | null): Pick<MessageFields, 'format' | 'value'> {
  if (value === null) return { format: 'null', value: '' };
  if (value.length > EDITED_BYTES_MAX) return { format: 'same', value: '' };
  const [view] = contentOf(value).views;
  if (view === 'hex') return { format: 'base64', value: value.toBase64() };
  return { format: view!, value: textOf(value)! };
}

/**
 * Returns the bytes as one line of text, or undefined if a single-line form field could not hold
 * them unchanged.
 */
function lineOf(bytes: Uint8Array): string | undefined {
  const isText = bytes.length <= EDITED_BYTES_MAX && contentOf(bytes).views[0] !== 'hex';
  const text = isText ? textOf(bytes) : undefined;
  return text === undefined || /[\r\n]/.test(text) ? undefined : text;
}

/**
 * Formats a header as a `key: value` line for the form. Returns undefined if that line could not be
 * parsed back into the same header.
 */
function lineOfHeader({ key, value }: RecordHeader): string | undefined {
  const text = value === null ? undefined : lineOf(value);
  const isPlain = /^[^\s:](?:[^\r\n:]*[^\s:])?$/.test(key) && text?.trim() === text;
  return isPlain && text !== undefined ? `${key}: ${text}` : undefined;
}
