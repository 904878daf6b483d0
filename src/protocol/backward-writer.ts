/**
 * Writes protobuf backward, from the last field to the first. A nested message is therefore
 * complete before its length prefix is written, so no second pass or temporary buffer is needed.
 *
 * This writer encodes the messages that are sent with every batch. The protobufjs Writer costs more
 * there, because it allocates an object for each number.
 */
import { smallBytes } from '../base/small-buffer-pool.ts';

const BITS_7 = 0x80;
const BITS_31 = 0x8000_0000;
/**
 * Data of up to this many bytes is copied in a loop, which is faster than creating a subarray to
 * pass to `set`.
 */
const FEW_BYTES = 48;
const BUFFER_BYTES = 4096;
const BUFFER_BYTES_KEPT = 64 * 1024;

export class BackwardWriter {
  private buffer = new Uint8Array(BUFFER_BYTES);
  /** The written bytes extend from this index to the end of the buffer. */
  private at = BUFFER_BYTES;

  /**
   * The number of bytes written so far. To write a nested message, save this value, write the
   * fields, and then pass the saved value to the `message` method.
   */
  get length(): number {
    return this.buffer.length - this.at;
  }

  /**
   * Writes an unsigned integer field, or omits it if the value is 0, as proto3 does. The tag is
   * written as one byte, so it must be below 128.
   */
  uint(tag: number, value: number): void {
    if (value === 0) return;
    this.varint(value);
    this.byte(tag);
  }

  bytes(tag: number, value: Uint8Array): void {
    this.raw(value);
    this.varint(value.length);
    this.byte(tag);
  }

  /**
   * Completes a nested message by prefixing its fields with a tag and a length. `end` is the value
   * that `this.length` had before those fields were written.
   */
  message(tag: number, end: number): void {
    this.varint(this.length - end);
    this.byte(tag);
  }

  raw(value: Uint8Array): void {
    this.reserve(value.length);
    this.at -= value.length;
    this.buffer.set(value, this.at);
  }

  reset(): void {
    if (this.buffer.length > BUFFER_BYTES_KEPT) this.buffer = new Uint8Array(BUFFER_BYTES);
    this.at = this.buffer.length;
  }

  /**
   * Returns a copy of the written bytes, preceded by `bytesBefore` bytes for the caller to fill,
   * and resets the writer.
   */
  finish(bytesBefore = 0): Uint8Array<ArrayBuffer> {
    const { buffer, length } = this;
    const written = smallBytes(bytesBefore + length);
    if (length > FEW_BYTES) written.set(buffer.subarray(this.at), bytesBefore);
    else for (let i = 0; i < length; i += 1) written[bytesBefore + i] = buffer[this.at + i]!;
    this.reset();
    return written;
  }

  private byte(value: number): void {
    this.reserve(1);
    this.at -= 1;
    this.buffer[this.at] = value;
  }

  /** `value` must be a non-negative safe integer. */
  private varint(value: number): void {
    if (value < BITS_7) return this.byte(value);
    const size = varintBytes(value);
    this.reserve(size);
    this.at -= size;
    let rest = value;
    let at = this.at;
    while (rest >= BITS_31) {
      this.buffer[at] = (rest % BITS_7) | BITS_7;
      rest = Math.floor(rest / BITS_7);
      at += 1;
    }
    while (rest >= BITS_7) {
      this.buffer[at] = (rest & 0x7f) | BITS_7;
      rest >>>= 7;
      at += 1;
    }
    this.buffer[at] = rest;
  }

  private reserve(count: number): void {
    if (this.at >= count) return;
    const { buffer, length } = this;
    const larger = new Uint8Array(2 * (buffer.length + count));
    larger.set(buffer.subarray(this.at), larger.length - length);
    this.buffer = larger;
    this.at = larger.length - length;
  }
}

function varintBytes(value: number): number {
  let size = 1;
  for (let rest = value; rest >= BITS_7; rest = Math.floor(rest / BITS_7)) size += 1;
  return size;
}
