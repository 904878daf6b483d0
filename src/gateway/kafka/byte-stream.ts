/**
 * Converts between WebSocket messages and the Kafka protocol frames that a session needs. The
 * messages form a byte stream, so one message may contain part of a frame or several frames. Large
 * responses are split into several messages.
 */
import { splitChunks } from '../../base/bytes.ts';
import { FrameAssembler, frameHeader, FrameTooLong } from '../../base/frame-assembler.ts';
import type { FrameBudget } from '../memory/frame-budget.ts';
import { FrameWatch } from '../memory/frame-watch.ts';
import type { Clock } from '../../platform/clock.ts';
import type { ConnectionGuard } from '../../platform/connection-guard.ts';
import type { Address, ConnectionHandlers } from '../../platform/network.ts';
import { MESSAGE_BYTES_MAX } from '../../protocol/kafka/web-socket-constants.ts';
import { CLOSE } from '../../protocol/websocket-close-codes.ts';
import type { SessionConnection } from '../session-connection-type.ts';

export interface ByteStreamLimits {
  readonly frameBytesMax: number;
  /**
   * The receive timeout for an incomplete frame. It restarts if at least `PROGRESS_BYTES_MIN` bytes
   * of the frame arrived during this time.
   */
  readonly frameMsMax: number;
  /**
   * The memory budget for incoming frames, which is shared with the other Kafka client connections.
   */
  readonly frameBudget: FrameBudget;
}

export class ByteStream implements SessionConnection {
  private readonly messages: SessionConnection;
  private readonly guard: ConnectionGuard;
  private readonly assembler: FrameAssembler;
  private readonly watch: FrameWatch;
  private readonly frameBytesMax: number;
  private handlers: ConnectionHandlers | undefined;
  private isPaused = false;
  private isDelivering = false;
  /** False once the stream is closed, or discards its input. */
  private takesInput = true;
  /**
   * Why the WebSocket has closed, until the session is told. A paused session gets the remaining
   * frames first, because a producer with acks=0 closes as soon as it has sent them.
   */
  private closeReason: string | undefined;
  /**
   * False while this connection has to wait for memory, because large frames on other connections
   * have used up the shared memory budget.
   */
  private hasRoom = true;

  constructor(
    messages: SessionConnection,
    clock: Clock,
    limits: ByteStreamLimits,
    guard: ConnectionGuard,
  ) {
    this.guard = guard;
    this.messages = messages;
    this.frameBytesMax = limits.frameBytesMax;
    this.assembler = new FrameAssembler(limits.frameBytesMax);
    this.watch = new FrameWatch(
      { frameMsMax: limits.frameMsMax, room: limits.frameBudget },
      {
        assembler: this.assembler,
        setTimer: (afterMs, fire) => {
          const timer = clock.setTimer(afterMs, guard.wrap(fire));
          return () => timer.cancel();
        },
        stuck: guard.wrap((reason) => this.reject(new Error(reason), CLOSE.policy)),
        goOn: () => this.goOn(),
      },
    );
  }

  get remote(): Address {
    return this.messages.remote;
  }

  get certifiedName(): string | undefined {
    return this.messages.certifiedName;
  }

  get isEncrypted(): boolean | undefined {
    return this.messages.isEncrypted;
  }

  get isLost(): boolean | undefined {
    return this.messages.isLost;
  }

  get bufferedBytes(): number {
    return this.messages.bufferedBytes;
  }

  get takenBytes(): number | undefined {
    return this.messages.takenBytes;
  }

  get isReceivingFrame(): boolean {
    return this.watch.isReceiving;
  }

  handle(handlers: ConnectionHandlers): void {
    this.handlers = handlers;
    this.messages.handle(
      this.guard.handlers({
        frame: (message) => this.received(message),
        closed: (reason) => {
          this.closeReason = reason;
          this.deliver();
        },
        drained: () => handlers.drained?.(),
        written: () => handlers.written?.(),
      }),
    );
  }

  send(chunks: readonly Uint8Array[]): boolean {
    const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    return this.sendSplit([frameHeader(bytes), ...chunks]);
  }

  sendPart(part: Uint8Array, at: number, frameBytes: number): void {
    this.sendSplit(at === 0 ? [frameHeader(frameBytes), part] : [part]);
    this.messages.uncork?.();
  }

  private sendSplit(chunks: readonly Uint8Array[]): boolean {
    let hasRoom = true;
    for (const message of splitChunks(chunks, MESSAGE_BYTES_MAX)) {
      hasRoom = this.messages.send(message) && hasRoom;
    }
    return hasRoom;
  }

  limitFrames(bytesMax: number): void {
    this.assembler.frameBytesMax = Math.min(bytesMax, this.frameBytesMax);
  }

  pause(): void {
    this.isPaused = true;
    this.updateFrameWatch();
    this.messages.pause();
  }

  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    this.goOn();
  }

  /** Delivers asynchronously, because no caller expects a frame to arrive inside its call. */
  private goOn(): void {
    Promise.resolve()
      .then(() => {
        this.deliver();
        this.resumeReading();
      })
      .catch(this.guard.fail);
  }

  discardInput(): void {
    this.takesInput = false;
    this.watch.ended();
    this.messages.resume();
    // Reports a close that arrived during a pause.
    this.goOn();
  }

  close(reason: string, code?: number): void {
    this.takesInput = false;
    this.watch.ended();
    this.messages.close(reason, code);
  }

  private received(message: Uint8Array): void {
    if (!this.takesInput) return;
    this.assembler.push(message);
    this.deliver(message.length);
  }

  private deliver(readBytes = 0): void {
    if (this.isDelivering) return;
    this.isDelivering = true;
    try {
      while (!this.isPaused && this.takesInput) {
        const frame = this.watch.next();
        if (frame === undefined) break;
        this.handlers!.frame(frame);
      }
    } catch (error) {
      if (!(error instanceof FrameTooLong)) throw error;
      this.reject(error, CLOSE.tooBig);
    } finally {
      this.isDelivering = false;
    }
    this.reportClose();
    this.updateFrameWatch(readBytes);
  }

  private reportClose(): void {
    const { closeReason } = this;
    if (closeReason === undefined || ((this.isPaused || this.watch.isRestoring) && this.takesInput))
      return;
    this.closeReason = undefined;
    this.takesInput = false;
    this.watch.ended();
    this.handlers!.closed(closeReason);
  }

  private updateFrameWatch(readBytes = 0): void {
    if (!this.takesInput) return;
    this.hasRoom = this.watch.update(!this.isPaused, readBytes);
    if (!this.hasRoom) this.messages.pause();
  }

  private resumeReading(): void {
    if (this.isPaused || !this.takesInput) return;
    this.updateFrameWatch();
    if (this.hasRoom) this.messages.resume();
  }

  private reject(why: Error, code: number): void {
    this.handlers?.refused?.(why);
    this.close(why.message, code);
  }
}
