import { crc32cPure, installNativeCrc32c, type Crc32c } from './crc32c.ts';

/**
 * Installs `candidate` as the native CRC32C implementation. If its checksums differ from those of
 * the JavaScript implementation, this function throws without installing it.
 */
export function installCheckedCrc32c(candidate: Crc32c): void {
  if (!agreesWithPure(candidate)) {
    throw new Error('its results differ from the JavaScript version');
  }
  installNativeCrc32c(candidate);
}

/**
 * Returns true if `candidate` computes the same checksums as the JavaScript implementation. The
 * check also covers computing a checksum incrementally over chunks of different sizes, and input
 * that starts partway into its ArrayBuffer.
 */
function agreesWithPure(candidate: Crc32c): boolean {
  const bytes = Uint8Array.from({ length: 1021 }, (_, i) => (i * 167 + 13) & 0xff).subarray(7);
  let chained = 0;
  for (const [start, end] of [
    [0, 1],
    [1, 500],
    [500, 500],
    [500, 1014],
  ] as const) {
    chained = candidate(bytes.subarray(start, end), chained);
  }
  return chained === crc32cPure(bytes) && candidate(bytes) === chained;
}
