// Goal: values with a schema are decoded correctly, and other bytes are not mistaken for such
// values. Method: the examples of Avro's specification, messages encoded by protobufjs, and every
// truncation of both.
import protobuf from 'protobufjs';
import { describe, expect, it } from 'vitest';
import { protobufSchema } from '../../../src/nodejs/parse-proto-files.ts';
import { MalformedBytes } from '../../../src/base/byte-reader.ts';
import { showRegistered } from '../../../src/schema/registered-value.ts';
import type { AvroType, Schema } from '../../../src/schema/registry-schema-types.ts';

const value = (...parts: (string | Uint8Array)[]): Uint8Array =>
  Buffer.concat([
    Buffer.from('0000000007', 'hex'),
    ...parts.map((part) => (typeof part === 'string' ? Buffer.from(part, 'hex') : part)),
  ]);

function shown(bytes: Uint8Array, schema: Schema): unknown {
  try {
    return JSON.parse(showRegistered(bytes, schema));
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}

const avro = (...schemas: AvroType[]): Schema => ({ type: 'AVRO', schemas });

describe('Avro', () => {
  const test: AvroType = {
    type: 'record',
    name: 'test',
    fields: [
      { name: 'a', type: 'long' },
      { name: 'b', type: 'string' },
    ],
  };
  const longs: AvroType = {
    type: 'record',
    name: 'org.LongList',
    fields: [
      { name: 'value', type: 'long' },
      { name: 'next', type: ['null', 'LongList'] },
    ],
  };
  const suit: AvroType = { type: 'enum', name: 'Suit', symbols: ['HEARTS', 'SPADES'] };
  const price: AvroType = { type: 'bytes', logicalType: 'decimal', scale: 2 };

  it.each<[string, Schema, unknown]>([
    ['3606666f6f', avro(test), { a: 27, b: 'foo' }],
    ['04063600', avro({ type: 'array', items: 'long' }), [3, 27]],
    ['0304063600', avro({ type: 'array', items: 'long' }), [3, 27]],
    ['020261', avro(['null', 'string']), 'a'],
    ['00', avro(['null', 'string']), null],
    ['0202610400', avro({ type: 'map', values: 'int' }), { a: 2 }],
    ['02020400', avro(longs), { value: 1, next: { value: 2, next: null } }],
    ['02', avro(suit, 'Suit'), 'SPADES'],
    ['feffffffffffffffff01', avro('long'), '9223372036854775807'],
    ['ffffffffffffffffff01', avro('long'), '-9223372036854775808'],
    ['020404d2', avro(['null', price]), '12.34'],
    ['0202fb', avro(['null', price]), '-0.05'],
    ['000000000000f83f', avro('double'), 1.5],
    ['0000c07f', avro('float'), 'NaN'],
    ['02040102', avro(['null', 'bytes']), '0102'],
    ['0a0b', avro({ type: 'fixed', name: 'two', size: 2 }), '0a0b'],
    ['01', avro('boolean'), true],
  ])('decodes the bytes %s to the expected value', (hex, schema, expected) => {
    expect(shown(value(hex), schema)).toEqual(expected);
  });

  it('does not decode a value that has too few or too many bytes, or whose schema is invalid', () => {
    for (const hex of ['3606666f', '3606666f6f00', '']) {
      expect(shown(value(hex), avro(test))).toBeUndefined();
    }
    for (const schema of [avro(), avro('constructor'), avro({ type: 'record' })]) {
      expect(shown(value('3606'), schema)).toBeUndefined();
    }
  });

  it('fails quickly on a few bytes that claim a billion items or endless nesting', () => {
    const nulls = avro({ type: 'array', items: 'null' });
    expect(shown(value('feffffff0f'), nulls)).toBeUndefined();
    expect(shown(value('0202'.repeat(10_000)), avro(longs))).toBeUndefined();
  });
});

describe('Protobuf', () => {
  const common = 'syntax = "proto3"; package shop; message Place { string city = 1; }';
  const text = `syntax = "proto3"; package shop; import "place.proto"; import "google/protobuf/timestamp.proto";
    message Other { bool unused = 1; }
    message Order {
      int64 id = 1; repeated int32 sizes = 2; map<string, double> prices = 3; State state = 4; Place to = 5;
      google.protobuf.Timestamp at = 6; bytes raw = 7; sint32 change = 8; fixed64 stamp = 9; repeated string notes = 10;
      enum State { NEW = 0; PAID = 1; }
      message Line { string what = 1; }
    }`;
  const schema = protobufSchema(text, new Map([['place.proto', common]]));
  const root = new protobuf.Root();
  for (const file of [common, text]) protobuf.parse(file, root, { keepCase: true });
  root.addJSON(protobuf.common.get('google/protobuf/timestamp.proto')!.nested!);
  const encode = (name: string, message: object): Uint8Array => {
    const type = root.lookupType(name);
    return type.encode(type.fromObject(message)).finish();
  };
  const order = {
    id: '9007199254740993',
    sizes: [1, -2, 300],
    prices: { tea: 2.5, __proto: 1 },
    state: 'PAID',
    to: { city: 'Köln' },
    at: { seconds: 5, nanos: 7 },
    raw: Buffer.from('0102', 'hex').toString('base64'),
    change: -3,
    stamp: 12,
    notes: ['a', 'b'],
  };

  it("is decoded using the message type that the value's message-index prefix selects", () => {
    const bytes = encode('shop.Order', order);
    expect(shown(value('0202', bytes), schema)).toEqual({
      ...order,
      raw: '0102',
      at: '1970-01-01T00:00:05.000000007Z',
    });
    expect(shown(value('040200', encode('shop.Order.Line', { what: 'tea' })), schema)).toEqual({
      what: 'tea',
    });
    expect(shown(value('00', encode('shop.Other', { unused: true })), schema)).toEqual({
      unused: true,
    });
    expect(shown(value('0208', bytes), schema)).toBeUndefined();
  });

  it('shows unknown fields by number, and never shows a truncated message as complete', () => {
    const bytes = encode('shop.Order', order);
    expect(shown(value('00', bytes.subarray(0, 0)), schema)).toEqual({ unused: false });
    expect(shown(value('00', Buffer.from('1005', 'hex')), schema)).toEqual({ unused: false, 2: 5 });
    // A map entry may omit a key or value that equals the default.
    expect(shown(value('0202', Buffer.from('1a030a0161', 'hex')), schema)).toMatchObject({
      prices: { a: 0 },
    });
    for (let length = 0; length < bytes.length; length += 1) {
      expect(shown(value('0202', bytes.subarray(0, length)), schema)).not.toEqual(
        shown(value('0202', bytes), schema),
      );
    }
  });
});

it.each([
  [null],
  [{}],
  [{ type: 'record', name: 'a', fields: {} }],
  [{ type: 'record', name: 5, fields: [] }],
  [JSON.parse('{"type":"array","items":'.repeat(20_000) + '"int"' + '}'.repeat(20_000))],
  [{ type: 'bytes', logicalType: 'decimal', scale: 600_000_000 }],
  [['null', ['int']]],
  [{ type: 'fixed', name: 'a', size: -1 }],
  [{ type: 'enum', name: 'a', symbols: [1, {}] }],
])('a value is left undecoded if its schema is invalid', (type: unknown) => {
  const schema = { type: 'AVRO', schemas: [type as string] } as const;
  expect(shown(value('0201'), schema)).toBeUndefined();
});

it('a value with a JSON schema is decoded as the JSON text that follows the schema id, and is left undecoded if that text is invalid', () => {
  expect(showRegistered(value(Buffer.from('{"a":1}')), { type: 'JSON' })).toBe('{"a":1}');
  expect(shown(value(Buffer.from('{"a":')), { type: 'JSON' })).toBeUndefined();
});
