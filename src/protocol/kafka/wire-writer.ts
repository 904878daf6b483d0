import { ByteWriter } from '../../base/byte-writer.ts';
import { invariant } from '../../base/invariant.ts';
import { STRING_BYTES_MAX } from './wire-reader.ts';

const encoder = new TextEncoder();
/**
 * A reusable buffer for encoding strings. Encoding into it is ten times as fast as encoding into a
 * new array. It is as large as the longest allowed string, so any text that does not fit is too
 * long.
 */
const scratch = new Uint8Array(STRING_BYTES_MAX);

/** Byte arrays smaller than this are copied, which is cheaper than sending a separate chunk. */
const CHUNK_BYTES_MIN = 1024;

interface Insertion {
  /** The offset in the written bytes at which the chunk is inserted. */
  readonly at: number;
  readonly bytes: Uint8Array;
}

/**
 * Encodes a message as a list of byte chunks instead of a single buffer. A large byte array, such
 * as a record batch, becomes a chunk of its own, so it does not have to be copied.
 */
export class WireWriter extends ByteWriter {
  /** Replaces each nonzero error code as it is written. */
  mapError: ((code: number, field: string) => number) | undefined;
  private insertions: Insertion[] = [];
  private insertedBytes = 0;

  /**
   * The total size of the encoded message in bytes, including the large byte arrays that are
   * referenced and not copied.
   */
  get size(): number {
    return this.length + this.insertedBytes;
  }

  unsignedVarint(value: number): this {
    let rest = value;
    while (rest >= 0x80) {
      this.uint8((rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    return this.uint8(rest);
  }

  /**
   * Writes a string with a length prefix. A compact string has length + 1 as an unsigned varint,
   * and a regular string has the length as an int16.
   */
  text(value: string, isCompact: boolean): void {
    const { read, written } = encoder.encodeInto(value, scratch);
    invariant(read === value.length, `a string has at most ${STRING_BYTES_MAX} bytes`);
    if (isCompact) this.unsignedVarint(written + 1);
    else this.int16(written);
    this.bytes(scratch.subarray(0, written));
  }

  float64(value: number): this {
    const encoded = new Uint8Array(8);
    new DataView(encoded.buffer).setFloat64(0, value);
    return this.bytes(encoded);
  }

  /**
   * Writes a byte array. A large one is referenced instead of copied, so it must not change until
   * the message is sent.
   */
  bulk(bytes: Uint8Array): void {
    if (bytes.length < CHUNK_BYTES_MIN) {
      this.bytes(bytes);
      return;
    }
    this.insertions.push({ at: this.length, bytes });
    this.insertedBytes += bytes.length;
  }

  /**
   * Returns all chunks in order. They are views of the writer's buffer, so the writer must not be
   * reused.
   */
  chunks(): Uint8Array[] {
    const own = this.written();
    const chunks: Uint8Array[] = [];
    let from = 0;
    for (const { at, bytes } of this.insertions) {
      if (at > from) chunks.push(own.subarray(from, at));
      chunks.push(bytes);
      from = at;
    }
    if (own.length > from) chunks.push(own.subarray(from));
    return chunks;
  }
}
