/** Primitives shared by Avro and Protobuf: varints and little-endian numbers. */
import { type ByteReader, MalformedBytes } from '../base/byte-reader.ts';

/**
 * A decoded value in JSON form. A number that JSON cannot carry safely, such as NaN or a very large
 * 64-bit integer, becomes a string.
 */
export type Shown =
  | null
  | boolean
  | number
  | string
  | readonly Shown[]
  | { readonly [name: string]: Shown };

export function varint(reader: ByteReader): bigint {
  let low = 0;
  let scale = 1;
  // The first seven bytes of a varint carry 49 bits, which a JavaScript number holds exactly. Only
  // the later bytes need BigInt arithmetic.
  for (let group = 0; group < 7; group += 1) {
    const byte = reader.uint8();
    low += (byte & 0x7f) * scale;
    scale *= 0x80;
    if (byte < 0x80) return BigInt(low);
  }
  let value = BigInt(low);
  for (let shift = 49n; shift < 70n; shift += 7n) {
    const byte = reader.uint8();
    value |= BigInt(byte & 0x7f) << shift;
    if (byte < 0x80) return BigInt.asUintN(64, value);
  }
  throw new MalformedBytes('a varint is longer than 10 bytes');
}

export function zigzag(value: bigint): bigint {
  return (value & 1n) === 0n ? value >> 1n : -(value >> 1n) - 1n;
}

export function shownInteger(value: bigint): number | string {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : String(value);
}

/** Returns NaN and the infinities as strings, because JSON has no numbers for them. */
export function shownDouble(value: number): number | string {
  return Number.isFinite(value) ? value : String(value);
}

/** Nine digits identify every 32-bit float. */
const FLOAT_DIGITS_MAX = 9;

/** The shortest decimal that rounds to the same 32-bit float: 19.99 instead of 19.989999771118164. */
export function shownFloat(value: number): number | string {
  for (let digits = 1; digits <= FLOAT_DIGITS_MAX && Number.isFinite(value); digits += 1) {
    const rounded = Number(value.toPrecision(digits));
    if (Math.fround(rounded) === value) return rounded;
  }
  return shownDouble(value);
}

export function lowFirst(reader: ByteReader, length: 4 | 8): DataView {
  const { buffer, byteOffset } = reader.bytes(length);
  return new DataView(buffer, byteOffset, length);
}

export function length(reader: ByteReader, value: bigint): number {
  if (value >= 0n && value <= BigInt(reader.remaining)) return Number(value);
  throw new MalformedBytes(`a length is ${value}, and ${reader.remaining} bytes are left`);
}

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function utf8(bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes);
  } catch {
    throw new MalformedBytes('a string is not UTF-8');
  }
}
