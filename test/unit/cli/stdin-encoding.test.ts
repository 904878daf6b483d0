// Goal: standard input is decoded as it was written, or refused. Method: the same lines are encoded
// as editors and shells save them, and split into chunks of several sizes.
import { expect, it } from 'vitest';
import { parseEncoding, toUtf8 } from '../../../src/cli/produce/stdin-encoding.ts';

const TEXT = 'é😀 one\r\ntwo\r\n';
const MARK = '\uFEFF';

const utf16le = (text: string): Buffer => Buffer.from(text, 'utf16le');

async function read(input: Uint8Array, encoding: string, size = 1e6, lines = 0): Promise<string> {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < input.length; at += size) yield input.subarray(at, at + size);
  }
  return Buffer.concat(await Array.fromAsync(toUtf8(chunks(), encoding, () => lines))).toString();
}

it.each([
  ['utf-8', Buffer.from(TEXT)],
  ['utf-8', Buffer.from(MARK + TEXT)],
  ['utf-16le', utf16le(TEXT)],
  ['utf-16le', utf16le(MARK + TEXT)],
  ['utf-16be', utf16le(MARK + TEXT).swap16()],
])('%s is converted to UTF-8 without a mark, however it is split (%#)', async (name, input) => {
  for (const size of [1, 2, 3, 5, 1000]) expect(await read(input, name, size)).toBe(TEXT);
});

it.each([
  ['UTF-16 with a mark', utf16le(MARK + TEXT)],
  ['UTF-16 without one', utf16le('one\n')],
  ['Windows-1252', Buffer.from('süß\n', 'latin1')],
  ['a truncated character', Buffer.from('é').subarray(0, 1)],
])('%s is not read as UTF-8', async (_, input) => {
  await expect(read(input, 'utf-8')).rejects.toMatchObject({
    message: 'The input is not utf-8 text. Nothing was sent.',
    next: expect.stringContaining('--encoding'),
  });
});

it.each([
  ['utf-16le', utf16le(MARK + TEXT).swap16()],
  ['windows-1252', Buffer.from(MARK + TEXT)],
])('%s is refused if the byte order mark is that of another encoding', async (name, input) => {
  await expect(read(input, name)).rejects.toThrow(`not ${name} text`);
});

it('the error says where to go on', async () => {
  await expect(read(Uint8Array.of(0xff), 'utf-8', 1, 7)).rejects.toMatchObject({
    next: expect.stringContaining('tail -n +8'),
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
