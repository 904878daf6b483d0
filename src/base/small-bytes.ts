/**
 * Memory for short messages that live briefly. An array of its own costs an allocation outside the heap, and so does even the
 * smallest one as soon as a socket or a file takes it. Each piece keeps its whole block in memory, so store none for long.
 */
const BLOCK_BYTES = 8192;
const PIECE_BYTES_MAX = 1024;

let block = new ArrayBuffer(0);
let used = 0;

/** Zeros that nobody else has. */
export function smallBytes(length: number): Uint8Array<ArrayBuffer> {
  if (length > PIECE_BYTES_MAX) return new Uint8Array(length);
  if (used + length > block.byteLength) {
    block = new ArrayBuffer(BLOCK_BYTES);
    used = 0;
  }
  used += length;
  return new Uint8Array(block, used - length, length);
}
