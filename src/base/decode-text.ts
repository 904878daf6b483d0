/**
 * Decodes a small text file as UTF-8, or as UTF-16 if its byte order mark says so. Windows editors
 * and shells can write such a mark. The mark is not included in the result.
 */
export function textOf(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return new TextDecoder('utf-16le').decode(bytes);
  if (first === 0xfe && second === 0xff) return new TextDecoder('utf-16be').decode(bytes);
  return new TextDecoder().decode(bytes);
}

/** True if decoding has replaced invalid bytes, as in a Windows-1252 file with an umlaut. */
export function hasInvalidBytes(text: string): boolean {
  return text.includes('\uFFFD');
}
