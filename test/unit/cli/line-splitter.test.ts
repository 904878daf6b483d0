// Goal: the input is split only at line feeds and no byte is changed, regardless of how it is
// divided into chunks.
//
// Method: feed random chunks to the splitter, and compare its lines with those of a simple
// reference implementation.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LineSplitter } from '../../../src/cli/produce/line-splitter.ts';

type Seen = { readonly line: number[] } | { readonly tooLong: number };

function split(chunks: readonly Uint8Array[], lineBytesMax: number): Seen[] {
  const seen: Seen[] = [];
  const splitter = new LineSplitter(lineBytesMax, {
    line: (bytes) => seen.push({ line: [...bytes] }),
    tooLong: (sizeBytes) => seen.push({ tooLong: sizeBytes }),
  });
  for (const chunk of chunks) splitter.push(chunk);
  splitter.end();
  return seen;
}

function model(bytes: readonly number[], lineBytesMax: number): Seen[] {
  const lines: number[][] = [[]];
  for (const byte of bytes) {
    if (byte === 10) lines.push([]);
    else lines.at(-1)!.push(byte);
  }
  // A trailing newline does not start another line.
  if (lines.at(-1)!.length === 0) lines.pop();
  return lines.map((line) => (line.length > lineBytesMax ? { tooLong: line.length } : { line }));
}

function text(input: string, lineBytesMax = 100): Seen[] {
  return split([new TextEncoder().encode(input)], lineBytesMax);
}

const codes = (input: string) => ({ line: [...new TextEncoder().encode(input)] });

test('the same lines are produced however the input is split into chunks', async () => {
  const byte = fc.oneof(fc.constant(10), fc.constant(13), fc.integer({ min: 0, max: 255 }));
  await fc.assert(
    fc.property(
      fc.array(byte, { maxLength: 400 }),
      fc.array(fc.integer({ min: 0, max: 60 }), { maxLength: 60 }),
      fc.integer({ min: 0, max: 40 }),
      (bytes, cuts, lineBytesMax) => {
        const chunks: Uint8Array[] = [];
        let at = 0;
        for (const size of cuts) {
          chunks.push(Uint8Array.from(bytes.slice(at, at + size)));
          at += size;
        }
        chunks.push(Uint8Array.from(bytes.slice(at)));
        expect(split(chunks, lineBytesMax)).toEqual(model(bytes, lineBytesMax));
      },
    ),
    { numRuns: 500 },
  );
});

test('a final line without a trailing newline is returned, and empty input produces no lines', () => {
  expect(text('a\nb')).toEqual([codes('a'), codes('b')]);
  expect(text('a\nb\n')).toEqual([codes('a'), codes('b')]);
  expect(text('')).toEqual([]);
});

test('empty lines are not skipped', () => {
  expect(text('\n\na\n')).toEqual([codes(''), codes(''), codes('a')]);
});

test('a carriage return is kept as part of its line', () => {
  expect(text('a\r\nb\r\n')).toEqual([codes('a\r'), codes('b\r')]);
});

test('an oversized line is reported with its size but without its content, and the next line is intact', () => {
  const chunk = new Uint8Array(1 << 16).fill(65);
  const chunks = Array.from({ length: 160 }, () => chunk);
  const seen = split([...chunks, new TextEncoder().encode('\nnext\n')], 1000);
  expect(seen).toEqual([{ tooLong: 160 << 16 }, codes('next')]);
});

test('a line that is exactly as long as the limit is accepted', () => {
  expect(text('12345\n123456\n', 5)).toEqual([codes('12345'), { tooLong: 6 }]);
});

test('a line that spans chunks is unaffected when the chunk buffers are reused', () => {
  const chunk = new TextEncoder().encode('abc');
  const seen: string[] = [];
  const splitter = new LineSplitter(10, {
    line: (bytes) => seen.push(new TextDecoder().decode(bytes)),
    tooLong: () => undefined,
  });
  splitter.push(chunk);
  chunk.fill(120);
  splitter.push(new TextEncoder().encode('d\n'));
  expect(seen).toEqual(['abcd']);
});
