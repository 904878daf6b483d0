/**
 * The API of durable streams, which the HTTP listener calls. A stream is a small named log that is
 * stored in one partition of the streams topic. Any broker accepts any call. The service checks no
 * permissions, and it validates all of its input.
 *
 * A call waits through a leader election for up to 20 seconds. Every failure is a `StreamError`.
 */

export interface StreamService {
  /** The name of the topic that stores the streams. Permissions are checked against it. */
  readonly topic: string;
  /**
   * Creates the stream, and the topic if this is the first stream. Succeeds without writing if the
   * stream already exists with the same content type, expiry and closed state.
   */
  create(request: CreateStreamRequest): Promise<CreateStreamResult>;
  /** Appends data, closes the stream, or does both atomically. Resolves after the commit. */
  append(request: AppendRequest): Promise<AppendResult>;
  delete(name: string): Promise<void>;
  /**
   * Returns the stream's metadata, which reflects every write that was acknowledged before the
   * call. Does not extend the stream's TTL.
   */
  head(name: string): Promise<StreamInfo>;
  /**
   * Reads one page of the stream. The read reflects every write that was acknowledged before the
   * call, and extends the stream's TTL.
   */
  read(request: ReadStreamRequest): Promise<StreamPage>;
  /**
   * Opens a reader for a long poll or for Server-Sent Events. It fails like `read` if the stream or
   * the position does not exist. The stream's TTL does not run out while the reader is waiting.
   */
  openReader(request: ReadStreamRequest): Promise<StreamReader>;
  /** Lists streams in the order of their names. */
  list(request: ListStreamsRequest): Promise<StreamList>;
}

/**
 * An opaque position in a stream, which the Durable Streams protocol calls an offset. The positions
 * of one stream sort as strings, and contain only digits and an underscore.
 */
export type StreamPosition = string;

export interface CreateStreamRequest {
  /**
   * The stream's name, a path of 1 to 512 bytes. It must not contain control characters, or
   * segments that are empty, `.` or `..`.
   */
  readonly name: string;
  /**
   * The stream's content type, by default `application/octet-stream`. Parameters and case are
   * ignored when content types are compared.
   */
  readonly contentType?: string | undefined;
  /**
   * The stream expires after this long without a read or write. Cannot be combined with
   * `expiresAtMs`.
   */
  readonly ttlSeconds?: number | undefined;
  /** The stream expires at this time, in milliseconds since 1970. */
  readonly expiresAtMs?: number | undefined;
  /** Creates the stream in the closed state. */
  readonly close?: boolean | undefined;
  /** The initial data. For a JSON stream, an empty array is allowed here and adds no message. */
  readonly body?: Uint8Array | undefined;
}

export interface CreateStreamResult {
  /** False if an identical stream already existed. The body was then ignored. */
  readonly isCreated: boolean;
  readonly stream: StreamInfo;
}

/** Identifies one request of an idempotent producer. */
export interface StreamProducer {
  /** The producer's id, 1 to 256 characters long. */
  readonly id: string;
  readonly epoch: number;
  readonly seq: number;
}

export interface AppendRequest {
  readonly name: string;
  /**
   * The data to append, which may be empty only if `close` is set. For a JSON stream, each element
   * of an array is one message.
   */
  readonly body: Uint8Array;
  /**
   * The content type of `body`. It is required if the body has data, and ignored if the body is
   * empty.
   */
  readonly contentType?: string | undefined;
  readonly close?: boolean | undefined;
  readonly producer?: StreamProducer | undefined;
  /**
   * The `Stream-Seq` header: a sequence value of up to 256 characters, which must sort after the
   * last one that the stream accepted.
   */
  readonly streamSeq?: string | undefined;
  /** `If-Match`: the request is rejected unless the stream ends at this position. */
  readonly ifPosition?: StreamPosition | undefined;
}

export interface AppendResult {
  /** The end of the stream after this request. */
  readonly position: StreamPosition;
  readonly isClosed: boolean;
  /**
   * True if the request succeeded without a write, because it was a producer's retry or it asked to
   * close a stream that was already closed.
   */
  readonly isDuplicate: boolean;
  /** The producer's epoch and its highest accepted sequence number, if the request had a producer. */
  readonly producer?: { readonly epoch: number; readonly seq: number } | undefined;
}

export interface StreamInfo {
  readonly name: string;
  /** The content type as it was given when the stream was created, including any parameters. */
  readonly contentType: string;
  /** The position of the end of the stream. */
  readonly position: StreamPosition;
  readonly isClosed: boolean;
  readonly ttlSeconds?: number | undefined;
  /** When the stream ends even if it is in use: as requested, or earlier by `retention.ms`. */
  readonly expiresAtMs?: number | undefined;
  readonly createdMs: number;
  /** The time of the last write, or of the last read that extended the TTL. */
  readonly usedMs: number;
  /** The time of the last write. Only `head` reports it, and only for an open stream. */
  readonly writtenMs?: number | undefined;
}

export interface ReadStreamRequest {
  readonly name: string;
  /**
   * Where to start reading: a stream position, `-1` for the start of the stream (the default), or
   * `now` for its end.
   */
  readonly from?: string | undefined;
  /**
   * The target size of a page of results. Appends are never split, so the last one can take the
   * page past this size. The default and the maximum are both 1 MiB.
   */
  readonly bytesMax?: number | undefined;
}

export interface StreamPage {
  readonly contentType: string;
  /**
   * The appended bytes, concatenated. For a JSON stream, it is one array of all messages, which is
   * `[]` if there are none. UTF-8 text is cut between characters (text.ts). Readers may share these
   * bytes, so do not modify them.
   */
  readonly body: Uint8Array;
  /** True if this is text, and the byte before `body` is a carriage return. */
  readonly followsCarriageReturn: boolean;
  /** True if the page contains no appended data. */
  readonly isEmpty: boolean;
  /**
   * Where the page begins. This is always an actual position, even if the client asked to read from
   * `-1` (the start of the stream) or `now` (its end).
   */
  readonly start: StreamPosition;
  /** Where the next page begins. */
  readonly next: StreamPosition;
  /** True if the page reaches the end of the stream. */
  readonly isUpToDate: boolean;
  /** True if the page reaches the end of a closed stream, so that no data will ever follow. */
  readonly isClosed: boolean;
}

/**
 * Reads a stream page by page. It buffers almost nothing, so a slow client does not increase the
 * reader's memory use.
 */
export interface StreamReader {
  readonly contentType: string;
  /**
   * Returns the next page. At the end of an open stream, the call waits up to `waitMs` for new data
   * or for the stream to close. If no data arrives, the page is empty.
   *
   * Fails with `not-found` once the stream is deleted or has expired. Only one call is allowed to
   * be pending at a time.
   */
  next(waitMs: number): Promise<StreamPage>;
  /** Makes a waiting `next` return an empty page at once. Always call this when the client is gone. */
  close(): void;
}

export interface ListStreamsRequest {
  readonly prefix?: string | undefined;
  /** Lists only names that sort after this one. Pass `next` of the previous response. */
  readonly after?: string | undefined;
  /** The maximum number of streams to return, from 1 to 1,000. The default is 100. */
  readonly limit?: number | undefined;
  /**
   * Streams for which this function returns false are omitted from the list and are not counted in
   * `total`.
   */
  readonly isVisible?: ((name: string) => boolean) | undefined;
  /** If true, a partition without a leader is reported in `unlisted`, and does not fail the call. */
  readonly allowsPartial?: boolean;
  /** Runs the scan of all streams, which blocks the thread, so that the caller can measure it. */
  readonly timed?: (scan: () => StreamList) => StreamList;
}

export interface StreamList {
  readonly streams: readonly StreamInfo[];
  /** The number of streams with the prefix, on all pages. */
  readonly total: number;
  /** The partitions whose streams are missing, also from `total`. */
  readonly unlisted?: readonly { readonly topic: string; readonly partition: number }[];
  /** The value of `after` for the next page. Undefined on the last page. */
  readonly next?: string | undefined;
}

/**
 * Why a call failed. Nothing was written, unless the reason is `outcome-unknown`. Brokers send
 * failures to each other, so add a field rather than a reason that older brokers do not know.
 */
export type StreamFailure =
  /**
   * A malformed name, position, content type, expiry, producer or JSON body, or an empty append.
   * With `limit`, the expiry lies beyond the topic's `retention.ms`.
   */
  | { readonly reason: 'invalid'; readonly limit?: 'retention' }
  | { readonly reason: 'not-found' }
  /** The position belongs to an earlier stream of this name, or retention or a restore lost its data. */
  | { readonly reason: 'gone' }
  /**
   * The stream cannot be created, because one with the same name already exists and has a different
   * content type, expiry or closed state.
   */
  | { readonly reason: 'already-exists' }
  | { readonly reason: 'closed'; readonly position: StreamPosition }
  | { readonly reason: 'content-type-mismatch' }
  /** The request's `streamSeq` does not sort after the last one that the stream accepted. */
  | { readonly reason: 'stream-seq-conflict' }
  /** The stream does not end at the request's `ifPosition`. `position` is its actual end. */
  | { readonly reason: 'position-mismatch'; readonly position: StreamPosition }
  /** The producer has been fenced by the newer `epoch`. */
  | { readonly reason: 'stale-epoch'; readonly epoch: number }
  | {
      readonly reason: 'sequence-gap';
      readonly expectedSeq: number;
      readonly receivedSeq: number;
    }
  /** The body does not fit into the topic's `max.message.bytes`. */
  | { readonly reason: 'too-large' }
  /** The cluster has reached `streams.max`, or with `limit`, has no memory for a new producer. */
  | { readonly reason: 'too-many-streams'; readonly limit?: 'producers' }
  /**
   * An operator has to act, so a retry is pointless: `streams.max` is 0, or an ordinary topic
   * has the name of the streams topic.
   */
  | { readonly reason: 'disabled' }
  /**
   * A retriable failure: there is no leader, the disk is full, too many requests are pending, or
   * the broker is still loading.
   */
  | { readonly reason: 'unavailable' }
  /**
   * It is unknown whether the append was written. The append had no producer id, so a retry could
   * duplicate it. A request that is safe to retry never gets this error: it fails with
   * `unavailable`.
   */
  | { readonly reason: 'outcome-unknown' };

export class StreamError extends Error {
  override readonly name = 'StreamError';
  readonly failure: StreamFailure;

  /** The message is a complete sentence that can be shown to the client. */
  constructor(failure: StreamFailure, message: string) {
    super(message);
    this.failure = failure;
  }
}
