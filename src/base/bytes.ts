/** Small functions on byte arrays. */

/**
 * Compares two byte arrays. This is several times faster than `every`, which matters when comparing
 * megabytes.
 */
export function areSameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at += 1) if (a[at] !== b[at]) return false;
  return true;
}

/**
 * Returns the same bytes as a plain Uint8Array. Node often returns a Buffer, whose `slice` is a
 * view and not a copy, so all code that brings bytes into the broker passes them through this
 * function.
 */
export function plainBytes(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Big-endian, like `DataView`, which costs more to create than a few numbers cost to write. */
export function setUint32(target: Uint8Array, at: number, value: number): void {
  target[at] = value >>> 24;
  target[at + 1] = value >>> 16;
  target[at + 2] = value >>> 8;
  target[at + 3] = value;
}

export function setInt64(target: Uint8Array, at: number, value: number): void {
  setUint32(target, at, Math.floor(value / 0x1_0000_0000));
  setUint32(target, at + 4, value >>> 0);
}

export function uint32At(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0
  );
}

const KEPT_SHARE_MIN = 1 / 4;

/**
 * Copies `bytes` if it is a small view of a much larger buffer, so that the large buffer can be
 * garbage collected. Use this for bytes that stay in memory, such as a batch that a log caches.
 */
export function copyIfSmallView(bytes: Uint8Array): Uint8Array {
  const isMostOfIt = bytes.length >= KEPT_SHARE_MIN * bytes.buffer.byteLength;
  return isMostOfIt ? bytes : new Uint8Array(bytes);
}

/**
 * Chunks smaller than this are never merged, because accessing the `buffer` property of such a
 * small array forces V8 to allocate an ArrayBuffer for it.
 */
const JOINED_BYTES_MIN = 65;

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
    Math.min(first.length, next.length) >= JOINED_BYTES_MIN &&
    next.buffer === first.buffer
  );
}

/** Cuts the chunks into parts of `partBytes`, without copying. Only the last part may be shorter. */
export function splitChunks(chunks: readonly Uint8Array[], partBytes: number): Uint8Array[][] {
  const parts: Uint8Array[][] = [];
  let part: Uint8Array[] = [];
  let bytesLeft = partBytes;
  for (let chunk of chunks) {
    while (chunk.length > bytesLeft) {
      parts.push([...part, chunk.subarray(0, bytesLeft)]);
      chunk = chunk.subarray(bytesLeft);
      part = [];
      bytesLeft = partBytes;
    }
    part.push(chunk);
    bytesLeft -= chunk.length;
  }
  parts.push(part);
  return parts;
}

/** Returns a copy that shares no memory with the chunks. */
export function joinChunks(chunks: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const chunk of chunks) length += chunk.length;
  const bytes = new Uint8Array(length);
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}
