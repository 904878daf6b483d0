/**
 * Chunks smaller than this are never merged, because accessing the `buffer` property of such a
 * small array forces V8 to allocate an ArrayBuffer for it.
 */
const BYTES_MIN = 65;

/**
 * Merges chunks that are adjacent in memory, without copying. This is common, because batches that
 * were read from a file together are adjacent in the read buffer.
 */
export function joinAdjacentChunks(chunks: readonly Uint8Array[]): Uint8Array[] {
  const joined: Uint8Array[] = [];
  for (let at = 0; at < chunks.length;) {
    const first = chunks[at]!;
    let bytes = first.length;
    at += 1;
    while (at < chunks.length && isBehind(first, bytes, chunks[at]!)) {
      bytes += chunks[at]!.length;
      at += 1;
    }
    const isOne = bytes === first.length;
    joined.push(isOne ? first : new Uint8Array(first.buffer, first.byteOffset, bytes));
  }
  return joined;
}

function isBehind(first: Uint8Array, bytes: number, next: Uint8Array): boolean {
  return (
    next.byteOffset === first.byteOffset + bytes &&
    Math.min(first.length, next.length) >= BYTES_MIN &&
    next.buffer === first.buffer
  );
}
