/**
 * Implements the `Connection` interface on top of a WebSocket from the `ws` package. Each binary
 * WebSocket message carries one frame. Both the gateway and the Node client use this class.
 */
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { RawData, WebSocket } from 'ws';
import { takenBytesOf, type WritingSocket } from '../base/socket-write-progress.ts';
import {
  NO_ANSWER,
  type Address,
  type Connection,
  type ConnectionHandlers,
} from '../platform/network.ts';
import { CLOSE } from '../protocol/websocket-close-codes.ts';
import { plainBytes, joinAdjacentChunks } from '../base/bytes.ts';
import { atEndOfTurn } from './end-of-turn.ts';

const KIB = 1024;
/**
 * When more bytes than this are buffered, `send` returns false until the buffer has drained to
 * `LOW_MARK_BYTES`.
 */
const HIGH_MARK_BYTES = 8 * 1024 * KIB;
const LOW_MARK_BYTES = HIGH_MARK_BYTES / 2;
/**
 * The high and low limits for the number of frames in the send queue. They are the byte limits
 * divided by the size of Node's buffer pool, which depends on its version. Even a 20-byte frame is
 * a slice of a pooled block, and prevents the whole block from being freed.
 */
const HIGH_MARK_FRAMES = HIGH_MARK_BYTES / Buffer.poolSize;
const LOW_MARK_FRAMES = HIGH_MARK_FRAMES / 2;
/**
 * A batch of at least this size is sent as a separate WebSocket fragment, which avoids a copy. A
 * smaller batch is copied into its frame. In a rough benchmark with many subscribers, sending 16
 * KiB batches as fragments used about 25% less CPU.
 */
export const FRAGMENT_BYTES_MIN = 16 * KIB;
/** The most that a socket delivers in one read. */
const READ_BYTES_MAX = 64 * KIB;
const TEXT_FRAME =
  'this protocol has binary frames; for JSON, connect to /v1/topics/TOPIC/records without a subprotocol';
/** A close frame's payload is at most 125 bytes, 2 of which hold the code. */
const REASON_BYTES_MAX = 123;

/**
 * Implemented by receivers that can process a message faster as separate fragments than as one
 * reassembled buffer.
 */
export interface PieceHandler {
  /** Called instead of `frame` if the message did not arrive as a single fragment. */
  pieces?(pieces: readonly Uint8Array[]): void;
}

/**
 * A socket, or a stream that replaces the socket in a test. The byte counters are optional because
 * such a stream might not have them.
 */
type CountingStream = Duplex & Partial<Pick<Socket, 'bytesRead' | 'bytesWritten'>> & WritingSocket;

export class WsConnection implements Connection {
  readonly remote: Address;
  readonly certifiedName: string | undefined;
  protected readonly takesText: boolean = false;
  protected readonly socket: WebSocket;
  /**
   * The socket that carries the WebSocket. Writes are buffered with `cork()`, so that everything
   * sent in one turn of the event loop is written in one system call.
   */
  protected readonly stream: CountingStream;
  /** The number of outgoing frames that have been flushed from the send buffer. */
  writes = 0;
  /**
   * The value of `receivedBytes` when the last complete message arrived. Later bytes belong to the
   * next message.
   */
  wholeBytes = 0;
  protected sends = 0;
  private sendsOfEarlierTicks = 0;
  private sendsWhileBackedUp = 0;
  private receivedBefore = 0;
  private isCorked = false;
  private isCongested = false;
  private isClosing = false;
  isLost = false;
  private handlers: ConnectionHandlers | undefined;
  protected readonly written = (): void => this.afterWrite();
  private frameBytesMax = Infinity;
  /** The bytes received since the last complete message. */
  private unreadBytes = 0;
  private readonly count = ({ length }: Buffer): void => {
    this.unreadBytes += length;
    if (this.unreadBytes <= this.frameBytesMax + READ_BYTES_MAX) return;
    this.close(`a message has more than ${this.frameBytesMax} bytes`, CLOSE.tooBig);
    this.limitFrames(Infinity);
  };

  constructor(socket: WebSocket, stream: Duplex, remote: Address, certifiedName?: string) {
    this.certifiedName = certifiedName;
    this.socket = socket;
    this.stream = stream;
    this.remote = remote;
  }

  /** Pings and pongs alone do not count, because `written` is not called for them. */
  get bufferedBytes(): number {
    return this.writes === this.sends ? 0 : this.socket.bufferedAmount;
  }

  get isEncrypted(): boolean {
    return 'encrypted' in this.stream;
  }

  get isBackedUp(): boolean {
    return this.waitingFrames > LOW_MARK_FRAMES;
  }

  /**
   * True if the connection is congested: its send queue is long, and many frames were added after
   * it was already backed up.
   *
   * The queue length alone is not enough. Thousands of subscriptions can fill the queue in one
   * burst, which is harmless because they stop sending once `isBackedUp` is true.
   */
  private get hasTooManyFrames(): boolean {
    return (
      this.waitingFrames > HIGH_MARK_FRAMES &&
      this.sendsWhileBackedUp > HIGH_MARK_FRAMES - LOW_MARK_FRAMES
    );
  }

  /**
   * The number of outgoing frames that are still queued from earlier event loop iterations.
   *
   * Frames from the current iteration do not count, because the client has had no chance to read
   * them yet. Those frames use little memory, since they are packed into shared pooled blocks.
   */
  private get waitingFrames(): number {
    return this.sendsOfEarlierTicks - this.writes;
  }

  /**
   * The number of bytes received so far, including those of messages that have only partly arrived.
   */
  get receivedBytes(): number {
    return this.stream.bytesRead ?? 0;
  }

  /** The bytes written to the stream, including those that are still buffered. */
  get givenBytes(): number {
    return this.stream.bytesWritten ?? 0;
  }

  get takenBytes(): number {
    return takenBytesOf(this.stream);
  }

  hasMoved(): boolean {
    const { receivedBytes, receivedBefore } = this;
    this.receivedBefore = receivedBytes;
    return receivedBytes > receivedBefore;
  }

  protected get isOpen(): boolean {
    return !this.isClosing && this.socket.readyState === this.socket.OPEN;
  }

  get isPaused(): boolean {
    return this.socket.isPaused;
  }

  handle(handlers: ConnectionHandlers & PieceHandler): void {
    this.handlers = handlers;
    if (handlers.pieces !== undefined) this.socket.binaryType = 'fragments';
    this.socket.on('message', (data: RawData, isBinary: boolean) => {
      this.unreadBytes = 0;
      this.wholeBytes = this.receivedBytes;
      if (this.isClosing) return;
      if (!isBinary && !this.takesText) return this.close(TEXT_FRAME, CLOSE.textFrame);
      if (!Array.isArray(data)) return handlers.frame(plainBytes(data as Buffer));
      const pieces = (data as Buffer[]).map(plainBytes);
      if (pieces.length === 1) handlers.frame(pieces[0]!);
      else handlers.pieces!(pieces);
    });
    this.socket.on('ping', () => handlers.alive?.());
    // An error is always followed by 'close', and ws has already chosen the close code.
    this.socket.on('error', () => {});
    this.socket.once('close', (code: number, reason: Buffer) => {
      const why = this.isLost ? NO_ANSWER : reason.toString() || 'the connection was closed';
      handlers.closed(`${why} (${code})`);
    });
  }

  send(chunks: readonly Uint8Array[]): boolean {
    if (!this.isOpen) return true;
    this.cork();
    const writes = this.write(chunks);
    this.sends += writes;
    this.sendsWhileBackedUp = this.isBackedUp ? this.sendsWhileBackedUp + writes : 0;
    if (this.bufferedBytes > HIGH_MARK_BYTES || this.hasTooManyFrames) this.isCongested = true;
    return !this.isCongested;
  }

  /**
   * Sends the chunks as one WebSocket message, and returns the number of WebSocket frames that it
   * took.
   */
  protected write(chunks: readonly Uint8Array[]): number {
    const fragments = toFragments(chunks);
    const last = fragments.length - 1;
    for (const [at, fragment] of fragments.entries()) {
      this.socket.send(fragment, { binary: true, fin: at === last }, this.written);
    }
    return fragments.length;
  }

  /**
   * Sets this connection's size limit for incoming messages. The `ws` library has one limit for all
   * connections, so this class counts the bytes of each incoming message itself. Pass Infinity to
   * stop counting.
   */
  limitFrames(bytesMax: number): void {
    this.stream.off('data', this.count);
    this.frameBytesMax = bytesMax;
    if (bytesMax < Infinity) this.stream.on('data', this.count);
  }

  pause(): void {
    this.socket.pause();
  }

  resume(): void {
    this.socket.resume();
  }

  close(reason: string, code: number = CLOSE.normal): void {
    if (this.isClosing) return;
    this.isClosing = true;
    this.uncork();
    this.socket.close(code, cutToBytes(reason, REASON_BYTES_MAX));
    // Resume reading, or the peer's close frame would never be seen.
    this.socket.resume();
  }

  /** Terminates the connection. Called when the peer does not respond to pings. */
  giveUp(): void {
    this.isLost = true;
    this.socket.terminate();
  }

  private afterWrite(): void {
    this.writes += 1;
    if (!this.isClosing) this.handlers?.written?.();
    if (!this.isCongested || this.isClosing) return;
    if (this.bufferedBytes > LOW_MARK_BYTES || this.isBackedUp) return;
    this.isCongested = false;
    this.handlers?.drained?.();
  }

  private cork(): void {
    if (this.isCorked) return;
    this.isCorked = true;
    this.stream.cork();
    atEndOfTurn(() => this.uncork());
  }

  uncork(): void {
    if (!this.isCorked) return;
    this.isCorked = false;
    this.sendsOfEarlierTicks = this.sends;
    this.stream.uncork();
  }
}

/**
 * Turns the chunks of one message into WebSocket fragments. Each large chunk becomes its own
 * fragment, which avoids a copy. Adjacent small chunks are joined, because the receiver has to
 * reassemble the fragments and accepts only a limited number of them.
 */
export function toFragments(chunks: readonly Uint8Array[]): Uint8Array[] {
  if (chunks.length === 1) return [chunks[0]!];
  const fragments: Uint8Array[] = [];
  let small: Uint8Array[] = [];
  let smallBytes = 0;
  const flush = (): void => {
    if (small.length > 0) fragments.push(small.length === 1 ? small[0]! : Buffer.concat(small));
    small = [];
    smallBytes = 0;
  };
  for (const chunk of joinAdjacentChunks(chunks)) {
    if (chunk.length >= FRAGMENT_BYTES_MIN) {
      flush();
      fragments.push(chunk);
      continue;
    }
    small.push(chunk);
    smallBytes += chunk.length;
    if (smallBytes >= FRAGMENT_BYTES_MIN) flush();
  }
  flush();
  return fragments;
}

function cutToBytes(text: string, bytesMax: number): string {
  const bytes = Buffer.from(text);
  // Leave 3 bytes free. If the cut splits a character, decoding adds a replacement character, which
  // takes 3 bytes.
  return bytes.length <= bytesMax ? text : bytes.subarray(0, bytesMax - 3).toString();
}
