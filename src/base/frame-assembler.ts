/**
 * Splits a byte stream into frames. A frame is a big-endian uint32 length, followed by that many
 * bytes.
 *
 * The declared length is not trusted when allocating memory. Chunks are kept as they arrive, and
 * joined once the frame is complete. A frame that lies within one chunk is not copied.
 *
 * To avoid joining chunks, a caller can read the rest of a large frame directly into that frame's
 * buffer (see `room`).
 */
import { setUint32, uint32At } from './bytes.ts';

export const FRAME_HEADER_BYTES = 4;
/**
 * Chunks smaller than this are copied into a pooled buffer, because a list of one-byte chunks would
 * take 100 times as much memory as their data.
 */
const SMALL_PIECE_BYTES = 4 * 1024;
const POOL_BYTES = 64 * 1024;
/** Frames of at least this size get their own buffer. */
const LARGE_FRAME_BYTES = 128 * 1024;
/**
 * The minimum size of the buffer for a large frame. When the buffer is full, it grows to twice the
 * number of bytes received so far.
 */
const FRAME_BUFFER_BYTES_MIN = 64 * 1024;
/**
 * The maximum initial size of the buffer for a large frame. The initial size is at most twice the
 * peer's largest frame so far. The length in the frame header is not trusted, because a peer could
 * otherwise force a large allocation by sending only a header.
 */
const TRUSTED_BYTES_MAX = 4 * 1024 * 1024;
/**
 * A buffer beyond that size grows by this factor, because its earlier copies would otherwise take
 * more memory than the frame. The system provides its pages only when they are written.
 */
const HUGE_GROWTH = 32;

export function frameHeader(bodyBytes: number): Uint8Array {
  const header = new Uint8Array(FRAME_HEADER_BYTES);
  setUint32(header, 0, bodyBytes);
  return header;
}

/** The peer declared a frame longer than allowed; nothing that follows can be trusted. */
export class FrameTooLong extends Error {
  override readonly name = 'FrameTooLong';

  constructor(bytes: number, bytesMax: number) {
    super(`a frame of ${bytes} bytes was announced, at most ${bytesMax} are allowed${hint(bytes)}`);
  }
}

/**
 * The first four bytes of other protocols' requests, used to recognize clients that connect to the
 * wrong port.
 */
const HTTP_METHODS = new Set(['GET ', 'HEAD', 'POST', 'PUT ', 'DELE', 'OPTI', 'CONN', 'PRI ']);
const TLS_HANDSHAKE = 0x1603;

function hint(bytes: number): string {
  const letters = String.fromCharCode(...frameHeader(bytes));
  if (HTTP_METHODS.has(letters)) return '; this looks like an HTTP request';
  return bytes >>> 16 === TLS_HANDSHAKE
    ? '; this looks like TLS, which this listener does not use'
    : '';
}

export class FrameAssembler {
  private pieces: Uint8Array[] = [];
  private heldBytes = 0;
  private pool = new Uint8Array(0);
  private poolUsed = 0;
  /** The declared length of the current frame. Undefined until its header has arrived. */
  private declared: number | undefined;
  /**
   * The buffer of a large frame, which holds all of its bytes received so far. Undefined while they
   * are in `pieces`.
   */
  private frameBuffer: Uint8Array | undefined;
  private frameBufferUsed = 0;
  private trustedBytes = 0;

  /** The maximum frame size. A change applies to frames whose length has not been read yet. */
  frameBytesMax: number;
  private readonly allocate: (bytes: number) => Uint8Array;

  /**
   * `allocate` does not need to zero the memory that it returns, because every byte is overwritten.
   */
  constructor(
    frameBytesMax: number,
    allocate: (bytes: number) => Uint8Array = (bytes) => new Uint8Array(bytes),
  ) {
    this.frameBytesMax = frameBytesMax;
    this.allocate = allocate;
  }

  /**
   * Adds a chunk of received bytes. The assembler might keep a reference to `piece`, so the caller
   * must not modify or reuse it.
   */
  push(piece: Uint8Array): void {
    this.heldBytes += piece.length;
    if (this.frameBuffer !== undefined && this.frameBufferUsed < this.declared!)
      piece = this.copyToFrameBuffer(piece);
    if (piece.length === 0) return;
    if (this.pieces.length > 0 && piece.length < SMALL_PIECE_BYTES) this.pushSmall(piece);
    else this.pieces.push(piece);
  }

  /**
   * Lets the caller read a large frame directly into the frame's own buffer. Once the header of a
   * large frame has arrived, this returns the unfilled part of that buffer. Read into it, and then
   * call `filled` with the number of bytes read before you call `push` again.
   *
   * Returns undefined if no large frame is being received. In that case, read into any buffer and
   * call `push`.
   */
  room(): Uint8Array | undefined {
    const { declared } = this;
    if (declared === undefined || declared < LARGE_FRAME_BYTES) return undefined;
    if (this.heldBytes >= declared) return undefined;
    const frameBuffer = this.frameBufferFor(this.heldBytes + 1);
    return frameBuffer.subarray(this.frameBufferUsed);
  }

  filled(count: number): void {
    this.heldBytes += count;
    this.frameBufferUsed += count;
  }

  /**
   * True if part of the next frame has arrived. Only meaningful after `next` has returned
   * undefined.
   */
  get hasPartialFrame(): boolean {
    return this.declared !== undefined || this.heldBytes > 0;
  }

  /** The length of the partial frame. Undefined until its header has arrived. */
  get declaredBytes(): number | undefined {
    return this.declared;
  }

  /** The bytes of the partial frame received so far. */
  get partialBytes(): number {
    return this.heldBytes;
  }

  /** The memory that the partial frame occupies. */
  get memoryBytes(): number {
    const bytesMax = Math.max(2 * this.heldBytes, TRUSTED_BYTES_MAX);
    return Math.max(this.heldBytes, Math.min(this.frameBuffer?.length ?? 0, bytesMax));
  }

  /**
   * Returns the next complete frame, or undefined if more bytes are needed. Throws FrameTooLong.
   */
  next(): Uint8Array | undefined {
    if (this.declared === undefined) {
      if (this.heldBytes < FRAME_HEADER_BYTES) return undefined;
      this.declared = uint32At(this.take(FRAME_HEADER_BYTES), 0);
      if (this.declared > this.frameBytesMax) {
        throw new FrameTooLong(this.declared, this.frameBytesMax);
      }
    }
    if (this.heldBytes < this.declared) return undefined;
    const frame =
      this.frameBuffer === undefined ? this.take(this.declared) : this.takeFrameBuffer();
    this.declared = undefined;
    return frame;
  }

  /**
   * Removes what has arrived of an incomplete frame. `next` will return only the rest of it. A buffer
   * that `room` has returned must not be filled afterward.
   */
  takePartial(): Uint8Array[] {
    const { frameBuffer, frameBufferUsed } = this;
    const chunks = frameBuffer ? [frameBuffer.subarray(0, frameBufferUsed)] : this.pieces.splice(0);
    this.declared! -= this.heldBytes;
    this.frameBuffer = undefined;
    this.heldBytes = this.frameBufferUsed = this.trustedBytes = 0;
    return chunks;
  }

  private takeFrameBuffer(): Uint8Array {
    const frame = this.frameBuffer!;
    this.heldBytes -= frame.length;
    this.trustedBytes = Math.min(Math.max(this.trustedBytes, 2 * frame.length), TRUSTED_BYTES_MAX);
    this.frameBuffer = undefined;
    this.frameBufferUsed = 0;
    return frame;
  }

  /**
   * Returns the buffer in which the current frame is assembled. If there is none yet, or it holds
   * fewer than `count` bytes, allocates a larger one and copies the received bytes into it.
   */
  private frameBufferFor(count: number): Uint8Array {
    const { frameBuffer, declared } = this;
    if (frameBuffer !== undefined && count <= frameBuffer.length) return frameBuffer;
    const least =
      frameBuffer === undefined ? Math.max(FRAME_BUFFER_BYTES_MIN, this.trustedBytes) : 0;
    const growth = count > TRUSTED_BYTES_MAX ? HUGE_GROWTH : 2;
    const larger = this.allocate(Math.min(declared!, Math.max(least, growth * count)));
    if (frameBuffer !== undefined) larger.set(frameBuffer);
    else
      for (const piece of this.pieces.splice(0))
        this.frameBufferUsed = copy(piece, larger, this.frameBufferUsed);
    this.frameBuffer = larger;
    return larger;
  }

  /**
   * Copies `piece` into the current frame's buffer. Returns the remainder, which belongs to later
   * frames.
   */
  private copyToFrameBuffer(piece: Uint8Array): Uint8Array {
    const ofFrame = piece.subarray(0, this.declared! - this.frameBufferUsed);
    const frameBuffer = this.frameBufferFor(this.frameBufferUsed + ofFrame.length);
    this.frameBufferUsed = copy(ofFrame, frameBuffer, this.frameBufferUsed);
    return piece.subarray(ofFrame.length);
  }

  private pushSmall(piece: Uint8Array): void {
    if (this.poolUsed + piece.length > this.pool.length) {
      this.pool = new Uint8Array(POOL_BYTES);
      this.poolUsed = 0;
    }
    this.pool.set(piece, this.poolUsed);
    const end = this.poolUsed + piece.length;
    const last = this.pieces.at(-1)!;
    const continuesLast =
      last.buffer === this.pool.buffer && last.byteOffset + last.length === this.poolUsed;
    if (continuesLast)
      this.pieces[this.pieces.length - 1] = this.pool.subarray(last.byteOffset, end);
    else this.pieces.push(this.pool.subarray(this.poolUsed, end));
    this.poolUsed = end;
  }

  /** Removes and returns the next `count` buffered bytes. `count` must not exceed `heldBytes`. */
  private take(count: number): Uint8Array {
    this.heldBytes -= count;
    const first = this.pieces[0] ?? new Uint8Array(0);
    if (first.length > count) {
      this.pieces[0] = first.subarray(count);
      return first.subarray(0, count);
    }
    if (first.length === count) {
      this.pieces.shift();
      return first;
    }
    return this.join(count);
  }

  private join(count: number): Uint8Array {
    const joined = this.allocate(count);
    let filled = 0;
    let used = 0;
    while (filled < count) {
      const piece = this.pieces[used]!;
      const part = piece.subarray(0, count - filled);
      joined.set(part, filled);
      filled += part.length;
      if (part.length < piece.length) this.pieces[used] = piece.subarray(part.length);
      else used += 1;
    }
    this.pieces.splice(0, used);
    return joined;
  }
}

/** Copies `source` into `target` at `at`, and returns the position after the copied bytes. */
function copy(source: Uint8Array, target: Uint8Array, at: number): number {
  target.set(source, at);
  return at + source.length;
}
