// The protobufjs runtime that the generated code imports, with two changes:
//
// 1. 64-bit fields are decoded as numbers, and a value beyond 2^53 - 1 is an error. By default,
//    protobufjs returns Long objects, which would add a second numeric type to our code. Long is
//    also slower: decoding a produce response takes 0.65 us with it and 0.27 us without it.
// 2. The generated modules register their types in this module, instead of in the protobufjs
//    registry that the whole process shares.
//
// This file is JavaScript because generated JavaScript imports it. Its types are in
// protobuf-runtime.d.ts.
import protobuf from 'protobufjs/minimal.js';

const BITS_27 = 0x800_0000;
const BITS_28 = 0x1000_0000;
const BITS_55 = 0x80_0000_0000_0000;
const BITS_56 = 0x100_0000_0000_0000;
/**
 * A varint of 7 bytes holds 49 bits, so both summing its bytes and zigzag decoding it are exact in
 * a JavaScript number.
 */
const SHORT_BYTES_MAX = 7;
const LONG = -1;

/**
 * Reads a varint of at most 7 bytes. If the varint is longer, returns LONG without advancing the
 * reader.
 */
function readShort(reader) {
  const { buf, len } = reader;
  let at = reader.pos;
  let value = 0;
  let scale = 1;
  for (const end = at + SHORT_BYTES_MAX; at < end; at += 1) {
    if (at >= len) throw new RangeError('a varint is cut off');
    const byte = buf[at];
    value += (byte & 0x7f) * scale;
    if (byte < 0x80) {
      reader.pos = at + 1;
      return value;
    }
    scale *= 0x80;
  }
  return LONG;
}

/**
 * Reads a varint of more than 7 bytes. Returns it in three parts of 28, 28 and 8 bits, because a
 * JavaScript number holds only 53 bits exactly.
 */
function readLong(reader) {
  const parts = [0, 0, 0];
  for (let i = 0; i < 10; i += 1) {
    if (reader.pos >= reader.len) throw new RangeError('a varint is cut off');
    const byte = reader.buf[reader.pos];
    reader.pos += 1;
    parts[i >> 2] |= (byte & 0x7f) << ((i & 3) * 7);
    if (byte < 0x80) return { low: parts[0], middle: parts[1], high: parts[2] & 0xff };
  }
  throw new RangeError('a varint is longer than 10 bytes');
}

function safe(value) {
  if (!Number.isSafeInteger(value)) throw new RangeError('a 64-bit field is out of range');
  return value;
}

export class Reader extends protobuf.Reader {
  static create(bytes) {
    return new Reader(bytes);
  }

  uint64() {
    const short = readShort(this);
    if (short !== LONG) return short;
    const { low, middle, high } = readLong(this);
    return safe(low + middle * BITS_28 + high * BITS_56);
  }

  int64() {
    const short = readShort(this);
    if (short !== LONG) return short;
    const { low, middle, high } = readLong(this);
    if (high < 0x80) return safe(low + middle * BITS_28 + high * BITS_56);
    // The value is negative, in two's complement. Complement each part before adding them up,
    // because the sum of the original parts would be too large to be exact.
    const complement =
      BITS_28 - 1 - low + (BITS_28 - 1 - middle) * BITS_28 + (0xff - high) * BITS_56;
    return safe(-complement - 1);
  }

  sint64() {
    const short = readShort(this);
    if (short !== LONG) return short % 2 === 0 ? short / 2 : -(short + 1) / 2;
    const { low, middle, high } = readLong(this);
    const half = (low >>> 1) + middle * BITS_27 + high * BITS_55;
    return safe((low & 1) === 0 ? half : -half - 1);
  }
}

/**
 * A faster replacement for the oneof setter of protobufjs, which runs once for the oneof of every
 * decoded message. The original deletes every other field of the oneof, whether or not it is
 * present. For a produce request, that takes longer than all the rest of the decoding.
 */
function oneOfSetter(fieldNames) {
  const isField = new Set(fieldNames);
  return function keepOnly(name) {
    for (const key of Object.keys(this)) if (key !== name && isField.has(key)) delete this[key];
  };
}

export const { Writer } = protobuf;

// The generated code expects a default export.
// oxlint-disable-next-line import/no-default-export
export default {
  Reader,
  Writer,
  // Without Long, the default of a 64-bit field is 0.
  util: Object.create(protobuf.util, {
    Long: { value: null },
    oneOfSetter: { value: oneOfSetter },
  }),
  roots: {},
};
