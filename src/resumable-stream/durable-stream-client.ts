/**
 * A client for one durable stream, which is a named append-only log that the brokers serve over
 * HTTP (the Durable Streams Protocol).
 *
 * The stream contains JSON messages. Strings are chunks of text, and objects are control messages.
 * A writer first appends a `Claim` control message, which makes it the stream's only writer.
 */
import type { BrokerRequest, BrokerResponse, Brokers } from './http-client-with-failover.ts';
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

export type Message = string | Claim | { readonly type: 'heartbeat' | 'failed' };

/** Appends a batch exactly once, and closes the stream if `isLast`. Calls must not overlap. */
export type Append = (batch: readonly Message[], isLast: boolean) => Promise<void>;

export interface Page {
  readonly messages: readonly Message[];
  readonly nextOffset: string;
  readonly isUpToDate: boolean;
  readonly isClosed: boolean;
}

export const START_OFFSET = '-1';
const TTL_SECONDS = 24 * 60 * 60;
/** The longest time for which a broker holds a long poll. */
const LONG_POLL_MS = 15_000;
const JSON_TYPE = { 'content-type': 'application/json' };

export class RemoteStream {
  readonly name: string;
  private readonly brokers: Brokers;

  constructor(brokers: Brokers, name: string) {
    this.brokers = brokers;
    this.name = name;
  }

  async state(): Promise<'missing' | 'open' | 'closed'> {
    const { status, headers } = await this.send({ method: 'HEAD' }, [404]);
    if (status === 404) return 'missing';
    return headers.has('stream-closed') ? 'closed' : 'open';
  }

  /**
   * Creates the stream, and returns a function that appends to it. Returns undefined if another
   * writer created the stream first.
   */
  async create(claim: Claim): Promise<Append | undefined> {
    const headers = { ...JSON_TYPE, 'stream-ttl': String(TTL_SECONDS) };
    const body = JSON.stringify([claim]);
    const response = await this.send({ method: 'PUT', headers, body }, [409]);
    if (response.status === 201)
      return this.appender(claim, 0, response.headers.get('stream-next-offset')!);
    const page = response.wasRetried ? await this.read(START_OFFSET) : undefined;
    return page && startsWith(page, claim) ? this.appender(claim, 0, page.nextOffset) : undefined;
  }

  /**
   * Makes the caller the stream's only writer, and fences the previous writer. Returns a function
   * that appends to the stream. Returns undefined if the takeover failed because another writer has
   * already appended after `offset`.
   */
  async takeOver(claim: Claim, offset: string): Promise<Append | undefined> {
    const headers = producerHeaders(claim, 0, offset);
    const body = JSON.stringify([claim]);
    const { status, wasRetried } = await this.send({ method: 'POST', headers, body }, [409, 412]);
    // After status 204 (duplicate) or a retry, the outcome is unknown, so read the stream to see
    // whose claim was stored.
    //
    // A 204 can mean that another writer won, because two writers that take over at the same time
    // use the same epoch and sequence number. It can also mean that this writer won, and that the
    // broker itself retried the append after a failover.
    const isUnclear = status === 204 || wasRetried;
    const hasWon = status === 200 || (isUnclear && startsWith(await this.read(offset), claim));
    return hasWon ? this.appender(claim, 1, offset) : undefined;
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
    const { status, headers, body } = response;
    const isFenced = status === 403 && headers.has('producer-epoch');
    if (status < 300 || isFenced || expected.includes(status)) return response;
    const message = `The broker rejected ${request.method} for the stream ${this.name}: ${status} ${body}`;
    throw new ResumableStreamError('REJECTED', message.trim());
  }
}

function startsWith({ messages: [first] }: Page, { writerId }: Claim): boolean {
  return typeof first === 'object' && first.type === 'claim' && first.writerId === writerId;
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
