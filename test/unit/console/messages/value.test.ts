// Goal: every value is displayed completely and unaltered. Method: checks that joining the lines
// reproduces random texts and JSON, and then checks common cases.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  contentOf,
  previewOf,
  textLines,
} from '../../../../src/console/messages/value/detect-content-type.ts';
import { jsonLines } from '../../../../src/console/messages/value/json-pretty-printer.ts';
import type { ShownLines } from '../../../../src/console/messages/value/virtual-scroll.ts';
import { withInvisibleCharacters } from '../../../../src/console/messages/value/highlight-invisible-characters.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

function textsOf(lines: ShownLines): string[] {
  return Array.from({ length: lines.count }, (_, i) =>
    lines
      .line(i)
      .map(({ text }) => text)
      .join(''),
  );
}

/**
 * Generates random strings, except those that the message viewer would split up to highlight an
 * invisible character.
 */
const seen = fc
  .string({ unit: 'grapheme' })
  .filter((text) => withInvisibleCharacters(text).length < 2);

describe('a JSON value in the message viewer', () => {
  it('is laid out as JSON.stringify does it', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ stringUnit: 'grapheme-ascii' }), (value) => {
        const wanted = JSON.stringify(value, null, 2);
        for (const text of [JSON.stringify(value), JSON.stringify(value, null, '\t')]) {
          expect(textsOf(jsonLines(text, 1e6)!).join('\n')).toBe(wanted);
        }
      }),
    );
  });

  it('loses no characters when its lines are wrapped', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.integer({ min: 30, max: 60 }), (value, columns) => {
        const text = JSON.stringify(value);
        const joined = textsOf(jsonLines(text, columns)!).map((line) => line.trimStart());
        const bare = (one: string): string => one.replaceAll(/\s/g, '');
        if (withInvisibleCharacters(text).length < 2)
          expect(bare(joined.join(''))).toBe(bare(text));
      }),
    );
  });

  it('is recognized as JSON if and only if JSON.parse accepts it', async () => {
    const piece = fc.constantFrom(
      ...['{', '}', '[', ']', ',', ':', '"a"', '1', '-0.5e3', 'true', 'null', ' ', '01', '"\\x"'],
    );
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 8 }), (pieces) => {
        const text = pieces.join('');
        let isJson = true;
        try {
          JSON.parse(text);
        } catch {
          isJson = false;
        }
        expect(jsonLines(text, 80) !== undefined).toBe(isJson);
      }),
      { numRuns: 1000 },
    );
  });

  it('shows numbers exactly as written, even those that JavaScript would round', () => {
    expect(textsOf(jsonLines('{"id":12345678901234567890,"x":1.10}', 80)!)).toEqual([
      '{',
      '  "id": 12345678901234567890,',
      '  "x": 1.10',
      '}',
    ]);
  });

  it('keeps its syntax highlighting when a long string wraps onto several lines', () => {
    const lines = jsonLines(`{"a":"${'x\\"'.repeat(20)}","b":[1,true]}`, 30)!;
    const kinds = Array.from({ length: lines.count }, (_, i) =>
      lines
        .line(i)
        .filter(({ text }) => text.trim() !== '')
        .map(({ kind, text }) => `${kind} ${text}`)
        .join(' | '),
    );
    expect(kinds).toMatchInlineSnapshot(`
      [
        "plain {",
        "key "a" | plain :  | string "x\\"x\\"x\\"x\\"x\\"x\\"x\\"x\\"",
        "string x\\"x\\"x\\"x\\"x\\"x\\"x\\"x\\"x\\"x",
        "string \\"x\\"x\\"" | plain ,",
        "key "b" | plain :  | plain [",
        "number 1 | plain ,",
        "word true",
        "plain ]",
        "plain }",
      ]
    `);
  });

  it('is split into display lines even if it is megabytes long and deeply nested', () => {
    const text = `["${'\\\\'.repeat(1_000_000)}",${'['.repeat(5000)}${']'.repeat(5000)}]`;
    const lines = jsonLines(text, 100)!;
    const [first, last] = [lines.line(1), lines.line(lines.count - 1)].map((spans) =>
      spans.map((span) => span.text).join(''),
    );
    expect(first).toContain('"\\\\');
    expect(last).toBe(']');
  });
});

describe('a text value in the message viewer', () => {
  it('is shown completely, including its empty lines', async () => {
    await fc.assert(
      fc.property(fc.array(seen), fc.integer({ min: 2, max: 40 }), (parts, columns) => {
        const text = parts.join('\n');
        expect(textsOf(textLines(text, 1e6)).join('\n')).toBe(text);
        expect(textsOf(textLines(text, columns)).join('')).toBe(parts.join(''));
      }),
    );
  });

  it('marks invisible characters, and leaves emoji and tabs alone', () => {
    const shown = (text: string): string =>
      withInvisibleCharacters(text)
        .map((span) => (span.kind === 'unseen' ? `<${span.text}>` : span.text))
        .join('');
    expect(shown('a\u202eb\u0000c\te f')).toBe('a<U+202E>b<␀>c\te f');
    expect(shown('👨‍👩‍👧 ❤️‍🔥 שלום')).toBe('👨‍👩‍👧 ❤️‍🔥 שלום');
    expect(shown('x\u200dy')).toBe('x<U+200D>y');
  });
});

describe('the detected content of a key, value or header', () => {
  it.each([
    ['{"a":1}', ['json', 'text', 'hex']],
    ['plain', ['text', 'hex']],
    ['{"a":', ['text', 'hex']],
    ['42', ['text', 'hex']],
    ['a\u0000b', ['hex', 'text']],
  ])('determines which display formats are offered (%j gets %j)', (text, views) => {
    expect(contentOf(bytes(text)).views).toEqual(views);
  });

  it('is shown as a hex dump if the bytes are not text', () => {
    const content = contentOf(new Uint8Array([0, 255, 65, ...bytes('B'.repeat(16))]));
    expect(content.views[0]).toBe('hex');
    expect(textsOf(content.lines('hex', 100))).toMatchInlineSnapshot(`
      [
        "00000000  00 ff 41 42 42 42 42 42  42 42 42 42 42 42 42 42  ..ABBBBBBBBBBBBB",
        "00000010  42 42 42                                         BBB",
      ]
    `);
    expect(content.lines('hex', 40).count).toBe(3);
  });

  it('is previewed on a single line, and a truncated preview never ends in a partial character', () => {
    expect(previewOf(bytes('{\n  "a": 1\n}'))).toBe('{ "a": 1 }');
    expect(previewOf(bytes('né').subarray(0, 2), 3)).toBe('n');
    expect(previewOf(new Uint8Array([0, 200]))).toBe('00 c8');
  });
});
