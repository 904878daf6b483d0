/**
 * Decodes a record key or value that was written by a Schema Registry serializer (Avro, Protobuf or
 * JSON).
 */
import { ByteReader, MalformedBytes } from '../base/byte-reader.ts';
import { readAvro } from './avro.ts';
import { GUID_BYTES, NUMBER_ID_BYTES } from './schema-id-framing.ts';
import { readProtobuf } from './decode-protobuf-to-json.ts';
import { candidateMessages, readIndexes } from './protobuf-message-indexes.ts';
import type { Schema, SchemaQuery } from './registry-schema-types.ts';
import { uuidText } from './format-times-decimals-and-uuids.ts';
import { utf8 } from './varint-and-number-decoding.ts';

/** Reads the schema id from the start of `bytes`. See schema-id-framing.ts for the format. */
export function schemaIdOf(bytes: Uint8Array): SchemaQuery['id'] {
  if (bytes[0] === 1) return uuidText(bytes.subarray(1, GUID_BYTES));
  return new DataView(bytes.buffer, bytes.byteOffset).getUint32(1);
}

/**
 * Decodes a key or value with its schema, and returns it as JSON text. The schema id is in
 * `idHeader` if that is given, and otherwise at the start of `bytes`. Throws MalformedBytes if the
 * bytes do not match the schema.
 */
export function showRegistered(bytes: Uint8Array, schema: Schema, idHeader?: Uint8Array): string {
  const prefix = new ByteReader(idHeader ?? bytes);
  prefix.bytes(idHeader?.[0] === 1 ? GUID_BYTES : NUMBER_ID_BYTES);
  const payload = (): Uint8Array =>
    idHeader === undefined ? bytes.subarray(prefix.position) : bytes;
  if (schema.type === 'JSON') return validJson(utf8(payload()));
  if (schema.type === 'AVRO') return JSON.stringify(readAvro(schema, payload()));
  const candidates = candidateMessages(schema, readIndexes(prefix));
  return JSON.stringify(readProtobuf(schema, candidates, payload()));
}

/**
 * Checks that `text` is valid JSON and returns it unchanged. Serializing the parsed value would
 * round large numbers.
 */
function validJson(text: string): string {
  try {
    JSON.parse(text);
  } catch {
    throw new MalformedBytes('it is not JSON');
  }
  return text;
}
