import type { ShownLines } from './virtual-scroll-lines.ts';

/** Shows offset, hex bytes and ASCII, like `hexdump -C`. `perLine` must be a multiple of 8. */
export function hexLines(bytes: Uint8Array, perLine = 16): ShownLines {
  return {
    count: Math.max(1, Math.ceil(bytes.length / perLine)),
    line: (index) => {
      const from = index * perLine;
      const some = bytes.subarray(from, from + perLine);
      return [
        { kind: 'place', text: `${from.toString(16).padStart(8, '0')}  ` },
        { kind: 'plain', text: hexOf(some).padEnd(perLine * 3 + perLine / 8 - 1) },
        { kind: 'string', text: asciiOf(some) },
      ];
    },
  };
}

function hexOf(bytes: Uint8Array): string {
  let text = '';
  for (const [i, byte] of bytes.entries()) {
    text += `${byte.toString(16).padStart(2, '0')}${i % 8 === 7 ? '  ' : ' '}`;
  }
  return text;
}

function asciiOf(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) text += byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.';
  return text;
}
