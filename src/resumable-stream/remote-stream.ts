/**
 * A client for one durable stream, which is a named append-only log that the brokers serve over
 * HTTP (the Durable Streams Protocol).
 *
 * The stream contains JSON messages. Strings are chunks of text, and objects are control messages.
 * A writer first appends a `Claim` control message, which makes it the stream's only writer.
 */
import type { BrokerRequest, BrokerResponse, FailoverClient } from './failover-client.ts';
import { ResumableStreamError } from './types.ts';

export interface Claim {
  readonly type: 'claim';
  /**
   * A random id, so that after a retry a writer can tell whether the `Claim` message in the stream
   * is its own.
   */
  readonly writerId: string;
  /**
   * All writers of the stream use the same producer id, so that a writer with a higher epoch fences
   * the earlier writers.
   */
  readonly producerId: string;
  readonly epoch: number;
  /** Readers consider the writer dead if it writes nothing for this long. */
  readonly timeoutMs: number;
}

/** `partial` says that the next string is not the end of its chunk. */
export type Message = string | Claim | { readonly type: 'heartbeat' | 'failed' | 'partial' };

/** Appends a batch exactly once, and closes the stream if `isLast`. Calls must not overlap. */
export type Append = (batch: readonly Message[], isLast: boolean) => Promise<void>;

export interface Page {
  readonly messages: readonly Message[];
  readonly nextOffset: string;
  readonly isUpToDate: boolean;
  readonly isClosed: boolean;
}

export interface Head {
  readonly state: 'missing' | 'open' | 'closed';
  readonly endOffset: string | null;
  /** The time since the last write, or 0 if that is unknown. */
  readonly idleMs: number;
}

export const START_OFFSET = '-1';
const TTL_SECONDS = 24 * 60 * 60;
/** The longest time for which a broker holds a long poll. */
const LONG_POLL_MS = 15_000;
const JSON_TYPE = { 'content-type': 'application/json' };

export class RemoteStream {
  readonly name: string;
  private readonly brokers: FailoverClient;

  constructor(brokers: FailoverClient, name: string) {
    // A proxy can resolve such segments before the broker sees them, and so reach another stream.
    if (/\p{Cs}|(?:^|\/)\.{0,2}(?:\/|$)/u.test(name)) {
      const message = `The stream name ${JSON.stringify(name)} has invalid Unicode, or an empty, "." or ".." segment.`;
      throw new ResumableStreamError('REJECTED', message);
    }
    this.brokers = brokers;
    this.name = name;
  }

  async head(): Promise<Head> {
    const { status, headers } = await this.send({ method: 'HEAD' }, [404]);
    const timeOf = (name: string): number => Date.parse(headers.get(name) ?? '');
    // Use the earlier of two clocks, so that one that runs ahead cannot make a stream look idle.
    const idleMs = Math.min(Date.now(), timeOf('date')) - timeOf('last-modified') || 0;
    const state = status === 404 ? 'missing' : headers.has('stream-closed') ? 'closed' : 'open';
    return { state, endOffset: headers.get('stream-next-offset'), idleMs };
  }

  /**
   * Creates the stream, and returns a function that appends to it. Returns undefined if another
   * writer created the stream first.
   */
  async create(claim: Claim, ttlSeconds: number | undefined): Promise<Append | undefined> {
    const request = { method: 'PUT', headers: JSON_TYPE, body: JSON.stringify([claim]) };
    const headers = { ...JSON_TYPE, 'stream-ttl': String(ttlSeconds ?? TTL_SECONDS) };
    let response = await this.send({ ...request, headers }, [400, 409]);
    // The default TTL is not needed if retention ends the stream sooner.
    if (ttlSeconds === undefined && response.body.includes('EXPIRY_EXCEEDS_RETENTION')) {
      response = await this.send(request, [409]);
    }
    const { status } = response;
    if (status === 400) throw this.rejected(request, response);
    const hasWon = status === 201 || (status === 200 && (await this.hasClaim(claim, START_OFFSET)));
    const offset = response.headers.get('stream-next-offset')!;
    return hasWon ? this.appender(claim, 0, offset) : undefined;
  }

  /**
   * Makes the caller the stream's only writer, and fences the previous writer. Returns a function
   * that appends to the stream. Returns undefined if the takeover failed because another writer has
   * already appended after `offset`.
   */
  async takeOver(claim: Claim, offset: string): Promise<Append | undefined> {
    const headers = producerHeaders(claim, 0, offset);
    const body = JSON.stringify([claim]);
    const { status } = await this.send({ method: 'POST', headers, body }, [409, 412]);
    const hasWon = status === 200 || (await this.hasClaim(claim, offset));
    return hasWon ? this.appender(claim, 1, offset) : undefined;
  }

  /**
   * True if `claim` is the message after `offset`. The status of a write cannot tell that another
   * writer won, because this client, a proxy or a broker may have repeated the request.
   */
  private async hasClaim({ writerId }: Claim, offset: string): Promise<boolean> {
    const query = `?offset=${encodeURIComponent(offset)}`;
    const { status, body } = await this.send({ method: 'GET' }, [404], query);
    const [first] = status === 200 ? (JSON.parse(body) as Message[]) : [];
    return typeof first === 'object' && first.type === 'claim' && first.writerId === writerId;
  }

  /** With `isLive`, the broker waits for a while if there are no messages after `offset`. */
  async read(offset: string, signal?: AbortSignal, isLive = false): Promise<Page> {
    const query = `?offset=${encodeURIComponent(offset)}${isLive ? '&live=long-poll' : ''}`;
    const request = { method: 'GET', signal, waitMs: isLive ? LONG_POLL_MS : 0 };
    const { headers, body } = await this.send(request, [], query);
    return {
      messages: body === '' ? [] : (JSON.parse(body) as Message[]),
      nextOffset: headers.get('stream-next-offset')!,
      isUpToDate: headers.has('stream-up-to-date'),
      isClosed: headers.has('stream-closed'),
    };
  }

  async delete(): Promise<void> {
    await this.send({ method: 'DELETE' }, [404]);
  }

  private appender(claim: Claim, firstSequence: number, offset: string): Append {
    let sequence = firstSequence;
    return async (batch, isLast) => {
      const headers = producerHeaders(claim, sequence++, offset);
      if (isLast) headers['stream-closed'] = 'true';
      const body = JSON.stringify(batch);
      const { status } = await this.send({ method: 'POST', headers, body }, [404, 409, 412]);
      if (status < 300) return;
      const message = `The stream ${this.name} was taken over, replaced or deleted, so this writer has stopped.`;
      throw new ResumableStreamError('WRITER_FENCED', message);
    };
  }

  /**
   * Sends a request. Returns the response if it reports success, reports fencing by a higher
   * producer epoch, or has one of the `expected` statuses. Throws otherwise.
   */
  private async send(
    request: BrokerRequest,
    expected: readonly number[],
    query = '',
  ): Promise<BrokerResponse> {
    // Encode the slashes in the stream name. Otherwise, `fetch` would treat a name such as `a/../b`
    // as a path and shorten it to `b`.
    const path = `/v1/stream/${encodeURIComponent(this.name)}${query}`;
    const response = await this.brokers.send(path, request);
    const { status, headers } = response;
    const isFenced = status === 403 && headers.has('producer-epoch');
    if (status < 300 || isFenced || expected.includes(status)) return response;
    throw this.rejected(request, response);
  }

  private rejected({ method }: BrokerRequest, { status, body }: BrokerResponse): Error {
    const message = `The broker rejected ${method} for the stream ${this.name}: ${status} ${body}`;
    return new ResumableStreamError('REJECTED', message.trim());
  }
}

/**
 * Builds the producer headers of an append. The first append also gets an `if-match` header, so it
 * succeeds only if the stream still ends at `offset`.
 *
 * Suppose that the stream was deleted and re-created. Without that header, the new stream would
 * accept the append, because any new producer is allowed to start at sequence 0.
 */
function producerHeaders(
  { producerId, epoch }: Claim,
  sequence: number,
  offset: string,
): Record<string, string> {
  return {
    ...JSON_TYPE,
    'producer-id': producerId,
    'producer-epoch': String(epoch),
    'producer-seq': String(sequence),
    ...(sequence === 0 && { 'if-match': `"${offset}"` }),
  };
}
