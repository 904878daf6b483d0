// Goal: an Avro value is decoded as its writer intended. Method: values encoded by hand from the
// specification.
import { expect, it } from 'vitest';
import { showRegistered } from '../../../src/schema/registered-value.ts';
import type { AvroType } from '../../../src/schema/registry-schema-types.ts';

function shown(type: AvroType, hex: string): unknown {
  const bytes = Buffer.from(`0000000007${hex}`, 'hex');
  return JSON.parse(showRegistered(bytes, { type: 'AVRO', schemas: [type] }));
}

function long(value: bigint): string {
  const bytes: number[] = [];
  let rest = value < 0n ? -2n * value - 1n : 2n * value;
  for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return Buffer.from([...bytes, Number(rest)]).toString('hex');
}

const record = (name: string, fields: Record<string, AvroType>): AvroType => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});

it.each([
  ['int', 'date', 20_513n, '2026-03-01'],
  ['int', 'date', -1n, '1969-12-31'],
  ['int', 'time-millis', 45_296_007n, '12:34:56.007'],
  ['long', 'time-micros', 1n, '00:00:00.000001'],
  ['long', 'timestamp-millis', -1n, '1969-12-31T23:59:59.999Z'],
  ['long', 'timestamp-micros', 1_772_366_400_000_000n, '2026-03-01T12:00:00.000000Z'],
  ['long', 'timestamp-nanos', 1_772_366_400_000_000_001n, '2026-03-01T12:00:00.000000001Z'],
  ['long', 'local-timestamp-millis', 1_772_366_400_000n, '2026-03-01T12:00:00.000'],
  ['long', 'local-timestamp-micros', 1n, '1970-01-01T00:00:00.000001'],
  ['long', 'local-timestamp-nanos', -1n, '1969-12-31T23:59:59.999999999'],
  ['int', 'time-millis', 0n, '00:00:00.000'],
  ['int', 'time-millis', 86_399_999n, '23:59:59.999'],
  ['long', 'timestamp-millis', -62_135_596_800_000n, '0001-01-01T00:00:00.000Z'],
  ['long', 'timestamp-millis', 253_402_300_799_999n, '9999-12-31T23:59:59.999Z'],
  // In the following cases the value is not formatted as a date or time. Either the value is out of
  // range, or the logical type is not valid for the Avro type.
  ['long', 'timestamp-millis', 2n ** 63n - 1n, '9223372036854775807'],
  ['long', 'timestamp-millis', -62_135_596_800_001n, -62_135_596_800_001],
  ['long', 'timestamp-millis', 253_402_300_800_000n, 253_402_300_800_000],
  ['int', 'time-millis', 86_400_000n, 86_400_000],
  ['long', 'date', 5n, 5],
  ['int', 'time-millis', -5n, -5],
  ['int', 'timestamp-millis', 5n, 5],
  ['int', 'constructor', 5n, 5],
])(
  'decodes a date or time to text if it is valid, and to a plain number otherwise (Avro type %s, logical type %s, value %s)',
  (type, logicalType, value, expected) => {
    expect(shown({ type, logicalType }, long(value))).toBe(expected);
  },
);

it('decodes the Avro logical types uuid, duration and big-decimal to readable values', () => {
  const fixed = (size: number, logicalType: string) => ({
    type: 'fixed',
    name: 'f',
    size,
    logicalType,
  });
  expect(shown(fixed(16, 'uuid'), '000102030405060708090a0b0c0d0e0f')).toBe(
    '00010203-0405-0607-0809-0a0b0c0d0e0f',
  );
  expect(shown(fixed(12, 'duration'), '010000000200000003000000')).toEqual({
    months: 1,
    days: 2,
    milliseconds: 3,
  });
  expect(shown(['null', { type: 'bytes', logicalType: 'big-decimal' }], '02080404d204')).toBe(
    '12.34',
  );
});

it('decodes an Avro float without spurious digits, so that 19.99 is shown as 19.99', () => {
  expect(shown('float', '85eb9f41')).toBe(19.99);
  expect(shown('float', 'ffff7f7f')).toBe(3.4028235e38);
});

it('adds an "@type" field to a decoded Avro record if it belongs to a union of several record types', () => {
  const [locked, unlocked] = [
    record('account.Locked', { id: 'int' }),
    record('Unlocked', { id: 'int' }),
  ];
  expect(shown([locked, unlocked], '000e')).toEqual({ '@type': 'account.Locked', id: 7 });
  const byName = record('Event', { first: locked, next: ['null', 'account.Locked', unlocked] });
  expect(shown(byName, '02020e')).toEqual({
    first: { id: 1 },
    next: { '@type': 'account.Locked', id: 7 },
  });
  expect(shown(['null', locked], '020e')).toEqual({ id: 7 });
});

it('decodes a value whose top-level schema is "bytes" as raw bytes, without expecting a length prefix', () => {
  expect(shown('bytes', '046162')).toBe('046162');
  expect(shown({ type: 'bytes' }, 'ff')).toBe('ff');
});

it('decodes a recursive record that is nested 100 levels deep', () => {
  const json = JSON.stringify(
    shown(record('List', { next: ['null', 'List'] }), `${'02'.repeat(100)}00`),
  );
  expect(json.match(/next/g)).toHaveLength(101);
});

it.each<[string, AvroType]>([
  ['field name', record('Item', { ['n'.repeat(10_000)]: 'boolean' })],
  ['enum symbol', { type: 'enum', name: 'Item', symbols: ['n'.repeat(10_000)] }],
])(
  'rejects a small Avro value that would expand into oversized JSON by repeating a long string from the schema (here: %s)',
  (_what, items) => {
    const hex = `${long(60_000n)}${'00'.repeat(60_000)}00`;
    expect(() => shown({ type: 'array', items }, hex)).toThrow(/JSON would be longer than/);
  },
);

it.each([
  ['05', 3, '0.005'],
  ['fb', 3, '-0.005'],
  ['fb2e', 2, '-12.34'],
  ['0080', 0, '128'],
  ['80', 0, '-128'],
  ['00', 2, '0.00'],
  ['7fffffffffffffff', 1, '922337203685477580.7'],
  // The specification does not allow a negative scale, so the logical type is ignored.
  ['0a', -1, '0a'],
])('shows the decimal 0x%s with scale %d as %s', (hex, scale, expected) => {
  const type = { type: 'fixed', name: 'f', size: hex.length / 2, logicalType: 'decimal', scale };
  expect(shown(type, hex)).toBe(expected);
});

it('decodes a big-decimal with the unscaled value 12 and the scale -2 as 1200', () => {
  expect(shown({ type: 'bytes', logicalType: 'big-decimal' }, '020c03')).toBe('1200');
});

it.each(['uuid', 'duration'])(
  'decodes a value of logical type %s as hex if its fixed size is wrong for that type',
  (logicalType) => {
    expect(shown({ type: 'fixed', name: 'f', size: 2, logicalType }, 'abcd')).toBe('abcd');
  },
);

it.each<[string, AvroType, string, RegExp]>([
  ['trailing bytes', 'int', '0202', /follow the end/],
  ['a union index out of range', ['null', 'int'], '04', /no type 2/],
  ['an enum index out of range', { type: 'enum', name: 'e', symbols: ['A'] }, '02', /no symbol 1/],
  ['a union in a union', [['null']], '0000', /union contains a union/],
  ['a negative size', { type: 'fixed', name: 'f', size: -1 }, '', /not a length/],
  ['an undefined type', 'Missing', '00', /does not define Missing/],
])(
  'the Avro decoder rejects a malformed value or schema, such as one with %s',
  (_what, type, hex, reason) => {
    expect(() => shown(type, hex)).toThrow(reason);
  },
);
