// Goal: `flotilla consume` prints records in the requested format without altering their bytes.
// Method: fixed examples, and property tests with random bytes.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteWriter } from '../../../src/base/byte-writer.ts';
import { forTerminal } from '../../../src/cli/consume/sanitize.ts';
import {
  compileFormat,
  type ConsumedRecord,
  writeJsonLine,
  writeValueLine,
  type RecordWriter,
} from '../../../src/cli/consume/output-formats.ts';
import type { RecordView } from '../../../src/record/iterate-records.ts';

const encode = (text: string) => new TextEncoder().encode(text);

const RECORD: RecordView = {
  offset: 42,
  timestampMs: 1_700_000_000_000,
  key: encode('k'),
  value: encode('välue'),
  headers: [
    { key: 'a', value: encode('1') },
    { key: 'b', value: null },
  ],
};

function bytesOf(writer: RecordWriter, record: RecordView = RECORD): Uint8Array {
  const out = new ByteWriter(16);
  writer(out, { topic: 'demo', partition: 3 }, record);
  return out.finish();
}

const show = (format: string, record?: RecordView) =>
  new TextDecoder().decode(bytesOf(compileFormat(format), record));

test('a format string expands every supported placeholder and escape sequence', () => {
  expect(show('%t/%p %o %T %k=%v %s [%h] %%\\n\\t\\\\')).toBe(
    'demo/3 42 1700000000000 k=välue 6 [a=1,b=] %\n\t\\',
  );
});

test('non-ASCII text in a record format string is printed unchanged', () => {
  expect(show('→%o€')).toBe('→42€');
});

test('a null key or value prints nothing, and has size -1', () => {
  expect(show('%k|%v|%s', { ...RECORD, key: null, value: null })).toBe('||-1');
});

test.each(['%x', '%', 'a\\', '\\q', '%-5o'])(
  'the output format %j is rejected as an invalid placeholder',
  (format) => {
    expect(() => compileFormat(format)).toThrow('is not a placeholder');
  },
);

test('keys and values are printed byte for byte, including binary data', async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), fc.uint8Array(), (key, value) => {
      const record = { ...RECORD, key, value };
      expect([...bytesOf(writeValueLine, record)]).toEqual([...value, 10]);
      expect([...bytesOf(compileFormat('%k%v'), record)]).toEqual([...key, ...value]);
    }),
  );
});

test('JSON output has one line per record, with text as strings and binary data as base64', () => {
  const binary = { ...RECORD, value: Uint8Array.of(0xff, 0x00), headers: [] };
  const line = new TextDecoder().decode(bytesOf(writeJsonLine, binary));
  expect(line.endsWith('}\n')).toBe(true);
  expect(JSON.parse(line)).toEqual({
    topic: 'demo',
    partition: 3,
    offset: 42,
    timestampMs: 1_700_000_000_000,
    key: 'k',
    valueBase64: '/wA=',
    headers: [],
  });
});

test('a record value with arbitrary bytes can be restored exactly from the JSON output', async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), (value) => {
      const line = new TextDecoder().decode(bytesOf(writeJsonLine, { ...RECORD, value }));
      const parsed = JSON.parse(line) as { value?: string; valueBase64?: string };
      const back =
        parsed.value === undefined
          ? Buffer.from(parsed.valueBase64!, 'base64')
          : encode(parsed.value);
      expect([...back]).toEqual([...value]);
    }),
  );
});

test('records cannot send control sequences to a terminal', () => {
  const order = '\u001b]0;title\u0007 \u009b31m \u007f\r';
  const value = `a\tb\n${order}é`;
  const headers = [{ key: `h${order}`, value: encode(order) }];
  const record = { ...RECORD, key: encode(order), value: encode(value), headers };
  const text = (writer: RecordWriter) => new TextDecoder().decode(bytesOf(writer, record));
  // eslint-disable-next-line no-control-regex
  const controls = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/;
  for (const writer of [writeValueLine, compileFormat('%k %v %h\\n'), writeJsonLine]) {
    expect(text(forTerminal(writer))).not.toMatch(controls);
  }
  expect(text(forTerminal(writeValueLine))).toBe('a\tb\n?]0;title? ??31m ??é\n');
  expect(JSON.parse(text(forTerminal(writeJsonLine)))).toEqual(JSON.parse(text(writeJsonLine)));
  expect(text(forTerminal(compileFormat('\u001b[1m%o')))).toBe('\u001b[1m42');
});

function textOf(writer: RecordWriter, decoded: NonNullable<ConsumedRecord['decoded']>): string {
  const record: ConsumedRecord = { ...RECORD, decoded };
  return new TextDecoder().decode(bytesOf(writer, record));
}

test('a format string prints the schema-decoded key and value, and the size of the original value', () => {
  const writer = compileFormat('%k %v %s');
  expect(textOf(writer, { key: encode('1') })).toBe('1 välue 6');
  expect(textOf(writer, { value: encode('{}') })).toBe('k {} 6');
  expect(textOf(writeValueLine, { value: encode('{}') })).toBe('{}\n');
});

test('JSON output adds the schema-decoded key and value on the same line, without rounding their numbers', () => {
  const line = textOf(writeJsonLine, {
    key: encode('1'),
    value: encode('{\r\n"id":9007199254740993\n}'),
  });
  expect(line).toMatch(/^[^\r\n]*,"keyDecoded":1,"valueDecoded":\{"id":9007199254740993\}\}\n$/);
  expect(JSON.parse(line)).toMatchObject({ key: 'k', value: 'välue' });
  expect(JSON.parse(textOf(writeJsonLine, { key: encode('1') }))).not.toHaveProperty(
    'valueDecoded',
  );
});

test('the schema-decoded key and value are printed to a terminal without their control characters', () => {
  const writer = forTerminal(compileFormat('%k %v'));
  expect(textOf(writer, { key: encode('1'), value: encode('2') })).toBe('1 2');
  const withControl = encode('"\u009B2J"');
  expect(textOf(writer, { key: withControl, value: withControl })).not.toContain('\u009B');
});
