// Goal: standard input is treated as raw bytes, unless a byte order mark or --encoding declares it
// to be text.
// Method: the same lines are encoded as various editors and shells would save them, and are then
// split into chunks of every size.
import { describe, expect, it } from 'vitest';
import { parseEncoding, recognise } from '../../../src/cli/produce/stdin-encoding.ts';

const TEXT = 'é😀 one\r\ntwo\r\n';
const MARK = '\uFEFF';

const utf16le = (text: string): Buffer => Buffer.from(text, 'utf16le');
const utf16be = (text: string): Buffer => Buffer.from(text, 'utf16le').swap16();

interface Read {
  readonly bytes: Buffer;
  readonly isText: boolean;
  readonly told: string[];
}

async function read(input: Uint8Array, encoding?: string, chunkBytes = 1e6): Promise<Read> {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < input.length; at += chunkBytes) {
      yield input.subarray(at, at + chunkBytes);
    }
  }
  const told: string[] = [];
  const { isText, chunks: all } = await recognise(chunks(), encoding, (line) => told.push(line));
  const parts: Uint8Array[] = [];
  for await (const part of all) parts.push(part);
  return { bytes: Buffer.concat(parts), isText, told };
}

describe('an input with a byte order mark', () => {
  it.each([
    ['UTF-8', Buffer.from(MARK + TEXT), 'starts with a byte order mark'],
    ['UTF-16', utf16le(MARK + TEXT), 'is UTF-16 according to'],
    ['UTF-16 (big endian)', utf16be(MARK + TEXT), 'is UTF-16 (big endian) according to'],
  ])(
    'is converted to UTF-8 without the byte order mark, no matter how it is split into chunks (here from %s)',
    async (_, input, notice) => {
      for (const chunkBytes of [1, 2, 3, 5, 1000]) {
        const { bytes, isText, told } = await read(input, undefined, chunkBytes);
        expect([bytes.toString(), isText]).toEqual([TEXT, true]);
        expect(told).toEqual([expect.stringContaining(notice)]);
      }
    },
  );

  it('in UTF-32 is rejected', async () => {
    const input = Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]);
    await expect(read(input)).rejects.toThrow('The input is UTF-32');
  });

  it('keeps the byte order mark with --encoding bytes', async () => {
    const input = Buffer.from(MARK + TEXT);
    expect(await read(input, 'bytes')).toEqual({ bytes: input, isText: false, told: [] });
  });
});

describe('an input without a byte order mark', () => {
  it('is passed through unchanged, whatever it contains', async () => {
    const input = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
    expect(await read(input, undefined, 1)).toEqual({ bytes: input, isText: false, told: [] });
    expect(await read(Buffer.alloc(0))).toMatchObject({ isText: false });
  });

  it('is decoded with the encoding given in --encoding', async () => {
    expect(await read(utf16le(TEXT), 'utf-16le', 3)).toMatchObject({ bytes: Buffer.from(TEXT) });
    const latin1 = await read(Buffer.from('é\r\n', 'latin1'), parseEncoding('latin1'));
    expect(latin1).toMatchObject({ bytes: Buffer.from('é\r\n'), isText: true });
    expect(await read(Buffer.from(TEXT), 'utf-8')).toMatchObject({ isText: true, told: [] });
  });

  it('is passed through unchanged, and the CLI prints a hint if it looks like text in an encoding other than UTF-8', async () => {
    const little = await read(utf16le('one\n'));
    expect(little).toMatchObject({ bytes: utf16le('one\n'), isText: false });
    expect(little.told).toEqual([expect.stringContaining('--encoding utf-16le')]);
    expect((await read(utf16be('one\n'))).told[0]).toContain('--encoding utf-16be');
    expect((await read(Buffer.from('a\r\nb\r\n'))).told[0]).toContain('the records keep the \\r');
    const latin1 = await read(Buffer.from('süß\nsüß', 'latin1'));
    expect(latin1.told).toEqual([expect.stringContaining('is not UTF-8')]);
    expect((await read(Buffer.alloc(100))).told).toEqual([]);
    expect((await read(Buffer.from('süß\nsüß').subarray(0, -1))).told).toEqual([]);
  });

  it('is rejected if it contains bytes that are invalid in the given encoding', async () => {
    const odd = utf16le(TEXT).subarray(0, 5);
    await expect(read(odd, 'utf-16le')).rejects.toThrow('Part of the input is not utf-16le');
  });
});

it('an unknown encoding is rejected', () => {
  expect(() => parseEncoding('utf-17')).toThrow('such as utf-8');
  expect(['bytes', 'UTF-16', 'ansi_x3.4-1968'].map(parseEncoding)).toEqual([
    'bytes',
    'utf-16le',
    'windows-1252',
  ]);
});
