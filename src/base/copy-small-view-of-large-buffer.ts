const KEPT_SHARE_MIN = 1 / 4;

/**
 * Copies `bytes` if it is a small view of a much larger buffer, so that the large buffer can be
 * garbage collected. Use this for bytes that stay in memory, such as a batch that a log caches.
 */
export function copyIfSmallView(bytes: Uint8Array): Uint8Array {
  const isMostOfIt = bytes.length >= KEPT_SHARE_MIN * bytes.buffer.byteLength;
  return isMostOfIt ? bytes : bytes.slice();
}
