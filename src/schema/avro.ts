/** Decodes values in Avro's binary encoding with their writer schema. */
import { ByteReader, MalformedBytes } from '../base/byte-reader.ts';
import { shownAvroBytes, shownAvroInteger } from './avro-logical-types.ts';
import { DecodingLimits } from './decoding-limits.ts';
import type { AvroComplex, AvroSchema, AvroType } from './registry-schema-types.ts';
import {
  length,
  lowFirst,
  type Shown,
  shownDouble,
  shownFloat,
  utf8,
  varint,
  zigzag,
} from './wire.ts';

type Read = (reader: ByteReader, bounds: DecodingLimits) => Shown;

const known = new WeakMap<AvroSchema, Read>();

/** Throws MalformedBytes if the value does not match the schema, or if the schema is invalid. */
export function readAvro(schema: AvroSchema, payload: Uint8Array): Shown {
  let read = known.get(schema);
  if (read === undefined) {
    read = readerOf(schema);
    known.set(schema, read);
  }
  const reader = new ByteReader(payload);
  const shown = read(reader, new DecodingLimits(payload.length));
  if (reader.remaining > 0) malformed(`${reader.remaining} bytes follow the end of the value`);
  return shown;
}

/**
 * Builds the decoder for a schema. The schema has not been validated, so any error while building
 * produces a decoder that reports the schema as invalid.
 */
function readerOf({ schemas }: AvroSchema): Read {
  try {
    const root = unwrapped(schemas.at(-1) ?? malformed('it is empty'));
    // If the whole schema is `bytes`, Confluent's serializers write the value without Avro's usual
    // length prefix.
    if (root.type === 'bytes')
      return (reader) => shownAvroBytes(reader.bytes(reader.remaining), root);
    const types = new AvroTypes();
    return schemas.map((one) => types.readerOf(one, '')).at(-1)!;
  } catch (error) {
    return () => malformed(`the schema is invalid: ${(error as Error).message}`);
  }
}

/**
 * Normalizes `"int"`, `{"type": "int"}` and `{"type": {"type": "int"}}` to one form, whose `type`
 * is a name or a union.
 */
function unwrapped(type: AvroType): AvroComplex {
  if (typeof type === 'string' || Array.isArray(type)) return { type };
  const complex = type as AvroComplex;
  return typeof complex.type === 'string' ? complex : unwrapped(complex.type);
}

const long = (reader: ByteReader): bigint => zigzag(varint(reader));
const bytes = (reader: ByteReader): Uint8Array => reader.bytes(length(reader, long(reader)));

interface Named {
  readonly name: string;
  readonly isRecord: boolean;
  /**
   * The decoder for this type. It is set only after the type has been registered, because a record
   * type may refer to itself.
   */
  read?: Read;
}

interface Resolved {
  readonly read: Read;
  /** The full name, if the type is a record. */
  readonly recordName?: string | undefined;
}

class AvroTypes {
  private readonly named = new Map<string, Named>();

  readerOf(type: AvroType, namespace: string): Read {
    return counted(this.resolve(unwrapped(type), namespace).read);
  }

  private resolve(complex: AvroComplex, namespace: string): Resolved {
    const { type, items = 'null', values = 'null' } = complex;
    if (typeof type !== 'string') return { read: this.union(type as AvroType[], namespace) };
    if (type === 'array') return { read: arrayOf(this.readerOf(items, namespace)) };
    if (type === 'map') return { read: mapOf(this.readerOf(values, namespace)) };
    const primitive = primitiveOf(complex);
    if (primitive !== undefined) return { read: primitive };
    const named = ['record', 'error', 'enum', 'fixed'].includes(type)
      ? this.define(complex, namespace)
      : (this.named.get(fullName(type, namespace)) ?? this.named.get(type));
    if (named === undefined) return { read: () => malformed(`the schema does not define ${type}`) };
    return {
      read: (reader, bounds) => named.read!(reader, bounds),
      recordName: named.isRecord ? named.name : undefined,
    };
  }

  private define(complex: AvroComplex, around: string): Named {
    const name = fullName(complex.name ?? '', complex.namespace ?? around);
    const named: Named = { name, isRecord: complex.type === 'record' || complex.type === 'error' };
    this.named.set(name, named);
    if (named.isRecord) named.read = this.record(complex, name.split('.').slice(0, -1).join('.'));
    else named.read = complex.type === 'enum' ? enumOf(complex) : fixedOf(complex);
    return named;
  }

  private record({ fields = [] }: AvroComplex, namespace: string): Read {
    const readers = fields.map(
      ({ name, type }) => [nameOf(name), this.readerOf(type, namespace)] as const,
    );
    return (reader, bounds) =>
      bounds.inside(() =>
        Object.fromEntries(
          readers.map(([name, read]) => [bounds.text(name), read(reader, bounds)]),
        ),
      );
  }

  /**
   * Builds the decoder for a union. If the union has several record types, a decoded record is
   * shown with its type name, because two record types can have the same fields.
   */
  private union(types: readonly AvroType[], namespace: string): Read {
    const branches = types.map(unwrapped).map((type) => {
      if (typeof type.type !== 'string') malformed('a union contains a union');
      return this.resolve(type, namespace);
    });
    const isAmbiguous = branches.filter(({ recordName }) => recordName !== undefined).length > 1;
    return (reader, bounds) => {
      const at = Number(long(reader));
      const { read, recordName } = branches[at] ?? malformed(`a union has no type ${at}`);
      const shown = read(reader, bounds);
      if (!isAmbiguous || recordName === undefined) return shown;
      return { '@type': bounds.text(recordName), ...(shown as object) };
    };
  }
}

function counted(read: Read): Read {
  return (reader, bounds) => {
    bounds.countPart();
    const shown = read(reader, bounds);
    bounds.text(typeof shown === 'string' ? shown : '');
    return shown;
  };
}

function primitiveOf(complex: AvroComplex): Read | undefined {
  switch (complex.type) {
    case 'null':
      return () => null;
    case 'boolean':
      return (reader) => reader.uint8() !== 0;
    case 'int':
    case 'long':
      return (reader) => shownAvroInteger(long(reader), complex);
    case 'float':
      return (reader) => shownFloat(lowFirst(reader, 4).getFloat32(0, true));
    case 'double':
      return (reader) => shownDouble(lowFirst(reader, 8).getFloat64(0, true));
    case 'bytes':
      return (reader) => shownAvroBytes(bytes(reader), complex);
    case 'string':
      return (reader) => utf8(bytes(reader));
    default:
      return undefined;
  }
}

function enumOf({ symbols = [] }: AvroComplex): Read {
  const names = symbols.map(nameOf);
  return (reader) => {
    const at = Number(long(reader));
    return names[at] ?? malformed(`an enum has no symbol ${at}`);
  };
}

function fixedOf(complex: AvroComplex): Read {
  const { size = 0 } = complex;
  if (!Number.isInteger(size) || size < 0) malformed('the size of a fixed type is not a length');
  return (reader) => shownAvroBytes(reader.bytes(size), complex);
}

function arrayOf(read: Read): Read {
  return (reader, bounds) =>
    bounds.inside(() => {
      const list: Shown[] = [];
      blocks(reader, () => list.push(read(reader, bounds)));
      return list;
    });
}

function mapOf(read: Read): Read {
  return (reader, bounds) =>
    bounds.inside(() => {
      const entries: [string, Shown][] = [];
      blocks(reader, () => entries.push([bounds.text(utf8(bytes(reader))), read(reader, bounds)]));
      return Object.fromEntries(entries);
    });
}

/**
 * Calls `item` for each item of an array or map. Avro encodes the items in blocks that start with a
 * count. A negative count is followed by the block's size in bytes.
 */
function blocks(reader: ByteReader, item: () => void): void {
  for (let count = long(reader); count !== 0n; count = long(reader)) {
    if (count < 0n) long(reader);
    for (let left = count < 0n ? -count : count; left > 0n; left -= 1n) item();
  }
}

function nameOf(name: unknown): string {
  return typeof name === 'string' ? name : malformed('a name is not a string');
}

function fullName(name: string, namespace: string): string {
  return name.includes('.') || namespace === '' ? name : `${namespace}.${name}`;
}

function malformed(why: string): never {
  throw new MalformedBytes(why);
}
