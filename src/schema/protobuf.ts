/**
 * Decodes a Protobuf message to JSON. It follows Protobuf's standard JSON mapping, and includes the
 * default values of fields that do not track presence. Fields that are not in the schema are shown
 * under their numbers.
 *
 * The output differs from the standard mapping in three ways, so that it matches the schema's text
 * and the output for Avro. Fields keep their original names, 64-bit integers are JSON numbers if
 * they fit exactly, and bytes are shown in hex.
 */
import { ByteReader, MalformedBytes } from '../base/byte-reader.ts';
import { DecodingLimits } from './decoding-limits.ts';
import { KNOWN_TYPES } from './protobuf-known-types.ts';
import {
  FIXED32,
  FIXED64,
  GROUP,
  LENGTH_PREFIXED,
  VARINT,
  type WireField,
  wireFieldsIn,
} from './protobuf-wire.ts';
import type { MessageFields, ProtobufField, ProtobufSchema } from './registry-schema-types.ts';
import {
  lowFirst,
  type Shown,
  shownDouble,
  shownFloat,
  shownInteger,
  utf8,
  varint,
  zigzag,
} from './wire.ts';

/**
 * Decodes a Protobuf value. `candidates` are its possible message types, with the most likely
 * first. If there are several, the `@type` field of the result names the one that fits best. Throws
 * MalformedBytes if none fits.
 */
export function readProtobuf(
  schema: ProtobufSchema,
  candidates: readonly string[],
  payload: Uint8Array,
): Shown {
  let best: { readonly shown: Shown; readonly unknownFields: number } | undefined;
  let failure: unknown;
  for (const name of candidates) {
    const reader = new MessageReader(schema, new DecodingLimits(payload.length));
    try {
      const message = reader.message(name, [payload]);
      if (candidates.length === 1) return message;
      const { unknownFields } = reader;
      if (unknownFields >= (best?.unknownFields ?? Infinity)) continue;
      best = { shown: { '@type': name.slice(1), ...(message as object) }, unknownFields };
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      failure ??= error;
    }
  }
  if (best === undefined) throw failure;
  return best.shown;
}

type ReadScalar = (reader: ByteReader) => Shown;
const signed = (bits: number): ReadScalar => {
  return (reader) => shownInteger(BigInt.asIntN(bits, varint(reader)));
};
const unsigned: ReadScalar = (reader) => shownInteger(varint(reader));
const zigzagged: ReadScalar = (reader) => shownInteger(zigzag(varint(reader)));

const SCALARS: Readonly<Record<string, readonly [wireType: number, read: ReadScalar]>> = {
  int32: [VARINT, signed(32)],
  int64: [VARINT, signed(64)],
  uint32: [VARINT, unsigned],
  uint64: [VARINT, unsigned],
  sint32: [VARINT, zigzagged],
  sint64: [VARINT, zigzagged],
  bool: [VARINT, (reader) => varint(reader) !== 0n],
  fixed32: [FIXED32, (reader) => lowFirst(reader, 4).getUint32(0, true)],
  sfixed32: [FIXED32, (reader) => lowFirst(reader, 4).getInt32(0, true)],
  float: [FIXED32, (reader) => shownFloat(lowFirst(reader, 4).getFloat32(0, true))],
  fixed64: [FIXED64, (reader) => shownInteger(lowFirst(reader, 8).getBigUint64(0, true))],
  sfixed64: [FIXED64, (reader) => shownInteger(lowFirst(reader, 8).getBigInt64(0, true))],
  double: [FIXED64, (reader) => shownDouble(lowFirst(reader, 8).getFloat64(0, true))],
};

const NULL_VALUE = '.google.protobuf.NullValue';
const NO_BYTES = new Uint8Array(0);
/** Decoding these zero bytes yields the default value of any scalar type. */
const ZERO = new Uint8Array(8);

class MessageReader {
  unknownFields = 0;
  private readonly schema: ProtobufSchema;
  private readonly bounds: DecodingLimits;

  constructor(schema: ProtobufSchema, bounds: DecodingLimits) {
    this.schema = schema;
    this.bounds = bounds;
  }

  /**
   * Decodes a message of type `name`. If the same message field occurs several times in the data,
   * `parts` holds each occurrence, and they are merged into one message.
   */
  message(name: string, parts: readonly Uint8Array[]): Shown {
    return this.bounds.inside(() => {
      const fields = this.schema.fields[name] ?? {};
      const found = this.fieldsByNumber(parts, fields);
      const values = new Map<number, Shown>();
      for (const number of new Set([...numbersWithDefaults(fields), ...found.keys()])) {
        const field = fields[number];
        this.bounds.text(field?.name ?? '');
        if (field === undefined) this.unknownFields += 1;
        values.set(number, this.field(field, found.get(number) ?? []));
      }
      const special = KNOWN_TYPES.get(name)?.({
        value: (number) => values.get(number),
        bytes: (number) => found.get(number)?.at(-1)?.bytes ?? NO_BYTES,
        decode: (inner, bytes) =>
          this.schema.fields[inner] === undefined ? undefined : this.message(inner, [bytes]),
      });
      if (special !== undefined) return this.counted(special);
      const sorted = [...values].toSorted(([a], [b]) => a - b);
      return Object.fromEntries(
        sorted.map(([number, value]) => [fields[number]?.name ?? number, value]),
      );
    });
  }

  private fieldsByNumber(
    parts: readonly Uint8Array[],
    fields: MessageFields,
  ): Map<number, WireField[]> {
    const found = new Map<number, WireField[]>();
    const chosen = new Map<string, number>();
    for (const one of parts.flatMap((part) => wireFieldsIn(part, this.bounds))) {
      const { number } = one;
      const oneof = fields[number]?.oneof;
      if (oneof !== undefined) {
        // Setting a field of a oneof clears the field that was set before.
        const before = chosen.get(oneof);
        if (before !== undefined && before !== number) found.delete(before);
        chosen.set(oneof, number);
      }
      if (!found.has(number)) found.set(number, []);
      found.get(number)!.push(one);
    }
    return found;
  }

  private field(field: ProtobufField | undefined, found: readonly WireField[]): Shown {
    if (field === undefined) {
      const values = found.map((one) => this.untyped(one));
      return values.length === 1 ? values[0]! : values;
    }
    if (field.keyType !== undefined) {
      const key = { name: 'key', type: field.keyType };
      return Object.fromEntries(found.map((one) => this.mapEntry(key, field, one)));
    }
    if (field.isRepeated === true) return found.flatMap((one) => this.items(field, one));
    return this.singular(field, found);
  }

  private mapEntry(
    keyField: ProtobufField,
    valueField: ProtobufField,
    entry: WireField,
  ): [string, Shown] {
    requireWireType('map', entry, LENGTH_PREFIXED);
    const found = this.fieldsByNumber([entry.bytes], {});
    const key = this.singular(keyField, found.get(1) ?? []);
    const value = this.singular(valueField, found.get(2) ?? []);
    return [typeof key === 'string' ? key : JSON.stringify(key), value];
  }

  /**
   * Decodes one occurrence of a repeated field. The result is a single item, or several items if
   * the field uses packed encoding.
   */
  private items(field: ProtobufField, one: WireField): Shown[] {
    const scalar = this.scalarOf(field.type);
    if (scalar === undefined || one.wireType !== LENGTH_PREFIXED)
      return [this.singular(field, [one])];
    const reader = new ByteReader(one.bytes);
    const items: Shown[] = [];
    while (reader.remaining > 0) items.push(this.counted(scalar[1](reader)));
    return items;
  }

  /**
   * Decodes a non-repeated field. If it occurs several times, the last occurrence wins, except that
   * message values are merged. If it does not occur, it gets its default value.
   */
  private singular({ type, isUnresolved }: ProtobufField, found: readonly WireField[]): Shown {
    const last = found.at(-1);
    if (isUnresolved === true && last !== undefined) return this.untyped(last);
    const scalar = this.scalarOf(type);
    if (scalar !== undefined) {
      if (last !== undefined) requireWireType(type, last, scalar[0]);
      return this.counted(scalar[1](new ByteReader(last?.bytes ?? ZERO)));
    }
    if (type === 'string' || type === 'bytes') {
      if (last !== undefined) requireWireType(type, last, LENGTH_PREFIXED);
      const bytes = last?.bytes ?? NO_BYTES;
      return this.counted(type === 'string' ? utf8(bytes) : bytes.toHex());
    }
    for (const one of found)
      if (one.wireType !== GROUP) requireWireType(type, one, LENGTH_PREFIXED);
    return this.message(
      type,
      found.map(({ bytes }) => bytes),
    );
  }

  /**
   * Returns the wire type and decoder for a type that can be packed (a number, boolean or enum), or
   * undefined for any other type.
   */
  private scalarOf(type: string): (typeof SCALARS)[string] | undefined {
    const names = this.schema.enums[type];
    if (names === undefined) return SCALARS[type];
    const read: ReadScalar = (reader) => {
      const number = Number(BigInt.asIntN(32, varint(reader)));
      return type === NULL_VALUE ? null : (names[number] ?? number);
    };
    return [VARINT, read];
  }

  private untyped({ wireType, bytes }: WireField): Shown {
    return this.counted(wireType === VARINT ? unsigned(new ByteReader(bytes)) : bytes.toHex());
  }

  private counted(value: Shown): Shown {
    this.bounds.text(typeof value === 'string' ? value : '');
    return value;
  }
}

const withDefaults = new WeakMap<MessageFields, readonly number[]>();

/**
 * Returns the numbers of the fields that are shown with a default value when a message omits them.
 * The list is cached, so that the schema's fields are not scanned for every message.
 */
function numbersWithDefaults(fields: MessageFields): readonly number[] {
  let numbers = withDefaults.get(fields);
  if (numbers === undefined) {
    numbers = Object.entries(fields)
      .filter(
        ([, field]) =>
          field.isImplicit === true || field.isRepeated === true || field.keyType !== undefined,
      )
      .map(([number]) => Number(number));
    withDefaults.set(fields, numbers);
  }
  return numbers;
}

function requireWireType(type: string, { number, wireType }: WireField, expected: number): void {
  if (wireType === expected) return;
  throw new MalformedBytes(
    `field ${number} of type ${type.replace(/^\./, '')} has wire type ${wireType}`,
  );
}
