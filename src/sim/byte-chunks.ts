import { crc32c } from '../base/crc32c.ts';

export function bytesIn(chunks: readonly Uint8Array[]): number {
  return chunks.reduce((sum, chunk) => sum + chunk.length, 0);
}

/**
 * Used to detect code that modifies a buffer after passing it to the simulator. The simulator
 * computes the checksum when it receives the buffer, and checks it again when it uses the buffer.
 */
export function checksumOf(chunks: readonly Uint8Array[]): number {
  return chunks.reduce((checksum, chunk) => crc32c(chunk, checksum), 0);
}
