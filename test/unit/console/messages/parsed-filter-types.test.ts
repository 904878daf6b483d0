// Goal: the search syntax is intuitive, and a syntax error reports its position in the query.
// Method: example queries, plus random text, which must either parse or throw a FilterError.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  FilterError,
  type Term,
} from '../../../../src/console/messages/filter/parsed-filter-types.ts';
import { valuesAt } from '../../../../src/console/messages/filter/json-path.ts';
import { describeTerm } from '../../../../src/console/messages/filter/describe-filter.ts';
import { matcherOf } from '../../../../src/console/messages/filter/match-filter.ts';
import { parseFilter } from '../../../../src/console/messages/filter/parse-filter.ts';

const NOW = Date.parse('2026-03-04T12:00:00Z');
const encoder = new TextEncoder();
const bytes = (text: string): Uint8Array => encoder.encode(text);

const ORDER = {
  partition: 3,
  offset: 1500,
  timestampMs: NOW - 60_000,
  key: bytes('order-17'),
  value: bytes(
    '{"customer":{"id":42,"name":"Ada \\"A\\" <b>"},"id":9007199254740993,"items":[{"sku":"x1"},{"sku":"x2"}],"status":"PAID"}',
  ),
  headers: [
    { key: 'trace', value: bytes('abc-1') },
    { key: 'content.type', value: null },
  ],
};

function matches(text: string, record = ORDER): boolean {
  return matcherOf(parseFilter(text, NOW))?.(record) ?? true;
}

function errorOf(text: string): string {
  try {
    parseFilter(text, NOW);
  } catch (error) {
    if (!(error instanceof FilterError)) throw error;
    return `${text.slice(error.from, error.to)}: ${error.message}`;
  }
  return 'no error';
}

describe('a filter', () => {
  it.each([
    '',
    '  ',
    'paid',
    'order-17 ada',
    'ABC-1',
    'trace',
    'key:order-17',
    'key:17',
    'key = order-17',
    'header.trace:abc',
    'header.content.type = null',
    'headers:abc',
    'value.customer.id = 42',
    'value.customer.id=42',
    'value.customer.id >= 41.5',
    'value.id = 9007199254740993',
    'value.items.sku = x2',
    'value.items.1.sku = x2',
    'value.status:paid',
    'value.status != OPEN',
    'value.missing != 1',
    'offset > 100',
    'offset:1500',
    'partition:3',
    'size > 10',
    'time > "2 h ago"',
    'time < now',
    '-refused',
    '-key:order-18',
    'NOT refused',
    '"\\"customer\\":"',
    '\'"name":"ada\'',
    '"<b>"',
    '<b>',
    'refused OR paid',
    'paid AND ada',
    "key:'order-17'",
    'value.customer.id == 42',
    'value.status <> OPEN',
    'refused or paid',
    'refused || paid && ada',
    'paid and not key:18',
    '!refused',
    'offset:>100',
    'key contains 17',
    'value.items[1].sku = x2',
    'value.items[*].sku = x2',
    'key = “order-17”',
    '"status":"paid"',
    'time > 2 h ago paid',
    'time > 2 hours',
  ])('matches a record that satisfies its conditions (filter: %s)', (text) => {
    expect(matches(text)).toBe(true);
  });

  it.each([
    'refused',
    'paid refused',
    'key:ada',
    'key = order',
    'header.trace:paid',
    'header.other:abc',
    'value.customer.id = 4',
    'value.id = 9007199254740992',
    'value.items.0.sku = x2',
    'value.customer.id.deeper = 42',
    'value.status != PAID',
    'offset > 1500',
    'partition:1',
    'time > "30 s ago"',
    '-paid',
    'refused OR key:18',
  ])('does not match a record that fails its conditions (filter: %s)', (text) => {
    expect(matches(text)).toBe(false);
  });

  it('finds tombstones, and distinguishes them from empty values', () => {
    expect(matches('value = null', { ...ORDER, value: null as never })).toBe(true);
    expect(matches('value = null', { ...ORDER, value: bytes('') })).toBe(false);
    expect(matches('value = ""', { ...ORDER, value: bytes('') })).toBe(true);
  });

  it.each([
    ['http://example.com/a=b', 'http://example.com/a=b'],
    ['14:03', '14:03'],
    ['"order:17"', 'order:17'],
    ['YQ==', 'YQ=='],
    ['error:', 'error:'],
    ['a-b', 'a-b'],
    ['key', 'key'],
    ["don't", "don't"],
  ])(
    'treats input that is not a field condition as plain text to search for (input: %s)',
    (text, wanted) => {
      const term: Term = { isNot: false, field: { kind: 'any' }, operator: ':', wanted };
      expect(parseFilter(text, NOW)).toEqual([[term]]);
    },
  );

  it.each([
    ['status:paid', 'status'],
    ['customer.id=42', 'customer.id'],
    ['amount>5', 'amount'],
    ['status == paid', 'status'],
    ['status =paid', 'status'],
    ['value.status', 'value.status'],
    ['value.amount => 5', 'value.amount =>'],
    ['key ~ order', 'key ~'],
    ['value.status in (a, b)', 'value.status in'],
    ['key:order-*', 'order-*'],
    ['(a OR b) c', '(a'],
    ['not found', 'not found'],
    ['paid and', 'and'],
    ['value.amount > 1,000', '1,000'],
    ['time > 10', '10'],
    ['time > 10:00 pm', '10:00 pm'],
    ['time > 2 months ago', '2 months ago'],
    ['time = now', 'now'],
    ['time > 2026-02-02 time < 2026-02-01', '2026-02-01'],
  ])('rejects %s, which would find nothing, and marks %s', (text, marked) => {
    expect(errorOf(text).split(': ')[0]).toBe(marked);
  });

  it('orders only numbers against a number, and only strings against a text', () => {
    const amounts = ['1001', '"1200.50"', '999', 'null', '"n/a"', 'true', '{}', '"2026-02-01"'];
    const found = (text: string) =>
      amounts.filter((one) => matches(text, { ...ORDER, value: bytes(`{"amount":${one}}`) }));
    expect(found('value.amount > 1000')).toEqual(['1001', '"1200.50"']);
    expect(found('value.amount > 2026-01-01')).toEqual(['"n/a"', '"2026-02-01"']);
    expect(matches('value > a', { ...ORDER, value: null as never })).toBe(false);
  });

  it.each(['Müller', 'value:müller', 'value.to:Müller', 'value.to.name = Müller', 'a/b', 'u00fc'])(
    'finds text that JSON has escaped (filter: %s)',
    (text) => {
      const value = bytes(String.raw`{"to":{"name":"M\u00fcller"},"path":"a\/b"}`);
      expect(matches(text, { ...ORDER, value })).toBe(true);
      expect(matches(`-${text}`, { ...ORDER, value })).toBe(false);
    },
  );

  it.each([
    ['time > 10:00 time < 14:00', 'after 8 Jan 2027, 10:00:00; before 8 Jan 2027, 14:00:00'],
    ['time < 02:00 time > 22:00', 'before 8 Jan 2027, 02:00:00; after 7 Jan 2027, 22:00:00'],
    ['time >= 2027-01-07 08:00', 'at or after 7 Jan 2027, 08:00:00'],
    ['time > yesterday 08:00', 'after 7 Jan 2027, 08:00:00'],
    ['time <= 2027-01-07', 'before 8 Jan 2027, 00:00:00'],
    ['time:2026-12-30', 'from 30 Dec 2026, 00:00:00 to 30 Dec 2026, 23:59:59'],
    ['time:today', 'from 8 Jan 2027, 00:00:00 to 8 Jan 2027, 23:59:59'],
    ['time = 13:05', 'from 8 Jan 2027, 13:05:00 to 8 Jan 2027, 13:05:59'],
  ])('at 13:35 on 8 January, reads %s as: %s', (text, wanted) => {
    const terms = parseFilter(text, new Date(2027, 0, 8, 13, 35).getTime()).flat();
    expect(terms.map(describeTerm).join('; ').replaceAll('time is ', '')).toBe(wanted);
  });

  it('reports a syntax error with its position', () => {
    expect(
      [
        'paid customer.id = 42',
        'paid offset > abc',
        'time > someday',
        'key:',
        'paid "no end',
        'partition.x = 1',
        '> 5',
        'OR paid',
        'paid OR',
        'paid NOT',
        'a '.repeat(60),
      ].map(errorOf),
    ).toMatchInlineSnapshot(`
      [
        "customer.id: "customer.id" is not a field. For a field in JSON values, write value.customer.id; others are key, header.NAME, partition, offset, time and size. To search for the text, put it in quotes.",
        "abc: "abc" is not a whole number.",
        "someday: "someday" is not a time. Write 14:03, 2 h ago or 2026-01-31.",
        "key:: key needs a value after the :.",
        ""no end: The opening " is not closed. Add another " after the text.",
        "partition.x: partition has no subfields.",
        "> 5: The operator needs a field before it, as in offset > 100.",
        "OR paid: OR needs a term before it.",
        "OR: OR needs a term after it.",
        "NOT: NOT needs a term after it.",
        "a a a a a a a a a a : A filter has at most 50 terms.",
      ]
    `);
  });

  it('with random text either parses or throws a FilterError, and is taken literally when quoted', async () => {
    const piece = fc.constantFrom(
      ...['key', 'value', '.', ':', '=', '!=', '<', ' ', '"', "'", '\\', '-', 'OR', '4', 'offset'],
    );
    await fc.assert(
      fc.property(
        fc.oneof(
          fc.string(),
          fc.array(piece).map((all) => all.join('')),
        ),
        (text) => {
          try {
            matcherOf(parseFilter(text, NOW))?.(ORDER);
          } catch (error) {
            if (!(error instanceof FilterError)) throw error;
            expect(error.from).toBeLessThanOrEqual(error.to);
            expect(error.to).toBeLessThanOrEqual(text.length);
          }
          const quoted = `"${text.replaceAll(/[\\"]/g, String.raw`\$&`)}"`;
          if (text.length < 400) expect(parseFilter(quoted, NOW)[0]![0]!.wanted).toBe(text);
        },
      ),
    );
  });
});

describe('a JSON path lookup', () => {
  it('returns JSON text that parses to the same value as the field in the original object', async () => {
    await fc.assert(
      fc.property(fc.dictionary(fc.string(), fc.jsonValue()), (object) => {
        const text = JSON.stringify(object, null, 1);
        for (const [name, value] of Object.entries(JSON.parse(text) as object)) {
          const [found] = valuesAt(text, [name]);
          expect(JSON.parse(found!)).toEqual(value);
        }
      }),
    );
  });

  it('finds nothing in invalid JSON, even if the input is very deeply nested', () => {
    expect(valuesAt('{"a":', ['a'])).toEqual([]);
    expect(valuesAt('no', ['a'])).toEqual([]);
    expect(valuesAt('['.repeat(100_000), ['a'])).toEqual([]);
  });
});
