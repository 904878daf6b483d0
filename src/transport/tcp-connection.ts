import type { Socket } from 'node:net';
import { FrameAssembler, frameHeader } from '../base/frame-assembler.ts';
import type { FrameBudget } from '../gateway/memory/frame-budget.ts';
import type { ReadTurns } from '../base/read-turns.ts';
import { FrameWatch } from '../gateway/memory/frame-watch.ts';
import { invariant } from '../base/invariant.ts';
import { takenBytesOf, type WritingSocket } from '../base/socket-write-progress.ts';
import {
  NO_ANSWER,
  type Address,
  type Connection,
  type ConnectionHandlers,
} from '../platform/network.ts';
import { coalesce } from './coalesce-chunks.ts';
import type { ReadTarget } from './read-target.ts';
import { plainBytes } from '../base/bytes.ts';
import { resetSocket } from './socket-reset.ts';

/** The identity proved by the peer's certificate. */
export type CertifiedIdentity = Pick<Connection, 'certifiedName' | 'isFor'>;

export interface TcpConnectionOptions extends CertifiedIdentity {
  /** The limit for frames from the other side. */
  readonly frameBytesMax: number;
  /** The size limit for outgoing frames. Defaults to the limit for incoming frames. */
  readonly sentFrameBytesMax?: number;
  /**
   * The timeout for receiving the rest of a partly received frame. The timer restarts if at least
   * `PROGRESS_BYTES_MIN` bytes (gateway/memory/frame-watch.ts) arrived during that time. Default:
   * no timeout.
   */
  readonly frameMsMax?: number;
  /**
   * A memory limit for large incoming frames, shared by several connections. It applies only if
   * `frameMsMax` is set.
   */
  readonly frameBudget?: FrameBudget;
  readonly readTurns?: ReadTurns;
  /** At or above this many buffered bytes, `send` returns false. */
  readonly highMarkBytes: number;
  /** `drained` is called when the buffer has fallen to this size. */
  readonly lowMarkBytes: number;
}

/**
 * How long a closing connection has to send its remaining frames before the socket is destroyed.
 */
const LINGER_MS = 1000;

/**
 * Sends and receives frames over a socket. Everything sent during one turn of the event loop leaves
 * in one writev at its end. The socket is paused until `handle` is called, so no frame is lost or
 * delivered early.
 */
export class TcpConnection implements Connection {
  readonly remote: Address;
  private handlers: ConnectionHandlers | undefined;
  private unsent: Uint8Array[] = [];
  private unsentBytes = 0;
  private isFlushDue = false;
  private wantsDrained = false;
  private isPaused = false;
  private isDelivering = false;
  /** False once the connection is closed, or discards its input. */
  private takesInput = true;
  /** False while large frames on other connections use all of the shared frame memory. */
  private hasFrameBudget = true;
  /** Why the connection was closed, or undefined while it is open. */
  isLost = false;
  private closeReason: string | undefined;
  private errorReason: string | undefined;
  private hasPeerClosed = false;
  private isAwaitingTurn = false;
  private readonly takeTurn = (): void => {
    this.isAwaitingTurn = false;
    this.resumeReading();
  };

  private readonly socket: Socket;
  private readonly options: TcpConnectionOptions;
  private readonly assembler: FrameAssembler;
  private readonly watch: FrameWatch | undefined;

  /**
   * Pass `reads` if the socket was set up to read directly into preallocated buffers
   * (read-target.ts). Without `reads`, the connection uses the socket's 'data' events.
   */
  constructor(socket: Socket, options: TcpConnectionOptions, reads?: ReadTarget) {
    this.socket = socket;
    this.options = options;
    this.assembler = new FrameAssembler(options.frameBytesMax, (bytes) =>
      // The buffer is overwritten immediately, so it need not be zeroed.
      plainBytes(Buffer.allocUnsafeSlow(bytes)),
    );
    this.watch = this.watchFrames(options);
    this.remote = { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 };
    socket.pause();
    if (reads === undefined) socket.on('data', (piece: Buffer) => this.received(plainBytes(piece)));
    else
      reads.readBy({
        room: () => (this.takesInput ? this.assembler.room() : undefined),
        filled: (count) => this.filled(count),
        received: (piece) => this.received(piece),
      });
    socket.on('end', () => this.peerClosed());
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.isLost = error.code === 'ETIMEDOUT';
      this.errorReason = reasonOf(error);
    });
    socket.on('close', () => {
      if (!this.hasPeerClosed) this.ended(this.errorReason ?? 'the connection is lost');
    });
  }

  get certifiedName(): string | undefined {
    return this.options.certifiedName;
  }

  get isFor(): Connection['isFor'] {
    return this.options.isFor;
  }

  get isEncrypted(): boolean {
    return 'encrypted' in this.socket;
  }

  get bufferedBytes(): number {
    return this.unsentBytes + this.socket.writableLength;
  }

  get takenBytes(): number {
    return takenBytesOf(this.socket as WritingSocket);
  }

  get isReceivingFrame(): boolean {
    return this.watch?.isReceiving === true;
  }

  handle(handlers: ConnectionHandlers): void {
    const isTakenOver = this.handlers !== undefined;
    this.handlers = handlers;
    if (isTakenOver) return;
    const { closeReason } = this;
    if (closeReason !== undefined) queueMicrotask(() => handlers.closed(closeReason));
    else this.resumeReading();
  }

  send(chunks: readonly Uint8Array[]): boolean {
    if (this.closeReason !== undefined) return false;
    let bytes = 0;
    for (const chunk of chunks) bytes += chunk.length;
    invariant(bytes <= this.sentFrameBytesMax, 'a frame is within the size limit of the peer');
    const header = frameHeader(bytes);
    this.unsent.push(header, ...chunks);
    this.unsentBytes += header.length + bytes;
    if (!this.isFlushDue) {
      this.isFlushDue = true;
      setImmediate(() => this.flush());
    }
    const buffered = this.bufferedBytes;
    if (buffered < this.options.highMarkBytes) return true;
    this.wantsDrained = true;
    if (buffered > this.bufferedBytesMax) this.abort('the peer is reading too slowly');
    return false;
  }

  sendPart(part: Uint8Array, at: number, frameBytes: number): void {
    if (this.closeReason !== undefined) return;
    if (at === 0) this.unsent.push(frameHeader(frameBytes));
    this.unsent.push(part);
    this.flush();
  }

  limitFrames(bytesMax: number): void {
    this.assembler.frameBytesMax = Math.min(bytesMax, this.options.frameBytesMax);
  }

  pause(): void {
    this.isPaused = true;
    this.updateFrameWatch();
    this.socket.pause();
  }

  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    this.goOn();
  }

  discardInput(): void {
    this.takesInput = false;
    this.isPaused = false;
    this.watch?.ended();
    this.socket.resume();
    // Reports a close that arrived during a pause.
    this.goOn();
  }

  /** Delivers asynchronously, because no caller expects a frame to arrive inside its call. */
  private goOn(): void {
    queueMicrotask(() => {
      this.deliver();
      this.resumeReading();
    });
  }

  /**
   * Closes the connection gracefully. The peer has `LINGER_MS` to read any buffered data before the
   * socket is destroyed.
   */
  close(reason: string): void {
    if (this.closeReason !== undefined) return;
    this.flush();
    this.socket.end();
    // Keep reading and discard the data, because the socket detects that the peer has closed only
    // after all incoming data has been read.
    this.socket.resume();
    this.ended(reason);
  }

  closeWithReset(reason: string): void {
    if (this.closeReason !== undefined) return;
    resetSocket(this.socket);
    this.ended(reason);
  }

  /**
   * The hard limit on buffered bytes. If the caller keeps sending after `send` has returned false,
   * the connection is closed at this limit.
   */
  private get bufferedBytesMax(): number {
    return this.options.highMarkBytes + 2 * this.sentFrameBytesMax;
  }

  private get sentFrameBytesMax(): number {
    return this.options.sentFrameBytesMax ?? this.options.frameBytesMax;
  }

  private received(piece: Uint8Array): void {
    if (!this.takesInput) return;
    this.assembler.push(piece);
    this.afterRead(piece.length);
  }

  private filled(count: number): void {
    if (!this.takesInput) return;
    this.assembler.filled(count);
    this.afterRead(count);
  }

  private afterRead(bytes: number): void {
    if (this.options.readTurns?.mustWaitAfter(bytes, this.takeTurn)) {
      this.isAwaitingTurn = true;
      this.socket.pause();
    }
    this.handlers?.alive?.();
    this.deliver();
    this.updateFrameWatch(bytes);
  }

  private watchFrames({ frameMsMax, frameBudget }: TcpConnectionOptions): FrameWatch | undefined {
    if (frameMsMax === undefined) return undefined;
    return new FrameWatch(
      { frameMsMax, room: frameBudget },
      {
        assembler: this.assembler,
        setTimer: (afterMs, fire) => {
          const timer = setTimeout(fire, afterMs);
          return () => clearTimeout(timer);
        },
        stuck: (reason) => this.refuse(new Error(reason)),
        goOn: () => this.goOn(),
      },
    );
  }

  private updateFrameWatch(readBytes = 0): void {
    if (this.watch === undefined || !this.takesInput) return;
    this.hasFrameBudget = this.watch.update(!this.isPaused, readBytes);
    if (!this.hasFrameBudget) this.socket.pause();
  }

  private resumeReading(): void {
    if (this.isPaused || this.handlers === undefined) return;
    this.updateFrameWatch();
    if (this.hasFrameBudget && !this.isAwaitingTurn) this.socket.resume();
  }

  private deliver(): void {
    if (this.isDelivering) return;
    this.isDelivering = true;
    try {
      while (!this.isPaused && this.takesInput) {
        const frame = this.nextFrame();
        if (frame === undefined) break;
        this.handlers!.frame(frame);
      }
    } finally {
      this.isDelivering = false;
    }
    if (this.hasPeerClosed && !this.isPaused && !this.watch?.isRestoring)
      this.ended('the peer closed the connection');
  }

  /**
   * A TLS socket reports its end even while it is paused. The connection then stays open until it is
   * resumed, because a producer with acks=0 closes as soon as it has sent its last request.
   */
  private peerClosed(): void {
    this.hasPeerClosed = true;
    this.deliver();
  }

  private nextFrame(): Uint8Array | undefined {
    try {
      return (this.watch ?? this.assembler).next();
    } catch (error) {
      this.refuse(error as Error);
      return undefined;
    }
  }

  private flush(): void {
    this.isFlushDue = false;
    if (this.unsent.length === 0 || this.closeReason !== undefined) return;
    const { socket } = this;
    const chunks = coalesce(this.unsent, socket.writableLength === 0);
    this.unsent = [];
    this.unsentBytes = 0;
    const last = chunks.pop()!;
    if (chunks.length === 0) return void socket.write(last, this.written);
    socket.cork();
    for (const chunk of chunks) socket.write(chunk);
    socket.write(last, this.written);
    socket.uncork();
  }

  private readonly written = (): void => {
    if (this.closeReason !== undefined) return;
    this.handlers?.written?.();
    if (!this.wantsDrained) return;
    if (this.bufferedBytes > this.options.lowMarkBytes) return;
    this.wantsDrained = false;
    this.handlers?.drained?.();
  };

  private refuse(why: Error): void {
    this.handlers?.refused?.(why);
    this.abort(why.message);
  }

  private abort(reason: string): void {
    this.ended(reason);
    this.socket.destroy();
  }

  private ended(reason: string): void {
    if (this.closeReason !== undefined) return;
    this.closeReason = reason;
    this.takesInput = false;
    this.watch?.ended();
    this.unsent = [];
    this.unsentBytes = 0;
    // Always notify asynchronously, because this may be called from inside `send`.
    queueMicrotask(() => this.handlers?.closed(reason));
    if (this.socket.destroyed) return;
    const linger = setTimeout(() => this.socket.destroy(), LINGER_MS);
    this.socket.once('close', () => clearTimeout(linger));
  }
}

function reasonOf(error: NodeJS.ErrnoException): string {
  if (error.code === 'ECONNRESET' || error.code === 'EPIPE') return 'the peer reset the connection';
  if (error.code === 'ETIMEDOUT') return NO_ANSWER;
  return error.message;
}
