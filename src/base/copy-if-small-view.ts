const KEPT_SHARE_MIN = 1 / 4;

/**
 * For bytes that stay in memory, as a batch does while its log has it there. They are a view of all that came with them, and
 * a small one is not to keep that alive.
 */
export function copyIfSmallView(bytes: Uint8Array): Uint8Array {
  const isMostOfIt = bytes.length >= KEPT_SHARE_MIN * bytes.buffer.byteLength;
  return isMostOfIt ? bytes : bytes.slice();
}
