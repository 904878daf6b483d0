import { expect, it } from 'vitest';
import { textOf } from '../../../src/base/decode-text.ts';

it('decodes UTF-8, with or without a byte order mark', () => {
  for (const text of ['\uFEFFgrün', 'grün']) expect(textOf(Buffer.from(text), 'a')).toBe('grün');
});

it.each(['latin1', 'utf16le'] as const)('names a file that is saved as %s', (encoding) => {
  const bytes = Buffer.from('\uFEFFgrün', encoding);
  expect(() => textOf(bytes, 'a.txt')).toThrow('a.txt is not UTF-8 text');
});
