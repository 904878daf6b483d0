/**
 * CRC-32C (Castagnoli), the checksum of record batch v2 and of all Flotilla files. A seed chains
 * chunks: `crc32c(b, crc32c(a))` equals `crc32c(a ++ b)`. The JavaScript version uses slicing-by-8.
 * In Node, larger inputs go to `zlib.crc32c`, which is several times faster.
 */
export type Crc32c = (bytes: Uint8Array, seed?: number) => number;

/**
 * The eight lookup tables of the slicing-by-8 algorithm, with 256 entries each, stored in one
 * array.
 */
const TABLES = makeTables();

function makeTables(): Int32Array {
  const tables = new Int32Array(8 * 256);
  for (let n = 0; n < 256; n += 1) {
    let c = n;
    for (let k = 0; k < 8; k += 1) c = c & 1 ? (c >>> 1) ^ 0x82f63b78 : c >>> 1;
    tables[n] = c;
  }
  for (let at = 256; at < tables.length; at += 1) {
    const c = tables[at - 256]!;
    tables[at] = (c >>> 8) ^ tables[c & 0xff]!;
  }
  return tables;
}

export function crc32cPure(bytes: Uint8Array, seed = 0): number {
  return crc32cOfFew(bytes, 0, bytes.length, seed);
}

/**
 * Computes the checksum of the bytes in `[from, to)` in JavaScript. For short ranges such as
 * headers, this is faster than creating a subarray and calling the native version.
 */
export function crc32cOfFew(bytes: Uint8Array, from: number, to: number, seed = 0): number {
  const t = TABLES;
  let c = ~seed;
  let i = from;
  for (const end = to - 7; i < end; i += 8) {
    c ^= bytes[i]! | (bytes[i + 1]! << 8) | (bytes[i + 2]! << 16) | (bytes[i + 3]! << 24);
    c =
      t[0x700 + (c & 0xff)]! ^
      t[0x600 + ((c >>> 8) & 0xff)]! ^
      t[0x500 + ((c >>> 16) & 0xff)]! ^
      t[0x400 + (c >>> 24)]! ^
      t[0x300 + bytes[i + 4]!]! ^
      t[0x200 + bytes[i + 5]!]! ^
      t[0x100 + bytes[i + 6]!]! ^
      t[bytes[i + 7]!]!;
  }
  for (; i < to; i += 1) c = (c >>> 8) ^ t[(c ^ bytes[i]!) & 0xff]!;
  return ~c >>> 0;
}

/** Below this size a call across the native boundary costs more than it saves. */
const NATIVE_FROM_BYTES = 128;

let native: Crc32c | undefined;

/** Takes `node:zlib`, which has no `crc32c` in Bun and Deno. The results are the same without it. */
export function installNativeCrc32c(zlib: object): void {
  native = (zlib as { readonly crc32c?: Crc32c }).crc32c;
}

export function crc32c(bytes: Uint8Array, seed = 0): number {
  if (native !== undefined && bytes.length >= NATIVE_FROM_BYTES) return native(bytes, seed);
  return crc32cPure(bytes, seed);
}
