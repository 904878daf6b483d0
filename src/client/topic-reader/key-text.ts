/**
 * Without `ignoreBOM`, the decoder would drop a leading byte order mark, so two keys that differ
 * only in that mark would collide.
 */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const encoder = new TextEncoder();
const NO_TEXT = '\ufffd';

/**
 * Converts a key to a string for use in a Map. A binary key cannot be decoded as UTF-8 without
 * losing bytes, so two different keys could collide. Such a key is therefore converted to one
 * character per byte, with the prefix U+FFFD.
 */
export function keyText(key: Uint8Array): string {
  const text = decoder.decode(key);
  if (!text.includes(NO_TEXT)) return text;
  return NO_TEXT + Array.from(key, (byte) => String.fromCharCode(byte)).join('');
}

/** The inverse of `keyText`. */
export function keyBytes(text: string): Uint8Array {
  if (!text.startsWith(NO_TEXT)) return encoder.encode(text);
  return Uint8Array.from(text.slice(1), (character) => character.charCodeAt(0));
}
