import { ByteReader, MalformedBytes } from '../../base/byte-reader.ts';

/**
 * Kafka's limit on the length of a string. It also applies in flexible versions, where the length
 * is a varint.
 */
export const STRING_BYTES_MAX = 0x7fff;
/**
 * The maximum number of list elements in one message. The smallest element takes 2 bytes on the
 * wire but about 100 bytes in memory, so without a limit a 100 MiB frame could allocate gigabytes.
 */
export const ELEMENTS_MAX = 1_000_000;
/** The same for a request, which a broker decodes in one turn of its event loop. */
export const REQUEST_ELEMENTS_MAX = 120_000;

/**
 * Keeps a leading byte order mark, so that a client gets back exactly the topic name that it sent.
 */
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/**
 * Reads the variable-length types of the Kafka protocol. No length may exceed the remaining input.
 */
export class WireReader extends ByteReader {
  elementsMax = ELEMENTS_MAX;
  private elements = 0;

  /** At most 5 bytes and 32 bits. As in Kafka, non-minimal encodings are accepted. */
  unsignedVarint(): number {
    let value = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.uint8();
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    const last = this.uint8();
    if (last > 0x0f) throw new MalformedBytes('an unsigned varint has more than 32 bits');
    return value + last * 0x1000_0000;
  }

  /** Reads the length of a compact string, byte array or list. Returns -1 for null. */
  compactLength(): number {
    return this.unsignedVarint() - 1;
  }

  text(length: number): string {
    if (length > STRING_BYTES_MAX) throw new MalformedBytes(`a string of ${length} bytes`);
    const encoded = this.bytes(length);
    try {
      return decoder.decode(encoded);
    } catch {
      throw new MalformedBytes('a string is not UTF-8');
    }
  }

  /**
   * Reads an int64 and clamps it to ±(2^53 - 1). No value is rejected, because clients send the
   * largest int64 to mean "the end". A clamped value is still larger than any offset, timestamp or
   * id in a broker.
   */
  clampedInt64(): number {
    const value = this.int32() * 0x1_0000_0000 + this.uint32();
    return Math.min(Math.max(value, Number.MIN_SAFE_INTEGER), Number.MAX_SAFE_INTEGER);
  }

  float64(): number {
    const { buffer, byteOffset } = this.bytes(8);
    return new DataView(buffer, byteOffset).getFloat64(0);
  }

  /**
   * Validates the length of a list. Throws if `count` elements of at least `bytesEach` bytes cannot
   * fit in the remaining input, or if the message has too many list elements in total. Call this
   * before allocating the list.
   */
  expectElements(count: number, bytesEach: number): void {
    if (count < 0) throw new MalformedBytes('a list has a negative length');
    if (count * bytesEach > this.remaining) {
      throw new MalformedBytes(`a list of ${count} elements in ${this.remaining} bytes`);
    }
    this.elements += count;
    if (this.elements > this.elementsMax)
      throw new MalformedBytes(`more than ${this.elementsMax} list elements`);
  }
}
