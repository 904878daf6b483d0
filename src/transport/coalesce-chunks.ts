import { joinAdjacentChunks } from '../base/bytes.ts';

/**
 * Chunks up to this size are copied into a shared buffer, which is cheaper than passing each one to
 * `writev` separately.
 */
const SMALL_CHUNK_BYTES = 4 * 1024;

/**
 * Reduces the number of chunks by concatenating small ones. Large ones are not copied. `mayPool`
 * allows Node's buffer pool, in which a slice that waits would keep its whole block alive.
 */
export function coalesce(given: readonly Uint8Array[], mayPool = false): Uint8Array[] {
  let bytes = 0;
  for (const chunk of given) bytes += chunk.length;
  if (mayPool && bytes <= SMALL_CHUNK_BYTES) return [join(given, Buffer.allocUnsafe(bytes))];
  const chunks = joinAdjacentChunks(given);
  const result: Uint8Array[] = [];
  let start = 0;
  let smallBytes = 0;
  for (let i = 0; i <= chunks.length; i += 1) {
    const chunk = chunks[i];
    if (chunk !== undefined && chunk.length <= SMALL_CHUNK_BYTES) {
      smallBytes += chunk.length;
      continue;
    }
    if (i === start + 1) result.push(chunks[start]!);
    else if (i > start)
      result.push(join(chunks.slice(start, i), Buffer.allocUnsafeSlow(smallBytes)));
    if (chunk !== undefined) result.push(chunk);
    start = i + 1;
    smallBytes = 0;
  }
  return result;
}

function join(chunks: readonly Uint8Array[], joined: Uint8Array): Uint8Array {
  let at = 0;
  for (const chunk of chunks) {
    joined.set(chunk, at);
    at += chunk.length;
  }
  return joined;
}
