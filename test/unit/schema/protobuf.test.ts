// Goal: a Protobuf value is decoded as its writer intended. Method: values encoded by hand from the
// encoding guide, and a comparison with the JSON mapping of protobufjs.
import protobuf from 'protobufjs';
import protojson from 'protobufjs/ext/protojson.js';
import { expect, it } from 'vitest';
import { protobufSchema } from '../../../src/nodejs/parse-proto-files.ts';
import { showRegistered } from '../../../src/schema/registered-value.ts';

/**
 * Decodes a value with the Protobuf schema `text`. `hex` is the part of the value that follows the
 * magic byte and schema id in Confluent's wire format: the message indexes, and then the payload.
 */
function shown(text: string, hex: string): unknown {
  const file = /^(syntax|edition)/.test(text) ? text : `syntax = "proto3"; ${text}`;
  const bytes = Buffer.from(`0000000007${hex.replaceAll(' ', '')}`, 'hex');
  return JSON.parse(showRegistered(bytes, protobufSchema(file, new Map())));
}

const withField = (file: string, type: string) =>
  `import "${file}.proto"; message M { ${type} f = 1; }`;

it.each<[string, string, string, unknown]>([
  [
    'fields with implicit presence get their default values',
    `message M { string id = 1; bool paid = 2; int64 stock = 3; S s = 4; repeated int32 r = 5; map<string, int32> m = 6;
      optional int32 o = 7; M next = 8; oneof x { int32 a = 9; } enum S { NEW = 0; } }`,
    '00 0a0161',
    { id: 'a', paid: false, stock: 0, s: 'NEW', r: [], m: {} },
  ],
  [
    'absent proto2 fields get no default values',
    'syntax = "proto2"; message M { optional int32 a = 1; repeated int32 r = 2; }',
    '00',
    { r: [] },
  ],
  [
    'field presence that is set by edition features',
    `edition = "2023"; message M { int32 a = 1; int32 b = 2 [features.field_presence = IMPLICIT];
      int32 c = 3 [features = { field_presence: IMPLICIT }]; }`,
    '00',
    { b: 0, c: 0 },
  ],
  [
    'a type of the package, with a namesake in a nested message',
    `package shop; message Order { message Payment { enum Status { UNPAID = 0; PAID = 1; REFUNDED = 2; } Status status = 1; }
      Status status = 1; Payment payment = 2; } enum Status { DRAFT = 0; PLACED = 1; SHIPPED = 2; }`,
    '00 0802 12020801',
    { status: 'SHIPPED', payment: { status: 'PAID' } },
  ],
  [
    'a type of the package, with a namesake in a neighboring message',
    `package shop; message Order { message Line { Amount amount = 1; } message Stock { message Amount { int32 pieces = 1; } }
      Line line = 1; map<string, Amount> taxes = 2; } message Amount { int32 cents = 1; }`,
    '00 0a04 0a020805 1207 0a0161 12020802',
    { line: { amount: { cents: 5 } }, taxes: { a: { cents: 2 } } },
  ],
  [
    'a type of the enclosing message, with a namesake at the top',
    `message Trip { enum Kind { WALK = 0; TRAIN = 1; } message Leg { Kind kind = 1; } Leg leg = 1; }
      enum Kind { PRIVATE = 0; BUSINESS = 1; }`,
    '00 0a020801',
    { leg: { kind: 'TRAIN' } },
  ],
  ['a float', 'message M { float price = 1; }', '00 0d85eb9f41', { price: 19.99 }],
  [
    'a proto2 group',
    'syntax = "proto2"; message M { optional group Result = 1 { optional int32 n = 2; } optional bool b = 3; }',
    '00 0b10050c 1801',
    { result: { n: 5 }, b: true },
  ],
  [
    'repeated delimited messages',
    'edition = "2023"; message M { repeated M m = 1 [features.message_encoding = DELIMITED]; int32 n = 2; }',
    '00 0b10050b0c0c 0b0c',
    { m: [{ m: [{ m: [] }], n: 5 }, { m: [] }] },
  ],
  [
    'the last value of a scalar that occurs twice',
    'message M { int32 n = 1; string s = 2; }',
    '00 0801 120161 0802 120162',
    { n: 2, s: 'b' },
  ],
  [
    'packed and unpacked items in their order',
    'message M { repeated int32 r = 1; }',
    '00 0801 0a020203 0804',
    { r: [1, 2, 3, 4] },
  ],
  [
    'the last map entry of a key, and defaults for what an entry omits',
    'message M { map<int32, int32> m = 1; }',
    '00 0a0408011005 0a0408011006 0a00',
    { m: { 0: 0, 1: 6 } },
  ],
  [
    'an unknown enum value as its number',
    'message M { E e = 1; enum E { A = 0; } }',
    '00 0807',
    { e: 7 },
  ],
  [
    'a merged message in a oneof',
    'message M { oneof o { P p = 1; } } message P { int32 x = 1; int32 y = 2; }',
    '00 0a020801 0a021002',
    { p: { x: 1, y: 2 } },
  ],
  ['an unknown group', 'message M { bool b = 3; }', '00 0b10050c 1801', { 1: '1005', b: true }],
  ['a repeated unknown field', 'message M {}', '00 0801 0802', { 1: [1, 2] }],
  [
    'a message field that occurs twice',
    'message M { P p = 1; } message P { int32 x = 1; int32 y = 2; }',
    '00 0a020801 0a021002',
    { p: { x: 1, y: 2 } },
  ],
  [
    'the last field of a oneof',
    'message M { oneof o { int32 a = 1; int32 b = 2; } }',
    '00 0801 1002',
    { b: 2 },
  ],
  [
    'a map with an explicitly declared entry message',
    'message M { repeated NEntry n = 1; message NEntry { option map_entry = true; string key = 1; int32 value = 2; } }',
    '00 0a050a01611005',
    { n: { a: 5 } },
  ],
  [
    'an extension',
    'syntax = "proto2"; package p; message M { extensions 1 to 9; } extend M { optional int32 e = 1; }',
    '00 0805',
    { '[p.e]': 5 },
  ],
  [
    'a schema with options in text format syntax',
    'message M { option (o) = { sub:<a:"z}"> n: 1.5f /* } */ }; string s = 1 [(p).q = { r <> }, json_name = "//"]; }',
    '00 0a0161',
    { s: 'a' },
  ],
  ['an enum that no file defines', withField('missing', 'other.Kind'), '00 0802', { f: 2 }],
  [
    'a day of the week',
    withField('google/type/dayofweek', 'google.type.DayOfWeek'),
    '00 0802',
    { f: 'TUESDAY' },
  ],
  [
    'a google.type.Money value',
    withField('google/type/money', 'google.type.Money'),
    '00 0a07 0a03455552100c',
    { f: { currency_code: 'EUR', units: 12, nanos: 0 } },
  ],
  [
    'a date',
    withField('google/type/date', 'google.type.Date'),
    '00 0a07 08ea0f10031801',
    { f: { year: 2026, month: 3, day: 1 } },
  ],
  [
    'a built-in type that imports another',
    withField('google/type/interval', 'google.type.Interval'),
    '00 0a04 0a020805',
    { f: { start_time: '1970-01-01T00:00:05Z' } },
  ],
  [
    'a decimal',
    withField('confluent/type/decimal', 'confluent.type.Decimal'),
    '00 0a06 0a0204d21802',
    { f: '12.34' },
  ],
  [
    'a timestamp that is out of range',
    withField('google/protobuf/timestamp', 'google.protobuf.Timestamp'),
    '00 0a07 08808080808020',
    { f: { seconds: 2 ** 40, nanos: 0 } },
  ],
  [
    'an Any of an unknown type',
    withField('google/protobuf/any', 'google.protobuf.Any'),
    '00 0a09 0a03612f58 12020801',
    { f: { '@type': 'a/X', value: '0801' } },
  ],
])(
  'a Protobuf message is decoded to the expected JSON (case: %s)',
  (_what, text, hex, expected) => {
    expect(shown(text, hex)).toEqual(expected);
  },
);

it("the decoded JSON shows Protobuf's well-known types as the standard Protobuf JSON mapping does", () => {
  const files = ['any', 'duration', 'empty', 'field_mask', 'struct', 'timestamp', 'wrappers'].map(
    (name) => `google/protobuf/${name}.proto`,
  );
  const text = `syntax = "proto3"; package google.protobuf; ${files.map((file) => `import "${file}";`).join('')}
    message M { repeated Timestamp times = 1; repeated Duration spans = 2; BoolValue flag = 3; Int32Value count = 4;
      StringValue note = 5; Struct data = 6; repeated Any any = 7; FieldMask mask = 8; Empty empty = 9; }
    message Paid { string by = 1; }`;
  const { root } = protobuf.parse(text);
  for (const file of files) root.addJSON(protobuf.common.get(file)!.nested!);
  const json = {
    times: ['2026-03-01T12:00:00Z', '1969-12-31T23:59:59.250Z', '0001-01-01T00:00:00.000001Z'],
    spans: ['0s', '-0.500s', '90.000000001s'],
    flag: false,
    count: 0,
    note: '',
    mask: 'userName,a.b',
    empty: {},
    data: { a: [1, null, 'x', { b: false }], c: {} },
    any: [
      { '@type': 'type.googleapis.com/google.protobuf.Paid', by: 'ann' },
      { '@type': 'type.googleapis.com/google.protobuf.Duration', value: '1s' },
    ],
  };
  const type = root.resolveAll().lookup('google.protobuf.M') as protobuf.Type;
  const bytes = type.encode(protojson.fromJson(type, json)).finish();
  expect(shown(text, `00${Buffer.from(bytes).toString('hex')}`)).toEqual(json);
});

it('the decoded JSON has an "@type" field if the record\'s Protobuf message type is ambiguous', () => {
  const text = (type: string) =>
    `message O { map<string, string> labels = 1; message Paid { string by = 1; } message Refunded { ${type} why = 1; } }`;
  const ann = '0a03616e6e';
  expect(shown(text('string'), `040002 ${ann}`)).toEqual({ '@type': 'O.Refunded', why: 'ann' });
  expect(shown(text('int32'), `040002 ${ann}`)).toEqual({ '@type': 'O.Paid', by: 'ann' });
  expect(shown(text('string'), `040004 ${ann}`)).toEqual({ why: 'ann' });
  expect(shown(text('string'), `040000 ${ann}`)).toEqual({ by: 'ann' });
});

it.each([
  ['a group without an end tag', '00 0b1005', /group/],
  ['a group whose end tag has a different field number', '00 0b14', /group/],
  ['groups that are nested too deeply', `00 ${'0b'.repeat(50_000)}`, /nested/],
  ['a field with the wrong wire type', '00 1a00', /wire type/],
  ['an unknown wire type', '00 0e', /no wire type 6/],
  ['an index beyond the last message', '0202', /no message with the indexes 1/],
  ['a negative index', '0201', /no message with the indexes -1/],
  ['a negative number of indexes', '01', /indexes are invalid/],
  ['the field number 0', '00 0000', /field number/],
  [
    'default values that would use too much memory',
    `00 ${'1200'.repeat(30_000)}`,
    /JSON would be longer than/,
  ],
])('the Protobuf decoder rejects invalid or oversized input, such as %s', (_what, hex, reason) => {
  expect(() =>
    shown(`message M { repeated M m = 2; bool ${'n'.repeat(10_000)} = 3; }`, hex),
  ).toThrow(reason);
});
