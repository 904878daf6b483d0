/**
 * Compiles a schema into the codec for one version. All version checks happen here, once, so that
 * decoding is a simple loop over that version's fields.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { invariant } from '../../base/invariant.ts';
import { readNull, scalarCodec, writeNull, type Codec, type Form } from './scalar-codecs.ts';
import { fallbacksOf, type Field, type Fields, type WireType } from './message-schema-dsl.ts';
import { isWithin } from './api-version-range.ts';
import type { WireReader } from './wire-reader.ts';
import { WireWriter } from './wire-writer.ts';

/** A plain object that a schema describes. */
export type Struct = Readonly<Record<string, unknown>>;

interface Step {
  readonly name: string;
  readonly field: Field;
  readonly codec: Codec;
}

interface TaggedStep extends Step {
  readonly tag: number;
}

export function compileStruct(fields: Fields, version: number, flexible: boolean): Codec<Struct> {
  const steps: Step[] = [];
  const tagged: TaggedStep[] = [];
  for (const [name, field] of Object.entries(fields)) {
    if (!isWithin(field.versions, version)) continue;
    const codec = /errorCode$/i.test(name)
      ? errorCodec(name)
      : compileField(field, version, flexible);
    const step = { name, field, codec };
    if (field.tag === undefined) steps.push(step);
    else tagged.push({ ...step, tag: field.tag });
  }
  invariant(flexible || tagged.length === 0, 'only flexible versions have tagged fields');
  tagged.sort((a, b) => a.tag - b.tag);
  return structCodec(steps, flexible ? tagged : undefined, fallbacksOf(fields));
}

function errorCodec(name: string): Codec<number> {
  return {
    minBytes: 2,
    read: (reader) => reader.int16(),
    write: (writer, code) => writer.int16(code === 0 ? 0 : (writer.mapError?.(code, name) ?? code)),
  };
}

function compileField(field: Field, version: number, flexible: boolean): Codec {
  const nullable = field.nullable !== undefined && isWithin(field.nullable, version);
  return compileType(field.type, version, { flexible, nullable });
}

function compileType(type: WireType, version: number, form: Form): Codec {
  if (type.kind === 'struct') {
    const codec = compileStruct(type.fields, version, form.flexible);
    return form.nullable ? nullableStructCodec(codec) : codec;
  }
  if (type.kind === 'list') {
    // Kafka's lists never have null elements.
    const element = compileType(type.element, version, { ...form, nullable: false });
    return listCodec(element, form);
  }
  return scalarCodec(type.kind, form);
}

/**
 * Builds the codec for a struct. `tagged` lists the struct's tagged fields, and is undefined if
 * this API version does not support tagged fields.
 */
function structCodec(
  steps: readonly Step[],
  tagged: readonly TaggedStep[] | undefined,
  fallbacks: Struct,
): Codec<Struct> {
  const plainBytes = steps.reduce((sum, { codec }) => sum + codec.minBytes, 0);
  return {
    minBytes: plainBytes + (tagged === undefined ? 0 : 1),
    read: (reader) => {
      // Start each value as a copy of `fallbacks`, so that all values of a schema have the same V8
      // hidden class in every version. `fallbacks` is not frozen, because copying a frozen object
      // takes twice as long.
      const value: Record<string, unknown> = { ...fallbacks };
      for (const { name, codec } of steps) value[name] = codec.read(reader);
      if (tagged !== undefined) readTagged(reader, tagged, value);
      return value;
    },
    write: (writer, value) => {
      for (const { name, field, codec } of steps) {
        const given = value[name];
        codec.write(writer, given === undefined ? field.fallback : given);
      }
      if (tagged !== undefined) writeTagged(writer, tagged, value);
    },
  };
}

/**
 * Tagged fields (KIP-482) are a count, followed by the tag, size and value of each field. Unknown
 * tags are skipped.
 */
function readTagged(
  reader: WireReader,
  tagged: readonly TaggedStep[],
  value: Record<string, unknown>,
): void {
  let previous = -1;
  for (let left = reader.unsignedVarint(); left > 0; left -= 1) {
    const tag = reader.unsignedVarint();
    // The format requires ascending tags, which also rules out duplicates.
    if (tag <= previous) throw new MalformedBytes('tagged fields are not in ascending order');
    previous = tag;
    const size = reader.unsignedVarint();
    const known = tagged.find((step) => step.tag === tag);
    if (known === undefined) {
      reader.bytes(size);
      continue;
    }
    const end = reader.position + size;
    value[known.name] = known.codec.read(reader);
    if (reader.position !== end) throw new MalformedBytes('a tagged field has the wrong size');
  }
}

function writeTagged(writer: WireWriter, tagged: readonly TaggedStep[], value: Struct): void {
  if (tagged.length === 0) {
    writer.uint8(0);
    return;
  }
  const given = tagged.filter(({ name, field }) => !isFallback(field, value[name]));
  writer.unsignedVarint(given.length);
  for (const { name, tag, codec } of given) {
    const encoded = new WireWriter();
    encoded.mapError = writer.mapError;
    codec.write(encoded, value[name]);
    writer.unsignedVarint(tag).unsignedVarint(encoded.size);
    for (const chunk of encoded.chunks()) writer.bulk(chunk);
  }
}

/**
 * Whether the value equals the field's default. For lists and bytes, the default can only be null
 * or empty.
 */
function isFallback({ type, fallback }: Field, value: unknown): boolean {
  if (value === undefined || value === fallback) return true;
  if (value === null || fallback === null) return false;
  if (type.kind === 'struct') {
    return Object.entries(type.fields).every(([name, field]) =>
      isFallback(field, (value as Struct)[name]),
    );
  }
  return (Array.isArray(value) || value instanceof Uint8Array) && value.length === 0;
}

/**
 * A list that is encoded as it grows, so that a long response takes neither one long turn of the
 * event loop nor an object for each of its entries. A draft may have one in place of an array.
 */
export class EncodedList {
  length = 0;
  readonly writer = new WireWriter();
  private readonly element: Codec;

  constructor({ type }: Field, version: number, flexible: boolean) {
    invariant(type.kind === 'list', 'the field is a list');
    this.element = compileType(type.element, version, { flexible, nullable: false });
  }

  append(elements: readonly unknown[]): void {
    for (const each of elements) this.element.write(this.writer, each);
    this.length += elements.length;
  }
}

function listCodec(
  element: Codec,
  { flexible, nullable }: Form,
): Codec<readonly unknown[] | EncodedList | null> {
  invariant(element.minBytes > 0, 'list elements have a nonzero size');
  return {
    minBytes: flexible ? 1 : 4,
    read: (reader) => {
      const count = flexible ? reader.compactLength() : reader.int32();
      if (count === -1) return readNull(nullable);
      reader.expectElements(count, element.minBytes);
      const elements: unknown[] = [];
      for (let i = 0; i < count; i += 1) elements.push(element.read(reader));
      return elements;
    },
    write: (writer, value) => {
      if (value === null) writeNull(nullable);
      const count = value === null ? -1 : value.length;
      if (flexible) writer.unsignedVarint(count + 1);
      else writer.int32(count);
      if (value instanceof EncodedList)
        for (const chunk of value.writer.chunks()) writer.bulk(chunk);
      else for (const each of value ?? []) element.write(writer, each);
    },
  };
}

/**
 * A leading byte says whether the struct is present. Only flexible versions have nullable structs.
 */
function nullableStructCodec(codec: Codec<Struct>): Codec<Struct | null> {
  return {
    minBytes: 1,
    read: (reader) => (reader.int8() < 0 ? null : codec.read(reader)),
    write: (writer, value) => {
      writer.uint8(value === null ? 0xff : 1);
      if (value !== null) codec.write(writer, value);
    },
  };
}
