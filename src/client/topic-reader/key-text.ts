/**
 * Converts keys to strings and back, without loss. A key that is not UTF-8 is escaped: it becomes
 * U+FFFD and one character per byte. So is a key whose text is such an escape.
 */
import { areSameBytes } from '../../base/bytes.ts';

/**
 * Without `ignoreBOM`, the decoder would drop a leading byte order mark, so two keys that differ
 * only in that mark would collide.
 */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const encoder = new TextEncoder();
export const NO_TEXT = '\ufffd';

export function keyText(key: Uint8Array): string {
  const text = decoder.decode(key);
  if (!text.includes(NO_TEXT) || areSameBytes(keyBytes(text), key)) return text;
  return NO_TEXT + Array.from(key, (byte) => String.fromCharCode(byte)).join('');
}

/** The inverse of `keyText`. A string that is not the escape of any key is text. */
export function keyBytes(text: string): Uint8Array {
  if (text.startsWith(NO_TEXT) && !/[\u0100-\uffff]/.test(text.slice(1))) {
    const bytes = Uint8Array.from(text.slice(1), (character) => character.charCodeAt(0));
    if (keyText(bytes) === text) return bytes;
  }
  return encoder.encode(text);
}
