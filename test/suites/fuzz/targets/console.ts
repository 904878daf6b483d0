/** Fuzzes the console's parsers: the search and columns fields, and JSON in message values. */
import { FilterError } from '../../../../src/console/messages/filter/parsed-filter-types.ts';
import { valuesAt } from '../../../../src/console/messages/filter/json-path.ts';
import { matcherOf } from '../../../../src/console/messages/filter/match-filter.ts';
import { parseColumns, parseFilter } from '../../../../src/console/messages/filter/parse-filter.ts';
import { jsonLines } from '../../../../src/console/messages/value/json-pretty-printer.ts';
import { Finding } from '../finding.ts';
import { seedOf, type Seed } from '../seed.ts';
import { accepted, refused, type Target } from '../target.ts';
import { cellsOf } from '../../../../src/console/messages/filter/columns.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

function textSeeds(...texts: readonly string[]): Seed[] {
  return texts.map((text) => seedOf(encoder.encode(text)));
}

const NOW = 1_700_000_000_000;
const RECORD = {
  partition: 0,
  offset: 7,
  timestampMs: NOW,
  key: encoder.encode('order-17'),
  value: encoder.encode('{"customer":{"id":42},"items":[{"sku":"x"}]}'),
  headers: [{ key: 'trace', value: encoder.encode('abc') }],
};

export const messageFilter: Target = {
  name: 'console-filter',
  what: 'parseFilter for the search field, and the result of applying the filter to a record',
  refusals: [FilterError],
  weight: 20,
  inputBytesMax: 1200,
  seeds: () =>
    textSeeds(
      'key:order-17 -refused "two words"',
      'value.customer.id = 42 OR header.trace:abc',
      'offset > 100 time >= "2 h ago" partition:3 size<=10',
      "value.items.0.'a b' != 1 NOT x AND y",
    ),
  run: (input) => {
    const filter = parseFilter(decoder.decode(input), NOW);
    const isMatch = matcherOf(filter)?.(RECORD) ?? true;
    const kinds = filter.flat().map(({ field, operator }) => `${field.kind}${operator}`);
    return accepted(`${kinds.slice(0, 3).join(' ')} ${isMatch}`);
  },
};

export const messageColumns: Target = {
  name: 'console-columns',
  what: 'parseColumns for the columns field, and the cells of a record',
  refusals: [FilterError],
  weight: 5,
  inputBytesMax: 300,
  seeds: () => textSeeds('value.customer.id, header.trace', "value value.items.0.'a, b'"),
  run: (input) => {
    const cells = cellsOf(RECORD, parseColumns(decoder.decode(input)));
    return accepted(cells.map((cell) => cell === null).join(' '));
  },
};

export const messageJson: Target = {
  name: 'console-json',
  what: 'jsonLines and valuesAt on a value; JSON.parse accepts the same inputs',
  refusals: [],
  weight: 20,
  inputBytesMax: 3000,
  seeds: () =>
    textSeeds(
      '{"a":{"b":[1,2.5e3,-0,{"c":"\\u00e9\\"x"}]},"":null}',
      '[[],{},"text",true,12345678901234567890]',
      ' "only a text" ',
    ),
  run: (input) => {
    const text = decoder.decode(input);
    const lines = jsonLines(text, 40);
    if ((lines !== undefined) !== isJson(text)) {
      throw new Finding('differential', `jsonLines and JSON.parse disagree on ${text}`);
    }
    const found = valuesAt(text, ['a', 'b', 'c']).length;
    if (lines === undefined) return refused(`no JSON, ${found}`);
    for (let index = 0; index < lines.count; index += 1) lines.line(index);
    return accepted(`${Math.min(lines.count, 20)} lines, ${found}`);
  },
};

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
