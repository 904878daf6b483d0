/**
 * Decodes a record key or value that was written by a Schema Registry serializer (Avro, Protobuf or
 * JSON).
 */
import { ByteReader, MalformedBytes } from '../base/byte-reader.ts';
import { readAvro } from './avro.ts';
import { GUID_BYTES, NUMBER_ID_BYTES } from './schema-id-framing.ts';
import { readProtobuf } from './protobuf.ts';
import type { Schema, SchemaQuery, MessageNode, ProtobufSchema } from './registry-schema-types.ts';
import { uuidText } from './value-text.ts';
import { utf8, varint, zigzag } from './wire.ts';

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

/**
 * The maximum number of candidate message types to try. Each one costs an attempt to decode the
 * value.
 */
const CANDIDATES_MAX = 8;
const INDEXES_MAX = 100;

/**
 * Finds the Protobuf message type of a value. Confluent's serializers prefix the value with a list
 * of indexes that identifies the type. For example, [1, 0] means the first nested message inside
 * the second top-level message of the schema file.
 */
function readIndexes(reader: ByteReader): readonly number[] {
  const count = Number(zigzag(varint(reader)));
  // A count of 0 is shorthand for the first message of the file.
  if (count === 0) return [0];
  if (count < 0 || count > INDEXES_MAX) throw new MalformedBytes('its message indexes are invalid');
  return Array.from({ length: count }, () => Number(zigzag(varint(reader))));
}

/**
 * Returns the full names of the message types that `indexes` could refer to, most likely first.
 *
 * There can be several, because serializers number nested messages differently. Protobuf adds a
 * hidden nested message for each map field. Serializers that use protoc's descriptors count these
 * hidden messages, but the Java serializer does not.
 */
function candidateMessages(schema: ProtobufSchema, indexes: readonly number[]): string[] {
  let candidates: readonly MessageNode[] = [{ name: '', messages: schema.messages }];
  for (const index of indexes) {
    candidates = candidates
      .flatMap((parent) => nestedAt(parent, index, schema))
      .slice(0, CANDIDATES_MAX);
  }
  if (candidates.length > 0) return candidates.map(({ name }) => name);
  throw new MalformedBytes(`the schema has no message with the indexes ${indexes.join(', ')}`);
}

function nestedAt(
  { name, messages }: MessageNode,
  index: number,
  schema: ProtobufSchema,
): MessageNode[] {
  if (index < 0) return [];
  const maps = Object.values(schema.fields[name] ?? {}).filter(
    ({ keyType }) => keyType !== undefined,
  );
  const real = messages.filter(({ isMapEntry }) => isMapEntry !== true);
  // Protobuf generates a hidden message for each map field, and some serializers count these
  // messages in `index`. So `index` can be too high by up to the number of map fields. For example,
  // with two map fields, index 3 can mean message 1, 2 or 3.
  //
  // The exact message cannot be determined, because the registry reorders the schema's text.
  const shifted = real.slice(Math.max(0, index - maps.length), index + 1).toReversed();
  const inText = shifted.filter((message) => message === messages[index]);
  return [...new Set([...inText, ...shifted])];
}
