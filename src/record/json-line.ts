/** A record as a line of JSON: what `flotilla consume --json` writes and `produce --json` reads. */
import type { TopicPartition } from '../model/topic-partition.ts';
import type { RecordView } from './iterate-records.ts';

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

let mayBeUtf8 = (_bytes: Uint8Array): boolean => true;

/** Takes `isUtf8` of `node:buffer`. The decoder's exception costs more than the whole line. */
export function installUtf8Check(isUtf8: (bytes: Uint8Array) => boolean): void {
  mayBeUtf8 = isUtf8;
}

/** A record's key and value after schema decoding. Each is JSON text, encoded as UTF-8. */
type Decoded = { readonly key?: Uint8Array; readonly value?: Uint8Array };

/**
 * Formats a record as one line of JSON, without a trailing newline.
 *
 * The `key` and `value` fields hold the original data, so the line can be produced again. Data that
 * is not valid UTF-8 goes into `keyBase64` or `valueBase64`. If the record was decoded with a
 * schema, the result is added as `keyDecoded` and `valueDecoded`.
 */
export function jsonLineOf(
  from: TopicPartition,
  record: RecordView & { readonly decoded?: Decoded },
): string {
  const { offset, timestampMs, key, value, decoded } = record;
  const headers = record.headers.map(
    (one) => `{"key":${JSON.stringify(one.key)}${fieldText('value', one.value)}}`,
  );
  // Building the text is much faster than `JSON.stringify` of an object with computed names.
  const place = `"topic":${JSON.stringify(from.topic)},"partition":${from.partition},"offset":${offset}`;
  const data = `${fieldText('key', key)}${fieldText('value', value)},"headers":[${headers.join()}]`;
  const added = jsonField('keyDecoded', decoded?.key) + jsonField('valueDecoded', decoded?.value);
  return `{${place},"timestampMs":${timestampMs}${data}${added}}`;
}

/** `bytesField` as JSON text, after a comma. */
function fieldText(name: string, bytes: Uint8Array | null): string {
  const text = bytes && textOf(bytes);
  return text === undefined
    ? `,"${name}Base64":"${bytes!.toBase64()}"`
    : `,"${name}":${JSON.stringify(text)}`;
}

/** Returns the field `name` with the bytes as text, or `nameBase64` if they are not UTF-8. */
export function bytesField(name: string, bytes: Uint8Array | null): Record<string, string | null> {
  if (bytes === null) return { [name]: null };
  const text = textOf(bytes);
  return text === undefined ? { [`${name}Base64`]: bytes.toBase64() } : { [name]: text };
}

function textOf(bytes: Uint8Array): string | undefined {
  try {
    return mayBeUtf8(bytes) ? decoder.decode(bytes) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Inserts the JSON text without parsing it, so that large numbers stay exact. Removing line breaks
 * is safe, because in valid JSON they occur only as white space.
 */
function jsonField(name: string, json: Uint8Array | undefined): string {
  return json === undefined ? '' : `,"${name}":${decoder.decode(json).replaceAll(/[\r\n]/g, '')}`;
}
