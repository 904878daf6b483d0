/**
 * Reads a broker's messages from the socket directly into their final buffer. By default, Node
 * allocates 64 KiB per read and `ws` concatenates those chunks, which means more copies and up to
 * three times the memory for the garbage collector to account for.
 *
 * The reader sits in front of `ws` and extracts binary messages from the stream. Everything else is
 * passed to `ws`: the upgrade response, pings, the close frame, and anything invalid.
 */
import type { OnReadOpts } from 'node:net';

export interface MessageReaderOptions {
  readonly messageBytesMax: number;
  /**
   * Reads the total length of a fragmented message from the message's first bytes, so that its
   * buffer can be allocated once. Returns 0 if those bytes do not contain the length.
   */
  readonly announcedBytes: (start: Uint8Array) => number;
  readonly message: (message: Buffer) => void;
  /** Passes bytes on to the `ws` library. */
  readonly pass: (bytes: Buffer) => void;
}

const KIB = 1024;
/**
 * The default read buffer, which all sockets share. That is safe because its content is copied out
 * before the next read.
 */
const SHARED_BUFFER = Buffer.allocUnsafeSlow(64 * KIB);
/**
 * The minimum size for reading directly into a message's buffer. For fewer bytes, the direct read
 * costs more than the copy that it saves.
 */
const DIRECT_READ_BYTES_MIN = 16 * KIB;
const RESPONSE_BYTES_MAX = 64 * KIB;
const RESPONSE_END = '\r\n\r\n';
const SWITCHES = /^HTTP\/1\.1 101 /;

const FIN = 0x80;
const BINARY = 0x02;
const CONTROL = 0x08;
const CLOSE = 0x08;
const OPCODE_MASK = 0x0f;
const IS_MASKED = 0x80;
const HEADER_BYTES_MAX = 10;
/**
 * A deliberately invalid WebSocket frame (a final continuation frame with no message to continue).
 * Passing it to the `ws` library makes that library fail the connection.
 */
const FAULT = Buffer.of(FIN, 0);

export class MessageReader {
  /**
   * The value for the socket's `onread` option, which makes the socket read directly into this
   * reader's buffers. Pass it when creating the socket.
   */
  readonly onread: OnReadOpts = {
    buffer: () => this.capacity() ?? SHARED_BUFFER,
    callback: (count, buffer) => {
      if (buffer === SHARED_BUFFER) this.take(SHARED_BUFFER.subarray(0, count));
      else this.filled(count);
      return true;
    },
  };
  private readonly options: MessageReaderOptions;
  /** Buffers the upgrade response until it is complete. */
  private response: Buffer | undefined = Buffer.alloc(0);
  private readonly header = Buffer.alloc(HEADER_BYTES_MAX);
  private headerBytes = 0;
  /** How many of the next bytes must be passed on to the `ws` library. */
  private passing = 0;
  /** The buffer of the current message, sized to its known length. Undefined between messages. */
  private message: Buffer | undefined;
  private messageBytes = 0;
  /** The bytes still missing from the current frame. */
  private frameLeft = 0;
  private isLast = false;

  constructor(options: MessageReaderOptions) {
    this.options = options;
  }

  private capacity(): Buffer | undefined {
    if (this.frameLeft < DIRECT_READ_BYTES_MIN) return undefined;
    return this.message!.subarray(this.messageBytes, this.messageBytes + this.frameLeft);
  }

  private take(bytes: Buffer): void {
    let at = this.response === undefined ? 0 : this.takeResponse(this.response, bytes);
    while (at < bytes.length) {
      if (this.passing > 0) {
        const end = Math.min(at + this.passing, bytes.length);
        this.options.pass(Buffer.from(bytes.subarray(at, end)));
        this.passing -= end - at;
        at = end;
      } else if (this.frameLeft > 0) {
        const count = bytes.copy(this.message!, this.messageBytes, at, at + this.frameLeft);
        at += count;
        this.filled(count);
      } else {
        this.header[this.headerBytes] = bytes[at]!;
        this.headerBytes += 1;
        at += 1;
        if (this.headerBytes === headerSize(this.header, this.headerBytes)) this.beginFrame();
      }
    }
  }

  /**
   * Consumes the HTTP response to the WebSocket upgrade request. Returns how many of `bytes` belong
   * to that response.
   */
  private takeResponse(before: Buffer, bytes: Buffer): number {
    const response = Buffer.concat([before, bytes]);
    const end = response.indexOf(RESPONSE_END);
    if (end < 0 && response.length < RESPONSE_BYTES_MAX) {
      this.response = response;
      return bytes.length;
    }
    this.response = undefined;
    const isSwitched = end >= 0 && SWITCHES.test(response.toString('latin1', 0, end));
    if (!isSwitched) this.passing = Infinity;
    const size = isSwitched ? end + RESPONSE_END.length : response.length;
    this.options.pass(response.subarray(0, size));
    return size - before.length;
  }

  private beginFrame(): void {
    const { header, headerBytes, message, messageBytes } = this;
    this.headerBytes = 0;
    const first = header[0]!;
    const length = payloadBytes(header);
    const isControl = (first & CONTROL) !== 0;
    const expected = message === undefined ? BINARY : 0;
    const isOurs = (first & ~FIN) === expected && (header[1]! & IS_MASKED) === 0;
    if (isControl || !isOurs || messageBytes + length > this.options.messageBytesMax) {
      const isHarmless = isControl && (first & OPCODE_MASK) !== CLOSE;
      if (!isControl && message !== undefined) this.options.pass(FAULT);
      this.options.pass(Buffer.from(header.subarray(0, headerBytes)));
      // After a close frame or a protocol error, pass all remaining bytes to `ws`.
      this.passing = isHarmless ? length : Infinity;
      return;
    }
    this.isLast = first >= FIN;
    this.frameLeft = length;
    this.reserve(messageBytes + length);
    if (length === 0) this.endFrame();
  }

  private filled(count: number): void {
    this.messageBytes += count;
    this.frameLeft -= count;
    if (this.frameLeft === 0) this.endFrame();
  }

  private endFrame(): void {
    const { messageBytesMax, announcedBytes } = this.options;
    const message = this.message!.subarray(0, this.messageBytes);
    if (!this.isLast) return this.reserve(Math.min(announcedBytes(message), messageBytesMax));
    this.message = undefined;
    this.messageBytes = 0;
    this.options.message(message);
  }

  /**
   * Grows the message buffer to at least `bytes`. The size may come from a length field that the
   * broker sent. An overstated length does no harm, because the buffer uses no physical memory
   * until it is written.
   */
  private reserve(bytes: number): void {
    const { message } = this;
    if (message !== undefined && message.length >= bytes) return;
    this.message = Buffer.allocUnsafe(
      message === undefined ? bytes : Math.max(bytes, 2 * message.length),
    );
    message?.copy(this.message, 0, 0, this.messageBytes);
  }
}

/**
 * Returns the size of a WebSocket frame header, of which `bytes` bytes have arrived. The size is
 * encoded in the second byte, so until that byte arrives, this returns the minimum of 2.
 */
function headerSize(header: Buffer, bytes: number): number {
  const length = header[1]! & 0x7f;
  if (bytes < 2 || length < 126) return 2;
  return length === 126 ? 4 : HEADER_BYTES_MAX;
}

function payloadBytes(header: Buffer): number {
  const length = header[1]! & 0x7f;
  if (length < 126) return length;
  if (length === 126) return header.readUInt16BE(2);
  return header.readUInt32BE(2) * 0x1_0000_0000 + header.readUInt32BE(6);
}
