// Goal: a schema id is found exactly where Confluent's deserializers find it. Method: examples.
import { expect, it } from 'vitest';
import { idHeaderOf, mayHaveSchema } from '../../../src/schema/schema-id-framing.ts';

const bytes = (hex: string | null) => (hex === null ? null : Buffer.from(hex, 'hex'));

function record(value: string | null, ...ids: readonly (string | null)[]) {
  const headers = ids.map((id) => ({ key: '__value_schema_id', value: bytes(id) }));
  return { key: bytes('ff'), value: bytes(value), headers };
}

it('the last of several schema id headers is used, as with Headers.lastHeader in Java', () => {
  expect(idHeaderOf(record('ff', '0000000001', '0000000002'), 'value')).toEqual(
    bytes('0000000002'),
  );
  expect(idHeaderOf(record('ff', '0000000001', null), 'value')).toBeUndefined();
});

it('a `__value_schema_id` header does not apply to the record key', () => {
  expect(mayHaveSchema(record('ff', '0000000001'), 'key')).toBe(false);
});

it.each([
  ['a prefix without data', record('0000000001'), true],
  ['a truncated prefix', record('00000001'), false],
  ['a prefix with another magic byte', record('0200000001'), false],
  ['an id in a header', record('', '0000000001'), true],
  ['a truncated id in a header', record('ff', '00000001'), false],
  ['a GUID in a header', record('ff', `01${'ab'.repeat(16)}`), true],
  ['a truncated GUID in a header', record('ff', `01${'ab'.repeat(15)}`), false],
  ['a header with another magic byte', record('ff', `02${'ab'.repeat(16)}`), false],
  ['a tombstone with a header', record(null, '0000000001'), false],
])(
  'a record counts as having a schema only if it has a value and a well-formed schema id (case: %s)',
  (_what, one, expected) => {
    expect(mayHaveSchema(one, 'value')).toBe(expected);
  },
);
