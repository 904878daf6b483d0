/**
 * The charsets of text streams, and the boundaries of UTF-8 characters.
 *
 * An append can end inside a character, but clients decode each page on its own. A page of UTF-8
 * text therefore leaves out an incomplete character at its end, and the next page starts with it.
 */
import { mediaTypeOf } from './client-input-validation.ts';

/** The most bytes that an incomplete character can have. */
export const TAIL_BYTES = 3;

export function isText(contentType: string): boolean {
  return mediaTypeOf(contentType).startsWith('text/');
}

export function isUtf8Text(contentType: string): boolean {
  return isText(contentType) && (charsetOf(contentType) ?? 'utf-8') === 'utf-8';
}

/** The `charset` parameter, under its name in the WHATWG Encoding Standard if it has one. */
export function charsetOf(contentType: string): string | undefined {
  const label = /;\s*charset\s*=\s*"?([^\s";]+)/i.exec(contentType)?.[1]!.toLowerCase();
  if (label === undefined) return undefined;
  // The standard reads ASCII as windows-1252, but text with that label is more often UTF-8.
  if (/^(?:utf-8|(?:us-)?ascii)$/.test(label)) return 'utf-8';
  try {
    return new TextDecoder(label).encoding;
  } catch {
    return label;
  }
}

/** The number of bytes at the end that begin a UTF-8 character without completing it. */
export function incompleteBytes(bytes: Uint8Array): number {
  for (let count = 1; count <= Math.min(TAIL_BYTES, bytes.length); count += 1) {
    const byte = bytes[bytes.length - count]!;
    if (isContinuation(byte)) continue;
    if (byte < 0xc2 || byte > 0xf4) return 0;
    return count < (byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2) ? count : 0;
  }
  return 0;
}

export function isContinuation(byte: number): boolean {
  return (byte & 0xc0) === 0x80;
}
