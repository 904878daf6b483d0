/**
 * Finds the schema id of a record's key or value. Confluent's serializers put the id either before
 * the data or in a record header.
 *
 * The id is the byte 0 followed by a 32-bit number. A header can also hold another form: the byte 1
 * followed by a GUID. For Protobuf, the message indexes follow the id.
 */

export type RecordPart = 'key' | 'value';

export interface FramedRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
}

const ID_HEADERS = { key: '__key_schema_id', value: '__value_schema_id' };
export const NUMBER_ID_BYTES = 5;
export const GUID_BYTES = 17;

/** The value of the header that holds the schema id of `part`, if there is a valid one. */
export function idHeaderOf({ headers }: FramedRecord, part: RecordPart): Uint8Array | undefined {
  const bytes = headers.findLast(({ key }) => key === ID_HEADERS[part])?.value ?? undefined;
  if (bytes === undefined) return undefined;
  return startsWithNumberId(bytes) || (bytes[0] === 1 && bytes.length >= GUID_BYTES)
    ? bytes
    : undefined;
}

/**
 * True if the key or value appears to have a schema id. This is not certain, because data without a
 * schema can start like an id by accident.
 */
export function mayHaveSchema(record: FramedRecord, part: RecordPart): boolean {
  const bytes = record[part];
  return bytes !== null && (startsWithNumberId(bytes) || idHeaderOf(record, part) !== undefined);
}

function startsWithNumberId(bytes: Uint8Array): boolean {
  return bytes[0] === 0 && bytes.length >= NUMBER_ID_BYTES;
}
