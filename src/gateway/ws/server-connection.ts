/**
 * The broker's end of a WebSocket connection. Frames from a server are not masked (RFC 6455), so
 * the broker can build a frame once and send it to many clients.
 */
import { ReadTurns } from '../../base/read-turns.ts';
import { sizeOf } from '../../partition/reader.ts';
import { FRAGMENT_BYTES_MIN, WsConnection } from '../../websocket/ws-connection.ts';

/** The first byte of a final binary frame (RFC 6455, section 5.2). */
const FINAL_BINARY = 0x82;
/**
 * If a payload has at least this many bytes, the WebSocket frame header needs two extra bytes to
 * store its length.
 */
const EXTENDED_LENGTH = 126;

/**
 * The most recently built frame and the `chunks` array that it was built from. The frame can be
 * reused, because the broker sends the same array to each subscriber of a partition in turn
 * (push-frames.ts).
 */
let latest: { readonly chunks: readonly Uint8Array[]; readonly frame: Buffer } | undefined;

const readTurns = new ReadTurns((work) => setImmediate(work));

export class ServerConnection extends WsConnection {
  private isPausedBySession = false;
  private isAwaitingTurn = false;
  private readonly takeTurn = (): void => {
    this.isAwaitingTurn = false;
    if (!this.isPausedBySession) super.resume();
  };

  override handle(handlers: Parameters<WsConnection['handle']>[0]): void {
    super.handle(handlers);
    this.stream.on('data', ({ length }: Buffer) => {
      if (!readTurns.mustWaitAfter(length, this.takeTurn)) return;
      this.isAwaitingTurn = true;
      super.pause();
    });
  }

  override pause(): void {
    this.isPausedBySession = true;
    super.pause();
  }

  override resume(): void {
    this.isPausedBySession = false;
    if (!this.isAwaitingTurn) super.resume();
  }

  override close(reason: string, code?: number): void {
    this.isPausedBySession = false;
    super.close(reason, code);
  }

  sendPart(part: Uint8Array, at: number, frameBytes: number): void {
    if (!this.isOpen) return;
    this.sends += 1;
    this.socket.send(part, { binary: true, fin: at + part.length === frameBytes }, this.written);
    this.uncork();
  }

  /**
   * Writes a small message straight to the socket, bypassing `ws`. Messages stay in order, because
   * `ws` queues nothing when compression is off.
   */
  protected override write(chunks: readonly Uint8Array[]): number {
    if (latest?.chunks !== chunks) {
      const size = sizeOf(chunks);
      if (size >= FRAGMENT_BYTES_MIN) return super.write(chunks);
      latest = { chunks, frame: frameOf(chunks, size) };
    }
    this.stream.write(latest.frame, this.written);
    return 1;
  }
}

function frameOf(chunks: readonly Uint8Array[], size: number): Buffer {
  let at = size < EXTENDED_LENGTH ? 2 : 4;
  const frame = Buffer.allocUnsafe(at + size);
  frame[0] = FINAL_BINARY;
  frame[1] = Math.min(size, EXTENDED_LENGTH);
  if (size >= EXTENDED_LENGTH) frame.writeUInt16BE(size, 2);
  for (const chunk of chunks) {
    frame.set(chunk, at);
    at += chunk.length;
  }
  return frame;
}
