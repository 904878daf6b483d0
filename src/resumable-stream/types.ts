/** The public types. Apart from the options for Flotilla, they match the npm package `resumable-stream`. */
import type { Duration } from '../model/duration.ts';

export interface CreateResumableStreamContextOptions {
  /**
   * Keeps a serverless function alive until a stream is fully written. Pass null in a long-running
   * server.
   */
  waitUntil: ((promise: Promise<unknown>) => void) | null;
  /** A stream's name on the brokers is `KEY_PREFIX/STREAM_ID`. Default: `resumable-stream`. */
  keyPrefix?: string | undefined;
  /** HTTP or WebSocket URLs. Default: `FLOTILLA_BROKERS`, or else the ports of `flotilla dev`. */
  brokers?: readonly string[] | undefined;
  /** Returns the bearer token, and is called for every request. Default: `FLOTILLA_TOKEN`. */
  getToken?: (() => string | Promise<string>) | undefined;
  /**
   * Generates the rest of a stream whose writer has died. `text` is everything that was written so
   * far. Without this option, readers of such a stream fail with `WRITER_LOST`.
   */
  continueStream?: ((streamId: string, text: string) => ReadableStream<string>) | undefined;
  /**
   * How long readers wait for a chunk or a heartbeat before they assume that the stream's writer
   * has died. Applies to the streams that this context writes. Default: 15000.
   */
  writerTimeoutMs?: Duration | undefined;
  /** How long a stream is kept after its last use, in seconds or as a duration. Default: 86400. */
  ttlSeconds?: Duration | undefined;
  /** How long a request is retried while no broker can serve it. Default: 30000. */
  retryTimeoutMs?: Duration | undefined;
  /** Receives the errors of writers, which run in the background. Default: `console.error`. */
  onError?: ((error: unknown) => void) | undefined;
  /**
   * @deprecated Ignored. The `resumable-stream` package takes a Redis client here, but Flotilla
   * does not use Redis.
   */
  publisher?: unknown;
  /** @deprecated Ignored, because there is no Redis. */
  subscriber?: unknown;
  /**
   * @deprecated Ignored. Flotilla needs no watchdog, because its readers always learn that a stream
   * has ended.
   */
  doneWatchdogIntervalMs?: number | undefined;
}

type StartStream = (
  streamId: string,
  makeStream: () => ReadableStream<string>,
  skipCharacters?: number,
) => Promise<ReadableStream<string> | null>;

export interface ResumableStreamContext {
  /**
   * Starts the stream if it does not exist, and otherwise resumes it. Of all callers, only one runs
   * `makeStream`. Returns null if the stream has finished.
   */
  resumableStream: StartStream;
  /** Starts the stream, and replaces any earlier stream with the same ID. */
  createNewResumableStream: StartStream;
  /** Returns null if the stream has finished, and undefined if it does not exist. */
  resumeExistingStream: (
    streamId: string,
    skipCharacters?: number,
  ) => Promise<ReadableStream<string> | null | undefined>;
  /**
   * Returns true if the stream is in progress, 'DONE' if it has finished, and null if it does not
   * exist.
   */
  hasExistingStream: (streamId: string) => Promise<null | true | 'DONE'>;
}

type ErrorCode = 'UNAVAILABLE' | 'REJECTED' | 'WRITER_LOST' | 'WRITER_FENCED' | 'SOURCE_FAILED';

export class ResumableStreamError extends Error {
  override readonly name = 'ResumableStreamError';
  readonly code: ErrorCode;

  constructor(code: ErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
