/**
 * A `ws` socket as a platform Connection: one binary message is one frame. Both ends use it, the door and our Node
 * client. Not pure: it holds the real socket.
 */
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { RawData, WebSocket } from 'ws';
import { joinNeighbours } from '../../base/join-neighbours.ts';
import { plainBytes } from '../../base/plain-bytes.ts';
import { takenBytesOf, type WritingSocket } from '../../base/taken-bytes.ts';
import {
  NO_ANSWER,
  type Address,
  type Connection,
  type ConnectionHandlers,
} from '../../platform/network.ts';
import { CLOSE } from '../close-codes.ts';

const KIB = 1024;
/** `send` returns false from here on, until the buffer has fallen to the low mark. */
const HIGH_MARK_BYTES = 8 * 1024 * KIB;
const LOW_MARK_BYTES = HIGH_MARK_BYTES / 2;
/**
 * The same marks for the number of frames that wait. A small frame and its header are cut from blocks of 8 KiB that all
 * connections share, and a receipt of 20 bytes keeps its whole block alive.
 */
const HIGH_MARK_FRAMES = HIGH_MARK_BYTES / (8 * KIB);
const LOW_MARK_FRAMES = HIGH_MARK_FRAMES / 2;
/**
 * Below this a batch is copied into its frame. One of 16 KiB, which many subscribers get, took about a quarter less CPU as
 * a fragment of its own, in a trial on a noisy machine.
 */
export const FRAGMENT_BYTES_MIN = 16 * KIB;
/** A socket may hand over so much at once. */
const READ_BYTES_MAX = 64 * KIB;
const TEXT_FRAME = 'this protocol has no text frames; send binary frames';
/** A close frame has room for 125 bytes, 2 of them for the code. */
const REASON_BYTES_MAX = 123;

/** For receivers that handle the pieces of a message faster than the whole. */
export interface PieceHandler {
  /** Instead of `frame`, when the message came in none or several pieces. */
  pieces?(pieces: readonly Uint8Array[]): void;
}

/** A socket, which counts its bytes, or a stream that stands for one in a test. */
type CountingStream = Duplex & Partial<Pick<Socket, 'bytesRead' | 'bytesWritten'>> & WritingSocket;

export class WsConnection implements Connection {
  readonly remote: Address;
  readonly certifiedName: string | undefined;
  private readonly socket: WebSocket;
  /** Below the WebSocket; corked, so that what one turn of the event loop sends leaves in one system call. */
  protected readonly stream: CountingStream;
  /** Frames that have left the buffer, so far. */
  writes = 0;
  /** `receivedBytes` when the last whole message was there. What came since then is a part of the next. */
  wholeBytes = 0;
  private sends = 0;
  private sendsOfEarlierTurns = 0;
  private sendsWhileBackedUp = 0;
  private receivedBefore = 0;
  private isCorked = false;
  private isCongested = false;
  private isClosing = false;
  private isLost = false;
  private handlers: ConnectionHandlers | undefined;
  protected readonly written = (): void => this.afterWrite();
  private frameBytesMax = Infinity;
  /** Since the last message. */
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

  get bufferedBytes(): number {
    return this.socket.bufferedAmount;
  }

  get isBackedUp(): boolean {
    return this.waitingFrames > LOW_MARK_FRAMES;
  }

  /** Thousands of subscriptions may push in one turn, before `isBackedUp` stops them. Answers keep their room beside those. */
  private get hasTooManyFrames(): boolean {
    return (
      this.waitingFrames > HIGH_MARK_FRAMES &&
      this.sendsWhileBackedUp > HIGH_MARK_FRAMES - LOW_MARK_FRAMES
    );
  }

  /** Without those of this turn: they share their blocks, and the client has had no chance to read them. */
  private get waitingFrames(): number {
    return this.sendsOfEarlierTurns - this.writes;
  }

  /** Parts of messages included, and what `takenBytes` and `givenBytes` count, too. */
  get receivedBytes(): number {
    return this.stream.bytesRead ?? 0;
  }

  /** What is still in the buffer counts. */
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
      if (!isBinary) return this.close(TEXT_FRAME, CLOSE.textFrame);
      if (!Array.isArray(data)) return handlers.frame(plainBytes(data as Buffer));
      const pieces = (data as Buffer[]).map(plainBytes);
      if (pieces.length === 1) handlers.frame(pieces[0]!);
      else handlers.pieces!(pieces);
    });
    this.socket.on('ping', () => handlers.alive?.());
    // An error is always followed by 'close'; ws has chosen the close code already.
    this.socket.on('error', () => {});
    this.socket.once('close', (code: number, reason: Buffer) => {
      const why = this.isLost ? NO_ANSWER : reason.toString() || 'the connection was closed';
      handlers.closed(`${why} (${code})`);
    });
  }

  send(chunks: readonly Uint8Array[]): boolean {
    if (this.isClosing || this.socket.readyState !== this.socket.OPEN) return true;
    this.cork();
    const writes = this.write(chunks);
    this.sends += writes;
    this.sendsWhileBackedUp = this.isBackedUp ? this.sendsWhileBackedUp + writes : 0;
    if (this.bufferedBytes > HIGH_MARK_BYTES || this.hasTooManyFrames) this.isCongested = true;
    return !this.isCongested;
  }

  /** Returns the number of WebSocket frames. */
  protected write(chunks: readonly Uint8Array[]): number {
    const fragments = toFragments(chunks);
    const last = fragments.length - 1;
    for (const [at, fragment] of fragments.entries()) {
      this.socket.send(fragment, { binary: true, fin: at === last }, this.written);
    }
    return fragments.length;
  }

  /** `ws` has one limit for all connections, so what comes is counted until a message is there. Infinity: no more. */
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
    // The other side's close frame cannot be seen while nothing is read.
    this.socket.resume();
  }

  /** The other side answers no pings. */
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
    setImmediate(() => this.uncork());
  }

  private uncork(): void {
    if (!this.isCorked) return;
    this.isCorked = false;
    this.sendsOfEarlierTurns = this.sends;
    this.stream.uncork();
  }
}

/**
 * WebSocket can send a message in pieces, so large chunks go out as they are. Small ones are joined with their
 * neighbours: the receiver puts the pieces together again, and bounds their number.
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
  for (const chunk of joinNeighbours(chunks)) {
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
  // Cutting inside a character leaves a replacement character, 3 bytes long.
  return bytes.length <= bytesMax ? text : bytes.subarray(0, bytesMax - 3).toString();
}
