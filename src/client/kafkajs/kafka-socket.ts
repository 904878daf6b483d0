/**
 * Implements the part of net.Socket that kafkajs uses, over a WebSocket: a byte stream in each
 * direction, and the lifecycle events. Message boundaries have no meaning.
 *
 *   connecting -> open -> ended
 *
 * `end` is emitted when the broker closes the connection cleanly. `error` is emitted when the
 * broker is unreachable or rejects the connection, or the connection is lost or ended before it is
 * open. Both are followed by `close`.
 */
import { MESSAGE_BYTES_MAX } from '../../protocol/kafka/web-socket-constants.ts';
import type { StandardWebSocket } from '../browser/browser-socket.ts';
import { dial, type Dialed, type OpenSocket } from './dial.ts';

/** Above this many buffered bytes, `write` returns false. */
const HIGH_MARK_BYTES = 8 * 1024 * 1024;
/**
 * `drain` is emitted when the buffer falls to this size. WebSockets have no drain event, so the
 * buffer is polled.
 */
const LOW_MARK_BYTES = HIGH_MARK_BYTES / 2;
const DRAIN_CHECK_MS = 20;
const NORMAL_CLOSE_CODES: readonly number[] = [1000, 1001, 1005];
/** The connection ended without a close frame. */
const LOST = 1006;

export interface SocketEvents {
  connect: [];
  data: [bytes: Uint8Array];
  drain: [];
  end: [];
  error: [error: SocketError];
  timeout: [];
  close: [hadError: boolean];
}

/** An error that has a `code` property, like the errors that net.Socket emits. */
export class SocketError extends Error {
  override readonly name = 'SocketError';
  readonly code: 'ECONNREFUSED' | 'ECONNRESET' | 'EPROTO' | 'EPIPE';

  constructor(code: SocketError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

export interface KafkaSocketOptions {
  readonly urls: readonly string[];
  /** The index of the URL that is tried first. */
  readonly first: number;
  readonly open: OpenSocket;
  /** Called with the index of the URL that responded. */
  readonly opened: (at: number) => void;
  /** Converts a received message to the Buffer that kafkajs expects. */
  readonly toBuffer: (data: unknown) => Uint8Array | undefined;
}

type Listener<Name extends keyof SocketEvents> = (...args: SocketEvents[Name]) => void;

export class KafkaSocket {
  private readonly options: KafkaSocketOptions;
  private readonly listeners = new Map<string, Set<(...args: never[]) => void>>();
  private readonly giveUp: () => void;
  private socket: StandardWebSocket | undefined;
  private early: Uint8Array[] = [];
  private isEnded = false;
  private error: SocketError | undefined;
  private drainCheck: ReturnType<typeof setTimeout> | undefined;
  private silence: ReturnType<typeof setTimeout> | undefined;
  private silenceMs = 0;

  constructor(options: KafkaSocketOptions) {
    this.options = options;
    this.giveUp = dial(options.open, options, {
      opened: (dialed) => this.opened(dialed),
      failed: (sentence) => this.fail(new SocketError('ECONNREFUSED', `${sentence}.`)),
    });
  }

  on<Name extends keyof SocketEvents>(name: Name, listener: Listener<Name>): this {
    const listeners = this.listeners.get(name) ?? new Set();
    this.listeners.set(name, listeners.add(listener as (...args: never[]) => void));
    return this;
  }

  once<Name extends keyof SocketEvents>(name: Name, listener: Listener<Name>): this {
    const once: Listener<Name> = (...args) => {
      this.off(name, once);
      listener(...args);
    };
    return this.on(name, once);
  }

  off<Name extends keyof SocketEvents>(name: Name, listener: Listener<Name>): this {
    this.listeners.get(name)?.delete(listener as (...args: never[]) => void);
    return this;
  }

  /**
   * Queues the bytes for sending. The caller must not modify them afterward. As in `net.Socket`, a
   * result of false means that the caller should wait for `drain` before it writes more.
   */
  write(bytes: Uint8Array): boolean {
    if (this.isEnded) {
      this.fail(new SocketError('EPIPE', 'This socket is already closed.'));
      return false;
    }
    this.resetIdleTimer();
    if (this.socket === undefined) this.early.push(bytes);
    else this.send(bytes);
    return this.isBelowHighMark();
  }

  /** Closes the connection. Bytes that were already written are still sent. */
  end(): this {
    return this.finish();
  }

  destroy(error?: SocketError): this {
    if (error !== undefined) this.error = error;
    return this.finish();
  }

  /** Emits `timeout` after `afterMs` without traffic in either direction. 0 disables it. */
  setTimeout(afterMs: number, listener?: () => void): this {
    if (listener !== undefined) this.once('timeout', listener);
    this.silenceMs = afterMs;
    this.resetIdleTimer();
    return this;
  }

  /** Does nothing, because the broker sends pings. */
  setKeepAlive(): this {
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  private opened({ socket, at }: Dialed): void {
    this.socket = socket;
    this.options.opened(at);
    socket.binaryType = 'arraybuffer';
    socket.addEventListener('message', ({ data }) => {
      const bytes = this.options.toBuffer(data);
      if (bytes === undefined || this.isEnded) return;
      this.resetIdleTimer();
      this.emit('data', bytes);
    });
    socket.addEventListener('close', ({ code, reason }) => this.closed(code, reason));
    for (const bytes of this.early.splice(0)) this.send(bytes);
    this.emit('connect');
  }

  private send(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; at += MESSAGE_BYTES_MAX) {
      const piece = bytes.subarray(at, at + MESSAGE_BYTES_MAX);
      this.socket!.send(piece as Uint8Array<ArrayBuffer>);
    }
  }

  private isBelowHighMark(): boolean {
    const early = this.early.reduce((sum, { length }) => sum + length, 0);
    if (early + (this.socket?.bufferedAmount ?? 0) <= HIGH_MARK_BYTES) return true;
    this.watchDrain();
    return false;
  }

  private watchDrain(): void {
    this.drainCheck ??= setTimeout(() => {
      this.drainCheck = undefined;
      if (this.isEnded) return;
      const isDrained = this.socket !== undefined && this.socket.bufferedAmount <= LOW_MARK_BYTES;
      if (isDrained) this.emit('drain');
      else this.watchDrain();
    }, DRAIN_CHECK_MS);
  }

  private resetIdleTimer(): void {
    clearTimeout(this.silence);
    if (this.silenceMs === 0 || this.isEnded) return;
    this.silence = setTimeout(() => this.emit('timeout'), this.silenceMs);
  }

  private closed(code: number, reason: string): void {
    if (!this.isEnded && NORMAL_CLOSE_CODES.includes(code)) this.emit('end');
    else if (!this.isEnded) this.error = closeError(code, reason);
    this.over();
  }

  private fail(error: SocketError): void {
    this.error = error;
    this.over();
  }

  /** Closes the connection from the client's side. */
  private finish(): this {
    if (this.isEnded) return this;
    if (this.socket !== undefined) {
      this.stop();
      this.socket.close();
      return this;
    }
    this.giveUp();
    // Without an error, kafkajs waits for its connection timeout, and then ends its next socket too.
    this.error ??= new SocketError('ECONNRESET', 'The socket was closed while it was connecting.');
    this.over();
    return this;
  }

  private over(): void {
    this.stop();
    const { error } = this;
    this.error = undefined;
    if (error !== undefined) this.emit('error', error);
    this.emit('close', error !== undefined);
  }

  private stop(): void {
    this.isEnded = true;
    this.early = [];
    clearTimeout(this.drainCheck);
    clearTimeout(this.silence);
  }

  private emit<Name extends keyof SocketEvents>(name: Name, ...args: SocketEvents[Name]): void {
    for (const listener of [...(this.listeners.get(name) ?? [])]) listener(...(args as never[]));
  }
}

/** The reason in a close frame is the broker's error message. */
function closeError(code: number, reason: string): SocketError {
  if (code === LOST) return new SocketError('ECONNRESET', 'The connection was lost.');
  return new SocketError('EPROTO', `The broker closed the connection: ${reason} (${code})`);
}
