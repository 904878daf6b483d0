// `consume --json` works as a backup, from which `produce --json` restores the same
// records. Method: round-trips random records, then checks valid and invalid handwritten lines.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ByteWriter } from '../../../src/base/byte-writer.ts';
import { writeJsonLine } from '../../../src/cli/consume/output-formats.ts';
import { parseJsonRecord } from '../../../src/gateway/json-record.ts';
import type { NewRecord } from '../../../src/record/batch-builder.ts';
import type { RecordView } from '../../../src/record/iterate-records.ts';

const NOW_MS = 1_700_000_000_000;
const bytes = (text: string): Uint8Array => Buffer.from(text);
const parse = (line: unknown) =>
  parseJsonRecord(bytes(typeof line === 'string' ? line : JSON.stringify(line)), NOW_MS);

/** Generates arbitrary binary data and UTF-8 text, including characters that JSON has to escape. */
const anyBytes = fc.oneof(
  fc.uint8Array({ maxLength: 40 }),
  fc.string({ unit: 'grapheme', maxLength: 20 }).map(bytes),
  fc.constantFrom('', '\uFEFFmark', '\u0000\n\r"\\\u2028', 'é😀').map(bytes),
);

describe('a record that consume writes as JSON', () => {
  it('is unchanged after the produce command parses that JSON', async () => {
    const field = fc.option(anyBytes);
    const header = fc.record({ key: fc.string({ unit: 'grapheme' }), value: field });
    const record = fc.record({
      offset: fc.nat(),
      timestampMs: fc.integer({ min: -1, max: 2 ** 52 - 2 }),
      key: field,
      value: field,
      headers: fc.array(header, { maxLength: 4 }),
    });
    const given = fc.tuple(fc.nat({ max: 100 }), record);
    await fc.assert(
      fc.property(given, ([partition, written]: [number, RecordView]) => {
        const out = new ByteWriter(64);
        writeJsonLine(out, { topic: 't', partition }, written);
        const line = out.written();
        expect(line.indexOf(10)).toBe(line.length - 1);
        const read = parseJsonRecord(line.subarray(0, -1), NOW_MS);
        expect(read.partition).toBe(partition);
        expect(plain(read.record)).toEqual(plain(written));
      }),
    );
  });
});

/**
 * Converts a record's bytes to hex strings, so that a Buffer and a Uint8Array with the same content
 * compare as equal.
 */
function plain({ key, value, headers = [], timestampMs }: NewRecord): unknown {
  const hex = (bytes: Uint8Array | null): string | null =>
    bytes && Buffer.from(bytes).toString('hex');
  const plainHeaders = headers.map((header) => [header.key, hex(header.value)]);
  return { key: hex(key), value: hex(value), headers: plainHeaders, timestampMs };
}

describe('a handwritten JSON input line', () => {
  it('is accepted if it has only a "value" field', () => {
    const { record, partition } = parse({ value: 'v' });
    expect(record).toEqual({ key: null, value: Buffer.from('v'), timestampMs: NOW_MS });
    expect(partition).toBeUndefined();
    expect(parse({ value: null, key: 'k' }).record).toMatchObject({ value: null });
    expect(parse(' { "value": "v" } \r').record.value).toEqual(Buffer.from('v'));
  });

  it('is accepted with its headers as an object, and with null in place of an omitted field', () => {
    const { record } = parse({ value: 'v', headers: { a: 'b', c: null }, timestampMs: null });
    expect(record.headers).toEqual([
      { key: 'a', value: Buffer.from('b') },
      { key: 'c', value: null },
    ]);
    expect(record.timestampMs).toBe(NOW_MS);
  });

  it.each([
    ['{"value": SOURCE }', '{ "id": 12345678901234567890, "price": 1.10 }'],
    ['{"key":"value","headers":{"value":"]"},"value":SOURCE}', '["\\"}", {"value": []}, "é"]'],
    ['{"value":[1],"\\u0076alue":SOURCE,"headers":[]}', '{}'],
  ])('stores the source text of an object or array in %s', (line, source) => {
    expect(String(parse(line.replace('SOURCE', source)).record.value)).toBe(source);
  });

  it('finds the source text among any other fields', async () => {
    const value = fc.oneof(fc.array(fc.jsonValue()), fc.dictionary(fc.string(), fc.jsonValue()));
    await fc.assert(
      fc.property(value, fc.jsonValue(), fc.jsonValue(), (value, topic, offset) => {
        expect(String(parse({ topic, value, offset }).record.value)).toBe(JSON.stringify(value));
      }),
    );
  });

  it.each([
    ['plain text', 'it is not JSON'],
    ['[]', 'not a JSON object'],
    ['{"total": 12}', '"total" is not a field of a record; put your data into "value"'],
    ['{"key": "k"}', 'no "value" or "valueBase64" (without --json'],
    ['{"value": "v", "key": {"a": 1}}', 'its "key" must be a string'],
    ['{"value": {}, "valueBase64": "dg=="}', 'both "value" and "valueBase64"'],
    ['{"value": 5}', 'its "value" must be a string, such as "5"'],
    ['{"value": "\\ud800"}', 'its "value" cannot be'],
    ['{"value": "v", "valueBase64": "dg=="}', 'both "value" and "valueBase64"'],
    ['{"valueBase64": "d*g="}', '"valueBase64" is not Base64'],
    ['{"value": "v", "timestamp": 5}', 'the nearest name is "timestampMs"'],
    ['{"value": "v", "timestampMs": "5"}', 'its "timestampMs" cannot be "5"'],
    ['{"value": "v", "timestampMs": 9000000000000000}', 'its "timestampMs" cannot be 9000'],
    ['{"valueBase64": "dg="}', '"valueBase64" is not Base64'],
    ['{"valueBase64": "d==="}', '"valueBase64" is not Base64'],
    ['{"value": "v", "partition": -1}', 'its "partition" cannot be -1'],
    ['{"value": "v", "headers": ["a"]}', 'its "headers" cannot be "a"'],
    ['{"value": "v", "headers": {"n": 1}}', 'its header "n" is invalid: its "value" must be a'],
    [
      '{"value": "v", "headers": {"n": "\\ud800"}}',
      'its header "n" is invalid: its "value" cannot',
    ],
    ['{"value": "v", "headers": [{"key": "n", "valueBase64": "*"}]}', 'its header "n" is invalid'],
    [
      '{"value": "v", "headers": [{"key": "n", "offset": 1}]}',
      '"offset" is not a field of a header',
    ],
    ['{"value": "v", "headers": [{"key": 1}]}', 'the "key" of each header must be a string'],
  ])('is rejected with a reason if it is not a valid record (line: %s)', (line, why) => {
    expect(() => parse(line)).toThrow(why);
  });

  it('may have a very long Base64 value', () => {
    expect(parse({ valueBase64: 'A'.repeat(8 << 20) }).record.value?.length).toBe(6 << 20);
  });

  it('with a deeply nested value is rejected', () => {
    const line = `{"value":"v","partition":${'['.repeat(99_999)}${']'.repeat(99_999)}}`;
    // Newer versions of Node can print the value, because their JSON.stringify is not recursive.
    expect(() => parse(line)).toThrow(/its "partition" (?:is nested too deeply|cannot be \[\[)/);
  });

  it('in Latin-1 is rejected, because its text would be corrupted', () => {
    const line = Buffer.from('{"value": "é"}', 'latin1');
    expect(() => parseJsonRecord(line, NOW_MS)).toThrow('--encoding');
  });
});

it('the keyDecoded and valueDecoded fields of an input line are never used in place of the key and value bytes', () => {
  expect(parse({ value: 'a', valueDecoded: { n: 1 } }).record.value).toEqual(bytes('a'));
  expect(() => parse({ value: 'a', keyDecoded: 'k' })).toThrow('"keyDecoded" cannot be encoded');
});
